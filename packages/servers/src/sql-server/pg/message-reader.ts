/** Reads the fields of a client's message. Each method throws `PgError` if the message is damaged. */
import { isUtf8 } from "node:buffer";
import { PgError } from "./pg-error.ts";

/** The first byte of each message of a client that has logged in. */
export const requestTypes = {
  bind: "B",
  close: "C",
  copyData: "d",
  copyDone: "c",
  copyFail: "f",
  describe: "D",
  execute: "E",
  flush: "H",
  parse: "P",
  query: "Q",
  sync: "S",
  terminate: "X",
} as const;

export class MessageReader {
  /** A letter; empty for the first messages of a connection. */
  readonly type: string;
  readonly sizeBytes: number;
  readonly #bytes: Buffer;
  readonly #end: number;
  #at: number;

  constructor(type: string, bytes: Buffer, start: number, end: number) {
    this.type = type;
    this.sizeBytes = end - start;
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
  }

  letter(): string {
    return String.fromCharCode(this.#bytes.readUInt8(this.#take(1)));
  }

  uint16(): number {
    return this.#bytes.readUInt16BE(this.#take(2));
  }

  int32(): number {
    return this.#bytes.readInt32BE(this.#take(4));
  }

  string(): string {
    // Most portals have the empty name.
    if (this.#bytes[this.#at] === 0) {
      this.#take(1);
      return "";
    }
    const end = this.#bytes.indexOf(0, this.#at);
    const start = this.#take(end === -1 ? -1 : end + 1 - this.#at);
    const text = this.#bytes.toString("utf8", start, end);
    if (text.includes("\ufffd") && !isUtf8(this.#bytes.subarray(start, end)))
      throw new PgError(
        "character_not_in_repertoire",
        "The text is not valid UTF-8, which is the only client_encoding.",
      );
    return text;
  }

  value(): Buffer | null {
    const sizeBytes = this.int32();
    return sizeBytes === -1 ? null : this.#bytes.subarray(this.#take(sizeBytes), this.#at);
  }

  rest(): Buffer {
    return this.#bytes.subarray(this.#take(this.#end - this.#at), this.#end);
  }

  list<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    for (let left = this.uint16(); left > 0; left--) items.push(read());
    return items;
  }

  end(): void {
    if (this.#at !== this.#end) throw new PgError("protocol_violation", "The message is longer than its fields.");
  }

  #take(sizeBytes: number): number {
    if (sizeBytes < 0 || this.#at + sizeBytes > this.#end)
      throw new PgError("protocol_violation", "The message ends within a field.");
    this.#at += sizeBytes;
    return this.#at - sizeBytes;
  }
}
