/** The settings that a joining node must share with its cluster, because clients notice them. */
import type { Admin } from "@samsa/client";
import type { World } from "@samsa/env";
import { isNoticedByClients, timeUnitSynonyms } from "@samsa/metadata/configuration";
import { tablesLocationKey, tablesRegistryKey } from "@samsa/servers";

type Settings = ReadonlyMap<string, string>;

const tableNameKey = "samsa.table.name";

/** Returns the broker's own values. Cluster-wide ones apply to a new node anyway. */
export async function fetchInheritedDefaults(admin: Admin, broker: number, overrides: Settings): Promise<Settings> {
  const [outcome] = await admin.configs.describe([{ type: "broker", name: String(broker) }]);
  if (outcome?.error !== undefined) throw outcome.error;
  const defaults = new Map<string, string>();
  for (const { name, value, source } of outcome?.configs ?? []) {
    const isOwn = source === "STATIC_BROKER_CONFIG" || source === "DYNAMIC_BROKER_CONFIG";
    // A copied key in milliseconds would take precedence over an override in hours.
    const isOverridden = timeUnitSynonyms(name).some((key) => key !== name && overrides.has(key));
    const isShared = isNoticedByClients(name) && !namesPlugIn(name, value ?? "");
    if (isOwn && value !== null && !isOverridden && isShared) defaults.set(name, value);
  }
  return defaults;
}

/**
 * Returns the broker's folder of tables if it is on this machine. Otherwise warns if the node needs a location: a bucket
 * or a catalog also needs credentials, which no broker reveals.
 */
export async function fetchInheritedTableSettings(
  { files, logger }: Pick<World, "files" | "logger">,
  admin: Admin,
  { broker, isLocal, overrides }: { readonly broker: number; readonly isLocal: boolean; readonly overrides: Settings },
): Promise<Settings> {
  const [outcome] = await admin.configs.describe([{ type: "broker", name: String(broker) }], {
    keys: [tablesLocationKey, tablesRegistryKey],
  });
  const configs = outcome?.configs ?? [];
  // The URL may contain a password, so the broker reports only that it is set.
  const lacksRegistry = configs.some(({ name }) => name === tablesRegistryKey) && !overrides.has(tablesRegistryKey);
  if (lacksRegistry)
    logger.warn(
      `This node lacks ${tablesRegistryKey}, so it does not inherit the location of tables, and tables that it writes would not have the columns of their schemas. Set it as on broker ${broker}`,
    );
  if (overrides.has(tablesLocationKey)) return new Map();
  const folder = isLocal && !lacksRegistry ? configs.find(({ name }) => name === tablesLocationKey)?.value : undefined;
  if (folder && (await files.status(folder).catch(() => undefined))?.isDirectory)
    return new Map([[tablesLocationKey, folder]]);
  const topics = (await admin.topics.list()).map(({ name }) => ({ type: "topic" as const, name }));
  const described = topics.length === 0 ? [] : await admin.configs.describe(topics, { keys: [tableNameKey] });
  const table = described.find(({ configs }) => configs?.some(({ name, value }) => name === tableNameKey && value));
  if (table !== undefined)
    logger.warn(
      `This cluster writes tables, for example of topic ${table.name}, but this node does not have their location. It deletes no records of their topics, and a table is not written while this node leads its first partition. Start it with --tables and the folder, bucket or catalog of the other nodes`,
    );
  return new Map();
}

/** A broker of Apache Kafka may have a Java class of its own, with which this node would not start. */
function namesPlugIn(key: string, value: string): boolean {
  const isForeign = (name: string) => name.includes(".") && !name.trim().startsWith("org.apache.kafka.");
  return /\.(?:class|assignors)\b/.test(key) && value.split(",").some(isForeign);
}
