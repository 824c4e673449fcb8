/** Whom an election awaits after a power failure, if another replica was down before it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { type Logger, silentLogger, sleep } from "@samsa/env";
import { minInSyncAutoKey } from "@samsa/metadata/configuration";
import { noLeader } from "@samsa/metadata/image";
import { TestCluster } from "../node/test-cluster.ts";

const controllerId = 9;

/** Has the topic `t` with one partition, and the default settings of a cluster that Samsa sets up. */
class Cluster extends TestCluster {
  readonly warnings: string[] = [];
  readonly #kafka = new Kafka({ brokers: this.bootstrapServers, world: this.simulation.world("client") });

  static run(replicas: number[], work: (cluster: Cluster) => Promise<void>): Promise<void> {
    const brokers = Object.fromEntries(replicas.map((id) => [id, ["broker"] as const]));
    const cluster = new Cluster({ ...brokers, [controllerId]: ["controller"] });
    const logger: Logger = { ...silentLogger, warn: (line) => void cluster.warnings.push(line), child: () => logger };
    return cluster.settle(async () => {
      await cluster.startIn((world) => ({ ...world, logger }), controllerId);
      await cluster.start();
      const admin = cluster.#kafka.admin();
      await admin.configs.alter([{ type: "broker", name: "", set: { [minInSyncAutoKey]: "true" } }]);
      await admin.topics.create([{ name: "t", assignments: [replicas] }]);
      await cluster.send();
      await work(cluster);
      await cluster.#kafka.close();
      await cluster.stopAll();
    });
  }

  /** Returns the offset. */
  async send(): Promise<number> {
    return (await this.#kafka.producer().send("t", { value: "a" })).offset;
  }

  pause(): Promise<void> {
    return sleep(this.simulation.world("client").clock, 30_000);
  }

  async cutPower(unsynced: "lost" | "kept", ...ids: number[]): Promise<void> {
    for (const id of ids) this.losePower(id, { unsynced });
    await this.pause();
  }

  /** Returns the leader some sessions after the start. */
  async leaderAfterStart(...ids: number[]): Promise<number | undefined> {
    await this.start(ids);
    await this.pause();
    return this.imageOf(ids[0] ?? assert.fail())
      .topics.topic("t")
      ?.partitions.get(0)?.leader;
  }
}

test("the only in-sync replica leads again after its power failure, also after a second one", () =>
  Cluster.run([1, 2], async (cluster) => {
    await cluster.stop(2);
    for (const offset of [1, 2]) {
      assert.equal(await cluster.send(), offset);
      await cluster.pause();
      await cluster.cutPower("lost", 1);
      assert.equal(await cluster.leaderAfterStart(1), 1);
    }
    assert.equal(await cluster.send(), 3);
  }));

test("two replicas that lose power do not wait for the third, which was down before", () =>
  Cluster.run([1, 2, 3], async (cluster) => {
    await cluster.cutPower("kept", 3);
    await cluster.send();
    await cluster.cutPower("kept", 1, 2);
    assert.notEqual(await cluster.leaderAfterStart(1, 2), noLeader);
  }));

test("the last leader does not wait for an eligible replica whose records it has", () =>
  Cluster.run([1, 2, 3], async (cluster) => {
    for (const id of [3, 2]) await cluster.stop(id);
    await cluster.pause();
    await cluster.cutPower("kept", 1);
    assert.equal(await cluster.leaderAfterStart(1), 1);
  }));

test("a leader that has lost records of the departed replica waits for it, and the log has the way out once", () =>
  Cluster.run([1, 2], async (cluster) => {
    await cluster.stop(2);
    await cluster.pause();
    for (let failures = 0; failures < 2; failures++) {
      await cluster.cutPower("lost", 1);
      assert.equal(await cluster.leaderAfterStart(1), noLeader);
      const hints = cluster.warnings.splice(0).filter((line) => line.endsWith("unclean --all-topic-partitions"));
      assert.equal(hints.length, 1);
    }
    assert.equal(await cluster.leaderAfterStart(2), 2);
    assert.equal(await cluster.send(), 1);
  }));

test("a replica that has returned is awaited again", () =>
  Cluster.run([1, 2], async (cluster) => {
    await cluster.stop(2);
    await cluster.send();
    await cluster.leaderAfterStart(2);
    await cluster.send();
    cluster.losePower(2, { unsynced: "kept" });
    await sleep(cluster.simulation.world("client").clock, 3000);
    await cluster.cutPower("lost", 1);
    assert.equal(await cluster.leaderAfterStart(1), noLeader);
    assert.equal(await cluster.leaderAfterStart(2), 2);
    assert.equal(await cluster.send(), 3);
  }));
