/**
 * The settings of a session under ksqlDB's names and ours: their defaults, their checks, and a function that reads
 * each. `properties` maps the names that SET, a request or the server's configuration have given to their values. A
 * name can have one of ksqlDB's prefixes there, so `ksql.streams.auto.offset.reset` is `auto.offset.reset`.
 */

import type { WatermarkOptions } from "@samsa/streams";
import { type Dialect, dialectNamed, dialectNames } from "../../common/dialects.ts";
import { findClosestName } from "../../common/parser/nearest-name.ts";
import type { SchemaRegistry } from "../../storage/formats/registry/schema-registry.ts";
import type { FormatName } from "../../storage/formats/row-format.ts";
import { fixedSettings, ignoredSettings } from "./ignored-settings.ts";

/** Prefixes that a server configuration may put before the names. */
const prefix = /^(?:ksql\.streams\.)?(?:consumer\.|producer\.)?/;

const wholeNumber = /^\d+$/;

interface Setting {
  readonly default: string | undefined;
  /** The allowed values, for error messages. */
  readonly allowed: string;
  readonly isValid: (value: string) => boolean;
}

function oneOf(...words: readonly string[]): Pick<Setting, "allowed" | "isValid"> {
  return { allowed: words.join(", "), isValid: (value) => words.includes(value.toLowerCase()) };
}

const number = { allowed: "a whole number", isValid: (value: string) => wholeNumber.test(value) };

const milliseconds = { allowed: "a number of milliseconds", isValid: (value: string) => /^\d{1,15}$/.test(value) };

const formats = ["kafka", "json", "delimited", "none", "avro", "json_sr", "protobuf", "protobuf_nosr"];

export const dialectSetting = "samsa.sql.dialect";
export const badRecordsSetting = "samsa.bad.records";
const typesHeader = "samsa.types.header";
const tableScans = "ksql.query.pull.table.scan.enabled";
export const variableSubstitutionSetting = "ksql.variable.substitution.enable";

export const sessionSettings: ReadonlyMap<string, Setting> = new Map<string, Setting>([
  ["auto.offset.reset", { default: "latest", ...oneOf("earliest", "latest") }],
  [
    "processing.guarantee",
    { default: "exactly_once_v2", ...oneOf("at_least_once", "exactly_once", "exactly_once_v2") },
  ],
  ["commit.interval.ms", { default: "100", ...number }],
  ["ksql.persistence.default.format.key", { default: "KAFKA", ...oneOf(...formats) }],
  ["ksql.persistence.default.format.value", { default: undefined, ...oneOf(...formats) }],
  ["ksql.persistence.wrap.single.values", { default: undefined, ...oneOf("true", "false") }],
  ["ksql.output.topic.name.prefix", { default: "", allowed: "a text", isValid: () => true }],
  [tableScans, { default: "true", ...oneOf("true", "false") }],
  [typesHeader, { default: "true", ...oneOf("true", "false") }],
  [variableSubstitutionSetting, { default: "true", ...oneOf("true", "false") }],
  [dialectSetting, { default: "ksqldb", ...oneOf(...dialectNames) }],
  ["samsa.fresh", { default: "off", ...oneOf("on", "off", "true", "false") }],
  ["samsa.wait.commits", { default: "on", ...oneOf("on", "off", "true", "false") }],
  [badRecordsSetting, { default: "fail", ...oneOf("fail", "skip") }],
  ["samsa.wait.timeout.ms", { default: undefined, ...milliseconds }],
  ["samsa.watermarks", { default: "true", ...oneOf("true", "false") }],
  ["samsa.watermarks.idle.ms", { default: "5000", ...milliseconds }],
  ["samsa.watermarks.max.pause.ms", { default: "86400000", ...milliseconds }],
  ["samsa.watermarks.clock.lag.ms", { default: undefined, ...milliseconds }],
  ["samsa.watermarks.max.ahead.ms", { default: "600000", ...milliseconds }],
  ["samsa.late.rows.keep", { default: undefined, ...oneOf("true", "false") }],
]);

