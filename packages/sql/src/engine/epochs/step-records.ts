/** Reads a view's topic up to the end of a step, for a server whose store lacks the rows of that step. */
import type { Kafka } from "@samsa/client";
import { type ConsumedPartitionState, type PartitionReader, StepCursor } from "@samsa/client/internals";
import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { partitionRangesOf, type StoredRecord } from "../topics/topic-records.ts";

const batchMax = 500;
const bufferBytes = 8 * 1024 * 1024;

export class StepRecords {
  readonly #kafka: Kafka;
  readonly #topic: string;
  readonly #starts: readonly number[];
  readonly #reader: PartitionReader;
  readonly #cursors: StepCursor[] = [];
  #arrival = Promise.withResolvers<void>();
  #failure: { readonly error: unknown } | undefined;

  /** A partition without an offset in `starts` is read from its beginning. */
  constructor(kafka: Kafka, topic: string, starts: readonly number[] = []) {
    this.#starts = starts;
    this.#kafka = kafka;
    this.#topic = topic;
    const failed = (error: unknown): void => {
      this.#failure = { error };
      this.#wake();
    };
    const outOfRange = ({ name }: ConsumedPartitionState): void =>
      failed(new Error(`Records of ${name} were deleted during the query. Try again.`));
    this.#reader = kafka.partitionReader(
      { isolation: "read_committed", bufferBytes },
      { arrived: this.#wake, outOfRange, failed },
    );
  }

  /**
   * By partition, the offset after the records taken so far. They fit only a step that reaches it; see `StepCursor`.
   */
  get takenBefore(): number[] {
    return this.#cursors.map(({ takenBefore }) => takenBefore);
  }

  /** A second call continues after the records of the first. */
  async *upTo(ends: readonly number[], signal: AbortSignal): AsyncGenerator<StoredRecord[], void, undefined> {
    const cursors = this.#cursors;
    if (cursors.length < ends.length) await this.#addPartitions();
    for (const [partition, cursor] of cursors.entries()) cursor.end = ends[partition] ?? 0;
    const slice = new TimeSlice(this.#kafka.cluster.world.clock, foregroundSliceMs);
    signal.addEventListener("abort", this.#wake);
    try {
      while (!signal.aborted && !cursors.every(({ isAtEnd }) => isAtEnd)) {
        if (this.#failure !== undefined) throw this.#failure.error;
        this.#arrival = Promise.withResolvers();
        const batch = this.#takeBatch();
        if (batch.length === 0) await this.#arrival.promise;
        else yield batch;
        if (slice.isOver) await slice.pause();
      }
    } finally {
      signal.removeEventListener("abort", this.#wake);
    }
  }

  close(): void {
    this.#reader.close();
  }

  readonly #wake = (): void => this.#arrival.resolve();

  async #addPartitions(): Promise<void> {
    const ranges = await partitionRangesOf(this.#kafka, new Map([[this.#topic, "earliest"]]));
    for (const { topic, partition, startOffset } of ranges.slice(this.#cursors.length)) {
      const offset = this.#starts[partition] ?? startOffset;
      const state = Object.assign(this.#reader.add({ topic, partition, offset }), { isMerged: true, isDraining: true });
      this.#cursors.push(new StepCursor(state, () => this.#reader.wake()));
    }
  }

  /** The oldest record comes first, as in a SELECT from a stream. */
  #takeBatch(): StoredRecord[] {
    const batch: StoredRecord[] = [];
    while (batch.length < batchMax) {
      let oldest: StepCursor | undefined;
      for (const cursor of this.#cursors)
        if (!cursor.isAtEnd && (oldest === undefined || timeOf(cursor) < timeOf(oldest))) oldest = cursor;
      const record = oldest?.take();
      if (oldest === undefined || record === undefined) break;
      batch.push({ ...record, partition: oldest.state.partition });
    }
    return batch;
  }
}

function timeOf({ head }: StepCursor): number {
  return head?.timestamp ?? Number.NEGATIVE_INFINITY;
}
