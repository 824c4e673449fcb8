/** The server that writes the tables of a node's topics and serves their catalog. It starts with the first table. */
import { join } from "node:path";
import type { Node, TopicTable } from "@samsa/broker";
import type { CatalogSettings } from "@samsa/lake/catalog-settings";
import { type AttachedServer, type Attachment, defineServer } from "../definition/define-server.ts";
import { passwordAccess } from "../definition/password-access.ts";
import { numberOf, textOf } from "../settings/setting-values.ts";
import { tablesCatalogKeyNames, tablesCatalogOf } from "../settings/tables-catalog.ts";
import { tablesPlaceOf } from "../settings/tables-place.ts";
import type { FromTables, TopicsMessage } from "./messages.ts";

export interface TablesSettings {
  /** The folder, the bucket or the address of the catalog. */
  readonly place: string;
  /** The settings of the catalog, if the place is the address of one. */
  readonly catalog: CatalogSettings | undefined;
  /** How long records may be missing in a table that nobody reads through the catalog. */
  readonly commitIntervalMs: number;
  /** The URL of a schema registry, if the node has none of its own. */
  readonly registry: string | undefined;
  readonly logDirectories: readonly string[];
}

/** The folder, the bucket or the catalog of the tables. Without it the node writes none. */
export const tablesPlaceKey = "samsa.tables.place";
const registryKey = "samsa.tables.registry";
const intervalKey = "samsa.tables.commit.interval.ms";

export const tablesServer = defineServer<TablesSettings>({
  name: "tables",
  title: "catalog of the tables",
  folder: "tables-server",
  processTitle: "samsa tables",
  defaultPort: 8181,
  options: [
    {
      flags: "--tables <place>",
      description:
        "a folder, s3://BUCKET/PREFIX or the https:// address of an Iceberg catalog, for the tables of topics; ./tables without a file",
      key: tablesPlaceKey,
      isPath: true,
    },
  ],
  // The broker reads samsa.tables.topics.
  keys: [registryKey, intervalKey, "samsa.tables.topics", ...tablesCatalogKeyNames],
  uses: ["registry"],
  actsAsNode: true,
  runsWithoutPort: true,
  settings(properties, { folder, logDirectories, isRequested }) {
    const commitIntervalMs = numberOf(properties, intervalKey, { defaultValue: 120_000, lowest: 100 });
    const place = textOf(properties, tablesPlaceKey) ?? (isRequested ? join(folder, "tables") : undefined);
    if (place === undefined) return undefined;
    const catalog = tablesCatalogOf(place, properties);
    if (catalog === undefined) tablesPlaceOf(place);
    return { place, catalog, commitIntervalMs, registry: textOf(properties, registryKey), logDirectories };
  },
  access: passwordAccess("tables", "set samsa.tables.port=-1, which writes the tables without a catalog"),
  missing(node) {
    const [first] = tablesOf(node);
    return (
      first &&
      `Topics such as ${first.topic} are tables, but this node writes none, and retention keeps their records. --tables PLACE sets their location`
    );
  },
  attach,
});

function tablesOf(node: Node): readonly TopicTable[] {
  let tables: readonly TopicTable[] = [];
  node.tables.follow((changed) => {
    tables = changed;
  });
  return tables;
}

function attach({ node, address, isRequested, start, send }: AttachedServer<TablesSettings>): Attachment {
  let message: TopicsMessage = { kind: "table topics", tables: [] };
  let isAttached = false;
  node.tables.follow((tables) => {
    message = { kind: "table topics", tables };
    if (isAttached && tables.length > 0) start();
    send(message);
  });
  isAttached = true;
  return {
    // A free port is only known once the server listens.
    isOnDemand: message.tables.length === 0 && address.port !== 0 && !(isRequested && address.port > 0),
    receive(received: FromTables) {
      if (received.kind === "table written") node.tables.written(received.topicId, received.offsets);
      else send(message);
    },
  };
}
