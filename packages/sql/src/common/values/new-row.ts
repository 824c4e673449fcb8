/**
 * Creates a row of NULLs quickly. V8 stores all such arrays in the same way, whereas it would convert an array of
 * numbers when a text is put into it.
 */
import type { SqlValue } from "./sql-value.ts";

const nulls = (length: number): SqlValue[] => [...new Array<SqlValue>(length).fill(null)];
const templates = Array.from({ length: 64 }, (_, length) => nulls(length));

/** Not `null` itself, because V8 shares the values of a literal of constants, and copies them at the first write. */
const nil: SqlValue = null;

/** V8 allocates an array literal inline, which is several times as fast as a copy. */
export function newRow(length: number): SqlValue[] {
  // biome-ignore format: one line for each length.
  switch (length) {
    case 1: return [nil];
    case 2: return [nil, nil];
    case 3: return [nil, nil, nil];
    case 4: return [nil, nil, nil, nil];
    case 5: return [nil, nil, nil, nil, nil];
    case 6: return [nil, nil, nil, nil, nil, nil];
    case 7: return [nil, nil, nil, nil, nil, nil, nil];
    case 8: return [nil, nil, nil, nil, nil, nil, nil, nil];
    case 9: return [nil, nil, nil, nil, nil, nil, nil, nil, nil];
    case 10: return [nil, nil, nil, nil, nil, nil, nil, nil, nil, nil];
    case 11: return [nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil];
    case 12: return [nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil];
  }
  return length < templates.length ? (templates[length] as SqlValue[]).slice() : nulls(length);
}
