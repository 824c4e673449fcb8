/** An embedded node is ready when the promise resolves, and gone with its directory when it is disposed. */
import assert from "node:assert/strict";
import fs, { existsSync, mkdtempSync, rmSync } from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { StartError } from "@samsa/commands/calling";
import { createBufferPool, createRealWorld, silentLogger } from "@samsa/env";
import {
  decodeMessage,
  decodeResponseHeader,
  type Encodable,
  encodeRequestFrame,
  type MessageCodec,
} from "@samsa/protocol";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { connectFrameClient } from "@samsa/transport";
import { type RunningNode, startNode } from "./start-node.ts";

/** Sends one request over a new connection. */
async function send<Q, A>(
  node: RunningNode,
  version: number,
  request: MessageCodec<Q>,
  response: MessageCodec<A>,
  message: Encodable<Q>,
): Promise<A> {
  const world = createRealWorld({ logger: silentLogger });
  const client = await connectFrameClient(world, {
    host: "127.0.0.1",
    port: node.port,
    pool: createBufferPool({ bytesMax: 0 }),
    frameBytesMax: 1024 * 1024,
    inFlightMax: 1,
  });
  const frame = await client.request((correlationId) =>
    encodeRequestFrame(request, version, correlationId, "test", message),
  );
  const bytes = Buffer.from(frame.bytes);
  frame.release();
  client.close();
  return decodeMessage(response, version, bytes.subarray(decodeResponseHeader(response, version, bytes).bodyStart));
}

async function topicNames(node: RunningNode): Promise<string[]> {
  const response = await send(node, 12, metadataRequest, metadataResponse, { topics: null });
  return response.topics.map(({ name }) => name ?? "");
}

test("startNode uses free ports and a temporary directory, and releases both when it stops", async () => {
  let directory: string;
  {
    await using node = await startNode();
    directory = node.directory;
    assert.equal(node.bootstrapServers, `127.0.0.1:${node.port}`);
    assert(node.port > 0 && node.controllerPort > 0 && node.port !== node.controllerPort);
    assert.deepEqual(await topicNames(node), []);
    assert(existsSync(join(directory, "meta.properties")));
  }
  assert(!existsSync(directory));
});

test("nodes from separate startNode calls are independent clusters", async () => {
  await using first = await startNode();
  await using second = await startNode();
  await send(first, 7, createTopicsRequest, createTopicsResponse, {
    topics: [{ name: "t", numPartitions: 1, replicationFactor: 1 }],
    timeoutMs: 10_000,
  });
  assert.deepEqual(await topicNames(first), ["t"]);
  assert.deepEqual(await topicNames(second), []);
});

test("startNode does not delete a data directory that the caller gave, and restarts with its data", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-kept-"));
  context.after(() => rmSync(directory, { recursive: true }));
  {
    await using node = await startNode({ directory });
    const { topics } = await send(node, 7, createTopicsRequest, createTopicsResponse, {
      topics: [{ name: "kept", numPartitions: 2, replicationFactor: -1 }],
      timeoutMs: 10_000,
    });
    assert.equal(topics[0]?.errorCode, 0);
  }
  await using node = await startNode({ directory });
  assert.deepEqual(await topicNames(node), ["kept"]);
});

test("startNode accepts Kafka's settings as properties, and rejects invalid settings without leaving files", async () => {
  await using node = await startNode({
    properties: { "num.partitions": "3", "node.id": "7" },
  });
  const { topics } = await send(node, 7, createTopicsRequest, createTopicsResponse, {
    topics: [{ name: "three", numPartitions: -1, replicationFactor: -1 }],
    timeoutMs: 10_000,
  });
  assert.equal(topics[0]?.numPartitions, 3);
  await assert.rejects(startNode({ properties: { "num.partitions": "0" } }), StartError);
  await assert.rejects(
    startNode({ properties: { "authorizer.class.name": "x" } }),
    /authorizer\.class\.name=x is not supported/,
  );
  await assert.rejects(
    startNode({ properties: { "foo.bar": "1" } }),
    new StartError("foo.bar is not a configuration key of a Kafka 4.3 broker"),
  );
});

test("startNode listens on the given port and creates the given topics with their partitions", async () => {
  let port: number;
  {
    await using node = await startNode();
    port = node.port;
  }
  await using node = await startNode({ port, topics: { orders: 3, payments: 1 } });
  assert.equal(node.port, port);
  const { topics } = await send(node, 12, metadataRequest, metadataResponse, { topics: null });
  assert.deepEqual(
    topics.map(({ name, partitions }) => [name, partitions.length, partitions.every(({ leaderId }) => leaderId === 1)]),
    [
      ["orders", 3, true],
      ["payments", 1, true],
    ],
  );
  const listeners = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0";
  await assert.rejects(startNode({ port, properties: { listeners } }), /not both/);
});

