/**
 * The batches for one partition: the one that is being filled, those that wait, and those that were sent, with the
 * sequence numbers by which a broker recognizes them.
 *
 * A broker stores the batches of an idempotent producer only in the order of their numbers. It acknowledges a batch
 * that it already has as if it were new. So a batch keeps its numbers until it is known what has happened to it. When a
 * batch is lost for good, the batches after it can never be stored under their numbers, so they get new ones in the
 * next epoch. Each partition has an epoch of its own, so that no other partition has to wait.
 *
 * Invariants: batches leave in the order in which they were filled. A batch that has to be sent again goes before all
 * later ones, and nothing new leaves until everything that was under way has come back. New numbers are given only when
 * no broker can have stored a batch under its old ones. A batch leaves only if it is less than five batches after the
 * oldest pending one: a broker remembers five batches, and would take an older one that comes again for a new one.
 */
import { RecordQueue } from "../placing/record-queue.ts";
import { type ProducerIdentity, producerEpochMax } from "../producer-identity.ts";
import type { ProducerBatch } from "./producer-batch.ts";

const rememberedBatches = 5;
/** Stands for "no identity yet". */
const noLife = -1;

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  /** Undefined if the producer is not idempotent. Its batches then have no sequence numbers. */
  readonly #identity: ProducerIdentity | undefined;
  /** The records that wait for memory. */
  readonly line = new RecordQueue();
  /** The size of its batches that are neither acknowledged nor failed. */
  bytes = 0;
  /** Lower than the producer's limit if the broker has rejected a larger batch. */
  batchBytesMax = Number.POSITIVE_INFINITY;
  open: ProducerBatch | undefined;
  /** The batches that wait, the oldest first. */
  readonly waiting: ProducerBatch[] = [];
  /** The batches under way, in the order in which they left. */
  readonly inFlight: ProducerBatch[] = [];
  /** How many batches were sent. Retries do not count. */
  #left = 0;
  /** The `life` of the producer's identity that the following numbers belong to. */
  #life = noLife;
  #producerId = -1;
  #producerEpoch = -1;
  #nextSequence = 0;
  /** The batches from this position on get new sequence numbers. */
  #restartsAt = Number.POSITIVE_INFINITY;
  /** True if the broker has stored a batch of this producer, so that it checks the next sequence number. */
  #isKnownToBroker = false;
  /** True after a failure until there is nothing in flight. Only then are batches retried. */
  isHeldUp = false;
  /** Nothing is sent before this time, because a batch that was just rejected would be rejected again. */
  restsUntilMs = 0;

  constructor(topic: string, partition: number, identity?: ProducerIdentity) {
    this.topic = topic;
    this.partition = partition;
    this.#identity = identity;
  }

  get isEmpty(): boolean {
    return this.open === undefined && this.waiting.length === 0 && this.inFlight.length === 0;
  }

  /** Closes the batch that is being filled, so that it takes no more records. */
  closeOpen(): void {
    if (this.open === undefined) return;
    this.waiting.push(this.open);
    this.open = undefined;
  }

  /** When the oldest record was sent that is neither acknowledged nor failed. */
  get oldestMs(): number {
    let oldestMs = Math.min((this.waiting[0] ?? this.open)?.oldestMs ?? Number.POSITIVE_INFINITY);
    for (const batch of this.inFlight) oldestMs = Math.min(oldestMs, batch.oldestMs);
    return oldestMs;
  }

  /**
   * Whether a batch may be sent now. While another one is in flight, a batch that is not full waits for more records,
   * until `lingerMs` after its first one.
   */
  isDue(nowMs: number, lingerMs: number): boolean {
    if (this.isHeldUp || nowMs < this.restsUntilMs || this.#isFarAhead || this.#awaitsResponses) return false;
    if (this.waiting.length > 0) return true;
    if (this.open === undefined) return false;
    return this.inFlight.length === 0 || nowMs - this.open.createdMs >= lingerMs;
  }

  /** Whether the producer needs an id before the next batch can leave. */
  get needsIdentity(): boolean {
    return this.#identity?.isKnown === false && this.#needsReset(this.waiting[0]);
  }

  /** Whether the next batch is too many positions after the oldest unacknowledged one. */
  get #isFarAhead(): boolean {
    const next = this.waiting[0]?.order ?? this.#left;
    return this.inFlight.some(({ order = next }) => next - order >= rememberedBatches);
  }

  /**
   * A broker that does not know the producer accepts any first number. If the first batch were refused or lost, the
   * second would be stored before it.
   */
  get #awaitsResponses(): boolean {
    if (this.#identity === undefined || this.inFlight.length === 0) return false;
    return !this.#isKnownToBroker || this.#needsReset(this.waiting[0]);
  }

  /** Whether the batch needs new sequence numbers, because it cannot continue those of the last one. */
  #needsReset(batch: ProducerBatch | undefined): boolean {
    const order = batch?.order ?? this.#left;
    return order >= this.#restartsAt || (batch?.identity === undefined && this.#life !== this.#identity?.life);
  }

  /** Returns the next batch to send. */
  take(): ProducerBatch | undefined {
    if (this.waiting.length === 0) this.closeOpen();
    const [batch] = this.waiting;
    if (batch === undefined) return undefined;
    if (this.#identity !== undefined) {
      if (this.#needsReset(batch)) this.#restart(this.#identity);
      this.#number(batch);
    }
    this.waiting.shift();
    batch.order ??= this.#left++;
    this.inFlight.push(batch);
    return batch;
  }

  #number(batch: ProducerBatch): void {
    if (batch.identity !== undefined) return;
    const { count } = batch;
    const [producerId, producerEpoch, baseSequence] = [this.#producerId, this.#producerEpoch, this.#nextSequence];
    batch.identity = { producerId, producerEpoch, baseSequence };
    this.#nextSequence = sequenceAfter(baseSequence, count);
  }

  #restart(identity: ProducerIdentity): void {
    if (this.#life === identity.life) this.#producerEpoch++;
    else this.#takeOver(identity);
    this.#nextSequence = 0;
    this.#restartsAt = Number.POSITIVE_INFINITY;
    for (const batch of this.waiting) batch.identity = undefined;
  }

  #takeOver({ producerId, producerEpoch, life }: ProducerIdentity): void {
    if (this.#producerId !== producerId) this.#isKnownToBroker = false;
    this.#producerId = producerId;
    this.#producerEpoch = producerEpoch;
    this.#life = life;
  }

  /** Called when the broker has stored the batch. */
  arrived(batch: ProducerBatch): void {
    this.#isKnownToBroker = true;
    this.#back(batch);
  }

  /** Puts the batch back in its old position, to be retried. */
  again(batch: ProducerBatch): void {
    this.#back(batch);
    this.isHeldUp = this.inFlight.length > 0;
    const order = batch.order ?? 0;
    const index = this.waiting.findIndex((other) => other.order === undefined || other.order > order);
    this.waiting.splice(index < 0 ? this.waiting.length : index, 0, batch);
  }

  /** Replaces a batch that was not sent yet. */
  replace(batch: ProducerBatch, others: readonly ProducerBatch[]): void {
    this.waiting.splice(this.waiting.indexOf(batch), 1, ...others);
  }

  /** The parts take the position and the sequence numbers of the batch, which no broker has stored. */
  split(batch: ProducerBatch, parts: readonly ProducerBatch[]): void {
    const { order = 0, identity } = batch;
    const more = parts.length - 1;
    for (const other of [...this.inFlight, ...this.waiting])
      if (other.order !== undefined && other.order > order) other.order += more;
    this.#left += more;
    if (this.#restartsAt > order) this.#restartsAt += more;
    let count = 0;
    for (const [index, part] of parts.entries()) {
      part.order = order + index;
      if (identity !== undefined)
        part.identity = { ...identity, baseSequence: sequenceAfter(identity.baseSequence, count) };
      count += part.count;
    }
    this.again(batch);
    this.waiting.splice(this.waiting.indexOf(batch), 1, ...parts);
  }

  /**
   * Removes a failed batch. If it may still be stored, the response to the next batch shows whether its sequence
   * numbers are missing.
   */
  removeFailed(batch: ProducerBatch): void {
    this.#back(batch);
    const waits = this.waiting.indexOf(batch);
    if (waits >= 0) this.waiting.splice(waits, 1);
    if (batch.identity !== undefined && !batch.mayBeStored) this.renumberFrom(batch);
  }

  /**
   * Gives new sequence numbers to the batch and all after it. No broker has stored any of them, and none can under
   * their old numbers. In a transaction the coordinator assigns the epochs, so nothing happens here.
   */
  renumberFrom({ order = this.#left }: ProducerBatch): void {
    if (this.#identity === undefined || this.#identity.isTransactional) return;
    this.#restartsAt = Math.min(this.#restartsAt, order);
    if (this.#producerEpoch < producerEpochMax || this.#life !== this.#identity.life) return;
    this.#life = noLife;
    this.#identity.forget(this.#producerId);
  }

  /** Whether the outcome of all earlier batches is known. */
  isOldest({ order = this.#left }: ProducerBatch): boolean {
    const isBefore = (other: ProducerBatch): boolean => (other.order ?? this.#left) < order;
    return !this.inFlight.some(isBefore) && !this.waiting.some(isBefore);
  }

  #back(batch: ProducerBatch): void {
    const index = this.inFlight.indexOf(batch);
    if (index >= 0) this.inFlight.splice(index, 1);
    if (this.inFlight.length === 0) this.isHeldUp = false;
  }
}

/** After the largest int32 the sequence begins again at 0. */
function sequenceAfter(sequence: number, count: number): number {
  return (sequence + count) % 2 ** 31;
}