/** Prefix of the settings of user-defined functions; any function name may follow. */
const ofFunctions = "ksql.functions.";

/** Earlier names of settings, which stored statements can have. */
const formerNames: ReadonlyMap<string, string> = new Map([
  ["ksql.persistence.wrap.single.value", "ksql.persistence.wrap.single.values"],
]);

const renamed: ReadonlySet<string> = new Set(formerNames.values());

export function normalizeSettingName(name: string): string {
  const known = name.trim().replace(prefix, "");
  return formerNames.get(known) ?? known;
}

/** Returns false if the setting is accepted but has no effect. */
export function isSettingEffective(name: string): boolean {
  const known = normalizeSettingName(name);
  return !ignoredSettings.has(known) && !known.startsWith(ofFunctions);
}

/** Returns why a session may not have the setting, as a sentence; undefined if it may. */
export function settingNameError(name: string): string | undefined {
  const known = normalizeSettingName(name);
  if (!isSettingEffective(name) || sessionSettings.has(known)) return undefined;
  const nearest = findClosestName(known, sessionSettings.keys());
  const hint = nearest === undefined ? "SHOW PROPERTIES lists the existing ones." : `Did you mean ${nearest}?`;
  return `Unknown setting ${name}. ${hint}`;
}

/** Whether an application can have the name for itself. One that resembles a setting of Samsa is taken for a typo. */
export function isCustomSetting(name: string): boolean {
  if (name.length > 200 || !/^\w+(?:\.\w+)+$/.test(name) || /\b(?:samsa|ksql)\./.test(name)) return false;
  const known = normalizeSettingName(name);
  return isSettingEffective(name) && !sessionSettings.has(known) && !findClosestName(known, sessionSettings.keys());
}

/** Returns why the value is invalid, as a sentence; undefined if it is valid. */
export function settingValueError(name: string, value: string): string | undefined {
  const [label, pattern] = fixedSettings.get(normalizeSettingName(name)) ?? [];
  if (pattern?.test(value.trim()) === false) return `${name} supports only ${label}, not '${value}'.`;
  const setting = sessionSettings.get(normalizeSettingName(name));
  if (setting === undefined) return settingNameError(name);
  return setting.isValid(value.trim()) ? undefined : `${name} is ${setting.allowed}, not '${value}'.`;
}

/** The value of the session, or else the default. */
export function settingValueOf(properties: ReadonlyMap<string, string>, name: string): string | undefined {
  // Each read asks, and a driver sets many properties.
  for (const [key, value] of properties)
    if ((key.includes(name) || renamed.has(name)) && normalizeSettingName(key) === name)
      return value.trim().toLowerCase();
  return sessionSettings.get(name)?.default;
}

/** Where a query starts to read a stream. Tables are always read from the beginning. */
export function autoOffsetResetSetting(properties: ReadonlyMap<string, string>): "earliest" | "latest" {
  return settingValueOf(properties, "auto.offset.reset") === "earliest" ? "earliest" : "latest";
}

/** Whether a pull query may scan a whole table. */
export function isTableScanEnabled(properties: ReadonlyMap<string, string>): boolean {
  return settingValueOf(properties, tableScans) === "true";
}

/** Whether the results of new queries have the header `samsa.types`. */
export function isTypesHeaderEnabled(properties: ReadonlyMap<string, string>): boolean {
  return settingValueOf(properties, typesHeader) === "true";
}

/** How a new query closes its windows: by watermarks, or else as in ksqlDB. */
export function watermarksSetting(properties: ReadonlyMap<string, string>): WatermarkOptions | false {
  return settingValueOf(properties, "samsa.watermarks") === "true" && watermarkOptionsOf(properties);
}

export function watermarkOptionsOf(properties: ReadonlyMap<string, string>): WatermarkOptions {
  const clockLag = settingValueOf(properties, "samsa.watermarks.clock.lag.ms");
  return {
    idleMs: Number(settingValueOf(properties, "samsa.watermarks.idle.ms")),
    maxPauseMs: Number(settingValueOf(properties, "samsa.watermarks.max.pause.ms")),
    maxAheadMs: Number(settingValueOf(properties, "samsa.watermarks.max.ahead.ms")),
    ...(clockLag !== undefined && { clockLagMs: Number(clockLag) }),
  };
}

