/**
 * Defines the sub-commands and their exit codes: 0 for success, 1 for refused or failed. Each sub-command has its own
 * file, which is loaded when it is called.
 */

import { addClusterCommands } from "@samsa/commands";
import {
  checkUnusedOptions,
  isUserFacingError,
  joinRepeatedList,
  resolveFromCallerDirectory,
  setUsage,
  unwrapSuppressedError,
} from "@samsa/commands/calling";
import { escapeControlsKeepingLines, processTerminal, type Terminal } from "@samsa/commands/terminal";
import { removedVariableError, samsaVersion } from "@samsa/env";
import { logLevels } from "@samsa/servers/log-lines";
import { addLogOptions } from "@samsa/servers/log-options";
import { addServerStartOptions } from "@samsa/servers/start-options";
import { Argument, Command, InvalidArgumentError, Option } from "commander";
import { allClusterCommands } from "./cluster-commands.ts";
import { arrangeHelp } from "./help/help.ts";

/** Resolves when the command has ended; a node's command ends the process itself. */
export async function runCommandLine(args: readonly string[]): Promise<void> {
  const refusal = removedVariableError();
  if (refusal !== undefined) {
    console.error(refusal);
    process.exitCode = 1;
    return;
  }
  const isOfAll = args[0] === "completion";
  // The name may follow `help`.
  const program = await buildCommandLine((name) => isOfAll || args.slice(0, 2).includes(name));
  // A command may wait for work that only has background timers. Node would end it with exit code 13.
  const alive = setInterval(() => {}, 3_600_000);
  try {
    // Commander's `help` would ignore the action in `help topics create`.
    await program.parseAsync(args[0] === "help" && args.length > 2 ? [...args.slice(1, 3), "--help"] : args, {
      from: "user",
    });
    clearInterval(alive);
  } catch (thrown) {
    const error = unwrapSuppressedError(thrown);
    console.error(isUserFacingError(error) ? escapeControlsKeepingLines(error.message) : error);
    process.exitCode = 1;
    // Exiting discards the output that a slow reader has not taken yet.
    await processTerminal.waitForDrain?.();
    process.exit();
  }
}

/** All commands. Of those that talk to a cluster, only the called ones get their options. */
export async function buildCommandLine(
  isCalled: (name: string) => boolean,
  terminal: Terminal = processTerminal,
): Promise<Command> {
  const program = new Command("samsa")
    .description("The Kafka platform in TypeScript: a broker, its servers, and tools for any cluster.")
    .version(samsaVersion)
    .showHelpAfterError("(add --help after the command for its options)")
    .configureOutput({ outputError: (text, write) => write(inOneSentence(text)) });
  addStart(program);
  addDev(program);
  addSetup(program);
  addRestoreMachine(program);
  addStorage(program);
  addSecurity(program);
  addDumpLog(program);
  addTruncatedRecords(program);
  addCompletion(program);
  for (const command of program.commands) checkUnusedOptions(command, terminal.writeMessage);
  await addClusterCommands(program, terminal, isCalled, allClusterCommands);
  arrangeHelp(program);
  // Otherwise `samsa schemas show orders-value --version 1` would print the version of Samsa.
  if (program.commands.some(({ options }) => options.some(({ long }) => long === "--version")))
    program.enablePositionalOptions();
  return program;
}

/** Joins commander's suggestion, which is on a line of its own, to the message. */
function inOneSentence(text: string): string {
  return text.replace(/\n\(Did you mean (.+)\?\)\n$/, "; did you mean $1?\n");
}

function addCompletion(program: Command): void {
  const shell = new Argument("[shell]", "the name of the shell");
  // The command checks the value itself, because it can suggest a similar one.
  shell.argChoices = ["bash", "zsh", "fish"];
  program
    .command("completion")
    .description("print a completion script for a shell")
    .addArgument(shell)
    .action(async (name: string | undefined) => {
      (await import("./commands/completion.ts")).completion(processTerminal, program, name);
    });
}

/** Has no default value, because the help would show it. */
const collect = (value: string, previous: readonly string[] = []) => [...previous, value];
const path = (value: string) => resolveFromCallerDirectory(value);

function parseNodeId(text: string): number {
  if (!/^\d+$/.test(text.trim())) throw new InvalidArgumentError("Expected a node id such as 2.");
  return Number(text);
}

