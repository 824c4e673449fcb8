/**
 * Writes BSON as the Extended JSON that Debezium writes by default.
 *
 * It reads the bytes, because the driver's objects move fields such as `2024` to the front, reorder the fields of a DBRef,
 * and lose dates outside JavaScript's range.
 */
import { formatIsoTimestamp, parseDecimal, rescaleDecimalExactly } from "@samsa/values";
import type { MongoDriver } from "../connection.ts";

export interface BsonValue {
  readonly type: number;
  readonly bytes: Buffer;
}

/** The first names of the objects that stand for a BSON type. */
export const extendedJsonKeyPattern =
  /^\$(?:oid|date|number(?:Int|Long|Double|Decimal)|binary|regex|regularExpression|timestamp|code|symbol|m(?:in|ax)Key|undefined|dbPointer)$/;

const bsonType = {
  double: 1,
  string: 2,
  document: 3,
  array: 4,
  binary: 5,
  undefined: 6,
  objectId: 7,
  boolean: 8,
  date: 9,
  null: 10,
  regex: 11,
  dbPointer: 12,
  code: 13,
  symbol: 14,
  codeWithScope: 15,
  int32: 16,
  timestamp: 17,
  int64: 18,
  decimal: 19,
  maxKey: 127,
  minKey: 255,
} as const;

const fixedSizes: ReadonlyMap<number, number> = new Map([
  ...[bsonType.undefined, bsonType.null, bsonType.maxKey, bsonType.minKey].map((type) => [type, 0] as const),
  ...[bsonType.double, bsonType.date, bsonType.timestamp, bsonType.int64].map((type) => [type, 8] as const),
  [bsonType.boolean, 1],
  [bsonType.int32, 4],
  [bsonType.objectId, 12],
  [bsonType.decimal, 16],
]);

/** Of the types that begin with a length: the bytes that it does not count. */
const uncountedBytes: ReadonlyMap<number, number> = new Map([
  ...[bsonType.document, bsonType.array, bsonType.codeWithScope].map((type) => [type, 0] as const),
  ...[bsonType.string, bsonType.code, bsonType.symbol].map((type) => [type, 4] as const),
  [bsonType.binary, 5],
  [bsonType.dbPointer, 16],
]);

/** This subtype repeats its length. */
const oldBinary = 2;
const isoDateMsMax = 253_402_300_799_999n;

function sizeOf(type: number, document: Buffer, at: number): number {
  if (type === bsonType.regex) return document.indexOf(0, document.indexOf(0, at) + 1) + 1 - at;
  const uncounted = uncountedBytes.get(type);
  const size = uncounted === undefined ? fixedSizes.get(type) : document.readInt32LE(at) + uncounted;
  if (size === undefined || size < 0) throw new Error(`The BSON type ${type} is unknown.`);
  return size;
}

function textOf(bytes: Buffer, start: number, end: number): string {
  const text = bytes.toString("utf8", start, end);
  if (text.includes("\ufffd") && !Buffer.from(text).equals(bytes.subarray(start, end)))
    throw new Error("A string in the BSON document is not valid UTF-8.");
  return text;
}

/** The fields of a document or the items of an array, in their order. */
export function* readBsonFields(document: Buffer): Generator<[name: string, value: BsonValue]> {
  for (let at = 4; at < document.length - 1;) {
    const type = document.readUInt8(at);
    const start = document.indexOf(0, at + 1) + 1;
    const end = start + sizeOf(type, document, start);
    yield [textOf(document, at + 1, start - 1), { type, bytes: document.subarray(start, end) }];
    at = end;
  }
}

export const asBsonDocument = (bytes: Buffer): BsonValue => ({ type: bsonType.document, bytes });

export const isBsonDocument = (value: BsonValue | undefined): value is BsonValue => value?.type === bsonType.document;

export const isBsonArray = ({ type }: BsonValue): boolean => type === bsonType.array;

export const decodeBsonString = (bytes: Buffer): string => textOf(bytes, 4, 3 + bytes.readInt32LE());

/** With a fraction or an exponent, so that it is not read as an integer. */
function doubleText(value: number): string {
  if (!Number.isFinite(value)) return `{"$numberDouble": "${value}"}`;
  const text = Object.is(value, -0) ? "-0" : String(value);
  return /[.e]/.test(text) ? text : `${text}.0`;
}

/** The most that `toPrecision` gives. MongoDB compares a decimal with the exact value of a double. */
const doubleDigits = 100;

/** Writes a number as an integer if it can, else as a double, else as a decimal without trailing zeros. */
function normalizedNumberText(text: string): string {
  const [double, decimal] = [Number(text), parseDecimal(text)];
  if (decimal === undefined) return doubleText(double);
  const integer = rescaleDecimalExactly(decimal, 0);
  if (integer !== undefined && BigInt.asIntN(64, integer) === integer) return String(integer);
  const nearest = parseDecimal(double.toPrecision(doubleDigits));
  if (nearest && rescaleDecimalExactly(nearest, decimal.scale) === decimal.digits) return doubleText(double);
  let { digits, scale } = decimal;
  for (; digits % 10n === 0n; scale--) digits /= 10n;
  return `{"$numberDecimal": "${digits}E${-scale}"}`;
}

