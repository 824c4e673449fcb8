/**
 * The program that serves the console for a node, in its own process so that it does not load the node's event loop.
 * The node accepts the connections and hands them over. The process exits when the node does, however that ends, and
 * reports when the console has been idle for a while.
 */
import type { Socket } from "node:net";
import { Kafka, type KafkaOptions } from "@samsa/client";
import type { Voucher } from "@samsa/client/connections";
import type { NodeInside, SegmentInside, StoredInside } from "@samsa/console/server";
import { certificateFromNode } from "../http-security/certificate-of-node.ts";
import { clusterLogin } from "../http-security/cluster-login.ts";
import { watchPaths } from "../watching/watch-paths.ts";
import type { PageSettings, ToNode, ToPage } from "./page-messages.ts";
import { createPageServer } from "./page-server.ts";
import { pagesDirectory } from "./pages-directory.ts";

/** More than a few browsers with many tabs need. */
const connectionsMax = 500;

process.title = "samsa console";
process.on("disconnect", () => process.exit());

const settings = JSON.parse(process.argv[2] ?? "{}") as PageSettings;
const sendToNode = (message: ToNode): void => void process.send?.(message, undefined, undefined, () => {});
type Answers<Value> = Map<number, (byPartition: ReadonlyMap<number, Value>) => void>;
const segments: Answers<readonly SegmentInside[]> = new Map();
const stored: Answers<StoredInside> = new Map();
const acquired: Answers<number> = new Map();
let asked = 0;

function askNode<Value>(answers: Answers<Value>, messageOf: (id: number) => ToNode) {
  return new Promise<ReadonlyMap<number, Value>>((resolve) => {
    const id = ++asked;
    answers.set(id, resolve);
    sendToNode(messageOf(id));
  });
}

function settle<Value>(answers: Answers<Value>, id: number, partitions: Iterable<readonly [number, Value]>): void {
  answers.get(id)?.(new Map(partitions));
  answers.delete(id);
}

const inside: NodeInside = {
  segments: (topic) => askNode(segments, (id) => ({ kind: "segments", id, topic })),
  stored: (topic) => askNode(stored, (id) => ({ kind: "stored", id, topic })),
  acquired: (group, topic) => askNode(acquired, (id) => ({ kind: "acquired", id, group, topic })),
};

const voucherToCome = Promise.withResolvers<Voucher | undefined>();
const servers = [settings.registry, settings.connect, settings.tables?.url];
const needsCertificate = settings.isEncrypted || servers.some((url) => url?.startsWith("https:"));
const certificate = needsCertificate ? certificateFromNode() : Promise.resolve(undefined);
const server = Promise.all([certificate, voucherToCome.promise]).then(async ([known, voucher]) => {
  const {
    bootstrapServers,
    signsIn,
    isEncrypted,
    isHttps,
    isReadOnly,
    registry: url,
    connect,
    tables,
    allowedHosts,
  } = settings;
  const connection = (): KafkaOptions => ({
    clientId: "samsa",
    allowAutoTopicCreation: false,
    brokers: bootstrapServers,
    ...(isEncrypted && known && { tls: known.clientTls }),
  });
  // On this machine, the certificate of the servers beside the node may be for another name.
  const trust = known && { tls: { ...known.clientTls, checksHost: false } };
  const registry = url && { url, voucher, ...trust };
  const created = await createPageServer({
    login: signsIn ? clusterLogin(connection, voucher) : new Kafka(connection()),
    ...{ bootstrapServers, inside, isReadOnly, allowedHosts },
    registry: registry || undefined,
    connect: connect === undefined ? undefined : { url: connect, ...trust },
    tables: tables && { ...tables, ...trust },
    certificate: isHttps ? known : undefined,
    pagesDirectory: pagesDirectory((line) => console.error(line)),
  });
  // A browser may request these paths on a connection that it opened for the console. The redirect closes that
  // connection, so the browser opens another one, which the node answers itself.
  for (const path of watchPaths)
    created.get(path, ({ headers }, reply) =>
      isHttps
        ? reply.code(404).send(`This is available without HTTPS: http://${headers.host}${path}\n`)
        : reply.header("connection", "close").redirect(path, 307),
    );
  await created.ready();
  return created.server;
});

let taken = 0;
let open = 0;
let idle: NodeJS.Timeout | undefined;

async function take(connection: Socket, head: string): Promise<void> {
  taken++;
  open++;
  clearTimeout(idle);
  connection.on("error", () => connection.destroy());
  connection.on("close", () => {
    if (--open === 0) idle = setTimeout(() => sendToNode({ kind: "idle", taken }), settings.idleMs);
  });
  if (open > connectionsMax) connection.destroy();
  const http = await server;
  if (connection.destroyed) return;
  connection.unshift(Buffer.from(head, "base64"));
  http.emit("connection", connection);
  // A TLS socket reads from the connection itself, and would miss bytes that are consumed here.
  if (!settings.isHttps) connection.resume();
}

void server.then(() => sendToNode({ kind: "ready" }));

process.on("message", (message: ToPage, connection?: Socket) => {
  if (message.kind === "voucher") voucherToCome.resolve(message.voucher);
  else if (message.kind === "segments") settle(segments, message.id, message.partitions);
  else if (message.kind === "stored") settle(stored, message.id, message.partitions);
  else if (message.kind === "acquired") settle(acquired, message.id, message.partitions);
  else if (connection !== undefined) void take(connection, message.head);
});
