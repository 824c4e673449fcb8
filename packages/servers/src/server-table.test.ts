/** The rules that all servers share, checked for each row of the table. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";
import { WebSocket } from "ws";
import { addressKeys } from "./definition/define-server.ts";
import { freePort } from "./process/free-ports.ts";
import { serverTable } from "./server-table.ts";

const all = Object.fromEntries(serverTable.map(({ name }) => [name, true]));
/** A route of each server that needs a login and accepts a body. */
const paths: Readonly<Record<string, string>> = {
  registry: "/subjects/orders-value",
  connect: "/connectors",
  sql: "/ksql",
  tables: "/v1/namespaces/kafka/tables/orders",
  console: "/api/listTopics",
};
/** More than any server accepts. */
const hugeBytes = 17 * 1024 * 1024;

function addressOf(node: RunningNode, name: string): string {
  return Reflect.get(node, `${name}Address`) ?? assert.fail(`startNode has no ${name}Address`);
}

async function send(url: URL, method: string, headers: Readonly<Record<string, string | number>> = {}) {
  url.protocol = "http:";
  const sent = request(url, { method, headers: { "content-type": "application/json", ...headers }, agent: false });
  sent.on("error", () => {}).end(method === "POST" ? "{}" : undefined);
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

test("each server checks host, origin and size, has /healthz, and stops with its node, under fake timers", async (t) => {
  t.mock.timers.enable();
  await using node = await startNode({ ...all, logger: silentLogger });
  for (const { name, webSocketPath } of serverTable) {
    const address = addressOf(node, name);
    const health = await send(new URL("/healthz", address), "GET");
    assert.deepEqual([name, health.status, health.body], [name, 200, "ok\n"]);
    if (webSocketPath !== undefined) {
      await assert.rejects(once(new WebSocket(address, { origin: "https://other.example" }), "open"), /403/);
      const page = new WebSocket(address).on("error", () => {});
      await once(page, "open");
      page.send(Buffer.alloc(hugeBytes));
      assert.equal((await once(page, "close"))[0], 1009, "the message is too large");
      continue;
    }
    const url = new URL(paths[name] ?? assert.fail(`this test needs a path of ${name}`), address);
    const own = name === "console" ? { origin: address } : {};
    const foreignHost = await send(url, "GET", { host: "other.example" });
    assert.deepEqual([name, foreignHost.status], [name, 403]);
    assert(foreignHost.body.includes(addressKeys({ name }).hosts), foreignHost.body);
    assert.equal((await send(url, "POST", { origin: "https://other.example" })).status, 403, name);
    assert.equal((await send(url, "POST", { ...own, "content-length": hugeBytes })).status, 413, name);
    assert(![401, 403, 413].includes((await send(url, "POST", own)).status ?? 401), name);
  }
  await node.stop();
  for (const { name } of serverTable)
    await assert.rejects(send(new URL("/healthz", addressOf(node, name)), "GET"), { code: "ECONNREFUSED" }, name);
});

test("each server requires the login of a user, also if the advertised address only works for clients", async () => {
  const port = await freePort("127.0.0.1", 20_000 + (process.pid % 10_000));
  const [inside, users] = [port, await freePort("127.0.0.1", port + 1)];
  // Nothing listens at the advertised port, as inside a container whose port is mapped to another.
  const mapped = await freePort("127.0.0.1", users + 1);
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
    },
  });
  for (const { name, webSocketPath } of serverTable) {
    const address = addressOf(node, name);
    assert.equal((await send(new URL("/healthz", address), "GET")).status, 200, name);
    const isAccepted = async (password: string): Promise<boolean> => {
      if (webSocketPath !== undefined) {
        const sasl = { mechanism: "PLAIN", username: "anna", password } as const;
        await using page = new Kafka({ brokers: address, sasl, logger: silentLogger });
        return await page
          .admin()
          .topics.list()
          .then(
            () => true,
            () => false,
          );
      }
      const url = new URL(paths[name] ?? "", address);
      if (name !== "console") {
        const { status = 500 } = await send(url, "POST", { authorization: `Basic ${btoa(`anna:${password}`)}` });
        assert(status < 500 || name === "connect", `${name}: ${status}`);
        return status !== 401;
      }
      const headers = { "content-type": "application/json", origin: address };
      const body = JSON.stringify({ name: "anna", password });
      const signIn = await fetch(`${address}/api/signIn`, { method: "POST", headers, body });
      const cookie = signIn.headers.get("set-cookie") ?? "";
      return (await send(url, "POST", { origin: address, cookie })).status === 200;
    };
    assert.deepEqual([name, await isAccepted("wrong"), await isAccepted("secret")], [name, false, true]);
  }
});

test("a requested server whose port is in use fails the start, and the message names its setting", async (t) => {
  const holder = createServer().listen(0, "127.0.0.1");
  t.after(() => holder.close());
  await once(holder, "listening");
  const { port } = holder.address() as AddressInfo;
  await Promise.all(
    serverTable.map((server) => {
      const key = addressKeys(server).port;
      return assert.rejects(startNode({ [server.name]: true, properties: { [key]: String(port) } }), {
        name: "StartError",
        message: `The ${server.title} cannot listen on 127.0.0.1:${port}: the port is in use. Change the port with the property ${key}=NUMBER`,
      });
    }),
  );
});

test("a node without tables warns when the cluster gets its first table", { timeout: 60_000 }, async () => {
  const warned = Promise.withResolvers<string>();
  const warn = (message: string) => message.includes("are tables") && warned.resolve(message);
  await using node = await startNode({ logger: { ...silentLogger, warn } });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "orders", configs: { "samsa.table.name": "orders" } }]);
  assert.match(await warned.promise, /^Topics such as orders are tables, but this node writes none/);
});
