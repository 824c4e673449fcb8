/** The process that writes the tables of a node's topics, and serves their catalog until a signal stops it. */
import { Kafka } from "@samsa/client";
import { createRealWorld, type World } from "@samsa/env";
import { jsonValues, registryValues, StoredVersions, Tables, type TableVersions } from "@samsa/lake";
import type { CatalogSettings } from "@samsa/lake/catalog-settings";
import { RegistryApi, registrySettings } from "@samsa/registry/api";
import { SchemaStore } from "@samsa/registry/values";
import type { FastifyInstance } from "fastify";
import { clusterLogin } from "../http-security/cluster-login.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { People } from "../http-security/people.ts";
import { logToOutput } from "../process/log-lines.ts";
import type { LogOptions } from "../process/log-options.ts";
import { sendReady, stopOnSignals } from "../process/stop-on-signals.ts";
import type { ServerSetup } from "../server-setup/setup.ts";
import { setupOfNode } from "../server-setup/setup-of-node.ts";
import type { TopicsMessage, WrittenMessage } from "./messages.ts";
import { openCatalog } from "./open-catalog.ts";
import { openWarehouse } from "./open-warehouse.ts";
import { createTablesServer } from "./server.ts";
import { openToAll, signInAt } from "./sign-in.ts";

export interface RunTablesOptions extends LogOptions {
  /** The folder, the bucket or the address of the catalog. */
  readonly place: string;
  /** If the place is a catalog. */
  readonly catalog?: CatalogSettings;
  readonly commitIntervalMs: number;
  readonly logDirectories: readonly string[];
  /** The URL of the schema registry. */
  readonly registry?: string;
  /** The registry is beside the same node. */
  readonly ownRegistry?: true;
}

/** After a node was killed and started again, its previous server can have the port for some seconds. */
const listening = { attemptsMax: 60, pauseMs: 500 };

/** Resolves when the server has stopped. */
export async function runTables(options: RunTablesOptions): Promise<void> {
  process.title = "samsa tables";
  const logger = logToOutput(options.logLevel, options.logFormat);
  const world = createRealWorld({ logger });
  let topics: TopicsMessage["tables"] = [];
  let take = (message: TopicsMessage): void => {
    topics = message.tables;
  };
  process.on("message", (message: TopicsMessage) => {
    if (message.kind === "table topics") take(message);
  });
  const setup = await setupOfNode();
  const { host, port, own, people: connection, voucher, certificate } = setup;
  const kafka = new Kafka({ ...own, logger, clientId: "samsa-tables" });
  const tables = new Tables({
    ...{ world, kafka },
    versionsOf: options.catalog === undefined ? openPlace(options.place, world) : openCatalog(options.catalog, world),
    values:
      options.registry === undefined
        ? jsonValues
        : registryValues(schemasAt(options.registry, options, { setup, world })),
    commitIntervalMs: options.commitIntervalMs,
    logDirectories: options.logDirectories,
    committed({ topicId }, offsets) {
      const message: WrittenMessage = { kind: "table written", topicId, offsets };
      process.send?.(message, undefined, undefined, () => {});
    },
  });
  tables.setTopics(topics);
  take = ({ tables: changed }) => tables.setTopics(changed);
  const people = connection && new People({ clock: world.clock, logIn: clusterLogin(connection, voucher) });
  // Without a login, a page in somebody's browser must not reach a catalog that only this machine can reach.
  const ownNames = people === undefined && isLoopback(host) ? ["localhost"] : undefined;
  const server = createTablesServer({
    tables,
    world,
    certificate,
    ownNames,
    signIn: people === undefined ? openToAll(world) : signInAt(people, world),
  });
  const stopped = Promise.withResolvers<void>();
  stopOnSignals(async () => {
    await server.close();
    await tables.close();
    await kafka.close();
    await people?.close();
    stopped.resolve();
  }, logger);
  if (port >= 0) await listen(server, { ...setup, place: options.place }, world);
  sendReady();
  await stopped.promise;
}

/** Resolves after the first attempt. The others follow in the background. */
async function listen(
  server: FastifyInstance,
  options: ServerSetup & Pick<RunTablesOptions, "place">,
  world: World,
  attempt = 1,
): Promise<void> {
  const { host, port, certificate, place } = options;
  try {
    const url = await server.listen({ host, port });
    const address = certificate === undefined ? url : url.replace("http:", "https:");
    world.logger.info("The catalog of the tables is ready", { address, place });
  } catch (error) {
    const reason = Error.isError(error) ? error.message : String(error);
    if (attempt === 1)
      world.logger.warn(
        `The catalog of the tables has no port: ${reason}. The tables are written all the same. --override samsa.tables.port=NUMBER changes the port`,
      );
    if (attempt < listening.attemptsMax)
      world.clock.setTimer(listening.pauseMs, () => void listen(server, options, world, attempt + 1));
  }
}

function openPlace(place: string, world: World): (table: string) => TableVersions {
  const warehouse = openWarehouse(place, world);
  return (table) => new StoredVersions(warehouse, table);
}

/** The registry beside the node knows this server by a token, and may have a certificate for another name. */
function schemasAt(
  url: string,
  { ownRegistry }: Pick<RunTablesOptions, "ownRegistry">,
  { setup: { siblingToken, certificate }, world }: { readonly setup: ServerSetup; readonly world: World },
): SchemaStore {
  const access = ownRegistry === true && {
    ...(siblingToken === undefined ? {} : { token: siblingToken }),
    ...(certificate === undefined ? {} : { tls: { ...certificate.clientTls, checksHost: false } }),
  };
  const settings = registrySettings({ url, ...access }, world.logger);
  return new SchemaStore(new RegistryApi(world, world.logger, settings), world.clock);
}
