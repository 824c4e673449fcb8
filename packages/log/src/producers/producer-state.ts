/**
 * The idempotent and transactional producers of a partition: the committed state, from written batches, and the queued
 * state, which includes batches that are not written yet. New batches are checked against the queued state. A
 * successful write commits its changes; a failed one discards the queued state.
 *
 * An unknown producer may start at any sequence number, unless its transactions have their own epochs. Therefore, if
 * its first batch is refused temporarily (a full disk, too few replicas), that is remembered: later batches, which may
 * already be in flight, must not be written before it.
 *
 * Invariants: the committed state is that at `endOffset`; open transactions are ordered by first offset; a completed
 * transaction holds back the last stable offset until its marker is below the high watermark.
 */
import assert from "node:assert";
import { errorCode } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import { readEndTransactionMarker } from "../batches/control-batch.ts";
import type { AppendRequest, ProducerSelection } from "../partition-log-api.ts";
import type { AbortedTransactionEntry } from "../segments/transaction-index.ts";
import type { ProducerBudget } from "./producer-budget.ts";
import {
  computeBaseSequence,
  isEarlierSequence,
  isNextSequence,
  type ProducerBatch,
  ProducerEntry,
  type ProducerStateUpdate,
} from "./producer-entry.ts";
import { ProducerTable } from "./producer-table.ts";

/** The most new producers whose refused first batches are remembered; beyond it, the oldest is dropped. */
const refusedMax = 1000;

/** The most completed transactions that wait for the high watermark; beyond it, neighbours are merged. */
const unreplicatedMax = 1024;

/** The most queued changes that are searched one by one. */
const fewChangesMax = 16;

/** From this transaction version on (KIP-890), a marker's epoch is higher than that of the transaction's records. */
const raisedEpochVersion = 2;

type AppendRules = Pick<AppendRequest, "origin" | "transactionVersion" | "endsTransactionBelow">;

interface Transaction {
  readonly producerId: number;
  readonly firstOffset: number;
  /** The offset of the transaction's marker; -1 while the transaction is open. */
  lastOffset: number;
}

export interface ProducerRejection {
  readonly error: number;
  readonly message: string;
}

export type ProducerCheckResult =
  | { readonly kind: "accepted"; readonly change: ProducerStateUpdate | undefined }
  | { readonly kind: "duplicate"; readonly batch: ProducerBatch }
  | { readonly kind: "rejected"; readonly rejection: ProducerRejection };

/** Shared by all maps that are empty, as they are in most partitions. Never written to. */
const nothing = new Map<number, never>();

function ownMap<V>(map: Map<number, V>): Map<number, V> {
  return map === (nothing as Map<number, V>) ? new Map() : map;
}

/** Reused for the entry of a producer with queued changes. */
const newestEntry = new ProducerEntry(-1);

export class ProducerState {
  readonly committed: ProducerTable;
  /**
   * The queued changes while there are few, which is the common case. They are applied to a producer's entry only to
   * check its next batch. Either this or `#queued` is empty.
   */
  #few: ProducerStateUpdate[] | undefined;
  #queued: Map<number, { readonly entry: ProducerEntry; pending: number }> = nothing;
  /**
   * The first sequence number of the earliest refused batch, by producer id. Only for producers without any written
   * batch.
   */
  #refused: Map<number, { readonly epoch: number; readonly sequence: number }> = nothing;
  /** The open transactions by first offset, in ascending order. */
  #ongoing: Map<number, Transaction> = nothing;
  /**
   * Completed transactions whose markers are not below the high watermark yet. Usually there are none, and it is
   * undefined.
   */
  #unreplicated: Transaction[] | undefined;
  endOffset = 0;

  constructor(budget?: ProducerBudget) {
    this.committed = new ProducerTable(budget);
  }

  get entries(): IterableIterator<ProducerEntry> {
    return this.committed.values();
  }

