/** Rows with one extreme value each, as a source yields them, and their comparison with what a sink has stored. */
import { isDeepStrictEqual } from "node:util";
import type { Schema, SourceRecord } from "@samsa/connect/connector";
import {
  createConverter,
  createDecoder,
  createEncoder,
  parseExactJson,
  printJson,
  type Type,
  type Value,
} from "@samsa/values";
import { boundaryValueSets } from "@samsa/values/testing";

/** The database sources write decimals, times and bytes as text by default, and Debezium's class as numbers and bytes. */
export type Encodings = "text" | "binary";

/** Connect has no unions, and Protobuf refuses a schema with a list of lists. */
const columnsFor = (converter: string) =>
  boundaryValueSets.filter(({ name }) => name !== "c_union" && (name !== "c_lists" || converter !== "protobuf"));

export interface ExtremeRow {
  readonly id: number;
  readonly name: string;
  readonly type: Type;
  readonly value: Value;
}

export const extremeRows = (converter: string): ExtremeRow[] =>
  columnsFor(converter)
    .flatMap(({ name, type, values }) => values.map((value) => ({ name, type, value })))
    .map((row, index) => ({ ...row, id: index + 1 }));

function encoded(type: Type, encodings: Encodings): Type {
  if (type.kind === "list") return { ...type, items: encoded(type.items, encodings) };
  if (type.kind === "map") return { ...type, values: encoded(type.values, encodings) };
  if (type.kind === "struct")
    return { ...type, fields: type.fields.map((field) => ({ ...field, type: encoded(field.type, encodings) })) };
  if (encodings === "binary") return type;
  if (type.kind === "bytes") return { ...type, encoding: "hex" };
  return type.kind === "date" || "digits" in type ? { ...type, encoding: "text" } : type;
}

const plainTypes: Readonly<Partial<Record<Type["kind"], Schema["type"]>>> = {
  ...{ boolean: "boolean", int8: "int8", int16: "int16", int32: "int32", int64: "int64", uint32: "int64" },
  ...{ float32: "float", float64: "double", bytes: "bytes" },
  ...{ date: "int32", time: "int64", timestamp: "int64", timestamptz: "int64" },
};

function schemaOf(type: Type, encodings: Encodings): Schema {
  const optional = true;
  const member = (each: Type): Schema => schemaOf(each, encodings);
  if (type.kind === "list") return { type: "array", optional, items: member(type.items) };
  if (type.kind === "map")
    return { type: "map", optional, keys: { ...member(type.keys), optional: false }, values: member(type.values) };
  if (type.kind === "struct")
    return {
      type: "struct",
      optional,
      fields: type.fields.map(({ name, type }) => ({ ...member(type), field: name })),
    };
  if (type.kind === "decimal" && encodings === "binary") {
    const parameters = { scale: String(type.scale), "connect.decimal.precision": String(type.precision) };
    return { type: "bytes", optional, name: "org.apache.kafka.connect.data.Decimal", version: 1, parameters };
  }
  const isText = type.encoding === "text" || type.encoding === "hex";
  return { type: isText ? "string" : (plainTypes[type.kind] ?? "string"), optional, logical: type };
}

export function extremeRecords(topic: string, encodings: Encodings, converter: string): SourceRecord[] {
  const columns = columnsFor(converter);
  const id = { type: "int32", field: "id" } as const;
  const fields = columns.map(({ name, type }) => ({ ...schemaOf(encoded(type, encodings), encodings), field: name }));
  const keySchema: Schema = { type: "struct", name: "Key", fields: [id] };
  const schema: Schema = { type: "struct", name: "Row", fields: [id, ...fields] };
  const empty = Object.fromEntries(columns.map(({ name }) => [name, null]));
  return extremeRows(converter).map(({ id, name, type, value }) => {
    const plain = type.kind === "uint64" ? String(value) : createEncoder(encoded(type, encodings))(value);
    return {
      topic,
      key: { schema: keySchema, value: { id } },
      value: { schema, value: { id, ...empty, [name]: plain } },
    };
  });
}

/** `timeDigitsMax`: the sink cuts finer times. `isHex`: whether bytes are hex instead of base64. */
export function isEqual(
  { type, value }: ExtremeRow,
  stored: unknown,
  { timeDigitsMax, isHex }: { readonly timeDigitsMax: 6 | 9; readonly isHex: boolean },
): boolean {
  if (type.kind === "json")
    return printJson(parseExactJson(String(stored))) === printJson(parseExactJson(String(value)));
  const own: Type = "digits" in type && type.digits > timeDigitsMax ? { ...type, digits: timeDigitsMax } : type;
  const expected = own === type ? value : createConverter(type, own)(value);
  const found = createDecoder(own.kind === "bytes" && isHex ? { ...own, encoding: "hex" } : own)(stored);
  return isDeepStrictEqual(found, expected);
}
