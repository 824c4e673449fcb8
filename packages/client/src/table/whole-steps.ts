/** Holds back the records of a view until a step has arrived in all partitions. Other topics pass unchanged. */
import type { Logger } from "@samsa/env";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import { rawRecordSize } from "../consumer/reading/fetched-record-iterator.ts";
import type { ConsumedPartitionState } from "../consumer/reading/partition-state.ts";
import { coversEnds } from "../progress/topic-ends.ts";
import type { ViewSteps } from "../progress/view-steps.ts";
import type { ReplayedBatch } from "../replay/replayed-topic.ts";

export interface WholeStepsOptions {
  readonly logger: Logger;
  /** For the records that are held. */
  readonly bytesMax: number;
  /** Nobody sees the rows of a table that is loading, so it needs to hold nothing of its step. */
  readonly isLoading: () => boolean;
  /** Called before so many records are applied at once. */
  readonly releasing: (count: number) => void;
}

type Batch = ReplayedBatch<RawRecord>;

/** The objects of a record. */
const recordBytes = 100;
/** Also a small table can be many steps behind. */
const heldBytesMin = 64 * 1024 * 1024;

export class WholeSteps {
  readonly #steps: ViewSteps;
  readonly #states: ReadonlyMap<number, ConsumedPartitionState>;
  readonly #options: WholeStepsOptions;
  readonly #held = new Map<number, { readonly records: RawRecord[]; nextOffset: number }>();
  #heldBytes = 0;
  /** Those of the step that is being read. */
  #ends: readonly number[] | undefined;

  constructor(steps: ViewSteps, states: ReadonlyMap<number, ConsumedPartitionState>, options: WholeStepsOptions) {
    this.#steps = steps;
    this.#states = states;
    this.#options = options;
  }

  /** Yields what can be applied now. */
  async *add(batch: Batch, signal: AbortSignal): AsyncGenerator<Batch> {
    const { partition, records, nextOffset } = batch;
    const held = this.#held.get(partition) ?? { records: [], nextOffset };
    this.#held.set(partition, held);
    held.nextOffset = Math.max(held.nextOffset, nextOffset);
    const mayBeStep = records.length > 0 && this.#states.get(partition)?.hasTransactions && this.#steps.mayExist;
    if (this.#ends === undefined && !mayBeStep) return yield batch;
    held.records.push(...records);
    this.#heldBytes += bytesOf(records);
    do {
      const needed = this.#neededOffsets();
      if (!coversEnds(this.#ends, needed)) this.#ends = await this.#steps.covering(needed, signal);
      if (this.#ends === undefined) return yield* this.#release();
      if (this.#ends.some((_, each) => (this.#held.get(each)?.nextOffset ?? 0) < this.#limitOf(each)))
        return yield* this.#releaseEarly();
      // More compacted records may have arrived in the meantime.
      if (!coversEnds(this.#ends, this.#neededOffsets())) continue;
      const parts = this.#release();
      this.#ends = undefined;
      this.#options.releasing(parts.reduce((sum, part) => sum + part.records.length, 0));
      yield { partition, records: [], nextOffset: 0, atOnce: parts };
    } while (this.#heldBytes > 0);
  }

  /** Compaction may have removed a record of the step because of any record before this offset. */
  #limitOf(partition: number): number {
    return Math.max(this.#ends?.[partition] ?? 0, this.#states.get(partition)?.compactedBefore ?? 0);
  }

  /** The step must include the records before these offsets. A new step needs only one record. */
  #neededOffsets(): number[] {
    const needed: number[] = [];
    for (const [partition, { records }] of this.#held) {
      const limit = this.#limitOf(partition);
      const last = this.#ends === undefined ? records[0] : records.findLast(({ offset }) => offset < limit);
      if (last !== undefined) needed[partition] = last.offset + 1;
    }
    return needed;
  }

  #releaseEarly(): Batch[] {
    const { isLoading, bytesMax, logger } = this.#options;
    if (this.#heldBytes <= Math.max(heldBytesMin, bytesMax))
      return isLoading() ? this.#release().map((part) => ({ ...part, nextOffset: 0 })) : [];
    logger.warn(`A step of ${this.#steps.topic} is larger than bytesMax, so its table applies it in parts`);
    this.#ends = undefined;
    return this.#release();
  }

  /** Without a step it takes all records. */
  #release(): Batch[] {
    const ends = this.#ends;
    return Array.from(this.#held, ([partition, held]) => {
      const end = ends === undefined ? Number.POSITIVE_INFINITY : (ends[partition] ?? 0);
      const records = held.records.splice(0, held.records.findLastIndex(({ offset }) => offset < end) + 1);
      this.#heldBytes -= bytesOf(records);
      return { partition, records, nextOffset: held.records[0]?.offset ?? held.nextOffset };
    });
  }
}

function bytesOf(records: readonly RawRecord[]): number {
  return records.reduce((sum, record) => sum + recordBytes + rawRecordSize(record), 0);
}
