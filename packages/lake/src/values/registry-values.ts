/** Records with a schema in a registry: Avro, JSON Schema and Protobuf. The schema decides about the columns. */
import type { RawRecord } from "@samsa/client/internals";
import { type DataShape, shapeOf, UnsupportedShape } from "@samsa/registry/shapes";
import { textOfValue } from "@samsa/registry/value-text";
import {
  avroDecoder,
  type Decoder,
  decodeIndexes,
  protobufDecoders,
  type SchemaStore,
  schemaPlaceOf,
} from "@samsa/registry/values";
import { isCellOf } from "../columns/cells.ts";
import type { ColumnType } from "../columns/column.ts";
import { Unfit } from "../columns/decoded-record.ts";
import { jsonValue, jsonValues, textOrBytes } from "./json-values.ts";
import { columnOfShape, type ShapeColumn } from "./shape-cells.ts";
import type { DecodedValue, ValueReader } from "./value-reader.ts";

/** After this time the table falls behind, and says why. */
const patience = { forMs: 20_000 };
const readersMax = 1000;
/** Registries respond to larger ids with other errors than for a missing schema. */
const schemaIdMax = 2 ** 31 - 1;

/** Reads the values of one schema, without the bytes that name it. */
type ReadValue = (bytes: Buffer) => DecodedValue;

export function registryValues(schemas: SchemaStore): ValueReader {
  const readers = new Map<string, ReadValue>();

  function readerOf(key: number | string, indexes: readonly number[]): ReadValue {
    const name = `${key} ${indexes.join()}`;
    const known = readers.get(name);
    if (known !== undefined) return known;
    const { source } = schemas.get(key);
    const columns = columnsIn(() => shapeOf(source, indexes));
    const read =
      source.schemaType === "JSON"
        ? readJson(columns)
        : readObjects(
            source.schemaType === "AVRO"
              ? avroDecoder(source, undefined)
              : protobufDecoders(source, undefined)(indexes),
            columns,
          );
    if (readers.size >= readersMax) readers.clear();
    readers.set(name, read);
    return read;
  }

  return {
    hasRegistry: true,
    prepare(record) {
      const place = placeOf(record);
      return place && schemas.load(place.key, patience);
    },
    decode(record) {
      const place = placeOf(record);
      if (place === undefined) return jsonValues.decode(record);
      try {
        const { key, data, rest } = place;
        const isProtobuf = schemas.get(key).source.schemaType === "PROTOBUF";
        const { indexes, length } = isProtobuf ? decodeIndexes(rest) : { indexes: [0], length: 0 };
        return readerOf(key, indexes)(data ?? rest.subarray(length));
      } catch (error) {
        // The schema does not exist, or the value does not match it.
        const reason = Error.isError(error) ? error.message : String(error);
        const value = textOrBytes(record.value ?? Buffer.of());
        return { fields: undefined, text: () => ({ error: reason, value }) };
      }
    },
  };
}

/** Where the schema and the data are; undefined for a record without a schema. */
export function placeOf({ value, headers }: RawRecord): ReturnType<typeof schemaPlaceOf> | undefined {
  if (value === null) return undefined;
  const header = (name: string) => headers?.headers.findLast(({ key }) => key === name)?.value as Buffer | undefined;
  try {
    const place = schemaPlaceOf(value, headers && { part: "value", header });
    return typeof place.key === "number" && place.key > schemaIdMax ? undefined : place;
  } catch {
    return undefined;
  }
}

interface FieldColumn extends ShapeColumn {
  readonly name: string;
  readonly property: string;
}

/** Undefined if the schema does not determine them, for example because a field is a union of several types. */
function columnsIn(shapeOfSchema: () => DataShape): readonly FieldColumn[] | undefined {
  try {
    const shape = shapeOfSchema();
    if (shape.kind !== "record") return undefined;
    return shape.fields.map(({ name, property, shape: of }) => ({ name, property, ...columnOfShape(of) }));
  } catch (error) {
    if (error instanceof UnsupportedShape) return undefined;
    throw error;
  }
}

/** The values are JSON, whose types are those of the schema if JSON has them. */
function readJson(columns: readonly FieldColumn[] = []): ReadValue {
  const ofJson: ReadonlySet<ColumnType> = new Set(["boolean", "int", "long", "double", "string"]);
  const expected = new Map(columns.filter(({ type }) => ofJson.has(type)).map(({ name, type }) => [name, type]));
  return (bytes) => ({ ...jsonValue(bytes), expected, hasSchema: true });
}

function readObjects(decoder: Decoder, columns: readonly FieldColumn[] | undefined): ReadValue {
  const types = new Map(columns?.map(({ name, type }) => [name, type]));
  return (bytes) => {
    const value = decoder.decode(bytes, 0);
    if (columns === undefined) return { ...jsonValue(Buffer.from(textOfValue(value))), hasSchema: true };
    const given = value as Readonly<Record<string, unknown>>;
    const fields: Record<string, unknown> = {};
    for (const { name, property, type, cellOf } of columns) {
      const field = given[property];
      const cell = field === null || field === undefined ? null : cellOf(field);
      fields[name] = cell === null || isCellOf(type, cell) ? cell : new Unfit(field);
    }
    return { fields, types, hasSchema: true, text: () => textOfValue(value) };
  };
}
