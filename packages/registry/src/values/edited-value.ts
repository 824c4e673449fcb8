/** Keeps what the JSON of a stored value does not show, when that JSON is edited and encoded again. */
import { isPlainObject, isRawJsonNumber, isUtf8, parseJson, printJson, toBufferView } from "@samsa/values";
import protobuf from "protobufjs";
import { parseJsonSchema } from "../schemas/json/index.ts";
import { messageTypeAtIndexes, messageTypeByName, parseProtobuf } from "../schemas/protobuf/index.ts";
import type { SchemaSource } from "../schemas/schema.ts";
import { type AnnotatedType, mapTypeToEntryStruct } from "../types/annotated-type.ts";
import { schemaToAnnotatedType } from "../types/index.ts";
import { JsonEncodingFinder } from "../types/json-encodings.ts";
import { storedUnitOf } from "../types/stored-unit.ts";
import { avroDecoder, avroEncoder } from "./avro/avro-codec.ts";
import { isBytes } from "./codec.ts";
import { lastInvalidUtf8Text } from "./invalid-utf8.ts";
import { exactJsonDecoder } from "./json-codec.ts";
import { protobufDecoders, protobufEncoder } from "./protobuf/protobuf-codec.ts";
import { SlabAllocator } from "./slab.ts";
import { createJsonTextParser } from "./text-parser.ts";
import { decodeMessageIndexes } from "./wire-format.ts";

const hint = "Edit it as hex, or write a new record.";

/** The JSON that users see. Here and below, `bytes` begin after the schema's id. */
export function decodeValueToJsonText(source: SchemaSource, bytes: Buffer): string {
  return printJson(decodedValue(source, bytes));
}

/** The texts in that JSON that stand for bytes. */
export function base64TextsOf(source: SchemaSource, bytes: Buffer): ReadonlySet<string> {
  const texts = new Set<string>();
  forEachText(decodedValue(source, bytes), "", (_, text, isBase64) => isBase64 && texts.add(text));
  return texts;
}

/** Throws if the unedited JSON of the value would be encoded as another value. */
export function requireLosslessJson(source: SchemaSource, bytes: Buffer): void {
  if (source.schemaType === "JSON") {
    if (countStrings(bytes.toString()) === countStrings(decodeValueToJsonText(source, bytes))) return;
    throw new Error(`the original value has a member twice, and only the last one is shown. ${hint}`);
  }
  const type = source.schemaType === "PROTOBUF" ? messageTypeOf(source, bytes) : undefined;
  type?.decode(new LosslessReader(bytes.subarray(decodeMessageIndexes(bytes).length)));
  const message = type?.fullName.slice(1);
  const encoder = type === undefined ? avroEncoder(source) : protobufEncoder(source, message);
  const encode = (value: unknown) => encoder.encode(value, Buffer.alloc(0), new SlabAllocator());
  const value = decodedValue(source, bytes);
  // The stored bytes cannot be compared: other encoders have another order of fields and map entries.
  if (encode(value).equals(encode(createJsonTextParser(source, message)(printJson(value))))) return;
  const example = type === undefined ? "bytes in a union with a string" : "a google.protobuf.Value without a kind";
  throw new Error(`editing as JSON would change the original value, for example ${example}. ${hint}`);
}

function countStrings(json: string): number {
  return json.match(/"(?:[^"\\]|\\.)*"/g)?.length ?? 0;
}

function messageTypeOf(source: SchemaSource, bytes: Buffer): protobuf.Type {
  return messageTypeAtIndexes(parseProtobuf(source), decodeMessageIndexes(bytes).indexes);
}

/** Throws where a Protobuf decoder drops data: it skips unknown fields, and truncates integers to the field's type. */
class LosslessReader extends protobuf.BufferReader {
  override skipType(): never {
    throw new Error(`the original value has fields that its schema lacks, which would be lost. ${hint}`);
  }

  override int32(): number {
    return requireInRange(this.int64(), -(2 ** 31), 2 ** 31);
  }

  /** The library also reads a sint32 with it. */
  override uint32(): number {
    return requireInRange(this.uint64(), 0, 2 ** 32);
  }

