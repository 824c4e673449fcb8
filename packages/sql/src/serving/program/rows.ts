/** Converts result rows to JavaScript objects. */
import { formatMapKey } from "../../common/values/json-text.ts";
import { isJsonType } from "../../common/values/postgresql-types.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { formatSqlValue } from "../../common/values/value-text.ts";

export interface ResultColumns {
  readonly columns: readonly { readonly name: string; readonly type: SqlType }[];
}

/** Returns integers beyond 2^53 as bigints if `bigints`; otherwise throws an Error that names the column. */
export function rowToObject<Result>({ columns }: ResultColumns, row: Row, bigints: boolean): Result {
  const entries = columns.map(({ name, type }, index) => [name, plain(row[index] ?? null, type, name, bigints)]);
  return Object.fromEntries(entries) as Result;
}

function plain(value: SqlValue, type: SqlType, column: string, bigints: boolean): unknown {
  if (value === null) return null;
  if (isJsonType(type)) return JSON.parse(value as string);
  if (type.variant === "interval") return formatSqlValue(value, type);
  switch (type.kind) {
    case "BIGINT":
      if (typeof value === "bigint" && !bigints)
        throw new RangeError(
          `${column} is ${value}, beyond 2^53, so a number would lose digits. Set the option "bigints" to true.`,
        );
      return value;
    case "DECIMAL":
    case "DATE":
    case "TIME":
    case "TIMESTAMP":
      return formatSqlValue(value, type);
    case "ARRAY":
      return (value as Row).map((item) => plain(item, type.items, column, bigints));
    case "MAP":
      return Object.fromEntries(
        Array.from(value as ReadonlyMap<SqlValue, SqlValue>, ([key, item]) => [
          formatMapKey(key, type.keys),
          plain(item, type.values, column, bigints),
        ]),
      );
    case "STRUCT":
      return Object.fromEntries(
        type.fields.map(({ name, type: fieldType }, index) => [
          name,
          plain((value as Row)[index] ?? null, fieldType, column, bigints),
        ]),
      );
    default:
      return value;
  }
}
