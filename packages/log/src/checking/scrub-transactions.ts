/**
 * Compares the abort markers that the scrub reads with the transaction index, which no CRC covers.
 *
 * Invariant: batches are passed in order and without omissions since the last `reset`. A transaction may have begun
 * earlier than its first such batch.
 */
import { recordBatch } from "@samsa/protocol/records";
import { hasProducerId } from "../batches/batch-header.ts";
import { readEndTransactionMarker } from "../batches/control-batch.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { LogSegment } from "../segments/segment.ts";

const lastMarkersMax = 10_000;

export class TransactionScrub {
  /** The first offsets of the open transactions by producer, in ascending order. */
  readonly #firstOffsets = new Map<number, number>();
  readonly #lastMarkers = new Map<number, number>();

  reset(): void {
    this.#firstOffsets.clear();
    this.#lastMarkers.clear();
  }

  /** Returns false for an abort marker whose entry is missing or wrong. Throws `FileSystemError` or ProtocolError. */
  visit(state: PartitionLogState, { transactionIndex }: LogSegment, b: Buffer, at: number): boolean {
    if (!hasProducerId(b, at) || !recordBatch.isTransactional(b, at)) return true;
    const producerId = recordBatch.producerId(b, at);
    const offset = recordBatch.baseOffset(b, at);
    // Recovery ignores the transactions of deleted records. The start may also have passed a marker during the scrub.
    if (offset < state.localStartOffset) {
      this.reset();
      return true;
    }
    const firstOffset = this.#firstOffsets.get(producerId);
    if (!recordBatch.isControl(b, at)) {
      if (firstOffset === undefined && recordBatch.recordCount(b, at) > 0) this.#firstOffsets.set(producerId, offset);
      return true;
    }
    if (firstOffset === undefined) return true;
    const lastMarker = this.#lastMarkers.get(producerId) ?? -1;
    if (this.#lastMarkers.size === lastMarkersMax) this.#lastMarkers.clear();
    this.#lastMarkers.set(producerId, offset);
    this.#firstOffsets.delete(producerId);
    if (!readEndTransactionMarker(b, at)?.isAbort) return true;
    const entry = transactionIndex.entryOfMarker(offset);
    const [firstOpenOffset = Number.POSITIVE_INFINITY] = this.#firstOffsets.values();
    return (
      entry?.producerId === producerId &&
      entry.firstOffset > lastMarker &&
      entry.firstOffset <= firstOffset &&
      entry.lastStableOffset <= firstOpenOffset
    );
  }
}
