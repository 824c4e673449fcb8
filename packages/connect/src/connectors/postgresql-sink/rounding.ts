/** Finds values that PostgreSQL stores with fewer digits or without their time zone, and without an error. */

import { createProblem, type Problem } from "@samsa/health/problems";
import { parseFloatExactly, shortestFloat32HalfUp } from "@samsa/values";
import type { TypedColumnValue } from "../../connector/rows/row-change.ts";
import {
  formatTypedValue,
  isAmbiguousDecimal,
  isAmountOrDecimal,
  logicalTypeOfSchemaName,
} from "../row-changes/typed-text.ts";
import { bitLengthOf } from "./column-type.ts";
import type { TargetColumn } from "./target-columns.ts";
import { fitsColumnType, isStoredExactly, significantDigitsOf } from "./widening.ts";

const roundingTypes = /^_?(?:int[248]|numeric|money|float[48]|date|time|timetz|timestamp|timestamptz|interval|varbit)$/;

export const roundedValuesProblem = (table: string, name: string, { typeText }: TargetColumn): Problem =>
  createProblem(
    "precision-lost",
    table,
    `The column ${name} of ${table} has the type ${typeText}, so it stores some values with fewer digits. Give it a type that holds them, such as text, and reset the offsets.`,
  );

export const ignoredTimeZonesProblem = (table: string, name: string, { typeText }: TargetColumn): Problem =>
  createProblem(
    "values-changed",
    table,
    `The column ${name} of ${table} has the type ${typeText}, so it ignores the time zones of some values. Give it a type with time zone, and reset the offsets.`,
  );

/** Money is an integer, and the sink stores a number of hundredths in it, as the source reads it. */
export const scaledMoneyProblem = (table: string, name: string, moneyScale: number): Problem =>
  createProblem(
    "risky-setting",
    table,
    `The column ${name} of ${table} is written with 2 decimal places, but money has ${moneyScale} with the database's lc_monetary, so amounts are multiplied by ${10 ** (2 - moneyScale)}. Unless they come from a money column with the same lc_monetary, give it the type numeric, and reset the offsets.`,
  );

/** A time that is followed by an offset or a zone other than UTC. */
const zonedTime = /:\d\d(?:\.\d+)? ?(?:[AP]M ?)?(?:(?:GMT|UTC)?[+-][0:]*[1-9]|(?!(?:Z|UTC|GMT|[AP]M|BC|AD)\b)[a-z])/i;

/** `written`: the result of `toPostgresValue`. */
export function isTimeZoneIgnored(written: unknown, column: TargetColumn): boolean {
  if (Array.isArray(written)) return written.some((item) => isTimeZoneIgnored(item, column));
  return typeof written === "string" && /^_?(?:date|time|timestamp)$/.test(column.name) && zonedTime.test(written);
}

export const uncheckedFieldsProblem = (table: string, name: string, { typeText }: TargetColumn): Problem =>
  createProblem(
    "risky-setting",
    table,
    `The column ${name} of ${table} has the composite type ${typeText}, which omits the fields that it lacks and may round others. The sink cannot check that. A column of the type jsonb keeps all fields.`,
  );

/** A column of JSON keeps the object. A column of numbers decodes it, which is a guess if its value is a number. */
export function isDecimalGuessed(given: TypedColumnValue | undefined, column: TargetColumn): boolean {
  if (given === undefined || given.type || given.isFromDebezium || typeof given.value !== "object") return false;
  const values = [given.value].flat(Infinity);
  if (/^_?(?:int[248]|float[48]|numeric)$/.test(column.name)) return values.some(isAmountOrDecimal);
  return /text|char/.test(column.name) && values.some(isAmbiguousDecimal);
}

export const canColumnRoundValues = ({ name }: TargetColumn): boolean => roundingTypes.test(name);

/** `written`: the result of `toPostgresValue`, which has cut nanoseconds. */
export function isRoundedByColumn(given: TypedColumnValue, written: unknown, column: TargetColumn): boolean {
  if (written === null || given.sourceType === column.typeText) return false;
  if (column.name.endsWith("interval")) return hasNanoseconds(given);
  if (column.name.endsWith("varbit")) {
    const length = bitLengthOf(given.schema?.items ?? given.schema) ?? 0;
    return [written].flat(Infinity).some((bits) => typeof bits === "string" && bits.length < length);
  }
  // The literal of an array is read back.
  if (column.name.startsWith("_") && typeof written === "string") return false;
  if (column.name.endsWith("float4") && isOtherTextOfReal(written, given.type)) return true;
  if (/int|float|numeric|money/.test(column.name)) return isNumberRounded(written, column);
  return (/date|time/.test(column.name) && hasNanoseconds(given)) || !fitsColumnType(written, column.typeText);
}

function isNumberRounded(written: unknown, column: TargetColumn): boolean {
  if (Array.isArray(written)) return written.some((item) => isNumberRounded(item, column));
  const { name, typeText } = column;
  if (name.includes("int")) return false;
  // The locale C has two decimal places.
  if (name.endsWith("money")) return significantDigitsOf(String(written)).scale > 2;
  const isNumeric = name.endsWith("numeric");
  if (isNumeric ? !typeText.includes("(") : name.endsWith("8") && typeof written === "number") return false;
  const { digits, scale } = significantDigitsOf(String(written));
  if (digits === "") return false;
  if (isNumeric) return scale > Number(/,(-?\d+)\)/.exec(typeText)?.[1] ?? 0);
  return parseFloatExactly(String(written), name.endsWith("4") ? "float32" : "float64") === undefined;
}

/** A float can have two shortest texts: PostgreSQL prints 150039.13 as 150039.12. That changes all types but float32. */
function isOtherTextOfReal(written: unknown, type: TypedColumnValue["type"]): boolean {
  if (type?.kind === "list") return isOtherTextOfReal(written, type.items);
  if (type?.kind === "float32") return false;
  if (Array.isArray(written)) return written.some((item) => isOtherTextOfReal(item, type));
  return shortestFloat32HalfUp(Math.fround(Number(written))) === Number(written) && !isStoredExactly(written, "real");
}

function hasNanoseconds({ value, schema, type }: Omit<TypedColumnValue, "sourceType">): boolean {
  if (Array.isArray(value)) {
    const inner = { schema: schema?.items, type: type?.kind === "list" ? type.items : undefined };
    return value.some((item) => item !== null && hasNanoseconds({ ...inner, value: item }));
  }
  const known = logicalTypeOfSchemaName(schema) ?? type;
  const isFine = known !== undefined && "digits" in known && known.digits > 6;
  const text = typeof value === "string" ? value : isFine ? formatTypedValue(value, known, "") : undefined;
  return /\.\d{6}0*[1-9]/.test(text ?? "");
}
