/** `samsa tables`: the topics that are tables, how complete they are, and how to read them. */
import type { Command } from "commander";
import { commandForm } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { accessBy, type LoginOptions } from "../sql-prompt/access.ts";
import { confirmed } from "../terminal/confirm.ts";
import { print } from "../terminal/output.ts";
import { readableSize } from "../terminal/readable.ts";
import { table, unknown } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { NoTablesServer, type TableState, TablesService, usualTablesUrl } from "./tables-service.ts";

interface TablesOptions extends LoginOptions {
  readonly url: string;
  readonly json?: true;
  readonly yes?: true;
}

const passwordVariable = "SAMSA_TABLES_PASSWORD";

export function define(command: Command, terminal: Terminal): void {
  addServiceOptions(command.argument("[names...]", "the tables; all by default")).action(
    async (names: readonly string[], options: TablesOptions) => {
      const access = await accessBy(options, terminal, passwordVariable);
      const service = new TablesService(options.url, access);
      const tables = await service.list().catch((error: unknown) => {
        if (error instanceof NoTablesServer) throw new StartError(`${error.message} ${howToBegin()}`);
        throw error;
      });
      const chosen = names.length === 0 ? tables : names.map((name) => tableCalled(name, tables));
      print(terminal, options, chosen, () =>
        chosen.length === 0
          ? `There are no tables. ${howToBegin()}\n`
          : shown(chosen, attachLine(service.address, access.login?.split(":")[0])),
      );
    },
  );
  addServiceOptions(command.command("rebuild"))
    .description("empty a table and fill it again from its topic, with new types of columns")
    .argument("<name>", "the table")
    .option("--yes", "do not prompt for confirmation")
    .action(async (name: string, _: unknown, called: Command) => {
      const options = called.optsWithGlobals<TablesOptions>();
      const service = await serviceOf(options, terminal);
      const { rows, topic } = tableCalled(name, await service.list());
      const question = `The table ${name} has ${rows} rows. It gets only those back that the topic ${topic} still has. Rebuild it?`;
      if (options.yes !== true && !(await confirmed(terminal, question))) return;
      const rebuilt = await service.rebuild(topic);
      print(
        terminal,
        options,
        rebuilt,
        () => `The table ${name} is being rebuilt. ${commandForm()} tables shows how far.\n`,
      );
    });
}

function addServiceOptions(command: Command): Command {
  return command
    .option("--url <address>", "the address of the tables' catalog", usualTablesUrl)
    .option("-u, --user <name>", "the user name; the password is prompted for")
    .option("--password-file <file>", `read the password from the first line of a file; or set ${passwordVariable}`)
    .option("--command-config <file>", "a configuration file for Kafka's clients, with the truststore and the login")
    .option("--json", "print JSON");
}

async function serviceOf(options: TablesOptions, terminal: Terminal): Promise<TablesService> {
  return new TablesService(options.url, await accessBy(options, terminal, passwordVariable));
}

function howToBegin(): string {
  return `${commandForm()} topics create NAME --table creates a topic with a table, and ${commandForm()} topics alter NAME --table adds one.`;
}

function tableCalled(name: string, tables: readonly TableState[]): TableState {
  const found = tables.find((each) => each.name === name);
  if (found === undefined) throw new StartError(`There is no table ${name}. ${howToBegin()}`);
  return found;
}

function shown(tables: readonly TableState[], duckdbLine: string): string {
  const rows = table(tables, {
    TABLE: ({ name }) => name,
    TOPIC: ({ topic }) => topic,
    ROWS: (each) => each.rows,
    UNFIT: ({ unfitRows }) => unfitRows,
    FILES: ({ files }) => files,
    SIZE: ({ bytes }) => readableSize(bytes),
    "LAG (RECORDS)": ({ lag }) => lag ?? unknown,
    "ONE ROW PER": ({ isLatest }) => (isLatest ? "key" : "record"),
  });
  const problems = tables.flatMap(({ name, problem, warnings = [] }) =>
    [...(problem === null ? [] : [problem]), ...warnings].map((text) => `\n${name}: ${text}\n`),
  );
  return `${rows}${problems.join("")}\n${duckdbLine}\n`;
}

/** What DuckDB needs to read the tables. */
function attachLine(address: string, user: string | undefined): string {
  const access =
    user === undefined
      ? "AUTHORIZATION_TYPE 'none'"
      : `CLIENT_ID '${user.replaceAll("'", "''")}', CLIENT_SECRET '…', OAUTH2_SERVER_URI '${address}/v1/oauth/tokens'`;
  const sql = `ATTACH 'samsa' AS samsa (TYPE iceberg, ENDPOINT '${address}', ${access}); SHOW ALL TABLES`;
  return `duckdb -c ${quoted(sql)}`;
}

/** As a word for the shell, with the quotes that people use around SQL. */
function quoted(sql: string): string {
  return `"${sql.replaceAll(/[\\"$`]/g, "\\$&")}"`;
}
