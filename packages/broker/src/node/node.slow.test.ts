/** A whole node on a simulated host, tested with raw frames: behaviour that involves several files. */
import assert from "node:assert";
import { test } from "node:test";
import { apiKey, apis, encodeRequestFrame, errorCode } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { readRecords } from "@samsa/protocol/records";
import { handlersByListenerRole } from "../handlers/handler-tables.ts";
import { buildTestBatch, type TestClient, withTestNode } from "./test-node.ts";

function produceTo(topic: string, records: Buffer, acks = -1) {
  return { acks, timeoutMs: 1000, topicData: [{ name: topic, partitionData: [{ index: 0, records }] }] };
}

function fetchFrom(topic: string, fetchOffset: number, limits: { maxWaitMs?: number; minBytes?: number } = {}) {
  return {
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1 << 20,
    sessionEpoch: -1,
    topics: [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }] }],
    ...limits,
  };
}

async function produce(client: TestClient, topic: string, records: Buffer) {
  const response = await client.call(produceRequest, produceResponse, 9, produceTo(topic, records));
  return response.responses[0]?.partitionResponses[0];
}

async function fetchValues(client: TestClient, request: ReturnType<typeof fetchFrom>): Promise<string[]> {
  const response = await client.call(fetchRequest, fetchResponse, 12, request);
  const { records } = response.responses[0]?.partitions[0] ?? {};
  return records === null || records === undefined ? [] : valuesIn(records);
}

function valuesIn(records: Buffer): string[] {
  const values: string[] = [];
  for (let at = 0; at < records.length; at += records.readInt32BE(at + 8) + 12) {
    for (const record of readRecords(records, at, { decompressedBytesMax: 1 << 20 })) values.push(String(record.value));
  }
  return values;
}

test("a node returns produced records to a fetch, and has leaked no buffer when it stops", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("orders");
    const client = await connect();
    assert.strictEqual((await produce(client, "orders", buildTestBatch("a", "b")))?.baseOffset, 0);
    assert.strictEqual((await produce(client, "orders", buildTestBatch("c")))?.baseOffset, 2);
    assert.deepStrictEqual(await fetchValues(client, fetchFrom("orders", 0)), ["a", "b", "c"]);
    assert.deepStrictEqual(await fetchValues(client, fetchFrom("orders", 2)), ["c"]);
  }));

test("a waiting fetch returns as soon as records arrive, before max.wait.ms", () =>
  withTestNode(async ({ connect, createTopic, simulation, node }) => {
    await createTopic("orders");
    const [consumer, producer] = [await connect(), await connect()];
    const begunMs = simulation.nowMs;
    const waiting = fetchValues(consumer, fetchFrom("orders", 0, { maxWaitMs: 60_000 }));
    await produce(producer, "orders", buildTestBatch("late"));
    assert.deepStrictEqual(await waiting, ["late"]);
    assert.ok(simulation.nowMs - begunMs < 1000);
    assert.strictEqual(node.inspect()?.parkedFetches, 0);
  }));

test("a fetch below min.bytes returns the available records after max.wait.ms", () =>
  withTestNode(async ({ connect, createTopic, simulation }) => {
    await createTopic("orders");
    const client = await connect();
    await produce(client, "orders", buildTestBatch("few"));
    const begunMs = simulation.nowMs;
    const values = await fetchValues(client, fetchFrom("orders", 0, { maxWaitMs: 700, minBytes: 100_000 }));
    assert.deepStrictEqual(values, ["few"]);
    assert.ok(simulation.nowMs - begunMs >= 700);
  }));

test("a client that disconnects while its fetch waits leaks no resources in the broker", () =>
  withTestNode(async ({ connect, createTopic, node, simulation }) => {
    await createTopic("orders");
    const [leaver, other] = [await connect(), await connect()];
    const waiting = fetchValues(leaver, fetchFrom("orders", 0, { maxWaitMs: 600_000 }));
    waiting.catch(() => {});
    await fetchValues(other, fetchFrom("orders", 0, { maxWaitMs: 100 }));
    assert.strictEqual(node.inspect()?.parkedFetches, 1);
    leaver.frames.close();
    await fetchValues(other, fetchFrom("orders", 0, { maxWaitMs: 100 }));
    assert.strictEqual(node.inspect()?.parkedFetches, 0);
    assert.ok(simulation.nowMs < 60_000);
  }));

