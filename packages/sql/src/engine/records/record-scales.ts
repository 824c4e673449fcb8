/**
 * Notes the *scale*, the number of decimal places, that a record gives each `numeric` column without a precision.
 * PostgreSQL prints 1.50 as it was written, but the decoded value is the same as that of 1.5. So the scale is taken
 * from the record: from the JSON's bytes, or from a change event's field while that is decoded.
 */

import { isPlainObject, isRawJsonNumber } from "@samsa/values";
import { numericType } from "../../common/values/postgresql-types.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { scaleOfText } from "../../common/values/trailing-zeros.ts";
import { type DataSource, scaledColumnsOf } from "../../language/sources/source.ts";
import { visitNumberFields } from "../../storage/formats/json-scales.ts";
import { fieldNameOf } from "../../storage/formats/row-format.ts";

export interface RecordScales {
  /** The source to decode with. Its decoders fill `scales`. */
  readonly source: DataSource;
  /** The scales of the current record, in the order of `scaledColumnsOf`. */
  readonly scales: SqlValue[];
  /** Must be called before each record is decoded. */
  readonly begin: (value: Uint8Array | null) => void;
}

export function observeScales(source: DataSource): RecordScales {
  const scaled = scaledColumnsOf(source);
  const scales: SqlValue[] = scaled.map(() => null);
  if (scaled.length === 0) return { source, scales, begin() {} };
  if (source.envelope === undefined) return { source, scales, begin: scaleReaderOf(source, scales) };
  const columns = source.columns.map((column) => {
    const at = scaled.indexOf(column);
    const observe = (plain: unknown): void => {
      scales[at] = scaleOf(plain);
    };
    return at < 0 ? column : { ...column, observe };
  });
  const missing = missingScalesOf(source);
  const begin = (): void => {
    for (let at = 0; at < scales.length; at++) scales[at] = missing[at] ?? null;
  };
  return { source: { ...source, columns }, scales, begin };
}

/** The scales for a record that lacks the fields. They come from the defaults with which the columns were added. */
export function missingScalesOf(source: DataSource): SqlValue[] {
  return scaledColumnsOf(source).map(
    (column) => column.missingScale ?? scaleOfText(source.missingFields?.get(fieldNameOf(column))),
  );
}

/** The value of a table with its own topic also has the key's columns. */
function scaleReaderOf(source: DataSource, scales: SqlValue[]): RecordScales["begin"] {
  const names = scaledColumnsOf(source).map((column) => JSON.stringify(fieldNameOf(column)).toUpperCase());
  const missing = missingScalesOf(source);
  const note = (name: string, scale: number): void => {
    const at = names.indexOf(name.toUpperCase());
    if (at >= 0) scales[at] = Math.min(scale, numericType.scale);
  };
  const leastScale = missing.some(Boolean) ? 0 : 1;
  return (value) => {
    for (let at = 0; at < scales.length; at++) scales[at] = missing[at] ?? null;
    if (value !== null) visitNumberFields(value, leastScale, note);
  };
}

/** A connector writes a text such as `1.50`, or Debezium's VariableScaleDecimal. */
export function scaleOf(plain: unknown): number | null {
  const text = isRawJsonNumber(plain) ? plain.rawJSON : plain;
  const scale = isPlainObject(text) ? text.scale : scaleOfText(text);
  // Further places are rounded away, so zeros must not stand for them.
  return typeof scale === "number" ? Math.min(scale, numericType.scale) : null;
}
