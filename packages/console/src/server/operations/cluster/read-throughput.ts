/**
 * The number of records in each half minute of the recent past, by record timestamps. It is derived from the logs, so
 * it is available immediately, without collecting metrics.
 */

import type { Admin, TopicPartition } from "@samsa/client";
import { Type } from "typebox";
import { listLiveTopics } from "../../cluster/down-brokers.ts";
import { defineApiOperation } from "../../operation.ts";
import { estimateRecordShares } from "../../records/record-shares.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import { readTopicOwners } from "../../topics/topic-owners.ts";

const stepMs = 30_000;
const stepsMax = 30;
/** Each step takes an index lookup for every partition, so large clusters get fewer steps. */
const lookupsMax = 30_000;

export interface ThroughputSample {
  /** The start of the step. */
  readonly fromMs: number;
  readonly records: number;
}

export const readThroughput = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  async handle(context) {
    const { admin, clock } = context;
    const listed = await listLiveTopics(context);
    const owners = await readTopicOwners(context, listed);
    const topics = listed.filter((topic) => !isInternalTopic(topic) && !owners.has(topic.name));
    const partitions = topics.flatMap(({ name: topic, partitions: all }) =>
      all.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition })),
    );
    const steps = Math.min(stepsMax, Math.floor(lookupsMax / Math.max(1, partitions.length)));
    const endMs = Math.floor(clock.nowMs() / stepMs) * stepMs;
    const times = Array.from({ length: steps + 1 }, (_, index) => endMs - (steps - index) * stepMs);
    const ends = await offsetsOf(admin, partitions, "latest");
    const positions = await Promise.all(times.map((timeMs) => offsetsOf(admin, partitions, timeMs)));
    const ranges = partitions.map((partition, index) => {
      const end = ends[index] ?? 0;
      return {
        ...partition,
        from: positionOf(positions[0]?.[index], end),
        to: positionOf(positions.at(-1)?.[index], end),
      };
    });
    const shares = await estimateRecordShares(context, ranges);
    const written = times.slice(0, -1).map((fromMs, step): ThroughputSample => {
      const [from, to] = [positions[step] ?? [], positions[step + 1] ?? []];
      const records = partitions.reduce((sum, { topic }, index) => {
        const end = ends[index] ?? 0;
        return sum + Math.max(0, positionOf(to[index], end) - positionOf(from[index], end)) * (shares.get(topic) ?? 1);
      }, 0);
      return { fromMs, records: Math.round(records) };
    });
    const mayIncludeMarkers = ranges.some(({ topic, from, to }) => to > from && !shares.has(topic));
    const total = topics.reduce((sum, topic) => sum + topic.partitions.length, 0);
    const unknownPartitions = total - ends.filter((end) => end !== undefined).length;
    return { stepMs, written, mayIncludeMarkers, unknownPartitions };
  },
});

/** Without a record of that time, the position is the end of the log. */
const positionOf = (offset: number | undefined, end: number): number =>
  offset === undefined || offset < 0 ? end : offset;

async function offsetsOf(
  admin: Admin,
  partitions: readonly TopicPartition[],
  at: number | "latest",
): Promise<(number | undefined)[]> {
  return (await admin.records.offsets(partitions, at)).map(({ offset }) => offset);
}
