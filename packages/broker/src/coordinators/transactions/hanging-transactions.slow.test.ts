/** Transactions whose coordinator or partition has lost the tail of its log. Broker 1 has the data, broker 2 coordinates. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { describeServersRequest, describeServersResponse } from "@samsa/client/connections";
import { sleep } from "@samsa/env";
import { TestCluster } from "../../node/test-cluster.ts";
import { simulatedHostName } from "../../simulated/index.ts";
import { TestTransactionalClient } from "./test-transactional-client.ts";

const [leader, coordinator] = [1, 2];
/** The session of a broker that has lost power, and three checks. */
const endedWithinMs = 45_000;
const group = { groupId: "readers", generation: -1, memberId: "", instanceId: null };

class Scene {
  readonly cluster: TestCluster;
  readonly kafka: Kafka;

  constructor(settings: Readonly<Record<string, string>>) {
    this.cluster = new TestCluster({ 1: ["broker"], 2: ["broker"], 3: ["controller"] }, 1, settings);
    this.kafka = new Kafka({ brokers: this.cluster.bootstrapServers, world: this.cluster.simulation.world("client") });
  }

  pass(ms: number): Promise<void> {
    return sleep(this.cluster.simulation.world("client").clock, ms);
  }

  /** Returns the function after which the broker has lost everything from now on. */
  mark(id: number): () => Promise<void> {
    const restore = this.cluster.simulation.files(simulatedHostName(id)).copy();
    return () => {
      this.cluster.losePower(id);
      restore();
      return this.cluster.start([id]);
    };
  }

  async producer(version: 1 | 2): Promise<TestTransactionalClient> {
    const { cluster } = this;
    return new TestTransactionalClient(await cluster.client(coordinator), version, await cluster.client(leader));
  }

  async openTransaction(producer: TestTransactionalClient, version: 1 | 2, value: string): Promise<void> {
    if (version === 1) assert.equal(await producer.add(), "NONE");
    assert.equal(await producer.write(value), "NONE");
  }

  isBlocked(name = "t"): boolean {
    const hosted = this.cluster.inspect(leader)?.partitions.filter(({ topic }) => topic === name) ?? [];
    return hosted.some(({ lastStableOffset, highWatermark }) => lastStableOffset < highWatermark);
  }

  async committed(): Promise<string[]> {
    const values: string[] = [];
    const options = { topics: "t", from: "earliest", until: "end", isolation: "read_committed", value: text } as const;
    for await (const { value } of this.kafka.consumer(options)) values.push(value);
    return values;
  }

  async reported(): Promise<string[]> {
    const request = { includeServers: true, includeHealth: true };
    const client = await this.cluster.client(leader);
    const { ofBroker } = await client.call(describeServersRequest, describeServersResponse, 0, request);
    const ended = ofBroker?.health?.endedTransactions ?? [];
    return ended.map(({ topic, isCommit }) => `${topic} ${isCommit ? "committed" : "aborted"}`).sort();
  }
}

function play(body: (scene: Scene) => Promise<void>, settings: Readonly<Record<string, string>> = {}): Promise<void> {
  const scene = new Scene(settings);
  const { cluster, kafka } = scene;
  return cluster.settle(async () => {
    await cluster.start();
    await kafka.admin().topics.create([
      { name: "t", assignments: [[leader]] },
      { name: "other", assignments: [[leader]] },
      { name: "__consumer_offsets", assignments: [[leader]] },
      { name: "__transaction_state", assignments: [[coordinator], [coordinator]] },
    ]);
    await scene.pass(1000);
    await body(scene);
    await kafka.close();
    await cluster.stopAll();
  });
}

for (const version of [1, 2] as const) {
  for (const lost of ["the transactional id", "the begin"])
    test(`a transaction of version ${version} is aborted and its producer fenced if the coordinator has lost ${lost}`, () =>
      play(async (scene) => {
        const producer = await scene.producer(version);
        const loseAll = scene.mark(coordinator);
        await producer.begin();
        const loseBegin = scene.mark(coordinator);
        await scene.openTransaction(producer, version, "open");
        await scene.kafka.producer().send("t", { value: "plain" });
        await (lost === "the begin" ? loseBegin : loseAll)();
        await scene.pass(endedWithinMs);
        assert.deepEqual(await scene.committed(), ["plain"]);
        assert.deepEqual(await scene.reported(), ["t aborted"]);
        assert.notEqual(await producer.write("rest", { baseSequence: 1 }), "NONE");
      }));

  test(`an open transaction of version ${version} stays while its coordinator runs, is cut off or is down`, () =>
    play(async (scene) => {
      const { cluster } = scene;
      const producer = await scene.producer(version);
      await producer.begin();
      await scene.openTransaction(producer, version, "slow");
      await scene.pass(endedWithinMs);
      assert(scene.isBlocked());
      cluster.simulation.network.partition(simulatedHostName(leader), simulatedHostName(coordinator));
      // The coordinator commits, and cannot deliver the marker.
      assert.equal(await producer.end(true), "NONE");
      await scene.pass(2 * endedWithinMs);
      cluster.kill(coordinator);
      await scene.pass(endedWithinMs);
      assert(scene.isBlocked());
      cluster.simulation.network.healAll();
      await cluster.start([coordinator]);
      await scene.pass(endedWithinMs);
      assert.deepEqual([await scene.committed(), await scene.reported()], [["slow"], []]);
    }));
}

