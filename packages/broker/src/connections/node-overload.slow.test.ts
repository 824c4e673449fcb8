/**
 * A whole node under overload: requests that are too large, a disk that hangs, clients that disconnect at a bad moment.
 */
import assert from "node:assert";
import { test } from "node:test";
import { apiKey, errorCode } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { fetchSessionPartitionsMax, nonProduceRequestBytesMax, requestElementsMax } from "../limits.ts";
import {
  buildTestBatch,
  type TestClient,
  type TestNode,
  testNodeConfig,
  testNodeHost,
  withTestNode,
} from "../node/test-node.ts";

const requestBytesMax = 32 * 1024 * 1024;
const largeRequests = { network: { ...testNodeConfig.network, requestBytesMax } };

/** Reads and writes above this size use the thread pool, where a slow disk may delay them. */
const poolBytes = 1 << 20;

function produceTo(topic: string, index: number, records: Buffer) {
  return { acks: -1, timeoutMs: 1000, topicData: [{ name: topic, partitionData: [{ index, records }] }] };
}

async function produce(client: TestClient, topic: string, index: number, records: Buffer): Promise<void> {
  const { responses } = await client.call(produceRequest, produceResponse, 9, produceTo(topic, index, records));
  assert.strictEqual(responses[0]?.partitionResponses[0]?.errorCode, errorCode.NONE);
}

function fetchOf(topic: string, partitions: readonly number[], limits: { maxWaitMs?: number; minBytes?: number } = {}) {
  const requested = partitions.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 << 24 }));
  return { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 26, topics: [{ topic, partitions: requested }], ...limits };
}

/** A request frame: header of version 1, then the body. */
function frameOf(key: number, version: number, body: Buffer): Buffer {
  const frame = Buffer.alloc(14);
  frame.writeInt32BE(10 + body.length, 0);
  frame.writeInt16BE(key, 4);
  frame.writeInt16BE(version, 6);
  frame.writeInt16BE(-1, 12);
  return Buffer.concat([frame, body]);
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function sleep({ simulation }: TestNode, delayMs: number): Promise<void> {
  return new Promise((resolve) => void simulation.world(testNodeHost).clock.setTimer(delayMs, resolve));
}

test("a request with too many elements, or too large for its API, closes its connection", () =>
  withTestNode(
    async ({ connect, lines }) => {
      const bystander = await connect();
      // Metadata of topics without a name: two bytes each.
      const topics = Buffer.concat([int32(requestElementsMax + 1), Buffer.alloc(2 * requestElementsMax + 2)]);
      for (const frame of [
        frameOf(apiKey.METADATA, 1, topics),
        frameOf(apiKey.METADATA, 1, Buffer.alloc(nonProduceRequestBytesMax)),
      ]) {
        const client = await connect();
        client.frames.sendRaw([frame]);
        await client.frames.over;
      }
      assert.match(lines[0] ?? "", /100001 more elements exceed the limit/);
      assert.match(lines[1] ?? "", /above the limit of \d+ for requests other than Produce/);
      await bystander.call(fetchRequest, fetchResponse, 12, fetchOf("t", []));
    },
    { config: largeRequests },
  ));

test("a Produce request may exceed the size limit of other requests, and arrives intact while its buffer grows", () =>
  withTestNode(
    async ({ connect, createTopic }) => {
      await createTopic("t", { configs: { "max.message.bytes": String(requestBytesMax) } });
      const client = await connect();
      const value = "x".repeat(nonProduceRequestBytesMax);
      await produce(client, "t", 0, buildTestBatch(value));
      const response = await client.call(fetchRequest, fetchResponse, 12, fetchOf("t", [0]));
      assert.ok(response.responses[0]?.partitions[0]?.records?.includes(value));
    },
    { config: largeRequests },
  ));

test("a fetch that exceeds the partition limit of a session is served without a session", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("t");
    const client = await connect();
    const fetch = async (count: number) => {
      const partitions = Array.from({ length: count }, (_, index) => index);
      return client.call(fetchRequest, fetchResponse, 12, { ...fetchOf("t", partitions), sessionEpoch: 0 });
    };
    assert.notStrictEqual((await fetch(10)).sessionId, 0);
    const { sessionId, responses } = await fetch(fetchSessionPartitionsMax + 1);
    assert.strictEqual(sessionId, 0);
    assert.strictEqual(responses[0]?.partitions.length, fetchSessionPartitionsMax + 1);
  }));

