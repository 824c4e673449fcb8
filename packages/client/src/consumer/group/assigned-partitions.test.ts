/** Partitions that come and go while the group has problems. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import type { Cluster } from "../../cluster/cluster.ts";
import { resolveConsumerSettings } from "../consumer-options.ts";
import type { ConsumedPartitionState } from "../reading/partition-state.ts";
import { AssignedPartitions } from "./assigned-partitions.ts";
import type { OffsetCommitter } from "./commits.ts";
import type { RebalanceCallbacks } from "./rebalance-callbacks.ts";

test("a partition that is assigned again while its last commit is pending is still consumed", async () => {
  const simulation = createSimulation({ seed: 1 });
  const committed = Promise.withResolvers<void>();
  const cluster = { world: simulation.world("reader"), trackTopic() {}, activity: { rebalance() {} } };
  const assigned = new AssignedPartitions({
    cluster: cluster as unknown as Cluster,
    logger: silentLogger,
    settings: resolveConsumerSettings({ group: "readers" }, 1),
    timeoutMs: 1000,
    callbacks: { call: async () => {} } as unknown as RebalanceCallbacks,
    commits: { group: {}, commitDone: () => committed.promise } as unknown as OffsetCommitter,
    byName: new Map<string, ConsumedPartitionState>(),
    given: [],
    added() {},
    changed() {},
  });
  const partitions = [{ topic: "orders", partition: 0 }];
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
    assigned.inTurn.map(({ name, isGone }) => ({ name, isGone })),
    [{ name: "orders-0", isGone: false }],
  );
});
