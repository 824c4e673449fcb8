/** The rules that all servers share, checked for each row of the table. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { type AddressInfo, connect, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { freePort } from "@samsa/env/free-ports";
import { type RunningNode, startNode } from "samsa";
import { WebSocket } from "ws";
import { serverAddressKeys } from "./definition/define-server.ts";
import { serverDefinitions } from "./server-table.ts";

const all = Object.fromEntries(serverDefinitions.map(({ name }) => [name, true]));
/** A route of each server that needs a login and accepts a body. */
const paths: Readonly<Record<string, string>> = {
  registry: "/subjects/orders-value",
  connect: "/connectors",
  sql: "/ksql",
  tables: "/v1/namespaces",
  console: "/api/listTopics",
};
/** More than any server accepts. */
const hugeBytes = 17 * 1024 * 1024;

function addressOf(node: RunningNode, name: string): string {
  return Reflect.get(node, `${name}Address`) ?? assert.fail(`startNode has no ${name}Address`);
}

type RequestHeaders = Readonly<Record<string, string | number>>;

async function send(url: URL, method: string, headers: RequestHeaders = {}, body = "{}") {
  url.protocol = "http:";
  const sent = request(url, { method, headers: { "content-type": "application/json", ...headers }, agent: false });
  sent.on("error", () => {}).end(method === "POST" ? body : undefined);
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
}

async function loginHeaders(name: string, address: string, password: string): Promise<RequestHeaders> {
  if (name !== "console") return { authorization: `Basic ${btoa(`anna:${password}`)}` };
  const body = JSON.stringify({ name: "anna", password });
  const { headers } = await send(new URL("/api/signIn", address), "POST", { origin: address }, body);
  return { origin: address, cookie: headers["set-cookie"]?.[0] ?? "" };
}

async function checkApi(name: string, address: string): Promise<void> {
  const url = new URL(paths[name] ?? assert.fail(`this test needs a path of ${name}`), address);
  const statusWith = async (headers: RequestHeaders) => (await send(url, "POST", headers)).status;
  assert.equal(await statusWith(await loginHeaders(name, address, "wrong")), 401);
  const login = await loginHeaders(name, address, "secret");
  const status = await statusWith(login);
  assert(![401, 403, 413].includes(status) && (status < 500 || name === "connect"), `status ${status}`);
  assert.equal(await statusWith({ ...login, origin: "https://other.example" }), 403);
  assert.equal(await statusWith({ ...login, "content-length": hugeBytes }), 413);
  // The others only check the host if they require no login, which the test of the installed package covers.
  if (name === "console") assert.equal(await statusWith({ ...login, host: "other.example" }), 403);
}

async function checkWebSocket(address: string): Promise<void> {
  const listTopics = async (password: string) => {
    const sasl = { mechanism: "PLAIN", username: "anna", password } as const;
    await using kafka = new Kafka({ brokers: address, sasl, logger: silentLogger });
    await kafka.admin().topics.list();
  };
  await assert.rejects(listTopics("wrong"), { code: "SASL_AUTHENTICATION_FAILED" });
  await listTopics("secret");
  for (const headers of [{ origin: "https://other.example" }, { host: "other.example" }])
    await assert.rejects(once(new WebSocket(address, { headers }), "open"), /403/);
  const page = new WebSocket(address, { headers: { host: "own.example" } }).on("error", () => {});
  await once(page, "open");
  page.send(Buffer.alloc(hugeBytes));
  assert.equal((await once(page, "close"))[0], 1009, "the message is too large");
}

/** One node for all checks, because each server's process takes seconds to load its sources. */
test("each server beside a node checks login, origin and request size, serves /healthz, and stops with its node", async (t) => {
  const inside = await freePort();
  const users = await freePort();
  // Nothing listens at the advertised port, as inside a container whose port is mapped to another.
  const mapped = await freePort();
  t.mock.timers.enable();
  await using node = await startNode({
    ...all,
    logger: silentLogger,
    properties: {
      listeners: `INSIDE://127.0.0.1:${inside},USERS://127.0.0.1:${users},CONTROLLER://127.0.0.1:0`,
      "advertised.listeners": `INSIDE://127.0.0.1:${inside},USERS://127.0.0.1:${mapped}`,
      "listener.security.protocol.map": "INSIDE:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
      "inter.broker.listener.name": "INSIDE",
      "sasl.enabled.mechanisms": "PLAIN",
      "listener.name.users.plain.sasl.jaas.config":
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_anna="secret";',
      "samsa.web.hosts": "own.example",
    },
  });
  for (const { name, webSocketPath } of serverDefinitions)
    await t.test(`the ${name} server checks login, origin and request size, and serves /healthz`, async () => {
      const address = addressOf(node, name);
      const { status, body } = await send(new URL("/healthz", address), "GET");
      assert.deepEqual([status, body], [200, "ok\n"]);
      const { headers } = await send(new URL("/healthz", address), "GET", { connection: "keep-alive" });
      assert.equal(headers["keep-alive"], "timeout=75", "load balancers reuse connections for 60 s");
      await (webSocketPath === undefined ? checkApi(name, address) : checkWebSocket(address));
    });
  await t.test("a request for a page on a connection that began with /healthz is redirected to a new one", async () => {
    const { port, host } = new URL(addressOf(node, "console"));
    const requestOf = (path: string) => `GET ${path} HTTP/1.1\r\nhost: ${host}\r\n\r\n`;
    const socket = connect(Number(port), "127.0.0.1");
    socket.write(requestOf("/healthz") + requestOf("/topics/orders?at=a/b"));
    assert.match(await text(socket), /^HTTP\/1.1 200 .* 307 .*location: \.\/orders\?at=a\/b\r\n/s);
  });
  await node.stop();
  for (const { name } of serverDefinitions)
    await assert.rejects(send(new URL("/healthz", addressOf(node, name)), "GET"), { code: "ECONNREFUSED" }, name);
});

test("a node fails to start if a requested server's port is in use, and the error names the port's setting", async (t) => {
  const holder = createServer().listen(0, "127.0.0.1");
  t.after(() => holder.close());
  await once(holder, "listening");
  const { port } = holder.address() as AddressInfo;
  await Promise.all(
    serverDefinitions.map((server) => {
      const key = serverAddressKeys(server).port;
      return assert.rejects(startNode({ [server.name]: true, properties: { [key]: String(port) } }), {
        name: "StartError",
        message: `The ${server.title} cannot listen on 127.0.0.1:${port}: the port is in use. Change the port with the property ${key}=NUMBER`,
      });
    }),
  );
});

test("a node without the tables server warns when the cluster gets its first table", { timeout: 60_000 }, async () => {
  const warned = Promise.withResolvers<string>();
  const warn = (message: string) => message.includes("are tables") && warned.resolve(message);
  await using node = await startNode({ logger: { ...silentLogger, warn } });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "orders", configs: { "samsa.table.name": "orders" } }]);
  assert.match(await warned.promise, /^Topics such as orders are tables, but this node writes none/);
});
