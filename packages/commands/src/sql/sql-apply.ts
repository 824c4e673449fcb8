/** `samsa sql apply`: makes a service equal to a file of statements. */
import type { AppliedChange } from "@samsa/sql";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { collectRepeatedOption } from "../cluster-command/connection.ts";
import { propertiesFromPairsAndFile } from "../cluster-command/properties.ts";
import { readTextFile } from "../properties/file-text.ts";
import { printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { addSqlServerOptions, withSqlServer } from "./sql-server.ts";

interface ApplyOptions {
  readonly file?: string;
  readonly define?: readonly string[];
  readonly dryRun?: true;
  readonly drop?: true;
  readonly json?: true;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  addSqlServerOptions(command)
    .argument("[file]", "the CREATE statements, in PostgreSQL's dialect")
    .option("-f, --file <file>", "the same as the argument")
    .option("--dry-run", "only check the file, and show the changes")
    .option("--drop", "also drop the views, indexes, streams, tables and types that the file lacks")
    .option(
      "-d, --define <name=value>",
      "a variable to substitute in statements; may be repeated",
      collectRepeatedOption,
    )
    .option("--json", "print the changes as JSON");
  setUsage(command, { example: "samsa sql apply views.sql", changes: true });
  command.action(async (argument: string | undefined) => {
    const options = command.optsWithGlobals<ApplyOptions>();
    const { dryRun = false, drop = false, define = [] } = options;
    const [path, second] = [argument, options.file].filter((each) => each !== undefined);
    if (path === undefined || second !== undefined) throw new StartError("Name one file: samsa sql apply views.sql");
    const sessionVariables = Object.fromEntries(propertiesFromPairsAndFile(define));
    const request = { ksql: readTextFile(path), sessionVariables, dryRun, drop };
    const changes: AppliedChange[] = [];
    await withSqlServer(command, terminal, async (service) => {
      for await (const event of service.apply(request, path)) {
        if ("change" in event) {
          const { action, kind, name } = event.change;
          changes.push(event.change);
          if (!options.json) terminal.write(`${action} ${kind} ${name}\n`);
        } else terminal.writeMessage("warning" in event ? `Warning: ${event.warning}` : event.progress);
      }
    });
    const count = changes.length === 1 ? "1 change" : `${changes.length} changes`;
    const summary = changes.length === 0 ? "Nothing to change." : `${dryRun ? "Would apply" : "Applied"} ${count}.`;
    printResult(terminal, options, { dryRun, changes }, () => `${summary}\n`);
  });
}
