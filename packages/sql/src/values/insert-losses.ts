/** Finds what an inserted value loses when it is converted to the type of its column. */
import { parseDecimal, rescaleDecimal } from "./decimals.ts";
import { formatSqlType, type SqlType } from "./sql-type.ts";
import type { Row, SqlValue } from "./sql-value.ts";

/** `from` can be converted to `to`. `path` names the value. */
export function* lossyInsertWarnings(value: SqlValue, from: SqlType, to: SqlType, path: string): Generator<string> {
  if (value === null) return;
  if (from.kind === "VARCHAR") yield* lossyTextWarnings(value as string, to, path);
  if (from.kind === "ARRAY" && to.kind === "ARRAY")
    for (const item of value as Row) yield* lossyInsertWarnings(item, from.items, to.items, `${path}[]`);
  if (from.kind === "MAP" && to.kind === "MAP")
    for (const [key, item] of value as ReadonlyMap<SqlValue, SqlValue>) {
      yield* lossyInsertWarnings(key, from.keys, to.keys, `${path}[]`);
      yield* lossyInsertWarnings(item, from.values, to.values, `${path}[]`);
    }
  if (from.kind === "STRUCT" && to.kind === "STRUCT")
    for (const [index, { name, type }] of from.fields.entries()) {
      const field = to.fields.find((each) => each.name === name);
      const item = (value as Row)[index] ?? null;
      if (field !== undefined) yield* lossyInsertWarnings(item, type, field.type, `${path}->${name}`);
      else if (item !== null) yield droppedFieldWarning(path, name);
    }
}

export const droppedFieldWarning = (path: string, name: string): string =>
  `${path} has no field ${name}, so that value is not written.`;

export function* lossyTextWarnings(text: string, to: SqlType, path: string): Generator<string> {
  if ((to.kind === "TIME" || to.kind === "TIMESTAMP") && /[.,]\d{3}0*[1-9]/.test(text))
    yield `${path} stores only milliseconds, so '${text}' is truncated.`;
  if (to.kind !== "DECIMAL") return;
  const { digits = 0n, scale = 0 } = parseDecimal(text.trim()) ?? {};
  if (scale > to.scale && rescaleDecimal(rescaleDecimal(digits, scale, to.scale), to.scale, scale) !== digits)
    yield `${path} is ${formatSqlType(to)}, so '${text}' is rounded.`;
}
