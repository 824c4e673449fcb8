/** `samsa tables`: the topics that are tables, how complete they are, and how to read them. */

import type { Command } from "commander";
import { commandLinePrefix } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import {
  addServerOptions,
  findServer,
  ServerNotFoundError,
  type ServerOptions,
  type ServerUrlAndLogin,
  sidecarServerKinds,
} from "../servers/find-server.ts";
import { promptForConfirmation } from "../terminal/confirm.ts";
import { printResult } from "../terminal/output.ts";
import { readableSize } from "../terminal/readable.ts";
import { formatTable, unknownCellText } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { CatalogUnreachableError, type IcebergTableStatus, TablesRestClient } from "./tables-service.ts";

interface TablesOptions extends ServerOptions, DryRunOptions {
  readonly url?: string;
  readonly json?: true;
  readonly yes?: true;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  setUsage(command, { example: "samsa tables" });
  addServiceOptions(command.argument("[names...]", "the tables; all by default")).action(
    async (names: readonly string[], options: TablesOptions) => {
      await using found = await findCatalog(options, terminal).catch((error: unknown) => {
        // A node starts the server with its first table.
        if (error instanceof ServerNotFoundError && (error.reason === "idle" || error.reason === "none"))
          return undefined;
        throw error;
      });
      const service = found && new TablesRestClient(found.url, found.access);
      const tables =
        (await service?.list().catch((error: unknown) => {
          if (error instanceof CatalogUnreachableError) throw new StartError(`${error.message} ${creationHint()}`);
          throw error;
        })) ?? [];
      const chosen = names.length === 0 ? tables : names.map((name) => tableCalled(name, tables));
      printResult(terminal, options, chosen, () =>
        service === undefined || chosen.length === 0
          ? `There are no tables. ${creationHint()}\n`
          : shown(chosen, attachLine(service.address, found?.user, found?.access.token !== undefined)),
      );
    },
  );
  addServiceOptions(
    setUsage(command.command("rebuild"), { example: "samsa tables rebuild visits --yes", changes: true }),
  )
    .description("empty a table and refill it from its topic, with new column types")
    .argument("<name>", "the table")
    .addOption(dryRunOption())
    .option("--yes", "do not prompt for confirmation")
    .action(async (name: string, _: unknown, called: Command) => {
      const options = called.optsWithGlobals<TablesOptions>();
      await using found = await findCatalog(options, terminal);
      const service = new TablesRestClient(found.url, found.access);
      const { rows, topic, uuid, isRefused, problem } = tableCalled(name, await service.list());
      if (options.dryRun)
        return printDryRun(terminal, options, { name, topic, rows }, [
          `empty the table ${name}, and refill it from topic ${topic}`,
        ]);
      // The state has no rows of another topic's table.
      const content = uuid === null && isRefused ? problem : `The table ${name} has ${rows} rows.`;
      const prompt = `${content} Only rows that are still in the topic ${topic} are restored. Rebuild it?`;
      if (options.yes !== true && !(await promptForConfirmation(terminal, prompt)))
        throw new StartError("Nothing was changed. --yes rebuilds the table without confirmation.");
      const rebuilt = await service.rebuild(topic);
      printResult(
        terminal,
        options,
        rebuilt,
        () => `The table ${name} is being rebuilt. ${commandLinePrefix()} tables shows the progress.\n`,
      );
    });
}

function addServiceOptions(command: Command): Command {
  return addServerOptions(command, sidecarServerKinds.tables)
    .option("--url <address>", "the address of the tables' catalog; by default that of the cluster")
    .option("--json", "print JSON");
}

function findCatalog(options: TablesOptions, terminal: Terminal): Promise<ServerUrlAndLogin> {
  return findServer(options.url, { kind: sidecarServerKinds.tables, options, terminal, urlOption: "--url" });
}

function creationHint(): string {
  return `${commandLinePrefix()} topics create NAME --table creates a topic with a table, and ${commandLinePrefix()} topics alter NAME --table adds one.`;
}

function tableCalled(name: string, tables: readonly IcebergTableStatus[]): IcebergTableStatus {
  // Several topics can name one table.
  const named = tables.filter((each) => each.name === name);
  const found = named.find(({ uuid }) => uuid !== null) ?? named[0];
  if (found === undefined) throw new StartError(`There is no table ${name}. ${creationHint()}`);
  return found;
}

function shown(tables: readonly IcebergTableStatus[], duckdbLine: string): string {
  const rows = formatTable(tables, {
    TABLE: ({ name }) => name,
    TOPIC: ({ topic }) => topic,
    ROWS: (each) => each.rows,
    UNFIT: ({ unfitRows }) => unfitRows,
    FILES: ({ files }) => files,
    SIZE: ({ bytes }) => readableSize(bytes),
    "LAG (RECORDS)": ({ lag }) => lag ?? unknownCellText,
    "ONE ROW PER": ({ isLatest }) => (isLatest ? "key" : "record"),
  });
  const problems = tables.flatMap(({ name, problem, warnings }) =>
    [...(problem === null ? [] : [problem]), ...warnings].map((text) => `\n${name}: ${text}\n`),
  );
  return `${rows}${problems.join("")}\n${duckdbLine}\n`;
}

/** What DuckDB needs to read the tables. */
function attachLine(address: string, user: string | undefined, hasToken: boolean): string {
  const withoutName = hasToken ? "TOKEN '…'" : "AUTHORIZATION_TYPE 'none'";
  const access =
    user === undefined
      ? withoutName
      : `CLIENT_ID '${user.replaceAll("'", "''")}', CLIENT_SECRET '…', OAUTH2_SERVER_URI '${address}/v1/oauth/tokens'`;
  const sql = `ATTACH 'samsa' AS samsa (TYPE iceberg, ENDPOINT '${address}', ${access}); SHOW ALL TABLES`;
  return `duckdb -c ${quoted(sql)}`;
}

/** As a shell argument, with the quotes that are customary around SQL. */
function quoted(sql: string): string {
  return `"${sql.replaceAll(/[\\"$`]/g, "\\$&")}"`;
}
