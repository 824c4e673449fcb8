/** The groups of `samsa --help`, and the examples of the commands that work on this machine's files. */
import { setUsage } from "@samsa/commands/calling";
import type { Command } from "commander";

const commandsByTask: Readonly<Record<string, readonly string[]>> = {
  "Everyday:": ["start", "dev", "topics", "produce", "consume", "groups", "health", "status", "console"],
  "To production:": ["setup", "deploy", "restore-machine"],
  "Applications and data:": [
    "streams",
    "queues",
    "dead-letters",
    "share-groups",
    "schemas",
    "connect",
    "psql",
    "sql",
    "wait",
    "tables",
  ],
  "Settings and records:": ["configs", "apply", "offsets", "delete-records", "transactions"],
  "Security:": ["security", "users", "acls", "tokens"],
  "Backup and recovery:": ["backup", "restore", "standby", "remote-storage"],
  "Brokers and controllers:": [
    "cluster",
    "reassign",
    "elect-leaders",
    "quorum",
    "features",
    "log-dirs",
    "api-versions",
  ],
  "Separate servers:": ["registry", "gateway"],
  "This machine:": ["storage", "dump-log", "truncated-records", "completion"],
};

const examples = [
  "samsa start --brokers 3",
  "samsa dev --exclude audit_log",
  "samsa setup shop --host samsa.example.com --root ./machine",
  "samsa restore-machine s3://safe/shop --dry-run",
  "samsa security init ./secure --host kafka.example.com",
  "samsa security certificate shop --directory ./secure",
  "samsa storage random-uuid",
  "samsa storage format --config server.properties --cluster-id MkU3OEVBNTcwNTJENDM2Qg --standalone",
  "samsa storage info --config server.properties",
  "samsa storage version-mapping --release-version 4.3",
  "samsa storage feature-dependencies --feature transaction.version=2",
  "samsa completion bash",
];

/** Call it when `program` has all its commands. */
export function arrangeHelp(program: Command): void {
  const find = (parent: Command, name: string | undefined): Command =>
    parent.commands.find((each) => each.name() === name) ?? parent;
  for (const [heading, names] of Object.entries(commandsByTask))
    for (const name of names) find(program, name).helpGroup(heading);
  const order = Object.values(commandsByTask).flat();
  (program.commands as Command[]).sort((a, b) => order.indexOf(a.name()) - order.indexOf(b.name()));
  for (const example of examples) setUsage(example.split(" ").slice(1, 3).reduce(find, program), { example });
  program
    .commandsGroup("This machine:")
    .helpCommand("help [command]", "show the help of a command")
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .addHelpText("after", "\nSAMSA_BOOTSTRAP_SERVER and SAMSA_COMMAND_CONFIG name the cluster for all commands.");
}
