/**
 * Which dead letters were redriven or discarded. A log cannot lose single records, so markers in a second topic name
 * them. A marker has the id of the dead letter topic, so it does not apply to a later topic of the same name.
 */
import type { Kafka } from "../kafka.ts";
import { resolvedTopicOf } from "../offsets/resolved-topic.ts";
import { type PartitionRange, readRange, readRanges } from "../queue/offset-ranges.ts";
import { type OffsetRange, OffsetSet } from "./offset-set.ts";

/** A partition of a dead letter topic. */
export interface DeadLetterRange extends PartitionRange {
  /** The offsets in the range that have a marker. */
  readonly resolved: OffsetSet;
}

export function encodeResolvedMarker({ topicId, partition }: PartitionRange, { ranges }: OffsetSet): string {
  return JSON.stringify({ topicId, partition, ranges });
}

/** `ranges` are the partitions of one topic. Records that are no markers are ignored. */
export async function withResolvedOffsets(kafka: Kafka, ranges: readonly PartitionRange[]): Promise<DeadLetterRange[]> {
  const all = ranges.map((range) => ({ ...range, resolved: new OffsetSet() }));
  if (all[0] === undefined) return [];
  for (const markers of await readRanges(kafka.admin(), resolvedTopicOf(all[0].topic)))
    for await (const records of readRange(kafka, markers))
      for (const { value } of records) {
        const marker = decodeMarker(value);
        const range = all.find(
          ({ topicId, partition }) => topicId === marker.topicId && partition === marker.partition,
        );
        if (range === undefined || !Array.isArray(marker.ranges)) continue;
        for (const [start, end] of marker.ranges.filter(isOffsetRange))
          range.resolved.add(Math.max(start, range.start), Math.min(end, range.end));
      }
  return all;
}

/** The id of the dead letter topic that a marker names. Undefined if the record is no marker. */
export function topicIdOfResolvedMarker(value: Buffer | null): string | undefined {
  const { topicId, ranges } = decodeMarker(value);
  return typeof topicId === "string" && Array.isArray(ranges) ? topicId : undefined;
}

function decodeMarker(value: Buffer | null): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(String(value)));
  } catch {
    return {};
  }
}

const isOffsetRange = (value: unknown): value is OffsetRange =>
  Array.isArray(value) && value.length === 2 && value.every(Number.isSafeInteger);