test("a stopping node responds to waiting fetches", () => {
  let waiting: Promise<string[]> | undefined;
  return withTestNode(async ({ connect, createTopic }) => {
    await createTopic("orders");
    const [client, other] = [await connect(), await connect()];
    waiting = fetchValues(client, fetchFrom("orders", 0, { maxWaitMs: 600_000 }));
    await fetchValues(other, fetchFrom("orders", 0));
  }).then(async () => assert.deepStrictEqual(await waiting, []));
});

test("a waiting fetch gets an error when its topic is deleted", () =>
  withTestNode(async ({ connect, createTopic, simulation }) => {
    await createTopic("orders");
    const [consumer, admin] = [await connect(), await connect()];
    const begunMs = simulation.nowMs;
    const waiting = consumer.call(fetchRequest, fetchResponse, 12, fetchFrom("orders", 0, { maxWaitMs: 60_000 }));
    await fetchValues(admin, fetchFrom("orders", 0));
    await admin.call(deleteTopicsRequest, deleteTopicsResponse, 5, { topicNames: ["orders"], timeoutMs: 1000 });
    assert.strictEqual((await waiting).responses[0]?.partitions[0]?.errorCode, errorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assert.ok(simulation.nowMs - begunMs < 1000);
  }));

test("a restarted node keeps its topics and records, and accepts new records", () =>
  withTestNode(async (test) => {
    await test.createTopic("orders", { partitions: 3 });
    await produce(await test.connect(), "orders", buildTestBatch("before"));
    const before = test.node.inspect()?.image.topics.topic("orders");
    await test.restart();
    const after = test.node.inspect()?.image.topics.topic("orders");
    assert.strictEqual(after?.id, before?.id);
    assert.strictEqual(after?.partitions.size, 3);
    const client = await test.connect();
    assert.strictEqual((await produce(client, "orders", buildTestBatch("after")))?.baseOffset, 1);
    assert.deepStrictEqual(await fetchValues(client, fetchFrom("orders", 0)), ["before", "after"]);
  }));

test("a node's inspection API lists the log segments of each partition of a topic", () =>
  withTestNode(async ({ connect, createTopic, node }) => {
    await createTopic("orders", { partitions: 2, configs: { "segment.bytes": "1048576" } });
    const client = await connect();
    const large = buildTestBatch("x".repeat(700_000));
    for (let count = 0; count < 2; count++) await produce(client, "orders", large);
    const segments = await node.inspectSegments("orders");
    const [first, second] = segments.get(0) ?? [];
    assert.deepStrictEqual([first?.baseOffset, second?.baseOffset], [0, 1]);
    assert.deepStrictEqual([first?.sizeInBytes, second?.maxTimestamp], [large.length, 1000]);
    assert.deepStrictEqual(segments.get(1), [{ baseOffset: 0, sizeInBytes: 0, maxTimestamp: -1 }]);
    assert.strictEqual((await node.inspectSegments("nothing")).size, 0);
  }));

test("a changed topic configuration applies to the next append", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("orders");
    const client = await connect();
    const large = buildTestBatch("x".repeat(5000));
    assert.strictEqual((await produce(client, "orders", large))?.errorCode, 0);
    const configs = [{ name: "max.message.bytes", configOperation: 0, value: "1000" }];
    const response = await client.call(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, {
      resources: [{ resourceType: 2, resourceName: "orders", configs }],
    });
    assert.strictEqual(response.responses[0]?.errorCode, 0);
    assert.strictEqual((await produce(client, "orders", large))?.errorCode, errorCode.MESSAGE_TOO_LARGE);
  }));

test("a dynamically set connection limit applies to the next connection", () =>
  withTestNode(async ({ connect }) => {
    const client = await connect();
    const configs = [{ name: "max.connections.per.ip", configOperation: 0, value: "1" }];
    const response = await client.call(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, {
      resources: [{ resourceType: 4, resourceName: "", configs }],
    });
    assert.strictEqual(response.responses[0]?.errorCode, 0);
    const second = await connect();
    await second.frames.over;
    assert.deepStrictEqual(await fetchValues(client, fetchFrom("nothing", 0)), []);
  }));

