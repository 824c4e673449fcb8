/**
 * Tracks transactions during a cleaning: which batches were aborted, and which markers are no longer needed.
 *
 * Invariants: batches must be passed in the order of the log; a marker is kept while a batch of its transaction remains
 * before it; `kept` is called for each aborted transaction whose marker is kept, for the new segment's transaction
 * index.
 */
import { recordBatch } from "@samsa/protocol/records";
import { readEndTransactionMarker } from "../batches/control-batch.ts";
import type { AbortedTransactionEntry } from "../segments/transaction-index.ts";

interface AbortedTransaction {
  readonly entry: AbortedTransactionEntry;
  /** At least one of its batches was still in the log. */
  hasBatch: boolean;
}

export class CleanerTransactionTracker {
  /** The aborted transactions that start later, by first offset. */
  #ahead: AbortedTransactionEntry[] = [];
  readonly #ongoingAborted = new Map<number, AbortedTransaction>();
  readonly #ongoingCommitted = new Set<number>();
  readonly #kept: (entry: AbortedTransactionEntry) => void;

  constructor(kept: (entry: AbortedTransactionEntry) => void = () => {}) {
    this.#kept = kept;
  }

  /** Adds the aborted transactions that overlap the next batches. Duplicates are allowed. */
  add(entries: readonly AbortedTransactionEntry[]): void {
    this.#ahead = [...this.#ahead, ...entries].sort((left, right) => left.firstOffset - right.firstOffset);
  }

  /** Returns whether the batch's records, or the marker, can be removed. */
  canDiscard(b: Buffer, at: number): boolean {
    this.#takeUpTo(recordBatch.lastOffset(b, at));
    if (recordBatch.isControl(b, at)) return this.#canDiscardMarker(b, at);
    if (!recordBatch.isTransactional(b, at)) return false;
    const producerId = recordBatch.producerId(b, at);
    const aborted = this.#ongoingAborted.get(producerId);
    if (aborted === undefined) {
      this.#ongoingCommitted.add(producerId);
      return false;
    }
    aborted.hasBatch = true;
    return true;
  }

  #canDiscardMarker(b: Buffer, at: number): boolean {
    if (recordBatch.recordCount(b, at) === 0) return true;
    const marker = readEndTransactionMarker(b, at);
    if (marker === undefined) return false;
    const producerId = recordBatch.producerId(b, at);
    if (!marker.isAbort) return !this.#ongoingCommitted.delete(producerId);
    const aborted = this.#ongoingAborted.get(producerId);
    this.#ongoingAborted.delete(producerId);
    if (aborted === undefined || !aborted.hasBatch) return true;
    this.#kept(aborted.entry);
    return false;
  }

  #takeUpTo(offset: number): void {
    let taken = 0;
    for (const entry of this.#ahead) {
      if (entry.firstOffset > offset) break;
      taken++;
      if (!this.#ongoingAborted.has(entry.producerId)) {
        this.#ongoingAborted.set(entry.producerId, { entry, hasBatch: false });
      }
    }
    if (taken > 0) this.#ahead.splice(0, taken);
  }
}
