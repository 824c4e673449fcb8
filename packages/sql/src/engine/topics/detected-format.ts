/**
 * Detects the format of the keys or values in a topic, for PRINT, with ksqlDB's names: each record excludes the formats
 * that it is not valid in. Several formats may remain.
 */
import { formatDouble } from "../../common/values/value-text.ts";

interface Guess {
  readonly name: string;
  /** Returns the value as text; undefined if the bytes are invalid. */
  readonly read: (bytes: Buffer) => string | undefined;
}

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
/** Control characters indicate binary numbers, except for white space. */
const controls = /(?![\t\n\v\f\r])\p{Cc}/u;
/** Escape and bell: some programs write terminal colours and titles into their texts. */
const forTerminals = ["\u001b", "\u0007"];

/** Undefined unless the bytes are UTF-8 without control characters. */
export function tryDecodePrintableText(bytes: Buffer): string | undefined {
  try {
    const text = utf8.decode(bytes);
    const plainText = forTerminals.reduce((rest, character) => rest.replaceAll(character, ""), text);
    return controls.test(plainText) ? undefined : text;
  } catch {
    return undefined;
  }
}

function jsonOf(bytes: Buffer): string | undefined {
  const text = tryDecodePrintableText(bytes);
  try {
    JSON.parse(text ?? "");
    // Line breaks can only occur between the tokens.
    return text?.replaceAll(/[\r\n\t]+/g, " ");
  } catch {
    return undefined;
  }
}

/** Common DOUBLEs, read as a BIGINT, are beyond this. */
const bigintMax = 4_000_000_000_000_000_000n;

function bigintOf(bytes: Buffer): string | undefined {
  const value = bytes.length === 8 ? bytes.readBigInt64BE(0) : undefined;
  return value !== undefined && value < bigintMax && value > -bigintMax ? String(value) : undefined;
}

function doubleOf(bytes: Buffer): string | undefined {
  const value = bytes.length === 8 ? bytes.readDoubleBE(0) : Number.NaN;
  const size = Math.abs(value);
  return value === 0 || (size > 1e-9 && size < 1e15) ? formatDouble(value) : undefined;
}

/** The most specific first. */
const plain: readonly Guess[] = [
  { name: "JSON", read: jsonOf },
  { name: "KAFKA_STRING", read: tryDecodePrintableText },
  { name: "KAFKA_INT", read: (bytes) => (bytes.length === 4 ? String(bytes.readInt32BE(0)) : undefined) },
  { name: "KAFKA_BIGINT", read: bigintOf },
  { name: "KAFKA_DOUBLE", read: doubleOf },
];

const timeBytes = 8;
/** In the year 2248. */
const timeMsMax = 2n ** 43n;

function timeIn(bytes: Buffer, at: number): string | undefined {
  const time = at > 0 ? bytes.readBigInt64BE(at) : -1n;
  return time >= 0n && time < timeMsMax ? String(time) : undefined;
}

/** The key is followed by the start of its window, or for a session by its end and start. */
const windowed: readonly Guess[] = plain.flatMap(({ name, read }) => [
  {
    name: `SESSION(${name})`,
    read(bytes) {
      const keyLength = bytes.length - 2 * timeBytes;
      const [end, start] = [timeIn(bytes, keyLength), timeIn(bytes, keyLength + timeBytes)];
      const key = end === undefined || start === undefined ? undefined : read(bytes.subarray(0, keyLength));
      return key === undefined ? undefined : `[${key}@${start}/${end}]`;
    },
  },
  {
    name: `HOPPING(${name}) or TUMBLING(${name})`,
    read(bytes) {
      const keyLength = bytes.length - timeBytes;
      const start = timeIn(bytes, keyLength);
      const key = start === undefined ? undefined : read(bytes.subarray(0, keyLength));
      return key === undefined ? undefined : `[${key}@${start}/-]`;
    },
  },
]);

/** For bytes that are none of the above. Formats with a schema registry start with 0 and the schema id. */
const others: readonly Guess[] = [
  { name: "JSON_SR", read: (bytes) => (bytes[0] === 0 ? jsonOf(bytes.subarray(5)) : undefined) },
  {
    name: "AVRO or PROTOBUF",
    read: (bytes) => (bytes[0] === 0 && bytes.length > 5 ? bytes.subarray(5).toString("base64") : undefined),
  },
  { name: "KAFKA_BYTES", read: (bytes) => bytes.toString("base64") },
];

/** The caller decodes these. */
const withSchema: readonly Guess[] = ["AVRO", "JSON_SR", "PROTOBUF"].map((name) => ({ name, read: () => undefined }));

export class FormatDetector {
  readonly #common: readonly Guess[];
  /** The formats that fit all records so far; undefined before the first one. */
  #possible: readonly Guess[] | undefined;

  constructor(part: "key" | "value") {
    this.#common = part === "key" ? [...plain, ...windowed] : plain;
  }

  /** For example `JSON or KAFKA_STRING`. */
  get name(): string {
    if (this.#possible === undefined) return "unknown, because there are no records yet";
    return this.#possible.length === 0 ? "MIXED" : this.#possible.map(({ name }) => name).join(" or ");
  }

  /** Excludes the formats in which the bytes are invalid. `formatOfSchema`: the registry has their schema. */
  see(bytes: Buffer, formatOfSchema?: string): void {
    const fitting =
      formatOfSchema === undefined ? this.#fitting(bytes) : withSchema.filter(({ name }) => name === formatOfSchema);
    this.#possible = this.#possible?.filter((guess) => fitting.includes(guess)) ?? fitting;
  }

  /** Returns the bytes as text, in the most specific remaining format. */
  read(bytes: Buffer): string {
    const guess = this.#possible?.find(isFor(bytes)) ?? this.#fitting(bytes)[0];
    return guess?.read(bytes) ?? "";
  }

  #fitting(bytes: Buffer): readonly Guess[] {
    const common = this.#common.filter(isFor(bytes));
    return common.length > 0 ? common : others.filter(isFor(bytes)).slice(0, 1);
  }
}

function isFor(bytes: Buffer): (guess: Guess) => boolean {
  return ({ read }) => read(bytes) !== undefined;
}
