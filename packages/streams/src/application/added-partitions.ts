/**
 * Finds the partitions that were added to a topic after the application began to read it at `latest`. All of their
 * records are new, so they are read from the start.
 *
 * As in a consumer's group, the offsets have the number of known partitions. Here it is among the times of the
 * processors, which Kafka Streams and earlier releases pass on unchanged.
 */
import type { Kafka } from "@samsa/client";
import {
  advanceKnownPartitions,
  type CommittedOffset,
  type Deadline,
  fetchCommittedOffsets,
} from "@samsa/client/internals";
import { tryDecodeOffsetMetadata } from "./offset-metadata-text.ts";

/** Names of stores cannot contain a colon. */
const prefix = "samsa.partitions:";

export function knownPartitionsName(topic: string): string {
  return prefix + topic;
}

export function isKnownPartitionsName(name: string): boolean {
  return name.startsWith(prefix);
}

/** Returns undefined if the offset has no count. */
export function knownPartitionsOf({ topic, metadata }: CommittedOffset): number | undefined {
  return tryDecodeOffsetMetadata(metadata)?.processorTimesMs.get(knownPartitionsName(topic));
}

export interface KnownPartitionsRequest {
  readonly groupId: string;
  readonly topic: string;
  /** The number of partitions when this instance first read the topic. It applies if no offset has a count. */
  readonly firstCount: number;
  readonly deadline: Deadline;
}

/** Each partition below the result existed at the first start, or has had a committed offset. */
export async function fetchKnownPartitions(
  { cluster }: Kafka,
  { groupId, topic, firstCount, deadline }: KnownPartitionsRequest,
): Promise<number> {
  const { partitions } = await cluster.topic(topic, deadline);
  const all = partitions.map(({ partition }) => ({ topic, partition }));
  const group = { groupId, memberId: null, generation: -1 } as const;
  // The other tasks have open transactions most of the time.
  const offsets = await fetchCommittedOffsets(cluster, group, all, deadline, false);
  const counts = offsets.flatMap((offset) => knownPartitionsOf(offset) ?? []);
  const count = counts.length === 0 ? firstCount : counts.reduce((one, other) => Math.max(one, other));
  return advanceKnownPartitions(count, offsets);
}
