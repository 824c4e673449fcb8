/**
 * Iterates over the batches of a response by their headers, for callers that count or search and do not need every
 * record. It skips what a consumer does not see: transaction markers and records of aborted transactions.
 */
import {
  findBatchEndPosition,
  isAbortMarker,
  recordBatch,
  recordBatchHeaderBytes,
  visitRecords,
} from "@samsa/protocol/records";
import { batchEndPosition, isCompleteBatch, isLegacyMessage, lastOffsetOfBatch } from "./batch-bounds.ts";

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** Must be called for each batch, in order. */
export class ReadableBatchFilter {
  readonly #aborted: AbortedTransaction[];
  /** The producers whose records are skipped until their abort marker. */
  readonly #abortedProducers = new Set<number>();

  constructor(aborted: readonly AbortedTransaction[]) {
    this.#aborted = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  }

  /** Control records (markers) never go to the application. An abort marker ends the aborted transaction. */
  has(records: Buffer, at: number): boolean {
    const producerId = recordBatch.producerId(records, at);
    const lastOffset = recordBatch.lastOffset(records, at);
    while (this.#aborted[0] !== undefined && this.#aborted[0].firstOffset <= lastOffset) {
      this.#abortedProducers.add(this.#aborted[0].producerId);
      this.#aborted.shift();
    }
    if (!recordBatch.isControl(records, at))
      return !(recordBatch.isTransactional(records, at) && this.#abortedProducers.has(producerId));
    if (this.#abortedProducers.has(producerId) && isAbort(records, at)) this.#abortedProducers.delete(producerId);
    return false;
  }
}

function isAbort(records: Buffer, at: number): boolean {
  let isAbort = false;
  const cursor = { at: at + recordBatchHeaderBytes, index: 0 };
  visitRecords(records, at, records, findBatchEndPosition(records, at), cursor, 1, ({ key }) => {
    isAbort = isAbortMarker(key);
  });
  return isAbort;
}

export interface BatchLocation {
  readonly at: number;
  readonly end: number;
  readonly lastOffset: number;
  /** Whether this is a message from before Kafka 0.11, which has no batch header. */
  readonly isMessage: boolean;
  readonly isReadable: boolean;
}

/** Yields the complete batches. Throws ProtocolError if a length is invalid. */
export function* iterateCompleteBatches(
  records: Buffer,
  aborted: readonly AbortedTransaction[],
): Generator<BatchLocation> {
  const readable = new ReadableBatchFilter(aborted);
  for (let at = 0; at < records.length && isCompleteBatch(records, at);) {
    const end = batchEndPosition(records, at);
    const isOld = isLegacyMessage(records, at);
    const isReadable = isOld || readable.has(records, at);
    yield { at, end, lastOffset: lastOffsetOfBatch(records, at), isMessage: isOld, isReadable };
    at = end;
  }
}
