/** Leaders, ISR and ELR after brokers join and leave. */
import assert from "node:assert";
import test from "node:test";
import * as fc from "fast-check";
import { applyPartitionChange, noLeader, type PartitionImage } from "../image/partition-image.ts";
import { buildPartitionChange } from "./partition-change.ts";
import { decideUncleanElection, type ReplicaStatus } from "./unclean-election.ts";

function partition(parts: Partial<PartitionImage>): PartitionImage {
  return {
    replicas: [1, 2, 3],
    directories: ["a", "b", "c"],
    isr: [1, 2, 3],
    removingReplicas: [],
    addingReplicas: [],
    elr: [],
    lastKnownElr: [],
    leader: 1,
    leaderRecoveryState: 0,
    leaderEpoch: 5,
    partitionEpoch: 9,
    ...parts,
  };
}

interface Scenario {
  readonly live: readonly number[];
  readonly targetIsr: readonly number[];
  readonly unclean?: boolean;
  readonly elr?: boolean;
  readonly minInSyncReplicas?: number;
}

/** Returns the partition after the change, or the same object if nothing changes. */
function changed(before: PartitionImage, scenario: Scenario): PartitionImage {
  const change = buildPartitionChange({
    topicId: "topic",
    partitionIndex: 0,
    partition: before,
    target: { isr: scenario.targetIsr },
    isAcceptableLeader: (id) => scenario.live.includes(id),
    election: scenario.unclean ? "unclean" : "clean",
    elrEnabled: scenario.elr ?? true,
    minInSyncReplicas: scenario.minInSyncReplicas ?? 1,
    uncleanLeader(ids, lastKnownLeader) {
      const replicas = ids.map(
        (id): ReplicaStatus => ({ id, state: scenario.live.includes(id) ? "unknown" : "missing" }),
      );
      const isAllowed = scenario.unclean === true;
      const result = decideUncleanElection({ replicas, lastKnownLeader, isAllowed, wait: "missing" });
      return result.kind === "elected" ? result.leader : undefined;
    },
    newDirectory: (id) => `new-${id}`,
  });
  return change === undefined ? before : applyPartitionChange(before, change);
}

test("removing a follower from the ISR keeps the partition's leader", () => {
  const after = changed(partition({}), { live: [1, 2], targetIsr: [1, 2] });
  assert.deepStrictEqual([after.leader, after.isr, after.leaderEpoch, after.partitionEpoch], [1, [1, 2], 5, 10]);
});

test("removing the leader from the ISR elects the next in-sync replica", () => {
  const after = changed(partition({}), { live: [2, 3], targetIsr: [2, 3] });
  assert.deepStrictEqual([after.leader, after.isr, after.leaderEpoch], [2, [2, 3], 6]);
});

test("a replica that leaves an ISR below min.insync.replicas joins the ELR, and an empty ISR means no leader", () => {
  const one = changed(partition({}), { live: [1], targetIsr: [1], minInSyncReplicas: 2 });
  assert.deepStrictEqual([one.leader, one.isr, one.elr], [1, [1], [2, 3]]);
  const none = changed(one, { live: [], targetIsr: [], minInSyncReplicas: 2 });
  assert.deepStrictEqual([none.leader, none.isr, none.elr, none.lastKnownElr], [noLeader, [], [1, 2, 3], [1]]);
  const back = changed(none, { live: [3], targetIsr: [], minInSyncReplicas: 2 });
  assert.deepStrictEqual([back.leader, back.isr, back.elr, back.lastKnownElr], [3, [3], [1, 2], []]);
});

test("without eligible leader replicas (ELR), the last replica stays in the ISR when it fails", () => {
  const before = partition({ isr: [1] });
  const after = changed(before, { live: [], targetIsr: [], elr: false });
  assert.deepStrictEqual([after.leader, after.isr, after.elr], [noLeader, [1], []]);
});

test("only an unclean election elects a replica that is in neither the ISR nor the ELR", () => {
  const before = partition({ isr: [1], leader: 1 });
  const clean = changed(before, { live: [2, 3], targetIsr: [], elr: false });
  assert.strictEqual(clean.leader, noLeader);
  const unclean = changed(before, { live: [2, 3], targetIsr: [], elr: false, unclean: true });
  assert.deepStrictEqual([unclean.leader, unclean.isr, unclean.leaderRecoveryState], [2, [2], 1]);
});

test("after random partition changes the leader is live and in sync, ISR and ELR are disjoint, and epochs grow", async () => {
  const subset = fc.subarray([1, 2, 3]);
  await fc.assert(
    fc.property(
      subset,
      fc.array(fc.record({ live: subset, unclean: fc.boolean(), minInSyncReplicas: fc.integer({ min: 1, max: 3 }) }), {
        maxLength: 12,
        size: "max",
      }),
      fc.boolean(),
      (isr, steps, elr) => {
        let now = partition(isr.length === 0 ? {} : { isr, leader: isr[0] as number });
        for (const step of steps) {
          const targetIsr = now.isr.filter((id) => step.live.includes(id));
          const next = changed(now, { ...step, targetIsr, elr });
          if (next.leader !== noLeader) assert(step.live.includes(next.leader) && next.isr.includes(next.leader));
          assert(!next.isr.some((id) => next.elr.includes(id)));
          assert([...next.isr, ...next.elr].every((id) => next.replicas.includes(id)));
          if (!elr) assert(next.isr.length > 0 && next.elr.length === 0);
          assert.strictEqual(next.partitionEpoch, next === now ? now.partitionEpoch : now.partitionEpoch + 1);
          assert.strictEqual(next.leaderEpoch, next.leader === now.leader ? now.leaderEpoch : now.leaderEpoch + 1);
          const again = changed(next, { ...step, targetIsr: next.isr.filter((id) => step.live.includes(id)), elr });
          assert.deepStrictEqual([again.leader, again.isr], [next.leader, next.isr]);
          now = next;
        }
      },
    ),
  );
});
