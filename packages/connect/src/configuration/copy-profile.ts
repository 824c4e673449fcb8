/** `profile=copy`: the defaults with which a database source keeps copies equal to their tables. */
import type { SettingDefinitions } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";
import type { ConnectorPlugin } from "./plugins.ts";

const defaults: StringMap = {
  "skipped.operations": "none",
  "snapshot.on.alter": "true",
  "include.unknown.datatypes": "true",
  "reselect.generated.columns": "true",
  "column.propagate.source.type": ".*",
};

/** A custom connector can have a setting of the same name. */
export const hasCopyProfile = ({ plugin, written }: { plugin: ConnectorPlugin; written: StringMap }): boolean =>
  plugin.isBuiltIn === true && written.profile?.trim().toLowerCase() === "copy";

export function copyProfileDefaults(
  written: StringMap,
  plugin: ConnectorPlugin,
  definitions: SettingDefinitions,
): StringMap {
  if (!hasCopyProfile({ plugin, written })) return {};
  return Object.fromEntries(Object.entries(defaults).filter(([setting]) => Object.hasOwn(definitions, setting)));
}
