/** `samsa sql types`: writes the TypeScript types of all streams, tables and views. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Command } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { getJsonField, type SqlRestClient } from "../sql-prompt/sql-service.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { addSqlServerOptions, withSqlServer } from "./sql-server.ts";
import { type ColumnRow, columnsQuery, printTypes } from "./typescript-types.ts";

const timeoutMs = 60_000;

export function defineCommand(command: Command, terminal: Terminal): void {
  addSqlServerOptions(command).option("-o, --out <file>", "write this file instead of the standard output");
  setUsage(command, { example: "samsa sql types --out database.ts", refuses: ["--file", "--execute", "--json"] });
  command.action(async ({ out }: { readonly out?: string }) => {
    const text = printTypes(await withSqlServer(command, terminal, fetchColumns));
    if (out === undefined) return void terminal.write(text);
    const path = resolveFromCallerDirectory(out);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  });
}

async function fetchColumns(service: SqlRestClient): Promise<ColumnRow[]> {
  const properties = new Map([["samsa.sql.dialect", "postgresql"]]);
  const signal = AbortSignal.timeout(timeoutMs);
  const batches = service.query(columnsQuery, { properties, variables: new Map(), commandSequenceNumber: -1 }, signal);
  const items: unknown[] = [];
  for await (const batch of batches) items.push(...batch);
  if (signal.aborted) throw new StartError(`${service.address} did not respond.`);
  return items.flatMap((item) => {
    const failure = getJsonField(getJsonField(item, "errorMessage"), "message");
    if (failure !== undefined) throw new StartError(String(failure));
    const row = getJsonField(getJsonField(item, "row"), "columns");
    return row === undefined ? [] : [row as ColumnRow];
  });
}
