/** Creates rows that the engine stores all in the same way. It would convert a row of numbers when a text is set. */
import type { SqlValue } from "./sql-value.ts";

const nulls = (length: number): SqlValue[] => [...new Array<SqlValue>(length).fill(null)];
const templates = Array.from({ length: 64 }, (_, length) => nulls(length));

/** Its values are NULL. */
export function newRow(length: number): SqlValue[] {
  return length < templates.length ? (templates[length] as SqlValue[]).slice() : nulls(length);
}
