/** The server that writes the tables of a node's topics and serves their catalog. It starts with the first table. */

import { join } from "node:path";
import type { KafkaNode, RegisteredTableTopic } from "@samsa/broker";
import type { CatalogSettings } from "@samsa/lake/catalog-settings";
import { defineServer, type SidecarHookContext, type SidecarNodeHooks } from "../definition/define-server.ts";
import { passwordAccessRule } from "../definition/password-access.ts";
import { readBooleanSetting, readIntegerSetting, readStringSetting } from "../settings/setting-values.ts";
import { parseTablesCatalogSettings, tablesCatalogKeys } from "../settings/tables-catalog.ts";
import { parseTablesLocation } from "../settings/tables-location.ts";
import type { MessageFromTablesServer, TableTopicsMessage } from "./messages.ts";

export interface TablesSettings {
  /** The folder, the bucket or the address of the catalog. */
  readonly place: string;
  /** The settings of the catalog, if the location is the address of one. */
  readonly catalog: CatalogSettings | undefined;
  /** How long records may be missing in a table that nobody reads through the catalog. */
  readonly commitIntervalMs: number;
  /** The URL of a schema registry, which takes precedence over the node's own. */
  readonly registry: string | undefined;
  readonly logDirectories: readonly string[];
  readonly hasAcls: boolean;
}

/** The folder, the bucket or the catalog of the tables. Without it the node writes none. */
export const tablesLocationKey = "samsa.tables.location";
export const tablesLocationRequiredKey = "samsa.tables.location.required";
export const tablesRegistryKey = "samsa.tables.registry";
const intervalKey = "samsa.tables.commit.interval.ms";
const defaultIntervalMs = 120_000;

export const tablesServer = defineServer<TablesSettings>({
  name: "tables",
  title: "catalog of the tables",
  folder: "tables-server",
  processTitle: "samsa tables",
  defaultPort: 8181,
  options: [
    {
      flags: "--tables <location>",
      description:
        "a folder, s3://BUCKET/PREFIX or the https:// address of an Iceberg catalog, for the tables of topics; ./tables without a configuration file",
      details: "A node with a configuration file writes no tables without it, except with `--all`.",
      key: tablesLocationKey,
      isPath: true,
    },
  ],
  keys: [
    {
      key: tablesLocationRequiredKey,
      defaultValue: "false",
      description:
        "Whether `--all` writes no tables without a location, because the node's own folder is not shared with other machines. `samsa security init --node` sets it.",
    },
    {
      key: intervalKey,
      defaultValue: defaultIntervalMs,
      description: "How long records may be missing for readers that do not use the catalog.",
    },
    { key: tablesRegistryKey, description: "The URL of a schema registry; by default that of `--registry`." },
    // The broker reads this key.
    {
      key: "samsa.tables.topics",
      description:
        "The topics that are tables, if the cluster's controllers are Apache Kafka's, which refuse `samsa topics create --table`.",
    },
    ...tablesCatalogKeys,
  ],
  uses: ["registry"],
  actsAsNode: true,
  runsWithoutPort: true,
  settings(properties, { folder, logDirectories, isRequested }) {
    const commitIntervalMs = readIntegerSetting(properties, intervalKey, {
      defaultValue: defaultIntervalMs,
      lowest: 100,
    });
    const hasOwnFolder = !readBooleanSetting(properties, tablesLocationRequiredKey) && isRequested;
    const location =
      readStringSetting(properties, tablesLocationKey) ?? (hasOwnFolder ? join(folder, "tables") : undefined);
    if (location === undefined) return undefined;
    const catalog = parseTablesCatalogSettings(location, properties);
    if (catalog === undefined) parseTablesLocation(location);
    return {
      place: location,
      catalog,
      commitIntervalMs,
      registry: readStringSetting(properties, tablesRegistryKey),
      logDirectories,
      hasAcls: Boolean(readStringSetting(properties, "authorizer.class.name")),
    };
  },
  access: passwordAccessRule("tables", "set samsa.tables.port=-1, which writes the tables without a catalog"),
  missing(node) {
    const [first] = tablesOf(node);
    return (
      first &&
      `Topics such as ${first.topic} are tables, but this node writes none, and retention keeps their records. --tables LOCATION sets their location. If they were written with --all, start with --all again`
    );
  },
  attach,
});

function tablesOf(node: KafkaNode): readonly RegisteredTableTopic[] {
  let tables: readonly RegisteredTableTopic[] = [];
  node.tables.follow((changed) => {
    tables = changed;
  });
  return tables;
}

function attach({ node, address, isRequested, start, send }: SidecarHookContext<TablesSettings>): SidecarNodeHooks {
  let tables = tablesOf(node);
  let isAttached = false;
  const idOf = ({ topicId, name }: Pick<RegisteredTableTopic, "topicId" | "name">) => `${topicId} ${name}`;
  // The node remembers them, because it outlasts the server's process and its writers.
  let expected = new Set(tables.map(idOf));
  const sendTables = () =>
    send({
      kind: "table topics",
      tables: tables.map((table) => ({ ...table, isExpected: expected.has(idOf(table)) })),
    } satisfies TableTopicsMessage);
  node.tables.follow((changed) => {
    tables = changed;
    expected = new Set(tables.map(idOf).filter((id) => expected.has(id)));
    if (isAttached && tables.length > 0) start();
    sendTables();
  });
  isAttached = true;
  return {
    // A free port is only known once the server listens.
    isOnDemand: tables.length === 0 && address.port !== 0 && !(isRequested && address.port > 0),
    receive(received: MessageFromTablesServer) {
      if (received.kind === "table topics") return sendTables();
      // The writer of the topic's earlier table completes its commit. Retention must wait for the current table.
      if (!tables.some(({ topicId, name }) => topicId === received.topicId && name === received.name)) return;
      node.tables.written(received.topicId, received.offsets);
      expected.add(idOf(received));
    },
    ended() {
      // Only that process knew the initial offsets of the tables that it had not created yet.
      expected = new Set(tables.map(idOf));
    },
  };
}
