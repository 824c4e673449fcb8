/**
 * One allocation from which large buffers of any size are taken. V8 starts a full garbage collection for each 64 MiB of
 * new buffers, and size classes would replace theirs whenever the requests of a bulk load change their size.
 *
 * The memory is allocated at its first use. Only pages that were written use physical memory, so the lowest free range
 * is taken.
 *
 * Invariant: the ranges in use are sorted, and do not overlap.
 */
import assert from "node:assert";

/** Buffers begin at multiples of this, because the kernel copies aligned memory faster. */
const alignmentBytes = 4096;

export class BufferRegion {
  /** The end of the highest range that was ever used. */
  touchedBytes = 0;
  readonly #sizeInBytes: number;
  #memory: ArrayBufferLike | undefined;
  readonly #used: Buffer[] = [];

  constructor(sizeInBytes: number) {
    this.#sizeInBytes = sizeInBytes;
  }

  /** Returns undefined if no free range is long enough. */
  take(length: number): Buffer | undefined {
    let start = 0;
    let index = 0;
    for (const next of this.#used) {
      if (start + length <= next.byteOffset) break;
      start = next.byteOffset + Math.ceil(next.length / alignmentBytes) * alignmentBytes;
      index++;
    }
    if (start + length > this.#sizeInBytes) return undefined;
    this.#memory ??= Buffer.allocUnsafeSlow(this.#sizeInBytes).buffer;
    const bytes = Buffer.from(this.#memory, start, length);
    this.#used.splice(index, 0, bytes);
    this.touchedBytes = Math.max(this.touchedBytes, start + length);
    return bytes;
  }

  release(bytes: Buffer): void {
    const index = this.#used.indexOf(bytes);
    assert(index >= 0, "the buffer is not in use");
    this.#used.splice(index, 1);
  }
}
