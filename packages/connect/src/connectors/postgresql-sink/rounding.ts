/** Finds values that PostgreSQL stores with fewer digits, without their time zone or as other words, and without an error. */
import type { TypedColumnValue } from "../row-changes/row-change.ts";
import {
  formatTypedValue,
  isAmbiguousDecimal,
  isAmountOrDecimal,
  logicalTypeOfSchemaName,
} from "../row-changes/typed-text.ts";
import { bitLengthOf } from "./column-type.ts";
import type { TargetColumn } from "./target-columns.ts";
import { fitsColumnType, significantDigitsOf } from "./widening.ts";

const roundingTypes = /^_?(?:int[248]|numeric|money|float[48]|date|time|timetz|timestamp|timestamptz|interval|varbit)$/;
/** The limit of `toExponential`. */
const floatDigitsMax = 100;

export const roundedValuesWarning = (table: string, name: string, { typeText }: TargetColumn): string =>
  `The column ${name} of ${table} has the type ${typeText}, so it stores some values with fewer digits. Give it a type that holds them, such as text, and reset the offsets.`;

export const ignoredTimeZonesWarning = (table: string, name: string, { typeText }: TargetColumn): string =>
  `The column ${name} of ${table} has the type ${typeText}, so it ignores the time zones of some values. Give it a type with time zone, and reset the offsets.`;

/** A time that is followed by an offset or a zone other than UTC. */
const zonedTime = /:\d\d(?:\.\d+)? ?(?:[AP]M ?)?(?:(?:GMT|UTC)?[+-][0:]*[1-9]|(?!(?:Z|UTC|GMT|[AP]M|BC|AD)\b)[a-z])/i;

/** `written`: the result of `toPostgresValue`. */
export function isTimeZoneIgnored(written: unknown, column: TargetColumn): boolean {
  if (Array.isArray(written)) return written.some((item) => isTimeZoneIgnored(item, column));
  return typeof written === "string" && /^_?time(?:stamp)?$/.test(column.name) && zonedTime.test(written);
}

/** Texts that PostgreSQL reads as numbers, such as 0x1F, -007, 01.10, 12E4 and 1_000. */
const numericCode = /^(?:-?0[box]|-0\d|0\d+\.|\d+e\d+$|\d+_|inf$)/i;

export const replacedTextsWarning = (table: string, name: string, { typeText }: TargetColumn): string =>
  `The column ${name} of ${table} has the type ${typeText}, so it reads some texts as other values, such as y as true, today as a date, or 12E4 as a number. If they are texts, give it the type text, and reset the offsets.`;

/** `written`: the result of `toPostgresValue`. */
export function isTextReplaced(given: TypedColumnValue | undefined, written: unknown, column: TargetColumn): boolean {
  if (given === undefined) return false;
  const { value, schema, type, sourceType, isFromDebezium } = given;
  const isString = (type?.kind === "list" ? type.items : type)?.kind === "string";
  const { name, typeText } = column;
  if (Array.isArray(written) && Array.isArray(value))
    return written.some((item, at) => isTextReplaced({ ...given, value: value[at] }, item, column));
  // Milliseconds such as 120000 are read as 12:00:00.
  if (typeof written === "number") return /^_?time(?:tz)?$/.test(name);
  if (typeof written !== "string") return false;
  if (/^_?time(?:tz)?$/.test(name) && /^\d{4}-\d\d-/.test(written)) return true;
  if (/^_?(?:name|char)$/.test(name)) return Buffer.byteLength(written) > (name.endsWith("name") ? 63 : 1);
  // Without the source's type, a string can be a padded character(n).
  const isText = sourceType
    ? /^(?:text|character varying|varchar)/.test(sourceType)
    : isString && !name.endsWith("bpchar");
  if (isText && !isTextKept(written, column)) return true;
  if (/^_?bool$/.test(name)) return !/^(?:t|f|true|false|0|1|\{.*)$/i.test(written);
  if (/^_?(?:date|time)/.test(name)) return /\b(?:now|today|tomorrow|yesterday)\b/i.test(written);
  // Spaces beyond the limit are cut.
  if (/^_?varchar$/.test(name)) return written.endsWith(" ") && !fitsColumnType(written, typeText);
  if (written !== value) return false;
  if (/^_?(?:int[248]|float[48]|numeric)$/.test(name)) return numericCode.test(written);
  const isUntyped = !isFromDebezium && schema?.name === undefined && (type === undefined || type.kind === "union");
  return isUntyped && /^_?jsonb?$/.test(name) && !/^\s*[[{]/.test(written);
}

/** Whether a column of numbers or of padded texts returns a text as it was written. */
function isTextKept(text: string, { name, typeText }: TargetColumn): boolean {
  const [, size, scale] = /\((\d+)(?:,(\d+))?/.exec(typeText) ?? [];
  if (/^_?bpchar$/.test(name)) return !text.endsWith(" ") && (size === undefined || [...text].length === Number(size));
  if (/^_?float[48]$/.test(name)) return String(Number(text)) === text;
  if (!/^_?(?:int[248]|numeric)$/.test(name) || /^(?:NaN|-?Infinity)$/i.test(text)) return true;
  const [isPlain, fraction = ""] = /^(?!-[0.]+$)-?(?:0|[1-9]\d*)(?:\.(\d+))?$/.exec(text) ?? [];
  return isPlain !== undefined && (scale === undefined || fraction.length === Number(scale));
}

export const uncheckedFieldsWarning = (table: string, name: string, { typeText }: TargetColumn): string =>
  `The column ${name} of ${table} has the composite type ${typeText}, which omits the fields that it lacks and may round others. The sink cannot check that. A column of the type jsonb keeps all fields.`;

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
  // An array can be written as PostgreSQL's literal.
  if (column.name.startsWith("_") && typeof written === "string")
    return isRoundedByColumn(
      given,
      written.match(/[^\s{},"][^{},"]*/g)?.filter((item) => /\d/.test(item)) ?? [],
      column,
    );
  if (/int|float|numeric|money/.test(column.name)) return isNumberRounded(written, column);
  return (column.name.includes("time") && hasNanoseconds(given)) || !fitsColumnType(written, column.typeText);
}

function isNumberRounded(written: unknown, column: TargetColumn): boolean {
  if (Array.isArray(written)) return written.some((item) => isNumberRounded(item, column));
  const { name, typeText } = column;
  // Such a text is a code, whose zeros or sign a number loses.
  if (typeof written === "string" && /^(?:0|\+)\d+$/.test(written)) return true;
  if (name.includes("int")) return false;
  // The locale decides, and most have two decimal places.
  if (name.endsWith("money")) return significantDigitsOf(String(written)).scale > 2;
  const isNumeric = name.endsWith("numeric");
  if (isNumeric ? !typeText.includes("(") : name.endsWith("8") && typeof written === "number") return false;
  const { digits, scale } = significantDigitsOf(String(written));
  if (digits === "") return false;
  if (isNumeric) return scale > Number(/,(-?\d+)\)/.exec(typeText)?.[1] ?? 0);
  const stored = name.endsWith("4") ? Math.fround(Number(written)) : Number(written);
  return (
    digits.length > floatDigitsMax || significantDigitsOf(stored.toExponential(digits.length - 1)).digits !== digits
  );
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
