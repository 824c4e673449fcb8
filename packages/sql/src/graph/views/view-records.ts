/** The records of a view's topic, in JSON. The value has all fields, also those of the key. */
import { nullKeyHeaderName, printTypesHeader, toBufferView, typesHeaderName } from "@samsa/values";
import { jsonFieldsWriter, jsonValueWriter } from "../../formats/json-writers.ts";
import { structTypeOfColumns } from "../../formats/typed/sql-types.ts";
import { columnsAsWritten } from "../../sources/field-names.ts";
import { type DataSource, generatedKeyName } from "../../sources/source.ts";
import type { StructField } from "../../values/sql-type.ts";
import type { Row, SqlValue } from "../../values/sql-value.ts";
import { pickColumns } from "../../views/operators/operator.ts";
import type { RecordHeader } from "../row-reader.ts";

export interface ViewRecordFormat {
  /** The values of the view's key columns. */
  readonly keyValuesOf: (row: Row) => Row;
  readonly keyOf: (row: Row) => string;
  readonly valueOf: (row: Row) => string;
  readonly headersOf: (row: Row) => readonly RecordHeader[];
}

/** `key` has the positions of the unique key in the rows. */
export function viewRecordFormat(view: DataSource, key: readonly number[], hasTypesHeader: boolean): ViewRecordFormat {
  const all = columnsAsWritten(
    { ...view, columns: view.columns.map((column) => ({ ...column, role: "value" })) },
    "value",
  );
  const isGenerated = view.columns.at(-1)?.name === generatedKeyName;
  const keyIndexes = [...all.keys()].filter((index) => view.columns[index]?.role === "key");
  const [keys, values] = [keyIndexes.map((index) => all[index] as StructField), isGenerated ? all.slice(0, -1) : all];
  const keyValuesOf = (row: Row): Row =>
    isGenerated ? [generatedKey(pickColumns(row, key))] : pickColumns(row, keyIndexes);
  const [writeSingle, writeKey, writeValue] = [
    jsonValueWriter((keys[0] as StructField).type),
    jsonFieldsWriter(keys),
    jsonFieldsWriter(values),
  ];
  const types = printTypesHeader({
    topic: view.topic,
    key: structTypeOfColumns(keys),
    value: structTypeOfColumns(values),
    precision: "computed",
  });
  const headers = hasTypesHeader ? [{ key: typesHeaderName, value: Buffer.from(types) }] : [];
  const nullKeyHeaders = [...headers, { key: nullKeyHeaderName, value: Buffer.from("true") }];
  return {
    keyValuesOf,
    // A compacted topic needs a key, so that of the NULL group is the text `null`.
    keyOf: (row) => (keys.length === 1 ? writeSingle(keyValuesOf(row)[0] ?? null) : writeKey(keyValuesOf(row), 0)),
    valueOf: (row) => writeValue(row, 0),
    headersOf: (row) => (!isGenerated && keyIndexes.some((index) => row[index] === null) ? nullKeyHeaders : headers),
  };
}

/** A short text that differs for different values of one type, such as `0:17`. */
function generatedKey(value: SqlValue, depth = 0): string {
  if (typeof value === "string") return /^[\w.-]+$/.test(value) && value !== "null" ? value : JSON.stringify(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (ArrayBuffer.isView(value)) return `x${toBufferView(value).toString("hex")}`;
  const items = Array.from(value as Iterable<SqlValue>, (item) => generatedKey(item, depth + 1)).join(":");
  return depth > 0 ? `(${items})` : items || "row";
}
