/** What a search for one key asks and finds, with the index or by scanning, and the errors of its readers. */
import type { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";

/** A committed record that is not deserialized. */
export interface RawKeyRecord {
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly timestampType: "create" | "append";
  readonly leaderEpoch: number;
  readonly key: Buffer;
  readonly value: Buffer | null;
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[];
}

/** What a reader assumes about a topic. */
export interface TopicLayout {
  readonly topic: string;
  readonly topicId: string;
  readonly partitionCount: number;
  /** Whether the brokers keep each key in the partition that murmur2 chooses. */
  readonly isStrict: boolean;
}

export interface KeySearch {
  readonly layout: TopicLayout;
  readonly key: Buffer;
  readonly newestFirst: boolean;
  /** The most records in a page. */
  readonly recordsMax: number;
  /** Returns the deadline of the next request. */
  readonly deadline: () => Deadline;
}

export interface OffsetRange {
  readonly partition: number;
  readonly from: number;
  /** The offset after the range. Undefined stands for the partition's high watermark. */
  readonly to: number | undefined;
}

export interface KeyPage {
  readonly partition: number;
  /** In the order of the search. */
  readonly records: RawKeyRecord[];
  readonly logStartOffset: number;
  /** The high watermark, or the end of the range if that is lower. */
  readonly endOffset: number;
  /** The part of the range that is still to be searched; undefined if there is none. */
  readonly rest: OffsetRange | undefined;
  readonly isStrict: boolean;
}

export const pageRecordsMax = 1000;
/** A page ends with the record that reaches this size. */
export const pageBytesMax = 262_144;
/** The memory of a record's objects, so that a limit in bytes also limits empty records. */
const recordOverheadBytes = 256;

export function sizeOfKeyRecord({ key, value, headers }: RawKeyRecord): number {
  let bytes = recordOverheadBytes + key.length + (value?.length ?? 0);
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0);
  return bytes;
}

/** The layout is out of date. A reader that has no position yet starts again. */
export class LayoutChangedError extends KafkaError {
  constructor(topic: string) {
    super("OFFSET_OUT_OF_RANGE", `the topic ${topic} was deleted, or got more partitions, while a key was read`);
  }
}

/** `reason` says why the records after a reader's position are not those that it expects. */
export function lostPositionError(topic: string, reason: string): KafkaError {
  return new KafkaError(
    "OFFSET_OUT_OF_RANGE",
    `a key of ${topic} cannot be continued: ${reason}. Read it from its start`,
  );
}

/** The message omits the key, which may be a secret. */
export function splitKeyError(topic: string, partitions: readonly number[]): KafkaError {
  return new KafkaError(
    "KEY_IN_SEVERAL_PARTITIONS",
    `a key of ${topic} has records in the partitions ${partitions.toSorted((a, b) => a - b).join(" and ")}, so they have no order. Its producers use different partitioners, or partitions were added. Give all producers Java's partitioner (murmur2_random in librdkafka), and copy the records to a new keyed topic`,
  );
}
