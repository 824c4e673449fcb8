/**
 * Determines the decompressed size of zstd frames from the headers of frames and blocks, without decompressing.
 *
 * Invariants: the content of valid data is never larger than `zstdContentBytesMax`; zstd itself rejects blocks and
 * frames that exceed their stated size. At most `headersMax` headers are read, however small the frames and blocks are.
 */
const magic = 0xfd2fb528;
const skippableMagic = 0x184d2a50;
const bytesPerBlockMax = 128 * 1024;
/**
 * Takes a small fraction of a millisecond. Compressors divide 64 MiB into 512 blocks, or a few more if that saves
 * space.
 */
const headersMax = 4096;
const magicBytes = 4;
const blockHeaderBytes = 3;
const checksumBytes = 4;
/** The sizes of fields in the frame header, by their two-bit codes. */
const dictionaryIdBytes = [0, 1, 2, 4];
const contentSizeBytes = [0, 2, 4, 8];
const singleSegmentBit = 0x20;
const checksumBit = 0x04;
const rawBlock = 0;
const repeatedBlock = 1;

interface Frame {
  readonly end: number;
  /** What the frame states; undefined if it does not state its size. */
  readonly claimedBytes: number | undefined;
  /** What its blocks can contain. */
  readonly blockBytesMax: number;
  /** The number of headers that were read: that of the frame and those of its blocks. */
  readonly headers: number;
}

/**
 * Returns the maximum decompressed size of the frames; Infinity if there are too many frames or blocks. Undefined if
 * the data is incomplete or invalid.
 */
export function zstdContentBytesMax(bytes: Buffer): number | undefined {
  let total = 0;
  let headers = 0;
  for (let at = 0; at < bytes.length && total < Number.POSITIVE_INFINITY;) {
    const frame = readZstdFrame(bytes, at, headersMax - headers);
    if (frame === undefined || frame.end > bytes.length) return undefined;
    if ((frame.claimedBytes ?? 0) > frame.blockBytesMax) return undefined;
    total += frame.claimedBytes ?? frame.blockBytesMax;
    headers += frame.headers;
    at = frame.end;
  }
  return total;
}

/** Returns whether the bytes are exactly one whole frame with content. */
export function isSingleZstdFrame(bytes: Buffer): boolean {
  const frame = readZstdFrame(bytes, 0, headersMax);
  return frame?.end === bytes.length && frame.blockBytesMax > 0 && Number.isFinite(frame.blockBytesMax);
}

function tooMany(end: number): Frame {
  return { end, claimedBytes: undefined, blockBytesMax: Number.POSITIVE_INFINITY, headers: 0 };
}

/** Reads at most `headersLeft` headers. Returns undefined if the frame is incomplete or invalid. */
export function readZstdFrame(bytes: Buffer, at: number, headersLeft: number): Frame | undefined {
  if (headersLeft <= 0) return tooMany(at);
  if (bytes.length - at < magicBytes + 2) return undefined;
  const word = bytes.readUInt32LE(at);
  if (((word ^ skippableMagic) & ~15) === 0) {
    if (bytes.length - at < 2 * magicBytes) return undefined;
    const end = at + 2 * magicBytes + bytes.readUInt32LE(at + magicBytes);
    return { end, claimedBytes: undefined, blockBytesMax: 0, headers: 1 };
  }
  if (word !== magic) return undefined;
  const descriptor = bytes[at + magicBytes] as number;
  const isSingleSegment = (descriptor & singleSegmentBit) !== 0;
  const sizeBytes = descriptor < 0x40 && isSingleSegment ? 1 : (contentSizeBytes[descriptor >>> 6] as number);
  const sizeAt = at + magicBytes + 1 + (isSingleSegment ? 0 : 1) + (dictionaryIdBytes[descriptor & 3] as number);
  const blocks = blocksFrom(bytes, sizeAt + sizeBytes, headersLeft - 1);
  if (blocks === undefined || blocks.blockBytesMax === Number.POSITIVE_INFINITY) return blocks;
  const claimedBytes = contentSize(bytes, sizeAt, sizeBytes);
  const end = blocks.end + ((descriptor & checksumBit) === 0 ? 0 : checksumBytes);
  return { end, claimedBytes, blockBytesMax: blocks.blockBytesMax, headers: 1 + blocks.headers };
}

/** Returns undefined if the frame does not state its size. */
function contentSize(bytes: Buffer, at: number, sizeBytes: number): number | undefined {
  if (sizeBytes === 0 || at + sizeBytes > bytes.length) return undefined;
  if (sizeBytes === 8) return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
  // The two-byte form stores the size minus 256.
  return bytes.readUIntLE(at, sizeBytes) + (sizeBytes === 2 ? 256 : 0);
}

function blocksFrom(bytes: Buffer, start: number, headersLeft: number): Frame | undefined {
  let total = 0;
  let headers = 0;
  for (let at = start; bytes.length - at >= blockHeaderBytes;) {
    if (headers++ === headersLeft) return tooMany(at);
    const head = bytes.readUIntLE(at, blockHeaderBytes);
    const kind = (head >>> 1) & 3;
    const size = head >>> 3;
    total += kind === rawBlock || kind === repeatedBlock ? size : bytesPerBlockMax;
    at += blockHeaderBytes + (kind === repeatedBlock ? 1 : size);
    if (at > bytes.length) return undefined;
    if ((head & 1) === 1) return { end: at, claimedBytes: undefined, blockBytesMax: total, headers };
  }
  return undefined;
}
