/** For tests: all servers of a node with logins in one process, with the routes that each has registered. */

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { openTestWorker } from "@samsa/connect/testing";
import { liveFeeds } from "@samsa/console/server";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FileMetadataStore, jsonOnlyValueReader, TableService, Warehouse } from "@samsa/lake";
import { openRegistry } from "@samsa/registry/server";
import { openSqlService } from "@samsa/sql";
import { FolderStore } from "@samsa/stores";
import type { FastifyInstance } from "fastify";
import type { RunningNode } from "samsa";
import { createAuthenticator as connectAuthenticator } from "../connect-server/login.ts";
import { createConnectServer } from "../connect-server/server.ts";
import { createConsoleHttpServer } from "../console/http-server.ts";
import { createClusterLogin } from "../http-security/cluster-login.ts";
import { UserSessions } from "../http-security/user-sessions.ts";
import { createAuthenticator as registryAuthenticator } from "../registry-server/login.ts";
import { createRegistryServer } from "../registry-server/server.ts";
import { createConnectClientFactory } from "../sql-server/connect-requester.ts";
import { createSqlServer } from "../sql-server/server.ts";
import { loadAcls } from "../sql-server/users/load-acls.ts";
import { createAuthenticator as sqlAuthenticator } from "../sql-server/users/login.ts";
import { createAuthenticator as tablesAuthenticator } from "../tables-server/login.ts";
import { createTablesServer } from "../tables-server/server.ts";
import { KnownBrokers } from "../web-gateway/known-brokers.ts";
import { WebGateway } from "../web-gateway/web-gateway.ts";

/** The feeds of the console's `/live`. */
export const consoleFeedNames: readonly string[] = Object.keys(liveFeeds);

export interface ServerRoute {
  readonly server: string;
  readonly method: string;
  readonly path: string;
}

/** `login`: that of a super user, which the console and the SQL server share for the worker. */
export async function openAllServers(node: RunningNode, login: string, stack: AsyncDisposableStack) {
  const folder = mkdtempSync(join(tmpdir(), "samsa-servers-"));
  stack.defer(() => rmSync(folder, { recursive: true, force: true }));
  const world = createRealWorld({ logger: silentLogger });
  const own = { ...node.clientOptions, logger: silentLogger };
  const kafka = stack.use(new Kafka(own));
  const logIn = createClusterLogin(() => ({ brokers: node.bootstrapServers }));
  const sessions = new UserSessions({ clock: world.clock, logIn });
  stack.defer(() => sessions.close());
  const routes: ServerRoute[] = [];
  const urls: Record<string, string> = {};
  const serve = async (name: string, create: () => FastifyInstance | Promise<FastifyInstance>): Promise<string> => {
    const collect = (message: unknown): void =>
      void (message as { readonly fastify: FastifyInstance }).fastify.addHook("onRoute", ({ method, url }) => {
        for (const each of [method].flat()) routes.push({ server: name, method: each, path: url });
      });
    subscribe("fastify.initialization", collect);
    const server = await create();
    unsubscribe("fastify.initialization", collect);
    stack.defer(() => server.close());
    const url = await server.listen({ host: "127.0.0.1", port: 0 });
    urls[name] = url;
    return url;
  };

  const { worker } = stack.use(await openTestWorker(node.clientOptions));
  const plain = await serve("connect", () =>
    createConnectServer({ worker, authenticate: connectAuthenticator(sessions), version: "1" }),
  );
  const connect = plain.replace("//", `//${login}@`);

  const registry = stack.use(await openRegistry(own));
  const schemas = await serve("registry", () =>
    createRegistryServer({ registry, authenticate: registryAuthenticator(sessions, "_schemas") }),
  );
  registry.join({ scheme: "http", host: "127.0.0.1", port: Number(new URL(schemas).port) });

  const store = new FolderStore(world.files, join(folder, "tables"));
  const warehouse = new Warehouse({ store, url: `file://${store.location}`, prefix: "" });
  const tables = new TableService({
    world,
    kafka,
    values: jsonOnlyValueReader,
    commitIntervalMs: 1_000_000,
    committed: () => {},
    versionsOf: (table) => new FileMetadataStore(warehouse, table),
  });
  stack.defer(() => tables.close());
  const catalog = await serve("tables", () =>
    createTablesServer({ tables, world, authenticate: tablesAuthenticator(sessions, world) }),
  );

  const stateDirectory = join(folder, "sql");
  const engine = stack.use(await openSqlService({ ...own, stateDirectory, readRules: loadAcls }));
  const connectRequesterFor = createConnectClientFactory({ connect });
  const sql = await serve("sql", () =>
    createSqlServer({
      engine,
      authenticate: sqlAuthenticator(engine, sessions, { tls: undefined, connectRequesterFor }),
    }),
  );

  await serve("console", () =>
    createConsoleHttpServer({
      login: logIn,
      bootstrapServers: node.bootstrapServers,
      certificate: undefined,
      inside: undefined,
      isReadOnly: false,
      pagesDirectory: mkdtempSync(join(folder, "pages-")),
      allowedHosts: [],
      registry: { url: schemas },
      connect: { url: connect },
      sql: { url: sql },
      tables: { url: catalog },
    }),
  );

  const brokers = new KnownBrokers(world.clock, async () => new Map([[1, { host: "127.0.0.1", port: node.port }]]));
  const gateway = stack.use(new WebGateway({ world, brokers, origins: [], requiresLogin: true, isBehindProxy: false }));
  urls.gateway = `ws://127.0.0.1:${await gateway.listen({ host: "127.0.0.1", port: 0 })}/kafka`;
  return { routes, urls, kafka, worker, tables };
}
