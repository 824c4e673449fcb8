/** Workers delete only the jobs that all other groups, and a mirror, have read. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka } from "@samsa/client";
import { readQueueState } from "@samsa/client/internals";
import { hideApis } from "@samsa/client/missing-apis";
import { builtInConnectors } from "@samsa/connect";
import { silentLogger, sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { OutsideSystem } from "../connect/outside-system.ts";
import { SimulatedWorker } from "../connect/simulated-worker.ts";

const settings = {
  "offsets.topic.num.partitions": "3",
  "transaction.state.log.num.partitions": "1",
  "share.coordinator.state.topic.num.partitions": "1",
  "group.initial.rebalance.delay.ms": "0",
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "allow.everyone.if.no.acl.found": "true",
};
/** Two turns of a worker's deletions. */
const deletionMs = 11_000;
const dayMs = 86_400_000;

class Scene {
  readonly simulation = createSimulation({ seed: 1 });
  readonly world = this.simulation.world("client");
  readonly warnings: string[] = [];
  readonly cluster: SimulatedCluster;
  readonly kafka: Kafka;

  constructor() {
    this.cluster = new SimulatedCluster(this.simulation, { nodes: 1, settings });
    const logger = { ...silentLogger, warn: (message: string) => void this.warnings.push(message) };
    this.kafka = new Kafka({ brokers: this.cluster.bootstrapServers, world: this.world, logger });
  }

  /** Adds a job for each age. */
  async add(...agesMs: number[]): Promise<void> {
    await this.kafka.queue("mails").add("new");
    const jobs = agesMs.map((ageMs) => ({ value: "{}", timestamp: Math.floor(this.world.clock.nowMs() - ageMs) }));
    if (jobs.length > 0) await this.kafka.producer().send("mails", jobs);
  }

  async commit(groupId: string, offset: number, topic = "mails"): Promise<void> {
    const [outcome] = await this.kafka.admin().groups.alterOffsets(groupId, [{ topic, partition: 0, offset }]);
    assert.equal(outcome?.error, undefined);
  }

  /** An ACL for somebody else takes all permissions on the group from this user. */
  async hide(resourceName: string): Promise<void> {
    const acl = {
      resourceType: "GROUP",
      resourceName,
      patternType: "LITERAL",
      principal: "User:other",
      host: "*",
    } as const;
    await this.kafka.admin().acls.create([{ ...acl, operation: "ALL", permissionType: "ALLOW" }]);
    await sleep(this.world.clock, 100);
  }

  async startAfterDeletion(topic = "mails", pauseMs = deletionMs): Promise<number | undefined> {
    await sleep(this.world.clock, pauseMs);
    return (await this.kafka.admin().records.offsets([{ topic, partition: 0 }], "earliest"))[0]?.offset;
  }
}

function play(work: (scene: Scene) => Promise<void>): Promise<void> {
  const scene = new Scene();
  return scene.simulation.settle(
    scene.cluster.start().then(() => work(scene)),
    { eventsMax: 300_000 },
  );
}

const hideOwnApi = (t: TestContext): void => hideApis(t, /^FIND_SLOWEST_GROUPS$/, { keepsFeatures: true });

for (const brokers of ["Samsa's brokers", "other brokers"])
  test(`finished and moved jobs stay until each consumer group and share group has read them, with ${brokers}`, (t) =>
    play(async (scene) => {
      if (brokers === "other brokers") hideOwnApi(t);
      const mails = scene.kafka.queue("mails");
      const { groups, shareGroups } = scene.kafka.admin();
      await scene.add(0, 0, 0, 0);
      await mails.add("later", { delayMs: 100 });
      await scene.commit("audit", 2);
      await scene.commit("archive", 0, "mails.delayed");
      await shareGroups.alterOffsets("search", [{ topic: "mails", partition: 0, offset: 4 }]);
      void mails.work(() => {});
      assert.equal(await scene.startAfterDeletion(), 2);
      assert.equal(await scene.startAfterDeletion("mails.delayed", 0), 0);
      assert.deepEqual(await mails.counts(), { pending: 0, delayed: 0, dead: 0 });
      await groups.delete(["audit", "archive"]);
      assert.equal(await scene.startAfterDeletion(), 4);
      assert.equal(await scene.startAfterDeletion("mails.delayed", 0), 1);
      const search = scene.kafka.shareConsumer({ group: "search", topics: "mails" });
      void search.run(() => {});
      assert.equal(await scene.startAfterDeletion("mails", 2 * deletionMs), 6);
      assert.deepEqual(scene.warnings, []);
    }));

