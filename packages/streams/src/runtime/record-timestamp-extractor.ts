/**
 * Extracts the timestamps of a source's records before they are queued, because the queue is ordered by them.
 *
 * An error is kept until the record is processed, so that it can be skipped like any other.
 */
import { createRecordOrigin } from "@samsa/client/internals";
import { requireSynchronous } from "../checks/synchronous.ts";
import { floorTimestamp } from "../checks/timestamps.ts";
import type { TimestampExtractor } from "../graph/topology.ts";
import { deserializeValue } from "../records/record-bytes.ts";
import type { RecordTypes, StreamRecord } from "../records/stream-record.ts";
import type { TopicRecord } from "../records/topic-record.ts";

/** What an extractor gets. The steps find what it sets as `decoded` in their `origin`. */
export interface ExtractedRecord extends StreamRecord {
  decoded?: unknown;
}

export class RecordTimestampExtractor {
  readonly #timeOf: TimestampExtractor;
  readonly #types: RecordTypes;
  readonly #failures = new WeakMap<TopicRecord, unknown>();
  /** The highest timestamp so far. */
  #partitionTimeMs = -1;

  constructor(timeOf: TimestampExtractor, types: RecordTypes) {
    this.#timeOf = timeOf;
    this.#types = types;
  }

  startAt(timeMs: number): void {
    this.#partitionTimeMs = timeMs;
  }

  timed(record: TopicRecord): TopicRecord {
    const { topic, key, value, headers } = record;
    const types = this.#types;
    try {
      const ofKey = createRecordOrigin(types.key as never, "key", record);
      const ofValue = createRecordOrigin(types.value as never, "value", record);
      const content: ExtractedRecord = {
        key: key === null ? null : deserializeValue(types.key, key, () => `a key of the topic ${topic}`, ofKey),
        value:
          value === null ? null : deserializeValue(types.value, value, () => `a value of the topic ${topic}`, ofValue),
        timestamp: record.timestamp,
        headers,
      };
      const given = requireSynchronous(this.#timeOf(content, this.#partitionTimeMs));
      // The task skips records with a negative time or without any. Null keeps the record's own.
      const timestamp = given >= 0 ? floorTimestamp(given ?? record.timestamp) : given;
      if (timestamp > this.#partitionTimeMs) this.#partitionTimeMs = timestamp;
      const { decoded } = content;
      if (decoded === undefined) return { ...record, timestamp };
      return { topic, partition: record.partition, offset: record.offset, timestamp, key, value, headers, decoded };
    } catch (error) {
      this.#failures.set(record, error);
      return record;
    }
  }

  hasFailed(record: TopicRecord): boolean {
    return this.#failures.has(record);
  }

  /** Throws the error of the extractor for this record. */
  check(record: TopicRecord): void {
    if (this.#failures.has(record)) throw this.#failures.get(record);
  }
}