  override bool(): boolean {
    return requireInRange(this.uint64(), 0, 2) === 1;
  }

  override bools(array: boolean[] = []): boolean[] {
    for (const value of this.uint32s()) array.push(requireInRange(value, 0, 2) === 1);
    return array;
  }
}

function requireInRange(integer: protobuf.Long | number, min: number, end: number): number {
  const value = Number(integer);
  if (value >= min && value < end) return value;
  throw new Error(
    `the original value has the integer ${integer}, which is too large for the type of its field. ${hint}`,
  );
}

interface Edit {
  readonly text: string;
  /** The parsed text. */
  readonly value: unknown;
  /** The schema that will encode it. */
  readonly source: SchemaSource;
}

/** Throws if the edit leaves a string or bytes as they are shown, but other data would be stored. */
export function requireEditPreservesStrings(source: SchemaSource, bytes: Buffer, edit: Edit): void {
  const isJson = source.schemaType === "JSON";
  const original = isJson ? undefined : decodedValue(source, bytes);
  const hasInvalidUtf8 = isJson ? !isUtf8(bytes) : lastInvalidUtf8Text() !== undefined;
  if (hasInvalidUtf8 && edit.text.includes("\ufffd"))
    throw new Error(
      "the original value has invalid UTF-8, shown as \ufffd. Replace that character, or edit it as hex.",
    );
  // Avro and Protobuf let a field change between bytes and string. In JSON Schema, bytes are always base64.
  if (edit.source.schemaType === "JSON") return;
  const wasBase64 = new Map<string, boolean>();
  forEachText(original, "", (path, text, isBase64) => wasBase64.set(`${path} ${text}`, isBase64));
  forEachText(edit.value, "", (path, text, isBase64) => {
    if (text === "" || wasBase64.get(`${path} ${text}`) !== !isBase64) return;
    const change = isBase64 ? "was a string and is bytes" : "was bytes and is a string";
    throw new Error(
      `${nameAt(path)} ${change} in the latest schema. Bytes are written in base64, so convert its text.`,
    );
  });
}

/** A Struct has two forms in JSON. One entry in the plain form makes the parser read all others as plain JSON, too. */
export function requireEditPreservesStructs(source: SchemaSource, bytes: Buffer, edit: Edit): void {
  if (source.schemaType !== "PROTOBUF" || edit.source.schemaType !== "PROTOBUF") return;
  const [typed, parsed] = [new Set(fieldPathsOf(parseJson(edit.text))), new Set(fieldPathsOf(edit.value))];
  const moved = fieldPathsOf(decodedValue(source, bytes)).find((path) => typed.has(path) && !parsed.has(path));
  if (moved !== undefined)
    throw new Error(
      `the field ${moved.slice(1)} would move. Write all entries of a Struct in one form, such as {"stringValue":"a"}.`,
    );
}

function fieldPathsOf(value: unknown, path = ""): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldPathsOf(item, path));
  if (!isPlainObject(value)) return [];
  return Object.entries(value).flatMap(([name, item]) => [`${path}.${name}`, ...fieldPathsOf(item, `${path}.${name}`)]);
}

/** Throws if a decimal or a time is stored as before, but the schema of the edited value has another scale or unit. */
export function requireEditPreservesUnits(
  source: SchemaSource,
  bytes: Buffer,
  edited: { readonly source: SchemaSource; readonly bytes: Buffer },
): void {
  const units = unitsOf(edited.source, edited.bytes);
  for (const [key, { path, names }] of unitsOf(source, bytes)) {
    const [before, after] = [names, units.get(key)?.names ?? names].map((each) => [...each].join(" or "));
    if (before === after) continue;
    throw new Error(`${nameAt(path)} was in ${before} and is in ${after} in the latest schema, so convert it.`);
  }
}

type Units = Map<string, { readonly path: string; readonly names: Set<string> }>;

/**
 * The units that each decimal and time may have, by its path and value. Paths have only the names of fields, because an
 * edit can move items, and a schema can get a union.
 */