/**
 * The builder's option for the late rows of a query. By default they go to an internal topic of the query, because its
 * author may have no permission for a topic beside the result.
 */
export function lateRowsOptionOf(
  properties: ReadonlyMap<string, string>,
  resultTopic: string,
): { readonly lateRecordsTopic?: string | false } {
  const keeps = settingValueOf(properties, "samsa.late.rows.keep");
  return keeps === undefined ? {} : { lateRecordsTopic: keeps === "true" && `${resultTopic}-late` };
}

/** Whether `${name}` in statements is replaced by a variable. */
export function isVariableSubstitutionEnabled(properties: ReadonlyMap<string, string>): boolean {
  return settingValueOf(properties, variableSubstitutionSetting) === "true";
}

/** The formats of statements that name none. */
export function defaultFormats(properties: ReadonlyMap<string, string>): DefaultFormats {
  const of = (name: string): FormatName | undefined =>
    settingValueOf(properties, name)?.toUpperCase() as FormatName | undefined;
  const [key, value] = [of("ksql.persistence.default.format.key"), of("ksql.persistence.default.format.value")];
  const wrapping = settingValueOf(properties, "ksql.persistence.wrap.single.values");
  return {
    ...(key === undefined ? {} : { key }),
    ...(value === undefined ? {} : { value }),
    ...(wrapping === undefined ? {} : { isWrapped: wrapping === "true" }),
  };
}

/** The prefix of the topics that CREATE … AS SELECT creates. Case-sensitive. */
export function outputTopicPrefixOf(properties: ReadonlyMap<string, string>): string {
  const name = "ksql.output.topic.name.prefix";
  return [...properties].find(([key]) => normalizeSettingName(key) === name)?.[1] ?? "";
}

export function sessionDialectOf(properties: ReadonlyMap<string, string>): Dialect {
  return dialectNamed(dialectNameOf(properties));
}

export function isDialectSetting(name: string): boolean {
  return normalizeSettingName(name) === dialectSetting;
}

/** Undefined if the session has not chosen one. */
export function dialectNameOf(properties: ReadonlyMap<string, string>): string | undefined {
  return [...properties]
    .findLast(([name]) => isDialectSetting(name))?.[1]
    .trim()
    .toLowerCase();
}

export function isFreshRead(properties: ReadonlyMap<string, string>): boolean {
  return ["on", "true"].includes(settingValueOf(properties, "samsa.fresh") ?? "");
}

/** Whether a SELECT leaves out the records of a topic that it cannot read. */
export function skipsBadRecords(properties: ReadonlyMap<string, string>): boolean {
  return settingValueOf(properties, badRecordsSetting) === "skip";
}

/** Whether a read of a stored table has the commits of other connections. */
export function waitsForCommits(properties: ReadonlyMap<string, string>): boolean {
  return ["on", "true"].includes(settingValueOf(properties, "samsa.wait.commits") ?? "");
}

/** How long a SELECT waits for its views. The usual time is below the idle timeouts of load balancers. */
export function waitTimeoutOf(properties: ReadonlyMap<string, string>, usualMs = 30_000): number {
  return Number(settingValueOf(properties, "samsa.wait.timeout.ms") ?? usualMs);
}

/** The number of a view's tasks. It is stored with the view's statement, because it partitions the view's state. */
export const viewTasksProperty = "samsa.view.tasks";

/** A view that is only planned gets two, so that EXPLAIN shows its repartitions. */
export function viewTasksOf(properties: ReadonlyMap<string, string>): number {
  return Number(properties.get(viewTasksProperty) ?? 2);
}

/** The formats of statements that name none. */
export interface DefaultFormats {
  readonly key?: FormatName;
  readonly value?: FormatName;
  /** Whether a single value column is wrapped in an object or a record. */
  readonly isWrapped?: boolean;
  /** Undefined where statements are only checked. */
  readonly registry?: SchemaRegistry;
}
