/**
 * The codecs in Node: zlib's gzip and zstd, and native modules for compressing snappy and lz4. compression-browser.ts
 * exports the same functions.
 *
 * Invariants: everything except `CompressionTask` is synchronous; decompression fails only with ProtocolError. The results
 * of `gunzip` and `zstdDecompress` are valid until the next call of either; those of tasks belong to the caller.
 */
import assert from "node:assert";
import zlib, { type ZlibOptions, type ZstdOptions } from "node:zlib";
import { loadNativeLz4, loadNativeSnappy } from "../native.ts";
import { ProtocolError } from "../protocol-error.ts";
import type { CompressionTask } from "./compression-task.ts";
import { decompressedSizeError, malformedCompressedDataError } from "./decompression-errors.ts";
import { uncompressedLz4Frame } from "./lz4-frame.ts";
import { uncompressedSnappyBlock } from "./snappy-framing.ts";
import { ReusedZlibContext } from "./zlib-context.ts";
import { isSingleZstdFrame, zstdContentBytesMax } from "./zstd-frame.ts";
import { zstdDecompress as zstdDecompressWithoutZlib } from "./zstd-without-zlib.ts";

/** The smallest output chunk that zlib accepts. */
const chunkBytesMin = 64;

const gzipContext = new ReusedZlibContext({
  createStream: () => zlib.createGunzip(),
  probe: "1f8b08000000000000034b4c4c04002d7307f003000000",
  finishFlush: zlib.constants.Z_FINISH,
  needsReset: true,
});

const zstdContext = new ReusedZlibContext({
  createStream: () => zlib.createZstdDecompress(),
  probe: "28b52ffd2003190000616161",
  finishFlush: zlib.constants.ZSTD_e_end,
  needsReset: false,
});

export function gzip(bytes: Buffer, level: number): Buffer {
  return zlib.gzipSync(bytes, { level });
}

export function gzipTask(bytes: Buffer, level: number): CompressionTask<Buffer> {
  return { now: () => gzip(bytes, level), start: (done) => zlib.gzip(bytes, { level }, callbackOf(done)) };
}

export function gunzip(bytes: Buffer, bytesMax: number, expectedBytes?: number): Buffer {
  const content = gzipContext.decode(bytes, bytesMax);
  return content === undefined
    ? gunzipTask(bytes, bytesMax, expectedBytes).now()
    : withinLimit("gzip", content, bytesMax);
}

export function gunzipTask(
  bytes: Buffer,
  bytesMax: number,
  expectedBytes: number | undefined,
): CompressionTask<Buffer> {
  const options = inflateOptions(bytesMax, expectedBytes);
  return {
    now: () => inflate("gzip", bytesMax, () => zlib.gunzipSync(bytes, options)),
    start: (done) =>
      zlib.gunzip(bytes, options, (error, inflated) => finish("gzip", bytesMax, error, () => inflated, done)),
  };
}

function zstdOptions(bytes: Buffer, level: number): ZstdOptions {
  return { params: { [zlib.constants.ZSTD_c_compressionLevel]: level }, pledgedSrcSize: bytes.length };
}

export function zstdCompress(bytes: Buffer, level: number): Buffer {
  return zlib.zstdCompressSync(bytes, zstdOptions(bytes, level));
}

export function zstdCompressTask(bytes: Buffer, level: number): CompressionTask<Buffer> {
  const options = zstdOptions(bytes, level);
  return {
    now: () => zstdCompress(bytes, level),
    start: (done) => zlib.zstdCompress(bytes, options, callbackOf(done)),
  };
}

export function zstdDecompress(bytes: Buffer, bytesMax: number, expectedBytes?: number): Buffer {
  // Not every runtime reports an unfinished frame, which the next batch would then continue.
  const content = isSingleZstdFrame(bytes) ? zstdContext.decode(bytes, bytesMax) : undefined;
  if (content === undefined) return zstdDecompressTask(bytes, bytesMax, expectedBytes).now();
  return withinLimit("zstd", content, bytesMax);
}

export function zstdDecompressTask(
  bytes: Buffer,
  bytesMax: number,
  expectedBytes: number | undefined,
): CompressionTask<Buffer> {
  const options = { ...inflateOptions(bytesMax, expectedBytes), info: true };
  return {
    now: () => inflate("zstd", bytesMax, () => wholeZstd(bytes, bytesMax, zlib.zstdDecompressSync(bytes, options))),
    start: (done) =>
      zlib.zstdDecompress(bytes, options, (error, result) =>
        finish("zstd", bytesMax, error, () => wholeZstd(bytes, bytesMax, result), done),
      ),
  };
}

