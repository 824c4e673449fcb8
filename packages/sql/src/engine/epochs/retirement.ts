/**
 * Wraps the task of a view, and stops the task when the view's next version is ready to take over the view's topic. The
 * task commits once more, which proves that this server is still the owner. The task then records in the log of
 * statements that its query is *sealed*.
 *
 *     working ── the last commit is prepared ─▶ sealing ── it is committed ─▶ sealed
 *
 * Invariant: a sealed query never writes again, so the next version may write the topic.
 */
import assert from "node:assert";
import type { WholeTaskContext, WholeTaskProcessor } from "@samsa/streams/internals";
import type { ViewVersionLog } from "./handover-host.ts";
import type { TrackedQuery } from "./tracked-query.ts";

type Stage = "working" | "sealing" | "sealed";

const nextStages: Partial<Record<Stage, Stage>> = { working: "sealing", sealing: "sealed" };

export function withRetirement(
  task: WholeTaskProcessor,
  { requestCommit }: WholeTaskContext,
  running: TrackedQuery,
  log: ViewVersionLog,
): WholeTaskProcessor {
  let stage: Stage = running.query.retirement ? "sealing" : "working";
  const enter = (next: Stage): void => {
    assert(next === nextStages[stage], `a retiring task cannot go from ${stage} to ${next}`);
    stage = next;
  };
  const isRetiring = (): boolean => stage !== "working" || running.duty !== "writing";
  const cancelIfStopped = (): void => {
    if (running.query.replacement && running.stopReason) void log.advance(running.query, "cancel", running.stopReason);
  };
  cancelIfStopped();
  return {
    get hasWork() {
      return isRetiring() ? stage !== "sealed" : task.hasWork;
    },
    process() {
      if (!isRetiring()) return task.process();
      if (stage !== "sealed") requestCommit();
      return false;
    },
    async prepareCommit() {
      if (stage !== "working") return;
      if (isRetiring()) enter("sealing");
      await task.prepareCommit();
    },
    committed() {
      cancelIfStopped();
      task.committed();
      if (stage !== "sealing") return;
      enter("sealed");
      void log.advance(running.query, "seal");
    },
    close: () => task.close(),
  };
}
