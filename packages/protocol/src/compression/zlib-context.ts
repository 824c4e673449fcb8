/**
 * A context of `node:zlib` that decodes many batches into the same memory. The public functions create a context for
 * each call, which takes longer than decoding a small batch.
 *
 * This needs undocumented properties of the stream, so they are probed first. Invariant: whatever is unusual is left to
 * the public functions, which therefore determine all errors of malformed data.
 */
import { reusedMemoryBytes } from "./workspace.ts";

interface ZlibStream {
  readonly _handle: {
    writeSync(flush: number, from: Buffer, at: number, length: number, to: Buffer, toAt: number, room: number): void;
    reset(): void;
    onerror: () => void;
  };
  /** The bytes that the last write left over: of the output, and of the input. */
  readonly _writeState: Uint32Array;
  close(): void;
}

interface ZlibCodec {
  createStream(): unknown;
  /** Three letters "a", compressed, in hex. */
  readonly probe: string;
  readonly finishFlush: number;
  /** zstd is ready for the next frame by itself, and its reset would create a new context. */
  readonly needsReset: boolean;
}

let output: Buffer | undefined;

export class ReusedZlibContext {
  readonly #codec: ZlibCodec;
  #stream: ZlibStream | undefined;
  #hasFailed = false;
  #isSupported: boolean | undefined;

  constructor(codec: ZlibCodec) {
    this.#codec = codec;
  }

  /**
   * Returns the content, which is valid until the next call of any context, and is cut one byte after `bytesMax`.
   * Returns undefined if the public function must decide.
   */
  decode(input: Buffer, bytesMax: number): Buffer | undefined {
    this.#isSupported ??= this.#probe();
    return this.#isSupported ? this.#decode(input, bytesMax) : undefined;
  }

  #probe(): boolean {
    const sample = Buffer.from(this.#codec.probe, "hex");
    const decodesSample = (): boolean => this.#decode(sample, 3)?.toString() === "aaa";
    try {
      if (!decodesSample() || !decodesSample()) return false;
      // This makes the type of the first block invalid, in both formats.
      this.#decode(sample.fill(0xff, 6), 3);
      return this.#hasFailed;
    } catch {
      return false;
    }
  }

  #decode(input: Buffer, bytesMax: number): Buffer | undefined {
    output ??= Buffer.allocUnsafeSlow(reusedMemoryBytes);
    this.#stream ??= this.#open();
    const { _handle: handle, _writeState: left } = this.#stream;
    const room = Math.min(bytesMax + 1, output.length);
    handle.writeSync(this.#codec.finishFlush, input, 0, input.length, output, 0, room);
    const length = this.#hasFailed ? -1 : room - (left[0] as number);
    const isComplete = length >= 0 && length < room && left[1] === 0;
    if (!isComplete) {
      this.#stream.close();
      this.#stream = undefined;
    } else if (this.#codec.needsReset) {
      handle.reset();
    }
    return isComplete || length > bytesMax ? output.subarray(0, length) : undefined;
  }

  #open(): ZlibStream {
    const stream = this.#codec.createStream() as ZlibStream;
    this.#hasFailed = false;
    stream._handle.onerror = () => {
      this.#hasFailed = true;
    };
    return stream;
  }
}
