/** A sub-command of `samsa sql` that generates a file from what the server describes. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Command } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { setUsage } from "../calling/usage.ts";
import type { SqlRestClient } from "../sql-prompt/sql-service.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { addSqlServerOptions, withSqlServer } from "./sql-server.ts";

const timeoutMs = 60_000;

export function defineGeneratingCommand(
  command: Command,
  terminal: Terminal,
  example: string,
  generate: (service: SqlRestClient, signal: AbortSignal) => Promise<string>,
): void {
  addSqlServerOptions(command).option("-o, --out <file>", "write this file instead of the standard output");
  setUsage(command, { example, refuses: ["--file", "--execute", "--json", "--dialect"] });
  command.action(async ({ out }: { readonly out?: string }) => {
    const text = await withSqlServer(command, terminal, (service) => generate(service, AbortSignal.timeout(timeoutMs)));
    if (out === undefined) return void terminal.write(text);
    const path = resolveFromCallerDirectory(out);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  });
}
