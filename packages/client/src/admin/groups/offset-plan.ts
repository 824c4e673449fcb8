/**
 * Calculates new offsets for a group, with the current and the new offset of each partition. It changes nothing itself.
 */
import type { CallOptions } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { formatTopicPartition, type TopicPartition, type TopicPartitionOffset } from "../../offsets/topic-partition.ts";
import type { OffsetAt, RecordsAdmin } from "../records.ts";
import type { Outcome } from "../requests/requests.ts";

/** The new position of a group. An offset outside the log is replaced by the nearest valid one. */
export type OffsetResetTarget =
  /** `current` is the committed offset, or the end of the log when there is none. */
  | { readonly to: "earliest" | "latest" | "current" }
  | { readonly offset: number }
  /** Shifts each committed offset by this number of records; backwards if it is negative. */
  | { readonly shiftBy: number }
  /** The first record that is not older than the time in milliseconds, or the end of the log when there is none. */
  | { readonly time: number }
  /** An offset for each partition. */
  | { readonly offsets: readonly TopicPartitionOffset[] };

/** The offset that a reset would commit for a partition. */
export interface PlannedOffset {
  /** The currently committed offset; null if there is none. */
  readonly current: number | null;
  /** The new offset. */
  readonly offset: number;
  /** The requested offset. It differs from `offset` if it is outside the log. */
  readonly requestedOffset: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

export async function planOffsetReset(
  records: RecordsAdmin,
  committed: readonly TopicPartitionOffset[],
  partitions: readonly TopicPartition[],
  goal: OffsetResetTarget,
  options: CallOptions,
): Promise<Outcome<TopicPartition, PlannedOffset>[]> {
  const current = new Map(committed.map((each) => [formatTopicPartition(each), each.offset]));
  const find = async (at: OffsetAt) =>
    new Map((await records.offsets(partitions, at, options)).map((found) => [formatTopicPartition(found), found]));
  const [starts, ends, atTimes] = await Promise.all([
    find("earliest"),
    find("latest"),
    "time" in goal ? find(goal.time) : undefined,
  ]);
  const listed = new Map(
    "offsets" in goal ? goal.offsets.map((each) => [formatTopicPartition(each), each.offset]) : [],
  );
  return partitions.map(({ topic, partition }) => {
    const name = formatTopicPartition({ topic, partition });
    const [start, end, atTime] = [starts.get(name), ends.get(name), atTimes?.get(name)];
    const error = start?.error ?? end?.error ?? atTime?.error;
    if (error !== undefined || start?.offset === undefined || end?.offset === undefined)
      return {
        topic,
        partition,
        error: error ?? new KafkaError("UNKNOWN_SERVER_ERROR", `the broker's response has no offset for ${name}`),
      };
    const offsets = { current: current.get(name) ?? null, startOffset: start.offset, endOffset: end.offset };
    const requested = requestedOffset(goal, offsets, { name, atTime: atTime?.offset, listed: listed.get(name) });
    // The group may stay at its committed offset, even if the records there are deleted.
    const offset = "to" in goal ? requested : Math.min(Math.max(requested, start.offset), end.offset);
    return { topic, partition, ...offsets, requestedOffset: requested, offset };
  });
}

function requestedOffset(
  goal: OffsetResetTarget,
  { current, startOffset, endOffset }: Pick<PlannedOffset, "current" | "startOffset" | "endOffset">,
  found: { readonly name: string; readonly atTime: number | undefined; readonly listed: number | undefined },
): number {
  if ("to" in goal) return { earliest: startOffset, latest: endOffset, current: current ?? endOffset }[goal.to];
  if ("offset" in goal) return goal.offset;
  if ("offsets" in goal) return found.listed ?? current ?? endOffset;
  if ("time" in goal) return found.atTime === undefined || found.atTime < 0 ? endOffset : found.atTime;
  if (current === null)
    throw new KafkaError("BAD_OPTION", `The group has no committed offset for ${found.name}, so it cannot be shifted.`);
  return current + goal.shiftBy;
}
