/**
 * Memory for encoded values. Each part is used only once, and a full slab is left to its values, so that a value stays
 * valid as long as it is referenced.
 */

const slabBytes = 64 * 1024;

export class SlabAllocator {
  #bytes: Buffer = Buffer.alloc(0);
  #at = 0;

  /**
   * `write` writes a value at a position and returns its end. If there is not enough space, it returns the number of
   * missing bytes as a negative number. That may be too few: Avro's size is unknown while not even its prefix fits.
   */
  write(write: (bytes: Buffer, at: number) => number): Buffer {
    let end = write(this.#bytes, this.#at);
    while (end < 0) {
      const needed = this.#bytes.length - this.#at - end;
      this.#bytes = Buffer.allocUnsafeSlow(Math.max(slabBytes, needed));
      this.#at = 0;
      end = write(this.#bytes, 0);
    }
    const written = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return written;
  }
}
