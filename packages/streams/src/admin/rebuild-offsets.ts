/** The offsets that a rebuild commits, and what they tell later about the records that it has read again. */
import type { Kafka, TopicPartitionOffset } from "@samsa/client";
import { type Deadline, permittedTopics, readRanges } from "@samsa/client/internals";
import { tryDecodeOffsetMetadata } from "../application/offset-metadata-text.ts";
import { decodeRebuildMarker, encodeRebuildMarker, rereadRangeOf } from "../formats/rebuild-marker.ts";
import type { ApplicationGroup } from "./application-group.ts";
import type { RebuildPlan } from "./rebuild-plan.ts";

export interface MarkedOffset extends TopicPartitionOffset {
  readonly metadata: string;
}

export async function markOffsets(
  kafka: Kafka,
  { description }: ApplicationGroup,
  { inputs }: RebuildPlan,
  deadline: Deadline,
): Promise<MarkedOffset[]> {
  const timeMs = kafka.cluster.world.clock.nowMs();
  const marking = inputs.map(async ({ topic, from, offsets }) => {
    // There a copy replaces its original, so it must not be skipped.
    const isTable = description?.tableTopics.includes(topic) || (await isCompacted(kafka, topic, deadline));
    const ranges = isTable ? [] : await readRanges(kafka.admin(), topic, deadline.remaining);
    const ends = new Map(ranges.map(({ partition, end }) => [partition, end]));
    return offsets.map((each) => {
      const range = from === "end" ? undefined : { start: each.offset, end: ends.get(each.partition) ?? 0 };
      return { ...each, metadata: encodeRebuildMarker(timeMs, topic, range) };
    });
  });
  return (await Promise.all(marking)).flat();
}

async function isCompacted(kafka: Kafka, name: string, deadline: Deadline): Promise<boolean> {
  if (!(await permittedTopics(kafka, [name], "DESCRIBE_CONFIGS")).has(name)) return false;
  const [found] = await kafka.admin().configs.describe([{ type: "topic", name }], deadline.remaining);
  return found?.configs?.find((each) => each.name === "cleanup.policy")?.value?.includes("compact") === true;
}

/** Returns the time of the last rebuild if that covers the record, and otherwise -1. */
export type RereadTimeOf = (record: TopicPartitionOffset) => number;

/** `committed` are an application's offsets. Its repartition topics have no marker, but are filled again too. */
export function rereadTimesOf(
  committed: readonly { readonly topic: string; readonly partition: number; readonly metadata?: string | null }[],
): RereadTimeOf {
  let timeMs = -1;
  const starts = new Map<string, number>();
  for (const { topic, partition, metadata } of committed) {
    timeMs = Math.max(timeMs, decodeRebuildMarker(metadata ?? "") ?? -1);
    starts.set(
      `${topic}-${partition}`,
      rereadRangeOf(topic, tryDecodeOffsetMetadata(metadata ?? "")?.processorTimesMs).start,
    );
  }
  return ({ topic, partition, offset }) => (offset >= (starts.get(`${topic}-${partition}`) ?? 0) ? timeMs : -1);
}
