/**
 * Reads the operation from the *tail* of a change event in Debezium's JSON, and checks that the tail is valid. The tail
 * is what follows the rows: `,"source":{…},"op":"u","ts_ms":1700000000000}`. It has most of the event's bytes, and
 * usually differs from the previous tail only in some digits and the operation. Comparing it with the previous tail is
 * several times as fast as parsing it.
 */
import type { ChangeOperation } from "@samsa/values";
import { isDigit, type JsonCursor } from "../json-cursor.ts";

const plain = String.raw`[ !#-[\]-~]*`;
const integer = String.raw`-?(?:0|[1-9]\d*)`;
const member = String.raw`"\w+":(?:"${plain}(?:\\"${plain})*"|${integer}|null|true|false)`;
const object = String.raw`\{${member}(?:,${member})*\}`;
/**
 * The pattern treats all digits alike, except a leading zero. So a tail stays valid when other digits replace its own.
 */
const usualTail = new RegExp(
  String.raw`^,"source":${object}(?:,"transaction":(?:null|${object}))?,"op":"[rcud]"(?:,"ts_[mun]s":${integer})*\}$`,
);
const beforeOperation = '"op":"';
const tailBytesMax = 16 * 1024;
const zero = 0x30;

export class EnvelopeTail {
  /** The last valid tail. */
  #known = new DataView(new ArrayBuffer(0));
  #length = -1;
  #operationAt = 0;

  /** Returns undefined unless the rest of the JSON is a usual tail. */
  readOperation(cursor: JsonCursor): ChangeOperation | undefined {
    if (!this.#isLikeKnown(cursor) && !this.#parse(cursor)) return undefined;
    const op = String.fromCharCode(cursor.view.getUint8(cursor.at + this.#operationAt));
    return op === "r" || op === "c" || op === "u" || op === "d" ? op : undefined;
  }

  #isLikeKnown({ view, at: start, end }: JsonCursor): boolean {
    const known = this.#known;
    const length = end - start;
    if (length !== this.#length) return false;
    for (let next = 0; next < length; next += 8) {
      const word = Math.min(next, length - 8);
      // Printable ASCII is neither NaN nor zero as a double, so equal doubles have equal bytes.
      if (view.getFloat64(start + word, true) === known.getFloat64(word, true)) continue;
      for (let at = word; at < word + 8; at++) {
        const byte = view.getUint8(start + at);
        if (byte === known.getUint8(at) || at === this.#operationAt) continue;
        if (!isDigit(byte) || !isDigit(known.getUint8(at))) return false;
        if (byte === zero && !isDigit(known.getUint8(at - 1))) return false;
        known.setUint8(at, byte);
      }
    }
    return true;
  }

  #parse({ bytes, at, end }: JsonCursor): boolean {
    const text = end - at > tailBytesMax ? "" : bytes.toString("latin1", at, end);
    // MongoDB's documents have rules of their own.
    if (!usualTail.test(text) || text.includes('"connector":"mongodb"')) return false;
    if (text.length > this.#known.byteLength) this.#known = new DataView(new ArrayBuffer(text.length));
    this.#length = bytes.copy(new Uint8Array(this.#known.buffer), 0, at, end);
    this.#operationAt = text.lastIndexOf(beforeOperation) + beforeOperation.length;
    return true;
  }
}
