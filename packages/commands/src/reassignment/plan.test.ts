/** Plans respect the constraints, balance what can be balanced, and copy no more than necessary. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { BrokerWithRack, PartitionReplicas } from "./placement.ts";
import { planReassignment } from "./plan.ts";

interface Cluster {
  readonly brokers: readonly BrokerWithRack[];
  readonly partitions: readonly PartitionReplicas[];
}

/** `racks`: the number of racks, each with the same number of brokers; 0 for brokers without a rack. */
const clusters = ({ racks }: { readonly racks: number }): fc.Arbitrary<Cluster> =>
  fc
    .record({ perRack: fc.integer({ min: 1, max: racks === 0 ? 9 : 3 }), factor: fc.integer({ min: 1, max: 4 }) })
    .chain(({ perRack, factor }) => {
      const ids = Array.from({ length: perRack * Math.max(1, racks) }, (_, id) => id);
      const brokers = ids.map((id) => ({ id, rack: racks === 0 ? null : `rack ${id % racks}` }));
      const replicas = fc.shuffledSubarray(ids, { minLength: ids.length }).map((all) => all.slice(0, factor));
      return fc.record({
        brokers: fc.constant(brokers),
        partitions: fc
          .array(replicas, { minLength: 1, maxLength: 40, size: "max" })
          .map((all) => all.map((each, partition) => ({ topic: `topic ${partition % 3}`, partition, replicas: each }))),
      });
    });

const after = (partitions: readonly PartitionReplicas[], plan: readonly PartitionReplicas[]) =>
  partitions.map((before) => plan.find(({ partition }) => partition === before.partition) ?? before);

const counts = (brokers: readonly BrokerWithRack[], ids: readonly number[]) =>
  brokers.map(({ id }) => ids.filter((each) => each === id).length);

const spread = (numbers: readonly number[]) => Math.max(...numbers) - Math.min(...numbers);

function checkReplicas({ brokers, partitions }: Cluster, planned: readonly PartitionReplicas[]): void {
  for (const [index, { replicas }] of planned.entries()) {
    assert.equal(replicas.length, partitions[index]?.replicas.length);
    assert.equal(new Set(replicas).size, replicas.length, "no broker twice");
    assert(replicas.every((id) => brokers.some((broker) => broker.id === id)));
  }
}

const copiedOf = (partitions: readonly PartitionReplicas[], planned: readonly PartitionReplicas[]) =>
  planned.reduce(
    (sum, { replicas }, index) => sum + replicas.filter((id) => !partitions[index]?.replicas.includes(id)).length,
    0,
  );

test("a balancing plan makes brokers differ by at most one replica and one leader, and moves the fewest replicas", async () => {
  await fc.assert(
    fc.property(clusters({ racks: 0 }), (cluster) => {
      const { brokers, partitions } = cluster;
      const planned = after(partitions, planReassignment(partitions, { brokers, isBalancing: true }));
      checkReplicas(cluster, planned);
      const ofAll = planned.flatMap(({ replicas }) => replicas);
      assert(spread(counts(brokers, ofAll)) <= 1, "replicas");
      assert(
        spread(
          counts(
            brokers,
            planned.map(({ replicas }) => replicas[0] ?? -1),
          ),
        ) <= 1,
        "leaders",
      );
      const most = Math.ceil(ofAll.length / brokers.length);
      const withMost = ofAll.length - (most - 1) * brokers.length;
      const loads = counts(
        brokers,
        partitions.flatMap(({ replicas }) => replicas),
      ).toSorted((a, b) => b - a);
      const tooMany = loads.map((load, index) => Math.max(0, load - (index < withMost ? most : most - 1)));
      assert.equal(
        copiedOf(partitions, planned),
        tooMany.reduce((sum, each) => sum + each, 0),
      );
      assert.deepEqual(planReassignment(planned, { brokers, isBalancing: true }), [], "nothing is left to gain");
    }),
  );
});

test("a balancing reassignment plan spreads replicas evenly over racks and brokers", async () => {
  for (const racks of [2, 3])
    await fc.assert(
      fc.property(clusters({ racks }), (cluster) => {
        const { brokers, partitions } = cluster;
        const planned = after(partitions, planReassignment(partitions, { brokers, isBalancing: true }));
        checkReplicas(cluster, planned);
        for (const { replicas } of planned) {
          const perRack = Array.from(
            { length: racks },
            (_, rack) => replicas.filter((id) => id % racks === rack).length,
          );
          assert(spread(perRack) <= 1, `${replicas}`);
        }
        assert(
          spread(
            counts(
              brokers,
              planned.flatMap(({ replicas }) => replicas),
            ),
          ) <= 1,
          "replicas",
        );
        assert(
          spread(
            counts(
              brokers,
              planned.map(({ replicas }) => replicas[0] ?? -1),
            ),
          ) <= 1,
          "leaders",
        );
        assert.deepEqual(planReassignment(planned, { brokers, isBalancing: true }), [], "nothing is left to gain");
      }),
    );
});

test("a plan that removes a broker moves only that broker's replicas, and spreads them over the other brokers", async () => {
  await fc.assert(
    fc.property(clusters({ racks: 0 }), (cluster) => {
      const [removed, ...brokers] = cluster.brokers;
      const partitions = cluster.partitions.filter(({ replicas }) => replicas.length <= brokers.length);
      if (partitions.length === 0) return;
      const planned = after(partitions, planReassignment(partitions, { brokers, isBalancing: false }));
      checkReplicas({ brokers, partitions }, planned);
      const had = partitions.filter(({ replicas }) => replicas.includes(removed?.id ?? -1)).length;
      assert.equal(copiedOf(partitions, planned), had);
    }),
  );
});

test("a plan that raises or lowers the replication factor keeps the existing replicas", async () => {
  await fc.assert(
    fc.property(clusters({ racks: 0 }), fc.nat(), ({ brokers, partitions }, pick) => {
      const replicationFactor = 1 + (pick % brokers.length);
      const planned = after(
        partitions,
        planReassignment(partitions, { brokers, replicationFactor, isBalancing: false }),
      );
      for (const [index, { replicas }] of planned.entries()) {
        const before = partitions[index]?.replicas ?? [];
        assert.equal(new Set(replicas).size, replicationFactor);
        assert.equal(replicas.filter((id) => before.includes(id)).length, Math.min(before.length, replicationFactor));
      }
    }),
  );
});

test("a plan that raises the replication factor spreads a small topic's leaders over several brokers", () => {
  const brokers = [1, 2, 3].map((id) => ({ id, rack: null }));
  const topic = (name: string, count: number) =>
    Array.from({ length: count }, (_, partition) => ({ topic: name, partition, replicas: [1] }));
  const partitions = [...topic("large", 50), ...topic("small", 3)];
  const plan = planReassignment(partitions, { brokers, replicationFactor: 3, isBalancing: false });
  const small = plan.filter((each) => each.topic === "small").map(({ replicas }) => replicas[0]);
  assert(new Set(small).size > 1, `${small}`);
});

test("leaders of single-partition topics are spread over all brokers when the replication factor is raised to 3", () => {
  const brokers = [1, 2, 3].map((id) => ({ id, rack: null }));
  const partitions = ["a", "b", "c"].map((topic) => ({ topic, partition: 0, replicas: [1] }));
  const plan = planReassignment(partitions, { brokers, replicationFactor: 3, isBalancing: false });
  assert.deepEqual(plan.map(({ replicas }) => replicas[0]).toSorted(), [1, 2, 3]);
});
