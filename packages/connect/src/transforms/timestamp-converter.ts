/** Kafka's `TimestampConverter`. */
import {
  isRawJsonNumber,
  normalizeInteger,
  parseDecimal,
  parseIsoTime,
  parseIsoTimestamp,
  printJson,
  type Type,
} from "@samsa/values";
import type { Data, Schema } from "../connector/index.ts";
import { dateSchema, timeSchema, timestampSchema } from "../connector/values/logical-names.ts";
import { valueTypeOfConnectData } from "../connector/values/types.ts";
import { isDate, toPlainForm } from "../converters/plain-forms.ts";
import { toPrintedInteger } from "../converters/value-mappers.ts";
import { isBlankText, numberOfObject } from "./cast-values.ts";
import { dayMs, modulo } from "./date-patterns/calendar.ts";
import { compileDateFormat, type DateFormat } from "./date-patterns/date-format.ts";
import {
  createConvertedType,
  getStructFieldData,
  isInterimType,
  lacksField,
  replaceNullSetting,
  requireChangeableValue,
  TransformedSchemaCache,
  toInterimType,
  withFields,
  withoutWrapper,
} from "./structs.ts";
import { defineTransformPlugin, kafkaTransformsPackage, type TransformPlugin } from "./transform.ts";

const nanosecondsPerMs = 1_000_000n;
const unitNanoseconds: Readonly<Record<string, bigint>> = {
  seconds: 1_000_000_000n,
  milliseconds: nanosecondsPerMs,
  microseconds: 1000n,
  nanoseconds: 1n,
};

interface TimeForms {
  readonly dateFormat: DateFormat;
  /** The pattern has the field order of ISO text, so it is tried first on a declared time. */
  readonly beginsLikeIso: boolean;
  /** The pattern describes the input and not the result. */
  readonly readsText: boolean;
  /** The result has no more than the pattern's fields, so the text may go on after them. */
  readonly ignoresRest: boolean;
  /** The unit of numbers, in nanoseconds. */
  readonly unit: bigint;
  nowMs(): number;
}

const targets: Readonly<Record<string, readonly [Schema, (timeMs: number, forms: TimeForms) => unknown]>> = {
  string: [{ type: "string" }, (timeMs, { dateFormat }) => dateFormat.format(timeMs)],
  unix: [{ type: "int64" }, (timeMs, { unit }) => int64Of((BigInt(timeMs) * nanosecondsPerMs) / unit)],
  date: [dateSchema, (timeMs) => Math.floor(timeMs / dayMs)],
  time: [timeSchema, (timeMs) => modulo(timeMs, dayMs)],
  timestamp: [timestampSchema, (timeMs) => timeMs],
};

function int64Of(value: bigint): number | bigint {
  if (BigInt.asIntN(64, value) !== value) throw new Error(`The time ${value} is outside the range of int64.`);
  return normalizeInteger(value);
}

/** Throws if the value is not a time. A declared type has precedence over `unix.precision`. */
function timeMsOf(data: Data, forms: TimeForms): number {
  const form = toPlainForm(data.value);
  if (isDate(form) && !Number.isNaN(Number(form))) return Number(form);
  // The toJSON of a library's time returns ISO text, whatever the format is.
  const isoMs = form !== data.value && typeof form === "string" ? parseIsoTimestamp(form, 3) : undefined;
  if (typeof isoMs === "number") return isoMs;
  const value = form !== data.value && isFormattedText(form, forms) ? form : (numberOfObject(data.value) ?? form);
  const type = isInterimType(data.logical) ? data.logical : valueTypeOfConnectData(data);
  if (typeof value === "string") return timeMsOfText(value, type, forms);
  const notTime = (): Error => new Error(`${printJson(value).slice(0, 100)} is not a time.`);
  const number = isRawJsonNumber(value) ? Number(value.rawJSON) : value;
  if (typeof number !== "bigint" && !(typeof number === "number" && Number.isFinite(number))) throw notTime();
  const isDeclared = type !== undefined && "digits" in type;
  const unit = isDeclared ? 10n ** BigInt(9 - type.digits) : forms.unit;
  // Kafka rounds towards 1970, which can move an earlier time into the next day.
  const offset = isDeclared && number < 0 ? nanosecondsPerMs - 1n : 0n;
  const integer = toPrintedInteger(value);
  let timeMs: number;
  if (type?.kind === "date") timeMs = Number(number) * dayMs;
  else if (typeof integer === "bigint" || Number.isSafeInteger(integer))
    timeMs = Number((BigInt(integer as number | bigint) * unit - offset) / nanosecondsPerMs);
  else timeMs = timeMsOfFraction(printJson(value), unit);
  if (!Number.isSafeInteger(timeMs)) throw notTime();
  return timeMs;
}

