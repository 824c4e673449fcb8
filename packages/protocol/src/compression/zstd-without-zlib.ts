/**
 * Decompresses zstd in browsers, which have no codec for it, and several frames in Deno.
 *
 * The library allocates whatever a frame claims: its size, or the window that its blocks may refer to. Invariant: no
 * more is allocated than the blocks can contain or the caller allows. So a frame that claims more is rejected, and a
 * larger window is made smaller, which changes nothing.
 */
import { Decompress, decompress } from "fzstd";
import { decompressedSizeError, malformedCompressedDataError } from "./decompression-errors.ts";
import { readZstdFrame } from "./zstd-frame.ts";

const blockBytes = 128 * 1024;
const windowAt = 5;
/** A window of 2^(10 + n) bytes is written as n in the upper five bits. */
const windowPowerMin = 10;

/** Several frames are concatenated. */
export function zstdDecompress(bytes: Buffer, bytesMax: number, _expectedBytes?: number): Buffer {
  const contents: Buffer[] = [];
  let left = bytesMax;
  for (let at = 0; at < bytes.length;) {
    const frame = readZstdFrame(bytes, at, Number.POSITIVE_INFINITY);
    if (frame === undefined || frame.end > bytes.length)
      throw malformedCompressedDataError("zstd", "the stream is truncated");
    const { claimedBytes = 0, blockBytesMax, end } = frame;
    if (claimedBytes > blockBytesMax) throw malformedCompressedDataError("zstd", "invalid frame size");
    if (claimedBytes > left) throw decompressedSizeError("zstd", bytesMax);
    if (blockBytesMax > 0) {
      const whole = withSmallWindow(bytes.subarray(at, end), Math.min(blockBytesMax, left + blockBytes));
      const content = contentOf(whole, blockBytesMax <= left ? undefined : left);
      if (content === undefined) throw decompressedSizeError("zstd", bytesMax);
      if (frame.claimedBytes !== undefined && content.length !== claimedBytes)
        throw malformedCompressedDataError("zstd", "invalid frame size");
      left -= content.length;
      if (left < 0) throw decompressedSizeError("zstd", bytesMax);
      contents.push(content);
    }
    at = end;
  }
  return contents.length === 1 && contents[0] !== undefined ? contents[0] : Buffer.concat(contents);
}

/** Returns undefined beyond `bytesMax`. Only the library's slower stream can stop there. */
function contentOf(frame: Uint8Array, bytesMax: number | undefined): Buffer | undefined {
  const blocks: Uint8Array[] = [];
  let left = bytesMax ?? Number.POSITIVE_INFINITY;
  const keep = (block: Uint8Array): void => {
    left -= block.length;
    if (left < 0) throw new RangeError("the output is too large");
    blocks.push(block);
  };
  try {
    if (bytesMax === undefined) keep(decompress(frame));
    else new Decompress(keep).push(frame, true);
    return Buffer.concat(blocks);
  } catch (error) {
    if (left < 0) return undefined;
    throw malformedCompressedDataError("zstd", String(error));
  }
}

/** Frames of a single segment have no window of their own. */
function withSmallWindow(frame: Buffer, contentBytesMax: number): Buffer {
  const isSingleSegment = ((frame[4] as number) & 0x20) !== 0;
  const power = Math.max(windowPowerMin, Math.ceil(Math.log2(contentBytesMax))) - windowPowerMin;
  if (isSingleSegment || (frame[windowAt] as number) >>> 3 <= power) return frame;
  const changed = Buffer.from(frame);
  changed[windowAt] = power << 3;
  return changed;
}
