/** Transactions on a whole node: what readers of committed records see, and what is not admitted to a transaction. */
import assert from "node:assert";
import { test } from "node:test";
import { zeroUuid } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { forEachRecord, recordBatch } from "@samsa/protocol/records";
import { type TestNode, testNodeConfig, withTestNode } from "../../node/test-node.ts";
import { TestTransactionalClient } from "./test-transactional-client.ts";

async function clientOf({ connect }: TestNode, version: 1 | 2): Promise<TestTransactionalClient> {
  const client = new TestTransactionalClient(await connect(), version);
  await client.begin();
  return client;
}

/** The first `count` values that a reader of committed records gets. */
async function committed({ connect }: TestNode, count: number): Promise<string[]> {
  const client = await connect();
  const values: string[] = [];
  for (let fetchOffset = 0; values.length < count;) {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }];
    const request = { maxWaitMs: 1000, minBytes: 1, maxBytes: 1 << 20, isolationLevel: 1, sessionEpoch: -1 };
    const topics = [{ topic: "t", topicId: zeroUuid, partitions }];
    const response = await client.call(fetchRequest, fetchResponse, 12, { ...request, topics });
    const batches = response.responses[0]?.partitions[0]?.records ?? Buffer.alloc(0);
    for (let at = 0; at < batches.length; at += recordBatch.sizeInBytes(batches, at)) {
      fetchOffset = recordBatch.lastOffset(batches, at) + 1;
      if (recordBatch.isControl(batches, at)) continue;
      forEachRecord(batches, at, { decompressedBytesMax: 1 << 20 }, ({ value }) => void values.push(`${value}`));
    }
  }
  return values;
}

test("a producer's transactions run back to back, and read_committed consumers see the committed records", () =>
  withTestNode(async (node) => {
    await node.createTopic("t");
    const client = await clientOf(node, 2);
    for (const value of ["a", "b", "c"]) {
      assert.equal(await client.write(value), "NONE");
      assert.equal(await client.end(true), "NONE");
    }
    assert.deepEqual(await committed(node, 3), ["a", "b", "c"]);
    assert.equal(client.producer.producerEpoch, 3);
  }));

test("Produce to a partition that the client has not added with AddPartitionsToTxn is rejected", () =>
  withTestNode(async (node) => {
    await node.createTopic("t");
    const client = await clientOf(node, 1);
    assert.equal(await client.write("a"), "INVALID_TXN_STATE");
    assert.equal(await client.write("a", { version: 11 }), "TRANSACTION_ABORTABLE");
    assert.equal(await client.add(), "NONE");
    assert.equal(await client.write("a"), "NONE");
    assert.equal(await client.write("b", { baseSequence: 1 }), "NONE");
    assert.equal(await client.end(true), "NONE");
    assert.deepEqual(await committed(node, 2), ["a", "b"]);
    assert.equal(await client.write("late", { baseSequence: 2 }), "INVALID_TXN_STATE");
  }));

test("a fenced transactional producer can no longer produce records", () =>
  withTestNode(async (node) => {
    await node.createTopic("t");
    const fenced = await clientOf(node, 2);
    const client = await clientOf(node, 2);
    assert.equal(await fenced.write("a"), "INVALID_PRODUCER_EPOCH");
    assert.equal(await fenced.end(true), "PRODUCER_FENCED");
    assert.equal(await client.write("b"), "NONE");
    assert.equal(await client.end(true), "NONE");
    assert.deepEqual(await committed(node, 1), ["b"]);
  }));

test("committed transactions survive a broker restart, and their producer can run new transactions", () =>
  withTestNode(async (node) => {
    await node.createTopic("t");
    const client = await clientOf(node, 2);
    assert.equal(await client.write("a"), "NONE");
    assert.equal(await client.end(true), "NONE");
    await node.restart();
    assert.deepEqual(await committed(node, 1), ["a"]);
    const next = await clientOf(node, 2);
    assert.equal(next.producer.producerId, client.producer.producerId);
    assert.equal(next.producer.producerEpoch, client.producer.producerEpoch + 1);
  }));

test("with transaction.partition.verification.enable=false, transactional writes are not verified with the coordinator", () =>
  withTestNode(
    async (node) => {
      await node.createTopic("t");
      const client = new TestTransactionalClient(await node.connect(), 1);
      client.producer = { producerId: 7, producerEpoch: 0 };
      assert.equal(await client.write("a"), "NONE");
    },
    {
      config: {
        properties: new Map([...testNodeConfig.properties, ["transaction.partition.verification.enable", "false"]]),
      },
    },
  ));
