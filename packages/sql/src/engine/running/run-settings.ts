/** Converts the properties of a session to options of a streams application. */
import type { InternalRunOptions } from "@samsa/streams/internals";
import { settingValueOf } from "../../language/settings/settings.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import { viewTransactionTimeoutMs } from "../views/commit-work.ts";

/** A view with a backlog is out of date anyway, and catches up sooner with fewer commits. */
const viewBacklogCommitIntervalMs = 1000;

/**
 * A server checks the permissions, offsets and replacements of its queries itself. Their steps call no services, and
 * their commits follow `commit.interval.ms` or the epochs.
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

/** A repeated retraction would corrupt the state of a view. */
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
