/**
 * Links between brokers fail while the controller gets their heartbeats. A producer writes to three partitions all the
 * time, and each test ends by reading every acknowledged record once and in order.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka, KafkaError, silentLogger, text } from "@samsa/client";
import { type BrokerConnection, describeServersRequest } from "@samsa/client/connections";
import { Deadline } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { checkHealth, readClusterState } from "@samsa/health";

const seeds = seedsOf(1);
const brokerPort = 9092;
const brokerIds = [1, 2, 3];
const separateController = { 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] } as const;
const assignments = [
  [1, 2, 3],
  [2, 3, 1],
  [3, 1, 2],
];

interface StageOptions {
  readonly seed?: number;
  readonly nodes?: 3 | typeof separateController;
  readonly hasBalancer?: boolean;
  readonly acks?: -1 | 1;
  readonly valueBytes?: number;
}

class Stage {
  readonly simulation: Simulation;
  readonly cluster: SimulatedCluster;
  readonly kafka: Kafka;
  /** The longest time that a record has waited for its acknowledgement. */
  pauseMs = 0;
  #isWriting = true;

  constructor({ seed = 1, nodes = 3 }: StageOptions) {
    this.simulation = createSimulation({ seed });
    this.cluster = new SimulatedCluster(this.simulation, { nodes });
    const world = this.simulation.world("client");
    this.kafka = new Kafka({ brokers: this.cluster.bootstrapServers, world, logger: silentLogger });
  }

  async run(options: StageOptions, work: (stage: Stage) => Promise<void>): Promise<void> {
    const { hasBalancer = true } = options;
    await this.cluster.start();
    const admin = this.kafka.admin();
    await admin.configs.alter([{ type: "broker", name: "", set: { "samsa.balancer.enable": String(hasBalancer) } }]);
    await admin.topics.create([
      { name: "t", assignments, configs: { "min.insync.replicas": "2" } },
      { name: "strict", assignments, configs: { "min.insync.replicas": "3" } },
    ]);
    this.simulation.network.conditions.latencyUs = { min: 14_000, max: 16_000 };
    const writing = Promise.all(assignments.map((_, partition) => this.#write(partition, options)));
    await this.wait(2 + this.simulation.world("client").random.integer(1000) / 1000);
    await work(this);
    this.simulation.network.healAll();
    this.#isWriting = false;
    const written = await writing;
    await this.until(() => this.cluster.isWhole, 100);
    await this.wait(1);
    const read = assignments.map((): string[] => []);
    for await (const record of this.kafka.consumer({ topics: "t", from: "earliest", until: "end", key: text }))
      read[record.partition]?.push(record.key ?? "");
    assert.deepEqual(read, written);
  }

  async #write(partition: number, { acks = -1, valueBytes = 1 }: StageOptions): Promise<string[]> {
    const producer = this.kafka.producer({ acks, compression: "none" });
    const keys: string[] = [];
    while (this.#isWriting) {
      const startMs = this.simulation.nowMs;
      const key = String(keys.length);
      await producer.send("t", { partition, key, value: Buffer.alloc(valueBytes) });
      keys.push(key);
      this.pauseMs = Math.max(this.pauseMs, this.simulation.nowMs - startMs);
      await this.wait(0.3);
    }
    return keys;
  }

  wait(seconds: number): Promise<void> {
    return sleep(this.simulation.world("client").clock, seconds * 1000);
  }

  async until(condition: () => boolean, seconds: number): Promise<void> {
    for (const endMs = this.simulation.nowMs + seconds * 1000; !condition(); await this.wait(0.1))
      assert(this.simulation.nowMs < endMs, `${condition} within ${seconds} s`);
  }

  /** The other brokers cannot connect to this one. */
  blockInbound(id: number, from = brokerIds): void {
    for (const other of from.filter((each) => each !== id))
      this.simulation.network.blockPort(simulatedHostName(other), simulatedHostName(id), brokerPort);
  }

  /** Each partition's leader and in-sync replicas, such as "1:123 2:123 3:123". */
  state(topic = "t"): string {
    const partitions = this.cluster.inspect(this.cluster.ids.at(-1) ?? 0)?.image.topics.topic(topic)?.partitions;
    return Array.from(partitions?.values() ?? [], ({ leader, isr }) => `${leader}:${isr.toSorted().join("")}`).join(
      " ",
    );
  }

  async linkFindings(): Promise<string[]> {
    const findings = checkHealth(await readClusterState(this.kafka));
    return findings.filter(({ code }) => code === "link-failed").map(({ cause, advice }) => `${cause} ${advice}`);
  }
}

function play(options: StageOptions, work: (stage: Stage) => Promise<void>): Promise<void> {
  const stage = new Stage(options);
  return stage.simulation.settle(stage.run(options, work), { eventsMax: 3_000_000 });
}

const unchanged = "1:123 2:123 3:123";

