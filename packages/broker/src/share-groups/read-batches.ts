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
    for (let at = 0; at < part.length;) {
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

/**
 * The bytes of the batches that overlap the range, adjacent ones in one part. `slice` may replace a batch that reaches
 * beyond the range.
 */
export function batchBytesInRange(
  batches: readonly ShareFetchBatch[],
  { first, last }: OffsetRange,
  slice: (batch: Buffer) => Buffer | undefined,
): Buffer[] {
  const runs: { readonly part: Buffer; readonly at: number; end: number }[] = [];
  for (const batch of batches) {
    if (batch.last < first || batch.first > last) continue;
    const { part, at, end } = batch;
    const sliced = batch.first < first || batch.last > last ? slice(part.subarray(at, end)) : undefined;
    const run = runs.at(-1);
    if (sliced !== undefined) runs.push({ part: sliced, at: 0, end: sliced.length });
    else if (run?.part === part) run.end = end;
    else runs.push({ part, at, end });
  }
  return runs.map(({ part, at, end }) => part.subarray(at, end));
}
