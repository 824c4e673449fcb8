/**
 * Decompresses an lz4 frame. Header, flags and blocks are checked first to determine the maximum size; then the content
 * is written to memory of the caller.
 *
 * Invariants: accepts whatever Kafka's reader accepts: version 1, independent blocks, no dictionary, any block size,
 * optional checksums and content size; bytes after the frame are ignored. `outputBytesMax` is never less than the
 * frame's content, and at most the caller's limit.
 */

import { decompressedSizeError, malformedCompressedDataError } from "./decompression-errors.ts";
import type { IncrementalDecompressor } from "./incremental-decompressor.ts";
import { type CompressedBlockInput, type DecompressionCursor, decompressLz4Block, toDataView } from "./lz4-block.ts";
import { XxHash32, xxHash32 } from "./xxhash32.ts";

const magic = 0x184d2204;
const magicBytes = 4;
const storedBlockBit = 0x8000_0000;
/** The bits of the flags byte. */
const versionShift = 6;
const independentBit = 0x20;
const blockChecksumBit = 0x10;
const contentSizeBit = 0x08;
const contentChecksumBit = 0x04;
const reservedBits = 0x03;

export interface Lz4Frame {
  /** The frame without trailing bytes; its header checksum is correct. */
  readonly bytes: Buffer;
  readonly outputBytesMax: number;
}

interface Lz4FrameHeader {
  readonly blocksAt: number;
  readonly blockBytesMax: number;
  readonly hasBlockChecksums: boolean;
  readonly hasContentChecksum: boolean;
}

/** Throws ProtocolError if Kafka could not read the frame, or if its content is larger than `bytesMax`. */
export function measureLz4Frame(bytes: Buffer, bytesMax: number, ignoreHeaderChecksum: boolean): Lz4Frame {
  const header = readLz4Header(bytes);
  const headerChecksumAt = header.blocksAt - 1;
  const headerChecksum = (xxHash32(bytes, magicBytes, headerChecksumAt) >>> 8) & 255;
  const isHeaderRight = bytes[headerChecksumAt] === headerChecksum;
  if (!isHeaderRight && !ignoreHeaderChecksum) throw malformedCompressedDataError("lz4", "wrong header checksum");
  const { end, outputBytesMax } = walkBlocks(bytes, header, bytesMax);
  const frame = bytes.subarray(0, end);
  if (isHeaderRight) return { bytes: frame, outputBytesMax };
  const repaired = Buffer.from(frame);
  repaired[headerChecksumAt] = headerChecksum;
  return { bytes: repaired, outputBytesMax };
}

/** Decompresses a frame that `measureLz4Frame` has checked. */
export class Lz4Decompressor implements IncrementalDecompressor {
  readonly memoryBytes: number;
  readonly #header: Lz4FrameHeader;
  readonly #input: CompressedBlockInput;
  #output: CompressedBlockInput;
  readonly #cursor: DecompressionCursor;
  /** The position of the next block's size. */
  #nextBlockAt: number;
  #isInBlock = false;
  #checksum: XxHash32 | undefined;

  constructor(frame: Lz4Frame) {
    const { bytes } = frame;
    this.memoryBytes = frame.outputBytesMax;
    this.#header = readLz4Header(bytes);
    this.#input = { bytes, words: toDataView(bytes) };
    this.#output = this.#input;
    this.#nextBlockAt = this.#header.blocksAt;
    this.#cursor = { at: 0, end: 0, base: 0, to: 0, limit: 0 };
  }

  begin(memory: Buffer): void {
    this.#output = { bytes: memory, words: toDataView(memory) };
  }

