/** Reads Extended JSON into the driver's values. Documents become Maps, which keep the order of all fields. */
import { JsonScanner } from "@samsa/values";
import { valueToTextBytes } from "../../../converters/value-text.ts";
import type { MongoDriver } from "../connection.ts";
import { extendedJsonKeyPattern } from "./bson-to-json.ts";

export type BsonDocument = Map<string, unknown>;

/** MongoDB's limit. */
const depthMax = 200;
const dateMsMax = 8.64e15;

/** Throws if the text is invalid, or has a value that the driver cannot write. */
export function parseExtendedJson(driver: MongoDriver, text: string): unknown {
  const scanner = new JsonScanner().reset(valueToTextBytes(undefined, text));
  const value = readValue(driver, scanner, 0);
  scanner.finish();
  return value;
}

function readValue(driver: MongoDriver, scanner: JsonScanner, depth: number): unknown {
  if (depth > depthMax) throw new Error(`the document has more than ${depthMax} levels`);
  const kind = scanner.nextKind();
  if (kind === "number") return numberOf(driver, scanner.readText());
  if (kind === "array") {
    const items: unknown[] = [];
    for (let more = scanner.enterArray(); more; more = scanner.nextItem())
      items.push(readValue(driver, scanner, depth + 1));
    return items;
  }
  if (kind !== "object") return scanner.readValue("exact");
  const fields: BsonDocument = new Map();
  let marker: string | undefined;
  for (let more = scanner.enterObject(); more; more = scanner.nextMember()) {
    const name = scanner.readName();
    if (fields.size === 0 && !scanner.hasEscapes && extendedJsonKeyPattern.test(name)) marker = name;
    if (fields.has(name)) throw new Error(`the document has the field ${name} twice`);
    fields.set(name, readValue(driver, scanner, depth + 1));
  }
  return marker === undefined ? fields : typedValue(driver, marker, fields);
}

function numberOf(driver: MongoDriver, text: string): unknown {
  const { Double, Int32 } = driver;
  if (!/^-?\d+$/.test(text)) return new Double(Number(text));
  return Number(text) === (Number(text) | 0) ? new Int32(Number(text)) : longOf(driver, text);
}

/** `Long.fromString` refuses an invalid text only from version 8 of the driver on. */
function longOf({ Long }: MongoDriver, text: string): unknown {
  if (!/^[+-]?\d+$/.test(text) || BigInt.asIntN(64, BigInt(text)) !== BigInt(text))
    throw new Error(`${text} is not a 64-bit integer`);
  return Long.fromBigInt(BigInt(text));
}

export function toBsonDate(timeMs: number): object {
  if (!(Math.abs(timeMs) <= dateMsMax)) throw new Error("MongoDB's driver cannot write a date beyond the year 275760");
  // biome-ignore lint/style/noRestrictedGlobals: the driver's type for dates; this does not read the clock
  return new Date(timeMs);
}

function typedValue(driver: MongoDriver, marker: string, fields: BsonDocument): unknown {
  const value = fields.get(marker);
  const textOf = (member: unknown): string => {
    if (typeof member !== "string") throw new Error(`the value of ${marker} is not valid Extended JSON`);
    return member;
  };
  const inner = (name: string): unknown => (value instanceof Map ? value.get(name) : undefined);
  if ([...fields.keys()].some((name) => name !== marker && !/^\$(?:type|options|scope)$/.test(name))) return fields;
  switch (marker) {
    case "$oid":
      return driver.ObjectId.createFromHexString(textOf(value));
    case "$numberInt":
      return driver.Int32.fromString(textOf(value));
    case "$numberLong":
      return longOf(driver, textOf(value));
    case "$numberDouble":
      return driver.Double.fromString(textOf(value));
    case "$numberDecimal":
      return driver.Decimal128.fromString(textOf(value));
    case "$date":
      // biome-ignore lint/style/noRestrictedGlobals: this does not read the clock
      return toBsonDate(typeof value === "string" ? Date.parse(value) : Number(String(value)));
    case "$binary": {
      const subtype = Number.parseInt(textOf(inner("subType") ?? fields.get("$type")), 16);
      return driver.Binary.createFromBase64(textOf(inner("base64") ?? value), subtype);
    }
    case "$regex":
    case "$regularExpression":
      return new driver.BSONRegExp(
        textOf(inner("pattern") ?? value),
        textOf(inner("options") ?? fields.get("$options")),
      );
    case "$timestamp":
      return new driver.Timestamp({ t: Number(String(inner("t"))), i: Number(String(inner("i"))) });
    case "$code":
      return new driver.Code(textOf(value), fields.get("$scope") as BsonDocument | undefined);
    case "$symbol":
      return new driver.BSONSymbol(textOf(value));
    case "$minKey":
      return new driver.MinKey();
    case "$maxKey":
      return new driver.MaxKey();
    default:
      throw new Error(`MongoDB's driver cannot write the deprecated type ${marker}`);
  }
}
