/** Opens the console of a node. The node accepts the connections and passes them to this process. */
import { createServer, type Server } from "node:http";
import type { Socket } from "node:net";
import { Kafka, type KafkaOptions } from "@samsa/client";
import type { BrokerStorageInspector, SessionAction, SessionLogin } from "@samsa/console/server";
import { keepHttpConnectionsAlive } from "@samsa/env";
import type { FastifyInstance } from "fastify";
import { createClusterLogin } from "../http-security/cluster-login.ts";
import { TokenExchange } from "../http-security/token-exchange.ts";
import type { NodeIpcChannel, OpenedServer, ServerContext } from "../server-setup/setup.ts";
import { monitoringPaths } from "../watching/monitoring-paths.ts";
import type { ConsoleToNodeMessage, NodeToConsoleMessage } from "./console-messages.ts";
import type { ConsoleSettings } from "./definition.ts";
import { isTlsHandshake } from "./first-bytes.ts";
import { createConsoleHttpServer } from "./http-server.ts";
import { consolePagesDirectory } from "./pages-directory.ts";

/** More than a few browsers with many tabs need. */
const connectionsMax = 500;

export async function openServer(
  context: ServerContext,
  { isReadOnly, isBehindProxy, identityProvider }: ConsoleSettings,
): Promise<OpenedServer> {
  const { node, world, users, voucher, certificate, siblings, hosts } = context;
  if (node === undefined) throw new Error("This console server can only run as part of a node.");
  const connection = (login?: "token"): KafkaOptions => ({
    clientId: "samsa",
    allowAutoTopicCreation: false,
    ...users.connection(login),
  });
  const [registry, connect, sql, tables] = ["registry", "connect", "sql", "tables"].map((name) => siblings.get(name));
  const server = await createConsoleHttpServer({
    login: users.requiresLogin ? createClusterLogin(connection, voucher) : new Kafka(connection()),
    identityProvider,
    takesOnlyTokens: users.takesOnlyTokens,
    exchange: voucher && new TokenExchange<SessionAction, SessionLogin>(voucher.nodeId, node, world.clock),
    isReadOnly,
    certificate,
    allowedHosts: hosts,
    isBehindProxy,
    bootstrapServers: String(connection().brokers),
    inside: insideOf(node),
    administrators: node.administrators,
    commandPrefix: node.commandPrefix,
    registry: registry && { url: registry.url, tls: registry.tls(), voucher },
    connect: connect && { url: connect.url, tls: connect.tls(), voucher },
    sql: sql && { url: sql.url, tls: sql.tls(), voucher },
    tables: tables && {
      url: tables.url,
      tls: tables.tls(),
      address: tables.publicUrl,
      isListening: tables.isListening,
    },
    pagesDirectory: consolePagesDirectory((line) => world.logger.info(line)),
  });
  // A browser may request these paths on a connection that it opened for the console. The redirect closes that
  // connection, so the browser opens another one, which the node serves itself.
  for (const path of monitoringPaths)
    server.get(path, ({ headers }, reply) =>
      certificate === undefined
        ? reply.header("connection", "close").redirect(path, 307)
        : reply.code(404).send(`This is available without HTTPS: http://${headers.host}${path}\n`),
    );
  await server.ready();
  // A proxy may terminate TLS, or encrypt again.
  const plain = certificate !== undefined && isBehindProxy ? createPlainServer(server) : undefined;
  let taken = 0;
  let openCount = 0;
  node.onMessage((message: NodeToConsoleMessage, socket?: Socket) => {
    if (message.kind !== "connection") return;
    taken++;
    const reportIfIdle = () => openCount === 0 && node.send({ kind: "idle", taken } satisfies ConsoleToNodeMessage);
    if (socket === undefined) return void reportIfIdle();
    openCount++;
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      openCount--;
      reportIfIdle();
    });
    if (openCount > connectionsMax) return void socket.destroy();
    const head = Buffer.from(message.head, "base64");
    const target = plain === undefined || isTlsHandshake(head) ? server.server : plain;
    socket.unshift(head);
    target.emit("connection", socket);
    // A TLS socket reads from the connection itself, and would miss bytes that are consumed here.
    if (certificate === undefined || target === plain) socket.resume();
  });
  // The console stores nothing, and its connections end with the process.
  return { close: async () => {} };
}

function createPlainServer({ routing, server }: Pick<FastifyInstance, "routing" | "server">): Server {
  const plain = createServer(routing).on("upgrade", (...upgrade) => server.emit("upgrade", ...upgrade));
  return keepHttpConnectionsAlive(plain);
}

function insideOf(node: NodeIpcChannel): BrokerStorageInspector {
  const pending = new Map<number, (partitions: Iterable<readonly [number, never]>) => void>();
  let lastId = 0;
  node.onMessage((message: NodeToConsoleMessage) => {
    if (!("partitions" in message)) return;
    pending.get(message.id)?.(message.partitions as never);
    pending.delete(message.id);
  });
  const request = <Value>(messageOf: (id: number) => ConsoleToNodeMessage) =>
    new Promise<ReadonlyMap<number, Value>>((resolve) => {
      pending.set(++lastId, (partitions) => resolve(new Map(partitions)));
      node.send(messageOf(lastId));
    });
  return {
    segments: (topic) => request((id) => ({ kind: "segments", id, topic })),
    stored: (topic) => request((id) => ({ kind: "stored", id, topic })),
    acquired: (group, topic) => request((id) => ({ kind: "acquired", id, group, topic })),
  };
}
