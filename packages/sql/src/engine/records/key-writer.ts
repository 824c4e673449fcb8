/**
 * Serializes and deserializes the keys of a query's rows, and converts them between formats. Keys pass through a
 * `streams` topology as bytes, so both sides of a join, and the result's topic, need them in the right format.
 */
import { toBufferView } from "@samsa/values";
import { identityConversion } from "../../common/values/casts.ts";
import { lossyInsertWarnings } from "../../common/values/insert-losses.ts";
import { haveSameJson } from "../../common/values/postgresql-types.ts";
import { isSameType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { wideningConversion } from "../../common/values/widening.ts";
import { createRowFormat, formatHasSchema } from "../../storage/formats/create-format.ts";
import type { FormatSettings } from "../../storage/formats/format-settings.ts";
import { type FormatReadOptions, fieldNameOf } from "../../storage/formats/row-format.ts";
import type { KeyFormatAndColumns, SerializedKey } from "./flow.ts";

/** Gets the values that the format does not keep. */
type Report = (loss: string) => void;

/** The returned function returns null if there is no key. */
export function createKeyWriter(
  { format, columns }: KeyFormatAndColumns,
  report?: Report,
): (values: Row) => Uint8Array | null {
  const writer = createRowFormat(format, columns, "key");
  return (values) => {
    const written = writer.encode(values, 0, report);
    return typeof written === "string" ? Buffer.from(written) : written;
  };
}

export function createKeyReader(
  { format, columns }: KeyFormatAndColumns,
  options?: FormatReadOptions,
): (key: Uint8Array) => SqlValue[] {
  // CEIL and ROUND can exceed their precision. Readers of the result report that.
  const wide = columns.map(({ name, type, field }) => ({
    name,
    field,
    type: type.kind === "DECIMAL" && !formatHasSchema(format.name) ? { ...type, precision: type.precision + 1 } : type,
  }));
  const reader = createRowFormat(format, wide, "key", options);
  return (key) => {
    const values = new Array<SqlValue>(columns.length).fill(null);
    reader.decode(toBufferView(key), values, 0);
    return values;
  };
}

/**
 * Converts keys to another format or to wider types. Returns undefined if the bytes are the same. `renamed` has the
 * columns of `to` with the names that are written.
 */
export function createKeyConverter(
  from: KeyFormatAndColumns,
  to: KeyFormatAndColumns,
  report?: Report,
  renamed?: KeyFormatAndColumns["columns"],
): ((key: SerializedKey) => SerializedKey | null) | undefined {
  if (renamed === undefined && areSameBytes(from, to)) return undefined;
  const read = createKeyReader(from);
  const write = createKeyWriter({ ...to, columns: renamed ?? to.columns }, report);
  const conversions = from.columns.map(({ type }, index) => wideningConversion(type, to.columns[index]?.type ?? type));
  const converted = (value: SqlValue, index: number): SqlValue => {
    const [own, target] = [from.columns[index], to.columns[index]];
    if (own !== undefined && target !== undefined && typeof value === "object")
      for (const loss of lossyInsertWarnings(value, own.type, target.type, target.name)) report?.(loss);
    return value === null ? null : (conversions[index] ?? identityConversion)(value);
  };
  const translated = (key: Uint8Array): Uint8Array | null => write(read(key).map(converted));
  return (key) => {
    if (!("startMs" in key)) return translated(key);
    const inner = translated(key.key);
    return inner === null ? null : { ...key, key: inner };
  };
}

/** The name of a single key column is not part of the bytes. */
function areSameBytes(one: KeyFormatAndColumns, other: KeyFormatAndColumns): boolean {
  if (!isSameFormat(one.format, other.format)) return false;
  if (!one.columns.every(({ type }, index) => isSameType(type, other.columns[index]?.type ?? type))) return false;
  if (!one.columns.every(({ type }, index) => haveSameJson(type, other.columns[index]?.type ?? type))) return false;
  return one.columns.length === 1 || String(one.columns.map(fieldNameOf)) === String(other.columns.map(fieldNameOf));
}

export function isSameFormat(one: FormatSettings, other: FormatSettings): boolean {
  return one.name === other.name && (one.delimiter ?? ",") === (other.delimiter ?? ",");
}
