/**
 * Words the warnings for an inserted value that its column cannot keep exactly: a time with too many digits, a number
 * that is rounded, or a field that the column's STRUCT lacks. `path` names the value in a warning, as in
 * `address->zip`.
 */
import { parseDecimal, rescaleDecimalExactly } from "@samsa/values";
import { rescaleDecimal } from "./decimals.ts";
import { formatSqlType, type SqlType } from "./sql-type.ts";
import type { Row, SqlValue } from "./sql-value.ts";

/** `from` must be convertible to `to`. `ofText` checks each text within the value. */
export function* lossyInsertWarnings(
  value: SqlValue,
  from: SqlType,
  to: SqlType,
  path: string,
  ofText = lossyTextWarnings,
): Generator<string> {
  if (value === null) return;
  if (from.kind === "VARCHAR") yield* ofText(value as string, to, path);
  if (from.kind === "ARRAY" && to.kind === "ARRAY")
    for (const item of value as Row) yield* lossyInsertWarnings(item, from.items, to.items, `${path}[]`, ofText);
  if (from.kind === "MAP" && to.kind === "MAP")
    for (const [key, item] of value as ReadonlyMap<SqlValue, SqlValue>) {
      yield* lossyInsertWarnings(key, from.keys, to.keys, `${path}[]`, ofText);
      yield* lossyInsertWarnings(item, from.values, to.values, `${path}[]`, ofText);
    }
  if (from.kind === "STRUCT" && to.kind === "STRUCT")
    for (const [index, { name, type }] of from.fields.entries()) {
      const field = to.fields.find((each) => each.name === name);
      const item = (value as Row)[index] ?? null;
      if (field !== undefined) yield* lossyInsertWarnings(item, type, field.type, `${path}->${name}`, ofText);
      else if (item !== null) yield droppedFieldWarning(path, name);
    }
}

export const droppedFieldWarning = (path: string, name: string): string =>
  `${path} has no field ${name}, so that value is not written.`;

export function* lossyTextWarnings(text: string, to: SqlType, path: string): Generator<string> {
  const [unit, finer] = to.isExact ? ["microseconds", /[.,]\d{6}0*[1-9]/] : ["milliseconds", /[.,]\d{3}0*[1-9]/];
  if ((to.kind === "TIME" || to.kind === "TIMESTAMP") && finer.test(text))
    yield `${path} stores only ${unit}, so '${text}' is truncated.`;
  if (to.kind !== "DECIMAL") return;
  const { digits = 0n, scale = 0 } = parseDecimal(text.trim()) ?? {};
  if (scale > to.scale && rescaleDecimal(rescaleDecimal(digits, scale, to.scale), to.scale, scale) !== digits)
    yield `${path} is ${formatSqlType(to)}, so '${text}' is rounded.`;
}

/** The rounding of a DOUBLE is a loss only in a PRIMARY KEY, where it makes rows replace each other. */
export function* lossyPrimaryKeyWarnings(text: string, to: SqlType, path: string): Generator<string> {
  yield* lossyTextWarnings(text, to, path);
  if (to.kind === "DOUBLE" && !isTextOfDouble(text)) yield `${path} is DOUBLE, so '${text}' is rounded.`;
}

/** The most digits that `toPrecision` prints. */
const printedDigitsMax = 100;

/** Programs print a DOUBLE with the fewest digits that identify it, or with a fixed number of digits. */
function isTextOfDouble(text: string): boolean {
  const given = parseDecimal(text.trim());
  // NaN and Infinity are no decimals. Neither is a number whose exponent is far beyond those of a DOUBLE.
  if (given === undefined) return !/[1-9][.\d]*e[+-]?\d{4}/i.test(text);
  const length = Math.min(String(given.digits).replace("-", "").length, printedDigitsMax);
  return [String(+text), (+text).toPrecision(length)].some((each) => {
    const printed = parseDecimal(each);
    return printed !== undefined && rescaleDecimalExactly(printed, given.scale) === given.digits;
  });
}
