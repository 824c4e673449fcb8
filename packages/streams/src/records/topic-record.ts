/** Records as they are in topics, with serialized keys and values. */
import type { HeaderToWrite } from "@samsa/protocol/records";

interface RecordBytes {
  readonly topic: string;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  readonly headers: readonly HeaderToWrite[];
}

/**
 * What a redrive of a failed record would meet. `counted`: an aggregate has it. `written`: it has changed another store
 * or has results. `late`: it was redriven into a closed window.
 */
export type RecordEffect = "counted" | "written" | "late";

/** What the records of a partition have shown beyond its time; see `PartitionTime`. */
export interface UnconfirmedTime {
  /** The timestamp that waits for the next record to confirm it, or -1. */
  readonly jumpMs: number;
  /** The largest plausible timestamp, or -1. It can release final results, but makes no record late for an update. */
  readonly highestMs: number;
  /** The applications that have written to the partition, with commas between them. */
  readonly writers: string | undefined;
}

/** A record that was read. */
export interface TopicRecord extends RecordBytes {
  readonly partition: number;
  readonly offset: number;
  /**
   * With watermarks: the time of the input partition when it had this record.
   * @internal
   */
  readonly inputTimeMs?: number;
  /**
   * With watermarks: what the input partition had shown beyond `inputTimeMs`.
   * @internal
   */
  readonly unconfirmed?: UnconfirmedTime | undefined;
  /**
   * What the timestamp extractor has kept of the record, so that it is not decoded again.
   * @internal
   */
  readonly decoded?: unknown;
  /**
   * Where a late record of a repartition topic was first read.
   * @internal
   */
  readonly input?: Pick<TopicRecord, "topic" | "partition" | "offset">;
  /**
   * The input record that a record of a repartition topic comes from, if the topology keeps originals.
   * @internal
   */
  readonly original?: Pick<TopicRecord, "topic" | "partition" | "offset" | "key" | "value">;
  /**
   * Set by its task, if the application continues after a bad record.
   * @internal
   */
  effect?: RecordEffect;
}

/** A record to write. */
export interface OutgoingRecord extends RecordBytes {
  /**
   * A function receives the topic's number of partitions. Undefined: the hash of the key decides, as in any producer.
   */
  readonly partition: number | ((partitionCount: number) => number | undefined) | undefined;
  /** A dead letter stays in the trace of its record. */
  readonly isCopy?: true;
}
