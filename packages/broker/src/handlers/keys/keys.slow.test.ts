/** ReadKey and AppendToKeys, with raw requests. */
import assert from "node:assert";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { createBufferPool } from "@samsa/env/simulated";
import { type Encodable, errorCode, murmur2PartitionForKey } from "@samsa/protocol";
import { alterClientQuotasRequest } from "@samsa/protocol/messages/alter-client-quotas-request";
import { alterClientQuotasResponse } from "@samsa/protocol/messages/alter-client-quotas-response";
import { appendToKeysRequest } from "@samsa/protocol/messages/append-to-keys-request";
import { appendToKeysResponse } from "@samsa/protocol/messages/append-to-keys-response";
import { createPartitionsRequest } from "@samsa/protocol/messages/create-partitions-request";
import { createPartitionsResponse } from "@samsa/protocol/messages/create-partitions-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { type ReadKeyRequest, readKeyRequest } from "@samsa/protocol/messages/read-key-request";
import { readKeyResponse } from "@samsa/protocol/messages/read-key-response";
import { type BatchToWrite, buildControlBatch, buildRecordBatch } from "@samsa/protocol/records";
import { connectFrameClient } from "@samsa/transport";
import { keyAppendBlockedMsMax, keyAppendsMax } from "../../limits.ts";
import { TestClient, withTestNode } from "../../node/test-node.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import { TieredCluster } from "../../remote-storage/test-tiered-cluster.ts";
import { ReplicationTestCluster } from "../../replication/test-cluster.ts";
import { simulatedClientPort, simulatedHostName } from "../../simulated/index.ts";

const indexed = { configs: { "samsa.key.index": "on" } };

function batch(keys: readonly (string | null)[], more: Partial<BatchToWrite> = {}): Buffer {
  const record = (key: string | null) => ({
    timestamp: 1,
    key: key === null ? null : Buffer.from(key),
    value: Buffer.from("v"),
  });
  return buildRecordBatch({ ...more, records: keys.map(record) });
}

async function append(client: TestClient, appends: [records: Buffer, expectedOffset: number][], topic = "t") {
  const request = {
    topic,
    timeoutMs: 3000,
    appends: appends.map(([records, expectedOffset]) => ({ records, expectedOffset })),
  };
  const { results } = await client.call(appendToKeysRequest, appendToKeysResponse, 0, request);
  const names = Object.fromEntries(Object.entries(errorCode).map(([name, code]) => [code, name]));
  return results.map(({ errorCode: code, isConflict, offset }) =>
    code !== 0 ? names[code] : isConflict ? `conflict ${offset}` : offset,
  );
}

async function read(client: TestClient, key: string, more: Encodable<ReadKeyRequest> = {}) {
  const limits = { recordsMax: 100, bytesMax: 1 << 20, maxWaitMs: 1000 };
  const request = { topic: "t", key: Buffer.from(key), ...limits, partitions: [{ partition: 0 }], ...more };
  const response = await client.call(readKeyRequest, readKeyResponse, 0, request);
  const result = response.partitions[0] ?? assert.fail();
  return { ...response, ...result, offsets: result.records.map(({ offset }) => offset) };
}

async function produce(client: TestClient, records: Buffer, { index = 0, acks = -1, name = "t" } = {}) {
  const request = { acks, timeoutMs: 3000, topicData: [{ name, partitionData: [{ index, records }] }] };
  const { responses } = await client.call(produceRequest, produceResponse, 9, request);
  return responses[0]?.partitionResponses[0] ?? assert.fail();
}

async function setIndex(client: TestClient, value: string, resourceName = "t") {
  const resources = [{ resourceType: 2, resourceName, configs: [{ name: "samsa.key.index", value }] }];
  const { responses } = await client.call(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, {
    resources,
  });
  return responses[0] ?? assert.fail();
}

