/**
 * Kafka's framing of snappy, which is that of the snappy-java library: a header of 16 bytes, then blocks of at most 32
 * KiB, each after its compressed size (int32). Data without the header is a single block, as librdkafka writes it;
 * further headers (of concatenated streams) are skipped. As in Kafka, the versions in the header are ignored.
 *
 * Invariant: before any block is decompressed, the sum of the claimed sizes is checked against the limit, and each size
 * against the maximum compression ratio.
 */

import { decompressedSizeError, malformedCompressedDataError } from "./decompression-errors.ts";
import type { IncrementalDecompressor } from "./incremental-decompressor.ts";
import { type CompressedBlockInput, type DecompressionCursor, toDataView } from "./lz4-block.ts";
import { decompressSnappyBlock } from "./snappy-block.ts";

const header = Buffer.from("82534e4150505900" + "00000001" + "00000001", "hex");
/** The header's first four bytes read as a block size, which no block can have. */
const headerAsSize = header.readInt32BE(0);
const magicBytes = 8;
const blockBytesMax = 32 * 1024;
/** The maximum compression ratio: a copy of 3 bytes produces at most 64. */
const inflationMax = 22;

type CompressBlock = (bytes: Buffer) => Buffer;

export function compressFramedSnappy(bytes: Buffer, compressBlock: CompressBlock): Buffer {
  return new SnappyFrameCompressor(bytes, compressBlock).step(Number.POSITIVE_INFINITY) as Buffer;
}

/** Compresses in steps. */
export class SnappyFrameCompressor {
  readonly #bytes: Buffer;
  readonly #compressBlock: CompressBlock;
  readonly #parts: Buffer[] = [header];
  #at = 0;

  constructor(bytes: Buffer, compressBlock: CompressBlock) {
    this.#bytes = bytes;
    this.#compressBlock = compressBlock;
  }

  /** Compresses about `bytesMax` further bytes. Returns the whole output when it is complete, else undefined. */
  step(bytesMax: number): Buffer | undefined {
    const pauseAt = this.#at + bytesMax;
    for (; this.#at < this.#bytes.length; this.#at += blockBytesMax) {
      if (this.#at >= pauseAt) return undefined;
      const block = this.#compressBlock(this.#bytes.subarray(this.#at, this.#at + blockBytesMax));
      const size = Buffer.allocUnsafe(4);
      size.writeInt32BE(block.length);
      this.#parts.push(size, block);
    }
    return Buffer.concat(this.#parts);
  }
}

/** The constructor computes the size. It throws ProtocolError if the data is invalid or larger than `bytesMax`. */
export class SnappyDecompressor implements IncrementalDecompressor {
  readonly memoryBytes: number;
  readonly #input: CompressedBlockInput;
  #output: CompressedBlockInput;
  readonly #isFramed: boolean;
  readonly #cursor: DecompressionCursor = { at: 0, end: 0, base: 0, to: 0, limit: 0 };
  #isInBlock = false;

  constructor(bytes: Buffer, bytesMax: number) {
    this.#input = { bytes, words: toDataView(bytes) };
    this.#output = this.#input;
    this.#isFramed = isFramed(bytes);
    let total = 0;
    while (this.#nextBlock()) {
      const { at, end, base, limit } = this.#cursor;
      const length = limit - base;
      total += length;
      if (total > bytesMax) throw decompressedSizeError("snappy", bytesMax);
      if (length > (end - at) * inflationMax)
        throw malformedCompressedDataError("snappy", "a block is too short for its decompressed size");
      this.#cursor.at = end;
    }
    this.memoryBytes = total;
    this.#cursor.end = 0;
  }

  begin(memory: Buffer): void {
    this.#output = { bytes: memory.subarray(0, this.memoryBytes), words: toDataView(memory) };
  }

  step(bytesMax: number): Buffer | undefined {
    const pauseAt = this.#cursor.to + bytesMax;
    for (;;) {
      if (!this.#isInBlock) {
        if (!this.#nextBlock()) return this.#output.bytes;
        this.#isInBlock = true;
      }
      if (!decompressSnappyBlock(this.#input, this.#cursor, this.#output, pauseAt)) return undefined;
      this.#isInBlock = false;
      if (this.#cursor.to >= pauseAt) return undefined;
    }
  }

  /** Moves to the next block. Returns false if there is none. */
  #nextBlock(): boolean {
    const { bytes } = this.#input;
    const cursor = this.#cursor;
    if (!this.#isFramed) {
      if (cursor.end === bytes.length && cursor.end > 0) return false;
      cursor.at = 0;
      cursor.end = bytes.length;
    } else {
      const start = framedBlockAt(bytes, cursor.end);
      if (start < 0) return false;
      cursor.at = start;
      cursor.end = start + bytes.readInt32BE(start - 4);
    }
    const length = uncompressedLength(bytes, cursor);
    cursor.base = cursor.to;
    cursor.limit = cursor.to + length;
    return true;
  }
}

/** Returns whether the sum of the blocks' claimed sizes exceeds `limit`. Throws ProtocolError. */
export function snappyDecompressedSizeExceeds(bytes: Buffer, limit: number): boolean {
  const cursor: DecompressionCursor = { at: 0, end: bytes.length, base: 0, to: 0, limit: 0 };
  if (!isFramed(bytes)) return uncompressedLength(bytes, cursor) > limit;
  let total = 0;
  for (let at = framedBlockAt(bytes, 0); at >= 0; at = framedBlockAt(bytes, cursor.end)) {
    cursor.at = at;
    cursor.end = at + bytes.readInt32BE(at - 4);
    total += uncompressedLength(bytes, cursor);
    if (total > limit) return true;
  }
  return false;
}

function isFramed(bytes: Buffer): boolean {
  return bytes.length >= header.length && bytes.compare(header, 0, magicBytes, 0, magicBytes) === 0;
}

/** Returns the position of the first block after `from`; -1 if there is none. Throws ProtocolError. */
function framedBlockAt(bytes: Buffer, from: number): number {
  let at = from;
  while (at + 4 <= bytes.length) {
    const size = bytes.readInt32BE(at);
    if (size === headerAsSize) {
      at = afterHeader(bytes, at);
      continue;
    }
    at += 4;
    if (size < 0 || size > bytes.length - at)
      throw malformedCompressedDataError("snappy", `invalid block size ${size}`);
    return at;
  }
  return -1;
}

function afterHeader(bytes: Buffer, at: number): number {
  if (bytes.length - at < header.length) throw malformedCompressedDataError("snappy", "a header is truncated");
  if (bytes.compare(header, 0, magicBytes, at, at + magicBytes) !== 0)
    throw malformedCompressedDataError("snappy", "invalid magic in the header");
  return at + header.length;
}

/** Reads the size of a block's content, an unsigned variable-length integer of 32 bits, and moves `cursor` after it. */
function uncompressedLength(bytes: Buffer, cursor: DecompressionCursor): number {
  let length = 0;
  for (let index = 0; index < 5 && cursor.at < cursor.end; index++) {
    const byte = bytes[cursor.at++] as number;
    length += (byte & 0x7f) * 2 ** (index * 7);
    if (byte < 0x80) return length;
  }
  throw malformedCompressedDataError("snappy", "a block has no length");
}