function unitsOf(source: SchemaSource, bytes: Buffer): Units {
  const units: Units = new Map();
  function add(type: AnnotatedType, value: unknown, path: string): void {
    const unit = storedUnitOf(type);
    // The value may belong to another branch of a union.
    const isDecimal = type.kind === "decimal" || type.kind === "bytes";
    const isOfType = isDecimal ? isBytes(value) || typeof value === "string" : isNumber(value);
    // Zero is the same in all units, also as a decimal in base64.
    if (unit === undefined || !isOfType || /^(0|"A*=*")$/.test(printJson(value))) return;
    const key = `${path} ${printJson(value)}`;
    units.set(key, { path, names: new Set(units.get(key)?.names).add(unit) });
  }
  const expanded = new Map<AnnotatedType, AnnotatedType>();
  function walk(given: AnnotatedType, value: unknown, path: string): void {
    if (value === null || value === undefined) return;
    const type = expanded.get(given) ?? given.expand?.() ?? given;
    expanded.set(given, type);
    add(type, value, path);
    const members = new Map(
      typeof value === "object" && !isBytes(value) && !isNumber(value) ? Object.entries(value) : [],
    );
    if (type.kind === "struct")
      for (const { name, property = name, type: field } of type.fields)
        walk(field, members.get(property), `${path}.${name}`);
    else if (type.kind === "union")
      for (const { name, property = name, type: branch } of type.branches)
        walk(branch, type.encoding === "named" ? members.get(property) : value, path);
    else if ((type.kind === "list" || type.kind === "map") && Array.isArray(value) === isList(type)) {
      const item = type.kind === "list" ? type.items : isList(type) ? mapTypeToEntryStruct(type) : type.values;
      for (const each of members.values()) walk(item, each, path);
    }
  }
  const message = source.schemaType === "PROTOBUF" ? decodeMessageIndexes(bytes).indexes : undefined;
  const value = decodedValue(source, bytes);
  walk(schemaToAnnotatedType(source, message), value, "");
  if (source.schemaType === "JSON") {
    // The type lacks patterns, tuples, conditions and alternatives.
    const { root, documents } = parseJsonSchema(source);
    new JsonEncodingFinder(documents).forEachEncoding([root], value, "", add);
  }
  return units;
}

const isList = (type: AnnotatedType): boolean =>
  type.kind === "list" || (type.kind === "map" && type.encoding === "entries");

const isNumber = (value: unknown): boolean =>
  typeof value === "number" || typeof value === "bigint" || isRawJsonNumber(value);

const nameAt = (path: string): string => (path === "" ? "the value" : `the field ${path.slice(1)}`);

function decodedValue(source: SchemaSource, bytes: Buffer): unknown {
  if (source.schemaType === "JSON") return exactJsonDecoder.decode(bytes, 0);
  if (source.schemaType === "AVRO") return avroDecoder(source, undefined).decode(bytes, 0);
  const { indexes, length } = decodeMessageIndexes(bytes);
  return protobufDecoders(source, undefined)(indexes).decode(bytes, length);
}

/** Visits strings, and bytes as base64. Paths have no array indexes, because an edit can move items. */
function forEachText(
  value: unknown,
  path: string,
  visit: (path: string, text: string, isBase64: boolean) => void,
): void {
  if (typeof value === "string") visit(path, value, false);
  else if (isBytes(value)) visit(path, toBufferView(value).toString("base64"), true);
  else if (typeof value === "object" && value !== null)
    for (const [name, item] of Object.entries(value))
      forEachText(item, Array.isArray(value) ? path : `${path}.${name}`, visit);
}

/**
 * The Protobuf message of `target` for an edited value of `source`; undefined for the first one. The first message of
 * a file stands for its subject, so it may have another name in another subject.
 */
export function protobufMessageNameForEdit(
  source: SchemaSource,
  bytes: Buffer,
  target: SchemaSource,
): string | undefined {
  if (source.schemaType !== "PROTOBUF" || target.schemaType !== "PROTOBUF") return undefined;
  const schema = parseProtobuf(source);
  const type = messageTypeAtIndexes(schema, decodeMessageIndexes(bytes).indexes);
  const name = type.fullName.slice(1);
  if (type !== messageTypeByName(schema, undefined)) return name;
  return parseProtobuf(target).messages.some((message) => message.name === type.name) ? type.name : undefined;
}
