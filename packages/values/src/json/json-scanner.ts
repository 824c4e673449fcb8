/**
 * Reads JSON from its bytes, one token at a time, so that a reader can skip what it does not need.
 *
 * Invariant: it accepts exactly the texts that `JSON.parse` accepts, up to `nestingMax`. All methods throw SyntaxError.
 */
import { roundTripsAsDouble } from "../scalars/floats.ts";
import { setOwnField, toRawJsonNumber } from "./exact-number.ts";

/**
 * `bigint`: integers beyond 2^53 become bigints, and other numbers doubles. `exact`: a number whose text JavaScript
 * would print differently becomes a RawJsonNumber. `text`: all numbers do. `lossless`: like `bigint`, but a number that
 * a double would round becomes a RawJsonNumber. `double`: all numbers become doubles.
 */
export type JsonNumberMode = "bigint" | "exact" | "text" | "lossless" | "double";

export type JsonKind = "object" | "array" | "string" | "number" | "boolean" | "null";

/** The call stack is the real limit. Schemas have at most 500 levels. */
const nestingMax = 1_000;

const quote = 0x22;
const plus = 0x2b;
const comma = 0x2c;
const minus = 0x2d;
const point = 0x2e;
const zero = 0x30;
const colon = 0x3a;
const backslash = 0x5c;
const openBracket = 0x5b;
const closeBracket = 0x5d;
const openBrace = 0x7b;
const closeBrace = 0x7d;
/** Stands for the end of the text. */
const none = -1;
/** The longest safe integers, such as times in microseconds. */
const safeDigits = 16;

const shortEscapes: readonly number[] = [...'"\\/bfnrt'].map((letter) => letter.charCodeAt(0));

const isDigit = (byte: number): boolean => byte >= zero && byte <= zero + 9;

/** Records repeat their names and short values. Creating a string, and interning it as a name, costs more than finding it. */
const recentStrings = new Array<string>(4096).fill("");
const recentLengthMax = { name: 64, value: 12 };

function recentString(ascii: Buffer, start: number, end: number, slot: number): string {
  const known = recentStrings[slot] as string;
  let isSame = known.length === end - start;
  for (let at = start; isSame && at < end; at++) isSame = known.charCodeAt(at - start) === ascii[at];
  if (!isSame) recentStrings[slot] = ascii.toString("latin1", start, end);
  return recentStrings[slot] as string;
}

export class JsonScanner {
  bytes: Buffer = Buffer.alloc(0);
  /** The index of the next byte. */
  at = 0;
  #end = 0;
  /** Whether the last string had an escape, and whether it had bytes outside ASCII. */
  hasEscapes = false;
  isAscii = true;
  /** Whether the last number had neither a fraction nor an exponent. */
  isInteger = true;

  reset(bytes: Buffer, start = 0, end: number = bytes.length): this {
    this.bytes = bytes;
    this.at = start;
    this.#end = end;
    return this;
  }

  /** Skips white space, so `at` is the start of the value afterwards. */
  nextKind(): JsonKind {
    const byte = this.#peek();
    if (byte === quote) return "string";
    if (byte === minus || isDigit(byte)) return "number";
    if (byte === openBrace) return "object";
    if (byte === openBracket) return "array";
    if (byte === 0x6e) return "null";
    if (byte === 0x74 || byte === 0x66) return "boolean";
    throw this.#error("a value");
  }