test("a committing transaction stays while the leader can ask its coordinator, but gets no marker", () =>
  play(async (scene) => {
    const producer = await scene.producer(2);
    await producer.begin();
    await scene.openTransaction(producer, 2, "slow");
    const { network } = scene.cluster.simulation;
    network.blockPort(simulatedHostName(coordinator), simulatedHostName(leader), 9092);
    assert.equal(await producer.end(true), "NONE");
    await scene.pass(2 * endedWithinMs);
    assert(scene.isBlocked());
    network.healAll();
    await scene.pass(endedWithinMs);
    assert.deepEqual([await scene.committed(), await scene.reported()], [["slow"], []]);
  }));

test("a group gets its offset again when the coordinator has lost a transaction with a later one", () =>
  play(async (scene) => {
    const { kafka } = scene;
    const at = (offset: number) => [{ topic: "t", partition: 0, offset }];
    const producer = kafka.producer({ transactionalId: "copy" });
    await producer.transaction((transaction) => transaction.commitOffsets(group, at(3)));
    await scene.pass(1000);
    const lose = scene.mark(coordinator);
    const interrupted = producer.transaction(async (transaction) => {
      await transaction.commitOffsets(group, at(7));
      await lose();
      assert(scene.isBlocked("__consumer_offsets"));
      await scene.pass(endedWithinMs);
      assert(!scene.isBlocked("__consumer_offsets"));
    });
    await assert.rejects(interrupted, { name: "KafkaError" });
    assert.deepEqual(await scene.reported(), ["__consumer_offsets aborted"]);
    const offsets = await kafka.admin().groups.offsets(group.groupId);
    assert.deepEqual(
      offsets.map(({ offset }) => offset),
      [3],
    );
  }));

test("a lost transaction is aborted while its producer has another one in other partitions", () =>
  play(async (scene) => {
    const first = await scene.producer(1);
    await first.begin();
    const lose = scene.mark(coordinator);
    await scene.openTransaction(first, 1, "open");
    await lose();
    await scene.kafka.producer({ transactionalId: "x" }).transaction(async (transaction) => {
      await transaction.send("other", { value: "live" });
      await scene.pass(endedWithinMs);
      assert.deepEqual([scene.isBlocked("t"), scene.isBlocked("other")], [false, true]);
    });
    assert.deepEqual(await scene.reported(), ["t aborted"]);
  }));

test("a committed transaction of version 2 is committed again in a partition that has lost its marker", () =>
  play(async (scene) => {
    const producer = await scene.producer(2);
    await producer.begin();
    await scene.openTransaction(producer, 2, "committed");
    const lose = scene.mark(leader);
    assert.equal(await producer.end(true), "NONE");
    await scene.pass(1000);
    await lose();
    assert(scene.isBlocked());
    await scene.pass(endedWithinMs);
    assert.deepEqual([await scene.committed(), await scene.reported()], [["committed"], ["t committed"]]);
  }));

test("a lost transaction is not committed because a later one with its epoch was", () =>
  play(async (scene) => {
    const send = (topic: string, value: string) =>
      scene.kafka.producer({ transactionalId: "x" }).transaction((transaction) => transaction.send(topic, { value }));
    await (await scene.producer(2)).begin();
    const lose = scene.mark(coordinator);
    const producer = await scene.producer(2);
    await producer.begin();
    await scene.openTransaction(producer, 2, "open");
    await lose();
    await send("other", "same epoch");
    await scene.pass(endedWithinMs);
    assert.deepEqual([await scene.committed(), await scene.reported()], [[], ["t aborted"]]);
  }));

test("a producer can write again after one failure when the coordinator has lost fifty of its epochs", () =>
  play(async (scene) => {
    const create = () => scene.kafka.producer({ transactionalId: "x" });
    const send = (producer: ReturnType<typeof create>, value: string) =>
      producer.transaction((transaction) => transaction.send("t", { value }));
    const before = create();
    await send(before, "before");
    await scene.pass(1000);
    const lose = scene.mark(coordinator);
    for (let count = 0; count < 50; count++) await send(before, "before");
    await scene.pass(1000);
    await lose();
    await assert.rejects(send(create(), "refused"));
    await send(create(), "after");
    await scene.pass(1000);
    assert.deepEqual((await scene.committed()).slice(50), ["before", "after"]);
  }));

test("without verification, a transaction without a coordinator is aborted only after transaction.max.timeout.ms", () =>
  play(
    async (scene) => {
      const producer = await scene.producer(1);
      producer.producer = { producerId: 77, producerEpoch: 0 };
      assert.equal(await producer.write("unverified"), "NONE");
      await scene.pass(110_000);
      assert(scene.isBlocked());
      await scene.pass(endedWithinMs);
      assert.deepEqual(await scene.reported(), ["t aborted"]);
    },
    { "transaction.partition.verification.enable": "false", "transaction.max.timeout.ms": "120000" },
  ));
