/**
 * Collects the bytes of one item after another, such as encoded rows. The finished items are slices of a shared buffer.
 * A full buffer is replaced and not overwritten, so the slices stay valid.
 */

/** Shorter texts are copied character by character, because a call of Buffer costs more. */
const copiedLengthMax = 24;
const noBytes = new DataView(new ArrayBuffer(0));

export class ByteWriter {
  /** After `reserve`, callers may write to `buffer` or `view` at `end`. */
  buffer: Buffer = Buffer.alloc(0);
  view: DataView = noBytes;
  end = 0;
  #start = 0;
  readonly #bufferBytes: number;

  constructor(bufferBytes: number = 64 * 1024) {
    this.#bufferBytes = bufferBytes;
  }

  /** The bytes of the current item. */
  get length(): number {
    return this.end - this.#start;
  }

  /** Ends the current item. */
  take(): Buffer {
    const item = this.buffer.subarray(this.#start, this.end);
    this.#start = this.end;
    return item;
  }

  /** Ends the current item, and reuses its memory. */
  takeLatin1(): string {
    const text = this.buffer.latin1Slice(this.#start, this.end);
    this.truncate(0);
    return text;
  }

  truncate(length: number): void {
    this.end = this.#start + length;
  }

  /** Makes room for `length` more bytes. */
  reserve(length: number): void {
    if (this.end + length > this.buffer.length) this.#grow(length);
  }

  #grow(length: number): void {
    const next = Buffer.allocUnsafeSlow(Math.max(this.#bufferBytes, 2 * this.length + length));
    this.end = this.buffer.copy(next, 0, this.#start, this.end);
    this.buffer = next;
    this.view = new DataView(next.buffer, next.byteOffset, next.length);
    this.#start = 0;
  }

  byte(byte: number): void {
    this.reserve(1);
    this.buffer[this.end++] = byte;
  }

  /** An unsigned varint of up to 32 bits. */
  count(count: number): void {
    this.reserve(5);
    for (; count > 127; count >>>= 7) this.buffer[this.end++] = (count & 127) | 128;
    this.buffer[this.end++] = count;
  }

  bytes(bytes: Uint8Array): void {
    const { length } = bytes;
    this.reserve(length);
    const { buffer, end } = this;
    if (length > copiedLengthMax) buffer.set(bytes, end);
    else for (let index = 0; index < length; index++) buffer[end + index] = bytes[index] as number;
    this.end += length;
  }

  latin1(text: string): void {
    this.reserve(text.length);
    const { buffer, end } = this;
    if (text.length > copiedLengthMax) buffer.latin1Write(text, end, text.length);
    else for (let index = 0; index < text.length; index++) buffer[end + index] = text.charCodeAt(index);
    this.end += text.length;
  }

  /** Returns the number of bytes, which is the text's length only for ASCII. */
  utf8(text: string): number {
    const { length } = text;
    this.reserve(3 * length);
    const { buffer, end } = this;
    let bits = length > copiedLengthMax ? 128 : 0;
    for (let index = 0; index < length && bits < 128; index++) {
      bits = text.charCodeAt(index);
      buffer[end + index] = bits;
    }
    const written = bits < 128 ? length : buffer.utf8Write(text, end, 3 * length);
    this.end += written;
    return written;
  }
}

declare global {
  /** Node, Bun and Deno have these methods, which `toString` and `write` call after their checks. */
  interface Buffer {
    latin1Slice(start: number, end: number): string;
    utf8Slice(start: number, end: number): string;
    latin1Write(text: string, offset: number, length: number): number;
    utf8Write(text: string, offset: number, length: number): number;
  }
}
