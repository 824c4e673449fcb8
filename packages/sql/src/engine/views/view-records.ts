/**
 * Encodes the changes of a view as the records of its topic, in JSON. The value has all fields, including those of the
 * key. A retracted row (a negative weight) becomes a deletion. A view whose unique key is not among its columns gets a
 * *generated key*, which is a text from the key's values, such as "0:17" for a partition and an offset.
 */

import { nullKeyHeaderName, printTypesHeader, toBufferView, typesHeaderName } from "@samsa/values";
import type { StructField } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { withTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { type SqlSemanticsVersion, versionOf } from "../../language/settings/statement-version.ts";
import { columnsAsWritten } from "../../language/sources/field-names.ts";
import { type DataSource, generatedKeyName, scaledColumnsOf, scalePositionsOf } from "../../language/sources/source.ts";
import { ByteWriter } from "../../storage/formats/byte-writer.ts";
import {
  isNaturalNumber,
  type JsonByteWriter,
  jsonFieldsByteWriter,
  jsonValueByteWriter,
  writeNaturalNumber,
} from "../../storage/formats/json-byte-writers.ts";
import { structTypeOfColumns } from "../../storage/formats/typed/sql-types.ts";
import { pickColumns } from "../dataflow/operators/operator.ts";
import type { ProcessingLog } from "../records/graph-context.ts";
import { nullDocumentsHeaderName, nullDocumentsWriter } from "../records/null-documents.ts";
import type { RecordHeader } from "../records/row-reader.ts";
import { rowBytesMax } from "./stages/change-batches.ts";

export interface ViewRecordFormat {
  /** The size of the largest key and value that the topic takes; by default for Kafka's default limit. */
  readonly rowBytesMax?: number | undefined;
  /** The values of the view's key columns. */
  readonly keyValuesOf: (row: Row) => Row;
  readonly keyOf: (row: Row) => Buffer;
  readonly valueOf: (row: Row) => Buffer;
  readonly headersOf: (row: Row) => readonly RecordHeader[];
  /** `nullDocuments` is the value of the header that lists the JSON columns whose null is a document and not NULL. */
  readonly headersFor: (hasNullKey: boolean, nullDocuments: string | undefined) => readonly RecordHeader[];
}

const out = new ByteWriter();
const [quote, colon] = [0x22, 0x3a];

/** `key` has the positions of the unique key in the rows. */
export function viewRecordFormat(
  view: DataSource,
  key: readonly number[],
  hasTypesHeader: boolean,
  version: SqlSemanticsVersion,
): ViewRecordFormat {
  const all = columnsAsWritten(
    { ...view, columns: view.columns.map((column) => ({ ...column, role: "value" })) },
    "value",
  );
  const isGenerated = view.columns.at(-1)?.name === generatedKeyName;
  const keyIndexes = [...all.keys()].filter((index) => view.columns[index]?.role === "key");
  const [keys, values] = [keyIndexes.map((index) => all[index] as StructField), isGenerated ? all.slice(0, -1) : all];
  const keyValuesOf = (row: Row): Row =>
    isGenerated ? [generatedKey(pickColumns(row, key))] : pickColumns(row, keyIndexes);
  const writeSingle = jsonValueByteWriter((keys[0] as StructField).type);
  const writeSingleKey: JsonByteWriter<Row> = (_, row) => {
    if (!isGenerated || !writeKeyOfNumbers(row, key)) writeSingle(out, keyValuesOf(row)[0] ?? null);
  };
  const types = printTypesHeader({
    topic: view.topic,
    key: structTypeOfColumns(keys),
    value: structTypeOfColumns(values),
    precision: "computed",
  });
  const headers = hasTypesHeader ? [{ key: typesHeaderName, value: Buffer.from(types) }] : [];
  const nullKeyHeaders = [...headers, { key: nullKeyHeaderName, value: Buffer.from("true") }];
  const nullDocumentsOf = nullDocumentsWriter(versionOf({ version }).marksNullDocuments ? values : []);
  const headersFor: ViewRecordFormat["headersFor"] = (hasNullKey, nullDocuments) => {
    const usual = hasNullKey ? nullKeyHeaders : headers;
    if (nullDocuments === undefined) return usual;
    return [...usual, { key: nullDocumentsHeaderName, value: Buffer.from(nullDocuments) }];
  };
  return {
    keyValuesOf,
    // A compacted topic needs a key, so the key of the NULL group is the text `null`.
    keyOf: encoder(keys.length === 1 ? writeSingleKey : jsonFieldsByteWriter(keys, keyIndexes)),
    valueOf: encoder(withScales(jsonFieldsByteWriter(values, [...values.keys()]), view)),
    headersFor,
    headersOf: (row) =>
      headersFor(!isGenerated && keyIndexes.some((index) => row[index] === null), nullDocumentsOf(row)),
  };
}

/** A row that is too large becomes a deletion. Returns undefined if even the key is too large. */
export function encodeViewRecord(
  format: ViewRecordFormat,
  row: Row,
  weight: number,
  log: ProcessingLog,
): { readonly key: Buffer; readonly value: Buffer | null; readonly headers: readonly RecordHeader[] } | undefined {
  const key = format.keyOf(row);
  const value = weight < 0 ? null : format.valueOf(row);
  const headers = format.headersOf(row);
  const bytesMax = format.rowBytesMax ?? rowBytesMax;
  if (key.length + (value?.length ?? 0) <= bytesMax) return { key, value, headers };
  log({
    doing: "writing a row",
    reason: `The row is left out of the topic, because it has more than ${bytesMax} bytes.`,
  });
  return key.length > bytesMax ? undefined : { key, value: null, headers };
}

function withScales(write: JsonByteWriter<Row>, view: DataSource): JsonByteWriter<Row> {
  const positions = scalePositionsOf(view);
  const scaled = scaledColumnsOf(view).map(
    (column, at) => [view.columns.indexOf(column), column.type, positions[at] as number] as const,
  );
  if (scaled.length === 0) return write;
  return (into, row) => {
    const printed = [...row];
    for (const [at, type, scaleAt] of scaled) printed[at] = withTrailingZeros(row[at] ?? null, type, row[scaleAt]);
    write(into, printed);
  };
}

function encoder(write: JsonByteWriter<Row>): (row: Row) => Buffer {
  return (row) => {
    out.truncate(0);
    write(out, row);
    return out.take();
  };
}

/** Writes the usual generated key, such as that of a partition and an offset. Returns false for any other. */
function writeKeyOfNumbers(row: Row, key: readonly number[]): boolean {
  if (key.length === 0 || !key.every((index) => isNaturalNumber(row[index]))) return false;
  for (const index of key) {
    out.byte(out.length === 0 ? quote : colon);
    writeNaturalNumber(out, row[index] as number);
  }
  out.byte(quote);
  return true;
}

/** A short text that differs for different values of one type, such as `0:17`. */
function generatedKey(value: SqlValue, depth = 0): string {
  if (typeof value === "string") return /^[\w.-]+$/.test(value) && value !== "null" ? value : JSON.stringify(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (ArrayBuffer.isView(value)) return `x${toBufferView(value).toString("hex")}`;
  const items = Array.from(value as Iterable<SqlValue>, (item) => generatedKey(item, depth + 1)).join(":");
  return depth > 0 ? `(${items})` : items || "row";
}
