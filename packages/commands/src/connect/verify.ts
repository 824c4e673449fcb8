/** `samsa connect verify`: lets the worker compare a database with its copies, and prints the differences. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import { commandLinePrefix } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { WorkerOpener } from "./connect-service.ts";
import { createProgressPrinter, formatCount } from "./progress.ts";

interface CopyResult {
  readonly table: string;
  readonly copy: string;
  readonly state: "equal" | "different" | "repaired" | "skipped" | "failed";
  readonly reason?: string;
  readonly rows?: number;
  readonly differences?: readonly { readonly kind: string; readonly key: readonly string[] }[];
  readonly has_more?: boolean;
  readonly changing?: number;
}

interface Report {
  readonly id: string;
  readonly is_done: boolean;
  readonly activity: string;
  readonly rows: number;
  readonly results: readonly CopyResult[];
  readonly error?: string;
}

const pollIntervalMs = 200;
const shownKeysMax = 20;

export function defineVerifyCommand(command: Command, terminal: Terminal, open: WorkerOpener): void {
  command
    .description("compare the rows of a database with those of its sinks and tables; exit code 1 if a copy differs")
    .argument("<name>", "the name of the source")
    .argument("[tables...]", "as SCHEMA.TABLE or DATABASE.TABLE; all by default")
    .option("--repair", "send the right rows and deletions through the topics")
    .action(async (name: string, tables: string[], { repair = false }: { repair?: boolean }, called: Command) => {
      await using worker = await open(called, terminal);
      const { options, service } = worker;
      const path = `/connectors/${encodeURIComponent(name)}/verifications`;
      const print = createProgressPrinter(terminal);
      let report = await service.request<Report>("POST", path, { repair, tables });
      while (!report.is_done) {
        print(`${formatCount(report.rows, "row")} read, ${report.activity}.`);
        await sleep(pollIntervalMs);
        report = await service.request<Report>("GET", `${path}/${report.id}`);
      }
      if (report.error !== undefined) throw new StartError(report.error);
      const { results } = report;
      const has = (state: CopyResult["state"]): boolean => results.some((each) => each.state === state);
      const hint = `To repair them: ${commandLinePrefix()} connect verify ${[name, ...tables].join(" ")} --repair\n`;
      printResult(terminal, options, results, () => formatResults(results) + (has("different") && !repair ? hint : ""));
      if (has("different") || has("failed")) terminal.writeError("A copy differs, or its comparison has failed.");
    });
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
    detailsOf(each).map((line) => `${each.table}${each.copy && ` in ${each.copy}`}: ${line}\n`),
  );
  return table + (details.length > 0 ? `\n${details.join("")}` : "");
}

function detailsOf({ reason, differences = [], has_more: hasMore, changing = 0 }: CopyResult): string[] {
  const lines = [...Map.groupBy(differences, ({ kind }) => kind)].map(([kind, all]) => {
    const keys = all.slice(0, shownKeysMax).map(({ key }) => (key.length === 1 ? key[0] : `(${key.join(", ")})`));
    const more = all.length > keys.length ? ", … (--json lists them)" : "";
    return `${formatCount(all.length, `${kind} row`)}: ${keys.join(", ")}${more}`;
  });
  if (hasMore) lines.push("The comparison has ended early, so more rows can differ.");
  if (changing > 0) lines.push(`${formatCount(changing, "row")} kept changing, and could not be compared.`);
  return reason === undefined ? lines : [...lines, reason];
}