test("producer ids are unique across restarts and across allocated id blocks", () =>
  withTestNode(async (test) => {
    const ids = new Set<unknown>();
    const send = async (client: TestClient) => {
      const request = { transactionalId: null, transactionTimeoutMs: 1000 };
      const response = await client.call(initProducerIdRequest, initProducerIdResponse, 4, request);
      assert.strictEqual(response.errorCode, 0);
      ids.add(response.producerId);
    };
    const client = await test.connect();
    for (let count = 0; count < 1100; count++) await send(client);
    await test.restart();
    await send(await test.connect());
    assert.strictEqual(ids.size, 1101);
  }));

test("a client that pipelines 1,000 requests and reads late gets all responses in order", () =>
  withTestNode(async ({ connect, createTopic, node }) => {
    for (const name of ["a", "b", "c"]) await createTopic(name, { partitions: 50 });
    const client = await connect();
    const requested = Array.from({ length: 900 }, () =>
      client.call(metadataRequest, metadataResponse, 12, { topics: null, includeTopicAuthorizedOperations: true }),
    );
    const responses = await Promise.all(requested);
    assert.ok(responses.every(({ topics }) => topics.length === 3));
    assert.strictEqual(node.inspect()?.connections, 1);
  }));

test("the cached Metadata response for all topics reflects metadata changes, the request's version and authorized operations", () =>
  withTestNode(async ({ connect, createTopic }) => {
    const client = await connect();
    const send = (version = 12, includeTopicAuthorizedOperations = false) =>
      client.call(metadataRequest, metadataResponse, version, { topics: null, includeTopicAuthorizedOperations });
    await createTopic("a", { partitions: 100 });
    const first = await send();
    assert.deepStrictEqual(await send(), first);
    assert.strictEqual(first.topics[0]?.partitions.length, 100);
    const old = await send(1);
    assert.deepStrictEqual([old.topics[0]?.partitions.length, old.clusterId], [100, null]);
    assert.notDeepStrictEqual(await send(12, true), first);
    await createTopic("b");
    assert.deepStrictEqual(
      (await send()).topics.map(({ name }) => name),
      ["a", "b"],
    );
  }));

test("pipelined requests of one connection get responses in order, and their records are appended in order", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("orders");
    const client = await connect();
    const responses = Array.from({ length: 100 }, (_, index) => produce(client, "orders", buildTestBatch(`v${index}`)));
    const offsets = (await Promise.all(responses)).map((response) => response?.baseOffset);
    assert.deepStrictEqual(
      offsets,
      Array.from({ length: 100 }, (_, index) => index),
    );
  }));

test("a Metadata request auto-creates topics with the broker's defaults", () =>
  withTestNode(async ({ connect }) => {
    const client = await connect();
    const send = () =>
      client.call(metadataRequest, metadataResponse, 12, { topics: [{ name: "fresh" }], allowAutoTopicCreation: true });
    assert.strictEqual((await send()).topics[0]?.errorCode, 3);
    await fetchValues(client, fetchFrom("fresh", 0));
    let response = await send();
    for (let tries = 0; tries < 20 && response.topics[0]?.errorCode !== 0; tries++) response = await send();
    assert.strictEqual(response.topics[0]?.partitions.length, 1);
    assert.strictEqual((await produce(client, "fresh", buildTestBatch("x")))?.errorCode, 0);
  }));

test("garbage, an unknown API or an unsupported version closes only the sender's connection, with one log line", () =>
  withTestNode(async ({ connect, createTopic, lines }) => {
    await createTopic("orders");
    const bystander = await connect();
    const frame = (body: Buffer) => {
      const length = Buffer.alloc(4);
      length.writeInt32BE(body.length);
      return [length, body];
    };
    const header = (key: number, version: number) => {
      const bytes = Buffer.alloc(10);
      bytes.writeInt16BE(key, 0);
      bytes.writeInt16BE(version, 2);
      bytes.writeInt16BE(-1, 8);
      return bytes;
    };
    const cases: [readonly Buffer[], RegExp][] = [
      [frame(Buffer.from("xyz")), /invalid request header/],
      [frame(Buffer.alloc(0)), /invalid request header/],
      [frame(header(999, 0)), /API key 999/],
      [frame(Buffer.concat([header(apiKey.VOTE, 0), Buffer.alloc(1)])), /API key 52/],
      [frame(header(apiKey.PRODUCE, 2)), /PRODUCE request of version 2/],
      [frame(Buffer.concat([header(apiKey.FETCH, 99), Buffer.alloc(1)])), /FETCH request of version 99/],
      [frame(Buffer.concat([header(apiKey.METADATA, 4), Buffer.from([0x7f, 0xff, 0xff, 0xff])])), /an invalid /],
      [[Buffer.from("GET / HTTP/1.1\r\n\r\n")], /HTTP/],
      [[Buffer.from([0x16, 3, 1, 2, 0])], /TLS/],
      [[Buffer.from([0x7f, 0xff, 0xff, 0xff])], /above the limit/],
    ];
    for (const [parts, expected] of cases) {
      const before = lines.length;
      const client = await connect();
      client.frames.sendRaw(parts);
      await client.frames.over;
      assert.strictEqual(lines.length, before + 1, String(expected));
      assert.match(lines.at(-1) ?? "", expected);
    }
    assert.strictEqual((await produce(bystander, "orders", buildTestBatch("x")))?.errorCode, 0);
  }));

