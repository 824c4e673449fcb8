/**
 * The console's HTTP server, used by nodes and by `samsa console`: with one shared login, or with a login for each
 * user.
 */
import type { Kafka } from "@samsa/client";
import {
  type BrokerStorageInspector,
  createConsoleServer,
  type IdentityProviderSettings,
  type SessionExchange,
  type SharedConsoleContext,
} from "@samsa/console/server";
import { createRealWorld, keepHttpConnectionsAlive, silentLogger } from "@samsa/env";
import type { ClusterLoginFunction } from "../http-security/cluster-login.ts";
import { createHttpsServer } from "../http-security/https-server.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import { UserSessions } from "../http-security/user-sessions.ts";
import { serveManual } from "./manual.ts";
import type { ConsoleConnectOptions } from "./upstream/connect-worker.ts";
import type { ConsoleRegistryOptions } from "./upstream/schema-reader.ts";
import type { ConsoleSqlOptions } from "./upstream/sql-server.ts";
import type { ConsoleTablesOptions } from "./upstream/tables-catalog.ts";

/** How long one unresponsive broker may delay the responses of the others. */
const brokerTimeoutMs = 2000;

export interface ConsoleHttpServerOptions {
  /** One client for all visitors, or the function that logs in each of them. */
  readonly login: Kafka | ClusterLoginFunction;
  /** Undefined without single sign-on. */
  readonly identityProvider?: IdentityProviderSettings | undefined;
  readonly takesOnlyTokens?: boolean | undefined;
  /** Undefined without a node. */
  readonly exchange?: SessionExchange | undefined;
  readonly bootstrapServers: string;
  /** The certificate for HTTPS; undefined for HTTP. */
  readonly certificate: ServerCertificate | undefined;
  readonly inside: BrokerStorageInspector | undefined;
  readonly isReadOnly: boolean;
  /** Undefined without a schema registry. */
  readonly registry?: ConsoleRegistryOptions | undefined;
  /** Undefined without a Connect worker. */
  readonly connect?: ConsoleConnectOptions | undefined;
  /** Undefined without a SQL server. */
  readonly sql?: ConsoleSqlOptions | undefined;
  /** Undefined without tables. */
  readonly tables?: ConsoleTablesOptions | undefined;
  readonly pagesDirectory: string;
  readonly allowedHosts: readonly string[];
  readonly isBehindProxy?: boolean | undefined;
  readonly clusters?: SharedConsoleContext["clusters"];
  readonly loginFile?: string | undefined;
  /** How the command line of the console or its node was called. */
  readonly commandPrefix?: string;
  readonly administrators?: SharedConsoleContext["administrators"];
}

export async function createConsoleHttpServer(
  options: ConsoleHttpServerOptions,
): ReturnType<typeof createConsoleServer> {
  const { login, certificate, pagesDirectory, allowedHosts, identityProvider, takesOnlyTokens } = options;
  const { bootstrapServers, inside, isReadOnly, registry, connect, sql, tables, clusters, loginFile } = options;
  const { clock } = createRealWorld({ logger: silentLogger });
  const signsIn = typeof login === "function";
  const schemas =
    registry && (await import("./upstream/schema-reader.ts")).createConsoleSchemaReader(registry, signsIn);
  const workers =
    connect && (await import("./upstream/connect-worker.ts")).createConsoleConnectClient(connect, signsIn);
  const catalogs = tables && (await import("./upstream/tables-catalog.ts")).createConsoleCatalogClient(tables, signsIn);
  const registries = registry && (await import("./upstream/schema-registry.ts")).createConsoleRegistryClient(registry);
  const sqlServers = sql && (await import("./upstream/sql-server.ts")).createConsoleSqlClient(sql);
  const shared = {
    clock,
    bootstrapServers,
    inside,
    isReadOnly,
    clusters,
    loginFile,
    administrators: options.administrators,
    // Any other prefix is the path of a script, which can be a user's program that has started the node.
    commandPrefix: options.commandPrefix === "npx samsa" ? "npx samsa" : "samsa",
    ...schemas,
    ...workers,
    ...catalogs,
    ...registries,
    ...sqlServers,
  };
  // Fastify's own server, for HTTP, keeps idle connections for 72 s.
  const createServer =
    certificate &&
    ((handler: Parameters<typeof createHttpsServer>[1]) =>
      keepHttpConnectionsAlive(createHttpsServer(certificate, handler)));
  const page = { pagesDirectory, allowedHosts, createServer, isBehindProxy: options.isBehindProxy };
  if (typeof login === "function") {
    const sessions = new UserSessions({ clock, logIn: login });
    const server = await createConsoleServer({
      ...page,
      shared: { ...shared, endSessionsOf: (name) => sessions.endLoginsOf(name) },
      identityProvider,
      takesOnlyTokens,
      exchange: options.exchange,
      authenticator: sessions,
    });
    serveManual(server);
    return server.addHook("onClose", () => sessions.close());
  }
  const context = {
    ...shared,
    kafka: login,
    admin: login.admin({ brokerTimeoutMs }),
    registry: shared.registryFor?.(login),
    sql: shared.sqlFor?.(login),
  };
  const server = await createConsoleServer({ ...page, context });
  serveManual(server);
  return server;
}
