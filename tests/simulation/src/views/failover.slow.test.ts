/** Three nodes and two SQL servers with the default timeouts. The pauses of a view are measured in simulated time. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka, text } from "@samsa/client";
import { silentLogger, sleep } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { SqlServers } from "./sql-servers.ts";
import { ReplicatingCluster } from "./writing-servers.ts";

const settings = {
  "min.insync.replicas": "2",
  "offsets.topic.replication.factor": "3",
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.replication.factor": "3",
  "transaction.state.log.num.partitions": "1",
};
const hosts = ["one", "two"];
const statements = `SET 'samsa.sql.dialect' = 'postgresql';
  CREATE TABLE t (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', CLEANUP_POLICY = 'delete', STORED = false);
  CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS total FROM t;`;

class Scene {
  readonly simulation: Simulation;
  readonly cluster: SimulatedCluster;
  readonly servers: SqlServers;
  readonly kafka: Kafka;
  /** The view's sum, as its topic has it. */
  total = 0;
  #sent = 0;
  #isWriting = true;

  constructor(seed: number, changes: Readonly<Record<string, string>>) {
    const simulation = createSimulation({ seed });
    this.simulation = simulation;
    this.cluster = new ReplicatingCluster(simulation, { nodes: 3, settings: { ...settings, ...changes } });
    const node = { address: { host: "unused", port: 0 } };
    this.servers = new SqlServers({ simulation, until: this.until, node }, "memory");
    const world = simulation.world("client");
    this.kafka = new Kafka({ brokers: this.cluster.bootstrapServers, world, logger: silentLogger });
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.simulation.world("director").clock, ms);
  }

  readonly until = async (what: string, holds: () => boolean, withinMs = 30_000): Promise<void> => {
    for (const endMs = this.simulation.nowMs + withinMs; !holds(); await this.sleep(10))
      assert(this.simulation.nowMs < endMs, `${what}, within ${withinMs} ms`);
  };

  startServer(host: string): Promise<void> {
    return this.servers.start(host, { brokers: this.cluster.bootstrapServers });
  }

  async start(): Promise<void> {
    await this.cluster.start();
    await this.kafka.admin().topics.create([{ name: "t", partitions: 3 }]);
    for (const host of hosts) await this.startServer(host);
    await this.servers.execute("one", statements);
    void this.kafka.consumer({ topics: "total", from: "earliest", value: text }).run(({ value }) => {
      this.total = Number(/\d+/.exec(value)?.[0] ?? 0);
    });
    void this.#write();
    await this.untilCurrent(30_000);
    // By then the members have their usual heartbeats.
    await this.sleep(3000 + this.simulation.world("director").random.integer(2500));
  }

  async #write(): Promise<void> {
    for (const producer = this.kafka.producer(); this.#isWriting; await this.sleep(400))
      void producer.send("t", { key: `${this.#sent++}`, value: '{"n":1}' });
  }

  /** Returns how long it took until the view had all records that were sent before, and the next one. */
  async untilCurrent(withinMs: number): Promise<number> {
    const [startedMs, sent] = [this.simulation.nowMs, this.#sent];
    await this.until("the view continues", () => this.total > sent, withinMs);
    return Math.round(this.simulation.nowMs - startedMs);
  }

  queryOn(host: string) {
    return [...this.servers.on(host).runningQueries.values()].find(({ target }) => target.topic === "total");
  }

  get owner(): string {
    return hosts.find((host) => this.queryOn(host)?.view?.task !== undefined) ?? assert.fail("no owner");
  }

  /** Resolves at a moment at which the owner's transaction is open. */
  async untilInTransaction(): Promise<void> {
    const open = () => this.kafka.admin().transactions.list({ states: ["Ongoing"] });
    for (const { owner } = this; ; await this.sleep(1)) {
      this.simulation.freeze(owner);
      await this.sleep(5);
      if ((await open()).length > 0) return;
      this.simulation.thaw(owner);
    }
  }

  async finish(): Promise<void> {
    this.#isWriting = false;
    await this.until("the view has each record", () => this.total >= this.#sent);
    await this.sleep(1000);
    assert.equal(this.total, this.#sent);
  }
}

async function play(seed: number, playing: (scene: Scene) => Promise<void>, changes = {}): Promise<void> {
  const scene = new Scene(seed, changes);
  const whole = scene.start().then(() => playing(scene));
  await scene.simulation.settle(
    whole.then(() => scene.finish()),
    { eventsMax: 20_000_000 },
  );
}

for (const seed of seedsOf([1])) {
  test(`seed ${seed}: a view continues within 5 s after a frozen broker is fenced`, (t) =>
    play(seed, async (scene) => {
      const { cluster, simulation } = scene;
      for (const id of cluster.ids) {
        const others = cluster.ids.filter((other) => other !== id);
        simulation.freeze(simulatedHostName(id));
        const isFenced = (other: number) => cluster.inspect(other)?.image.cluster.broker(id)?.fenced === true;
        await scene.until("the broker is fenced", () => others.some(isFenced));
        t.diagnostic(`node ${id}: ${await scene.untilCurrent(5000)} ms`);
        simulation.thaw(simulatedHostName(id));
        await scene.until("all replicas are in sync", () => !others.some(isFenced) && cluster.isWhole, 60_000);
      }
    }));

  test(`seed ${seed}: a frozen or killed SQL server stops its view for 15 s at most, and a planned stop for 2 s`, (t) =>
    play(seed, async (scene) => {
      const { servers, simulation } = scene;
      const frozen = scene.owner;
      await scene.untilInTransaction();
      t.diagnostic(`frozen: ${await scene.untilCurrent(15_000)} ms`);
      simulation.thaw(frozen);
      await scene.sleep(3000);
      const killed = scene.owner;
      await scene.untilInTransaction();
      servers.kill(killed);
      t.diagnostic(`killed: ${await scene.untilCurrent(15_000)} ms`);
      await scene.startServer(killed);
      await scene.sleep(12_000);
      void servers.stop(scene.owner);
      t.diagnostic(`stopped: ${await scene.untilCurrent(2000)} ms`);
    }));
}

test("a SQL server whose event loop is blocked for 7 s keeps its view", () =>
  play(1, async (scene) => {
    const { owner } = scene;
    const task = scene.queryOn(owner)?.view?.task;
    await scene.untilInTransaction();
    await scene.sleep(7000);
    scene.simulation.thaw(owner);
    await scene.untilCurrent(2000);
    assert(scene.queryOn(owner)?.view?.task === task, "the task was not restarted");
  }));

test("a session timeout that the operator has set applies to views, and a standby has a copy of their state", () =>
  play(
    1,
    async (scene) => {
      const { owner } = scene;
      const standby = scene.queryOn(hosts.find((host) => host !== owner) as string);
      await scene.until("the state is copied", () => (standby?.application?.standbys[0]?.copied ?? 0) > 0);
      await scene.untilInTransaction();
      await scene.sleep(13_000);
      assert(standby?.view?.task === undefined, "the view has not moved yet");
      await scene.untilCurrent(10_000);
    },
    { "group.streams.session.timeout.ms": "20000", "group.streams.num.standby.replicas": "1" },
  ));
