/** `profile=copy`: the defaults with which a database source keeps copies equal to their tables. */
import type { SettingDefinitions } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";
import { outboxEventRouter } from "../transforms/debezium-routes.ts";
import type { ConnectorConfiguration } from "./connector-configuration.ts";
import { type ConnectorPlugin, findPlugin } from "./plugins.ts";

/** An update has a row of 16 MB twice, and hexadecimal doubles its bytes. */
export const copyRecordBytesMax: number = 80 * 1024 * 1024;

const defaults: StringMap = {
  "producer.override.max.request.size": String(copyRecordBytesMax),
  "skipped.operations": "none",
  "snapshot.on.alter": "true",
  "include.unknown.datatypes": "true",
  "reselect.generated.columns": "true",
  "column.propagate.source.type": ".*",
  "outbox.enabled": "true",
};

/** A custom connector can have a setting of the same name. */
export const hasCopyProfile = ({ plugin, written }: { plugin: ConnectorPlugin; written: StringMap }): boolean =>
  plugin.isBuiltIn === true && written.profile?.trim().toLowerCase() === "copy";

/** Transforms can change the topics and columns of a table. */
export const publishesDefinitions = (written: StringMap): boolean =>
  written.profile?.trim().toLowerCase() === "copy" &&
  written["table.definitions"]?.trim().toLowerCase() === "true" &&
  !written.transforms?.trim();

const transformNamesOf = (config: StringMap): string[] =>
  (config.transforms ?? "").split(",").map((name) => name.trim());

const outboxTransformsOf = (config: StringMap): string[] =>
  transformNamesOf(config).filter((name) => findPlugin([outboxEventRouter], config[`transforms.${name}.type`] ?? ""));

export const hasOutbox = (config: StringMap): boolean => outboxTransformsOf(config).length > 0;

/** Whether all rows of the source become events, so that it has no copies. */
export const hasOnlyOutbox = (config: StringMap): boolean =>
  outboxTransformsOf(config).some((name) => !config[`transforms.${name}.predicate`]);

/** Whether the source is an outbox, or an archive: its topics keep what the tables have lost. */
export function keepsHistory(config: StringMap): boolean {
  const keepsDeletedRows = (name: string): boolean =>
    /^(?:drop|rewrite)$/i.test(
      (
        config[`transforms.${name}.delete.tombstone.handling.mode`] ?? config[`transforms.${name}.delete.handling.mode`]
      )?.trim() ?? "",
    );
  return (
    /\b[dt]\b/i.test(config["skipped.operations"] ?? "") ||
    transformNamesOf(config).some(keepsDeletedRows) ||
    hasOutbox(config)
  );
}

/** Whether the source reads a table again when it knows that the topic differs. */
export const repairsTables = ({ plugin, written, own }: ConnectorConfiguration): boolean =>
  hasCopyProfile({ plugin, written }) &&
  own["snapshot.mode"] === "initial" &&
  // MongoDB has no migrations.
  own["snapshot.on.alter"] !== false &&
  !keepsHistory(written);

export function copyProfileDefaults(
  written: StringMap,
  plugin: ConnectorPlugin,
  definitions: SettingDefinitions,
): StringMap {
  if (!hasCopyProfile({ plugin, written })) return {};
  return Object.fromEntries(
    Object.entries(defaults).filter(
      ([setting]) => setting.startsWith("producer.") || Object.hasOwn(definitions, setting),
    ),
  );
}