test("a group that the worker may not describe keeps its jobs, and the queue's state reports it without its name", () =>
  play(async (scene) => {
    await scene.add(dayMs, dayMs);
    await scene.commit("audit", 1);
    void scene.kafka.queue("mails").work(() => {});
    assert.equal(await scene.startAfterDeletion(), 1);
    assert.match((await readQueueState(scene.kafka, "mails")).keptJobs ?? "", /for the group audit, which is more/);
    await scene.hide("audit");
    assert.equal(await scene.startAfterDeletion(), 1);
    assert.match(
      (await readQueueState(scene.kafka, "mails")).keptJobs ?? "",
      /a group that this user may not describe/,
    );
  }));

test("no job is deleted while the coordinator of a group is down", () =>
  play(async (scene) => {
    const { kafka, cluster } = scene;
    await scene.add();
    await scene.commit("audit", 0);
    let runs = 0;
    void kafka.queue("mails").work(() => runs++);
    await sleep(scene.world.clock, 1000);
    await cluster.join(2);
    // This partition has that group, but not the workers' group.
    await kafka.admin().partitions.reassign([{ topic: "__consumer_offsets", partition: 1, replicas: [2] }]);
    await sleep(scene.world.clock, 2000);
    cluster.kill(2);
    assert.deepEqual([await scene.startAfterDeletion("mails", 50_000), runs], [0, 1]);
  }));

test("other brokers keep finished jobs for a week if they hide a group from the worker", (t) =>
  play(async (scene) => {
    hideOwnApi(t);
    await scene.add(8 * dayMs, 6 * dayMs);
    await scene.kafka.admin().records.delete([{ topic: "mails", partition: 0, offset: 1 }]);
    await scene.commit("audit", 1);
    await scene.hide("audit");
    void scene.kafka.queue("mails").work(() => {});
    assert.equal(await scene.startAfterDeletion(), 2);
    assert.equal(scene.warnings.filter((text) => /mails stay for a week/.test(text)).length, 1);
  }));

test("a mirror that was stopped while jobs finished copies all of them, and then lets the workers delete them", () =>
  play(async (scene) => {
    const { simulation, kafka } = scene;
    const target = new SimulatedCluster(simulation, { nodes: { 11: ["broker", "controller"] }, settings });
    await target.start();
    const brokers = target.bootstrapServers;
    const options = { sessionTimeoutMs: 10_000, system: new OutsideSystem(), plugins: builtInConnectors("1") };
    const worker = await new SimulatedWorker(simulation, {
      ...options,
      host: "mirror",
      brokers,
      replicationFactor: 1,
    }).start();
    await scene.add();
    const source = scene.cluster.bootstrapServers.join();
    await worker.configure("moved", { "connector.class": "mirror", "source.cluster.bootstrap.servers": source });
    await sleep(scene.world.clock, deletionMs);
    await worker.setTarget("moved", "STOPPED");
    await sleep(scene.world.clock, 1000);
    await scene.add(0, 0);
    void kafka.queue("mails").work(() => {});
    assert.equal(await scene.startAfterDeletion(), 1);
    await worker.setTarget("moved", "STARTED");
    assert.equal(await scene.startAfterDeletion("mails", 2 * deletionMs), 4);
    const copies = new Kafka({ brokers, world: scene.world }).consumer({
      topics: "mails",
      from: "earliest",
      until: "end",
    });
    const values: string[] = [];
    for await (const { value } of copies) values.push(String(value));
    assert.deepEqual(values, ['"new"', '"new"', "{}", "{}"]);
  }));