for (const seed of seeds) {
  test(`a leader that its followers cannot reach steps aside within 6 s, and returns a minute after the repair (seed ${seed})`, () =>
    play({ seed }, async (stage) => {
      stage.blockInbound(1);
      await stage.wait(10);
      assert.deepEqual([stage.state(), stage.state("strict")], ["2:23 2:123 3:123", unchanged]);
      assert(stage.pauseMs < 6000, `${stage.pauseMs} ms`);
      assert.match(
        (await stage.linkFindings()).join("\n"),
        /^Node 1 runs.* from nodes 2, 3 .* to node-1:9092\.[^\n]*$/,
      );
      await stage.wait(65);
      stage.simulation.network.healAll();
      await stage.wait(55);
      assert.deepEqual([stage.state(), await stage.linkFindings()], ["2:23 2:123 3:123", []]);
      await stage.until(() => stage.state() === "2:123 2:123 3:123", 15);
    }));

  for (const direction of ["from", "to"]) {
    test(`a broker leaves all in-sync sets within 6 s if the packets ${direction} the other brokers are lost (seed ${seed})`, () =>
      play({ seed, nodes: separateController }, async (stage) => {
        for (const other of ["node-2", "node-3"]) {
          const [from, to] = direction === "from" ? [other, "node-1"] : ["node-1", other];
          stage.simulation.network.partition(from, to, { oneWay: true });
        }
        await stage.wait(10);
        assert.equal(stage.state(), "2:23 2:23 3:23");
        assert(stage.pauseMs < 6000, `${stage.pauseMs} ms`);
      }));
  }

  test(`no record is lost or doubled while random links between brokers fail (seed ${seed})`, () =>
    play({ seed }, async (stage) => {
      const { random } = stage.simulation.world("director");
      for (let round = 0; round < 5; round++) {
        for (const id of brokerIds)
          stage.blockInbound(id, random.integer(2) === 0 ? brokerIds : [1 + random.integer(3)]);
        await stage.wait(1 + random.integer(12));
        stage.simulation.network.healAll();
        await stage.wait(random.integer(8));
      }
    }));

  test(`no leader is replaced after a short isolation or forgotten connections (seed ${seed})`, () =>
    play({ seed, nodes: separateController }, async (stage) => {
      for (const seconds of [2, 3, 4, 5]) {
        stage.simulation.network.isolate("node-1");
        await stage.wait(seconds);
        stage.simulation.network.healAll();
        await stage.wait(7);
      }
      for (const id of brokerIds) stage.simulation.network.forgetConnections("node-1", simulatedHostName(id));
      await stage.wait(12);
      assert.equal(stage.state(), unchanged);
    }));

  for (const failure of ["kill", "losePower"] as const) {
    test(`a leader stays if all its followers die (${failure}, seed ${seed})`, () =>
      play({ seed, nodes: separateController }, async (stage) => {
        for (const id of [2, 3]) stage.cluster[failure](id);
        await stage.until(() => stage.state() === "1:1 1:1 1:1", 15);
        await stage.cluster.start();
      }));
  }

  test(`no leader is replaced while full load makes each fetch take seconds (seed ${seed})`, () =>
    play({ seed, valueBytes: 900_000 }, async (stage) => {
      stage.simulation.network.conditions.windowBytes = 8192;
      await stage.wait(25);
      assert(stage.pauseMs > 6000, `${stage.pauseMs} ms`);
      assert.deepEqual([stage.state(), await stage.linkFindings()], [unchanged, []]);
      stage.simulation.network.conditions.windowBytes = 1_000_000;
    }));
}

test("a leader that only one follower cannot reach stays, and health names that link", () =>
  play({}, async (stage) => {
    stage.blockInbound(1, [3]);
    await stage.wait(10);
    assert.equal(stage.state(), unchanged);
    assert.match(
      (await stage.linkFindings()).join("\n"),
      /^Node 1 runs, but connections to it from node 3 have failed/,
    );
  }));

for (const [condition, options] of [
  ["the balancer is off", { hasBalancer: false }],
  ["it has acknowledged records with acks=1 that its followers lack", { acks: 1 }],
] as const) {
  test(`a cut-off leader stays if ${condition}`, () =>
    play(options, async (stage) => {
      stage.blockInbound(1);
      await stage.wait(10);
      assert.equal(stage.state(), unchanged);
    }));
}

test("a replica that has stepped aside returns when another one fails", () =>
  play({}, async (stage) => {
    stage.blockInbound(1);
    await stage.until(() => stage.state().startsWith("2:23"), 10);
    stage.cluster.kill(2);
    await stage.until(() => stage.state() === "3:13 3:13 3:13", 15);
    await stage.cluster.start();
  }));

test("brokers without Samsa's own APIs replace no leader and report no link after forgotten connections", (t) =>
  play({ nodes: separateController }, async (stage) => {
    const { cluster } = stage.kafka;
    const connection = await cluster.connection("any", new Deadline(cluster.world.clock, 1000));
    const prototype: BrokerConnection = Object.getPrototypeOf(connection);
    const { offers, versionOf } = prototype;
    type Api = Parameters<BrokerConnection["offers"]>[0];
    t.mock.method(prototype, "offers", function (this: BrokerConnection, api: Api) {
      return api.request.apiKey !== describeServersRequest.apiKey && offers.call(this, api);
    });
    t.mock.method(prototype, "versionOf", function (this: BrokerConnection, api: Api) {
      if (!this.offers(api)) throw new KafkaError("UNSUPPORTED_VERSION", "the broker does not offer this API");
      return versionOf.call(this, api);
    });
    for (const id of brokerIds) stage.simulation.network.forgetConnections("node-1", simulatedHostName(id));
    await stage.wait(12);
    t.mock.restoreAll();
    assert.deepEqual([stage.state(), await stage.linkFindings()], [unchanged, []]);
  }));

test("a healthy cluster opens no connection to probe its links", () =>
  play({}, async (stage) => {
    stage.simulation.startCounting();
    await stage.wait(10);
    assert.equal(stage.simulation.costs().connectionsOpened, 0);
  }));
