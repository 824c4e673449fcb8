/**
 * A fast path that reads the key or the row of a database's change event straight from its JSON bytes. Our connectors
 * declare each field's name and type in the record header `samsa.types`. If the object has exactly these fields, in
 * their order and without white space, the bytes before each value are known, such as `,"name":`, and need no parsing.
 *
 * On anything unusual, `read` returns false, and the caller uses the general path. That includes a *loss*, which is a
 * value that does not reach its column unchanged, and Debezium's *placeholder* for an unchanged large value.
 */
import { isIntegerKind, JsonScanner, placeholderPredicate, type StructType, type Type } from "@samsa/values";
import { isSameValue } from "../../../common/values/comparing.ts";
import { formatSqlType, type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { type BytePattern, type CursorColumn, cursorColumnOf, type JsonCursor, patternOf } from "../json-cursor.ts";
import { runWithExactNumbers } from "../json-digits.ts";
import { jsonValueReader, needsWriterSchemaType } from "../json-readers.ts";
import { type FormatColumn, type FormatReadOptions, observing } from "../row-format.ts";
import type { PlainValueReader } from "../typed/typed-readers.ts";

export interface FieldTarget extends FormatColumn {
  /** The position in the row. */
  readonly index: number;
  /** The row has this value already, from the record's key. */
  readonly repeatsKey?: boolean;
}

interface DeclaredField {
  readonly before: BytePattern;
  /** The position in the row, or -1 if no column reads the field. */
  readonly index: number;
  readonly repeatsKey: boolean;
  /** Undefined if the cursor cannot be used for this field, so that all its values need `read`. */
  readonly column: CursorColumn | undefined;
  readonly read: PlainValueReader | undefined;
}

const quote = 0x22;
const closeBrace = 0x7d;
/** The nesting depth of a value in the row of an envelope. */
const valueDepth = 2;
const scanner = new JsonScanner();
const isPlaceholder = placeholderPredicate();

/** Whether each column has one field. A STRUCT needs the general path, which compares it with earlier records. */
export function hasFieldsFor({ fields }: StructType, columns: readonly FormatColumn[]): boolean {
  const names = new Set(fields.map(({ name }) => name.toUpperCase()));
  if (names.size === 0 || names.size < fields.length) return false;
  return columns.every(({ name, type }) => names.delete(name.toUpperCase()) && !formatSqlType(type).includes("STRUCT"));
}

export class DeclaredFields {
  readonly #fields: readonly DeclaredField[];
  #hasLoss = false;

  /** The targets must pass `hasFieldsFor`. */
  constructor({ fields }: StructType, targets: readonly FieldTarget[], { check }: FormatReadOptions = {}) {
    const byName = new Map(targets.map((target) => [target.name.toUpperCase(), target]));
    const report = (): void => {
      this.#hasLoss = true;
    };
    this.#fields = fields.map(({ name, type: written }, position) => {
      const target = byName.get(name.toUpperCase());
      const { type, index = -1, repeatsKey = false } = target ?? {};
      return {
        before: patternOf(`${position === 0 ? "{" : ","}${JSON.stringify(name)}:`),
        index,
        repeatsKey,
        column: type && isNeverReported(written, type, check?.part === "primaryKey") ? cursorColumnOf(type) : undefined,
        read: type && observing(target, jsonValueReader(type, name, { written, check, report })),
      };
    });
  }

  /** Returns false for any other JSON, and if a value is invalid, has a loss or is the default placeholder. */
  read(cursor: JsonCursor, row: SqlValue[], from: number): boolean {
    for (const { before, index, repeatsKey, column, read } of this.#fields) {
      if (!cursor.skipPattern(before)) return false;
      if (repeatsKey && column?.isUuid && row[index] !== null && cursor.skipAscii(row[index] as string)) continue;
      const start = cursor.at;
      let value = index < 0 ? skipValue(cursor) : column && cursor.readValue(column);
      if (value === undefined) value = this.#readAnyValue(cursor, start, read);
      else if (typeof value === "string" && !column?.isUuid && isPlaceholder(value)) return false;
      if (value === undefined) return false;
      if (repeatsKey) {
        if (!isSameValue(value, row[index] ?? null)) return false;
      } else if (index >= 0) row[from + index] = value;
    }
    return cursor.skip(closeBrace);
  }

  #readAnyValue(cursor: JsonCursor, start: number, read: PlainValueReader | undefined): SqlValue | undefined {
    try {
      const plain = scanner.reset(cursor.bytes, start, cursor.end).readValue("exact", valueDepth);
      cursor.at = scanner.at;
      if (read === undefined) return null;
      if (isPlaceholder(plain)) return undefined;
      this.#hasLoss = false;
      const value = runWithExactNumbers(() => read(plain));
      return this.#hasLoss ? undefined : value;
    } catch {
      return undefined;
    }
  }
}

const unusedText = cursorColumnOf(varcharType, false);

/** Invalid UTF-8 in any field makes a change event invalid. */
function skipValue(cursor: JsonCursor): SqlValue | undefined {
  cursor.skipSpace();
  return cursor.readValue(cursor.bytes[cursor.at] === quote ? unusedText : undefined);
}

/** Whether the general path has nothing to report about any value that the cursor can read. */
function isNeverReported(written: Type, type: SqlType, isPrimaryKey: boolean): boolean {
  if (needsWriterSchemaType(written, type)) return false;
  if (type.kind === "VARCHAR") return type.variant !== "char";
  if (type.kind === "INT" || type.kind === "BIGINT") return isIntegerKind(written.kind);
  return !isPrimaryKey && written.kind !== "string" && type.variant !== "numeric";
}