  /** Throws if anything but white space follows. */
  finish(): void {
    if (this.#peek() !== none) throw this.#error("the end of the text");
  }

  /** For `for (let more = enterObject(); more; more = nextMember())`. */
  enterObject(): boolean {
    this.#expect(openBrace);
    return !this.#skip(closeBrace);
  }

  nextMember(): boolean {
    if (this.#skip(comma)) return true;
    this.#expect(closeBrace);
    return false;
  }

  enterArray(): boolean {
    this.#expect(openBracket);
    return !this.#skip(closeBracket);
  }

  nextItem(): boolean {
    if (this.#skip(comma)) return true;
    this.#expect(closeBracket);
    return false;
  }

  /** Reads a member's name and its colon. */
  readName(): string {
    const name = this.#readRecentString(recentLengthMax.name);
    this.#expect(colon);
    return name;
  }

  /** Skips the name and its colon if the name is next. `quoted` is the name as JSON, with its quotes. */
  skipName(quoted: Uint8Array): boolean {
    this.#peek();
    const { bytes, at } = this;
    if (at + quoted.length > this.#end) return false;
    for (let index = 0; index < quoted.length; index++) if (bytes[at + index] !== quoted[index]) return false;
    this.at += quoted.length;
    this.#expect(colon);
    return true;
  }

  readString(): string {
    this.#peek();
    const start = this.at;
    this.skipString();
    if (this.hasEscapes) return JSON.parse(this.textFrom(start));
    return this.isAscii ? this.bytes.toString("latin1", start + 1, this.at - 1) : this.textFrom(start).slice(1, -1);
  }

  /** Sets `hasEscapes` and `isAscii`. It does not validate UTF-8. */
  skipString(): void {
    this.#expect(quote);
    const { bytes } = this;
    const end = this.#end;
    let bits = 0;
    this.hasEscapes = false;
    for (let at = this.at; at < end; at++) {
      const byte = bytes[at] ?? 0;
      if (byte === quote) {
        this.at = at + 1;
        this.isAscii = bits < 0x80;
        return;
      }
      if (byte === backslash) at = this.#lastOfEscape(at);
      else if (byte < 0x20) throw this.#error("an escape for a control character", at);
      bits |= byte;
    }
    throw this.#error("a closing quote", end);
  }

  /** Sets `isInteger`. */
  skipNumber(): void {
    this.#skip(minus);
    if (this.#byte() === zero) this.at++;
    else this.#skipDigits();
    const integerEnd = this.at;
    if (this.#byte() === point) {
      this.at++;
      this.#skipDigits();
    }
    if ((this.#byte() | 0x20) === 0x65) {
      this.at++;
      if (this.#byte() === plus || this.#byte() === minus) this.at++;
      this.#skipDigits();
    }
    this.isInteger = this.at === integerEnd;
  }

  skipValue(depth = 0): void {
    const kind = this.nextKind();
    if (kind === "string") this.skipString();
    else if (kind === "number") this.skipNumber();
    else if (kind === "array") {
      for (let more = this.#below(depth).enterArray(); more; more = this.nextItem()) this.skipValue(depth + 1);
    } else if (kind === "object") {
      for (let more = this.#below(depth).enterObject(); more; more = this.nextMember()) {
        this.skipString();
        this.#expect(colon);
        this.skipValue(depth + 1);
      }
    } else this.#readWord();
  }

  /** The next value as it is written. */
  readText(): string {
    this.#peek();
    const start = this.at;
    this.skipValue();
    return this.textFrom(start);
  }

  readValue(numbers: JsonNumberMode, depth = 0): unknown {
    switch (this.nextKind()) {
      case "string":
        return this.#readRecentString(recentLengthMax.value);
      case "number":
        return this.#readNumber(numbers);
      case "array": {
        const items: unknown[] = [];
        for (let more = this.#below(depth).enterArray(); more; more = this.nextItem())
          items.push(this.readValue(numbers, depth + 1));
        return items;
      }
      case "object": {
        const object: Record<string, unknown> = {};
        for (let more = this.#below(depth).enterObject(); more; more = this.nextMember())
          setOwnField(object, this.readName(), this.readValue(numbers, depth + 1));
        return object;
      }
      default:
        return this.#readWord();
    }
  }

  /** The bytes from `start` to `at` as text. Throws if they are not UTF-8. */
  textFrom(start: number): string {
    const text = this.bytes.toString("utf8", start, this.at);
    if (text.includes("\ufffd") && !Buffer.from(text).equals(this.bytes.subarray(start, this.at)))
      throw this.#error("UTF-8", start);
    return text;
  }

  #readRecentString(lengthMax: number): string {
    if (this.#peek() !== quote) return this.readString();
    const { bytes } = this;
    const start = this.at + 1;
    const limit = Math.min(this.#end, start + lengthMax + 1);
    let hash = 0;
    for (let at = start; at < limit; at++) {
      const byte = bytes[at] ?? 0;
      if (byte === quote) {
        this.at = at + 1;
        this.hasEscapes = false;
        this.isAscii = true;
        return recentString(bytes, start, at, hash & (recentStrings.length - 1));
      }
      if (byte === backslash || byte < 0x20 || byte >= 0x80) break;
      hash = (Math.imul(hash, 31) + byte) | 0;
    }
    return this.readString();
  }

  #readNumber(numbers: JsonNumberMode): unknown {
    const { bytes, at: start } = this;
    this.skipNumber();
    if (this.isInteger && this.at - start <= safeDigits && numbers !== "text") {
      const isNegative = bytes[start] === minus;
      let size = 0;
      for (let at = isNegative ? start + 1 : start; at < this.at; at++) size = size * 10 + ((bytes[at] ?? 0) - zero);
      if (size <= Number.MAX_SAFE_INTEGER && (size > 0 || !isNegative)) return isNegative ? -size : size;
    }
    const text = bytes.toString("latin1", start, this.at);
    if (numbers === "exact" && this.isInteger && text.length > safeDigits + 1) return toRawJsonNumber(text);
    const value = Number(text);
    if (numbers === "double") return value;
    const isLong = this.isInteger && !Number.isSafeInteger(value);
    if (numbers === "bigint") return isLong ? BigInt(text) : value;
    if (numbers === "lossless")
      return isLong ? BigInt(text) : roundTripsAsDouble(value, text) ? value : toRawJsonNumber(text);
    return numbers === "exact" && !isLong && String(value) === text ? value : toRawJsonNumber(text);
  }

  #readWord(): boolean | null {
    const first = this.#byte();
    const value = first === 0x6e ? null : first === 0x74;
    const word = String(value);
    for (let index = 0; index < word.length; index++, this.at++)
      if (this.#byte() !== word.charCodeAt(index)) throw this.#error(word);
    return value;
  }

  #lastOfEscape(at: number): number {
    this.hasEscapes = true;
    if (shortEscapes.includes(this.bytes[at + 1] ?? 0)) return at + 1;
    if (/^u[\da-fA-F]{4}/.test(this.bytes.toString("latin1", at + 1, at + 6))) return at + 5;
    throw this.#error("a valid escape", at);
  }

  #skipDigits(): void {
    const start = this.at;
    while (isDigit(this.#byte())) this.at++;
    if (this.at === start) throw this.#error("a digit");
  }

  #byte(): number {
    return this.at < this.#end ? (this.bytes[this.at] ?? none) : none;
  }

  #peek(): number {
    let byte = this.#byte();
    for (; byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09; byte = this.#byte()) this.at++;
    return byte;
  }

  #skip(byte: number): boolean {
    if (this.#peek() !== byte) return false;
    this.at++;
    return true;
  }

  #expect(byte: number): void {
    if (!this.#skip(byte)) throw this.#error(`'${String.fromCharCode(byte)}'`);
  }

  #below(depth: number): this {
    if (depth >= nestingMax) throw new SyntaxError(`The JSON is nested more than ${nestingMax} levels deep.`);
    return this;
  }

  #error(expected: string, at: number = this.at): SyntaxError {
    return new SyntaxError(`Invalid JSON: expected ${expected} at byte ${at}.`);
  }
}
