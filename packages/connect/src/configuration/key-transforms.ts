/** Finds the transforms that decide the key of a record. */
// biome-ignore lint/style/noRestrictedImports: a pure function
import { isDeepStrictEqual } from "node:util";
import { getOwnField, isPlainObject } from "@samsa/values";
import type { Data, Schema } from "../connector/index.ts";
import { valueTypeOfConnectData } from "../connector/types.ts";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord, KeyOrValue, RecordPredicate, Transform } from "../transforms/index.ts";
import { getStructFieldData } from "../transforms/structs.ts";
import { parseColonPair } from "../transforms/transform.ts";

export interface TransformStep {
  readonly apply: Transform;
  readonly skips: RecordPredicate;
  readonly name: string;
  readonly settings: Readonly<Record<string, unknown>>;
  /** Of a class `…$Key` or `…$Value`, which reads nothing else of the record. */
  readonly side: KeyOrValue | undefined;
  /** It may have state, so checks must not call it. */
  readonly isCustom: boolean;
}

/** Of a transform without a side. Its other settings are about topics, headers and values. */
const keySetting = /key|^fields$/;

/**
 * Returns the names and settings of the steps that change the key, or a field that a later step takes for it.
 * Without `results`, which has one for each step, the steps run again.
 */
export function findKeyChangingTransforms(
  steps: readonly TransformStep[],
  record: ConnectRecord,
  results?: readonly ConnectRecord[],
): unknown[] {
  const applied: { readonly step: TransformStep; readonly before: ConnectRecord; readonly after: ConnectRecord }[] = [];
  for (const step of steps) {
    const before = applied.at(-1)?.after ?? record;
    const after = results ? results[applied.length] : step.apply(before);
    if (after === undefined) break;
    applied.push({ step, before, after });
  }
  const taken: string[] = [];
  return applied.toReversed().flatMap(({ step: { name, settings, side }, before, after }): unknown[] => {
    if (before.key === after.key) {
      const isUsed = taken.some((field) => !Object.is(columnOf(before, field), columnOf(after, field)));
      return isUsed ? [[name, settings]] : [];
    }
    if (side) return [[name, settings]];
    if (isPlainObject(after.key.value)) taken.push(...Object.keys(after.key.value));
    return [[name, Object.entries(settings).filter(([setting]) => keySetting.test(setting))]];
  });
}

const convertsValues = ({ name }: TransformStep): boolean =>
  name === "Cast" || name === "TimestampConverter" || name === "MaskField";

/** Returns the name of a step that may have given the record another `key` in the first release. */
export function findKeyConversion(
  steps: readonly TransformStep[],
  record: ConnectRecord,
  key: Data,
): string | undefined {
  const router = steps.find((step) => routedDifferently(steps, step, record));
  if (router !== undefined) return router.name;
  const convertsKeyTime = steps.some(({ name, side }) => name === "TimestampConverter" && side === "key");
  if (key === record.key && !convertsKeyTime) return undefined;
  // Later conversions are omitted too, since they may need the result.
  const differsWithout = (first: number): boolean => {
    let other: ConnectRecord | undefined = record;
    try {
      for (const [at, step] of steps.entries())
        if (other && !step.isCustom && (at < first || !convertsValues(step))) other = step.apply(other);
    } catch {
      return true;
    }
    if (other && steps[first]?.name === "Cast")
      return !isDeepStrictEqual(withIntegersAsText(other.key), withIntegersAsText(key));
    return !isDeepStrictEqual(other?.key.value, key.value) || !isDeepStrictEqual(other?.key.schema, key.schema);
  };
  // The first release had no custom transforms, so a key that depends on one is not from that release.
  if (steps.some(({ isCustom }) => isCustom) && differsWithout(steps.length)) return undefined;
  return steps.findLast(
    (step, at) => changedFieldReachesKey(steps, step, record, key) || (convertsValues(step) && differsWithout(at)),
  )?.name;
}