  step(bytesMax: number): Buffer | undefined {
    if (this.#checksum === undefined && !this.#inflate(this.#cursor.to + bytesMax)) return undefined;
    const inflated = this.#output.bytes.subarray(0, this.#cursor.to);
    if (!this.#header.hasContentChecksum) return inflated;
    this.#checksum ??= new XxHash32(inflated, 0, inflated.length);
    const checksum = this.#checksum.step(bytesMax);
    if (checksum === undefined) return undefined;
    const { bytes } = this.#input;
    // `measureLz4Frame` has removed trailing bytes, so the checksum is at the end.
    if (bytes.readUInt32LE(bytes.length - 4) !== checksum)
      throw malformedCompressedDataError("lz4", "wrong content checksum");
    return inflated;
  }

  /** Returns true when all blocks are done; false if the output has reached `pauseAt`. */
  #inflate(pauseAt: number): boolean {
    const cursor = this.#cursor;
    for (;;) {
      if (!this.#isInBlock && !this.#nextBlock()) return true;
      if (this.#isInBlock && !decompressLz4Block(this.#input, cursor, this.#output, pauseAt)) return false;
      this.#isInBlock = false;
      if (cursor.to >= pauseAt) return false;
    }
  }

  /** Copies an uncompressed block, or prepares decompressing another one. Returns false at the end of the frame. */
  #nextBlock(): boolean {
    const { bytes } = this.#input;
    const { hasBlockChecksums, blockBytesMax } = this.#header;
    const word = bytes.readUInt32LE(this.#nextBlockAt);
    const size = word & ~storedBlockBit;
    if (size === 0) return false;
    const start = this.#nextBlockAt + 4;
    const end = start + size;
    this.#nextBlockAt = end + (hasBlockChecksums ? 4 : 0);
    if (hasBlockChecksums && bytes.readUInt32LE(end) !== xxHash32(bytes, start, end)) {
      throw malformedCompressedDataError("lz4", "wrong block checksum");
    }
    const cursor = this.#cursor;
    cursor.at = start;
    cursor.end = end;
    cursor.base = cursor.to;
    cursor.limit = Math.min(this.#output.bytes.length, cursor.to + blockBytesMax);
    this.#isInBlock = (word & storedBlockBit) === 0;
    if (this.#isInBlock) return true;
    if (size > cursor.limit - cursor.to)
      throw malformedCompressedDataError("lz4", "a stored block exceeds the output size");
    cursor.to += bytes.copy(this.#output.bytes, cursor.to, start, end);
    return true;
  }
}

function readLz4Header(bytes: Buffer): Lz4FrameHeader {
  if (bytes.length < 7) throw malformedCompressedDataError("lz4", "a frame header is truncated");
  if (bytes.readUInt32LE(0) !== magic) throw malformedCompressedDataError("lz4", "invalid magic number");
  const flags = bytes.readUInt8(4);
  if (flags >>> versionShift !== 1 || (flags & reservedBits) !== 0)
    throw malformedCompressedDataError("lz4", `flags ${flags}`);
  if ((flags & independentBit) === 0) throw malformedCompressedDataError("lz4", "linked blocks are not supported");
  const descriptor = bytes.readUInt8(5);
  const sizeCode = descriptor >>> 4;
  if ((descriptor & 0x8f) !== 0 || sizeCode < 4)
    throw malformedCompressedDataError("lz4", `invalid block descriptor ${descriptor}`);
  const blocksAt = (flags & contentSizeBit) === 0 ? 7 : 15;
  if (bytes.length < blocksAt) throw malformedCompressedDataError("lz4", "a frame header is truncated");
  return {
    blocksAt,
    blockBytesMax: 2 ** (2 * sizeCode + 8),
    hasBlockChecksums: (flags & blockChecksumBit) !== 0,
    hasContentChecksum: (flags & contentChecksumBit) !== 0,
  };
}

/**
 * Calls `visit` with the position of each block. Returns the end of the frame, including the content's checksum. Throws
 * ProtocolError if `bytes` does not contain all blocks.
 */
function forEachLz4Block(
  bytes: Buffer,
  header: Lz4FrameHeader,
  visit: (start: number, end: number, isStored: boolean) => void,
): number {
  let at = header.blocksAt;
  for (;;) {
    if (bytes.length - at < 4) throw malformedCompressedDataError("lz4", "the frame is truncated");
    const word = bytes.readUInt32LE(at);
    const size = word & ~storedBlockBit;
    at += 4;
    if (size === 0) break;
    if (size > header.blockBytesMax) throw malformedCompressedDataError("lz4", `invalid block size ${size}`);
    const next = at + size + (header.hasBlockChecksums ? 4 : 0);
    if (next > bytes.length) throw malformedCompressedDataError("lz4", "a block is truncated");
    visit(at, at + size, (word & storedBlockBit) !== 0);
    at = next;
  }
  const end = at + (header.hasContentChecksum ? 4 : 0);
  if (end > bytes.length) throw malformedCompressedDataError("lz4", "the content checksum is truncated");
  return end;
}

function walkBlocks(bytes: Buffer, header: Lz4FrameHeader, bytesMax: number): { end: number; outputBytesMax: number } {
  let roughly = 0;
  const end = forEachLz4Block(bytes, header, (start, blockEnd, isStored) => {
    const length = blockEnd - start;
    roughly += isStored ? length : Math.min(header.blockBytesMax, length * 255);
  });
  if (roughly <= bytesMax) return { end, outputBytesMax: roughly };
  let exactly = 0;
  forEachLz4Block(bytes, header, (start, blockEnd, isStored) => {
    exactly += isStored ? blockEnd - start : measureBlock(bytes, start, blockEnd, bytesMax - exactly);
    if (exactly > bytesMax) throw decompressedSizeError("lz4", bytesMax);
  });
  return { end, outputBytesMax: exactly };
}

/**
 * Returns whether the frame's content is larger than `limit`, based on the lengths in its blocks; false if a block is
 * incomplete. Throws ProtocolError if the header is invalid.
 */
export function lz4DecompressedSizeExceeds(bytes: Buffer, limit: number): boolean {
  const header = readLz4Header(bytes);
  let total = 0;
  for (let at = header.blocksAt; bytes.length - at >= 4; ) {
    const word = bytes.readUInt32LE(at);
    const size = word & ~storedBlockBit;
    const start = at + 4;
    at = start + size + (header.hasBlockChecksums ? 4 : 0);
    if (size === 0 || at > bytes.length) return false;
    total += (word & storedBlockBit) !== 0 ? size : measureBlock(bytes, start, start + size, limit - total);
    if (total > limit) return true;
  }
  return false;
}

/** Adds up the lengths of a block's sequences, and stops once the sum is above `limit`. */
function measureBlock(bytes: Buffer, start: number, end: number, limit: number): number {
  let total = 0;
  let at = start;
  const extended = (nibble: number): number => {
    let length = nibble;
    for (let byte = nibble === 15 ? 255 : 0; byte === 255 && at < end; length += byte) byte = bytes[at++] as number;
    return length;
  };
  while (at < end && total <= limit) {
    const token = bytes[at++] as number;
    const literals = extended(token >>> 4);
    total += literals;
    at += literals;
    if (at >= end) break;
    at += 2;
    total += extended(token & 15) + 4;
  }
  return total;
}

/** Magic; version 1 with independent blocks; maximum block size 64 KiB; checksum of the latter two. */
const storedHeader = Buffer.from("04224d18604082", "hex");
const storedBlockBytesMax = 64 * 1024;

/** Returns a valid frame with `bytes` in uncompressed blocks, which any reader accepts. */
export function uncompressedLz4Frame(bytes: Buffer): Buffer {
  const parts: Buffer[] = [storedHeader];
  for (let at = 0; at < bytes.length; at += storedBlockBytesMax) {
    const block = bytes.subarray(at, at + storedBlockBytesMax);
    parts.push(sizeField(block.length | storedBlockBit), block);
  }
  parts.push(sizeField(0));
  return Buffer.concat(parts);
}

function sizeField(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeInt32LE(value | 0);
  return bytes;
}
