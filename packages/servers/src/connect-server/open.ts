/** Opens the Connect worker: reads its connectors, and joins the other workers once it listens. */

import { StartError } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import { builtInConnectors, ConnectError, PluginRegistry, type StringMap, Worker } from "@samsa/connect";
import { type HttpStreamRequest, type Logger, samsaVersion as version, type World } from "@samsa/env";
import { listenOnAddress } from "../http-security/api-server.ts";
import type { ServerCommandOptions } from "../server-setup/server-command.ts";
import type { OpenedServer, ServerContext, SiblingServer } from "../server-setup/setup.ts";
import { resolveAdvertisedHost } from "../settings/machine-name.ts";
import { createAllowedPathResolver, loadConnectorSecrets } from "./allowed-files.ts";
import { createAllowedAddressResolver } from "./allowed-ports.ts";
import { loadCustomPlugins } from "./custom-connectors.ts";
import type { ConnectSettings } from "./definition.ts";
import { createAuthenticator } from "./login.ts";
import { createObjectStoreOpener } from "./object-stores.ts";
import { createConnectServer } from "./server.ts";
import { createTopicTableOpener } from "./topic-tables.ts";
import { workerSamples } from "./worker-metrics.ts";
import { readWorkerProperties } from "./worker-properties.ts";

export async function openServer(
  { world, host, nodeHost, own, sessions, certificate, siblings, http }: ServerContext,
  options: ConnectSettings & Pick<ServerCommandOptions, "commandConfig" | "endpoint">,
): Promise<OpenedServer> {
  const { commandConfig, endpoint } = options;
  const properties = readWorkerProperties(commandConfig);
  const custom = await loadCustomPlugins(options.connectors ?? [], options.files ?? [], (message) =>
    world.logger.warn(message),
  );
  const available = [...custom.connectors, ...builtInConnectors(version)];
  const plugins = new PluginRegistry(available, version, custom.transforms);
  const secrets = loadConnectorSecrets(options.secretEnv ?? [], options.secretFile ?? []);
  const allowedPath = createAllowedPathResolver(options.files ?? []);
  const access = {
    allowedPath,
    openObjectStore: createObjectStoreOpener(world, allowedPath),
    allowedAddress: createAllowedAddressResolver(options.webhooks ?? []),
  };
  const registry = registrySettingsOf(siblings.get("registry"));
  const tables = siblings.get("tables");
  const openTopicTable = tables && createTopicTableOpener(tables, world);
  const worker = new Worker({
    ...properties,
    connection: own,
    world: withRegistryCertificates(world, siblings.get("registry")),
    plugins,
    secrets,
    access,
    registry,
    hasTemporarySlots: options.hasTemporarySlots,
    openTopicTable,
    listQueries: async (kafka) => (await import("@samsa/sql/query-groups")).fetchSqlQueries(kafka),
  });
  await worker.open().catch(async (error: unknown) => {
    await worker.close().catch(() => {});
    throw error instanceof ConnectError ? new StartError(error.message, { cause: error }) : error;
  });
  const server = createConnectServer({ ...http, worker, authenticate: createAuthenticator(sessions), version });
  outliveConnectors(world.logger);
  return {
    listen: (address) => listenOnAddress(server, address),
    async ready(bound) {
      const workerId =
        endpoint ??
        formatAddress({ host: await resolveAdvertisedHost(host, nodeHost, certificate?.options.cert), port: bound });
      worker.join({ workerId, url: `${certificate === undefined ? "http" : "https"}://${workerId}` });
      const connectors = worker.names.length;
      return { message: "The Connect worker is ready", connectors, signIn: sessions !== undefined };
    },
    metrics: async () => workerSamples(worker),
    async close() {
      await server.close();
      await worker.close();
    },
  };
}

/** The settings of converters for the registry of the same node. */
function registrySettingsOf(registry: SiblingServer | undefined): StringMap | undefined {
  if (registry === undefined) return undefined;
  const { ca } = registry.url.startsWith("https:") ? (registry.tls() ?? {}) : {};
  return {
    "schema.registry.url": registry.url,
    "bearer.auth.token": registry.token ?? "",
    "schema.registry.ssl.truststore.certificates": [ca ?? []].flat().join("\n"),
    "schema.registry.ssl.endpoint.identification.algorithm": "",
  };
}

/** A converter keeps its settings while its task runs, so they cannot bring it the renewed certificates. */
function withRegistryCertificates(world: World, registry: SiblingServer | undefined): World {
  if (registry?.url.startsWith("https:") !== true) return world;
  const { origin } = new URL(registry.url);
  const renew = <Request extends HttpStreamRequest>(request: Request): Request =>
    request.url.origin === origin ? { ...request, tls: { ...request.tls, ca: registry.tls()?.ca } } : request;
  const { http } = world;
  return {
    ...world,
    http: { request: (each) => http.request(renew(each)), stream: (each) => http.stream(renew(each)) },
  };
}

/** Connectors run in this process, and an error that one of them does not handle must not end the others. */
function outliveConnectors(logger: Logger): void {
  const log = (error: unknown): void =>
    logger.error("A connector has an unhandled error; the worker continues", { error });
  process.on("uncaughtException", log);
  process.on("unhandledRejection", log);
}
