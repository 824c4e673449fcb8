/** Finds the transforms that decide the key of a record. */
// biome-ignore lint/style/noRestrictedImports: a pure function
import { isDeepStrictEqual } from "node:util";
import { getOwnField, isPlainObject } from "@samsa/values";
import type { Data } from "../connector/index.ts";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord, Transform } from "../transforms/index.ts";

export interface TransformStep {
  readonly apply: Transform;
  readonly name: string;
  readonly settings: Readonly<Record<string, unknown>>;
  /** It is a class `…$Key` or `…$Value`, so it reads nothing else of the record. */
  readonly hasSide: boolean;
}

/** Of a transform without a side. Its other settings are about topics, headers and values. */
const keySetting = /key|^fields$/;

/** Returns the names and settings of the steps that change the key, or a field that a later step takes for it. */
export function findKeyChangingTransforms(steps: readonly TransformStep[], record: ConnectRecord): unknown[] {
  const applied: { readonly step: TransformStep; readonly before: ConnectRecord; readonly after: ConnectRecord }[] = [];
  for (const step of steps) {
    const before = applied.at(-1)?.after ?? record;
    const after = step.apply(before);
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
        if (other && (at < first || !convertsValues(step))) other = step.apply(other);
    } catch {
      return true;
    }
    return !isDeepStrictEqual(other?.key.value, key.value) || !isDeepStrictEqual(other?.key.schema, key.schema);
  };
  return steps.findLast((step, at) => convertsValues(step) && differsWithout(at))?.name;
}

function columnOf({ value: data }: ConnectRecord, name: string): unknown {
  const row = isPlainObject(data.value) && isChangeEvent(data) ? data.value.after : data.value;
  return isPlainObject(row) ? getOwnField(row, name) : undefined;
}