/** zlib ignores trailing data after the last frame, and in some runtimes a truncated one. Kafka's reader would fail. */
function wholeZstd(bytes: Buffer, bytesMax: number, result: unknown): Buffer {
  assert(isWithEngine(result), "zlib must return the buffer and the engine");
  const contentBytesMax = zstdContentBytesMax(bytes);
  if (result.engine.bytesWritten < bytes.length) {
    // Deno stops after the first of several frames.
    if (Number.isFinite(contentBytesMax)) return zstdDecompressWithoutZlib(bytes, bytesMax);
    throw malformedCompressedDataError("zstd", "trailing bytes after the last frame");
  }
  if (bytes.length === 0 || contentBytesMax === undefined)
    throw malformedCompressedDataError("zstd", "the stream is truncated");
  return result.buffer;
}

/** The result of zlib with the option `info`; the engine counts the bytes that it has consumed. */
function isWithEngine(result: unknown): result is { buffer: Buffer; engine: { bytesWritten: number } } {
  return typeof result === "object" && result !== null && "buffer" in result && "engine" in result;
}

/** Returns a snappy block without framing; uncompressed if the native module is unavailable. */
export function snappyCompressBlock(bytes: Buffer): Buffer {
  return loadNativeSnappy()?.compressSync(bytes) ?? uncompressedSnappyBlock(bytes);
}

/** Uncompressed if the native module is unavailable. */
export function lz4CompressFrame(bytes: Buffer): Buffer {
  return loadNativeLz4()?.compressFrameSync(bytes) ?? uncompressedLz4Frame(bytes);
}

export function lz4CompressTask(bytes: Buffer): CompressionTask<Buffer> {
  return {
    now: () => lz4CompressFrame(bytes),
    start: (done) => {
      const compressed = loadNativeLz4()?.compressFrame(bytes) ?? Promise.resolve(uncompressedLz4Frame(bytes));
      compressed.then(
        (frame) => done(undefined, frame),
        (error: unknown) => done(asError(error), undefined),
      );
    },
  };
}

/**
 * Frees the memory of decompressed data at once. The garbage collector would do so much later, and new memory costs a
 * page fault for every 4 KiB. `inflated` must not be used afterwards.
 */
export function releaseDecompressed(inflated: Buffer): void {
  const { buffer } = inflated;
  // Small buffers share their memory with others.
  if ("transfer" in buffer && inflated.length > Buffer.poolSize) buffer.transfer(0);
}

/**
 * zlib returns its output in chunks. A single large one avoids concatenating them, and round trips to the thread pool.
 */
function inflateOptions(bytesMax: number, expectedBytes: number | undefined): ZlibOptions & ZstdOptions {
  const options: ZlibOptions & ZstdOptions = { maxOutputLength: Math.max(1, bytesMax) };
  if (expectedBytes !== undefined) {
    options.chunkSize = Math.max(chunkBytesMin, Math.min(expectedBytes, bytesMax) + 1);
  }
  return options;
}

function withinLimit(codec: string, content: Buffer, bytesMax: number): Buffer {
  if (content.length > bytesMax) throw decompressedSizeError(codec, bytesMax);
  return content;
}

function inflate(codec: string, bytesMax: number, call: () => Buffer): Buffer {
  try {
    return withinLimit(codec, call(), bytesMax);
  } catch (error) {
    throw inflateError(codec, bytesMax, error);
  }
}

type Done = (error: Error | undefined, result: Buffer | undefined) => void;

function finish(codec: string, bytesMax: number, error: unknown, inflated: () => Buffer, done: Done): void {
  let result: Buffer | undefined;
  let failure: ProtocolError | undefined;
  try {
    if (error !== null) throw error;
    result = inflate(codec, bytesMax, inflated);
  } catch (problem) {
    failure = inflateError(codec, bytesMax, problem);
  }
  done(failure, result);
}

function inflateError(codec: string, bytesMax: number, error: unknown): ProtocolError {
  if (error instanceof ProtocolError) return error;
  if (Error.isError(error) && "code" in error && error.code === "ERR_BUFFER_TOO_LARGE")
    return decompressedSizeError(codec, bytesMax);
  return malformedCompressedDataError(codec, Error.isError(error) ? error.message : String(error));
}

function callbackOf(done: Done): (error: Error | null, result: Buffer) => void {
  return (error, result) => (error === null ? done(undefined, result) : done(error, undefined));
}

function asError(error: unknown): Error {
  return Error.isError(error) ? error : new Error(String(error));
}
