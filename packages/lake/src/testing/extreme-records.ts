/** Records with the extreme values of each type, in each format that has the type, and the cells that they must become. */
import { schemaToAnnotatedType } from "@samsa/registry/types";
import { createSchemaWriter, SlabAllocator, type StoredSchema } from "@samsa/registry/values";
import {
  createConverter,
  createEncoder,
  printJson,
  printTypesHeader,
  type StructType,
  type Type,
  throwIfUnconvertible,
  type UnconvertibleValue,
  type Value,
  withReadableEncodings,
} from "@samsa/values";
import { boundaryValueSets } from "@samsa/values/testing";
import { valueTypeOfColumn } from "../columns/column-types.ts";
import { NestedSchemaEvolution } from "../columns/nested-evolution.ts";

type Source = StoredSchema["source"];

const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more });
const decimal = (precision: number, scale: number) => logical("bytes", "decimal", { precision, scale });
const nullable = (type: unknown) => ["null", type];
const avroTypes: Readonly<Record<string, unknown>> = {
  boolean: "boolean",
  int32: "int",
  int64: "long",
  float32: "float",
  float64: "double",
  string: "string",
  bytes: "bytes",
  uuid: logical("string", "uuid"),
  date: logical("int", "date"),
  decimal: decimal(10, 2),
  decimal38: decimal(38, 18),
  decimal60: decimal(60, 0),
  time3: logical("int", "time-millis"),
  time6: logical("long", "time-micros"),
  timestamp3: logical("long", "local-timestamp-millis"),
  timestamp6: logical("long", "local-timestamp-micros"),
  timestamp9: logical("long", "local-timestamp-nanos"),
  timestamptz3: logical("long", "timestamp-millis"),
  timestamptz6: logical("long", "timestamp-micros"),
  list: { type: "array", items: nullable("long") },
  lists: { type: "array", items: { type: "array", items: "string" } },
  map: { type: "map", values: decimal(10, 2) },
  struct: {
    type: "record",
    name: "Inner",
    fields: [
      { name: "price", type: nullable(decimal(10, 2)) },
      { name: "at", type: nullable(logical("long", "timestamp-micros")) },
      { name: "tags", type: { type: "array", items: "string" } },
    ],
  },
  union: ["long", "string"],
};
const protobufTypes: Readonly<Record<string, string>> = {
  boolean: "bool",
  int32: "sint32",
  int64: "int64",
  uint32: "uint32",
  uint64: "fixed64",
  float32: "optional float",
  float64: "optional double",
  string: "string",
  bytes: "bytes",
  time9: "google.type.TimeOfDay",
  timestamptz6: "google.protobuf.Timestamp",
  intmap: "map<int32, string>",
};
const jsonTypes: Readonly<Record<string, unknown>> = {
  boolean: { type: "boolean" },
  int64: { type: "integer" },
  string: { type: "string" },
  uuid: { type: "string", format: "uuid" },
  timestamptz6: { type: "string", format: "date-time" },
  list: { type: "array", items: { type: ["integer", "null"] } },
  lists: { type: "array", items: { type: "array", items: { type: "string" } } },
};

/** Returns the schema of a record with this field; undefined if the format has no such type. */
const schemas = {
  AVRO: (name: string, type = avroTypes[name.slice(2)]) =>
    type && JSON.stringify({ type: "record", name: "Row", fields: [{ name, type }] }),
  PROTOBUF: (name: string, type = protobufTypes[name.slice(2)]) =>
    type &&
    `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/type/timeofday.proto"; message Row { ${type} ${name} = 1; }`,
  JSON: (name: string, type = jsonTypes[name.slice(2)]) =>
    type && JSON.stringify({ type: "object", properties: { [name]: type } }),
};

/** `header` is JSON with the header `samsa.types`. */
export const testedRecordFormats = ["header", "AVRO", "PROTOBUF", "JSON"] as const;

export interface BoundaryValueRecord {
  /** Its only field. */
  readonly name: string;
  readonly value: Buffer;
  readonly headers: Readonly<Record<string, string>>;
  /** The type of its column. */
  readonly type: Type;
  /** Unconvertible if the column's type does not have the value. */
  readonly cell: Value | UnconvertibleValue;
}

/** `register` returns the id of a schema. */
export async function createBoundaryValueRecords(
  format: (typeof testedRecordFormats)[number],
  topic: string,
  register: (source: Source) => Promise<number>,
): Promise<BoundaryValueRecord[]> {
  const records: BoundaryValueRecord[] = [];
  for (const { name, type, values } of boundaryValueSets) {
    const struct: StructType = { kind: "struct", fields: [{ name, type }] };
    const schema = format === "header" ? "" : schemas[format](name);
    if (typeof schema !== "string") continue;
    const headers =
      format === "header" ? { "samsa.types": printTypesHeader({ topic, value: withReadableEncodings(struct) }) } : {};
    const source =
      format === "header" ? undefined : { schemaType: format, schema, references: [], dependencies: new Map() };
    const write = source ? writerOf(struct, source, await register(source)) : jsonWriterOf(struct);
    const column = valueTypeOfColumn(new NestedSchemaEvolution([], 0).column(name, type).type);
    for (const value of values)
      records.push({ name, headers, value: write([value]), type: column, cell: createConverter(type, column)(value) });
  }
  return records;
}

function jsonWriterOf(type: Type): (value: Value) => Buffer {
  return (value) => Buffer.from(printJson(createEncoder(withReadableEncodings(type))(value)));
}

function writerOf(type: Type, source: Source, id: number): (value: Value) => Buffer {
  const own = schemaToAnnotatedType(source);
  const { encoder: codec, prefix } = createSchemaWriter({ id, guid: undefined, source });
  return (value) =>
    Buffer.from(
      codec.encode(
        createEncoder(own)(throwIfUnconvertible(createConverter(type, own)(value))),
        prefix,
        new SlabAllocator(),
      ),
    );
}