test("conditional appends succeed or fail separately, in the order of the request", () =>
  withTestNode(async ({ connect, createTopic, simulation }) => {
    await createTopic("t", indexed);
    const client = await connect();
    const first = await append(client, [
      [batch(["a", "a"]), -1],
      [batch(["b"]), 7],
      [batch(["a"]), -1],
      [batch(["a"]), 1],
    ]);
    assert.deepStrictEqual(first, [0, "conflict -1", "conflict 1", 2]);
    await produce(client, batch(["b", "a", null]));
    assert.deepStrictEqual(
      await append(client, [
        [batch(["a"]), 2],
        [batch(["b"]), 3],
      ]),
      ["conflict 4", 6],
    );
    simulation.startCounting();
    const many = await append(
      client,
      Array.from({ length: 64 }, (_, index) => [batch([`k${index}`]), -1]),
    );
    assert.strictEqual(new Set(many.filter(Number.isInteger)).size, 64);
    assert.strictEqual(simulation.costs("node").fileSyncs, 1);
  }));

test("of concurrent conditional appends to a key exactly one wins, and none overtakes a producer", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("t", indexed);
    const client = await connect();
    assert.deepStrictEqual(await append(client, [[batch(["a"]), -1]]), [0]);
    const results = await Promise.all(Array.from({ length: 8 }, () => append(client, [[batch(["a"]), 0]])));
    assert.deepStrictEqual(results.flat().sort(), [1, ...Array(7).fill("conflict 1")]);
    // The requests of one connection begin in the same turn, before anything is written.
    const [, behind] = await Promise.all([produce(client, batch(["a"])), append(client, [[batch(["a"]), 1]])]);
    assert.deepStrictEqual(behind, ["conflict 2"]);
    const [passed] = await Promise.all([append(client, [[batch(["a"]), 2]]), produce(client, batch(["a"]))]);
    assert(passed[0] === 3 || passed[0] === "conflict 3", `${passed}`);
  }));

test("malformed conditional appends are refused one by one", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("t", { configs: { ...indexed.configs, "max.message.bytes": "200", "compression.type": "lz4" } });
    await createTopic("plain");
    const client = await connect();
    const idempotent = batch(["d"], { producerId: 1, producerEpoch: 0, baseSequence: 0 });
    const invalid = [
      batch(["a", "b"]),
      batch(["c", null]),
      batch([null]),
      batch(["e"], { compression: 1 }),
      idempotent,
      Buffer.alloc(3),
    ];
    const others = [batch(["f".repeat(200)]), batch(["g"]).fill(9, 17, 21), batch(["h"])];
    const results = await append(
      client,
      [...invalid, ...others].map((records) => [records, -1]),
    );
    assert.deepStrictEqual(results, [
      ...invalid.map(() => "INVALID_RECORD"),
      "MESSAGE_TOO_LARGE",
      "CORRUPT_MESSAGE",
      0,
    ]);
    const one: [Buffer, number] = [batch(["a"]), -1];
    assert.deepStrictEqual(await append(client, [one], "plain"), ["INVALID_CONFIG"]);
    assert.deepStrictEqual(await append(client, [one], "missing"), ["UNKNOWN_TOPIC_OR_PARTITION"]);
    assert.deepStrictEqual(await append(client, [one], "__consumer_offsets"), ["INVALID_TOPIC_EXCEPTION"]);
    assert.strictEqual((await append(client, Array(keyAppendsMax + 1).fill(one)))[0], "INVALID_REQUEST");
  }));

