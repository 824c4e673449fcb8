/**
 * The defaults of connectors that are created by their own name, such as `postgresql`: values that databases and users
 * read as they are. The Java class, such as Debezium's, keeps the defaults that it has in Kafka Connect, which need a
 * schema to be read. So a configuration means the same to everybody who creates a connector with it.
 */
import type { SettingDefinitions } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";
import { copyProfileDefaults } from "./copy-profile.ts";
import type { ConnectorPlugin } from "./plugins.ts";

const readableValues: StringMap = {
  "decimal.handling.mode": "string",
  "bigint.unsigned.handling.mode": "precise",
  "time.precision.mode": "isostring",
  "interval.handling.mode": "string",
  "binary.handling.mode": "hex",
  "document.format": "row",
  // So that a sink creates columns with their types.
  "column.propagate.source.type": ".*",
};

/** Returns the configuration with these defaults. */
export function withSamsaDefaults(
  written: StringMap,
  plugin: ConnectorPlugin,
  definitions: SettingDefinitions,
): StringMap {
  const isOwnName = written["connector.class"] === plugin.name;
  return {
    ...(isOwnName ? samsaConnectorDefaults(plugin, definitions, written.name ?? "") : {}),
    ...copyProfileDefaults(written, plugin, definitions),
    ...written,
  };
}

/** Empty for connectors whose own name is the Java class. */
export function samsaConnectorDefaults(
  plugin: ConnectorPlugin,
  definitions: SettingDefinitions,
  connector: string,
): StringMap {
  if (plugin.replaces.length === 0) return {};
  const all = Object.entries({ ...readableValues, ...namesInDatabase(connector), "slot.failover": "true" });
  return Object.fromEntries(all.filter(([setting]) => Object.hasOwn(definitions, setting)));
}

/** PostgreSQL's names have 63 characters of `a-z0-9_`. */
export const toPostgresIdentifier = (connector: string): string =>
  `samsa_${connector.toLowerCase().replace(/[^a-z0-9]/g, "_")}`.slice(0, 63);

/** Two connectors cannot read one replication slot. */
function namesInDatabase(connector: string): StringMap {
  const name = toPostgresIdentifier(connector);
  return { "slot.name": name, "publication.name": name };
}
