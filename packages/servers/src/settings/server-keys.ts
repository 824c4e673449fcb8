/** The settings of the servers beside a node. */
import { StartError } from "@samsa/commands/calling";
import { listOf } from "@samsa/commands/properties";
import type { CatalogSettings } from "@samsa/lake/catalog-settings";
import { tablesCatalogKeyNames, tablesCatalogOf } from "./tables-catalog.ts";

/** -1 disables the console. */
export const consolePortKey = "samsa.console.port";
const consoleHostKey = "samsa.console.host";
const consoleHostsKey = "samsa.console.hosts";
const consoleReadOnlyKey = "samsa.console.read.only";
/** -1 disables the SQL server. */
export const sqlPortKey = "samsa.sql.port";
const sqlHostKey = "samsa.sql.host";
/** -1 disables the registry. */
export const registryPortKey = "samsa.registry.port";
export const registryHostKey = "samsa.registry.host";
/** -1 disables the Connect worker. */
export const connectPortKey = "samsa.connect.port";
export const connectHostKey = "samsa.connect.host";
const connectFilesKey = "samsa.connect.files";
const connectConnectorsKey = "samsa.connect.connectors";
const connectWebhooksKey = "samsa.connect.webhooks";
const connectSecretVariablesKey = "samsa.connect.secret.env";
const connectSecretFilesKey = "samsa.connect.secret.files";
/** The folder, the bucket or the catalog of the tables. Without it the node writes none. */
export const tablesPlaceKey = "samsa.tables.place";
/** -1 disables the catalog of the tables. */
export const tablesPortKey = "samsa.tables.port";
export const tablesHostKey = "samsa.tables.host";
/** Topics that are tables, for clusters whose controllers do not know the topic's own setting. */
const tablesTopicsKey = "samsa.tables.topics";
const tablesRegistryKey = "samsa.tables.registry";
const tablesIntervalKey = "samsa.tables.commit.interval.ms";
/** -1: the metrics have no port of their own. */
export const metricsPortKey = "samsa.metrics.port";
const metricsHostKey = "samsa.metrics.host";
const metricsTokenKey = "samsa.metrics.token";
/** The default port of ksqlDB. */
export const usualSqlPort = 8088;
/** The default port of Confluent's registry. */
export const usualRegistryPort = 8081;
/** The default port of Kafka Connect. */
export const usualConnectPort = 8083;
/** The default port of Iceberg's catalogs. */
const usualTablesPort = 8181;
const portMax = 65_535;

interface OwnKey {
  readonly defaultValue: number;
  readonly lowest: number;
}

/** The port of the console, and who has access to it. */
export interface ConsoleSettings {
  /** -1: disabled. */
  readonly port: number;
  /** The address to bind to; empty for all. */
  readonly host: string;
  /** Host names accepted in requests, besides `localhost`. */
  readonly allowedHosts: readonly string[];
  readonly isReadOnly: boolean;
}

/** The address of a server beside the node: of the SQL server, the registry or the Connect worker. */
export interface BesideSettings {
  /** -1: disabled. */
  readonly port: number;
  readonly host: string;
}

/** A Connect worker beside the node, and what its connectors may use. */
export interface ConnectSettings extends BesideSettings {
  /** Folders for the files of connectors. */
  readonly files: readonly string[];
  /** Folders with connectors of the user. */
  readonly connectors: readonly string[];
  /** Ports, or HOST:PORT, that connectors may listen on. */
  readonly webhooks: readonly string[];
  readonly secretVariables: readonly string[];
  readonly secretFiles: readonly string[];
}

/** Where the tables of topics are, and the address of their catalog. */
export interface TablesSettings extends BesideSettings {
  readonly place: string;
  /** The settings of the catalog, if the place is the address of one. */
  readonly catalog: CatalogSettings | undefined;
  /** How long records may be missing in a table that nobody reads through the catalog. */
  readonly commitIntervalMs: number;
  /** The URL of a schema registry, if the node has none of its own. */
  readonly registry: string | undefined;
}

/** The separate port for metrics and health checks, which are also available on the console's port. */
export interface MetricsSettings {
  /** -1: disabled. */
  readonly port: number;
  readonly host: string;
  /** The bearer token for reading the metrics; undefined if none is set. */
  readonly token: string | undefined;
}

const keys: ReadonlyMap<string, OwnKey> = new Map([
  [consolePortKey, { defaultValue: 9080, lowest: -1 }],
  [sqlPortKey, { defaultValue: -1, lowest: -1 }],
  [registryPortKey, { defaultValue: -1, lowest: -1 }],
  [connectPortKey, { defaultValue: -1, lowest: -1 }],
  [metricsPortKey, { defaultValue: -1, lowest: -1 }],
  [tablesPortKey, { defaultValue: usualTablesPort, lowest: -1 }],
  [tablesIntervalKey, { defaultValue: 120_000, lowest: 100 }],
]);

