/**
 * `fetch.min.bytes` on a whole node: a fetch of existing records does not wait, although whole batches may leave it
 * below the minimum. `npm run interop -- fetch-waits` runs the same cases against Apache Kafka.
 */
import assert from "node:assert";
import { test } from "node:test";
import { type FetchRequest, fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { writeTxnMarkersRequest } from "@samsa/protocol/messages/write-txn-markers-request";
import { writeTxnMarkersResponse } from "@samsa/protocol/messages/write-txn-markers-response";
import { buildRecordBatch, compression } from "@samsa/protocol/records";
import { type TestClient, type TestNode, testNodeConfig, withTestNode } from "../node/test-node.ts";

const verification = "transaction.partition.verification.enable";
const longMs = 60_000;
const valueBytes = 300_000;
const transactional = { producerId: 7, producerEpoch: 0, isTransactional: true };

/** Batches of one record of 300,000 bytes each, with sequence numbers from 0 if they belong to a transaction. */
async function produce(
  client: TestClient,
  index: number,
  count: number,
  producer?: typeof transactional,
): Promise<void> {
  for (let baseSequence = 0; baseSequence < count; baseSequence++) {
    const value = Buffer.alloc(valueBytes, "v");
    const records = buildRecordBatch({
      records: [{ timestamp: 0, key: null, value, headers: [] }],
      ...(producer && { ...producer, baseSequence }),
    });
    const topicData = [{ name: "t", partitionData: [{ index, records }] }];
    const request = { acks: -1, timeoutMs: 1000, transactionalId: producer ? "t" : null, topicData };
    const { responses } = await client.call(produceRequest, produceResponse, 9, request);
    assert.strictEqual(responses[0]?.partitionResponses[0]?.errorCode, 0);
  }
}

type Limits = Pick<FetchRequest, "minBytes"> & Partial<FetchRequest> & { readonly partitionMaxBytes: number };

/** Fetches from offset 0; returns the number of whole values from each partition. */
async function fetch(client: TestClient, partitions: readonly number[], limits: Limits): Promise<number[]> {
  const { partitionMaxBytes, ...rest } = limits;
  const requested = partitions.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes }));
  const request = {
    maxWaitMs: longMs,
    maxBytes: 1 << 24,
    sessionEpoch: -1,
    topics: [{ topic: "t", partitions: requested }],
  };
  const { responses } = await client.call(fetchRequest, fetchResponse, 12, { ...request, ...rest });
  return (responses[0]?.partitions ?? []).map(({ records }) => Math.floor((records?.length ?? 0) / valueBytes));
}

const configs = { "segment.bytes": "1048576" };

function withTopic(partitions: number, body: (client: TestClient, test: TestNode) => Promise<void>): Promise<void> {
  return withTestNode(async (test) => {
    await test.createTopic("t", { partitions, configs });
    await body(await test.connect(), test);
    assert.ok(test.simulation.nowMs < longMs, "it was answered when its time was up");
  });
}

test("a partition's available bytes count toward a fetch's min.bytes only up to the partition's max.bytes", () =>
  withTopic(1, async (client, { simulation }) => {
    await produce(client, 0, 3);
    assert.deepStrictEqual(await fetch(client, [0], { partitionMaxBytes: 700_000, minBytes: 650_000 }), [2]);
    // Bytes above the limit do not count: there are more, but no fetch will return them.
    const before = simulation.nowMs;
    assert.deepStrictEqual(
      await fetch(client, [0], { partitionMaxBytes: 700_000, minBytes: 750_000, maxWaitMs: 500 }),
      [2],
    );
    assert.ok(simulation.nowMs >= before + 500);
  }));

test("a fetch does not wait for min.bytes if the next available batch would exceed max.bytes", () =>
  withTopic(2, async (client) => {
    await produce(client, 0, 2);
    await produce(client, 1, 1);
    const limits = { partitionMaxBytes: 1 << 20, minBytes: 700_000, maxBytes: 700_000 };
    assert.deepStrictEqual(await fetch(client, [0, 1], limits), [2, 0]);
  }));

test("a fetch from an older segment does not wait for min.bytes", () =>
  withTopic(1, async (client) => {
    await produce(client, 0, 4);
    assert.deepStrictEqual(await fetch(client, [0], { partitionMaxBytes: 1 << 22, minBytes: 1_700_000 }), [3]);
  }));

test("a fetch that reaches the log end with less than min.bytes waits for more records", () =>
  withTopic(1, async (client, { connect }) => {
    await produce(client, 0, 1);
    const waiting = fetch(client, [0], { partitionMaxBytes: 1 << 20, minBytes: 500_000 });
    await produce(await connect(), 0, 1);
    assert.deepStrictEqual(await waiting, [2]);
  }));

test("a waiting fetch counts the records of an open transaction toward min.bytes once the transaction ends", () =>
  withTestNode(
    async ({ createTopic, connect, simulation }) => {
      await createTopic("t", { partitions: 2, configs });
      const [reader, writer] = [await connect(), await connect()];
      await produce(writer, 0, 2, transactional);
      const limits = { partitionMaxBytes: 1 << 20, minBytes: 500_000, isolationLevel: 1 };
      const waiting = fetch(reader, [0], limits);
      // The fetch has arrived by then.
      await produce(writer, 1, 3);
      const topics = [{ name: "t", partitionIndexes: [0] }];
      const marker = { producerId: 7, producerEpoch: 0, transactionResult: true, topics, coordinatorEpoch: 0 };
      await writer.call(writeTxnMarkersRequest, writeTxnMarkersResponse, 1, { markers: [marker] });
      assert.deepStrictEqual(await waiting, [2]);
      assert.ok(simulation.nowMs < longMs);
    },
    { config: { properties: new Map([...testNodeConfig.properties, [verification, "false"]]) } },
  ));

test("records that arrive during a fetch count toward min.bytes with their stored, compressed size", () =>
  withTestNode(async ({ createTopic, connect, simulation }) => {
    await createTopic("t", { configs: { ...configs, "compression.type": "uncompressed" } });
    const [reader, writer] = [await connect(), await connect()];
    const waiting = fetch(reader, [0], { partitionMaxBytes: 1 << 20, minBytes: 250_000 });
    const value = Buffer.alloc(valueBytes, "v");
    const records = buildRecordBatch({
      records: [{ timestamp: 0, key: null, value, headers: [] }],
      compression: compression.GZIP,
    });
    assert.ok(records.length < 10_000);
    const topicData = [{ name: "t", partitionData: [{ index: 0, records }] }];
    // The fetch has arrived by then.
    await writer.call(fetchRequest, fetchResponse, 12, { maxWaitMs: 10, minBytes: 1, sessionEpoch: -1, topics: [] });
    await writer.call(produceRequest, produceResponse, 9, { acks: -1, timeoutMs: 1000, topicData });
    assert.deepStrictEqual(await waiting, [1]);
    assert.ok(simulation.nowMs < longMs);
  }));