test("while a broker's disk stalls, producers are paused and consumers are served", () => {
  const queuedRequestBytesMax = 8 << 20;
  const batch = buildTestBatch("x".repeat(poolBytes + 100_000));
  return withTestNode(
    async (whole) => {
      const { simulation, connect, createTopic, node } = whole;
      await createTopic("t", { partitions: 8, configs: { "max.message.bytes": String(2 << 20) } });
      await createTopic("other");
      const { conditions } = simulation.files(testNodeHost);
      conditions.slowProbability = 1;
      conditions.slowMs = { min: 100_000, max: 100_000 };
      const producers = await Promise.all(Array.from({ length: 8 }, () => connect()));
      const responses = producers.flatMap((client, index) =>
        Array.from({ length: 10 }, () => produce(client, "t", index, batch)),
      );
      const settled = Promise.all(responses);
      settled.catch(() => {});
      await sleep(whole, 50_000);
      // Each connection may have had one more request in progress.
      const held = node.inspect()?.bufferBytesHeld ?? 0;
      assert.ok(held >= queuedRequestBytesMax && held < queuedRequestBytesMax + 9 * 1.25 * batch.length, `${held}`);
      const consumer = await connect();
      await consumer.call(fetchRequest, fetchResponse, 12, fetchOf("other", [0]));
      assert.ok(simulation.nowMs < 100_000);
      conditions.slowProbability = 0;
      await settled;
    },
    { config: { network: { ...testNodeConfig.network, requestBytesMax, queuedRequestBytesMax } } },
  );
});

test("producers are served however many requests another client pipelines behind its waiting fetch", () =>
  withTestNode(async (whole) => {
    const { connect, createTopic, node, simulation } = whole;
    await createTopic("t", { partitions: 2 });
    const [consumer, producer] = [await connect(), await connect()];
    const idle = fetchOf("t", [0], { maxWaitMs: 600_000, minBytes: 1_000_000 });
    consumer.call(fetchRequest, fetchResponse, 12, idle).catch(() => {});
    while (node.inspect()?.parkedFetches !== 1) await sleep(whole, 1);
    const { queuedRequestsMax } = testNodeConfig.network;
    const small = frameOf(apiKey.API_VERSIONS, 0, Buffer.alloc(0));
    consumer.frames.sendRaw(Array.from({ length: queuedRequestsMax }, () => small));
    while ((node.inspect()?.buffersOutstanding ?? 0) < queuedRequestsMax) await sleep(whole, 1);
    const begunMs = simulation.nowMs;
    for (const value of ["one", "two", "three"]) await produce(producer, "t", 1, buildTestBatch(value));
    assert.ok(simulation.nowMs - begunMs < 10_000);
    assert.strictEqual(node.inspect()?.parkedFetches, 1);
  }));

/** Creates a topic with a batch in partition 0 that must be read from a slow disk. */
async function slowToRead(whole: TestNode): Promise<void> {
  const { connect, createTopic, simulation } = whole;
  await createTopic("t", { partitions: 2, configs: { "max.message.bytes": String(2 << 20) } });
  await produce(await connect(), "t", 0, buildTestBatch("x".repeat(poolBytes + 100_000)));
  await whole.restart();
  const { conditions } = simulation.files(testNodeHost);
  conditions.slowProbability = 1;
  conditions.slowMs = { min: 1000, max: 1000 };
}

test("a client that disconnects during a fetch's read leaks no waiting fetch and no buffer", () =>
  withTestNode(
    async (whole) => {
      await slowToRead(whole);
      const client = await whole.connect();
      const request = fetchOf("t", [0], { maxWaitMs: 2 ** 31 - 1, minBytes: 1 << 24 });
      const going = client.call(fetchRequest, fetchResponse, 12, request);
      going.catch(() => {});
      await sleep(whole, 300);
      client.frames.close();
      await client.frames.over;
      await sleep(whole, 5000);
      const view = whole.node.inspect();
      assert.deepStrictEqual([view?.connections, view?.parkedFetches], [0, 0]);
    },
    { config: largeRequests },
  ));

test("a fetch does not keep waiting if records arrive in one partition while another partition is being read", () =>
  withTestNode(
    async (whole) => {
      await slowToRead(whole);
      const [consumer, producer] = [await whole.connect(), await whole.connect()];
      const begunMs = whole.simulation.nowMs;
      const minBytes = poolBytes + 200_000;
      const request = fetchOf("t", [1, 0], { maxWaitMs: 60_000, minBytes });
      const fetched = consumer.call(fetchRequest, fetchResponse, 12, request);
      await sleep(whole, 300);
      await produce(producer, "t", 1, buildTestBatch("y".repeat(150_000)));
      const partitions = (await fetched).responses[0]?.partitions ?? [];
      const bytes = partitions.reduce((sum, { records }) => sum + (records?.length ?? 0), 0);
      assert.ok(bytes >= minBytes);
      assert.ok(whole.simulation.nowMs - begunMs < 10_000);
    },
    { config: largeRequests },
  ));
