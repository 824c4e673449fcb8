/** The committed offset and the end offset of each partition that a group reads or has read, as in Kafka's tools. */
import type { Admin, TopicPartition } from "@samsa/client";
import { errorMessageOf } from "../failure.ts";

export interface GroupPosition extends TopicPartition {
  /** The committed offset; null if there is none. In share groups, all records before it are finished. */
  readonly offset: number | null;
  /** Null if the leader does not return it; `trouble` has the reason. */
  readonly endOffset: number | null;
  readonly lag: number | null;
  readonly trouble: string | null;
}

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** `read` has the partitions that are assigned to members. Some may have no committed offset yet. */
export async function fetchGroupPositions(
  admin: Admin,
  group: string,
  read: readonly TopicPartition[],
): Promise<GroupPosition[]> {
  // In parallel, so that a leader which is down delays the result only once.
  const [committed, ends] = await Promise.all([admin.groups.offsets(group), admin.records.offsets(read, "latest")]);
  const known = new Set(committed.map(nameOf));
  return [
    ...committed.map(({ topic, partition, offset, endOffset = null, lag = null, error }) => ({
      topic,
      partition,
      offset,
      endOffset,
      lag,
      trouble: error === undefined ? null : errorMessageOf(error),
    })),
    ...ends
      .filter((end) => !known.has(nameOf(end)))
      .map(({ topic, partition, offset: endOffset = null, error }) => ({
        topic,
        partition,
        offset: null,
        endOffset,
        lag: null,
        trouble: error === undefined ? null : errorMessageOf(error),
      })),
  ];
}

/** The same for a share group, whose lag counts unfinished records only. */
export async function fetchShareGroupPositions(
  admin: Admin,
  group: string,
  read: readonly TopicPartition[],
): Promise<GroupPosition[]> {
  const started = await admin.shareGroups.offsets(group);
  const known = new Set(started.map(nameOf));
  const partitions = [...started, ...read.filter((each) => !known.has(nameOf(each)))];
  const ends = await admin.records.offsets(partitions, "latest");
  const endOf = new Map(ends.map((end) => [nameOf(end), end]));
  const startOf = new Map(started.map((each) => [nameOf(each), each]));
  return partitions.map((position) => {
    const [start, end] = [startOf.get(nameOf(position)), endOf.get(nameOf(position))];
    const error = start?.error ?? end?.error;
    return {
      topic: position.topic,
      partition: position.partition,
      offset: start?.startOffset ?? null,
      endOffset: end?.offset ?? null,
      lag: start?.lag ?? null,
      trouble: error === undefined ? null : errorMessageOf(error),
    };
  });
}
