/** Opens the server that writes the tables of a node's topics and serves their catalog. */

import { Kafka } from "@samsa/client";
import type { World } from "@samsa/env";
import { ownedBy } from "@samsa/health/problems";
import { FileMetadataStore, type TableMetadataStore, TableService, Warehouse } from "@samsa/lake";
import { listenOnAddress } from "../http-security/api-server.ts";
import { TokenExchange } from "../http-security/token-exchange.ts";
import type { OpenedServer, ServerContext } from "../server-setup/setup.ts";
import { type MetricSample, problemSamples } from "../watching/server-metrics.ts";
import { clusterRegistryValueReader, configuredRegistryOptions, valueReaderForRegistry } from "./cluster-values.ts";
import type { TablesSettings } from "./definition.ts";
import { createAnonymousAuthenticator, createAuthenticator } from "./login.ts";
import type { MessageFromTablesServer, TableTopicsMessage } from "./messages.ts";
import { openCatalog } from "./open-catalog.ts";
import { openTablesStore } from "./open-store.ts";
import { createTablesServer } from "./server.ts";

export async function openServer(
  { world, own, sessions, node, siblings, http, voucher }: ServerContext,
  settings: TablesSettings,
): Promise<OpenedServer> {
  if (node === undefined) throw new Error("The tables server can only run as part of a node.");
  const { place: location, catalog, commitIntervalMs, logDirectories } = settings;
  const isSecured = settings.hasAcls || sessions !== undefined;
  const registry = configuredRegistryOptions(settings.registry, siblings.get("registry"));
  const kafka = new Kafka({ ...own, logger: world.logger, clientId: "samsa-tables" });
  const tables = new TableService({
    world,
    kafka,
    commitIntervalMs,
    logDirectories,
    versionsOf: catalog === undefined ? openLocation(location, world, isSecured) : openCatalog(catalog, world),
    values: registry ? valueReaderForRegistry(registry, world) : clusterRegistryValueReader(kafka, own, world),
    committed: ({ topicId, name }, offsets) =>
      node.send({ kind: "table written", topicId, name, offsets } satisfies MessageFromTablesServer),
  });
  // The catalog must know the tables before it listens.
  await new Promise<void>((resolve) => {
    node.onMessage((message: TableTopicsMessage) => {
      if (message.kind !== "table topics") return;
      tables.setTopics(message.tables);
      resolve();
    });
    node.send({ kind: "table topics" } satisfies MessageFromTablesServer);
  });
  const authenticate =
    sessions === undefined
      ? createAnonymousAuthenticator(world)
      : createAuthenticator(
          sessions,
          world,
          node.siblingToken,
          voucher && new TokenExchange(voucher.nodeId, node, world.clock),
        );
  const server = createTablesServer({ ...http, tables, world, authenticate });
  return {
    listen: (address) => listenOnAddress(server, address),
    ready: async () => ({ message: "The catalog of the tables is ready", place: location }),
    metrics: async () =>
      (await tables.ledStates()).flatMap(({ name: table, lag, rows, unfitRows, problems }): MetricSample[] => [
        ...problemSamples(ownedBy({ kind: "table", name: table }, problems)),
        ["samsa_table_lag_records", { table }, lag ?? undefined],
        ["samsa_table_rows", { table }, rows],
        ["samsa_table_unfit_rows", { table }, unfitRows],
      ]),
    async close() {
      await server.close();
      await tables.close();
      await kafka.close();
    },
  };
}

function openLocation(location: string, world: World, isSecured: boolean): (table: string) => TableMetadataStore {
  const warehouse = new Warehouse(openTablesStore(location, world, isSecured));
  return (table) => new FileMetadataStore(warehouse, table);
}
