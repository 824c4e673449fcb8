/** All problems of a connector. Each worker finds the same ones, because they follow from the storage topics. */
import { createProblem, mergeProblems, type Problem, stalledMsMin } from "@samsa/health/problems";
import type { ConnectorOrTaskStatus } from "../storage/statuses.ts";
import type { WorkerStorage } from "../storage/storage.ts";
import { readStoredProblems } from "./stored-problems.ts";

export function connectorProblems(
  { statuses, offsets }: Pick<WorkerStorage, "statuses" | "offsets">,
  connector: string,
  nowMs: number,
): Problem[] {
  const all = [statuses.connector(connector), ...statuses.tasks(connector).values()];
  return mergeProblems([
    ...all.flatMap((status) => (status === undefined ? [] : problemsOfStatus(status, nowMs))),
    ...readStoredProblems(offsets.of(connector)).map(({ problem }) => problem),
  ]);
}

function problemsOfStatus(
  { state, trace = "", sinceMs, problems = [] }: ConnectorOrTaskStatus,
  nowMs: number,
): readonly Problem[] {
  const [reason = ""] = trace.split("\n", 1);
  const isLasting = sinceMs !== undefined && nowMs - sinceMs >= stalledMsMin;
  if (state === "FAILED") return [createProblem("connector-failed", "", reason)];
  if (state === "RESTARTING" && isLasting) return [createProblem("connector-retrying", "", reason), ...problems];
  if (state === "UNASSIGNED" && isLasting) return [createProblem("connector-stalled", "", "A task has not started.")];
  return problems;
}
