/** The fields of a key whose types are in the header `samsa.types`, as in the results of SQL. */
import {
  isIntegerKind,
  JsonScanner,
  type RecordTypes,
  type StructType,
  type Type,
  withDeclaredTypes,
} from "@samsa/values";
import { RawJsonText } from "../columns/decoded-record.ts";
import { parseJsonFields, toTextOrBase64 } from "./json-values.ts";
import { structFieldsOf } from "./typed-fields.ts";
import type { SchemaDecodedValue } from "./value-reader.ts";

const windowBound: Type = { kind: "timestamptz", digits: 3 };
/** In the order of their bytes at the end of the key. */
const windowNames = { time: ["WINDOWSTART"], session: ["WINDOWEND", "WINDOWSTART"] } as const;
const boundBytes = 8;

/** The key without its window; null if it has no fields. */
export function keyWithoutWindow(key: Buffer | null, header: RecordTypes | undefined): Buffer | null {
  if (key === null || header?.key?.kind !== "struct") return null;
  const length = key.length - (header.window === undefined ? 0 : windowNames[header.window].length * boundBytes);
  return length < 0 ? null : key.subarray(0, length);
}

/** `schema`: the type of the key's schema in the registry. */
export function keyStructTypeOf(header: RecordTypes, schema: Type | undefined): StructType {
  const declared = header.key as StructType;
  const [only] = declared.fields;
  const unwrapped = schema && only && schema.kind !== "struct" ? [{ name: only.name, type: schema }] : undefined;
  const own: Type | undefined = unwrapped ? { kind: "struct", fields: unwrapped } : schema;
  const { fields } = (own ? withDeclaredTypes(own, declared) : declared) as StructType;
  const bounds = header.window === undefined ? [] : windowNames[header.window].toSorted().reverse();
  return { kind: "struct", fields: [...fields, ...bounds.map((name) => ({ name, type: windowBound }))] };
}

/** Throws if the key does not match its types. `key` has fields according to `keyWithoutWindow`. */
export function decodeKeyFields(
  key: Buffer,
  header: RecordTypes,
  value: SchemaDecodedValue | undefined,
): Map<string, unknown> {
  const bytes = keyWithoutWindow(key, header) as Buffer;
  const { fields: declared } = header.key as StructType;
  const [only] = declared;
  let fields: Map<string, unknown> | undefined;
  if (only !== undefined && header.keyFormat === "kafka") fields = new Map([[only.name, serialized(bytes, only.type)]]);
  else if (value !== undefined && "plain" in value)
    fields =
      value.type.kind === "struct"
        ? structFieldsOf(value.plain, value.type)
        : new Map([[only?.name ?? "", value.plain]]);
  else
    fields = ofJson(
      value?.json ?? bytes,
      declared.map(({ name }) => name),
    );
  if (fields === undefined) throw new Error("the key is not an object");
  for (const [index, name] of (header.window === undefined ? [] : windowNames[header.window]).entries())
    fields.set(name, key.readBigInt64BE(bytes.length + index * boundBytes));
  return fields;
}

/**
 * Describes how a key without a registry's schema is written. Keys of different forms differ in their bytes even if they
 * mean the same row. Wider integers are written alike, so they have the same form.
 */
export function describeKeyFormat(key: Buffer | null, header: RecordTypes | undefined): string {
  if (key === null) return "no key";
  const declared = header?.key?.kind === "struct" ? header.key.fields : undefined;
  const mayHaveSchema = key.includes('"payload"');
  const fields = declared === undefined || mayHaveSchema ? parseJsonFields(key) : undefined;
  const schema = mayHaveSchema && fields?.size === 2 ? fields.get("schema") : undefined;
  if (schema instanceof RawJsonText) return schema.text;
  const members =
    declared?.map(({ name, type }) => `${name}${typeForm(type)}`) ??
    Array.from(fields ?? [], ([name, value]) => `${name}${typeof value === "string" ? " string" : ""}`);
  return members.length === 0 ? "a single value" : `(${members.join(", ")})`;
}

function typeForm(type: Type): string {
  // Records without the header have the same text.
  if (type.kind === "uuid") return " string";
  if (type.kind === "decimal") return ` decimal with scale ${type.scale}`;
  return isIntegerKind(type.kind) ? "" : ` ${type.kind}`;
}

/** A single field may be written without an object around it, and Connect may put the fields into `payload`. */
function ofJson(bytes: Buffer, names: readonly string[]): Map<string, unknown> | undefined {
  const outer = parseJsonFields(bytes);
  const hasPayload = outer?.size === 2 && outer.has("schema") && !names.includes("schema");
  const fields = hasPayload ? structFieldsOf(outer.get("payload"), undefined) : outer;
  const [only, second] = names;
  if (only === undefined || second !== undefined || fields?.has(only) === true) return fields;
  const scanner = new JsonScanner().reset(bytes);
  const value = scanner.readValue("exact");
  scanner.finish();
  return new Map([[only, value]]);
}

/** As Kafka's own serializers write it. */
function serialized(bytes: Buffer, { kind }: Type): unknown {
  if (kind === "bytes") return bytes;
  if (kind === "int32" && bytes.length === 4) return bytes.readInt32BE();
  if (kind === "float64" && bytes.length === 8) return bytes.readDoubleBE();
  if ((kind === "int64" || kind.startsWith("timestamp")) && bytes.length === 8) return bytes.readBigInt64BE();
  const text = kind === "string" ? toTextOrBase64(bytes) : undefined;
  if (typeof text !== "string") throw new Error(`the key is not of the type ${kind}`);
  return text;
}