test("a read by key returns the same with and without an index, within its limits", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("t");
    const client = await connect();
    await produce(client, batch(["a", "ab", "a", null, "a"], { compression: 3 }));
    const headers = [{ key: "h", value: Buffer.from("x") }];
    await produce(
      client,
      buildRecordBatch({ records: [{ timestamp: 5, key: Buffer.from("a"), value: null, headers }] }),
    );
    for (const isIndexed of [false, true]) {
      const all = await read(client, "a");
      assert.deepStrictEqual(
        [all.offsets, all.isComplete, all.endOffset, all.isStrict],
        [[0, 2, 4, 5], true, 6, false],
      );
      const tombstone = { offset: 5, timestamp: 5, isLogAppendTime: false, leaderEpoch: 0, value: null };
      assert.deepStrictEqual(all.records[3], {
        ...tombstone,
        headers: [{ key: Buffer.from("h"), value: Buffer.from("x") }],
      });
      const newest = await read(client, "a", { newestFirst: true, recordsMax: 2 });
      assert.deepStrictEqual([newest.offsets, newest.isComplete, newest.nextOffset], [[5, 4], false, 4]);
      const small = await read(client, "a", { bytesMax: 1, partitions: [{ fromOffset: 1, toOffset: 5 }] });
      assert.deepStrictEqual([small.offsets, small.isComplete, small.nextOffset], [[2], false, 3]);
      if (isIndexed) break;
      await setIndex(client, "on");
      assert.deepStrictEqual(await append(client, [[batch(["a"]), 4]]), ["conflict 5"]);
    }
    assert.strictEqual((await read(client, "a", { recordsMax: 0 })).errorCode, errorCode.INVALID_REQUEST);
    const future = await read(client, "a", { partitions: [{ currentLeaderEpoch: 9 }] });
    assert.strictEqual(future.errorCode, errorCode.UNKNOWN_LEADER_EPOCH);
  }));

test("a strict topic refuses misplaced keys and new partitions, and only a new topic can be strict", () =>
  withTestNode(async ({ connect, createTopic, restart }) => {
    await createTopic("t", { partitions: 3, configs: { "samsa.key.index": "strict" } });
    await restart();
    const client = await connect();
    const right = murmur2PartitionForKey(Buffer.from("alice"), 3);
    const wrong = { index: (right + 1) % 3 };
    const long = [...Array(40_000).fill(null), "alice"];
    for (const records of [
      batch(["alice"]),
      batch([null, "alice"], { compression: 4 }),
      batch(long, { compression: 1 }),
    ]) {
      const refused = await produce(client, records, wrong);
      assert.strictEqual(refused.errorCode, errorCode.INVALID_RECORD);
      assert.match(refused.errorMessage ?? "", new RegExp(`belongs to partition ${right}.*murmur2`));
      assert.strictEqual((await produce(client, records, { index: right })).errorCode, 0);
    }
    const found = await read(client, "alice", { partitions: [{ partition: right }] });
    assert.deepStrictEqual([found.offsets, found.isStrict, found.partitionCount], [[0, 2, 40_003], true, 3]);
    const grow = async () => {
      const request = { topics: [{ name: "t", count: 4, assignments: null }], timeoutMs: 1000 };
      return (await client.call(createPartitionsRequest, createPartitionsResponse, 3, request)).results[0];
    };
    assert.match((await grow())?.errorMessage ?? "", /Set samsa.key.index=on first/);
    assert.strictEqual((await setIndex(client, "on")).errorCode, 0);
    assert.strictEqual((await grow())?.errorCode, 0);
    assert.strictEqual((await produce(client, batch(["alice"]), wrong)).errorCode, 0);
    assert.strictEqual((await read(client, "alice")).isStrict, false);
    assert.match((await setIndex(client, "strict")).errorMessage ?? "", /Only a new topic/);
  }));

test("reads by key and conditional appends count against the byte quotas", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("t", indexed);
    const client = await connect();
    const ops = ["producer_byte_rate", "consumer_byte_rate"].map((key) => ({ key, value: 1000 }));
    const entries = [{ entity: [{ entityType: "client-id", entityName: "test" }], ops }];
    await client.call(alterClientQuotasRequest, alterClientQuotasResponse, 1, { entries });
    const records = buildRecordBatch({
      records: [{ timestamp: 1, key: Buffer.from("a"), value: Buffer.alloc(20_000) }],
    });
    const request = { topic: "t", timeoutMs: 1000, appends: [{ records }] };
    assert((await client.call(appendToKeysRequest, appendToKeysResponse, 0, request)).throttleTimeMs > 0);
    assert((await read(client, "a")).throttleTimeMs > 0);
  }));

