/** `samsa connect rewrite`: lets the worker make the target of a sink equal to the sink's views. */
import { setTimeout as sleep } from "node:timers/promises";
import { formatCount } from "@samsa/health";
import { type RewriteReport, removedRowsTopic, type ViewRewrite } from "@samsa/health/verification";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type ConnectRestClient, connectorPath, type WorkerOpener } from "./connect-service.ts";

const pollIntervalMs = 200;

export function defineRewriteCommand(command: Command, terminal: Terminal, open: WorkerOpener): void {
  command
    .description("after a restore or a failover: remove the rows that a sink's views lack, and write all others again")
    .argument("<name>", "the name of the sink")
    .action(async (name: string, _: unknown, called: Command) => {
      await using worker = await open(called, terminal);
      const views = await rewriteSink(worker.service, name, { remove: true });
      if (views.length === 0) throw new StartError(`${name} reads no materialized view.`);
      printResult(terminal, worker.options, views, () =>
        views.map((each) => `${describeRewrite(name, each)}\n`).join(""),
      );
      if (views.some((each) => "refusal" in each)) terminal.writeError("A target can still have stale rows.");
    });
}

/** Resolves when the sink has begun to write its views again. Rejects with `StartError`. */
export async function rewriteSink(
  service: ConnectRestClient,
  name: string,
  body: { readonly remove: boolean },
): Promise<readonly ViewRewrite[]> {
  const path = `${connectorPath(name)}/rewrites`;
  let report = await service.request<RewriteReport>("POST", path, body);
  while (!report.is_done) {
    await sleep(pollIntervalMs);
    report = await service.request<RewriteReport>("GET", `${path}/${report.id}`);
  }
  if (report.error !== undefined) throw new StartError(`The sink ${name} was not rewritten: ${report.error}`);
  return report.views;
}

export function describeRewrite(sink: string, view: ViewRewrite): string {
  if ("refusal" in view)
    return `The sink ${sink} cannot remove the rows that ${view.topic} lacks, because ${view.refusal}. Correct its target yourself. If the target has no other data, you can run samsa connect stop ${sink}, empty the target, and run samsa connect offsets ${sink} --reset and samsa connect resume ${sink}.`;
  if ("extra" in view)
    return `The target of the sink ${sink} has ${formatCount(view.extra, "row", "en")} that ${view.topic} lacks.`;
  const removal = `Removed ${formatCount(view.removed, "row", "en")} that the view lacks, and saved a copy in the topic ${removedRowsTopic}.`;
  return `The sink ${sink} writes ${view.topic} again.${view.removed === 0 ? "" : ` ${removal}`}`;
}
