/**
 * Decompresses snappy blocks in TypeScript: the length of the content, then literals and copies.
 *
 * Invariant: never reads outside the block or writes outside the output, whatever the block contains. As in
 * lz4-block.ts, up to 15 bytes after a copy may be overwritten.
 */
import { malformedCompressedDataError } from "./decompression-errors.ts";
import { type CompressedBlockInput, copyLiterals, copyMatch, type DecompressionCursor } from "./lz4-block.ts";

const literalTag = 0;
const shortCopyTag = 1;
/** The number of distance bytes after the tag of a copy, by its type (the first type is literals). */
const copyExtraBytes = [0, 1, 2, 4];
const byteWeights = [1, 0x100, 0x1_0000, 0x100_0000];

/**
 * Decompresses the block from `cursor`, which is updated, until its end or until the output reaches `pauseAt`. Returns
 * true at the end. The output may exceed `pauseAt` by one element. snappy-framing.ts has already read and checked the
 * length; `cursor.limit` is the resulting end.
 */
export function decompressSnappyBlock(
  input: CompressedBlockInput,
  cursor: DecompressionCursor,
  output: CompressedBlockInput,
  pauseAt: number,
): boolean {
  const block = input.bytes;
  const { end, base, limit } = cursor;
  let { at, to } = cursor;
  while (at < end) {
    if (to >= pauseAt) {
      cursor.at = at;
      cursor.to = to;
      return false;
    }
    const tag = block[at++] as number;
    const kind = tag & 3;
    const extraBytes = kind === literalTag ? Math.max(0, (tag >>> 2) - 59) : (copyExtraBytes[kind] as number);
    if (extraBytes > end - at) throw malformedCompressedDataError("snappy", "an element is truncated");
    let extra = 0;
    for (let index = 0; index < extraBytes; index++) extra += (block[at++] as number) * (byteWeights[index] as number);
    if (kind === literalTag) {
      const literals = (extraBytes === 0 ? tag >>> 2 : extra) + 1;
      if (literals > end - at || literals > limit - to)
        throw malformedCompressedDataError("snappy", "literals exceed the block");
      copyLiterals(input, at, output, to, literals);
      at += literals;
      to += literals;
      continue;
    }
    const isShort = kind === shortCopyTag;
    const copied = isShort ? ((tag >>> 2) & 7) + 4 : (tag >>> 2) + 1;
    const distance = isShort ? ((tag >>> 5) << 8) | extra : extra;
    if (distance === 0 || distance > to - base || copied > limit - to)
      throw malformedCompressedDataError("snappy", "a copy is out of bounds");
    copyMatch(output, to, distance, copied);
    to += copied;
  }
  if (to !== limit) throw malformedCompressedDataError("snappy", "invalid block length");
  cursor.at = at;
  cursor.to = to;
  return true;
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
