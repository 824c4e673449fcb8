/** Records that have come too late for the windows or joins of a streams application. */
import { eventTimeOfOffset } from "@samsa/client/internals";
import { readableDuration } from "@samsa/env";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";

/** How long after the last late record the notice ends. */
const noticeMs = 24 * 60 * 60 * 1000;

export function checkLateRecords({ applicationOffsets, nowMs }: ClusterState): HealthFinding[] {
  return [...(applicationOffsets ?? [])].flatMap(([id, offsets]) => {
    const all = offsets.map(({ topic, metadata }) => ({ topic, ...eventTimeOfOffset(metadata) }));
    const late = all.filter(({ lateRecords }) => lateRecords > 0);
    const agoMs = Math.max(0, nowMs - Math.max(...late.map(({ lastLateAtMs = 0 }) => lastLateAtMs)));
    if (agoMs > noticeMs) return [];
    const count = late.reduce((sum, { lateRecords }) => sum + lateRecords, 0);
    // With a single topic, each task has one partition, whose own disorder is the only cause.
    const mixesPartitions = all.some(({ topic }) => topic !== all[0]?.topic);
    const wouldWatermarksHelp = mixesPartitions && all.every(({ watermarkMs }) => watermarkMs === undefined);
    const remedy = wouldWatermarksHelp
      ? "Its fastest partition closes the windows. With watermarks, the default of samsa/streams, they wait for the slowest."
      : "A longer graceMs accepts such records.";
    return createFinding("late-records", "notice", {
      cause: `The streams application ${id} has had ${count} late record${count === 1 ? "" : "s"}, the last one ${readableDuration(agoMs)} ago. Its windows or joins lack them.`,
      advice: `${remedy} Its log has their offsets, and the topic ${id}-late-records keeps them, unless it has chosen another lateRecordsTopic.`,
      topics: [...new Set(late.map(({ topic }) => topic))],
    });
  });
}
