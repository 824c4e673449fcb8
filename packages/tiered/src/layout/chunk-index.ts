/**
 * Where the chunks of a segment lie in its object. Plain chunks have one size; compressed or encrypted ones have their
 * own sizes, which are packed.
 */
import { ProtocolError } from "@samsa/protocol";
import { compression, decompress } from "@samsa/protocol/records";

export interface ByteRange {
  readonly from: number;
  /** Exclusive. */
  readonly to: number;
}

export interface ChunkIndex {
  /** The size of each chunk of the segment but the last. */
  readonly chunkBytes: number;
  readonly segmentBytes: number;
  readonly count: number;
  /** Returns where the chunk lies in the object. */
  rangeOf(chunk: number): ByteRange;
}

/** A segment of 2 GiB in chunks of 1 KiB. */
const chunksMax = 2 * 1024 * 1024;
const packedHeaderBytes = 9;

export function fixedSizeChunkIndex(sizes: {
  readonly chunkBytes: number;
  readonly segmentBytes: number;
  readonly storedBytes: number;
  readonly lastStoredBytes: number;
}): ChunkIndex {
  const { chunkBytes, segmentBytes, storedBytes, lastStoredBytes } = sizes;
  const count = countOf(chunkBytes, segmentBytes);
  return {
    chunkBytes,
    segmentBytes,
    count,
    rangeOf: (chunk) => {
      const from = chunk * storedBytes;
      return { from, to: from + (chunk === count - 1 ? lastStoredBytes : storedBytes) };
    },
  };
}

/**
 * `packed`: base64 of zstd of the number of chunks, the smallest size, the bytes of each difference, the differences to
 * the smallest size, and the size of the last chunk.
 */
export function variableSizeChunkIndex(sizes: {
  readonly chunkBytes: number;
  readonly segmentBytes: number;
  readonly packed: string;
}): ChunkIndex {
  const { chunkBytes, segmentBytes, packed } = sizes;
  const count = countOf(chunkBytes, segmentBytes);
  const bytes = decompress(compression.ZSTD, Buffer.from(packed, "base64"), { bytesMax: chunksMax * 4 });
  const width = bytes.length < packedHeaderBytes ? 0 : bytes.readUInt8(8);
  const isWhole = width >= 1 && width <= 4 && bytes.length === packedHeaderBytes + (count - 1) * width + 4;
  if (!isWhole || bytes.readInt32BE(0) !== count) {
    throw new ProtocolError("transformedChunks", `does not have the sizes of ${count} chunks`);
  }
  const ends = new Float64Array(count);
  let end = 0;
  for (let chunk = 0; chunk < count - 1; chunk++) {
    end += bytes.readInt32BE(4) + bytes.readUIntBE(packedHeaderBytes + chunk * width, width);
    ends[chunk] = end;
  }
  ends[count - 1] = end + bytes.readInt32BE(bytes.length - 4);
  return {
    chunkBytes,
    segmentBytes,
    count,
    rangeOf: (chunk) => ({ from: chunk === 0 ? 0 : (ends[chunk - 1] ?? 0), to: ends[chunk] ?? 0 }),
  };
}

function countOf(chunkBytes: number, segmentBytes: number): number {
  const count = Math.ceil(segmentBytes / chunkBytes);
  if (!(count >= 0 && count <= chunksMax)) throw new ProtocolError("chunkIndex", `${count} chunks`);
  return count;
}