export const serverKeyNames: readonly string[] = [
  ...keys.keys(),
  consoleHostKey,
  consoleHostsKey,
  consoleReadOnlyKey,
  sqlHostKey,
  registryHostKey,
  connectHostKey,
  connectFilesKey,
  connectConnectorsKey,
  connectWebhooksKey,
  connectSecretVariablesKey,
  connectSecretFilesKey,
  metricsHostKey,
  metricsTokenKey,
  tablesPlaceKey,
  tablesHostKey,
  tablesTopicsKey,
  tablesRegistryKey,
  ...tablesCatalogKeyNames,
];

/** Throws `StartError` if a value is invalid. */
export function consoleSettingsOf(settings: ReadonlyMap<string, string>): ConsoleSettings {
  return {
    port: portOf(settings, consolePortKey),
    host: settings.get(consoleHostKey)?.trim() ?? "127.0.0.1",
    allowedHosts: listOf(settings.get(consoleHostsKey)),
    isReadOnly: flagOf(settings, consoleReadOnlyKey),
  };
}

/** `isWanted`: use the default port if none is set. Throws `StartError` if the port is invalid. */
export function sqlSettingsOf(settings: ReadonlyMap<string, string>, isWanted = false): BesideSettings {
  const port = portOf(settings, sqlPortKey);
  return {
    port: isWanted && !settings.has(sqlPortKey) ? usualSqlPort : port,
    host: settings.get(sqlHostKey)?.trim() ?? "127.0.0.1",
  };
}

/** `isWanted`: use the default port if none is set. Throws `StartError` if the port is invalid. */
export function registrySettingsOf(settings: ReadonlyMap<string, string>, isWanted = false): BesideSettings {
  const port = portOf(settings, registryPortKey);
  return {
    port: isWanted && !settings.has(registryPortKey) ? usualRegistryPort : port,
    host: settings.get(registryHostKey)?.trim() ?? "127.0.0.1",
  };
}

/** `isWanted`: use the default port if none is set. Throws `StartError` if the port is invalid. */
export function connectSettingsOf(settings: ReadonlyMap<string, string>, isWanted = false): ConnectSettings {
  const port = portOf(settings, connectPortKey);
  return {
    port: isWanted && !settings.has(connectPortKey) ? usualConnectPort : port,
    host: settings.get(connectHostKey)?.trim() ?? "127.0.0.1",
    files: listOf(settings.get(connectFilesKey)),
    connectors: listOf(settings.get(connectConnectorsKey)),
    webhooks: listOf(settings.get(connectWebhooksKey)),
    secretVariables: listOf(settings.get(connectSecretVariablesKey)),
    secretFiles: listOf(settings.get(connectSecretFilesKey)),
  };
}

/** Returns undefined if the node writes no tables. Throws `StartError` if a value is invalid. */
export function tablesSettingsOf(settings: ReadonlyMap<string, string>): TablesSettings | undefined {
  const port = portOf(settings, tablesPortKey);
  const commitIntervalMs = numberOf(settings, tablesIntervalKey);
  const place = settings.get(tablesPlaceKey)?.trim() ?? "";
  if (place === "") return undefined;
  const registry = settings.get(tablesRegistryKey)?.trim() || undefined;
  const host = settings.get(tablesHostKey)?.trim() ?? "127.0.0.1";
  return { place, catalog: tablesCatalogOf(place, settings), port, host, commitIntervalMs, registry };
}

/** Throws `StartError` if the port is invalid. */
export function metricsSettingsOf(settings: ReadonlyMap<string, string>): MetricsSettings {
  return {
    port: portOf(settings, metricsPortKey),
    host: settings.get(metricsHostKey)?.trim() ?? "127.0.0.1",
    token: settings.get(metricsTokenKey)?.trim() || undefined,
  };
}

/** Throws `StartError` if the port is invalid. */
export function portOf(settings: ReadonlyMap<string, string>, name: string, key = keys.get(name)): number {
  const port = numberOf(settings, name, key);
  if (port > portMax)
    throw new StartError(`Invalid value ${port} for configuration ${name}: must be at most ${portMax}`);
  return port;
}

/** Throws `StartError` if the value is not `true` or `false`. By default it is false. */
export function flagOf(settings: ReadonlyMap<string, string>, name: string): boolean {
  const text = settings.get(name)?.trim().toLowerCase() ?? "false";
  if (text !== "true" && text !== "false")
    throw new StartError(`Invalid value ${text} for configuration ${name}: expected true or false`);
  return text === "true";
}

/** Throws `StartError` if the value is not an integer in range. */
export function numberOf(settings: ReadonlyMap<string, string>, name: string, key = keys.get(name)): number {
  const { defaultValue = 0, lowest = 0 } = key ?? {};
  const text = settings.get(name)?.trim();
  if (text === undefined) return defaultValue;
  const value = Number(text);
  if (!/^-?\d+$/.test(text) || !Number.isSafeInteger(value) || value < lowest)
    throw new StartError(
      `Invalid value ${text} for configuration ${name}: expected a whole number of at least ${lowest}`,
    );
  return value;
}
