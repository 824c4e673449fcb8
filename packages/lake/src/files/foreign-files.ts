/** Checks that the reader understands all of a file that another engine wrote, before its rows are written again. */
import { type FileMetaData, parquetSchema, type SchemaElement, type SchemaTree } from "hyparquet";
import {
  type Column,
  type ColumnType,
  childColumnsOf,
  type PrimitiveType,
  parseDecimalType,
} from "../columns/column.ts";
import { isSupportedCodec, parquetTimeUnitOf } from "./leaf-reader.ts";

/** With the narrower types from which a column can be promoted. */
const physicalTypes: Readonly<Record<string, readonly SchemaElement["type"][]>> = {
  boolean: ["BOOLEAN"],
  int: ["INT32"],
  long: ["INT32", "INT64"],
  float: ["FLOAT"],
  double: ["FLOAT", "DOUBLE"],
  string: ["BYTE_ARRAY"],
  uuid: ["FIXED_LEN_BYTE_ARRAY"],
  binary: ["BYTE_ARRAY", "FIXED_LEN_BYTE_ARRAY"],
  date: ["INT32"],
};

/** Whether each value of the columns is read exactly. */
export function canReadParquetLosslessly(footer: FileMetaData, columns: readonly Column[]): boolean {
  const chunks = footer.row_groups.flatMap((group) => group.columns);
  return (
    chunks.every(({ meta_data: chunk }) => chunk !== undefined && isSupportedCodec(chunk.codec)) &&
    fieldsMatch(parquetSchema(footer), columns)
  );
}

/** A field with an unknown id was dropped. One without an id can be any column. */
function fieldsMatch({ children }: SchemaTree, columns: readonly Column[]): boolean {
  const types = new Map(columns.map(({ id, type }) => [id, type]));
  return children.every((child) => {
    const { field_id: id } = child.element;
    const type = id === undefined ? undefined : types.get(id);
    return id !== undefined && (type === undefined || matches(child, type));
  });
}

function matches(node: SchemaTree, type: ColumnType): boolean {
  if (node.element.repetition_type === "REPEATED") return false;
  if (typeof type === "string") return leafMatches(node.element, type);
  const [first] = node.children;
  if (first === undefined) return false;
  if (type.type === "struct") return fieldsMatch(node, type.fields);
  const members = childColumnsOf(type);
  return (
    first.element.repetition_type === "REPEATED" &&
    first.children.length === members.length &&
    members.every((member, index) => matches(first.children[index] as SchemaTree, member.type))
  );
}

function leafMatches(element: SchemaElement, type: PrimitiveType): boolean {
  // The reader takes all integers for signed ones.
  const { logical_type: logical, converted_type: converted, scale = 0 } = element;
  if (converted?.startsWith("UINT") === true || (logical?.type === "INTEGER" && !logical.isSigned)) return false;
  if (type.startsWith("time")) return element.type === "INT64" && parquetTimeUnitOf(element) === "MICROS";
  const decimal = parseDecimalType(type);
  if (decimal === undefined) return physicalTypes[type]?.includes(element.type) === true;
  return logical?.type === "DECIMAL"
    ? logical.scale === decimal.scale
    : converted === "DECIMAL" && scale === decimal.scale;
}
