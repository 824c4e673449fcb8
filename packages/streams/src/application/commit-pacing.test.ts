/** When a commit is due. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { CommitPacing } from "./commit-pacing.ts";

test("a backlog delays a commit only with its own interval, and not one that was requested", () => {
  const { clock } = createSimulation({ seed: 1 }).world("pacing");
  const dueTimes = [undefined, 1000].map((backlogCommitIntervalMs) => {
    const pacing = new CommitPacing({
      clock,
      commitIntervalMs: 100,
      backlogCommitIntervalMs,
      transactionTimeoutMs: 10_000,
    });
    pacing.restart();
    const usualMs = pacing.dueInMs;
    pacing.hasBacklog = true;
    const backlogMs = pacing.dueInMs;
    pacing.request("now");
    return [usualMs, backlogMs, pacing.dueInMs];
  });
  assert.deepEqual(dueTimes, [
    [100, 100, 0],
    [100, 1000, 0],
  ]);
});
