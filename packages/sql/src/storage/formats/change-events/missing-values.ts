/**
 * A *missing value* is the default that a database's column has in the rows whose change events are older than the
 * column. The property MISSING_VALUES has each value as its connector writes it, with the type that the connector
 * declares: `{"active":"true::boolean"}`. So the value is read exactly like a field of an event.
 */
import { parseExactJson, parseType } from "@samsa/values";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { runWithExactNumbers } from "../json-digits.ts";
import { jsonValueReader } from "../json-readers.ts";

/** Returns the text of the property, or undefined if no column has a missing value. */
export function printMissingValues(
  columns: readonly { name: string; type: string; formerNames?: readonly string[]; missingValue?: string }[],
): string | undefined {
  // A table can list a column under a former name.
  const entries = columns.flatMap(({ name, type, formerNames = [], missingValue }) =>
    missingValue === undefined ? [] : [...formerNames, name].map((each) => [each, `${missingValue}::${type}`]),
  );
  return entries.length === 0 ? undefined : JSON.stringify(Object.fromEntries(entries));
}

/** Takes one entry of the property. `plain` is its parsed JSON. Throws if the value does not fit the type. */
export function readMissingValue(entry: string, type: SqlType): { readonly plain: unknown; readonly value: SqlValue } {
  const at = entry.lastIndexOf("::");
  if (at < 0) throw new Error("It needs the form JSON::type.");
  const plain = parseExactJson(Buffer.from(entry.slice(0, at)));
  const read = jsonValueReader(type, "The value", { written: parseType(entry.slice(at + 2)) });
  return { plain, value: runWithExactNumbers(() => read(plain)) };
}
