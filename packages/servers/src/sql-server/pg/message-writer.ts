/** Collects messages for one write. A message that is begun and not ended is dropped. */

/** The first byte of each message of a server. */
export const responseTypes = {
  authentication: "R",
  backendKeyData: "K",
  bindComplete: "2",
  closeComplete: "3",
  commandComplete: "C",
  copyData: "d",
  copyDone: "c",
  copyIn: "G",
  copyOut: "H",
  dataRow: "D",
  emptyQuery: "I",
  error: "E",
  negotiateProtocolVersion: "v",
  noData: "n",
  notice: "N",
  parameterDescription: "t",
  parameterStatus: "S",
  parseComplete: "1",
  portalSuspended: "s",
  readyForQuery: "Z",
  rowDescription: "T",
} as const;

const slabBytes = 16 * 1024;
/** Up to this length, a loop copies ASCII faster than a call of the encoder. */
const shortTextLength = 40;
const noBytes: Buffer = Buffer.alloc(0);
const noView: DataView = new DataView(new ArrayBuffer(0));

/** Invariant: `#start` ≤ `#end` ≤ `#at`. Bytes before `#start` belong to the socket, and whole messages end at `#end`. */
export class MessageWriter {
  #bytes: Buffer = noBytes;
  /** Unlike the methods of `Buffer`, it is compiled to single instructions. */
  #view: DataView = noView;
  #start = 0;
  #end = 0;
  #at = 0;

  get sizeBytes(): number {
    return this.#end - this.#start;
  }

  begin(type: string): this {
    this.#at = this.#end;
    return this.letter(type).int32(0);
  }

  end(): void {
    this.#view.setInt32(this.#end + 1, this.#at - this.#end - 1);
    this.#end = this.#at;
  }

  letter(letter: string): this {
    this.#reserve(1);
    this.#bytes[this.#at++] = letter.charCodeAt(0);
    return this;
  }

  int16(value: number): this {
    this.#reserve(2);
    this.#view.setUint16(this.#at, value);
    this.#at += 2;
    return this;
  }

  int32(value: number): this {
    this.#reserve(4);
    this.#view.setInt32(this.#at, value);
    this.#at += 4;
    return this;
  }

  /** A zero ends the string, so the text must not have one. */
  string(text: string): this {
    this.#text(text.includes("\0") ? text.replaceAll("\0", " ") : text);
    return this.letter("\0");
  }

  value(value: string | Uint8Array | null): this {
    if (value === null) return this.int32(-1);
    this.int32(value.length);
    if (typeof value === "string") {
      const sizeBytes = this.#text(value);
      if (sizeBytes !== value.length) this.#view.setInt32(this.#at - sizeBytes - 4, sizeBytes);
    } else this.data(value);
    return this;
  }

  /** Like `value` for the text of an integer. */
  digits(integer: number): this {
    if (!(integer >= 0 && integer === (integer | 0))) return this.value(String(integer));
    let length = 1;
    for (let power = 10; power <= integer; power *= 10) length++;
    this.int32(length).#reserve(length);
    for (let at = this.#at + length - 1, rest = integer; at >= this.#at; at--, rest = (rest / 10) | 0)
      this.#bytes[at] = 0x30 + (rest % 10);
    this.#at += length;
    return this;
  }

  /** Without a length or a zero at the end. */
  data(value: string | Uint8Array): this {
    if (typeof value === "string") this.#text(value);
    else {
      this.#reserve(value.length);
      this.#bytes.set(value, this.#at);
      this.#at += value.length;
    }
    return this;
  }

  take(): Buffer {
    const taken = this.#bytes.subarray(this.#start, this.#end);
    // An idle connection must not keep the buffer of a large result.
    if (this.#bytes.length > slabBytes) [this.#bytes, this.#view, this.#end] = [noBytes, noView, 0];
    this.#start = this.#end;
    this.#at = this.#end;
    return taken;
  }

  /** Returns the number of bytes. */
  #text(text: string): number {
    const isShort = text.length <= shortTextLength;
    this.#reserve(isShort ? text.length * 3 : Buffer.byteLength(text));
    const bytes = this.#bytes;
    let size = 0;
    for (; isShort && size < text.length && text.charCodeAt(size) < 0x80; size++)
      bytes[this.#at + size] = text.charCodeAt(size);
    if (size < text.length) size = bytes.write(text, this.#at);
    this.#at += size;
    return size;
  }

  #reserve(sizeBytes: number): void {
    if (this.#at + sizeBytes <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(slabBytes, (this.#at - this.#start) * 2 + sizeBytes));
    this.#at = this.#bytes.copy(larger, 0, this.#start, this.#at);
    this.#end -= this.#start;
    this.#start = 0;
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer, larger.byteOffset, larger.length);
  }
}
