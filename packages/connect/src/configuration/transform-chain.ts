/** The transforms of a connector, from the settings `transforms` and `predicates`. */

import { messageWithCauses } from "../connect-error.ts";
import type { Data, SettingDefinitions, SettingError } from "../connector/index.ts";
import {
  builtInPredicates,
  builtInTransforms,
  type ConnectRecord,
  type KeyOrValue,
  type RecordPredicate,
  type Transform,
  type TransformPlugin,
} from "../transforms/index.ts";
import { withoutFreeFormSchema, withoutInterimType } from "../transforms/structs.ts";
import { findKeyChangingTransforms, type TransformStep } from "./key-transforms.ts";
import { formatDidYouMeanHint } from "./nearest-name.ts";
import { findPlugin } from "./plugins.ts";
import { type RawSettings, readSettings } from "./read-settings.ts";

export interface TransformChain {
  readonly apply: Transform;
  readonly keySteps: (record: ConnectRecord) => unknown[];
  readonly hasCustomTransform: boolean;
  readonly errors: readonly SettingError[];
  /** The settings that belong to the transforms, with their full names. */
  readonly definitions: SettingDefinitions;
}

const typeSetting = { type: "string", importance: "high", doc: "Its name or Java class." } as const;
const transformSettings = {
  predicate: {
    type: "string",
    default: "",
    importance: "medium",
    doc: "Apply it only to records that match this predicate.",
  },
  negate: {
    type: "boolean",
    default: false,
    importance: "medium",
    doc: "Apply it only where the predicate does not hold.",
  },
} as const;

function shortNames(plugins: readonly { readonly names: readonly string[] }[]): string[] {
  return plugins.map(({ names }) => names[0] ?? "");
}

interface Named {
  readonly plugin: TransformPlugin;
  readonly side: KeyOrValue;
}

/** `InsertField$Key`, or `InsertField.Key` where `$` needs quotes. Without a side it is that of the value. */
function transformNamed(available: readonly TransformPlugin[], written: string): Named | undefined {
  const [, name = "", side = "Value"] = /^(.*?)(?:[$.](Key|Value))?$/s.exec(written) ?? [];
  const plugin = findPlugin(available, name);
  return plugin && { plugin, side: side === "Key" ? "key" : "value" };
}

export function createTransformChain(
  requested: { readonly transforms: readonly string[]; readonly predicates: readonly string[] },
  given: RawSettings,
  nowMs: () => number,
  available: readonly TransformPlugin[] = builtInTransforms,
): TransformChain {
  const errors: SettingError[] = [];
  const definitions: Record<string, SettingDefinitions[string]> = {};
  const declare = (prefix: string, config: SettingDefinitions) => {
    definitions[`${prefix}type`] = typeSetting;
    for (const [name, definition] of Object.entries(config)) definitions[prefix + name] = definition;
  };
  const made = <Made>(setting: string, make: () => Made): Made | undefined => {
    try {
      return make();
    } catch (error) {
      errors.push({ setting, message: messageWithCauses(error) });
      return undefined;
    }
  };
  const unknown = (setting: string, names: readonly string[]) => {
    const written = given.written[setting];
    const message =
      written === undefined
        ? `A value is required. Valid values are ${names.join(", ")}.`
        : `${written.slice(0, 200)} is not a known type.${formatDidYouMeanHint(written, names) || ` Valid values are ${names.join(", ")}.`}`;
    errors.push({ setting, message });
  };
  const conditions = new Map<string, RecordPredicate>();
  for (const name of requested.predicates) {
    const prefix = `predicates.${name}.`;
    const plugin = findPlugin(builtInPredicates, given.texts[`${prefix}type`] ?? "");
    declare(prefix, plugin?.config ?? {});
    if (plugin === undefined) {
      unknown(`${prefix}type`, shortNames(builtInPredicates));
      continue;
    }
    const read = readSettings(plugin.config, given, prefix);
    errors.push(...read.errors);
    const predicate = read.errors.length > 0 ? undefined : made(`${prefix}type`, () => plugin.create(read.values));
    if (predicate !== undefined) conditions.set(name, predicate);
  }
  const steps: TransformStep[] = [];
  let hasCustomTransform = false;
  for (const name of requested.transforms) {
    const prefix = `transforms.${name}.`;
    const found = transformNamed(available, given.texts[`${prefix}type`] ?? "");
    declare(prefix, { ...found?.plugin.config, ...transformSettings });
    if (found === undefined) {
      unknown(`${prefix}type`, shortNames(available));
      continue;
    }
    const { plugin, side } = found;
    const isCustom = !builtInTransforms.includes(plugin);
    hasCustomTransform ||= isCustom;
    const read = readSettings(plugin.config, given, prefix);
    const when = readSettings(transformSettings, given, prefix);
    errors.push(...read.errors, ...when.errors);
    const { predicate, negate } = when.values;
    const condition = conditions.get(predicate);
    if (predicate !== "" && !requested.predicates.includes(predicate)) {
      const message = `${predicate} is not one of the predicates.${formatDidYouMeanHint(predicate, requested.predicates)}`;
      errors.push({ setting: `${prefix}predicate`, message });
    }
    if (read.errors.length > 0) continue;
    const transform = made(`${prefix}type`, () => plugin.create(read.values, side, nowMs));
    if (transform === undefined) continue;
    const skips: RecordPredicate = (record) => condition?.(record) === negate;
    // A transform can make a nested object the key or the value.
    const apply: Transform = (record, report) =>
      skips(record) ? record : mapKeyAndValue(transform(record, report), withoutFreeFormSchema);
    steps.push({
      apply,
      name: plugin.names[0],
      settings: read.values,
      side: plugin.hasSides ? side : undefined,
    });
  }
  const results = hasCustomTransform ? new WeakMap<ConnectRecord, ConnectRecord[]>() : undefined;
  const keySteps = (record: ConnectRecord): unknown[] => findKeyChangingTransforms(steps, record, results?.get(record));
  const apply = chained(steps, results);
  return { apply, keySteps, hasCustomTransform, errors, definitions };
}

function mapKeyAndValue(record: ConnectRecord | undefined, change: (data: Data) => Data): ConnectRecord | undefined {
  if (record === undefined) return undefined;
  const [key, value] = [change(record.key), change(record.value)];
  return key === record.key && value === record.value ? record : { ...record, key, value };
}

/** `results` gets what each step has returned for a record. */
function chained(steps: readonly TransformStep[], results?: WeakMap<ConnectRecord, ConnectRecord[]>): Transform {
  return (record, report) => {
    results?.set(record, []);
    let current: ConnectRecord | undefined = record;
    for (const step of steps) {
      current = step.apply(current, report);
      if (current === undefined) return undefined;
      results?.get(record)?.push(current);
    }
    return mapKeyAndValue(current, withoutInterimType);
  };
}
