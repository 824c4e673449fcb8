/** A whole node handles the requests that a client has sent before it closed its connection. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { type Encodable, encodeRequestFrame, type MessageCodec } from "@samsa/protocol";
import { alterClientQuotasRequest } from "@samsa/protocol/messages/alter-client-quotas-request";
import { alterClientQuotasResponse } from "@samsa/protocol/messages/alter-client-quotas-response";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { buildTestBatch, type TestNode, withTestNode } from "../node/test-node.ts";

function frameOf<Q>(codec: MessageCodec<Q>, version: number, request: Encodable<Q>): readonly Buffer[] {
  return encodeRequestFrame(codec, version, 0, "leaving", request);
}

function produce(acks: number, topic = "orders", value = "book"): readonly Buffer[] {
  const topicData = [{ name: topic, partitionData: [{ index: 0, records: buildTestBatch(value) }] }];
  return frameOf(produceRequest, 9, { transactionalId: null, acks, timeoutMs: 1000, topicData });
}

const longFetch = frameOf(fetchRequest, 12, {
  maxWaitMs: 600_000,
  minBytes: 1_000_000,
  topics: [{ topic: "orders", partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }] }],
});

async function sendAndClose({ connect }: TestNode, ...frames: (readonly Buffer[])[]): Promise<void> {
  const client = await connect();
  client.frames.sendRaw(frames.flat());
  client.frames.close();
  await client.frames.over;
}

async function recordCountAfter({ connect, simulation }: TestNode, delayMs: number): Promise<number> {
  await sleep(simulation.world("client").clock, delayMs);
  const client = await connect();
  const topics = [{ name: "orders", partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
  const response = await client.call(listOffsetsRequest, listOffsetsResponse, 7, { replicaId: -1, topics });
  client.frames.close();
  return Number(response.topics[0]?.partitions[0]?.offset);
}

test("requests behind waiting fetches are handled at once when their client closes", () =>
  withTestNode(async (node) => {
    await node.createTopic("orders");
    await sendAndClose(node, longFetch, produce(-1), longFetch, produce(0), produce(1));
    assert.equal(await recordCountAfter(node, 100), 3);
    assert.deepEqual([node.node.inspect()?.parkedFetches, node.lines], [0, []]);
  }));

test("a request that closes the connection also drops the later requests of a disconnected client", () =>
  withTestNode(async (node) => {
    await node.createTopic("orders");
    await sendAndClose(node, longFetch, produce(0), longFetch, produce(0, "nowhere"), longFetch, produce(0));
    assert.equal(await recordCountAfter(node, 100), 1);
  }));

test("a disconnected client's requests are handled when its throttle time has passed", () =>
  withTestNode(async (node) => {
    await node.createTopic("orders");
    const entity = [{ entityType: "client-id", entityName: "leaving" }];
    const entries = [{ entity, ops: [{ key: "producer_byte_rate", value: 1000 }] }];
    await (await node.connect()).call(alterClientQuotasRequest, alterClientQuotasResponse, 1, { entries });
    await sendAndClose(node, longFetch, produce(0, "orders", "x".repeat(20_000)), longFetch, produce(0));
    assert.equal(await recordCountAfter(node, 1000), 1);
    assert.equal(await recordCountAfter(node, 30_000), 2);
  }));