/** The setting has the range, which also applies to a configuration file. */
function parseCores(text: string): string {
  if (!/^(\d+|auto)$/.test(text)) throw new InvalidArgumentError("Expected a whole number, or auto.");
  return text;
}

function addStart(program: Command): void {
  const start = program
    .command("start")
    .description("start a node in the foreground")
    .argument(
      "[server.properties]",
      "Kafka's configuration file; without one: a single node on 127.0.0.1:9092, data in ./data",
      path,
    )
    .option("--override <key=value>", "override a configuration key; may be repeated", collect)
    .option(
      "--cores <number>",
      "run a broker on each of this number of cores, as one node; auto uses all of them",
      parseCores,
    )
    .option(
      "--brokers <number>",
      "start this number of nodes as one cluster, one process each, with data in ./data/node-1 and so on",
      count,
    )
    .addOption(new Option("--join <host:port>", "join a running cluster, with an empty directory"))
    .option(
      "--command-config <file>",
      "with --join: a configuration file for Kafka's clients, with the node's own login and certificate",
      path,
    )
    .option("--controller", "with --join: also become a voter of the controller quorum")
    .option("--replace <id>", "with --join: take the place of this node, which has lost its disk", parseNodeId)
    .option("--port <number>", "the port for clients, or that of the first node", count)
    .option(
      "--remote-storage <location>",
      "a folder or s3://BUCKET/PREFIX for the old segments of topics that are kept for ever",
    )
    .option("--diskless", "keep all data in the store of --remote-storage; the log directory is only a cache")
    .option(
      "--from-environment",
      "read settings from variables, as Apache Kafka's Docker image does: KAFKA_NUM_PARTITIONS=3 sets num.partitions",
    );
  addServerStartOptions(start);
  addLogOptions(start);
  start
    .addOption(new Option("--audit-level <level>", "the minimum level of the audit log").choices(logLevels))
    .action(async (file: string | undefined, options) => {
      const { runStartCommand: run } = await import("./commands/start.ts");
      process.exit(await run(file, options));
    });
}

function addDev(program: Command): void {
  program
    .command("dev")
    .description("make the tables of your project's database live for development, and follow its migrations")
    .argument("[url]", "of PostgreSQL, MySQL or MariaDB; by default DATABASE_URL of the environment or the .env files")
    .option("--port <number>", "the port of the SQL server instead of 8088; the next four are used too", count)
    .option("--schema <name>", "copy only the tables of this schema; may be repeated", collect)
    .option("--exclude <table>", "leave out TABLE or SCHEMA.TABLE, where * is any text; may be repeated", collect)
    .option(
      "--column <column>",
      "copy only the keys and each given TABLE.COLUMN, where * is any text; may be repeated",
      collect,
    )
    .option("--exclude-column <column>", "leave out TABLE.COLUMN, where * is any text; may be repeated", collect)
    .option("--ignore-row-security", "also import tables with row-level security, although their policies do not apply")
    .option("--all-accounts", "let every account of this machine read the copy; by default only yours can")
    .option("--directory <path>", "keep the data and your views here; by default they are deleted at the end", path)
    .option("--json", "print one line of JSON for each event")
    .option("--verbose", "also print the log of the node and its servers")
    .action(async (url: string | undefined, options) => {
      const { runDevCommand: run } = await import("./commands/dev.ts");
      await run(url, options);
      await processTerminal.waitForDrain?.();
      process.exit();
    });
}

function addSetup(program: Command): void {
  program
    .command("setup")
    .description("prepare this machine for an application: a node with TLS, its keys, systemd units and backups")
    .argument("<application>", "its name, as that of the source in its samsa.sql")
    .option("--host <name>", "the host name or address under which the application reaches this machine")
    .option(
      "--database <url>",
      "its PostgreSQL database with the owner of the tables, as postgres://OWNER@HOST/DATABASE",
    )
    .option("--backup <location>", "a bucket for the hourly backups, instead of /var/backups/samsa")
    .option("--port <number>", "the first port of the broker instead of 9092; the next two are used too", count)
    .option("--override <key=value>", "a setting for the node's file; may be repeated", collect)
    .option("--root <folder>", "write all files below this folder, and install no user and no unit", path)
    .action(async (application: string, options) => {
      const { runSetupCommand: run } = await import("./commands/setup.ts");
      await run(application, options);
    });
}

