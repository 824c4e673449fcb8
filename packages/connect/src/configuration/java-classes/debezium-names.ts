/** The names that settings and values had in earlier versions of Debezium. */
import type { SettingDefinitions } from "../../connector/index.ts";
import type { StringMap } from "../../storage/configurations.ts";
import type { SettingsTranslation } from "./translation.ts";

const currentNameOf = (setting: string): string =>
  setting
    .replace(/^(?:database\.server|mongodb)\.name$/, "topic.prefix")
    .replace(/^toasted\.value\./, "unavailable.value.")
    .replace(/\.whitelist$/, ".include.list")
    .replace(/\.blacklist$/, ".exclude.list");

const snapshotModes: ReadonlyMap<string, StringMap> = new Map([
  ["schema_only", { "snapshot.mode": "no_data" }],
  ["exported", { "snapshot.mode": "initial" }],
  ["when_needed", { "snapshot.mode": "initial", "snapshot.on.lost.position": "true" }],
]);

/** The current name has precedence, unless its value is empty. */
export function translateDebeziumNames(texts: StringMap, definitions: SettingDefinitions): SettingsTranslation {
  const settings: Record<string, string> = { ...snapshotModes.get(texts["snapshot.mode"]?.trim().toLowerCase() ?? "") };
  const translated: string[] = [];
  for (const [setting, text] of Object.entries(texts)) {
    const current = currentNameOf(setting);
    if (current === setting || !Object.hasOwn(definitions, current)) continue;
    translated.push(setting);
    settings[current] = texts[current] || text;
  }
  const hosts = texts["mongodb.hosts"];
  if (hosts !== undefined && Object.hasOwn(definitions, "mongodb.connection.string")) {
    translated.push("mongodb.hosts");
    settings["mongodb.connection.string"] = texts["mongodb.connection.string"] ?? mongoUrlOf(hosts);
  }
  return { settings, translated, errors: [] };
}

/** `hosts`: "rs0/a:27017,b:27017", where the replica set is optional. */
function mongoUrlOf(hosts: string): string {
  const [first, second] = hosts.replaceAll(" ", "").split("/");
  return second === undefined ? `mongodb://${first}/` : `mongodb://${second}/?replicaSet=${first}`;
}
