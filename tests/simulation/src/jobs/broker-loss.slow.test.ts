/** Scheduled jobs in a cluster of three nodes, with the default settings of its clients. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { type Job, Kafka } from "@samsa/client";
import { silentLogger, sleep } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";

const settings = {
  "min.insync.replicas": "2",
  "group.initial.rebalance.delay.ms": "0",
  "offsets.topic.replication.factor": "3",
  "offsets.topic.num.partitions": "1",
  "share.coordinator.state.topic.replication.factor": "3",
  "share.coordinator.state.topic.num.partitions": "1",
};
const groups = ["a", "b", "c"];
const jobsPerGroup = 8;

/** New topics get three replicas, as in a real cluster. */
class ReplicatingCluster extends SimulatedCluster {
  protected override configOf(id: number) {
    const config = super.configOf(id);
    return { ...config, topics: { ...config.topics, defaultReplicationFactorMax: 3 } };
  }
}

for (const seed of seedsOf(1))
  test(`groups keep their order and lose no job when the leader of a topic of the scheduler is killed (seed ${seed})`, async () => {
    const simulation = createSimulation({ seed, logger: () => silentLogger });
    const cluster = new ReplicatingCluster(simulation, { nodes: 3, settings });
    const { clock, random } = simulation.world("director");
    const connect = (host: string): Kafka =>
      new Kafka({ brokers: cluster.bootstrapServers, world: simulation.world(host), logger: silentLogger });
    const until = async (what: string, holds: () => boolean | Promise<boolean>): Promise<void> => {
      for (const endMs = simulation.nowMs + 90_000; !(await holds()); await sleep(clock, 200))
        assert(simulation.nowMs < endMs, what);
    };
    const starts = new Map<string | undefined, number[]>();
    const busy = new Set<string | undefined>();
    let [runs, overlaps] = [0, 0];
    const handler = async ({ value, group }: Job<number>): Promise<number> => {
      if (busy.has(group)) overlaps++;
      busy.add(group);
      starts.getOrInsert(group, []).push(value);
      await sleep(clock, 200 + random.integer(400));
      busy.delete(group);
      runs++;
      return value;
    };
    const play = async (): Promise<void> => {
      await cluster.start();
      await using kafka = connect("web");
      await using workers = new AsyncDisposableStack();
      const queue = kafka.queue<number>("hooks");
      const numbers = Array.from({ length: jobsPerGroup }, (_, number) => number);
      const add = (values: readonly number[]) =>
        Promise.all(values.flatMap((value) => groups.map((group) => queue.add(value, { id: group + value, group }))));
      await add(numbers.slice(0, 6));
      await queue.add(-1, { id: "cancelled", group: "a" });
      assert(await queue.cancel("cancelled"));
      for (const host of ["worker-1", "worker-2"])
        void workers.use(connect(host)).queue<number>("hooks").work(handler, { groupConcurrency: 1 });
      await until("jobs run", () => runs > groups.length);
      const [described] = await kafka
        .admin()
        .topics.describe([seed % 2 === 1 ? "hooks.scheduler" : "hooks.scheduler.ready"]);
      assert(runs < 4 * groups.length, "jobs are left for the time after the kill");
      cluster.kill(Number(described?.partitions?.[0]?.leader));
      await add(numbers.slice(6));
      await until("all jobs have ended", async () => (await queue.counts()).pending === 0);
      assert.equal(overlaps, 0);
      // A job whose lock is lost runs again, before the next one of its group.
      for (const group of groups)
        assert.deepEqual(
          starts.get(group)?.filter((value, at, all) => value !== all[at - 1]),
          numbers,
        );
      assert.equal((await queue.get("c7"))?.result, 7);
    };
    await simulation.settle(
      play().finally(() => cluster.stopAll()),
      { eventsMax: 5_000_000 },
    );
  });
