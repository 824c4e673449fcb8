/** The Parquet schema of a table's columns, with the field ids by which Iceberg finds them. */
import type { SchemaElement } from "hyparquet";
import { type Column, childColumnsOf, type PrimitiveType, parseDecimalType } from "../columns/column.ts";

type Physical = Omit<SchemaElement, "name" | "repetition_type" | "field_id">;

const physicalTypes: Readonly<Record<string, Physical>> = {
  boolean: { type: "BOOLEAN" },
  int: { type: "INT32" },
  long: { type: "INT64" },
  float: { type: "FLOAT" },
  double: { type: "DOUBLE" },
  string: { type: "BYTE_ARRAY", converted_type: "UTF8" },
  uuid: { type: "FIXED_LEN_BYTE_ARRAY", type_length: 16, logical_type: { type: "UUID" } },
  binary: { type: "BYTE_ARRAY" },
  date: { type: "INT32", converted_type: "DATE" },
  time: {
    type: "INT64",
    converted_type: "TIME_MICROS",
    logical_type: { type: "TIME", isAdjustedToUTC: false, unit: "MICROS" },
  },
  timestamp: { type: "INT64", logical_type: { type: "TIMESTAMP", isAdjustedToUTC: false, unit: "MICROS" } },
  timestamptz: {
    type: "INT64",
    converted_type: "TIMESTAMP_MICROS",
    logical_type: { type: "TIMESTAMP", isAdjustedToUTC: true, unit: "MICROS" },
  },
};

/** The precision up to which a decimal fits into 64 bits. */
const longPrecisionMax = 18;
const largeDecimalBytes = 16;

/** A column or a part of one. */
export interface ParquetSchemaNode {
  readonly column: Column;
  readonly element: SchemaElement;
  readonly path: readonly string[];
  /** The definition level of a value that is not null. */
  readonly definition: number;
  /** The number of lists and maps around it. */
  readonly repetition: number;
  readonly children: readonly ParquetSchemaNode[];
}

export interface ParquetSchema {
  /** As in the footer. */
  readonly elements: SchemaElement[];
  readonly nodes: readonly ParquetSchemaNode[];
}

type Parent = Pick<ParquetSchemaNode, "path" | "definition" | "repetition">;

/** Everything is optional, except the keys of maps. */
export function toParquetSchema(columns: readonly Column[]): ParquetSchema {
  const elements: SchemaElement[] = [{ name: "root", num_children: columns.length }];

  function nodeOf(column: Column, parent: Parent, isRequired: boolean): ParquetSchemaNode {
    const { id, name, type } = column;
    const levels = { ...parent, path: [...parent.path, name], definition: parent.definition + (isRequired ? 0 : 1) };
    const element: SchemaElement = { name, repetition_type: isRequired ? "REQUIRED" : "OPTIONAL", field_id: id };
    elements.push(element);
    if (typeof type === "string")
      return { ...levels, column, element: Object.assign(element, physicalTypeOf(type)), children: [] };
    const children = childColumnsOf(type);
    if (type.type === "struct") {
      element.num_children = children.length;
      return { ...levels, column, element, children: children.map((child) => nodeOf(child, levels, false)) };
    }
    const isMap = type.type === "map";
    const repeated = isMap ? "key_value" : "list";
    Object.assign(element, { num_children: 1, converted_type: isMap ? "MAP" : "LIST" });
    elements.push({ name: repeated, repetition_type: "REPEATED", num_children: children.length });
    const inner = {
      path: [...levels.path, repeated],
      definition: levels.definition + 1,
      repetition: levels.repetition + 1,
    };
    const nodes = children.map((child, index) => nodeOf(child, inner, isMap && index === 0));
    return { ...levels, column, element, children: nodes };
  }

  const root = { path: [], definition: 0, repetition: 0 };
  return { elements, nodes: columns.map((column) => nodeOf(column, root, false)) };
}

function physicalTypeOf(type: PrimitiveType): Physical {
  const decimal = parseDecimalType(type);
  if (decimal === undefined) return physicalTypes[type] ?? {};
  const stored: Physical =
    decimal.precision <= longPrecisionMax
      ? { type: "INT64" }
      : { type: "FIXED_LEN_BYTE_ARRAY", type_length: largeDecimalBytes };
  return { ...stored, converted_type: "DECIMAL", ...decimal };
}
