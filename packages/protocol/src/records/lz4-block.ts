/**
 * Decompresses lz4 blocks in TypeScript. Node uses it as well, because the native library allocates new memory for each
 * frame, which takes several times as long as decompressing.
 *
 * Invariant: never reads outside the block or writes outside the output, whatever the block contains. Up to 15 bytes of
 * the output after a short copy may be overwritten, because whole words are copied.
 */
import { malformedCompressedDataError } from "./decompression-errors.ts";

/** Up to this length, copying in JavaScript is faster than a native call. */
const shortBytesMax = 64;
const wordsBytes = 16;

/** Returns a view for copying whole words, for `decompressLz4Block` and similar functions. */
export function toDataView(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

export interface CompressedBlockInput {
  readonly bytes: Buffer;
  /** Covers all of `bytes`. */
  readonly words: DataView;
}

/** The progress within a block. */
export interface DecompressionCursor {
  /** The current position in the input. */
  at: number;
  end: number;
  /**
   * Positions in the output: the start of the block's content, the next byte, and the highest possible end of the
   * content.
   */
  base: number;
  to: number;
  limit: number;
}

/**
 * Decompresses the block from `cursor`, which is updated, until its end or until the output reaches `pauseAt`. Returns
 * true at the end. The output may exceed `pauseAt` by one sequence.
 */
export function decompressLz4Block(
  input: CompressedBlockInput,
  cursor: DecompressionCursor,
  output: CompressedBlockInput,
  pauseAt: number,
): boolean {
  const { bytes } = input;
  const { end, base, limit } = cursor;
  let { at, to } = cursor;
  for (;;) {
    if (to >= pauseAt) {
      cursor.at = at;
      cursor.to = to;
      return false;
    }
    if (at >= end) throw malformedCompressedDataError("lz4", "a block does not end in literals");
    const token = bytes[at++] as number;
    let length = token >>> 4;
    if (length === 15) {
      let byte = 255;
      for (; byte === 255 && at < end; length += byte) byte = bytes[at++] as number;
      if (byte === 255) throw malformedCompressedDataError("lz4", "a length is truncated");
    }
    if (length > end - at || length > limit - to)
      throw malformedCompressedDataError("lz4", "literals exceed the block");
    copyLiterals(input, at, output, to, length);
    at += length;
    to += length;
    if (at === end) {
      cursor.at = at;
      cursor.to = to;
      return true;
    }
    if (end - at < 2) throw malformedCompressedDataError("lz4", "a match is truncated");
    const distance = (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
    at += 2;
    length = token & 15;
    if (length === 15) {
      let byte = 255;
      for (; byte === 255 && at < end; length += byte) byte = bytes[at++] as number;
      if (byte === 255) throw malformedCompressedDataError("lz4", "a length is truncated");
    }
    length += 4;
    if (distance === 0 || distance > to - base || length > limit - to)
      throw malformedCompressedDataError("lz4", "a match is out of bounds");
    copyMatch(output, to, distance, length);
    to += length;
  }
}

/** Copies `length` bytes from position `at` of the input to the output. */
export function copyLiterals(
  input: CompressedBlockInput,
  at: number,
  output: CompressedBlockInput,
  to: number,
  length: number,
): void {
  if (length > wordsBytes) {
    input.bytes.copy(output.bytes, to, at, at + length);
  } else if (at + wordsBytes <= input.bytes.length && to + wordsBytes <= output.bytes.length) {
    output.words.setInt32(to, input.words.getInt32(at));
    output.words.setInt32(to + 4, input.words.getInt32(at + 4));
    if (length <= 8) return;
    output.words.setInt32(to + 8, input.words.getInt32(at + 8));
    output.words.setInt32(to + 12, input.words.getInt32(at + 12));
  } else {
    for (let index = 0; index < length; index++) output.bytes[to + index] = input.bytes[at + index] as number;
  }
}

/**
 * Repeats `length` bytes of the output, starting `distance` bytes before `to`. If `length` is larger than `distance`,
 * the copied bytes are repeated.
 */
export function copyMatch(output: CompressedBlockInput, to: number, distance: number, length: number): void {
  const { bytes, words } = output;
  if (length > shortBytesMax) {
    copyLongMatch(bytes, to, distance, length);
    return;
  }
  let from = to - distance;
  const end = to + length;
  let at = to;
  if (end + 4 > bytes.length) {
    while (at < end) bytes[at++] = bytes[from++] as number;
    return;
  }
  if (distance < 4) {
    // Copies single bytes first, until the distance is at least one word.
    const wordDistance = distance === 3 ? 6 : 4;
    while (at < from + wordDistance) {
      bytes[at] = bytes[at - distance] as number;
      at++;
    }
  }
  for (; at < end; at += 4) {
    words.setInt32(at, words.getInt32(from));
    from += 4;
  }
}

/** `copyMatch` for long copies: the copied length doubles with each step. */
export function copyLongMatch(output: Buffer, to: number, distance: number, length: number): void {
  let there = Math.min(distance, length);
  output.copyWithin(to, to - distance, to - distance + there);
  while (there < length) {
    const count = Math.min(there, length - there);
    output.copyWithin(to + there, to, to + count);
    there += count;
  }
}