/** Three brokers, of which 1 leads. */
async function withReplicas(
  body: (cluster: ReplicationTestCluster, client: TestClient) => Promise<void>,
): Promise<void> {
  const cluster = new ReplicationTestCluster(1, {}, { config: { keyIndex: "on" } });
  for (const id of [1, 2, 3]) await cluster.start(id);
  cluster.createTopic([1, 2, 3]);
  await cluster.until(() => cluster.brokers.values().every((broker) => broker.get() !== undefined));
  await cluster.settle(cluster.client(1).then((client) => body(cluster, client)));
  await cluster.stop();
}

function write(partition: HostedPartition | undefined, records: Buffer): Promise<unknown> {
  return new Promise((resolve) => partition?.append({ records, owner: undefined, origin: "coordinator" }, resolve));
}

test("an open transaction delays the reads and appends of its own keys only", () =>
  withReplicas(async (cluster, client) => {
    const leader = cluster.brokers.get(1)?.get();
    const { clock } = cluster.simulation.world("client");
    const producer = { producerId: 7, producerEpoch: 0, isTransactional: true };
    const end = async (type: "ABORT" | "COMMIT") => {
      await sleep(clock, 100);
      await write(
        leader,
        buildControlBatch({ ...producer, timestamp: 1, records: [{ type, message: { coordinatorEpoch: 0 } }] }),
      );
    };
    await write(leader, batch(["a"], { ...producer, baseSequence: 0 }));
    assert.deepStrictEqual(
      await append(client, [
        [batch(["a"]), -1],
        [batch(["b"]), -1],
      ]),
      ["CONCURRENT_TRANSACTIONS", 1],
    );
    assert.deepStrictEqual((await read(client, "b", { newestFirst: true })).offsets, [1]);
    const blocked = await read(client, "a");
    assert.deepStrictEqual([blocked.offsets, blocked.isComplete, blocked.isBlocked], [[], false, true]);
    assert.deepStrictEqual((await Promise.all([read(client, "a"), end("COMMIT")]))[0].offsets, [0]);
    await write(leader, batch(["a"], { ...producer, baseSequence: 1 }));
    assert.deepStrictEqual((await Promise.all([append(client, [[batch(["a"]), 0]]), end("ABORT")]))[0], [5]);
    assert.deepStrictEqual((await read(client, "a")).offsets, [0, 5]);
  }));

test("a read by key never misses an acknowledged record, and a conflict waits until its record is committed", () =>
  withReplicas(async (cluster, client) => {
    const { clock } = cluster.simulation.world("client");
    assert.deepStrictEqual(await append(client, [[batch(["b"]), -1]]), [0]);
    await sleep(clock, 1000);
    cluster.kill(3);
    assert.strictEqual((await produce(client, batch(["a"]), { acks: 1 })).baseOffset, 1);
    assert.strictEqual((await read(client, "a")).errorCode, errorCode.OFFSET_NOT_AVAILABLE);
    assert.deepStrictEqual(await append(client, [[batch(["a"]), -1]]), ["REQUEST_TIMED_OUT"]);
    cluster.change(0, { leader: 2 });
    await sleep(clock, 200);
    assert.strictEqual((await read(client, "b")).errorCode, errorCode.NOT_LEADER_OR_FOLLOWER);
    assert.deepStrictEqual(await append(client, [[batch(["b"]), 0]]), ["NOT_LEADER_OR_FOLLOWER"]);
    assert.strictEqual(cluster.brokers.get(2)?.log().keys.indexedEndOffset, 2);
    const next = await cluster.client(2);
    assert.strictEqual((await read(next, "a")).errorCode, errorCode.OFFSET_NOT_AVAILABLE);
    assert.deepStrictEqual((await read(next, "b")).offsets, [0]);
    // The client has seen offset 1 at the old leader, so a lower end would look like a truncation.
    for (const range of [{ toOffset: 2 }, { fromOffset: 2 }]) {
      const { errorCode: code } = await read(next, "b", { partitions: [{ partition: 0, ...range }] });
      assert.strictEqual(code, errorCode.OFFSET_NOT_AVAILABLE);
    }
    cluster.change(0, { isr: [1, 2] });
    assert.deepStrictEqual((await read(next, "a")).offsets, [1]);
    assert.deepStrictEqual(
      await append(next, [
        [batch(["a"]), -1],
        [batch(["b"]), 0],
      ]),
      ["conflict 1", 2],
    );
    cluster.configure({ type: 2, name: "t" }, "min.insync.replicas", "3");
    await sleep(clock, 200);
    assert.deepStrictEqual(await append(next, [[batch(["b"]), 2]]), ["NOT_ENOUGH_REPLICAS"]);
  }));