/**
 * `strict` keeps every type. `relaxed`, for Debezium's keys, writes equal integers alike. `normalized` writes all equal
 * values alike, such as 1 and 1.0, or a string and a symbol: they are one `_id`, whose changes must stay in one
 * partition.
 */
export class ExtendedJsonWriter {
  readonly #driver: Pick<MongoDriver, "Decimal128">;
  readonly #isRelaxed: boolean;
  readonly #isNormalized: boolean;

  constructor(driver: Pick<MongoDriver, "Decimal128">, mode: "strict" | "relaxed" | "normalized") {
    this.#driver = driver;
    this.#isRelaxed = mode !== "strict";
    this.#isNormalized = mode === "normalized";
  }

  /** Throws if a text is not UTF-8. */
  write({ type, bytes }: BsonValue): string {
    switch (type) {
      case bsonType.string:
        return JSON.stringify(decodeBsonString(bytes));
      case bsonType.document:
        return this.#document(bytes);
      case bsonType.array:
        return `[${Array.from(readBsonFields(bytes), ([, item]) => this.write(item)).join(",")}]`;
      case bsonType.double: {
        const value = bytes.readDoubleLE();
        return this.#isNormalized ? normalizedNumberText(value.toPrecision(doubleDigits)) : doubleText(value);
      }
      case bsonType.int32:
        return String(bytes.readInt32LE());
      case bsonType.int64:
        return this.#isRelaxed ? String(bytes.readBigInt64LE()) : `{"$numberLong": "${bytes.readBigInt64LE()}"}`;
      case bsonType.boolean:
        return String(bytes[0] !== 0);
      case bsonType.null:
        return "null";
      case bsonType.objectId:
        return `{"$oid": "${bytes.toString("hex")}"}`;
      case bsonType.date:
        return `{"$date": ${this.#date(bytes.readBigInt64LE())}}`;
      case bsonType.decimal: {
        const text = String(new this.#driver.Decimal128(bytes));
        return this.#isNormalized ? normalizedNumberText(text) : `{"$numberDecimal": "${text}"}`;
      }
      case bsonType.binary:
        return this.#binary(bytes);
      default:
        return this.#rareValue(type, bytes);
    }
  }

  #rareValue(type: number, bytes: Buffer): string {
    const quoted = (start = 0): string => JSON.stringify(decodeBsonString(bytes.subarray(start)));
    switch (type) {
      case bsonType.timestamp:
        return `{"$timestamp": {"t": ${bytes.readUInt32LE(4)},"i": ${bytes.readUInt32LE()}}}`;
      case bsonType.regex: {
        const [pattern, options] = textOf(bytes, 0, bytes.length).split("\0");
        return `{"$regex": ${JSON.stringify(pattern)},"$options": ${JSON.stringify(options)}}`;
      }
      case bsonType.code:
        return `{"$code": ${quoted()}}`;
      case bsonType.codeWithScope:
        return `{"$code": ${quoted(4)},"$scope": ${this.#document(bytes.subarray(8 + bytes.readInt32LE(4)))}}`;
      case bsonType.symbol:
        return this.#isNormalized ? quoted() : `{"$symbol": ${quoted()}}`;
      case bsonType.dbPointer:
        return `{"$dbPointer": {"$ref": ${quoted()},"$id": {"$oid": "${bytes.subarray(-12).toString("hex")}"}}}`;
      case bsonType.undefined:
        return '{"$undefined": true}';
      default:
        return type === bsonType.minKey ? '{"$minKey": 1}' : '{"$maxKey": 1}';
    }
  }

  /** A user's field such as `$date` gets an escape, which separates it from the type and changes nothing in JSON. */
  #document(bytes: Buffer): string {
    const members = Array.from(readBsonFields(bytes), ([name, value]) => {
      const quoted = extendedJsonKeyPattern.test(name) ? `"\\u0024${name.slice(1)}"` : JSON.stringify(name);
      return `${quoted}: ${this.write(value)}`;
    });
    return `{${members.join(",")}}`;
  }

  #date(timeMs: bigint): string {
    if (!this.#isRelaxed) return String(timeMs);
    if (timeMs < 0 || timeMs > isoDateMsMax) return `{"$numberLong": "${timeMs}"}`;
    // Java omits the trailing zeros of a fraction.
    return `"${formatIsoTimestamp(Number(timeMs), 3).replace(/(\.\d*[1-9])0+$|\.0+$/, "$1")}Z"`;
  }

  #binary(bytes: Buffer): string {
    const base64 = bytes.toString("base64", bytes[4] === oldBinary ? 9 : 5);
    const subtype = bytes.toString("hex", 4, 5).toUpperCase();
    return this.#isRelaxed
      ? `{"$binary": {"base64": "${base64}","subType": "${subtype}"}}`
      : `{"$binary": "${base64}","$type": "${subtype}"}`;
  }
}
