/**
 * Kafka's framing of snappy, which is that of the snappy-java library: a header of 16 bytes, then blocks of at most 32
 * KiB, each after its compressed size (int32). Data without the header is a single block, as librdkafka writes it;
 * further headers (of concatenated streams) are skipped. As in Kafka, the versions in the header are ignored.
 *
 * Invariant: before any block is decompressed, the sum of the claimed sizes is checked against the limit, and each size
 * against the maximum compression ratio.
 */

import { decompressedSizeError, malformedBlockError, malformedCompressedDataError } from "./decompression-errors.ts";
import { loadWorkspace, outputCapacity, outputPosition } from "./workspace.ts";

const header = Buffer.from("82534e4150505900" + "00000001" + "00000001", "hex");
/** The header's first four bytes read as a block size, which no block can have. */
const headerAsSize = header.readInt32BE(0);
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

/** Returns a view of the workspace. Throws ProtocolError if the data is invalid or larger than `bytesMax`. */
export function decodeSnappy(input: Buffer, bytesMax: number): Buffer {
  const total = snappyContentBytes(input, Math.min(bytesMax, outputCapacity(input)));
  const { bytes, kernels } = loadWorkspace(input, total);
  const base = outputPosition(input);
  let to = base;
  for (const block = new BlockCursor(input); block.next(); to += block.contentBytes) {
    const result = kernels.decodeSnappyBlock(block.at, block.end, to, to + block.contentBytes);
    if (result !== to + block.contentBytes) throw malformedBlockError("snappy", result);
  }
  return bytes.subarray(base, to);
}

/** Returns the sum of the sizes that the blocks claim. Throws ProtocolError. */
export function snappyContentBytes(input: Buffer, bytesMax: number): number {
  let total = 0;
  for (const block = new BlockCursor(input); block.next();) {
    total += block.contentBytes;
    if (total > bytesMax) throw decompressedSizeError("snappy", bytesMax);
    if (block.contentBytes > (block.end - block.at) * inflationMax)
      throw malformedCompressedDataError("snappy", "a block is too short for its decompressed size");
  }
  return total;
}

class BlockCursor {
  /** The range of the block's elements. */
  at = 0;
  end = 0;
  contentBytes = 0;
  readonly #input: Buffer;
  readonly #isFramed: boolean;

  constructor(input: Buffer) {
    this.#input = input;
    this.#isFramed = isFramed(input);
  }

  /** Returns false after the last block. Throws ProtocolError. */
  next(): boolean {
    const input = this.#input;
    if (this.#isFramed) {
      this.at = framedBlockAt(input, this.end);
      if (this.at < 0) return false;
      this.end = this.at + input.readInt32BE(this.at - 4);
    } else {
      if (this.end > 0) return false;
      this.end = input.length;
    }
    this.contentBytes = uncompressedLength(input, this);
    return true;
  }
}

function hasMagic(bytes: Buffer, at: number): boolean {
  return bytes.readInt32BE(at) === headerAsSize && bytes.readInt32BE(at + 4) === header.readInt32BE(4);
}

function isFramed(bytes: Buffer): boolean {
  return bytes.length >= header.length && hasMagic(bytes, 0);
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
  if (!hasMagic(bytes, at)) throw malformedCompressedDataError("snappy", "invalid magic in the header");
  return at + header.length;
}

/** Reads the size of a block's content, an unsigned variable-length integer of 32 bits, and moves `cursor` after it. */
function uncompressedLength(bytes: Buffer, cursor: BlockCursor): number {
  let length = 0;
  for (let index = 0; index < 5 && cursor.at < cursor.end; index++) {
    const byte = bytes[cursor.at++] as number;
    length += (byte & 0x7f) * (1 << (index * 7));
    if (byte < 0x80) return length;
  }
  throw malformedCompressedDataError("snappy", "a block has no length");
}

/** Returns a valid block with `bytes` as a single literal, which any reader accepts. */
export function uncompressedSnappyBlock(bytes: Buffer): Buffer {
  const head: number[] = [];
  for (let rest = bytes.length; ; rest = Math.floor(rest / 0x80)) {
    head.push(rest < 0x80 ? rest : (rest % 0x80) | 0x80);
    if (rest < 0x80) break;
  }
  if (bytes.length === 0) return Buffer.from(head);
  const last = bytes.length - 1;
  if (last < 60) head.push(last << 2);
  else head.push(63 << 2, last & 255, (last >>> 8) & 255, (last >>> 16) & 255, last >>> 24);
  return Buffer.concat([Buffer.from(head), bytes]);
}
