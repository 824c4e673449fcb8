/**
 * Converts plain values, as a schema's decoder or the JSON parser returns them, to column values. Their type
 * (`written`) is known from a schema or from the record header `samsa.types`. PostgreSQL's own types (*variants*) are
 * decoded as text and then parsed, so that they lose no digits.
 */

import { messageOf } from "@samsa/env";
import type { AnnotatedType } from "@samsa/registry/types";
import {
  ConversionError,
  createDecoder,
  decodeTextToBytes,
  findTypeMismatch,
  getOwnField,
  isPlainObject,
  type Type,
  throwIfUnconvertible,
  UnconvertibleValue,
} from "@samsa/values";
import { findCast, findScalarCast, identityConversion, type ValueConversion } from "../../../common/values/casts.ts";
import { canBeInfinite, infinityOfText } from "../../../common/values/infinite-times.ts";
import { formatSqlType, type SqlType, type StructField, varcharType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { alignTypeToColumn, mapScalarColumns, matchFieldsToColumns } from "./aligned-types.ts";
import { valueTypeOfSqlType } from "./sql-types.ts";
import { variantsFromText, withVariantsAsText } from "./variant-texts.ts";

/** Throws an Error with the path, the original and the reason if the value does not fit. */
export type PlainValueReader = (plain: unknown) => SqlValue;

/** Writes the column values into `row`, starting at index `from`. */
export type ColumnsReader = (plain: unknown, row: SqlValue[], from: number) => void;

/** Replaces the reader of the column with this index. */
export type ColumnReaderWrapper = (read: PlainValueReader, index: number) => PlainValueReader;

/** `path` names the value in errors. */
export function typedValueReader(written: AnnotatedType, column: SqlType, path: string): PlainValueReader {
  const read = finiteValueReader(written, column, path);
  if (!canBeInfinite(column)) return read;
  return (plain) => {
    try {
      return read(plain);
    } catch (error) {
      // A decoder names Debezium's numbers for the infinities by these words.
      const infinity = error instanceof ConversionError ? infinityOfText(error.misfit.original) : undefined;
      if (infinity === undefined) throw error;
      return infinity;
    }
  };
}

function finiteValueReader(written: AnnotatedType, column: SqlType, path: string): PlainValueReader {
  const texts = withVariantsAsText(column);
  if (texts !== column) {
    const [read, parse] = [typedValueReader(written, texts, path), variantsFromText(column)];
    return (plain) => {
      const value = read(plain);
      try {
        return value === null ? null : parse(value);
      } catch (cause) {
        throw new Error(`${path}: ${messageOf(cause)}`, { cause });
      }
    };
  }
  const from = alignTypeToColumn(written, column);
  const exact = mapScalarColumns(from, column, exactType);
  const decode = createDecoder(from, valueTypeOfSqlType(exact));
  const finish = findCast(exact, column, lastStep) ?? identityConversion;
  return (plain) => {
    if (plain === null || plain === undefined) return null;
    const decoded = decode(plain);
    if (decoded instanceof UnconvertibleValue) return throwIfUnconvertible<never>(decoded.within(path));
    try {
      return decoded === null ? null : finish(decoded);
    } catch (error) {
      throw error instanceof ConversionError ? new ConversionError(error.misfit.within(path)) : error;
    }
  };
}

/** Columns without a field are NULL, and fields without a column are ignored. */
export function typedColumnsReader(
  written: AnnotatedType,
  columns: readonly StructField[],
  guard: ColumnReaderWrapper = (read) => read,
): ColumnsReader {
  const fields = matchFieldsToColumns(written.kind === "struct" ? written.fields : [], columns);
  const readers = columns.map(({ name, type }, index) => {
    const field = fields[index];
    return (
      field && { property: field.property ?? field.name, read: guard(typedValueReader(field.type, type, name), index) }
    );
  });
  return (plain, row, from) => {
    if (!isPlainObject(plain) || written.kind !== "struct")
      throwIfUnconvertible(new UnconvertibleValue(plain, "has no fields for columns"));
    else
      for (const [index, each] of readers.entries())
        row[from + index] = each?.read(getOwnField(plain, each.property)) ?? null;
  };
}

const exactKinds: readonly Type["kind"][] = ["int64", "uint64", "decimal", "numeric"];

/** A DOUBLE column rounds exact numbers, as it does in expressions. They are decoded as text first, and so is base64. */
function exactType(from: Type, column: SqlType): SqlType {
  if (column.kind === "DOUBLE") return exactKinds.includes(from.kind) ? varcharType : column;
  return column.kind === "BYTES" && from.kind === "string" ? varcharType : column;
}

function lastStep(from: SqlType, to: SqlType): ValueConversion | undefined {
  if (from.kind === "VARCHAR" && to.kind === "BYTES") return (value) => decodeExactBase64(value as string);
  if (to.kind !== "TIMESTAMP") return findScalarCast(from, to);
  return (value) =>
    typeof value === "number" ? value : throwIfUnconvertible<never>(new UnconvertibleValue(value, beyondTimestamps));
}

/** Refuses base64 with spare bits. A decoder ignores those bits, so texts such as NO and NL would become equal. */
function decodeExactBase64(text: string): Buffer {
  const bytes = decodeTextToBytes(text, "base64");
  const digits = text.replaceAll("=", "").replaceAll("+", "-").replaceAll("/", "_");
  if (bytes !== undefined && bytes.toString("base64url") === digits) return bytes;
  return throwIfUnconvertible<never>(new UnconvertibleValue(text, "is not base64"));
}

const beyondTimestamps = "is outside the range of TIMESTAMP";

/** Returns why no value of the type can be read into the column; undefined if some can. */
export function findColumnTypeMismatch(written: AnnotatedType, { name, type }: StructField): string | undefined {
  const read = withVariantsAsText(type);
  const reason = findTypeMismatch(alignTypeToColumn(written, read), valueTypeOfSqlType(read));
  return reason && `The column ${name} is ${formatSqlType(type)}, but ${reason}.`;
}
