/**
 * An append-only log of serialized rows in memory. Rows are never changed in place, so views into it stay valid.
 *
 * The rows are copied into the log's own memory. A key or value is often a view that would keep a much larger buffer
 * alive.
 */
import type { ValueAndTimestamp } from "../stores/key-value-store.ts";

/** Each page is twice as large as the previous one, up to a maximum. A larger row has its own page. */
const pageBytesMin = 1 << 12;
const pageBytesMax = 1 << 20;
/**
 * The size of the lengths of key and value. The length of the value is -1 for a deletion. Rows are aligned to four
 * bytes.
 */
const headerBytes = 8;
const timeBytes = 8;
const deleted = -1;

interface Page {
  readonly bytes: Buffer;
  /** A view of the same memory, because reading lengths from it is much faster. */
  readonly numbers: Int32Array;
}

export class InMemoryRowLog {
  readonly #pages: Page[] = [];
  #page: Page = newPage(0);
  #pageEnd = 0;
  /** The allocated memory in bytes. */
  bytes = 0;

  /** Appends a row and returns its position, which is higher than those of earlier rows. Null is a deletion. */
  append(key: Buffer, row: ValueAndTimestamp<Buffer> | null): number {
    const rowBytes = headerBytes + key.length + (row === null ? 0 : timeBytes + row.value.length);
    if (this.#pageEnd + rowBytes > this.#page.bytes.length) this.#addPage(rowBytes);
    const { bytes, numbers } = this.#page;
    const start = this.#pageEnd;
    const keyEnd = start + headerBytes + key.length;
    numbers[start / 4] = key.length;
    numbers[start / 4 + 1] = row === null ? deleted : row.value.length;
    bytes.set(key, start + headerBytes);
    if (row !== null) bytes.set(row.value, bytes.writeDoubleLE(row.timestamp, keyEnd));
    this.#pageEnd = (start + rowBytes + 3) & ~3;
    return (this.#pages.length - 1) * pageBytesMax + start;
  }

  /** An upper limit for existing positions: the next row is at this position or later. */
  get end(): number {
    return (this.#pages.length - 1) * pageBytesMax + this.#pageEnd;
  }

  hasKeyAt(position: number, key: Buffer): boolean {
    const { bytes, numbers } = this.#pageOf(position);
    const start = position % pageBytesMax;
    if (numbers[start / 4] !== key.length) return false;
    const keyStart = start + headerBytes;
    for (let at = 0; at < key.length; at++) if (bytes[keyStart + at] !== key[at]) return false;
    return true;
  }

  isDeletionAt(position: number): boolean {
    return this.#pageOf(position).numbers[(position % pageBytesMax) / 4 + 1] === deleted;
  }

  keyAt(position: number): Buffer {
    const { bytes, numbers } = this.#pageOf(position);
    const start = position % pageBytesMax;
    const keyStart = start + headerBytes;
    return bytes.subarray(keyStart, keyStart + (numbers[start / 4] as number));
  }

  rowAt(position: number): ValueAndTimestamp<Buffer> | null {
    const { bytes, numbers } = this.#pageOf(position);
    const start = position % pageBytesMax;
    const valueBytes = numbers[start / 4 + 1] as number;
    if (valueBytes === deleted) return null;
    const keyEnd = start + headerBytes + (numbers[start / 4] as number);
    const valueStart = keyEnd + timeBytes;
    return { value: bytes.subarray(valueStart, valueStart + valueBytes), timestamp: bytes.readDoubleLE(keyEnd) };
  }

  /** Returns the timestamp followed by the value; null for a deletion. */
  timeAndValueAt(position: number): Buffer | null {
    const { bytes, numbers } = this.#pageOf(position);
    const start = position % pageBytesMax;
    const valueBytes = numbers[start / 4 + 1] as number;
    if (valueBytes === deleted) return null;
    const keyEnd = start + headerBytes + (numbers[start / 4] as number);
    return bytes.subarray(keyEnd, keyEnd + timeBytes + valueBytes);
  }

  #pageOf(position: number): Page {
    return this.#pages[Math.trunc(position / pageBytesMax)] as Page;
  }

  #addPage(rowBytes: number): void {
    const next = Math.min(pageBytesMax, Math.max(pageBytesMin, 2 * this.#page.bytes.length));
    this.#page = newPage(Math.max(next, rowBytes));
    this.#pages.push(this.#page);
    this.#pageEnd = 0;
    this.bytes += this.#page.bytes.length;
  }
}

function newPage(size: number): Page {
  const bytes = Buffer.allocUnsafeSlow((size + 3) & ~3);
  return { bytes, numbers: new Int32Array(bytes.buffer) };
}
