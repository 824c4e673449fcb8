/** Finds the transforms that decide the key of a record. */
// biome-ignore lint/style/noRestrictedImports: a pure function
import { isDeepStrictEqual } from "node:util";
import { getOwnField, isPlainObject } from "@samsa/values";
import type { Data } from "../connector/index.ts";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord, Transform } from "../transforms/index.ts";
import { getStructFieldData } from "../transforms/structs.ts";
import { parseColonPair } from "../transforms/transform.ts";

export interface TransformStep {
  readonly apply: Transform;
  readonly name: string;
  readonly settings: Readonly<Record<string, unknown>>;
  /** It is a class `…$Key` or `…$Value`, so it reads nothing else of the record. */
  readonly hasSide: boolean;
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
  return applied.toReversed().flatMap(({ step: { name, settings, hasSide }, before, after }): unknown[] => {
    if (before.key === after.key) {
      const isUsed = taken.some((field) => !Object.is(columnOf(before, field), columnOf(after, field)));
      return isUsed ? [[name, settings]] : [];
    }
    if (hasSide) return [[name, settings]];
    if (isPlainObject(after.key.value)) taken.push(...Object.keys(after.key.value));
    return [[name, Object.entries(settings).filter(([setting]) => keySetting.test(setting))]];
  });
}

const convertsValues = ({ name }: TransformStep): boolean =>
  name === "Cast" || name === "TimestampConverter" || name === "MaskField";

/** Returns the name of a step that converts values, if the record would get another `key` without it. */
export function findKeyConversion(
  steps: readonly TransformStep[],
  record: ConnectRecord,
  key: Data,
): string | undefined {
  if (key === record.key) return undefined;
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
  if (castsDefaultOrFloat32(steps, record, key)) return "Cast";
  return steps.findLast((step, at) => convertsValues(step) && differsWithout(at))?.name;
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

/**
 * Such a cast may change nothing, but the first release removed the default and wrote all digits of a float32. Later
 * steps can rename or move the field, so it gets another value here, which shows whether it reaches the key.
 */
function castsDefaultOrFloat32(steps: readonly TransformStep[], record: ConnectRecord, key: Data): boolean {
  if (!steps.some(({ name }) => name === "Cast")) return false;
  let other = record;
  try {
    for (const { apply, name, settings, isCustom } of steps) {
      const before = other;
      if (!isCustom) other = apply(before) ?? before;
      if (name !== "Cast" || other === before || !Array.isArray(settings.spec)) continue;
      const side = other.key === before.key ? "value" : "key";
      other = { ...other, [side]: settings.spec.reduce<Data>(withOtherCastValue, other[side]) };
    }
  } catch {
    return true;
  }
  return !isDeepStrictEqual(other.key.value, key.value);
}

/** `entry` is one of the setting `spec`. */
function withOtherCastValue(data: Data, entry: string): Data {
  if (!isPlainObject(data.value)) return data;
  const [field, type] = parseColonPair(entry, "spec");
  const { schema, value } = getStructFieldData(data, field);
  const isAffected = schema?.default !== undefined || (type.toLowerCase() === "float32" && value !== null);
  return isAffected ? { ...data, value: { ...data.value, [field]: Number(value) === 1 ? 0 : 1 } } : data;
}

function columnOf({ value: data }: ConnectRecord, name: string): unknown {
  const row = isPlainObject(data.value) && isChangeEvent(data) ? data.value.after : data.value;
  return isPlainObject(row) ? getOwnField(row, name) : undefined;
}