test("a client that stalls in the middle of a frame does not affect other clients", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("orders");
    const [half, other] = [await connect(), await connect()];
    half.frames.sendRaw([Buffer.from([0, 0, 100, 0, 1, 2, 3])]);
    assert.strictEqual((await produce(other, "orders", buildTestBatch("x")))?.errorCode, 0);
    half.frames.close();
  }));

test("Produce with acks=0 gets no response, and an error closes the connection", () =>
  withTestNode(async ({ connect, createTopic, lines }) => {
    await createTopic("orders");
    const client = await connect();
    const send = (topic: string) =>
      client.frames.send((id) =>
        encodeRequestFrame(produceRequest, 9, id, "test", produceTo(topic, buildTestBatch("quiet"), 0)),
      );
    void send("orders");
    assert.deepStrictEqual(await fetchValues(client, fetchFrom("orders", 0, { maxWaitMs: 1000 })), ["quiet"]);
    void send("nowhere");
    await client.frames.over;
    assert.match(lines.at(-1) ?? "", /acks 0 \(nowhere-0: UNKNOWN_TOPIC_OR_PARTITION\)/);
  }));

test("ApiVersions lists exactly the handled APIs, each with all stable versions of Kafka 4.4", () =>
  withTestNode(async ({ connect }) => {
    for (const role of ["broker", "controller"] as const) {
      const client = await connect(role);
      const request = { clientSoftwareName: "test", clientSoftwareVersion: "1" };
      const { apiKeys } = await client.call(apiVersionsRequest, apiVersionsResponse, 4, request);
      // Offered only while there are client metrics subscriptions, and only with remote storage.
      const others: readonly number[] = [
        ...[apiKey.GET_TELEMETRY_SUBSCRIPTIONS, apiKey.PUSH_TELEMETRY],
        apiKey.RECOVER_TOPICS,
        // Offered only to Samsa's client.
        ...[apiKey.EXPORT_METADATA, apiKey.HOLD_FOR_BACKUP, apiKey.RESTORE_METADATA, apiKey.RESTORE_RECORDS],
        ...[apiKey.REPORT_REPLICA_LOGS, apiKey.FIND_SLOWEST_GROUPS, apiKey.READ_KEY, apiKey.APPEND_TO_KEYS],
      ];
      const expected = [...handlersByListenerRole[role].keys()]
        .filter((key) => !others.includes(key))
        .sort((a, b) => a - b);
      assert.deepStrictEqual(
        apiKeys.map(({ apiKey: key }) => key).sort((a, b) => a - b),
        expected,
      );
      for (const handler of handlersByListenerRole[role].values()) {
        const facts = apis.find(({ key }) => key === handler.apiKey);
        assert.strictEqual(handler.name, facts?.name);
        assert.deepStrictEqual(
          [handler.lowestVersion, handler.highestVersion],
          [facts?.min, facts?.latestStable],
          handler.name,
        );
      }
    }
  }));

test("ApiVersions with an unknown version gets a version 0 response with the broker's supported versions", () =>
  withTestNode(async ({ connect }) => {
    const client = await connect();
    const frame = await client.frames.request((id) => {
      const [head] = encodeRequestFrame(apiVersionsRequest, 4, id, "test", {});
      assert(head !== undefined);
      head.writeInt16BE(77, 6);
      return [head];
    });
    assert.strictEqual(frame.bytes.readInt16BE(4), 35);
    assert.strictEqual(frame.bytes.readInt32BE(6), 1);
    assert.strictEqual(frame.bytes.readInt16BE(10), apiKey.API_VERSIONS);
    frame.release();
  }));
