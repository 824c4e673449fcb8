/**
 * The frame format of lz4; a kernel decodes its blocks.
 *
 * Invariant: accepts whatever Kafka's reader accepts: version 1, independent blocks, no dictionary, any block size,
 * optional checksums and content size; bytes after the frame are ignored.
 */
import { decompressedSizeError, malformedBlockError, malformedCompressedDataError } from "./decompression-errors.ts";
import { outputExceeded } from "./kernels/block-errors.ts";
import { loadWorkspace, outputCapacity, outputPosition } from "./workspace.ts";

/** The maximum compression ratio: each further byte of a length adds this much. */
const inflationMax = 255;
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

interface Lz4FrameHeader {
  readonly blocksAt: number;
  readonly blockBytesMax: number;
  readonly hasBlockChecksums: boolean;
  readonly hasContentChecksum: boolean;
}

/** Returns a view of the workspace. Throws ProtocolError if Kafka could not read the frame, or if it is too large. */
export function decodeLz4Frame(input: Buffer, bytesMax: number, ignoreHeaderChecksum: boolean): Buffer {
  const header = readLz4Header(input);
  const room = Math.min(lz4ContentBytesMax(input, header), bytesMax, outputCapacity(input));
  const { bytes, kernels } = loadWorkspace(input, room);
  let at = header.blocksAt;
  if (input[at - 1] !== ((kernels.xxHash32(magicBytes, at - 1) >>> 8) & 255) && !ignoreHeaderChecksum)
    throw malformedCompressedDataError("lz4", "wrong header checksum");
  const base = outputPosition(input);
  let to = base;
  for (let word = input.readInt32LE(at); (word & ~storedBlockBit) !== 0; word = input.readInt32LE(at)) {
    const start = at + 4;
    const end = start + (word & ~storedBlockBit);
    if (header.hasBlockChecksums && input.readInt32LE(end) !== kernels.xxHash32(start, end))
      throw malformedCompressedDataError("lz4", "wrong block checksum");
    const limit = Math.min(base + room, to + header.blockBytesMax);
    if ((word & storedBlockBit) === 0) to = kernels.decodeLz4Block(start, end, to, limit);
    else to = end - start > limit - to ? outputExceeded : to + input.copy(bytes, to, start, end);
    if (to === outputExceeded && limit === base + bytesMax) throw decompressedSizeError("lz4", bytesMax);
    if (to < 0) throw malformedBlockError("lz4", to);
    at = header.hasBlockChecksums ? end + 4 : end;
  }
  if (header.hasContentChecksum && input.readInt32LE(at + 4) !== kernels.xxHash32(base, to))
    throw malformedCompressedDataError("lz4", "wrong content checksum");
  return bytes.subarray(base, to);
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
    blockBytesMax: 1 << (2 * sizeCode + 8),
    hasBlockChecksums: (flags & blockChecksumBit) !== 0,
    hasContentChecksum: (flags & contentChecksumBit) !== 0,
  };
}

/** Returns the most that the blocks can contain, by their sizes alone. Throws ProtocolError if the frame is incomplete. */
export function lz4ContentBytesMax(bytes: Buffer, header: Lz4FrameHeader = readLz4Header(bytes)): number {
  let total = 0;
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
    total += (word & storedBlockBit) === 0 ? Math.min(header.blockBytesMax, size * inflationMax) : size;
    at = next;
  }
  const end = at + (header.hasContentChecksum ? 4 : 0);
  if (end > bytes.length) throw malformedCompressedDataError("lz4", "the content checksum is truncated");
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
