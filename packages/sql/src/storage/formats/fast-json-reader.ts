/**
 * Fast path for common JSON rows, in less than half the time of `JSON.parse`: objects of short numbers, texts, times,
 * true, false and null, straight from their bytes. All other JSON, and all errors, are left to json-readers.ts.
 *
 * Most rows have the same fields in the same order as the previous row. So the reader remembers the bytes before each
 * value, such as `,"name":`, and only compares them. It parses a name only where they differ.
 */

import type { SqlValue } from "../../common/values/sql-value.ts";
import {
  type BytePattern,
  type CursorColumn,
  cursorColumnOf,
  type JsonCursor,
  patternOf,
  sharedCursor,
} from "./json-cursor.ts";
import type { FieldRenameDetector } from "./renamed-fields.ts";
import type { FormatColumn } from "./row-format.ts";

/** Returns false if the row needs the general path; the contents of `row` are undefined then. */
export type FastJsonRowReader = (bytes: Buffer, row: SqlValue[], from: number) => boolean;

/** The field at this position of the last row. */
interface KnownField {
  /** All bytes between the previous value and its own, such as `,"name":`. */
  readonly before: BytePattern;
  readonly name: string;
  /** Undefined if no column has that name. */
  readonly column: CursorColumn | undefined;
  readonly index: number;
}

/** Fields that a row may have on the fast path. */
const fieldsMax = 1_000;

const quote = 0x22;
const comma = 0x2c;
const colon = 0x3a;
const openBrace = 0x7b;
const closeBrace = 0x7d;

/** Returns undefined if the fast path does not support the columns. The `unused` ones are checked, but may stay NULL. */
export function fastJsonRowReader(
  columns: readonly FormatColumn[],
  detectRenames?: FieldRenameDetector,
  unused?: ReadonlySet<number>,
): FastJsonRowReader | undefined {
  const indexes = new Map(columns.map(({ name }, index) => [name.toUpperCase(), index]));
  const readable = columns.map(({ type }, index) => cursorColumnOf(type, !unused?.has(index)));
  if (indexes.size < columns.length || readable.includes(undefined)) return undefined;
  const missingValues = columns.map((column) => column.missingValue ?? null);
  const lastFields: KnownField[] = [];
  /** The number of fields of the last row; 0 if `lastFields` has changed since. */
  let lastCount = 0;
  /** The columns that the last row lacks. */
  let missing: number[] = [];
  const learnField = (cursor: JsonCursor, position: number): KnownField | undefined => {
    const start = cursor.at;
    const name = position < fieldsMax && cursor.skip(position === 0 ? openBrace : comma) ? readName(cursor) : undefined;
    if (name === undefined) return undefined;
    const index = indexes.get(name.toUpperCase()) ?? -1;
    const before = patternOf(cursor.bytes.subarray(start, cursor.at));
    lastCount = 0;
    lastFields[position] = { before, name, column: index < 0 ? undefined : readable[index], index };
    return lastFields[position];
  };
  const learnRow = (count: number): boolean => {
    const fields = lastFields.slice(0, count);
    const isRead = columns.map(() => false);
    for (const { index } of fields) {
      if (index < 0) continue;
      // Duplicate names are left to the general path, which decides which one wins.
      if (isRead[index]) return false;
      isRead[index] = true;
    }
    missing = [...isRead.keys()].filter((index) => !isRead[index]);
    lastCount = count;
    detectRenames?.(fields.map(({ name }) => name));
    return true;
  };
  return (bytes, row, from) => {
    const cursor = sharedCursor;
    cursor.begin(bytes);
    let count = 0;
    for (; ; count++) {
      let field = count < lastFields.length ? lastFields[count] : undefined;
      if (field === undefined || !cursor.skipPattern(field.before)) {
        const start = cursor.at;
        if (count > 0 && cursor.skip(closeBrace)) break;
        cursor.at = start;
        field = learnField(cursor, count);
        if (field === undefined) return false;
      }
      const value = cursor.readValue(field.column);
      if (value === undefined) return false;
      if (field.index >= 0) row[from + field.index] = value;
    }
    cursor.skipSpace();
    if (cursor.at !== cursor.end || (count !== lastCount && !learnRow(count))) return false;
    for (let at = 0; at < missing.length; at++) {
      const index = missing[at] as number;
      row[from + index] = missingValues[index] as SqlValue;
    }
    return true;
  };
}

/** Reads a field name and its colon. */
function readName(cursor: JsonCursor): string | undefined {
  if (!cursor.skip(quote)) return undefined;
  const { bytes, at: start, end } = cursor;
  while (cursor.at < end && bytes[cursor.at] !== quote) cursor.at++;
  const name = bytes.utf8Slice(start, cursor.at++);
  return name.includes("\\") || !cursor.skip(colon) ? undefined : name;
}
