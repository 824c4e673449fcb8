/** Converts the settings that a query has from its session to the options of its `streams` application. */
import type { InternalRunOptions } from "@samsa/streams/internals";
import { settingValueOf } from "../../language/settings/settings.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import { viewTransactionTimeoutMs } from "../views/commit-work.ts";

/** A view with a backlog is out of date anyway, and catches up sooner with fewer commits. */
const viewBacklogCommitIntervalMs = 1000;

/**
 * A server checks the permissions, offsets and replacements of its queries itself. Their processors call no outside
 * services, and their commits follow `commit.interval.ms` or the epochs.
 */
const queryOptions = { checksStart: false, holdsResults: false, commitsAfterPause: false } as const;

export function toStreamsRunOptions(
  { plan, properties }: PersistentQuery,
  hasEpochs: boolean,
): Partial<InternalRunOptions> {
  // The end of a step requests its own commit.
  const commitIntervalMs = hasEpochs
    ? viewBacklogCommitIntervalMs
    : Number(settingValueOf(properties, "commit.interval.ms"));
  if ("relation" in plan) return viewRunOptions(commitIntervalMs);
  const guarantee = settingValueOf(properties, "processing.guarantee");
  return {
    ...queryOptions,
    guarantee: guarantee === "at_least_once" ? "at-least-once" : "exactly-once",
    commitIntervalMs,
  };
}

/** A view always runs exactly once, because a change that is applied twice would corrupt its state. */
export function viewRunOptions(commitIntervalMs: number = viewBacklogCommitIntervalMs): Partial<InternalRunOptions> {
  return {
    ...queryOptions,
    guarantee: "exactly-once",
    hasQuickFailover: true,
    repartitionsState: true,
    commitIntervalMs,
    backlogCommitIntervalMs: Math.max(commitIntervalMs, viewBacklogCommitIntervalMs),
    transactionTimeoutMs: viewTransactionTimeoutMs + commitIntervalMs,
  };
}
