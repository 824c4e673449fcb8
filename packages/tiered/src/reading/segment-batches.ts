/** Finds the batches of a segment in the object store. */
import type { ReadRequest } from "@samsa/log";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { lookUpPositionOfOffset } from "../layout/segment-indexes.ts";
import {
  appendOrMergeAdjacentBuffer,
  type ManifestAndIndexes,
  PendingCacheLoad,
  type RemoteSegmentReader,
  UnreadableObjectError,
} from "./stored-segment.ts";

/** The smallest batch of any message format, with the fields that are read here. */
const headerBytesMin = 27;
const pieceBytesMax = 1024 * 1024;

export async function retryUntilCacheLoaded<T>(attempt: () => T | PendingCacheLoad): Promise<T> {
  for (;;) {
    const result = attempt();
    if (!(result instanceof PendingCacheLoad)) return result;
    await result.load();
  }
}

/** Returns at least the fields up to the last offset. Throws `UnreadableObjectError` if there is no whole batch. */
export function readBatchHeader(
  stored: RemoteSegmentReader,
  head: ManifestAndIndexes,
  position: number,
): Buffer | PendingCacheLoad {
  const { sizeInBytes } = stored.segment;
  const header = stored.bytes(head, position, Math.min(sizeInBytes, position + recordBatchHeaderBytes));
  if (header instanceof PendingCacheLoad) return header;
  const batchBytes = header.length < headerBytesMin ? 0 : recordBatch.sizeInBytes(header, 0);
  if (batchBytes < headerBytesMin - 1 || position + batchBytes > sizeInBytes) {
    throw new UnreadableObjectError(`${stored.location} has no batch at position ${position}`);
  }
  return header;
}

/** Returns the position of a batch at or before `offset`. Throws `UnreadableObjectError` if the index is wrong. */
export function findStartPosition(
  stored: RemoteSegmentReader,
  head: ManifestAndIndexes,
  offset: number,
): number | PendingCacheLoad {
  const { sizeInBytes, startOffset, endOffset } = stored.segment;
  const position = lookUpPositionOfOffset(head.indexes, Math.min(offset, endOffset));
  if (position === 0) return 0;
  if (position > 0 && position < sizeInBytes) {
    const header = readBatchHeader(stored, head, position);
    if (header instanceof PendingCacheLoad) return header;
    // Before v2, this field of a message is its last offset.
    const found = header.readBigInt64BE(0);
    if (found >= startOffset && found <= (recordBatch.magic(header, 0) === 2 ? offset : endOffset)) return position;
  }
  throw new UnreadableObjectError(`the index of ${stored.location} has a wrong position for offset ${offset}`);
}

interface Batches {
  readonly parts: Buffer[];
  readonly sizeInBytes: number;
  readonly cutShort: "size" | "segment";
  /** The offset and the position after the last batch. */
  readonly endOffset: number;
  readonly position: number;
}

/** Collects whole batches from the one that contains the offset on, as far as they are loaded. */
export function collectCachedBatches(
  stored: RemoteSegmentReader,
  head: ManifestAndIndexes,
  request: ReadRequest,
): Batches | PendingCacheLoad {
  const { sizeInBytes: segmentBytes, endOffset: segmentEnd } = stored.segment;
  const parts: Buffer[] = [];
  let sizeInBytes = 0;
  let endOffset = request.offset;
  const start = findStartPosition(stored, head, request.offset);
  if (start instanceof PendingCacheLoad) return start;
  let position = start;
  while (position < segmentBytes) {
    const header = readBatchHeader(stored, head, position);
    if (header instanceof PendingCacheLoad) return parts.length === 0 ? header : cut("size");
    const batchBytes = recordBatch.sizeInBytes(header, 0);
    const lastOffset = lastOffsetOf(header);
    if (lastOffset > segmentEnd) return cut("segment");
    if (lastOffset >= request.offset) {
      if (lastOffset >= request.upTo) return cut("size");
      const isFirst = parts.length === 0 && request.minOneBatch;
      if (sizeInBytes + batchBytes > request.bytesMax && !isFirst) return cut("size");
      const batch = stored.bytes(head, position, position + batchBytes);
      if (batch instanceof PendingCacheLoad) return parts.length === 0 ? batch : cut("size");
      appendOrMergeAdjacentBuffer(parts, batch);
      sizeInBytes += batchBytes;
      endOffset = lastOffset + 1;
    }
    position += batchBytes;
  }
  return cut("segment");

  function cut(cutShort: "size" | "segment"): Batches {
    return { parts, sizeInBytes, cutShort, endOffset, position };
  }
}

/** Yields the whole batches in [from, upTo) of segments that are sorted by offset and may overlap. */
export async function* readBatches(
  segments: readonly RemoteSegmentReader[],
  from: number,
  upTo: number,
): AsyncGenerator<Buffer> {
  let offset = from;
  for (const stored of segments) {
    while (stored.segment.startOffset < upTo && offset < upTo && offset <= stored.segment.endOffset) {
      const head = await retryUntilCacheLoaded(() => stored.head());
      const request = { offset, upTo, bytesMax: pieceBytesMax, minOneBatch: true };
      const { parts, endOffset } = await retryUntilCacheLoaded(() => collectCachedBatches(stored, head, request));
      if (parts.length === 0) break;
      yield* parts;
      offset = endOffset;
    }
  }
}

function lastOffsetOf(header: Buffer): number {
  // Before v2, this field of a message is its last offset.
  return recordBatch.magic(header, 0) === 2 ? recordBatch.lastOffset(header, 0) : recordBatch.baseOffset(header, 0);
}
