/** A replica returns with records that its leader lacks. Brokers 1 and 2 have the partition, and 1 leads first. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka } from "@samsa/client";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { checkHealth, type HealthFinding, readClusterState } from "@samsa/health";
import { readRecords, recordBatch } from "@samsa/protocol/records";

const eventsMax = 2_000_000;
const partition = { topic: "t", partition: 0 };

class Scene {
  readonly cluster: SimulatedCluster;
  readonly kafka: Kafka;

  constructor(settings: Readonly<Record<string, string>>) {
    const nodes = { 1: ["broker"], 2: ["broker"], 3: ["controller"] } as const;
    this.cluster = new SimulatedCluster(createSimulation({ seed: 1 }), { nodes, settings });
    this.kafka = new Kafka({ brokers: this.cluster.bootstrapServers, world: this.cluster.simulation.world("client") });
  }

  get disk() {
    return this.cluster.simulation.files(simulatedHostName(1));
  }

  pass(ms: number): Promise<void> {
    return sleep(this.cluster.simulation.world("client").clock, ms);
  }

  async send(...values: readonly string[]): Promise<void> {
    const producer = this.kafka.producer();
    for (const value of values) await producer.send("t", { value });
  }

  /** Broker 1 alone acknowledges three records, and loses power before it has checkpointed its high watermark. */
  async electShorterLog(): Promise<void> {
    await this.cluster.stop(2);
    const checkpoint = () => String(this.disk.content("/data/replication-offset-checkpoint"));
    while (!checkpoint().includes("t 0 1\n")) await this.pass(100);
    await this.send("b", "c", "d");
    this.cluster.losePower(1, { unsynced: "kept" });
    assert.match(checkpoint(), /t 0 1\n/);
    await this.cluster.start([2]);
    await this.pass(12_000);
    await this.kafka.admin().partitions.electLeaders([partition], { election: "unclean" });
    await this.send("new");
  }

  async bringBack(): Promise<void> {
    await this.cluster.start([1]);
    while (!this.cluster.isWhole) await this.pass(100);
  }

  async findings(): Promise<HealthFinding[]> {
    return checkHealth(await readClusterState(this.kafka)).filter(({ code }) => code === "records-truncated");
  }

  get files(): string[] {
    return this.disk.list("/data").flatMap((name) => (name.includes(".truncated.") ? `/data/${name}` : []));
  }

  get kept(): string[] {
    const bytes = Buffer.concat(this.files.flatMap((path) => (path.endsWith(".log") && this.disk.content(path)) || []));
    const values: string[] = [];
    for (let at = 0; at < bytes.length; at += recordBatch.sizeInBytes(bytes, at))
      for (const { offset, value } of readRecords(bytes, at, { decompressedBytesMax: 1000 }))
        values.push(`${offset}:${value}`);
    return values;
  }
}

async function play(body: (scene: Scene) => Promise<void>, settings: Record<string, string> = {}): Promise<void> {
  const scene = new Scene(settings);
  const { cluster, kafka } = scene;
  const run = async (): Promise<void> => {
    await cluster.start();
    await kafka.admin().topics.create([{ name: "t", assignments: [[1, 2]], configs: { "min.insync.replicas": "1" } }]);
    await scene.send("a");
    await body(scene);
    await kafka.close();
    await cluster.stopAll();
  };
  await cluster.simulation.settle(run(), { eventsMax });
}

test("a late replica keeps acknowledged records above its checkpointed high watermark, and health reports them until they are deleted", () =>
  play(async (scene) => {
    await scene.electShorterLog();
    await scene.bringBack();
    scene.cluster.losePower(1, { unsynced: "lost" });
    await scene.bringBack();
    assert.deepEqual(scene.kept, ["1:b", "2:c", "3:d"]);
    const [finding, ...others] = await scene.findings();
    assert.match(finding?.cause ?? "", /^Node 1 .*\nt-0: offsets 1 to 3\.$/);
    assert.deepEqual([finding?.severity, finding?.command, others], ["warning", "samsa truncated-records /data", []]);
    for (const path of scene.files) await scene.cluster.simulation.world(simulatedHostName(1)).files.remove(path);
    await scene.pass(5100);
    assert.deepEqual(await scene.findings(), []);
  }));

test("a replica that comes too late after a power failure of all replicas keeps what the elected one has lost", () =>
  play(async (scene) => {
    const { cluster } = scene;
    await scene.send("b");
    cluster.losePower(1, { unsynced: "kept" });
    cluster.losePower(2, { unsynced: "lost" });
    await cluster.start([2]);
    await scene.pass(25_000);
    await scene.kafka.admin().partitions.electLeaders([partition], { election: "unclean" });
    await scene.send("new");
    await scene.bringBack();
    assert.deepEqual(scene.kept, ["0:a", "1:b"]);
  }));

test("a late replica keeps whole batches up to samsa.log.truncated.max.bytes, and reports the rest", () =>
  play(
    async (scene) => {
      await scene.electShorterLog();
      await scene.bringBack();
      assert.deepEqual(scene.kept, ["1:b", "2:c"]);
      assert.match(
        (await scene.findings())[0]?.cause ?? "",
        /offsets 1 to 3, of which those from 3 on could not be kept/,
      );
    },
    { "samsa.log.truncated.max.bytes": "150" },
  ));

test("a late replica that cannot write the copy reports the offsets, and becomes in sync", () =>
  play(async (scene) => {
    await scene.electShorterLog();
    const topicId = scene.cluster.inspect(2)?.image.topics.topic("t")?.id;
    const under = `/data/${"1".padStart(20, "0")}.${topicId}-0-4-0.truncated.log`;
    scene.disk.fail({ operations: ["write"], under, code: "ENOSPC" });
    await scene.bringBack();
    assert.match((await scene.findings())[0]?.cause ?? "", /those from 1 on could not be kept/);
  }));

test("a leader that truncates unreplicated records after an ordinary failover keeps and reports nothing", () =>
  play(async (scene) => {
    const { cluster, kafka } = scene;
    cluster.simulation.network.partition(simulatedHostName(1), simulatedHostName(2));
    await kafka.producer({ acks: 1, idempotent: false }).send("t", { value: "unreplicated" });
    assert.equal(cluster.inspect(1)?.partitions.find(({ topic }) => topic === "t")?.logEndOffset, 2);
    cluster.losePower(1, { unsynced: "kept" });
    await scene.pass(12_000);
    await scene.send("new");
    cluster.simulation.network.healAll();
    await scene.bringBack();
    assert(!String(scene.disk.content(`/data/t-0/${"0".repeat(20)}.log`)).includes("unreplicated"));
    assert.deepEqual([scene.files, await scene.findings()], [[], []]);
  }));
