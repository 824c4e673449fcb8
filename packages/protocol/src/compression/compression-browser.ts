/**
 * The codecs without native code, for browsers. Exports the same functions as compression-native.ts.
 *
 * Its own output is valid but uncompressed, because a page does not need to save bytes. Invariant: decompression throws only ProtocolError and
 * never allocates more than the limit.
 */

import { crc32Range } from "../checksums/crc32c-table.ts";
import { type CompressionTask, taskOnEventLoop } from "./compression-task.ts";
import { malformedCompressedDataError } from "./decompression-errors.ts";
import { DeflateDecoder } from "./deflate.ts";
import { uncompressedLz4Frame } from "./lz4-frame.ts";
import { uncompressedSnappyBlock } from "./snappy-framing.ts";
import { zstdDecompress } from "./zstd-without-zlib.ts";

export { zstdDecompress };

const gzipHeader = Buffer.from("1f8b08000000000000ff", "hex");
const gzipTrailerBytes = 8;
const storedBytesMax = 0xffff;

function uint32LE(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(values.length * 4);
  for (const [index, value] of values.entries()) bytes.writeUInt32LE(value >>> 0, index * 4);
  return bytes;
}

/** Not compressed, so the level has no effect. */
export function gzip(bytes: Buffer, _level: number): Buffer {
  const parts: Buffer[] = [gzipHeader];
  let at = 0;
  do {
    const block = bytes.subarray(at, at + storedBytesMax);
    at += block.length;
    const head = Buffer.allocUnsafe(5);
    head.writeUInt8(at === bytes.length ? 1 : 0, 0);
    head.writeUInt16LE(block.length, 1);
    head.writeUInt16LE(block.length ^ 0xffff, 3);
    parts.push(head, block);
  } while (at < bytes.length);
  parts.push(uint32LE(crc32Range(bytes, 0, bytes.length), bytes.length));
  return Buffer.concat(parts);
}

export function gzipTask(bytes: Buffer, level: number): CompressionTask<Buffer> {
  return taskOnEventLoop(() => gzip(bytes, level));
}

export function gunzipTask(bytes: Buffer, bytesMax: number): CompressionTask<Buffer> {
  return taskOnEventLoop(() => gunzip(bytes, bytesMax));
}

export function zstdCompressTask(bytes: Buffer, level: number): CompressionTask<Buffer> {
  return taskOnEventLoop(() => zstdCompress(bytes, level));
}

export function zstdDecompressTask(bytes: Buffer, bytesMax: number): CompressionTask<Buffer> {
  return taskOnEventLoop(() => zstdDecompress(bytes, bytesMax));
}

export function lz4CompressTask(bytes: Buffer): CompressionTask<Buffer> {
  return taskOnEventLoop(() => lz4CompressFrame(bytes));
}

/** Does nothing: the garbage collector frees the memory. */
export function releaseDecompressed(_inflated: Buffer): void {}

/** Several gzip members are concatenated. */
export function gunzip(bytes: Buffer, bytesMax: number, _expectedBytes?: number): Buffer {
  const contents: Buffer[] = [];
  let left = bytesMax;
  let at = 0;
  do {
    const inflater = new DeflateDecoder(bytes, afterGzipHeader(bytes, at), left);
    const content = inflater.run();
    at = inflater.position;
    if (bytes.length - at < gzipTrailerBytes) throw malformedCompressedDataError("gzip", "the stream is truncated");
    if (bytes.readUInt32LE(at) !== crc32Range(content, 0, content.length))
      throw malformedCompressedDataError("gzip", "wrong checksum");
    if (bytes.readUInt32LE(at + 4) !== content.length >>> 0) throw malformedCompressedDataError("gzip", "wrong length");
    at += gzipTrailerBytes;
    left -= content.length;
    contents.push(content);
  } while (at < bytes.length);
  const [first] = contents;
  return contents.length === 1 && first !== undefined ? first : Buffer.concat(contents);
}

function afterGzipHeader(bytes: Buffer, start: number): number {
  const flags = bytes[start + 3];
  if (flags === undefined || bytes.length - start < gzipHeader.length)
    throw malformedCompressedDataError("gzip", "the stream is truncated");
  if (bytes.readUIntBE(start, 3) !== 0x1f8b08 || (flags & 0xe0) !== 0)
    throw malformedCompressedDataError("gzip", "incorrect header");
  let at = start + gzipHeader.length;
  if ((flags & 4) !== 0) {
    if (bytes.length - at < 2) throw malformedCompressedDataError("gzip", "the stream is truncated");
    at += 2 + bytes.readUInt16LE(at);
  }
  for (const text of [8, 16]) {
    if ((flags & text) === 0) continue;
    const end = bytes.indexOf(0, at);
    if (end < 0) throw malformedCompressedDataError("gzip", "the stream is truncated");
    at = end + 1;
  }
  return (flags & 2) === 0 ? at : at + 2;
}

export function snappyCompressBlock(bytes: Buffer): Buffer {
  return uncompressedSnappyBlock(bytes);
}

export function lz4CompressFrame(bytes: Buffer): Buffer {
  return uncompressedLz4Frame(bytes);
}

const zstdMagic = 0xfd2fb528;
const zstdBlockBytesMax = 128 * 1024;

/** Returns one frame of uncompressed blocks, with its size in four bytes. The level has no effect. */
export function zstdCompress(bytes: Buffer, _level: number): Buffer {
  const parts: Buffer[] = [uint32LE(zstdMagic), Buffer.from([0xa0]), uint32LE(bytes.length)];
  let at = 0;
  do {
    const block = bytes.subarray(at, at + zstdBlockBytesMax);
    at += block.length;
    const head = Buffer.allocUnsafe(3);
    head.writeUIntLE((block.length << 3) | (at === bytes.length ? 1 : 0), 0, 3);
    parts.push(head, block);
  } while (at < bytes.length);
  return Buffer.concat(parts);
}