/** The text of a number counts only with the form of the pattern, since a library's decimal is written as text, too. */
function isFormattedText(form: unknown, { readsText, dateFormat }: TimeForms): boolean {
  if (!readsText || typeof form !== "string") return false;
  return Number.isNaN(Number(form)) || form.replaceAll(/\d/g, "0") === dateFormat.format(0).replaceAll(/\d/g, "0");
}

/** Computes with the digits, since 1.001 * 1000 is below 1001 as a float. */
function timeMsOfFraction(text: string, unit: bigint): number {
  const decimal = parseDecimal(text);
  if (decimal === undefined) return Number.NaN;
  const dividend = decimal.digits * unit * 10n ** BigInt(Math.max(-decimal.scale, 0));
  const divisor = nanosecondsPerMs * 10n ** BigInt(Math.max(decimal.scale, 0));
  return Number((dividend < 0n ? dividend - divisor + 1n : dividend) / divisor);
}

/** A declared time is ISO text, which another pattern can misread: `yyyyMMdd` takes `2024-01-02` for 1 December 2023. */
function timeMsOfText(text: string, type: Type | undefined, forms: TimeForms): number {
  const { dateFormat, beginsLikeIso, ignoresRest, nowMs } = forms;
  const isTime = type !== undefined && (type.kind === "date" || "digits" in type);
  const declaredMs = isTime ? (type.kind === "time" ? parseIsoTime : parseIsoTimestamp)(text, 3) : undefined;
  if (typeof declaredMs === "number" && !beginsLikeIso) return declaredMs;
  if (dateFormat.pattern === "")
    throw new Error("TimestampConverter needs the setting format to convert from or to a string.");
  try {
    return dateFormat.parse(text, nowMs(), ignoresRest || typeof declaredMs === "number");
  } catch (error) {
    if (typeof declaredMs === "number") return declaredMs;
    throw error;
  }
}

export const timestampConverter: TransformPlugin = defineTransformPlugin({
  names: ["TimestampConverter", `${kafkaTransformsPackage}TimestampConverter`],
  doc: "Converts times between text, Unix time and the types of Connect.",
  hasSides: true,
  config: {
    field: { type: "string", default: "", importance: "high", doc: "The field; without it the whole key or value." },
    "target.type": {
      type: "string",
      values: ["string", "unix", "Date", "Time", "Timestamp"],
      importance: "high",
      doc: "What the time becomes.",
    },
    format: {
      type: "string",
      default: "",
      importance: "medium",
      doc: "The format of texts: a pattern of Java's SimpleDateFormat, in UTC.",
    },
    "unix.precision": {
      type: "string",
      default: "milliseconds",
      values: Object.keys(unitNanoseconds),
      importance: "low",
      doc: "The unit of numbers.",
    },
    ...replaceNullSetting,
  },
  create(config, side, nowMs) {
    const { field, format } = config;
    const target = config["target.type"].toLowerCase();
    const [targetSchema, write] = targets[target] ?? [timestampSchema, Number];
    if (target === "string" && format === "")
      throw new Error("TimestampConverter needs the setting format to convert from or to a string.");
    const unit = unitNanoseconds[config["unix.precision"].toLowerCase()] ?? nanosecondsPerMs;
    // With ss.S or ss.SS, a declared time is read as ISO text, so its offset counts even if the pattern has none.
    const beginsLikeIso = /^(?:[yu]+-MM(?:-dd|$)|HH:mm)/.test(format) && !/s\.SS?(?!S)/.test(format);
    const readsText = format !== "" && target !== "string";
    const ignoresRest = target === "string" || target === "date";
    const forms = { dateFormat: compileDateFormat(format), beginsLikeIso, readsText, ignoresRest, unit, nowMs };
    // Also for a required field, since an empty cell becomes null.
    const schema: Schema = { ...targetSchema, optional: true };
    const type = createConvertedType(schema);
    const logical = toInterimType(type);
    const converted = (data: Data): unknown =>
      data.value === null || isBlankText(data.value) ? null : write(timeMsOf(data, forms), forms);
    const schemas = new TransformedSchemaCache();
    return (record, report) => {
      const given = record[side];
      if (given.value === null) return record;
      if (field === "")
        return {
          ...record,
          [side]: { ...(given.schema ? { schema } : { logical }), value: converted(withoutWrapper(given)) },
        };
      const data = {
        ...given,
        value: requireChangeableValue(
          given,
          [field],
          "TimestampConverter",
          config["replace.null.with.default"],
          report,
        ),
      };
      if (lacksField(data, field)) return record;
      const found = getStructFieldData(data, field);
      const changed = { name: field, schema, logical: type, value: converted(withoutWrapper(found)) };
      return { ...record, [side]: withFields(data, [changed], schemas) };
    };
  },
});
