/**
 * What a partition knows about one producer: its epoch, its last five batches (for detecting duplicates), and its open
 * transaction.
 *
 * Invariants: there are at most five batches, oldest first, all of `epoch`; `transactionFirstOffset` is -1 if no
 * transaction is open.
 *
 * The batches are stored as numbers in one array: one object per batch would need twice the memory, and would be moved
 * by the next garbage collections.
 */
import type { Int64 } from "@samsa/protocol";

/** As in Kafka: a duplicate of one of the last five batches is detected. */
const batchesKeptMax = 5;
/** The numbers stored per batch: the fields of `ProducerBatch`, in order. */
const numbersPerBatch = 4;
const sequencesInTheRound = 0x8000_0000;

export interface ProducerBatch {
  readonly lastSequence: number;
  readonly lastOffset: number;
  /** The last offset minus the first offset. */
  readonly offsetDelta: number;
  /** Rounded beyond 2^53. It is only used in the response to a duplicate. */
  readonly timestamp: number;
}

/** The change that a batch makes to its producer's entry. */
export type ProducerStateUpdate =
  | {
      readonly kind: "data";
      readonly producerId: number;
      readonly epoch: number;
      readonly lastSequence: number;
      readonly firstOffset: number;
      readonly lastOffset: number;
      readonly timestamp: Int64;
      readonly isTransactional: boolean;
    }
  | {
      readonly kind: "marker";
      readonly producerId: number;
      readonly epoch: number;
      readonly coordinatorEpoch: number;
      readonly offset: number;
      readonly timestamp: Int64;
      readonly isAbort: boolean;
    };

export class ProducerEntry {
  readonly producerId: number;
  /** -1 if unknown. */
  epoch = -1;
  coordinatorEpoch = -1;
  lastTimestamp: Int64 = -1;
  transactionFirstOffset = -1;
  /** Whether the entry was used since its table last packed the unused ones. */
  wasUsed = false;
  #kept: number[] = [];

  constructor(producerId: number) {
    this.producerId = producerId;
  }

  /** Takes the state of `other`, or else that of a new producer. */
  assign(other: ProducerEntry = unknownProducer): this {
    this.epoch = other.epoch;
    this.coordinatorEpoch = other.coordinatorEpoch;
    this.lastTimestamp = other.lastTimestamp;
    this.transactionFirstOffset = other.transactionFirstOffset;
    const kept = other.#kept;
    if (this.#kept.length !== kept.length) this.#kept = kept.slice();
    else for (let at = 0; at < kept.length; at++) this.#kept[at] = kept[at] as number;
    return this;
  }

  /** -1 if there is none. */
  get lastSequence(): number {
    return this.#kept[this.#kept.length - numbersPerBatch] ?? -1;
  }

  get lastBatch(): ProducerBatch | undefined {
    return this.#kept.length === 0 ? undefined : this.#batchAt(this.#kept.length - numbersPerBatch);
  }

  /** Oldest first. */
  get batches(): ProducerBatch[] {
    const batches: ProducerBatch[] = [];
    for (let at = 0; at < this.#kept.length; at += numbersPerBatch) batches.push(this.#batchAt(at));
    return batches;
  }

  #batchAt(at: number): ProducerBatch {
    const kept = this.#kept;
    return {
      lastSequence: kept[at] ?? -1,
      lastOffset: kept[at + 1] ?? -1,
      offsetDelta: kept[at + 2] ?? 0,
      timestamp: kept[at + 3] ?? -1,
    };
  }

  /** Returns the stored batch of this epoch with exactly these sequence numbers. */
  findDuplicate(epoch: number, firstSequence: number, lastSequence: number): ProducerBatch | undefined {
    if (epoch !== this.epoch) return undefined;
    const kept = this.#kept;
    for (let at = 0; at < kept.length; at += numbersPerBatch) {
      if (kept[at] !== lastSequence) continue;
      const batch = this.#batchAt(at);
      if (computeBaseSequence(lastSequence, batch.offsetDelta) === firstSequence) return batch;
    }
    return undefined;
  }

  keep({ lastSequence, lastOffset, offsetDelta, timestamp }: ProducerBatch): void {
    const kept = this.#kept;
    const last = kept.length - numbersPerBatch;
    if (kept.length < batchesKeptMax * numbersPerBatch) {
      // `concat` allocates exactly the needed length; `push` would reserve space for sixteen more.
      const added = [lastSequence, lastOffset, offsetDelta, timestamp];
      this.#kept = kept.length === 0 ? added : kept.concat(added);
      return;
    }
    for (let at = 0; at < last; at++) kept[at] = kept[at + numbersPerBatch] as number;
    kept[last] = lastSequence;
    kept[last + 1] = lastOffset;
    kept[last + 2] = offsetDelta;
    kept[last + 3] = timestamp;
  }

  /** Replaces the only known batch by the last ones from the log, which must be passed oldest first. */
  recall(changes: readonly ProducerStateUpdate[]): void {
    const known = this.lastBatch;
    if (known === undefined || changes.at(-1)?.kind !== "data") return;
    this.#kept = [];
    for (const change of changes.slice(-batchesKeptMax)) {
      if (change.kind !== "data") continue;
      const { lastSequence, firstOffset, lastOffset, timestamp } = change;
      this.keep({ lastSequence, lastOffset, offsetDelta: lastOffset - firstOffset, timestamp: Number(timestamp) });
    }
    if (this.lastBatch?.lastOffset !== known.lastOffset) this.#kept = [];
    if (this.#kept.length === 0) this.keep(known);
  }

  apply(change: ProducerStateUpdate): void {
    if (change.epoch !== this.epoch) {
      this.epoch = change.epoch;
      this.#kept = [];
    }
    this.lastTimestamp = change.timestamp;
    if (change.kind === "data") {
      const { lastSequence, firstOffset, lastOffset, timestamp } = change;
      this.keep({ lastSequence, lastOffset, offsetDelta: lastOffset - firstOffset, timestamp: Number(timestamp) });
      if (change.isTransactional && this.transactionFirstOffset < 0) this.transactionFirstOffset = firstOffset;
    } else {
      this.coordinatorEpoch = change.coordinatorEpoch;
      this.transactionFirstOffset = -1;
    }
  }
}

const unknownProducer = new ProducerEntry(-1);

export function computeBaseSequence(lastSequence: number, offsetDelta: number): number {
  const first = lastSequence - offsetDelta;
  return first >= 0 ? first : first + sequencesInTheRound;
}

/**
 * Returns whether `sequence` comes before `other`. Sequence numbers wrap around; the distance must be less than half of
 * their range.
 */
export function isEarlierSequence(sequence: number, other: number): boolean {
  const distance = (other - sequence + sequencesInTheRound) % sequencesInTheRound;
  return distance > 0 && distance < sequencesInTheRound / 2;
}

/** Returns whether `next` follows `last` (-1 if there is none). After 2^31-1, sequence numbers restart at 0. */
export function isNextSequence(last: number, next: number): boolean {
  return next === last + 1 || (next === 0 && last === sequencesInTheRound - 1);
}
