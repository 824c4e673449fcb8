/**
 * `samsa users`: manages SCRAM credentials. `kafka-configs.sh --entity-type users` does the same, but with the password
 * on the command line.
 */
import { randomUUID } from "node:crypto";
import type { Admin, Kafka } from "@samsa/client";
import { type Command, Option } from "commander";
import { StartError } from "../calling/start-error.ts";
import { defineActions, option } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withAdmin,
  withKafka,
} from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { type OutputOptions, printErrors, printResult, successfulOutcomes } from "../terminal/output.ts";
import { promptForSecret } from "../terminal/secret.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { describeRemainingAccess, endsAccessOfRemovedUsers } from "./remaining-access.ts";

type Users = Admin["users"];
type Mechanism = Parameters<Users["delete"]>[0][number]["mechanism"];

interface UsersOptions extends ClusterOptions, DryRunOptions {
  readonly mechanism?: Mechanism;
  readonly iterations?: number;
}

const mechanisms: readonly Mechanism[] = ["SCRAM-SHA-256", "SCRAM-SHA-512"];

export function defineCommand(command: Command, terminal: Terminal): void {
  const mechanism = new Option("--mechanism <name>", "only this SCRAM mechanism; by default all").choices(mechanisms);
  const show = (names: readonly string[], options: UsersOptions): Promise<void> =>
    withAdmin(options, ({ users }) => list(terminal, users, names, options));
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<UsersOptions>(command, {
    withoutAction: { example: "samsa users", run: show },
    actions: {
      list: {
        description: "show users and their mechanisms",
        arguments: { "[names...]": "the users; by default all" },
        example: "samsa users list",
        run: show,
      },
      add: {
        description: "add a user or change the password, which is prompted for or read from standard input",
        arguments: { "<name>": "the user" },
        options: [
          mechanism,
          option("--iterations <number>", "the number of hash iterations, 4096 to 16384", parseWholeNumber),
        ],
        example: "samsa users add shop < password.txt",
        changes: true,
        run: ([name = ""], options) => add(terminal, name, options),
      },
      remove: {
        description: "delete the credentials and delegation tokens of a user, which ends their connections",
        arguments: { "<name>": "the user" },
        options: [mechanism, dryRunOption()],
        example: "samsa users remove shop",
        changes: true,
        tolerates: ["--iterations"],
        run: ([name = ""], options) => withKafka(options, (kafka) => remove(terminal, kafka, name, options)),
      },
    },
  });
}

async function add(terminal: Terminal, name: string, options: UsersOptions): Promise<void> {
  const requested = options.mechanism === undefined ? mechanisms : [options.mechanism];
  const password = await promptForSecret(terminal, `Password of ${name}:`);
  const { iterations } = options;
  const credentials = requested.map((mechanism) => ({
    name,
    mechanism,
    password,
    ...(iterations === undefined ? {} : { iterations }),
  }));
  await withAdmin(options, async ({ users }) => {
    // A request can contain only one change per user.
    const outcomes = [];
    for (const credential of credentials) outcomes.push(...(await users.alter([credential])));
    successfulOutcomes(terminal, outcomes);
    const isDone = outcomes.every(({ error }) => error === undefined);
    printResult(terminal, options, outcomes, () =>
      isDone ? `${name} can log in with ${requested.join(" and ")}.\n` : "",
    );
  });
}

async function list(terminal: Terminal, users: Users, names: readonly string[], options: OutputOptions): Promise<void> {
  const found = successfulOutcomes(terminal, await users.describe(names.length === 0 ? undefined : names));
  const rows = found.flatMap(({ name, credentials }) => credentials.map((credential) => ({ name, ...credential })));
  printResult(terminal, options, found, () =>
    formatTable(rows, {
      USER: ({ name }) => name,
      MECHANISM: ({ mechanism }) => mechanism,
      ITERATIONS: ({ iterations }) => iterations,
    }),
  );
}

/** Without a mechanism, removes all credentials of the user. */
async function remove(terminal: Terminal, kafka: Kafka, name: string, options: UsersOptions): Promise<void> {
  const { users } = kafka.admin();
  const described = await users.describe([name]);
  const hasNoPassword = options.mechanism === undefined && described[0]?.error?.code === "RESOURCE_NOT_FOUND";
  if (hasNoPassword && (await ownsRemovableTokens(kafka, name))) return removeTokens(terminal, kafka, name, options);
  const [user] = successfulOutcomes(terminal, described);
  if (hasNoPassword) {
    terminal.writeMessage(`No delegation token of ${name} was found that you can delete.`);
    for (const line of await describeRemainingAccess(kafka, name)) terminal.writeMessage(line);
  }
  if (user === undefined) return;
  const present = user.credentials.map(({ mechanism }) => mechanism);
  const removed = options.mechanism === undefined ? present : [options.mechanism];
  if (options.dryRun) {
    if (!removed.every((each) => present.includes(each)))
      throw new StartError(`${name} has no ${options.mechanism} credential.`);
    return printDryRun(terminal, options, [{ name }], [`delete the login of ${name} with ${removed.join(" and ")}`]);
  }
  // It is read first, because users who remove themselves cannot open another connection.
  const remaining = present.every((each) => removed.includes(each)) ? await describeRemoval(kafka, name) : [];
  const outcomes = [];
  for (const mechanism of removed) outcomes.push(...(await users.delete([{ name, mechanism }])));
  printErrors(terminal, outcomes);
  const isDone = outcomes.every(({ error }) => error === undefined);
  printResult(terminal, options, outcomes, () =>
    isDone ? `${name} can no longer log in with ${removed.join(" and ")}.\n` : "",
  );
  if (isDone) for (const line of remaining) terminal.writeMessage(line);
}

async function describeRemoval(kafka: Kafka, name: string): Promise<string[]> {
  const [ends, remaining] = await Promise.all([endsAccessOfRemovedUsers(kafka), describeRemainingAccess(kafka, name)]);
  return [
    ends
      ? "The user's delegation tokens are deleted. Connections, sessions and SQL queries end within a minute."
      : "Apache Kafka keeps the user's open connections and delegation tokens.",
    ...remaining,
  ];
}

async function ownsRemovableTokens(kafka: Kafka, name: string): Promise<boolean> {
  const principal = `User:${name}`;
  // The request is refused where delegation tokens are disabled.
  const tokens = await kafka
    .admin()
    .tokens.describe({ owners: [principal] })
    .catch(() => []);
  return tokens.some(({ owner }) => owner === principal) && (await endsAccessOfRemovedUsers(kafka));
}

/**
 * Only owners and renewers may expire a token, but the controller deletes a user's tokens with the last credential. So
 * the user gets a credential whose password nobody knows, and loses it again.
 */
async function removeTokens(terminal: Terminal, kafka: Kafka, name: string, options: UsersOptions): Promise<void> {
  if (options.dryRun) return printDryRun(terminal, options, [{ name }], [`delete the delegation tokens of ${name}`]);
  const { users } = kafka.admin();
  const credential = { name, mechanism: "SCRAM-SHA-512" } as const;
  const added = await users.alter([{ ...credential, password: randomUUID() }]);
  const outcomes = added[0]?.error === undefined ? await users.delete([credential]) : added;
  const isDone = successfulOutcomes(terminal, outcomes).length > 0;
  printResult(terminal, options, outcomes, () => (isDone ? `The delegation tokens of ${name} are deleted.\n` : ""));
  if (!isDone) return;
  terminal.writeMessage("Their connections end within a minute. SQL queries stop when the ACLs are removed.");
  for (const line of await describeRemainingAccess(kafka, name)) terminal.writeMessage(line);
}
