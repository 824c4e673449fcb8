/**
 * Yields the fetched records one after the other. Each partition yields the records of one response, then the next
 * partition has its turn.
 *
 * Invariant: the error of a partition is thrown when it is that partition's turn, so a caller that continues gets the
 * records of the others.
 */
import { KafkaError } from "../../kafka-error.ts";
import type { HandlerPacer } from "../handler-pacer.ts";
import type { RawRecord } from "./batches/raw-record.ts";
import type { ConsumedPartitionState } from "./partition-state.ts";
import type { PartitionProgress } from "./progress.ts";

/** A record that the application is processing. */
export interface RecordInProgress {
  readonly state: ConsumedPartitionState;
  /**
   * The progress at the time when the record was taken. A `seek` replaces the partition's progress, so finishing this
   * record then has no effect.
   */
  readonly progress: PartitionProgress;
  readonly raw: RawRecord;
  readonly topicId: string | undefined;
}

export interface FetchedRecordIteratorOptions {
  /** Called when there is free memory for more records. */
  readonly hasRoom: () => void;
  /** Called when a record is requested and there is none. */
  readonly isEmpty: () => void;
}

export class FetchedRecordIterator {
  readonly #options: FetchedRecordIteratorOptions;
  /** The partitions that may have records, in the order of their turns. */
  readonly #inTurn = new Set<ConsumedPartitionState>();
  #arrived: (() => void)[] = [];
  #failure: { readonly error: unknown } | undefined;
  #isOver = false;

  constructor(options: FetchedRecordIteratorOptions) {
    this.#options = options;
  }

  /** Called when the partition has records, or has failed. */
  add(state: ConsumedPartitionState): void {
    this.#inTurn.add(state);
    this.wake();
  }

  /** Called when something has changed for waiting callers. */
  wake(): void {
    for (const resolve of this.#arrived.splice(0)) resolve();
  }

  /** The next call of `next` throws this error. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.wake();
  }

  /** Ends the records: `next` returns undefined from now on. */
  end(): void {
    this.#isOver = true;
    this.wake();
  }

  /**
   * Returns undefined after the end, or if the caller no longer wants a record. The pacer's pause comes before a record
   * is taken, so that a `seek` or `close` during it applies to that record.
   */
  async next(pacer: HandlerPacer | undefined, isCancelled?: () => boolean): Promise<RecordInProgress | undefined> {
    for (;;) {
      for (let pause = pacer?.pause(); pause !== undefined; pause = pacer?.pause()) await pause;
      if (this.#isOver || isCancelled?.()) return undefined;
      const failure = this.#failure;
      this.#failure = undefined;
      if (failure !== undefined) throw failure.error;
      const taken = this.#take();
      if (taken !== undefined) return taken;
      this.#options.isEmpty();
      await new Promise<void>((resolve) => this.#arrived.push(resolve));
    }
  }

  /**
   * Returns the first record and those that follow it. A corrupted record is thrown when it is its turn, after the
   * records before it were processed.
   */
  takeConsecutive(first: RecordInProgress, countMax: number, bytesMax: number): RecordInProgress[] {
    const { state } = first;
    const all: RecordInProgress[] = [first];
    let bytes = rawRecordSize(first.raw);
    try {
      while (all.length < countMax && bytes < bytesMax && state.hasReady) {
        const taken = takeFrom(state);
        if (taken === undefined) {
          this.#endTurn(state);
          continue;
        }
        all.push(taken);
        bytes += rawRecordSize(taken.raw);
      }
    } catch (error) {
      if (!KafkaError.is(error)) throw error;
    }
    return all;
  }

  #take(): RecordInProgress | undefined {
    for (const state of this.#inTurn) {
      if (state.isEmpty) this.#inTurn.delete(state);
      if (!state.hasReady) continue;
      const taken = takeFrom(state);
      if (taken !== undefined) return taken;
      this.#endTurn(state);
    }
    return undefined;
  }

  /** Called at the end of a response. */
  #endTurn(state: ConsumedPartitionState): void {
    this.#inTurn.delete(state);
    this.#inTurn.add(state);
    this.#options.hasRoom();
  }
}

function takeFrom(state: ConsumedPartitionState): RecordInProgress | undefined {
  const raw = state.take();
  if (raw === undefined) return undefined;
  state.progress.begin(raw.offset, raw.leaderEpoch);
  return { state, progress: state.progress, raw, topicId: state.topicId };
}

export function rawRecordSize({ key, value, headers }: RawRecord): number {
  return (key?.length ?? 0) + (value?.length ?? 0) + (headers === undefined ? 0 : headers.end - headers.headersStart);
}

export function markRecordProcessed({ progress, raw }: RecordInProgress): void {
  progress.finish(raw.offset, raw.leaderEpoch);
}
