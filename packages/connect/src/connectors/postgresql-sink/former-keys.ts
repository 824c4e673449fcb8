/** Finds keys that the first release stored in another form, so that later changes miss their rows. */
import type { Row, TypedColumnValue } from "../row-changes/row-change.ts";
import { widenedFloat32 } from "../row-changes/typed-text.ts";
import { type ColumnType, toPostgresValue } from "./sql-value.ts";

export const formerKeysWarning = (table: string): string =>
  `${table} has earlier rows whose key is undecoded base64, or a float with more digits. So it may have rows twice and keep deleted ones. Delete its rows, and copy the table again.`;

/** Returns undefined if the key has only one form. */
export function formerKeyOf(key: Row, columns: ReadonlyMap<string, ColumnType>): Row | undefined {
  let former: Row | undefined;
  for (const [name, given] of key) {
    const column = columns.get(name);
    const value = column && formerValueOf(given, column, name);
    if (value !== undefined)
      former = new Map(former ?? key).set(name, { value, schema: undefined, type: undefined, sourceType: undefined });
  }
  return former;
}

function formerValueOf(given: TypedColumnValue, column: ColumnType, name: string): unknown {
  if (column.name === "float8") return widenedFloat32(given.value, given.schema);
  if (column.name === "_bytea" && given.type?.kind === "list" && Array.isArray(given.value)) {
    const item = { ...given, schema: given.schema?.items, type: given.type.items };
    const items = given.value
      .flat(Infinity)
      .map((value) => formerValueOf({ ...item, value }, { ...column, name: "bytea" }, name));
    return items.length === 0 || items.includes(undefined) ? undefined : items;
  }
  if (column.name !== "bytea" || given.type?.kind !== "bytes") return undefined;
  const untyped = toPostgresValue({ ...given, type: undefined }, column, name);
  if (typeof untyped !== "string" || untyped.toLowerCase() === toPostgresValue(given, column, name)) return undefined;
  // Base64 such as AAAB was read as hexadecimal.
  return untyped.startsWith("\\x") ? untyped : `\\x${Buffer.from(untyped).toString("hex")}`;
}