  *select({ onlyOpenTransactions, producerIds }: ProducerSelection): Iterable<ProducerEntry> {
    const { committed } = this;
    let candidates: Iterable<number> = committed.ids();
    if (onlyOpenTransactions) candidates = new Set(Array.from(this.#ongoing.values(), ({ producerId }) => producerId));
    else if (producerIds !== undefined && producerIds.size < committed.size) candidates = producerIds;
    for (const producerId of candidates) {
      const entry = producerIds?.has(producerId) === false ? undefined : committed.get(producerId);
      if (entry !== undefined) yield entry;
    }
  }

  /** Replaces the state by a snapshot's entries. */
  load(entries: Iterable<ProducerEntry>, endOffset: number): void {
    this.clear(endOffset);
    const open: Transaction[] = [];
    for (const entry of entries) {
      this.committed.add(entry);
      const firstOffset = entry.transactionFirstOffset;
      if (firstOffset >= 0) open.push({ producerId: entry.producerId, firstOffset, lastOffset: -1 });
    }
    open.sort((left, right) => left.firstOffset - right.firstOffset);
    if (open.length > 0) this.#ongoing = ownMap(this.#ongoing);
    for (const transaction of open) this.#ongoing.set(transaction.firstOffset, transaction);
  }

  clear(endOffset: number): void {
    this.committed.clear();
    this.dropQueued();
    this.#refused.clear();
    this.#ongoing.clear();
    this.#unreplicated = undefined;
    this.endOffset = endOffset;
  }

  /** Checks a batch that the leader is about to append. Changes nothing; call `queue` if it is accepted. */
  check(b: Buffer, at: number, offset: number, request: AppendRules): ProducerCheckResult {
    const { origin } = request;
    const producerId = recordBatch.producerId(b, at);
    const entry = this.#newest(producerId);
    const epoch = recordBatch.producerEpoch(b, at);
    if (entry !== undefined && origin === "client") {
      const duplicate = entry.findDuplicate(epoch, recordBatch.baseSequence(b, at), recordBatch.lastSequence(b, at));
      if (duplicate !== undefined) return { kind: "duplicate", batch: duplicate };
    }
    const change = readProducerStateUpdate(b, at, offset);
    if (change === undefined) return { kind: "accepted", change };
    if (request.endsTransactionBelow !== undefined && !isOpenBelow(entry, request.endsTransactionBelow)) {
      const message = `The transaction of producer ${producerId} has ended or continued`;
      return { kind: "rejected", rejection: { error: errorCode.INVALID_TXN_STATE, message } };
    }
    const firstSequence = recordBatch.baseSequence(b, at);
    const rejection =
      entry === undefined
        ? this.#outOfOrder(change, firstSequence, request)
        : rejectionOf(entry, change, firstSequence, request);
    return rejection === undefined ? { kind: "accepted", change } : { kind: "rejected", rejection };
  }

  /** Returns whether the producer has an open transaction in this epoch, including queued batches. */
  hasOpenTransaction(producerId: number, epoch: number): boolean {
    const entry = this.#newest(producerId);
    return entry !== undefined && entry.epoch === epoch && entry.transactionFirstOffset >= 0;
  }

  /** Includes queued batches. */
  has(producerId: number): boolean {
    const isQueued = this.#queued.has(producerId) || this.#few?.some((change) => change.producerId === producerId);
    return isQueued === true || this.committed.has(producerId);
  }

  /** The result is valid until the next call. */
  #newest(producerId: number): ProducerEntry | undefined {
    if (this.#few === undefined) return this.#queued.get(producerId)?.entry ?? this.committed.use(producerId);
    let entry = this.committed.use(producerId);
    for (const change of this.#few) {
      if (change.producerId !== producerId) continue;
      if (entry !== newestEntry) entry = newestEntry.assign(entry);
      entry.apply(change);
    }
    return entry;
  }

  /** Returns why the first batch of an unknown producer is rejected, or undefined. */
  #outOfOrder(
    change: ProducerStateUpdate,
    firstSequence: number,
    { origin, transactionVersion = 0 }: AppendRules,
  ): ProducerRejection | undefined {
    if (origin !== "client" || change.kind !== "data") return undefined;
    const reject = (expected: string): ProducerRejection => ({
      error: errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
      message: `Out of order sequence number for producer ${change.producerId}: ${firstSequence} (incoming), ${expected}`,
    });
    // Each transaction has its own epoch, in which sequence numbers start at 0.
    const beginsAtZero = change.isTransactional && transactionVersion >= raisedEpochVersion;
    if (beginsAtZero && firstSequence !== 0) return reject("0 (expected at the start of a transaction)");
    const refused = this.#refused.get(change.producerId);
    if (refused === undefined || change.epoch !== refused.epoch) return undefined;
    return isEarlierSequence(refused.sequence, firstSequence)
      ? reject(`${refused.sequence} (expected, because it was rejected earlier)`)
      : undefined;
  }

  /** Records that a batch was refused with a retriable error, so its producer will send it again. */
  refuse(producerId: number, epoch: number, firstSequence: number): void {
    if (this.has(producerId)) return;
    const known = this.#refused.get(producerId);
    if (known?.epoch === epoch && !isEarlierSequence(firstSequence, known.sequence)) return;
    this.#refused = ownMap(this.#refused);
    this.#refused.set(producerId, { epoch, sequence: firstSequence });
    if (this.#refused.size <= refusedMax) return;
    const [oldest] = this.#refused.keys();
    if (oldest !== undefined) this.#refused.delete(oldest);
  }

  /** Like `refuse`, for a queued batch that was discarded. */
  refuseQueued(change: ProducerStateUpdate): void {
    if (change.kind !== "data") return;
    const firstSequence = computeBaseSequence(change.lastSequence, change.lastOffset - change.firstOffset);
    this.refuse(change.producerId, change.epoch, firstSequence);
  }

  /** Adds a change to the queued state. */
  queue(change: ProducerStateUpdate): void {
    if (this.#queued.size > 0) this.#queue(change);
    else if (this.#few === undefined) this.#few = [change];
    else if (this.#few.push(change) > fewChangesMax) {
      for (const each of this.#few) this.#queue(each);
      this.#few = undefined;
    }
  }

  #queue(change: ProducerStateUpdate): void {
    let queued = this.#queued.get(change.producerId);
    if (queued === undefined) {
      const committed = this.committed.use(change.producerId);
      queued = { entry: new ProducerEntry(change.producerId).assign(committed), pending: 0 };
      this.#queued = ownMap(this.#queued);
      this.#queued.set(change.producerId, queued);
    }
    queued.pending++;
    queued.entry.apply(change);
  }

  /**
   * Commits a queued change after its batch was written. Returns the transaction that it aborted, for the transaction
   * index.
   */
  commitQueued(change: ProducerStateUpdate): AbortedTransactionEntry | undefined {
    if (this.#few !== undefined) {
      const oldest = this.#few.shift();
      assert(change === oldest, "producer changes are committed in the order in which they were queued");
      if (this.#few.length === 0) this.#few = undefined;
      return this.commit(change);
    }
    const queued = this.#queued.get(change.producerId);
    assert(queued !== undefined && queued.pending > 0, "cannot commit a producer change that was not queued");
    queued.pending--;
    if (queued.pending === 0) this.#queued.delete(change.producerId);
    // A map with frequent insertions and deletions keeps its old entries alive until a full garbage collection.
    if (this.#queued.size === 0) this.#queued = nothing;
    return this.commit(change);
  }

  /** Discards the queued state after a failed write. */
  dropQueued(): void {
    this.#few = undefined;
    this.#queued.clear();
  }

  /**
   * Applies a change of a batch that was written or loaded. Returns the transaction that it aborted, for the
   * transaction index.
   */
  commit(change: ProducerStateUpdate): AbortedTransactionEntry | undefined {
    let entry = this.committed.use(change.producerId);
    if (entry === undefined) {
      entry = new ProducerEntry(change.producerId);
      entry.wasUsed = true;
      this.committed.add(entry);
      this.#refused.delete(change.producerId);
    }
    const openedAt = entry.transactionFirstOffset;
    entry.apply(change);
    if (change.kind === "marker") return openedAt < 0 ? undefined : this.#complete(openedAt, change);
    if (openedAt < 0 && entry.transactionFirstOffset >= 0) {
      const transaction = { producerId: change.producerId, firstOffset: change.firstOffset, lastOffset: -1 };
      this.#ongoing = ownMap(this.#ongoing);
      this.#ongoing.set(change.firstOffset, transaction);
    }
    return undefined;
  }

  #complete(
    firstOffset: number,
    marker: ProducerStateUpdate & { kind: "marker" },
  ): AbortedTransactionEntry | undefined {
    // If the base offset of a stored batch is corrupt, another transaction may have had the same first offset.
    // Both can still be open after recovery, so this applies to appended markers, too.
    const transaction = this.#ongoing.get(firstOffset) ?? {
      producerId: marker.producerId,
      firstOffset,
      lastOffset: -1,
    };
    this.#ongoing.delete(firstOffset);
    if (this.#ongoing.size === 0) this.#ongoing = nothing;
    transaction.lastOffset = marker.offset;
    this.#unreplicated ??= [];
    if (this.#unreplicated.push(transaction) >= unreplicatedMax) this.#unreplicated = mergePairs(this.#unreplicated);
    if (!marker.isAbort) return undefined;
    const [nextOpen] = this.#ongoing.values();
    const lastStableOffset = nextOpen?.firstOffset ?? marker.offset + 1;
    return { producerId: marker.producerId, firstOffset, lastOffset: marker.offset, lastStableOffset };
  }

  /**
   * The first offset of a transaction that is open, or whose marker is not below the high watermark yet. Undefined if
   * there is none.
   */
  get firstUnstableOffset(): number | undefined {
    if (this.#ongoing.size === 0 && this.#unreplicated === undefined) return undefined;
    const [open] = this.#ongoing.values();
    let first = open?.firstOffset;
    for (const transaction of this.#unreplicated ?? []) {
      if (first === undefined || transaction.firstOffset < first) first = transaction.firstOffset;
    }
    return first;
  }

  /** Whether the producer's transaction with this offset may be open, or its marker not below the high watermark yet. */
  isUnstable(producerId: number, offset: number): boolean {
    if (offset < (this.firstUnstableOffset ?? Number.POSITIVE_INFINITY)) return false;
    const openedAt = this.committed.get(producerId)?.transactionFirstOffset ?? -1;
    if (openedAt >= 0 && openedAt <= offset) return true;
    // Those of several producers may have been merged.
    return (
      this.#unreplicated?.some(({ firstOffset, lastOffset }) => firstOffset <= offset && offset < lastOffset) === true
    );
  }

  /** Releases completed transactions whose markers are below `offset`. */
  replicatedUpTo(offset: number): void {
    if (this.#unreplicated === undefined) return;
    const left = this.#unreplicated.filter((transaction) => transaction.lastOffset >= offset);
    this.#unreplicated = left.length === 0 ? undefined : left;
  }

  get size(): number {
    return this.committed.size;
  }

  /** Keeps the producers that have a batch at or above `keptFromOffset`, and returns how many of them have expired. */
  removeExpired(nowMs: number, expirationMs: number, keptFromOffset = Number.POSITIVE_INFINITY): number {
    let kept = 0;
    for (const entry of this.committed.withTimestamp((timestamp) => nowMs - timestamp >= expirationMs)) {
      if (!isProducerExpired(entry, nowMs, expirationMs)) continue;
      if ((entry.lastBatch?.lastOffset ?? -1) >= keptFromOffset) kept++;
      else this.committed.delete(entry.producerId);
    }
    return kept;
  }
}

/** A merged transaction holds back the last stable offset until both markers are replicated, which is safe. */
function mergePairs(completed: readonly Transaction[]): Transaction[] {
  return completed.flatMap((later, index) => {
    const earlier = index % 2 === 1 ? completed[index - 1] : undefined;
    return earlier === undefined ? [] : [{ ...later, firstOffset: Math.min(earlier.firstOffset, later.firstOffset) }];
  });
}

/** A producer with an open transaction never expires. */
export function isProducerExpired(entry: ProducerEntry, nowMs: number, expirationMs: number): boolean {
  return entry.transactionFirstOffset < 0 && nowMs - Number(entry.lastTimestamp) >= expirationMs;
}

/**
 * Returns the change made by a batch with a producer id; undefined for a control batch that is empty after compaction.
 */
export function readProducerStateUpdate(b: Buffer, at: number, baseOffset: number): ProducerStateUpdate | undefined {
  const producerId = recordBatch.producerId(b, at);
  const epoch = recordBatch.producerEpoch(b, at);
  if (recordBatch.isControl(b, at)) {
    const marker = readEndTransactionMarker(b, at);
    if (marker === undefined) return undefined;
    const { isAbort, coordinatorEpoch, timestamp } = marker;
    return { kind: "marker", producerId, epoch, isAbort, coordinatorEpoch, timestamp, offset: baseOffset };
  }
  return {
    kind: "data",
    producerId,
    epoch,
    lastSequence: recordBatch.lastSequence(b, at),
    firstOffset: baseOffset,
    lastOffset: baseOffset + recordBatch.lastOffsetDelta(b, at),
    timestamp: recordBatch.maxTimestamp(b, at),
    isTransactional: recordBatch.isTransactional(b, at),
  };
}

function isOpenBelow(entry: ProducerEntry | undefined, offset: number): boolean {
  return entry !== undefined && entry.transactionFirstOffset >= 0 && (entry.lastBatch?.lastOffset ?? -1) < offset;
}

function rejectionOf(
  entry: ProducerEntry,
  change: ProducerStateUpdate,
  firstSequence: number,
  { origin, transactionVersion = 0 }: AppendRules,
): ProducerRejection | undefined {
  const { producerId } = change;
  if (change.epoch < entry.epoch) {
    const message = `Epoch of producer ${producerId} is ${change.epoch}, smaller than the last seen epoch ${entry.epoch}`;
    return { error: errorCode.INVALID_PRODUCER_EPOCH, message };
  }
  if (change.kind === "marker") {
    if (transactionVersion >= raisedEpochVersion && isLateMarker(entry, change)) {
      const message = `Epoch of producer ${producerId} is ${change.epoch}, not above that of the transaction which is open`;
      return { error: errorCode.INVALID_PRODUCER_EPOCH, message };
    }
    if (change.coordinatorEpoch >= entry.coordinatorEpoch) return undefined;
    const message = `Invalid coordinator epoch for producer ${producerId}: ${change.coordinatorEpoch} (zombie), ${entry.coordinatorEpoch} (current)`;
    return { error: errorCode.TRANSACTION_COORDINATOR_FENCED, message };
  }
  if (origin === "client") {
    const problem = sequenceProblem(entry, change.epoch, firstSequence);
    if (problem !== undefined) {
      const message = `Out of order sequence number for producer ${producerId}: ${problem}`;
      return { error: errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, message };
    }
  }
  if (entry.transactionFirstOffset >= 0 && !change.isTransactional) {
    const message = `Expected transactional write from producer ${producerId}`;
    return { error: errorCode.INVALID_TXN_STATE, message };
  }
  return undefined;
}

/**
 * With raised epochs, each transaction has its own epoch and its marker the next one. So a marker with the epoch of the
 * open transaction belongs to an earlier one. If no transaction is open, it is a harmless repetition.
 */
function isLateMarker(entry: ProducerEntry, change: ProducerStateUpdate): boolean {
  return change.epoch === entry.epoch && entry.transactionFirstOffset >= 0;
}

/** If all of a producer's records were deleted (no epoch is known), it may continue at any sequence number. */
function sequenceProblem(entry: ProducerEntry, epoch: number, firstSequence: number): string | undefined {
  if (entry.epoch < 0) return undefined;
  if (epoch !== entry.epoch) {
    return firstSequence === 0 ? undefined : `${firstSequence} (incoming) is not 0 for new epoch ${epoch}`;
  }
  if (isNextSequence(entry.lastSequence, firstSequence)) return undefined;
  return `${firstSequence} (incoming), ${entry.lastSequence} (current end)`;
}
