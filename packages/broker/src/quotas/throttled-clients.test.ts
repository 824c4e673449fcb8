/**
 * Throttled clients on a whole node: they get their responses at once with the throttle time, and their next requests
 * are not read before it is over.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { alterClientQuotasRequest } from "@samsa/protocol/messages/alter-client-quotas-request";
import { alterClientQuotasResponse } from "@samsa/protocol/messages/alter-client-quotas-response";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildTestBatch, type TestClient, type TestNode, testNodeConfig, withTestNode } from "../node/test-node.ts";

async function limit(
  client: TestClient,
  key: string,
  value: number,
  entity = [{ entityType: "client-id", entityName: "test" as string | null }],
): Promise<void> {
  const message = { entries: [{ entity, ops: [{ key, value, remove: false }] }], validateOnly: false };
  const { entries } = await client.call(alterClientQuotasRequest, alterClientQuotasResponse, 1, message);
  assert.deepEqual(entries, [{ errorCode: errorCode.NONE, errorMessage: null, entity }]);
}

function produce(client: TestClient, bytes: number) {
  const partitionData = [{ index: 0, records: buildTestBatch("x".repeat(bytes)) }];
  const message = { acks: -1, timeoutMs: 1000, topicData: [{ name: "t", partitionData }] };
  return client.call(produceRequest, produceResponse, 9, message);
}

function fetch(client: TestClient, fetchOffset: number, session = { sessionId: 0, sessionEpoch: -1 }) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }];
  const message = { maxWaitMs: 500, minBytes: 1, maxBytes: 1 << 20, ...session, topics: [{ topic: "t", partitions }] };
  return client.call(fetchRequest, fetchResponse, 12, message);
}

const recordBytes = (response: Awaited<ReturnType<typeof fetch>>) =>
  response.responses[0]?.partitions[0]?.records?.length ?? 0;

/** Returns how long `work` takes in simulated time. */
async function taken({ simulation }: TestNode, work: Promise<unknown>): Promise<number> {
  const beganMs = simulation.nowMs;
  await work;
  return simulation.nowMs - beganMs;
}

test("a producer above its quota gets its response at once, and is muted for the throttle time", () =>
  withTestNode(async (node) => {
    await node.createTopic("t");
    const client = await node.connect();
    await limit(client, "producer_byte_rate", 1000);
    assert.equal((await produce(client, 5000)).throttleTimeMs, 0);
    const began = node.simulation.nowMs;
    const { throttleTimeMs, responses } = await produce(client, 8000);
    assert.equal(responses[0]?.partitionResponses[0]?.errorCode, errorCode.NONE);
    assert(throttleTimeMs > 3000 && throttleTimeMs < 3500, `${throttleTimeMs} ms`);
    assert(node.simulation.nowMs - began < 100);
    const waited = await taken(node, client.call(metadataRequest, metadataResponse, 12, { topics: [] }));
    assert(waited >= throttleTimeMs - 100 && waited < throttleTimeMs + 100, `${waited} ms`);
    assert((await taken(node, produce(await node.connect(), 1))) < 100, "other connections are heard");
  }));

test("a consumer above its quota is delayed but gets every record", () =>
  withTestNode(async (node) => {
    await node.createTopic("t");
    const producer = await node.connect();
    for (let count = 0; count < 4; count++) await produce(producer, 8000);
    const [client, another] = [await node.connect(), await node.connect()];
    await limit(client, "consumer_byte_rate", 1000);
    const full = { sessionId: 0, sessionEpoch: 0 };
    const first = await fetch(client, 0, full);
    assert.equal(first.throttleTimeMs, 0);
    const offsets = [1];
    const { sessionId } = first;
    const second = await fetch(client, 1, { sessionId, sessionEpoch: 1 });
    assert(recordBytes(second) > 8000 && second.throttleTimeMs > 5000, `${second.throttleTimeMs} ms`);
    // On another connection, a fetch returns no records while the client is throttled, and creates no session.
    const refused = await fetch(another, 2, full);
    assert.deepEqual([refused.errorCode, refused.responses, refused.sessionId], [errorCode.NONE, [], 0]);
    assert(refused.throttleTimeMs > 5000);
    for (let offset = 2, epoch = 2; offset < 4; epoch++) {
      const response = await fetch(client, offset, { sessionId, sessionEpoch: epoch });
      assert.equal(response.errorCode, errorCode.NONE);
      if (recordBytes(response) > 0) offsets.push(++offset);
    }
    assert.deepEqual(offsets, [1, 3, 4]);
  }));

test("partitions above controller_mutation_rate are rejected, and older clients are delayed instead", () =>
  withTestNode(async (node) => {
    const client = await node.connect();
    await limit(client, "controller_mutation_rate", 1);
    const create = (version: number, ...names: string[]) =>
      client.call(createTopicsRequest, createTopicsResponse, version, {
        topics: names.map((name) => ({ name, numPartitions: 20, replicationFactor: 1 })),
        timeoutMs: 1000,
      });
    const { topics, throttleTimeMs } = await create(7, "a", "b");
    assert.deepEqual(
      topics.map((topic) => topic.errorCode),
      [errorCode.NONE, errorCode.THROTTLING_QUOTA_EXCEEDED],
    );
    assert(throttleTimeMs > 8500 && throttleTimeMs <= 9000, `${throttleTimeMs} ms`);
    const older = await create(5, "b");
    assert.equal(older.topics[0]?.errorCode, errorCode.NONE);
    assert(older.throttleTimeMs > 19_500, `${older.throttleTimeMs} ms`);
    const message = { topics: [{ name: "a" }], timeoutMs: 1000 };
    const waited = await taken(node, client.call(deleteTopicsRequest, deleteTopicsResponse, 6, message));
    assert(waited > 19_500, `${waited} ms`);
  }));

test("connections above an IP address's connection rate quota are delayed for a second, then closed", () =>
  withTestNode(async (node) => {
    const first = await node.connect();
    await limit(first, "connection_creation_rate", 1, [{ entityType: "ip", entityName: null }]);
    for (let count = 0; count < 10; count++) await served(await node.connect());
    const refused = await node.connect();
    const response = served(refused).then(
      () => "answered",
      () => "closed",
    );
    assert((await taken(node, refused.frames.over)) > 900);
    assert.equal(await response, "closed");
    await limit(first, "connection_creation_rate", 100, [{ entityType: "ip", entityName: null }]);
    await served(await node.connect());
  }));

test("connections above a listener's connection creation rate are delayed", () =>
  withTestNode(
    async (node) => {
      const began = node.simulation.nowMs;
      // The 21st and the 22nd each delay the next by 500 ms. Later delays depend on the exact end of a sample.
      for (let count = 0; count < 23; count++) await served(await node.connect());
      const waited = node.simulation.nowMs - began;
      assert(waited > 900 && waited < 1100, `${waited} ms`);
    },
    { config: { properties: new Map([...testNodeConfig.properties, ["max.connection.creation.rate", "2"]]) } },
  ));

function served(client: TestClient) {
  return client.call(metadataRequest, metadataResponse, 12, { topics: [] });
}