function addRestoreMachine(program: Command): void {
  program
    .command("restore-machine")
    .description(
      "restore a machine of samsa setup from a backup, and wait until its tables, views and sinks are current",
    )
    .argument("[location]", "a folder, or s3://BUCKET/PREFIX (default: that of this machine's hourly backups)")
    .option("--backup <number>", "the backup to restore (default: the latest)", count)
    .option("--replace", "move the data that the machine still has aside")
    .option("--dry-run", "only show the plan, and check the backup")
    .option("--remove-extra-rows", "remove the rows from sinks that their views lack, and save a copy in a topic")
    .option("--corrected <sink>", "a sink whose target you have corrected yourself; may be repeated", collect)
    .option("--timeout <ms>", "how long tables, views and sinks may need after the snapshots (default: 600000)", count)
    .option("--host <name>", "for a machine without /etc/samsa: the name under which the application reaches it")
    .option("--port <number>", "for such a machine: the first port of the broker instead of 9092", count)
    .option("--override <key=value>", "for such a machine: a setting for the node's file; may be repeated", collect)
    .option("--root <folder>", "restore the folder of samsa setup --root, and install no user and no unit", path)
    .action(async (location: string | undefined, options) => {
      const { runRestoreMachineCommand: run } = await import("./commands/restore-machine.ts");
      await run(location, options);
    });
}

/** Options of Kafka's tool that are refused with a reason and hidden from the help. */
const unbuiltDecoders = ["--key-decoder-class [class]", "--value-decoder-class [class]"];

function addDumpLog(program: Command): void {
  const command = program
    .command("dump-log")
    .description("print segments, indexes, producer snapshots and metadata snapshots, like kafka-dump-log.sh")
    .option("--files <list>", "comma-separated file paths", joinRepeatedList)
    .addOption(
      new Option(
        "--verify <path...>",
        "verify log directories, partition directories or files instead of printing them; exit code 1 if something is corrupt",
      ).conflicts("files"),
    )
    .option("--print-data-log", "print keys and values of records; includes --deep-iteration")
    .option("--deep-iteration", "print each record, not only batches")
    .option("--index-sanity-check", "only run the index checks of a broker's start")
    .option("--verify-index-only", "check indexes against their log without printing them")
    .option("--cluster-metadata-decoder", "decode the records of the metadata log; includes --print-data-log")
    .option("--offsets-decoder", "decode the records of __consumer_offsets; includes --print-data-log")
    .option("--transaction-log-decoder", "decode the records of __transaction_state; includes --print-data-log")
    .option("--share-group-state-decoder", "decode the records of __share_group_state; includes --print-data-log")
    .option("--remote-log-metadata-decoder", "decode the records of __remote_log_metadata; includes --print-data-log")
    .option("--skip-record-metadata", "print only keys and values, and no control records")
    .option(
      "--max-message-size <bytes>",
      "the maximum batch size when an index entry is checked",
      wholeNumber,
      5 * 1024 * 1024,
    )
    .option("--max-bytes <bytes>", "read at most this number of bytes of each log", wholeNumber, 0x7fffffff);
  const printFlags = command.options.map(({ long = "" }) => long).filter((flag) => flag !== "--verify");
  setUsage(command, { example: "samsa dump-log --verify ./data", unusedWith: { "--verify": printFlags } });
  // These options exist only to be refused with a reason.
  for (const flags of unbuiltDecoders) command.addOption(new Option(flags).hideHelp());
  command.action(async (options) => {
    const { dumpLog, verifyLogs } = await import("./commands/dump-log.ts");
    if (options.verify !== undefined) process.exitCode = await verifyLogs(options.verify);
    else if (options.files !== undefined) process.exitCode = await dumpLog({ ...options, files: options.files });
    else command.error("error: --files or --verify is required");
  });
}

function addTruncatedRecords(program: Command): void {
  const command = program
    .command("truncated-records")
    .description("print the records that replicas have kept when they were truncated, or delete them")
    .argument("<directory>", "a log directory; its node may be running")
    .option("--topic <topic>", "only the records of this topic")
    .addOption(new Option("--json", "one line of JSON for each record, with its time and headers").conflicts("delete"))
    .option("--delete", "delete the records instead, which ends the finding of samsa health")
    .option("--dry-run", "show what --delete would delete, and change nothing");
  setUsage(command, { example: "samsa truncated-records ./data" });
  command.action(async (directory: string, options) => {
    const { truncatedRecords } = await import("./commands/truncated-records.ts");
    process.exitCode = await truncatedRecords(directory, options);
  });
}

