/** A digest of rows that does not depend on their order, or on how an engine writes times and fractions. */
import { hash } from "node:crypto";

const isoTime = /^\d{4}-\d\d-\d\dT/;

/** DuckDB's averages are doubles. */
function comparable(value: unknown): unknown {
  if (typeof value === "string" && isoTime.test(value)) return Date.parse(`${value}Z`);
  return typeof value === "number" && !Number.isInteger(value) ? Number(value.toPrecision(13)) : value;
}

export function digestOf(rows: readonly object[]): string {
  let sum = 0;
  for (const row of rows) {
    const hex = hash("sha1", JSON.stringify(Object.values(row).map(comparable)));
    sum = (sum + Number.parseInt(hex.slice(0, 12), 16)) % 2 ** 48;
  }
  return `${rows.length} rows with the digest ${sum.toString(16)}`;
}
