/**
 * Splits a byte stream into frames (int32 length, then that many bytes) with as little copying as possible.
 *
 * Data is read into a scratch buffer shared by all connections until a frame's length is known; the rest is read
 * directly into the frame's own pooled buffer. After a large frame only a small part of the scratch is used, because
 * the next frame is probably large, too, and data in the scratch must be copied. A frame above `preallocatedFrameBytesMax` gets
 * its memory in doubling steps as its bytes arrive, so that four bytes announcing a hundred megabytes do not allocate
 * them.
 *
 * With `limit`, a frame gets even less memory at once.
 *
 * Invariants: nothing stays in the scratch after `received`; the receiver owns one reference to each frame; after
 * `ignore`, `stop` or an invalid length no further frame is delivered; a buffer returned by `buffer()` is released only
 * by `stop`, when the connection can no longer write to it.
 */
import type { BufferPool, SharedBuffer } from "@samsa/env";
import { copyBytes } from "@samsa/protocol";
import { describeInvalidFrameLength } from "./refused-length.ts";

const scratchBytes = 64 * 1024;
const shortScratchBytes = 512;
/** Frames of at least this size count as large. */
const largeFrameBytes = 16 * 1024;
const lengthBytes = 4;
/** Up to this size, a frame's memory is allocated when its length is known. */
export const preallocatedFrameBytesMax = 2 * 1024 * 1024;

/** The buffer that any number of connections share for their reads. */
export interface SharedReadBuffer {
  readonly whole: Buffer;
  readonly short: Buffer;
}

export function createSharedReadBuffer(): SharedReadBuffer {
  const whole = Buffer.allocUnsafeSlow(scratchBytes);
  return { whole, short: whole.subarray(0, shortScratchBytes) };
}

/** Stricter limits than the reader's own. */
export interface FrameLimits {
  readonly bytesMax: number;
  /** The memory that is allocated when a frame's length is known; the rest follows as its bytes arrive. */
  readonly bytesAtOnce: number;
  /** The name of the setting for `bytesMax`. */
  readonly setting: string;
}

export interface FrameReaderOptions {
  readonly pool: BufferPool;
  readonly scratch: SharedReadBuffer;
  /** A frame with a larger or negative length ends the stream. */
  readonly frameBytesMax: number;
  /** Replaces `preallocatedFrameBytesMax`. */
  readonly preallocatedBytesMax?: number;
}

export interface FrameReceiver {
  /** A whole frame without its length. The receiver owns one reference. */
  frame(frame: SharedBuffer): void;
  /**
   * A frame that gets its memory in steps is about to need `heldBytes`; `head` contains its first bytes. Called before
   * each step. Returns a reason to refuse the frame, or undefined.
   */
  growing(head: Buffer, frameBytes: number, heldBytes: number): string | undefined;
  /** The stream is invalid or was refused; `reason` completes "closed because of …". */
  refused(reason: string): void;
}

export class FrameReader {
  readonly #options: FrameReaderOptions;
  readonly #receiver: FrameReceiver;
  readonly #length = Buffer.alloc(lengthBytes);
  #lengthFilled = 0;
  #partial: SharedBuffer | undefined;
  #partialFilled = 0;
  /** The full size of the partial frame. */
  #frameBytes = 0;
  /** A sender of large frames skips the small steps, each of which copies the frame. */
  #largestFrameBytes = 0;
  #expectLarge = false;
  #target: Buffer;
  #stopped = false;
  #limits: FrameLimits | undefined;

  constructor(options: FrameReaderOptions, receiver: FrameReceiver) {
    this.#options = options;
    this.#receiver = receiver;
    this.#target = options.scratch.whole;
  }

  /** Sets the limits for frames that start from now on; undefined restores the reader's own. */
  limit(limits: FrameLimits | undefined): void {
    this.#limits = limits;
  }

  /** Whether a part of a frame has arrived. */
  get hasPartialFrame(): boolean {
    return this.#partial !== undefined;
  }

