/**
 * `samsa users`: manages SCRAM credentials. `kafka-configs.sh --entity-type users` does the same, but with the password
 * on the command line.
 */
import type { Admin } from "@samsa/client";
import { type Command, Option } from "commander";
import { addCommandActions, parseAction, requireArgument } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { type OutputOptions, printErrors, printResult, successfulOutcomes } from "../terminal/output.ts";
import { promptForSecret } from "../terminal/secret.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

type Users = Admin["users"];
type Mechanism = Parameters<Users["delete"]>[0][number]["mechanism"];

interface UsersOptions extends ClusterOptions {
  readonly mechanism?: Mechanism;
  readonly iterations?: number;
}

const actions = ["list", "add", "remove"] as const;
const mechanisms: readonly Mechanism[] = ["SCRAM-SHA-256", "SCRAM-SHA-512"];

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: false });
  command
    .addOption(new Option("--mechanism <name>", "only this SCRAM mechanism; by default all").choices(mechanisms))
    .option("--iterations <number>", "add: the number of hash iterations, 4096 to 16384", parseWholeNumber)
    .addHelpText(
      "after",
      "\nThe password is prompted for, or read from standard input: samsa users add shop < password.txt",
    );
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: UsersOptions) => {
    const { action = "list", names } = parseAction(command, actions, words);
    if (action === "list") return withAdmin(options, ({ users }) => list(terminal, users, names, options));
    const name = requireArgument(names[0], `samsa users ${action} NAME`);
    const requested = options.mechanism === undefined ? mechanisms : [options.mechanism];
    if (action === "remove")
      return withAdmin(options, ({ users }) => remove(terminal, users, { name, requested }, options));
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
async function remove(
  terminal: Terminal,
  users: Users,
  { name, requested }: { readonly name: string; readonly requested: readonly Mechanism[] },
  options: UsersOptions,
): Promise<void> {
  const [user] = successfulOutcomes(terminal, await users.describe([name]));
  if (user === undefined) return;
  const present = user.credentials.map(({ mechanism }) => mechanism);
  const removed = options.mechanism === undefined ? present : requested;
  const outcomes = [];
  for (const mechanism of removed) outcomes.push(...(await users.delete([{ name, mechanism }])));
  printErrors(terminal, outcomes);
  const isDone = outcomes.every(({ error }) => error === undefined);
  printResult(terminal, options, outcomes, () =>
    isDone ? `${name} can no longer log in with ${removed.join(" and ")}.\n` : "",
  );
}