/** The first release took `$0`, `${name}` and backslashes in a replacement for text. */
const hasJavaSyntax = (replacement: unknown): boolean =>
  typeof replacement === "string" && /\$[0{]|\\/.test(replacement);

/** The first release had the patterns of java.time, where these letters and brackets have other meanings. */
const hasChangedDateField = (format: string): boolean =>
  /[F[]|(?<!u)u(?!u)|(?<!S)SS?(?!S)|S{4}|Z{5}/.test(format.replaceAll(/'[^']*'/g, "-"));

/** The topic is part of a row's name in a sink. */
function routedDifferently(steps: readonly TransformStep[], step: TransformStep, record: ConnectRecord): boolean {
  const { name, settings, side, isCustom } = step;
  if (side !== undefined || isCustom) return false;
  if (name === "TimestampRouter") return hasChangedDateField(String(settings["timestamp.format"]));
  if (hasJavaSyntax(settings["key.field.replacement"])) return true;
  // A source could not write to the former topics, which were invalid.
  const isSink = record.offset !== undefined;
  if (
    isSink &&
    hasJavaSyntax(settings.replacement ?? settings["topic.replacement"] ?? settings["route.topic.replacement"])
  )
    return true;
  const { "route.by.field": routeColumn, "table.field.event.timestamp": timeColumn } = settings;
  if (!routeColumn) return false;
  const earlier = steps.slice(0, steps.indexOf(step));
  if (earlier.some((each) => each.isCustom)) return false;
  const event = earlier.reduce((before, each) => each.apply(before) ?? before, record);
  if (step.skips(event)) return false;
  const row = getStructFieldData(event.value, "after");
  if (timeColumn && steps.some((each) => each.name === "TimestampRouter"))
    if (wasOtherTime(getStructFieldData(row, String(timeColumn)))) return true;
  const { schema, value } = getStructFieldData(row, String(routeColumn));
  if (value === null) return settings["replace.null.with.default"] === true && schema?.default !== undefined;
  // An empty text was a topic, and Protobuf's empty values became the field's default.
  if (!value) return isSink || value === "";
  // A Protobuf wrapper gave `[object Object]`, and a float32 had more digits.
  return (
    isPlainObject(value) || schema?.type === "float" || (typeof value === "number" && !Number.isSafeInteger(value))
  );
}

/** The outbox of the first release read only numbers, as milliseconds unless their schema had a name of Debezium. */
function wasOtherTime(column: Data): boolean {
  const { schema, value } = column;
  if (typeof value !== "number" && typeof value !== "bigint") return value !== null;
  const type = valueTypeOfConnectData(column);
  if (type === undefined || /^io\.debezium\..*Timestamp$/.test(schema?.name ?? "")) return false;
  return type.kind === "date" || ("digits" in type && type.digits !== 3);
}

/** The first release had the same results for casts between integers and their digits. */
function withIntegersAsText(key: Data): unknown {
  const asText = ({ schema, value }: Data): unknown => {
    const isPlain = (schema?.name ?? schema?.default) === undefined && /^(?:int|string)/.test(schema?.type ?? "string");
    const isExact = typeof value === "string" || typeof value === "bigint" || Number.isSafeInteger(value);
    return isPlain && isExact ? String(value) : [schema, value];
  };
  if (!isPlainObject(key.value)) return asText(key);
  return Object.keys(key.value).map((name) => [name, asText(getStructFieldData(key, name))]);
}

/** Later steps can rename or move a field, so it gets another value here, which shows whether it reaches the key. */
function changedFieldReachesKey(
  steps: readonly TransformStep[],
  checked: TransformStep,
  record: ConnectRecord,
  key: Data,
): boolean {
  const { name, side, settings } = checked;
  const findFields = fieldsChangedSinceRelease.get(name);
  if (findFields === undefined || side === undefined) return false;
  let other = record;
  try {
    for (const step of steps) {
      const before = other;
      if (!step.isCustom) other = step.apply(before) ?? before;
      if (step !== checked) continue;
      const fields = step.skips(before) ? [] : findFields(before[side], settings);
      if (fields.length === 0) return false;
      other = { ...other, [side]: fields.reduce<Data>(withOtherValue, other[side]) };
    }
  } catch {
    return true;
  }
  return !isDeepStrictEqual(other.key.value, key.value);
}

function withOtherValue(data: Data, field: string): Data {
  if (!isPlainObject(data.value)) return data;
  return { ...data, value: { ...data.value, [field]: Number(data.value[field]) === 1 ? 0 : 1 } };
}

/** By transform: the fields of its result that may keep their values now, but had another form in the first release. */
const fieldsChangedSinceRelease = new Map<string, (given: Data, settings: TransformStep["settings"]) => string[]>([
  ["Cast", (given, { spec }) => (Array.isArray(spec) ? castDefaultsAndFloats(given, spec) : [])],
  // It added the field to a struct that lacks it.
  [
    "TimestampConverter",
    ({ schema }, { field }) => (field && schema?.fields?.every((each) => each.field !== field) ? [String(field)] : []),
  ],
  ["Flatten", ({ schema }, { delimiter }) => (schema ? formerlyRequiredFields(schema, String(delimiter), false) : [])],
]);

/** The first release removed the default and wrote all digits of a float32. */
function castDefaultsAndFloats(given: Data, spec: readonly string[]): string[] {
  return spec.flatMap((entry) => {
    if (!entry.includes(":")) return [];
    const [field, type] = parseColonPair(entry, "spec");
    const { schema, value } = getStructFieldData(given, field);
    return schema?.default !== undefined || (type.toLowerCase() === "float32" && value !== null) ? [field] : [];
  });
}

/** In the first release, only the nearest struct made a flattened field optional. */
function formerlyRequiredFields(struct: Schema, delimiter: string, isInOptional: boolean): string[] {
  return (struct.fields ?? []).flatMap((each) => {
    if (each.type !== "struct") return isInOptional && !struct.optional && !each.optional ? [each.field] : [];
    const inner = formerlyRequiredFields(each, delimiter, isInOptional || struct.optional === true);
    return inner.map((name) => each.field + delimiter + name);
  });
}

function columnOf({ value: data }: ConnectRecord, name: string): unknown {
  const row = isPlainObject(data.value) && isChangeEvent(data) ? data.value.after : data.value;
  return isPlainObject(row) ? getOwnField(row, name) : undefined;
}