async function connectToLeader({ leader, simulation }: TieredCluster): Promise<TestClient> {
  const options = {
    host: simulatedHostName(leader),
    port: simulatedClientPort,
    frameBytesMax: 1 << 20,
    inFlightMax: 9,
  };
  const pool = createBufferPool({ bytesMax: 1 << 24 });
  return new TestClient(await connectFrameClient(simulation.world("client"), { ...options, pool, clientId: "" }));
}

test("an append that waits for remote storage or for the index holds up its connection only briefly", async () => {
  const tiered = new TieredCluster({}, 3, { partitions: 1 });
  await tiered.run(async () => {
    const { clock } = tiered.simulation.world("client");
    const topic = tiered.kafka.topic("orders", { keyed: true });
    await topic.append("a", ["old"], { after: null });
    await tiered.send(60);
    await tiered.until(async () => (await tiered.offset("earliest-local")) > 0);
    const client = await connectToLeader(tiered);
    const appendBoth = async () => {
      const startMs = clock.monotonicMs();
      const results = await append(
        client,
        [
          [batch(["a"]), 0],
          [batch(["b"]), -1],
        ],
        "orders",
      );
      assert(clock.monotonicMs() - startMs < 2 * keyAppendBlockedMsMax);
      return results;
    };
    tiered.bucket.faultOf = ({ kind }) => (kind === "get" ? "late" : undefined);
    assert.deepStrictEqual(await appendBoth(), ["REQUEST_TIMED_OUT", 61]);
    for (const value of ["off", "on"]) await setIndex(client, value, "orders").then(() => sleep(clock, 500));
    assert.deepStrictEqual(await appendBoth(), ["REQUEST_TIMED_OUT", "REQUEST_TIMED_OUT"]);
    tiered.bucket.faultOf = () => undefined;
    assert.strictEqual((await topic.append("a", ["new"], { after: 0, timeoutMs: 120_000 })).offset, 62);
    client.frames.close();
  });
});

test("records in remote storage are found by scanning and by an index, without aborted ones", async () => {
  const tiered = new TieredCluster({}, 3, { partitions: 1 });
  await tiered.run(async () => {
    const producer = tiered.kafka.producer({ transactionalId: "writer" });
    for (let round = 0; round < 6; round++) {
      const transaction = producer.transaction(async (sender) => {
        await sender.send("orders", { key: "a", value: `${round}`.padEnd(1500) });
        if (round % 2 === 1) throw new Error("abort");
      });
      await transaction.catch((error: Error) => assert.strictEqual(error.message, "abort"));
    }
    await producer.close();
    await tiered.send(60);
    await tiered.until(async () => (await tiered.offset("earliest-local")) > 12);
    const client = await connectToLeader(tiered);
    const offsets = async (newestFirst: boolean) =>
      (await read(client, "a", { topic: "orders", newestFirst, maxWaitMs: 20_000 })).offsets;
    assert.deepStrictEqual(
      [await offsets(false), await offsets(true)],
      [
        [0, 4, 8],
        [8, 4, 0],
      ],
    );
    await setIndex(client, "on", "orders");
    assert.deepStrictEqual(
      await append(
        client,
        [
          [batch(["a"]), 10],
          [batch(["b"]), -1],
        ],
        "orders",
      ),
      ["conflict 8", 72],
    );
    assert.deepStrictEqual(
      [await offsets(false), await offsets(true)],
      [
        [0, 4, 8],
        [8, 4, 0],
      ],
    );
    client.frames.close();
  });
});