function count(text: string): number {
  if (!/^\d{1,5}$/.test(text)) throw new InvalidArgumentError("Expected a whole number.");
  return Number(text);
}

function wholeNumber(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value > 0x7fffffff) throw new InvalidArgumentError("Expected a number of bytes.");
  return value;
}

function addSecurity(program: Command): void {
  const security = program.command("security").description("create certificates for a cluster");
  security
    .command("certificate")
    .description("renew a certificate, or create one for another client, signed by the CA of security init")
    .argument("<name>", "node, admin, or another name")
    .option("--directory <path>", "the directory of security init", "secure")
    .option("--host <name>", "an additional host name or address of the node; may be repeated", collect)
    .action(async (name: string, options) => {
      const { runCertificateCommand: securityCertificate } = await import("./commands/security-certificate.ts");
      await securityCertificate(name, options);
    });
  security
    .command("init")
    .description("create a CA, certificates, and the configuration files of a secured node and its administrator")
    .argument("[directory]", "the output directory", "secure")
    .option("--host <name>", "a host name or address under which clients reach the node; may be repeated", collect)
    .option("--node <names>", "the comma-separated machines of a cluster, at least three; each gets a folder", collect)
    .option("--node-directory <path>", "the path of that folder on each machine (default: where it is written)")
    .option("--override <key=value>", "a setting for the file of each node; may be repeated", collect)
    .option("--port <number>", "the port for clients", count, 9092)
    .action(async (directory: string, options) => {
      const { runSecurityInitCommand: securityInit } = await import("./commands/security-init.ts");
      await securityInit(directory, options);
    });
}

function addStorage(program: Command): void {
  const storage = program.command("storage").description("format and inspect log directories");
  storage
    .command("random-uuid")
    .description("print a random cluster id")
    .action(async () => (await import("./commands/storage-random-uuid.ts")).runStorageRandomUuid());
  storage
    .command("info")
    .description("show the log directories of this node")
    .requiredOption("-c, --config <file>", "Kafka's configuration file", path)
    .action(async (options) => {
      const { runStorageInfo: storageInfo } = await import("./commands/storage-info.ts");
      process.exitCode = await storageInfo(options);
    });
  storage
    .command("version-mapping")
    .description("show the feature levels of a Kafka release")
    .option("-r, --release-version <version>", "a release such as 4.3; by default the newest")
    .action(async ({ releaseVersion }) => {
      (await import("@samsa/commands/features-known")).showReleaseFeatureLevels(processTerminal, releaseVersion);
    });
  storage
    .command("feature-dependencies")
    .description("show the dependencies of a feature level")
    .requiredOption("-f, --feature <name=level>", "may be repeated", collect)
    .action(async ({ feature }) => {
      (await import("@samsa/commands/features-known")).showFeatureDependencies(processTerminal, feature);
    });
  storage
    .command("format")
    .description("format the log directories of this node")
    .requiredOption("-c, --config <file>", "Kafka's configuration file", path)
    .requiredOption("-t, --cluster-id <id>", "the cluster id, for example from `storage random-uuid`")
    .option("-s, --standalone", "create a dynamic quorum with this controller as the only voter")
    .addOption(
      new Option(
        "-I, --initial-controllers <list>",
        "create a dynamic quorum with these voters, as id@host:port:directory-id; must be the same on each of them",
      ).conflicts("standalone"),
    )
    .addOption(new Option("-N, --no-initial-controllers", "join an existing quorum").conflicts("standalone"))
    .option("-g, --ignore-formatted", "skip formatted directories and format the others")
    .option("-r, --release-version <version>", "the release for a new cluster's feature levels: 4.3 (default) or 4.4")
    .option(
      "-f, --feature <name=level>",
      "the level of a feature, such as transaction.version=2; may be repeated",
      collect,
    )
    .option(
      "-S, --add-scram <credential>",
      "an initial SCRAM user, as SCRAM-SHA-256=[name=USER,password=PASSWORD]; may be repeated",
      collect,
    )
    .action(async (options) => {
      const { runStorageFormat: storageFormat } = await import("./commands/storage-format.ts");
      await storageFormat(options);
    });
}
