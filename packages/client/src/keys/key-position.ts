/**
 * The position after a record as text, such as the id of a server-sent event. It names the topic's id and the key by a
 * hash, and the log by its leader epoch, so that it cannot continue other records than those that it came from.
 */
import { murmur2 } from "@samsa/protocol";
import type { Cluster } from "../cluster/cluster.ts";
import { fetchEpochEndOffsets } from "../offsets/fetch-epoch-end-offsets.ts";
import { lostPositionError, type RawKeyRecord } from "./key-page.ts";
import type { KeyTarget } from "./key-reader.ts";

const positionPattern = /^(\w{1,7})\.(\d{1,9})\.(-1|\d{1,9})\.(\d{1,15})$/;

export function formatKeyPosition({ topicId, key, partition, leaderEpoch, offset }: RawKeyRecord): string {
  return `${hashOf(topicId, key)}.${partition}.${leaderEpoch}.${offset}`;
}

function hashOf(topicId: string, key: Buffer): string {
  return ((murmur2(Buffer.from(topicId)) ^ murmur2(key)) >>> 0).toString(36);
}

/** The text is untrusted. Rejects with OFFSET_OUT_OF_RANGE unless it is a position of this key in the current log. */
export async function verifyKeyPosition(
  cluster: Cluster,
  { layout, key, deadline }: KeyTarget,
  text: string,
): Promise<{ readonly partition: number; readonly offset: number }> {
  const [, hash, ...numbers] = positionPattern.exec(text) ?? [];
  const [partition = 0, leaderEpoch = 0, offset = 0] = numbers.map(Number);
  if (hash !== hashOf(layout.topicId, key) || partition >= layout.partitionCount)
    throw lostPositionError(layout.topic, "the position belongs to another key, or to a deleted topic");
  if (leaderEpoch >= 0) {
    const query = { partition, leaderEpoch, currentLeaderEpoch: -1 };
    const ends = await fetchEpochEndOffsets(cluster, layout.topic, [query], deadline());
    if ((ends.get(partition) ?? -1) <= offset)
      throw lostPositionError(layout.topic, `the record at offset ${offset} of partition ${partition} was lost`);
  }
  return { partition, offset };
}