  buffer(): Buffer {
    const { scratch } = this.#options;
    if (this.#partial !== undefined) this.#target = this.#partial.bytes.subarray(this.#partialFilled);
    else this.#target = this.#expectLarge ? scratch.short : scratch.whole;
    return this.#target;
  }

  received(count: number): void {
    if (this.#stopped) return;
    if (this.#partial === undefined) {
      this.#cut(this.#target, count);
      return;
    }
    this.#partialFilled += count;
    if (this.#partialFilled < this.#partial.bytes.length) return;
    if (this.#partialFilled < this.#frameBytes) {
      this.#grow(this.#partial);
      return;
    }
    this.#largestFrameBytes = Math.max(this.#largestFrameBytes, this.#frameBytes);
    this.#handOver(this.#partial);
  }

  /** Discards all further data. Keeps the current buffer, because the connection may still write to it. */
  ignore(): void {
    this.#stopped = true;
  }

  /** Called when the connection is closed, or to end reading from within `received`. Idempotent. */
  stop(): void {
    this.#stopped = true;
    this.#partial?.release();
    this.#partial = undefined;
  }

  #cut(bytes: Buffer, end: number): void {
    let at = 0;
    while (at < end && !this.#stopped) {
      // Usually the length arrives in one piece.
      if (this.#lengthFilled === 0 && end - at >= lengthBytes) {
        at = this.#takeFrame(bytes.readInt32BE(at), bytes, at + lengthBytes, end);
        continue;
      }
      const taken = this.#takeLength(bytes, at, end);
      if (taken < 0) return;
      at = this.#takeFrame(this.#length.readInt32BE(0), bytes, at + taken, end);
    }
  }

  /** Returns how many bytes completed the length of the next frame; -1 if it is still incomplete. */
  #takeLength(bytes: Buffer, at: number, end: number): number {
    const missing = lengthBytes - this.#lengthFilled;
    const count = Math.min(missing, end - at);
    bytes.copy(this.#length, this.#lengthFilled, at, at + count);
    this.#lengthFilled += count;
    return count === missing ? count : -1;
  }

  /** Starts a frame with the bytes that are available. Returns the position after them. */
  #takeFrame(frameBytes: number, bytes: Buffer, at: number, end: number): number {
    const limits = this.#limits;
    const bytesMax = limits?.bytesMax ?? this.#options.frameBytesMax;
    if (frameBytes < 0 || frameBytes > bytesMax) {
      this.ignore();
      this.#receiver.refused(describeInvalidFrameLength(frameBytes, bytesMax, limits?.setting));
      return end;
    }
    const count = Math.min(frameBytes, end - at);
    const bytesAtOnce = limits?.bytesAtOnce ?? this.#options.preallocatedBytesMax ?? preallocatedFrameBytesMax;
    // At least twice the available bytes, so that there is room for more.
    const frame = this.#options.pool.take(Math.min(frameBytes, Math.max(bytesAtOnce, 2 * count)));
    copyBytes(bytes, at, at + count, frame.bytes, 0);
    this.#expectLarge = frameBytes >= largeFrameBytes;
    if (count === frameBytes) this.#handOver(frame);
    else {
      this.#partial = frame;
      this.#partialFilled = count;
      this.#frameBytes = frameBytes;
    }
    return at + count;
  }

  #grow(partial: SharedBuffer): void {
    const heldBytes = Math.min(this.#frameBytes, 2 * Math.max(partial.bytes.length, this.#largestFrameBytes));
    const refusal = this.#receiver.growing(partial.bytes, this.#frameBytes, heldBytes);
    if (this.#stopped) return;
    if (refusal !== undefined) {
      this.ignore();
      this.#receiver.refused(refusal);
      return;
    }
    const grown = this.#options.pool.take(heldBytes);
    partial.bytes.copy(grown.bytes);
    partial.release();
    this.#partial = grown;
  }

  #handOver(frame: SharedBuffer): void {
    this.#partial = undefined;
    this.#partialFilled = 0;
    this.#lengthFilled = 0;
    this.#receiver.frame(frame);
  }
}
