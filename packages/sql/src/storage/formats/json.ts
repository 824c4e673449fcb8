/**
 * The format JSON: an object with a field for each column (*wrapped*), or the bare value of a single column. A row is
 * first tried with the fast reader, which works on its bytes. The general reader takes all other rows, and all rows
 * that need the writer's declared type (`written`) or a check of their field names.
 */

import { formatSqlType, type SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { fastJsonRowReader } from "./fast-json-reader.ts";
import { mayLoseFractionAsDouble, readJsonWithExactRetry } from "./json-digits.ts";
import { jsonFieldsReader, jsonValueReader, needsWriterSchemaType } from "./json-readers.ts";
import { jsonFieldsWriter, jsonValueWriter } from "./json-writers.ts";
import { createFieldRenameDetector, type FieldRenameDetector } from "./renamed-fields.ts";
import type { FormatColumn, FormatReadOptions, RowFormat } from "./row-format.ts";
import { schemaMismatchReports } from "./typed/unread-fields.ts";
import { decodeUtf8WithoutBom } from "./utf8-text.ts";

/** Several columns are always wrapped in an object. */
export function jsonFormat(
  columns: readonly FormatColumn[],
  isWrapped: boolean,
  given: FormatReadOptions = {},
): RowFormat {
  for (const { name, type } of columns) refuseOtherKeys(type, name);
  const single = !isWrapped && columns.length === 1 ? columns[0] : undefined;
  const whole: SqlType = single?.type ?? { kind: "STRUCT", fields: columns };
  const isTyped = needsWriterSchemaType(given.written, whole);
  const isChecked = needsCheck(given, whole);
  const { written, report, firstMeanings, readsEmptyAsNull } = given;
  const options =
    isTyped || isChecked || written?.kind !== "struct" ? given : { written, report, firstMeanings, readsEmptyAsNull };
  const hasDecimals = columns.some(({ type }) => formatSqlType(type).includes("DECIMAL("));
  const parse = (bytes: Buffer, read: (json: unknown) => void): void => {
    const text = decodeUtf8WithoutBom(bytes, report);
    // A double does not show that it has lost decimal places.
    const needsDigits = isTyped || (hasDecimals && /[\d.]{16}/.test(text)) || mayLoseFractionAsDouble(text);
    readJsonWithExactRetry(text, needsDigits, read);
  };
  if (single !== undefined) {
    const readValue = jsonValueReader(single.type, `\`${single.name}\``, options);
    const writeValue = jsonValueWriter(single.type);
    return {
      decode: (bytes, row, from) =>
        parse(bytes, (json) => {
          row[from] = readValue(json);
        }),
      encode(row, from) {
        const value = row[from] ?? null;
        return value === null ? null : writeValue(value);
      },
    };
  }
  const detectRenames = withPayloadReport(createFieldRenameDetector(columns, "", options), columns, options);
  const readPlain = isTyped || isChecked ? undefined : fastJsonRowReader(columns, detectRenames, given.unused);
  const read = jsonFieldsReader(columns, "", options, detectRenames);
  return {
    decode(bytes, row, from) {
      if (readPlain?.(bytes, row, from) !== true) parse(bytes, (json) => read(json ?? {}, row, from));
    },
    encode: jsonFieldsWriter(columns),
  };
}

export function jsonOfValue(value: SqlValue, column: FormatColumn): string {
  refuseOtherKeys(column.type, column.name);
  return jsonValueWriter(column.type)(value);
}

export function valueOfJson(json: string, column: FormatColumn): SqlValue {
  const row: SqlValue[] = [null];
  jsonFormat([column], false).decode(Buffer.from(json), row, 0);
  return row[0] ?? null;
}

/** Reports once that the rows are in the `{ schema, payload }` of Kafka Connect's JsonConverter. */
function withPayloadReport(
  detectRenames: FieldRenameDetector | undefined,
  columns: readonly FormatColumn[],
  { report }: FormatReadOptions,
): FieldRenameDetector | undefined {
  if (report === undefined || columns.some(({ name }) => /^(schema|payload)$/i.test(name))) return detectRenames;
  let isReported = false;
  return (names) => {
    detectRenames?.(names);
    if (isReported || names.join() !== "schema,payload") return;
    isReported = true;
    report("The row is in the field payload, which no column reads. Add ENVELOPE = 'UNWRAPPED'.");
  };
}

/** Whether each object is compared with the columns: a key always is, a value if its schema suggests a renamed field. */
function needsCheck({ check, written }: FormatReadOptions, type: SqlType): boolean {
  if (check === undefined) return false;
  return (
    check.part !== "value" || (written !== undefined && !schemaMismatchReports(check, written, type, "").next().done)
  );
}

function refuseOtherKeys(type: SqlType, name: string): void {
  if (type.kind === "ARRAY") refuseOtherKeys(type.items, name);
  if (type.kind === "STRUCT") for (const field of type.fields) refuseOtherKeys(field.type, name);
  if (type.kind !== "MAP") return;
  if (type.keys.kind !== "VARCHAR") {
    throw new Error(`\`${name}\` contains a ${formatSqlType(type)}, but JSON only supports maps with keys of STRING.`);
  }
  refuseOtherKeys(type.values, name);
}
