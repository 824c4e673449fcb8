/** `samsa connect verify`: lets the worker compare a database with its copies, and prints the differences. */
import { setTimeout as sleep } from "node:timers/promises";
import { formatCount } from "@samsa/health";
import { type CopyResult, describeCopyResult, type VerificationReport } from "@samsa/health/verification";
import type { Command } from "commander";
import { commandLinePrefix } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { printResult } from "../terminal/output.ts";
import { createProgressPrinter } from "../terminal/progress.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type ConnectRestClient, connectorPath, type WorkerOpener } from "./connect-service.ts";

interface VerifyOptions {
  readonly repair?: boolean;
  readonly strict?: boolean;
}

const pollIntervalMs = 200;

export const hasUndecidedRows = ({ state, changing = 0, has_more: hasMore = false }: CopyResult): boolean =>
  state === "not compared" && (changing > 0 || hasMore);

export function defineVerifyCommand(command: Command, terminal: Terminal, open: WorkerOpener): void {
  command
    .description("compare the rows of a database with those of its sinks and tables; exit code 1 if a copy differs")
    .argument("<name>", "the name of the source")
    .argument("[tables...]", "as SCHEMA.TABLE or DATABASE.TABLE; all by default")
    .option("--repair", "send the right rows and deletions through the topics")
    .option("--strict", "exit code 1 also if a copy was skipped or not compared")
    .action(async (name: string, tables: string[], { repair = false, strict }: VerifyOptions, called: Command) => {
      await using worker = await open(called, terminal);
      const { options, service } = worker;
      const results = await verifyCopies(service, name, { repair, tables }, terminal);
      const has = (state: CopyResult["state"]): boolean => results.some((each) => each.state === state);
      const hint = `To repair them: ${commandLinePrefix()} connect verify ${[name, ...tables].join(" ")} --repair\n`;
      printResult(terminal, options, results, () => formatResults(results) + (has("different") && !repair ? hint : ""));
      if (has("different") || has("failed")) terminal.writeError("A copy differs, or its comparison has failed.");
      else if (results.some(hasUndecidedRows) || (strict && (has("skipped") || has("not compared"))))
        terminal.writeError("A copy was not compared completely.");
    });
}

/** Prints its progress. Rejects with `StartError`. */
export async function verifyCopies(
  service: ConnectRestClient,
  name: string,
  request: { readonly repair: boolean; readonly tables: readonly string[] },
  terminal: Terminal,
): Promise<readonly CopyResult[]> {
  const path = `${connectorPath(name)}/verifications`;
  const print = createProgressPrinter(terminal);
  let report = await service.request<VerificationReport>("POST", path, request);
  while (!report.is_done) {
    print(`${formatCount(report.rows, "row", "en")} read, ${report.activity}.`);
    await sleep(pollIntervalMs);
    report = await service.request<VerificationReport>("GET", `${path}/${report.id}`);
  }
  if (report.error !== undefined) throw new StartError(report.error);
  return report.results;
}

function formatResults(results: readonly CopyResult[]): string {
  if (results.length === 0) return "The source reads no tables.\n";
  const table = formatTable(results, {
    TABLE: ({ table }) => table,
    COPY: ({ copy }) => copy || "-",
    ROWS: ({ rows }) => rows ?? "-",
    RESULT: ({ state }) => state,
  });
  const details = results.flatMap((each) =>
    describeCopyResult(each, " (--json lists them)").map(
      (line) => `${each.table}${each.copy && ` in ${each.copy}`}: ${line}\n`,
    ),
  );
  return table + (details.length > 0 ? `\n${details.join("")}` : "");
}