test("startNode fails for an invalid topic, and leaves an existing topic unchanged", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-topics-"));
  context.after(() => rmSync(directory, { recursive: true }));
  await assert.rejects(startNode({ directory, topics: { fine: 1, "not fine": 1 } }), {
    name: "StartError",
    message: /^Topic not fine: Topic name is invalid/,
  });
  await using node = await startNode({ directory, topics: { fine: 2 } });
  const { topics } = await send(node, 12, metadataRequest, metadataResponse, { topics: null });
  assert.equal(topics[0]?.partitions.length, 1);
});

test("startNode prints warnings to stderr unless a logger is given", async (context) => {
  const written: string[] = [];
  context.mock.method(process.stderr, "write", (text: string) => written.push(text) > 0);
  const properties = { "broker.heartbeat.interval.ms": "6000" };
  await (await startNode({ properties })).stop();
  assert.equal(written.length, 1, written.join(""));
  assert.match(written[0] ?? "", /WARN {2}samsa: broker\.heartbeat\.interval\.ms=6000 is more than half/);
  await (await startNode({ properties, logger: silentLogger })).stop();
  assert.equal(written.length, 1);
});

test("startNode fails with the cause if another node uses its directory or its port", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-held-"));
  context.after(() => rmSync(directory, { recursive: true }));
  await using node = await startNode({ directory });
  const listeners = `PLAINTEXT://127.0.0.1:${node.port},CONTROLLER://127.0.0.1:0`;
  const held = /\.lock is locked: another Kafka or Samsa process is using this directory$/;
  await assert.rejects(startNode({ directory }), { name: "LogDirectoryError", message: held });
  await assert.rejects(startNode({ directory, properties: { listeners } }), {
    name: "LogDirectoryError",
    message: held,
  });
  await assert.rejects(startNode({ properties: { listeners } }), {
    name: "StartError",
    message: new RegExp(`^Listener PLAINTEXT cannot listen on 127\\.0\\.0\\.1:${node.port}: the port is in use`),
  });
});

test("an embedded node works under fake timers, and its records get their timestamps from the fake Date", async (t) => {
  const now = Date.UTC(2100, 0, 1);
  t.mock.timers.enable({ apis: ["Date", "setTimeout", "setImmediate"], now });
  await using node = await startNode({ topics: { orders: 1 } });
  await using kafka = new Kafka(node.clientOptions);
  await using producer = kafka.producer({ transactionalId: "shop" });
  await producer.transaction(async (transaction) => void transaction.send("orders", { value: "a book" }));
  await using consumer = kafka.consumer({ topics: "orders", group: "billing", from: "earliest", until: "end" });
  const timestamps: number[] = [];
  for await (const { timestamp } of consumer) timestamps.push(timestamp);
  assert.deepEqual(timestamps, [now]);
});

test("a node under a fake Date in the past accepts records with the real time, but none far ahead of it", async (context) => {
  const timestamp = Date.now();
  context.mock.timers.enable({ apis: ["Date"], now: Date.UTC(2001, 0, 1) });
  await using node = await startNode({ topics: { orders: 1 } });
  await using kafka = new Kafka(node.clientOptions);
  assert.equal((await kafka.producer().send("orders", { value: "a", timestamp })).offset, 0);
  const ahead = kafka.producer().send("orders", { value: "a", timestamp: timestamp + 86_400_000 });
  await assert.rejects(ahead, { code: "INVALID_TIMESTAMP" });
});

test("a node syncs a given directory, but not a temporary one", async (context) => {
  const spies = [context.mock.method(fs, "fsync"), context.mock.method(fs, "fdatasync")];
  const called = () => spies.map(({ mock }) => mock.callCount() > 0);
  await using node = await startNode({ topics: { orders: 1 } });
  assert.deepEqual(called(), [false, false]);
  await using _kept = await startNode({ directory: `${node.directory}-kept`, topics: { orders: 1 } });
  assert.deepEqual(called(), [true, true]);
});

test("a default node accepts clients on each loopback address of the machine", async () => {
  await using node = await startNode({ topics: { orders: 1 } });
  const hasIpv6 = Object.values(networkInterfaces())
    .flat()
    .some((each) => each?.address === "::1");
  for (const host of hasIpv6 ? ["127.0.0.1", "[::1]"] : ["127.0.0.1"]) {
    await using kafka = new Kafka({ brokers: `${host}:${node.port}`, timeoutMs: 5000 });
    assert.equal((await kafka.admin().topics.list()).length, 1);
  }
});

test("stopping a node releases its hanging requests, also with TLS and a login", async () => {
  await using node = await startNode({ topics: { orders: 1 }, tls: true, users: { shop: "secret" } });
  await using kafka = new Kafka(node.clientOptions);
  const fault = node.inject({ api: "PRODUCE", hang: true });
  const sent = kafka.producer().send("orders", { value: "a" });
  await fault.triggered;
  await node.stop();
  assert.equal((await sent).offset, 0);
});
