/** Transforms change single records between a connector and Kafka. */
import type { Data, Header, SettingDefinitions, Settings } from "../connector/index.ts";
import { truncateHeaderName } from "../connector/rows/truncate-header.ts";

/** The common part of the records of sources and sinks. */
export interface ConnectRecord {
  readonly topic: string;
  readonly partition: number | undefined;
  /** Only records from Kafka have one. */
  readonly offset: number | undefined;
  readonly key: Data;
  readonly value: Data;
  readonly headers: readonly Header[];
  readonly timestampMs: number | undefined;
}

/** Shows a problem in the task's status. The texts are stored, so they must not differ from record to record. */
export type ReportProblem = (problem: string) => void;
/** Returns undefined to drop the record. It can be called twice for a record. */
export type Transform = (record: ConnectRecord, report?: ReportProblem) => ConnectRecord | undefined;
export type RecordPredicate = (record: ConnectRecord) => boolean;
export type KeyOrValue = "key" | "value";

interface Named<Definitions extends SettingDefinitions> {
  /** The short name, and the Java classes that it replaces. */
  readonly names: readonly [string, ...string[]];
  readonly doc: string;
  readonly config: Definitions;
}

export interface TransformPlugin<Definitions extends SettingDefinitions = SettingDefinitions>
  extends Named<Definitions> {
  /** True for transforms with the classes `…$Key` and `…$Value`. */
  readonly hasSides?: true;
  /** Throws if the settings contradict each other. */
  readonly create: (config: Settings<Definitions>, side: KeyOrValue, nowMs: () => number) => Transform;
}

export interface PredicatePlugin<Definitions extends SettingDefinitions = SettingDefinitions>
  extends Named<Definitions> {
  readonly create: (config: Settings<Definitions>) => RecordPredicate;
}

export function defineTransformPlugin<const Definitions extends SettingDefinitions>(
  plugin: TransformPlugin<Definitions>,
): TransformPlugin {
  return plugin as unknown as TransformPlugin;
}

export function definePredicatePlugin<const Definitions extends SettingDefinitions>(
  plugin: PredicatePlugin<Definitions>,
): PredicatePlugin {
  return plugin as unknown as PredicatePlugin;
}

/** Whether the record stands for a truncate record among plain rows. */
export const isTruncateMarker = ({ value, headers }: ConnectRecord): boolean =>
  value.value === null && headers.some(({ key }) => key === truncateHeaderName);

export function parseColonPair(text: string, setting: string): readonly [string, string] {
  const [from, to, ...others] = text.split(":");
  if (from && to && others.length === 0) return [from.trim(), to.trim()];
  throw new Error(`${text} in ${setting} is not a pair such as a:b.`);
}

export const kafkaTransformsPackage = "org.apache.kafka.connect.transforms.";
