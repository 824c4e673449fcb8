/** When a change was made, and when it reached the live queries of this server. Their delay is measured from these. */
import { areSameEnds, coversEnds, type SourceProgress, type ViewProgress } from "@samsa/client/internals";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";

/** Both are by the wall clock. */
export interface ChangeTimes {
  readonly madeMs: number;
  readonly seenMs: number;
}

/**
 * Dates a change by the first epoch between the two steps that has new records. A step's own `completeMs` would be the
 * time of its idlest source, and would hide the epochs that a slow view has skipped.
 */
export function changeTimesOf(from: ViewProgress, to: ViewProgress, epochs: ServiceEpochs): ChangeTimes {
  const { log, kafka, boundaries } = epochs;
  const seenMs = kafka.cluster.world.clock.nowMs();
  let madeMs = seenMs;
  for (const [topic, ends] of to.sources) {
    const before = from.sources.get(topic);
    if (areSameEnds(before, ends)) continue;
    const first = log.recent[log.recent.findLastIndex((each) => coversEnds(before, each.ends.get(topic))) + 1];
    // A connector that has not reported yet has the time 0.
    const completeMs = (first && (first.completeMs.get(topic) ?? first.timeMs)) || to.completeMs || seenMs;
    const connector = boundaries.progressOf(topic);
    madeMs = Math.min(madeMs, first && connector ? commitMsOf(connector, completeMs, first.timeMs) : completeMs);
  }
  return { madeMs, seenMs };
}

/**
 * Estimates when the database committed a change. A connector's `completeMs` is the time of its last heartbeat, which
 * can be seconds earlier, so the database's own time is used. That time is clamped, because it can belong to a later
 * change or to an earlier change in a snapshot, or come from a skewed clock.
 */
function commitMsOf({ newestChangeMs }: SourceProgress, earliestMs: number, latestMs: number): number {
  if (newestChangeMs === undefined) return latestMs;
  // MySQL's binlog has whole seconds.
  const commitMs = newestChangeMs % 1000 === 0 ? newestChangeMs + 999 : newestChangeMs;
  return Math.min(Math.max(commitMs, earliestMs), latestMs);
}
