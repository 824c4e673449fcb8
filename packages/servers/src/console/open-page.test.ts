/** The console of a node: available on demand, served by a process that starts and exits as needed. */
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import { PageProcess } from "./page-process.ts";

/** No login, no encryption. */
const plain = { allowedHosts: [], isReadOnly: false, signsIn: false, isEncrypted: false, isHttps: false };
const started: ChildProcess[] = [];
subscribe("child_process", (message) => void started.push((message as { readonly process: ChildProcess }).process));
const pageProcesses = () => started.filter(({ spawnargs }) => spawnargs.some((text) => text.includes("page-program")));

async function ask(address: string, operation: string): Promise<unknown> {
  const headers = { "content-type": "application/json", origin: address };
  const response = await fetch(`${address}/api/${operation}`, { method: "POST", headers, body: "{}" });
  return ((await response.json()) as { readonly result: unknown }).result;
}

/** Returns the first state that the feed sends. */
async function follow(address: string, feed: string, input: object): Promise<unknown> {
  const socket = new WebSocket(`${address.replace("http", "ws")}/live`, { headers: { origin: address } });
  await once(socket, "open");
  socket.send(JSON.stringify({ id: 1, feed, input }));
  const [{ data }] = (await once(socket, "message")) as [{ readonly data: string }];
  socket.close();
  return (JSON.parse(data) as { readonly state: unknown }).state;
}

test("a node inside a program has a page when it is asked for one", async (context) => {
  await using without = await startNode();
  assert.equal(without.consoleAddress, undefined);
  await using node = await startNode({ topics: { orders: 2 }, consolePort: 0 });
  const address = node.consoleAddress ?? assert.fail("it has a page");
  assert.equal(pageProcesses().length, 0, "nobody has looked yet");
  await context.test("it shows the cluster", async () => {
    const page = await fetch(address);
    assert.equal(page.status, 200);
    assert.match(await page.text(), /<title>/);
    const topics = (await ask(address, "listTopics")) as readonly { readonly name: string }[];
    assert.deepEqual(
      topics.map(({ name }) => name),
      ["orders"],
    );
  });
  await context.test("it knows what only the node knows", async () => {
    const { partitions } = (await follow(address, "topicLog", { topic: "orders" })) as { partitions: unknown[] };
    const segments = [{ baseOffset: 0, sizeInBytes: 0, largestTimestamp: -1 }];
    assert.equal(partitions.length, 2);
    for (const partition of partitions) assert.deepEqual((partition as { segments: unknown }).segments, segments);
  });
  await context.test("its process is started again when it was killed", async () => {
    const [first, ...others] = pageProcesses();
    assert(first !== undefined && others.length === 0);
    first.kill("SIGKILL");
    await once(first, "exit");
    assert.equal((await fetch(address)).status, 200);
    assert.equal(pageProcesses().length, 2);
  });
  await context.test("a port that is taken is said", async () => {
    await assert.rejects(startNode({ consolePort: Number(new URL(address).port) }), /cannot listen/);
  });
  await node.stop();
  const last = pageProcesses().at(-1);
  if (last?.exitCode === null) await once(last, "exit");
});

test("the process ends when nobody looks, and comes back when somebody does", async () => {
  const settings = { bootstrapServers: "127.0.0.1:1", ...plain, idleMs: 1 };
  const node = {
    inspectSegments: async () => new Map(),
    inspectAcquired: () => new Map(),
    inspectStored: () => new Map(),
  };
  const page = new PageProcess({ settings, node, logger: silentLogger });
  const server = createServer({ pauseOnConnect: true }, (connection) => page.take(connection));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const _ of ["first", "second"]) {
    const before = pageProcesses().length;
    // The connection is closed after the response; `fetch` would keep it alive.
    const [response] = (await once(get(address, { agent: false }), "response")) as [IncomingMessage];
    assert.equal(response.resume().statusCode, 200);
    assert.equal(pageProcesses().length, before + 1);
    const last = pageProcesses().at(-1);
    if (last?.exitCode === null) await once(last, "exit");
  }
  server.close();
});

test("segments that cannot be read leave the node and the page as they are", async () => {
  await using cluster = await startNode({ topics: { orders: 1 } });
  const settings = { bootstrapServers: cluster.bootstrapServers, ...plain, idleMs: 60_000 };
  const node = {
    inspectSegments: () => Promise.reject(new Error("the log is closed")),
    inspectAcquired: () => new Map(),
    inspectStored: () => new Map(),
  };
  const page = new PageProcess({ settings, node, logger: silentLogger });
  const server = createServer({ pauseOnConnect: true }, (connection) => page.take(connection));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { partitions } = (await follow(address, "topicLog", { topic: "orders" })) as { partitions: unknown[] };
  assert.equal(partitions.length, 1);
  server.close();
  page.end();
});
