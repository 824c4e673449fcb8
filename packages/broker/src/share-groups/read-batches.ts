/** The batches that were read from the log for a share group. */
import type { AbortedTransaction } from "@samsa/log";
import { recordBatch } from "@samsa/protocol/records";
import type { OffsetRange } from "./partition-state/record-state-ranges.ts";

export interface ShareFetchBatch extends OffsetRange {
  readonly part: Buffer;
  /** The position in its part. */
  readonly at: number;
  readonly end: number;
}

/** `parts` contain whole batches, in order. */
export function splitIntoBatches(parts: readonly Buffer[]): ShareFetchBatch[] {
  const batches: ShareFetchBatch[] = [];
  for (const part of parts)
    for (let at = 0; at < part.length; ) {
      const end = at + recordBatch.sizeInBytes(part, at);
      batches.push({ part, at, end, first: recordBatch.baseOffset(part, at), last: recordBatch.lastOffset(part, at) });
      at = end;
    }
  return batches;
}

/** Batches of aborted transactions. The markers that end them are not included. */
export function abortedOffsetRanges(
  batches: readonly ShareFetchBatch[],
  aborted: readonly AbortedTransaction[],
): OffsetRange[] {
  if (aborted.length === 0) return [];
  const beginning = [...aborted].sort((one, other) => one.firstOffset - other.firstOffset);
  const open = new Set<number>();
  return batches.filter(({ part, at, last }) => {
    for (let next = beginning[0]; next !== undefined && next.firstOffset <= last; next = beginning[0]) {
      open.add(next.producerId);
      beginning.shift();
    }
    if (!recordBatch.isTransactional(part, at)) return false;
    const producerId = recordBatch.producerId(part, at);
    if (!recordBatch.isControl(part, at)) return open.has(producerId);
    open.delete(producerId);
    return false;
  });
}

/** The bytes of the batches that overlap the range, adjacent ones in one part. */
export function batchBytesInRange(batches: readonly ShareFetchBatch[], { first, last }: OffsetRange): Buffer[] {
  const parts: Buffer[] = [];
  let run: { readonly part: Buffer; readonly at: number; end: number } | undefined;
  for (const batch of batches) {
    if (batch.last < first || batch.first > last) continue;
    if (run?.part === batch.part) run.end = batch.end;
    else {
      if (run !== undefined) parts.push(run.part.subarray(run.at, run.end));
      run = { part: batch.part, at: batch.at, end: batch.end };
    }
  }
  if (run !== undefined) parts.push(run.part.subarray(run.at, run.end));
  return parts;
}
