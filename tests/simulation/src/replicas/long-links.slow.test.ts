/** Three nodes in three racks, with a round trip of 30 ms between all hosts. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka, silentLogger } from "@samsa/client";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";

const roundTripMs = 30;
const rackAware = { "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector" };

function withCluster<Result>(
  settings: Record<string, string>,
  work: (cluster: SimulatedCluster, kafka: Kafka) => Promise<Result>,
): Promise<Result> {
  const simulation = createSimulation({ seed: 1 });
  const cluster = new SimulatedCluster(simulation, { nodes: 3, rackOf: (id) => `rack-${id}`, settings });
  const run = async (): Promise<Result> => {
    await cluster.start();
    const world = simulation.world("client");
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world, logger: silentLogger });
    await kafka.admin().topics.create([{ name: "t", assignments: [[1, 2, 3]] }]);
    const latencyUs = { min: roundTripMs * 500, max: roundTripMs * 500 };
    Object.assign(simulation.network.conditions, { latencyUs, windowBytes: 8_000_000 });
    return work(cluster, kafka);
  };
  return simulation.settle(run(), { eventsMax: 2_000_000 });
}

test("a consumer of a follower gets each record within three round trips, also after the leader has changed", () =>
  withCluster(rackAware, async (cluster, kafka) => {
    const { simulation } = cluster;
    const { clock } = simulation.world("client");
    const producer = kafka.producer();
    const records = kafka.consumer({ topics: "t", from: "earliest", rack: "rack-3" })[Symbol.asyncIterator]();
    const slowestMs = async (): Promise<number> => {
      const times: number[] = [];
      for (let count = 0; count < 10; count++) {
        await sleep(clock, 730);
        const startMs = simulation.nowMs;
        await Promise.all([producer.send("t", { value: "v" }), records.next()]);
        times.push(simulation.nowMs - startMs);
      }
      return Math.max(...times.slice(3));
    };
    // From the leader a record would take two round trips.
    const isFromFollowerInTime = (ms: number): boolean => ms >= 2.5 * roundTripMs && ms <= 3.5 * roundTripMs;
    const before = await slowestMs();
    assert(isFromFollowerInTime(before), `${before} ms`);
    await cluster.stop(1);
    const after = await slowestMs();
    assert(isFromFollowerInTime(after), `${after} ms`);
  }));

test("a follower without consumers gets no response for a new high watermark alone", () =>
  withCluster(rackAware, async ({ simulation }, kafka) => {
    const producer = kafka.producer();
    const records = kafka.consumer({ topics: "t", from: "earliest", rack: "rack-3" })[Symbol.asyncIterator]();
    const transfer = async (count: number): Promise<void> => {
      for (let sent = 0; sent < count; sent++) await Promise.all([producer.send("t", { value: "v" }), records.next()]);
    };
    await transfer(3);
    const responses = new Map<string, number>();
    simulation.network.observe({
      sent({ kind }, { from, fromPort, to }) {
        if (kind === "data" && from === simulatedHostName(1) && fromPort === 9092)
          responses.set(to, (responses.get(to) ?? 0) + 1);
      },
      held() {},
      over() {},
    });
    await transfer(20);
    const [without, withConsumer] = [2, 3].map((id) => responses.get(simulatedHostName(id)) ?? 0);
    assert.deepEqual([without, withConsumer], [20, 40]);
  }));

/** Returns the round trips in which a follower copies a backlog of 40 MB. */
function roundTripsToCatchUp(settings: Record<string, string>): Promise<number> {
  return withCluster(settings, async (cluster, kafka) => {
    const { simulation } = cluster;
    const { clock } = simulation.world("client");
    await cluster.stop(3);
    const producer = kafka.producer({ compression: "none" });
    await Promise.all(Array.from({ length: 80 }, () => producer.send("t", { value: Buffer.alloc(500_000) })));
    simulation.startCounting();
    void cluster.start([3]);
    const untilCopied = async (bytes: number): Promise<number> => {
      while (simulation.costs(simulatedHostName(3)).networkBytes < bytes) await sleep(clock, 5);
      return simulation.nowMs;
    };
    const startMs = await untilCopied(1_000_000);
    return ((await untilCopied(40_000_000)) - startMs) / roundTripMs;
  });
}

test("a follower with full fetches requests more, unless replica.fetch.max.bytes is set", async () => {
  const adapted = await roundTripsToCatchUp({});
  const fixed = await roundTripsToCatchUp({ "replica.fetch.max.bytes": "1048576" });
  assert(adapted <= 14 && fixed >= 38, `${adapted} and ${fixed} round trips`);
});
