/**
 * Receives all decoded values in a fixed order, so that no library can decode lazily or omit any.
 *
 * Invariant: while collecting, equal contents give equal lists, however a library represents them (bigint or string for
 * 64-bit integers, buffers or strings for names), so that the lists can be compared. While measuring, each value is
 * only touched as cheaply as possible (a 32-bit sum), so that the libraries' own time dominates.
 */
export class DecodedValueSink {
  readonly collected: string[] | undefined;
  touched = 0;
  #last: unknown;

  constructor(collect: boolean) {
    this.collected = collect ? [] : undefined;
  }

  number(value: number): void {
    if (this.collected === undefined) this.touched = (this.touched + value) | 0;
    else this.collected.push(String(value));
  }

  bool(value: boolean): void {
    this.number(value ? 1 : 0);
  }

  /** A 64-bit integer in the representation of the library. */
  int64(value: number | bigint | string): void {
    if (this.collected === undefined) this.#last = value;
    else this.collected.push(String(value));
  }

  text(value: string | null): void {
    if (this.collected === undefined) this.touched = (this.touched + (value === null ? 0 : value.length)) | 0;
    else this.collected.push(String(value));
  }

  buffer(bytes: Buffer | null | undefined): void {
    if (bytes === null || bytes === undefined) this.bytes(empty, 0, -1);
    else this.bytes(bytes, 0, bytes.length);
  }

  /** A part of a buffer; null if the length is -1. */
  bytes(buffer: Buffer, start: number, length: number): void {
    if (this.collected !== undefined) {
      this.collected.push(length < 0 ? "null" : buffer.toString("latin1", start, start + length));
    } else if (length > 0) {
      const ends = (buffer[start] as number) + (buffer[start + length - 1] as number);
      this.touched = (this.touched + length + ends) | 0;
    }
  }

  /** Prevents the optimizer from removing the values. */
  get last(): unknown {
    return this.#last;
  }
}

const empty = Buffer.alloc(0);
