/** A temporary file of a bulk load, in memory. */

import assert from "node:assert";
import type { TemporaryFile } from "@samsa/streams/internals";

export class MemoryFile implements TemporaryFile {
  size = 0;
  isClosed = false;
  /** The memory of all buffers that it has filled. */
  readonly readInto: Set<ArrayBufferLike> = new Set();
  readonly #parts = new Map<number, Buffer>();

  append(parts: readonly Buffer[]): void {
    const bytes = Buffer.concat(parts);
    this.#parts.set(this.size, bytes);
    this.size += bytes.length;
  }

  read(bytes: Buffer, position: number): void {
    assert(!this.isClosed);
    assert.equal(this.#parts.get(position)?.copy(bytes), bytes.length);
    this.readInto.add(bytes.buffer);
  }

  close(): void {
    this.isClosed = true;
  }
}
