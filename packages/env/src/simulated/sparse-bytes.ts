/**
 * The content of a simulated file. Pages that were never written read as zeros and need no memory, so an index
 * preallocated to 10 MB costs nothing.
 */
export const sparsePageSizeBytes = 4096;

export class SparseBytes {
  size = 0;
  readonly #pages = new Map<number, Buffer>();

  get pageCount(): number {
    return this.#pages.size;
  }

  write(bytes: Buffer, position: number): void {
    let done = 0;
    while (done < bytes.length) {
      const at = position + done;
      const number = Math.floor(at / sparsePageSizeBytes);
      let page = this.#pages.get(number);
      if (page === undefined) {
        page = Buffer.alloc(sparsePageSizeBytes);
        this.#pages.set(number, page);
      }
      done += bytes.copy(page, at % sparsePageSizeBytes, done);
    }
    if (bytes.length > 0) this.size = Math.max(this.size, position + bytes.length);
  }

  /** Fills `target` from `position` on. Returns the number of bytes read, which is smaller only at the end. */
  read(target: Buffer, position: number): number {
    const length = Math.max(0, Math.min(target.length, this.size - position));
    let done = 0;
    while (done < length) {
      const at = position + done;
      const from = at % sparsePageSizeBytes;
      const count = Math.min(sparsePageSizeBytes - from, length - done);
      const page = this.#pages.get(Math.floor(at / sparsePageSizeBytes));
      if (page === undefined) target.fill(0, done, done + count);
      else page.copy(target, done, from, from + count);
      done += count;
    }
    return length;
  }

  readWhole(): Buffer {
    const whole = Buffer.alloc(this.size);
    this.read(whole, 0);
    return whole;
  }

  /** Shortens the content, or extends it with zeros. */
  truncate(size: number): void {
    if (size < this.size) {
      const last = Math.floor(size / sparsePageSizeBytes);
      for (const number of this.#pages.keys()) if (number > last) this.#pages.delete(number);
      if (size % sparsePageSizeBytes === 0) this.#pages.delete(last);
      else this.#pages.get(last)?.fill(0, size % sparsePageSizeBytes);
    }
    this.size = size;
  }

  /** Returns how many of these bytes can be written with at most `pages` additional pages. */
  writableBytes(length: number, position: number, pages: number): number {
    let left = pages;
    for (
      let at = position;
      at < position + length;
      at = (Math.floor(at / sparsePageSizeBytes) + 1) * sparsePageSizeBytes
    ) {
      if (this.#pages.has(Math.floor(at / sparsePageSizeBytes))) continue;
      if (left-- === 0) return at - position;
    }
    return length;
  }

  copy(): SparseBytes {
    const copy = new SparseBytes();
    copy.size = this.size;
    for (const [number, page] of this.#pages) copy.#pages.set(number, Buffer.from(page));
    return copy;
  }
}
