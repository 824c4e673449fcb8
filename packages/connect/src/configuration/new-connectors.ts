/** Defaults and checks that apply only to connectors that are created now, so that stored ones continue unchanged. */
import type { SettingError } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";
import { compileRegex } from "../transforms/patterns.ts";
import type { ConnectorConfiguration, FrameworkSettings } from "./connector-configuration.ts";
import { hasOutbox, keepsHistory } from "./copy-profile.ts";

const sqlSourceDefaults: StringMap = { profile: "copy", "snapshot.on.alter": "true", "skip.migration.tables": "true" };

/** With these, a copy equals its source. A Java class keeps its formats. */
const defaultsByClass: ReadonlyMap<string, StringMap> = new Map([
  [
    "postgresql",
    {
      ...sqlSourceDefaults,
      "include.unknown.datatypes": "true",
      "reselect.generated.columns": "true",
      "varbit.handling.mode": "string",
    },
  ],
  ["mariadb", sqlSourceDefaults],
  ["mysql", sqlSourceDefaults],
  ["mongodb", { profile: "copy" }],
  ["postgresql-sink", { "decode.keys": "true" }],
  ["redis", { "decode.keys": "true", "hash.replace": "true" }],
  ["opensearch", { "decode.keys": "true" }],
  ["s3", { "format.output.fields": "key,value", "behavior.on.null.values": "write" }],
  ["io.confluent.connect.s3.S3SinkConnector", { "behavior.on.null.values": "fail" }],
]);

const databaseSources = /^(?:postgresql$|mysql$|mariadb$|mongodb$|io\.debezium\.connector\.)/;

/** Returns the defaults that are stored with a new connector's configuration. */
export function newConnectorDefaults(connectorClass: string | undefined): StringMap {
  return defaultsByClass.get(connectorClass ?? "") ?? {};
}

/** `stored`: the configuration that is replaced, if there is one. The defaults that it has got remain. */
export function withCreationDefaults(config: StringMap, stored: StringMap | undefined): StringMap {
  const { profile: newProfile, ...ofClass } = newConnectorDefaults(config["connector.class"]);
  const isDatabase = databaseSources.test(config["connector.class"] ?? "");
  // An outbox has several events for a key, which compaction would drop. A TRUNCATE would empty an archive.
  const defaultProfile = stored === undefined ? (keepsHistory(config) ? undefined : newProfile) : stored.profile;
  const profile = isDatabase ? (config.profile ?? defaultProfile) : undefined;
  const isCopy = profile?.trim().toLowerCase() === "copy";
  const defaults = {
    ...ofClass,
    ...(isCopy && { profile, "table.definitions": "true" }),
    ...(isCopy && config.profile === undefined && policiesOfStatedRetention(config)),
  };
  const missing = Object.entries(defaults).filter(
    ([setting, value]) => config[setting] === undefined && (stored === undefined || stored[setting] === value),
  );
  return { ...config, ...Object.fromEntries(missing.filter(([setting]) => fits(setting, config))) };
}

const postgresqlSources = /^(?:postgresql$|io\.debezium\.connector\.postgresql\.)/;

/** For a worker whose connectors do not outlive it. Their permanent slots would retain the database's log for ever. */
export const withTemporarySlot = (config: StringMap): StringMap =>
  postgresqlSources.test(config["connector.class"] ?? "") ? { "slot.temporary": "true", ...config } : config;

/** A compacted topic would ignore the retention that the user has stated for it. */
function policiesOfStatedRetention(config: StringMap): StringMap {
  if (config["topic.creation.default.cleanup.policy"] !== undefined) return {};
  const groups = Object.keys(config).flatMap(
    (setting) => /^(topic\.creation\.[^.]+)\.retention\.(?:ms|bytes)$/.exec(setting)?.[1] ?? [],
  );
  return Object.fromEntries(groups.map((group) => [`${group}.cleanup.policy`, "delete"]));
}

function fits(setting: string, config: StringMap): boolean {
  // A second snapshot of an outbox would publish its events again.
  if (setting === "snapshot.on.alter") return !hasOutbox(config);
  // The columns of a CSV file are the fields of the value.
  if (setting === "format.output.fields") return !config["format.class"]?.trim().endsWith("CsvFormat");
  return true;
}

/** The settings of a stored configuration that remain if its replacement leaves them out. */
export function keptDefaultsOf(stored: StringMap): string[] {
  const { profile: _, ...withoutProfile } = stored;
  return Object.keys(stored).filter((setting) => {
    const { [setting]: __, ...others } = withoutProfile as StringMap;
    return withCreationDefaults(others, stored)[setting] !== undefined;
  });
}

const kafkaConverter = "org.apache.kafka.connect.json.JsonConverter";

/**
 * A file for Debezium expects the converters of Kafka's worker. Those of this worker (`workerDefaults`) have precedence,
 * and a stored connector keeps its format. Sinks need none, because the default converter reads Kafka's format.
 */
export function withKafkaConverters(
  config: StringMap,
  stored: StringMap | undefined,
  workerDefaults: StringMap,
): StringMap {
  if (!/^io\.debezium\.connector\.(?!jdbc\.)/.test(config["connector.class"] ?? "")) return config;
  const missing = ["key.converter", "value.converter"].filter(
    (setting) =>
      config[setting] === undefined &&
      workerDefaults[setting] === undefined &&
      (stored === undefined || stored[setting] === kafkaConverter),
  );
  return { ...config, ...Object.fromEntries(missing.map((setting) => [setting, kafkaConverter])) };
}

/** Kafka refuses a sink that reads its own dead letters (KAFKA-9985). */
export function checkDeadLetterTopicLoop(framework: FrameworkSettings): SettingError[] {
  const { topics, "topics.regex": regex, "errors.deadletterqueue.topic.name": letters } = framework;
  if (framework["errors.tolerance"].toLowerCase() !== "all") return [];
  if (letters === "" || !(regex === "" ? topics.includes(letters) : compileRegex(regex).matches(letters))) return [];
  const message = `The value includes ${letters}, the connector's own dead letter queue topic, which would be read in a loop.`;
  return [{ setting: regex === "" ? "topics" : "topics.regex", message }];
}

/**
 * Refuses `negate` without a predicate, as Kafka does: the transform would apply to all records, so a `Filter` would
 * drop them. A stored configuration that already has this mistake stays valid.
 */
export function checkNegatedTransforms(
  { framework, written }: ConnectorConfiguration,
  stored: StringMap | undefined,
): SettingError[] {
  const lacksPredicate = (config: StringMap, name: string): boolean =>
    config[`transforms.${name}.negate`]?.trim().toLowerCase() === "true" && !config[`transforms.${name}.predicate`];
  return framework.transforms
    .filter((name) => lacksPredicate(written, name) && !lacksPredicate(stored ?? {}, name))
    .map((name) => ({
      setting: `transforms.${name}.negate`,
      message: `There is no predicate to negate. Set transforms.${name}.predicate.`,
    }));
}
