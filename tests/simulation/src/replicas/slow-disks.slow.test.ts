/** Three nodes under load, of which some get a slow disk. Each test ends by reading all acknowledged records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka, text } from "@samsa/client";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";

interface Stage {
  readonly cluster: SimulatedCluster;
  /** The active controller comes first. */
  readonly ids: readonly [number, number, number];
  controllerEpoch(): Promise<number>;
  setLatency(id: number, latencyMs: number): void;
  /** Writes to all partitions each second. Resolves with the duration of the last write. */
  load(seconds: number): Promise<number>;
  /** The nodes that are in sync for any partition, by default according to the last node. */
  inSync(topic?: string, observer?: number): Set<number>;
}

function withCluster(work: (stage: Stage) => Promise<void>, { hasBalancer = true, replicas = 3 } = {}): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const cluster = new SimulatedCluster(simulation, { nodes: 3, settings: { "samsa.disk.reserve.bytes": "0" } });
  const world = simulation.world("client");
  const { clock } = world;
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
  const producer = kafka.producer();
  const unread = new Set<string>();
  const load = async (seconds: number): Promise<number> => {
    let tookMs = 0;
    for (const endMs = clock.monotonicMs() + seconds * 1000; clock.monotonicMs() < endMs; await sleep(clock, 1000)) {
      const startMs = clock.monotonicMs();
      const records = [0, 1, 2].map((partition) => ({ partition, value: `${partition} ${startMs}` }));
      await Promise.all(records.map((record) => producer.send("t", record)));
      for (const { value } of records) unread.add(value);
      tookMs = clock.monotonicMs() - startMs;
    }
    return tookMs;
  };
  const setLatency = (id: number, latencyMs: number): void => {
    simulation.files(simulatedHostName(id)).conditions.latencyUs = { min: latencyMs * 1000, max: latencyMs * 1000 };
  };
  const run = async (): Promise<void> => {
    await cluster.start();
    const admin = kafka.admin();
    await admin.configs.alter([{ type: "broker", name: "", set: { "samsa.balancer.enable": String(hasBalancer) } }]);
    await admin.topics.create([
      { name: "t", partitions: 3, replicationFactor: replicas, configs: { "min.insync.replicas": `${replicas - 1}` } },
      { name: "strict", partitions: 1, replicationFactor: 3, configs: { "min.insync.replicas": "3" } },
    ]);
    await load(2);
    const { leaderId } = await admin.cluster.quorum();
    const ids = [leaderId, (leaderId % 3) + 1, ((leaderId + 1) % 3) + 1] as const;
    const inSync = (topic = "t", observer = ids[2]): Set<number> => {
      const partitions = cluster.inspect(observer)?.image.topics.topic(topic)?.partitions.values() ?? [];
      return new Set([...partitions].flatMap(({ isr }) => isr));
    };
    const controllerEpoch = async (): Promise<number> => (await admin.cluster.quorum()).leaderEpoch;
    await work({ cluster, ids, controllerEpoch, setLatency, load, inSync });
    for await (const { value } of kafka.consumer({ topics: "t", from: "earliest", until: "end", value: text }))
      unread.delete(value ?? "");
    assert.deepEqual(unread, new Set());
  };
  return simulation.settle(run(), { eventsMax: 2_000_000 });
}

for (const [at, role] of [
  [0, "the active controller"],
  [1, "another node"],
] as const) {
  test(`${role} steps aside with a slow disk where min.insync.replicas allows it, and returns when it is fast`, () =>
    withCluster(async ({ ids, setLatency, load, inSync }) => {
      setLatency(ids[at], 400);
      assert((await load(15)) >= 400);
      assert.equal(inSync().size, 3);
      assert((await load(25)) < 100);
      assert.deepEqual([inSync(), inSync("strict")], [new Set(ids.toSpliced(at, 1)), new Set(ids)]);
      setLatency(ids[at], 1);
      await load(45);
      assert.equal(inSync().size, 2);
      await load(30);
      assert.equal(inSync().size, 3);
    }));

  test(`${role} is fenced while its disk hangs, also without the balancer`, () =>
    withCluster(
      async ({ cluster, ids, setLatency, load, inSync }) => {
        setLatency(ids[at], 80_000);
        assert((await load(60)) < 100);
        assert.equal(cluster.inspect(ids[2])?.image.cluster.broker(ids[at])?.fenced, true);
        setLatency(ids[at], 1);
        await load(60);
        assert.equal(inSync().size, 3);
      },
      { hasBalancer: false },
    ));
}

test("a node that has stepped aside returns when another replica fails", () =>
  withCluster(async ({ cluster, ids, setLatency, load, inSync }) => {
    setLatency(ids[1], 250);
    await load(40);
    assert(!inSync().has(ids[1]));
    cluster.kill(ids[2]);
    await load(30);
    assert.deepEqual(inSync("t", ids[0]), new Set(ids.slice(0, 2)));
  }));

test("a slow replica of two stays in sync, so a power failure of the other loses no record", () =>
  withCluster(
    async ({ cluster, ids, setLatency, load }) => {
      setLatency(ids[1], 250);
      await load(40);
      setLatency(ids[1], 1);
      cluster.losePower(ids[2]);
      await cluster.start([ids[2]]);
      await load(5);
    },
    { replicas: 2 },
  ));

test("an active controller with a slow disk keeps leading while another voter is down", () =>
  withCluster(async ({ cluster, ids, setLatency, load, controllerEpoch }) => {
    await cluster.stop(ids[1]);
    const before = await controllerEpoch();
    setLatency(ids[0], 400);
    await load(45);
    assert.equal(await controllerEpoch(), before);
  }));

test("a node that restarts while it is aside returns", () =>
  withCluster(async ({ cluster, ids, setLatency, load, inSync }) => {
    setLatency(ids[1], 400);
    await load(40);
    cluster.kill(ids[1]);
    setLatency(ids[1], 1);
    await cluster.start([ids[1]]);
    await load(10);
    assert.equal(inSync().size, 3);
  }));

for (const [condition, slowCount, hasBalancer] of [
  ["two disks are slow", 2, true],
  ["the balancer is off", 1, false],
] as const) {
  test(`no node steps aside if ${condition}`, () =>
    withCluster(
      async ({ ids, setLatency, load, inSync }) => {
        for (const id of ids.slice(0, slowCount)) setLatency(id, 400);
        for (let round = 0; round < 30; round++) {
          await load(1);
          assert.equal(inSync().size, 3);
        }
      },
      { hasBalancer },
    ));
}
