/** Partitions that come and go while the group has problems. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger, type World } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import type { Cluster } from "../../cluster/cluster.ts";
import { resolveConsumerSettings } from "../consumer-options.ts";
import type { ConsumedPartitionState } from "../reading/partition-state.ts";
import { AssignedPartitions } from "./assigned-partitions.ts";
import type { OffsetCommitter } from "./commits.ts";
import type { RebalanceCallbacks } from "./rebalance-callbacks.ts";

const partitions = [{ topic: "orders", partition: 0 }];

function createAssigned(
  world: World,
  commitDone: () => Promise<void>,
  call = async (_name: string): Promise<void> => {},
): AssignedPartitions {
  const cluster = { world, trackTopic() {}, activity: { rebalance() {} } };
  return new AssignedPartitions({
    cluster: cluster as unknown as Cluster,
    logger: silentLogger,
    settings: resolveConsumerSettings({ group: "readers" }, 1),
    timeoutMs: 1000,
    callbacks: { call } as unknown as RebalanceCallbacks,
    commits: { group: {}, commitDone } as unknown as OffsetCommitter,
    byName: new Map<string, ConsumedPartitionState>(),
    given: [],
    added() {},
    changed() {},
  });
}

test("a partition that is assigned again while its last commit is pending is still consumed", async () => {
  const simulation = createSimulation({ seed: 1 });
  const committed = Promise.withResolvers<void>();
  const assigned = createAssigned(simulation.world("reader"), () => committed.promise);
  const coming = async (): Promise<void> => {
    assigned.add(partitions);
    const revoking = assigned.revoke(partitions);
    assigned.lose(partitions);
    assigned.add(partitions);
    committed.resolve();
    await revoking;
  };
  await simulation.settle(coming(), { eventsMax: 1000 });
  assert.deepEqual(
    assigned.inTurn.map(({ name, isUnassigned }) => ({ name, isUnassigned })),
    [{ name: "orders-0", isUnassigned: false }],
  );
});

test("a revocation that still waits for a record ends when the consumer is closed, without a callback or a commit", async () => {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("reader");
  const calls: string[] = [];
  const assigned = createAssigned(
    world,
    async () => void calls.push("commit"),
    async (name) => void calls.push(name),
  );
  assigned.add(partitions);
  assigned.inTurn[0]?.progress.begin(0);
  const startMs = world.clock.monotonicMs();
  const revoking = assigned.revoke(partitions);
  assigned.close();
  await simulation.settle(revoking, { eventsMax: 1000 });
  assert.equal(world.clock.monotonicMs(), startMs);
  assert.deepEqual(calls, ["onAssigned"]);
});

test("a revocation commits nothing if the consumer is closed during onRevoked", async () => {
  const simulation = createSimulation({ seed: 1 });
  let commits = 0;
  const assigned: AssignedPartitions = createAssigned(
    simulation.world("reader"),
    async () => void commits++,
    async (name) => {
      if (name === "onRevoked") assigned.close();
    },
  );
  assigned.add(partitions);
  await simulation.settle(assigned.revoke(partitions), { eventsMax: 1000 });
  assert.equal(commits, 0);
});
