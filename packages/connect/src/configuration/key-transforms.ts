/** Finds the transforms that decide the key of a record. */

import { getOwnField, isPlainObject } from "@samsa/values";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord, KeyOrValue, Transform } from "../transforms/index.ts";

export interface TransformStep {
  readonly apply: Transform;
  readonly name: string;
  readonly settings: Readonly<Record<string, unknown>>;
  /** Of a class `…$Key` or `…$Value`, which reads nothing else of the record. */
  readonly side: KeyOrValue | undefined;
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

function columnOf({ value: data }: ConnectRecord, name: string): unknown {
  const row = isPlainObject(data.value) && isChangeEvent(data) ? data.value.after : data.value;
  return isPlainObject(row) ? getOwnField(row, name) : undefined;
}
