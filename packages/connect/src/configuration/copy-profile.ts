/** `profile=copy`: the defaults with which a database source keeps copies equal to their tables. */
import type { SettingDefinitions } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";
import type { ConnectorPlugin } from "./plugins.ts";

/** An update has a row of 16 MB twice, and hexadecimal doubles its bytes. */
export const copyRecordBytesMax: number = 80 * 1024 * 1024;

const defaults: StringMap = {
  "producer.override.max.request.size": String(copyRecordBytesMax),
  "skipped.operations": "none",
  "snapshot.on.alter": "true",
  "include.unknown.datatypes": "true",
  "reselect.generated.columns": "true",
  "column.propagate.source.type": ".*",
};

/** A custom connector can have a setting of the same name. */
export const hasCopyProfile = ({ plugin, written }: { plugin: ConnectorPlugin; written: StringMap }): boolean =>
  plugin.isBuiltIn === true && written.profile?.trim().toLowerCase() === "copy";

/** Transforms can change the topics and columns of a table. */
export const publishesDefinitions = (written: StringMap): boolean =>
  written.profile?.trim().toLowerCase() === "copy" &&
  written["table.definitions"]?.trim().toLowerCase() === "true" &&
  !written.transforms?.trim();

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
