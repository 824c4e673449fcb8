/** The ids of further brokers, and the placement of replicas on nodes with several cores. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { brokerIdOfCore, coreOfBroker, directoryOfCore, directoryOfNode, nodeOfBroker } from "../image/node-brokers.ts";
import { placeReplicasOnCores } from "./core-placement.ts";
import type { UsableBroker } from "./replica-placement.ts";

const random = () => createSimulation({ seed: 1 }).world("controller").random;

/** One entry for each node, whose ids begin with 1. */
function brokersWith(...coreCounts: number[]): UsableBroker[] {
  return coreCounts.flatMap((count, index) =>
    Array.from({ length: count }, (_, at) => ({ id: brokerIdOfCore(index + 1, at + 1), rack: null, fenced: false })),
  );
}

function place(brokers: readonly UsableBroker[], partitions: number, replicationFactor: number) {
  const { replicas, error } = placeReplicasOnCores(brokers, { partitions, replicationFactor }, random());
  assert(replicas !== undefined, String(error));
  return replicas;
}

const countsOf = (ids: readonly unknown[]) => Array.from(Map.groupBy(ids, (id) => id).values(), ({ length }) => length);

test("a broker's id tells its node and its core, and ordinary ids are nodes of their own", () => {
  assert.deepEqual([brokerIdOfCore(1, 1), brokerIdOfCore(1, 2), brokerIdOfCore(0, 64)], [1, 9_000_102, 9_000_064]);
  for (const node of [0, 1, 1001, 9999])
    for (const core of [1, 2, 64]) {
      const id = brokerIdOfCore(node, core);
      assert.deepEqual([nodeOfBroker(id), coreOfBroker(id)], [node, core]);
    }
  for (const id of [-1, 102, 1002, 10_001_002, 9_000_100, 9_000_101, 9_000_199])
    assert.deepEqual([nodeOfBroker(id), coreOfBroker(id)], [id, 1]);
  for (const core of [1, 12]) assert.equal(directoryOfNode(directoryOfCore("/data", core)), "/data");
});

test("no node gets two replicas of a partition, whatever the numbers of cores", () => {
  const replicas = place(brokersWith(16, 1, 3), 48, 3);
  for (const ofPartition of replicas) assert.deepEqual(ofPartition.map(nodeOfBroker).toSorted(), [1, 2, 3]);
  assert.equal(new Set(replicas.flat()).size, 20);
});

test("the replication factor is limited by the nodes, and not by their brokers", () => {
  const { error } = placeReplicasOnCores(brokersWith(8, 8), { partitions: 1, replicationFactor: 3 }, random());
  assert.match(error ?? "", /only 2 node/);
});

test("every core leads as many partitions, and a partition has the same core on each node", () => {
  const replicas = place(brokersWith(4, 4, 4, 4, 4), 60, 3);
  assert.deepEqual(countsOf(replicas.map(([leader]) => leader)), Array(20).fill(3));
  for (const ofPartition of replicas) assert.equal(new Set(ofPartition.map(coreOfBroker)).size, 1);
});

test("a fenced core gets no replica while another core of its node runs", () => {
  const brokers = brokersWith(2, 2).map((broker) => ({ ...broker, fenced: broker.id === 1 }));
  assert(!place(brokers, 20, 2).flat().includes(1));
});

test("the nodes of one rack share a replica if there are enough racks", () => {
  const brokers = brokersWith(2, 2, 2, 2).map((broker) => ({ ...broker, rack: `${nodeOfBroker(broker.id) % 2}` }));
  for (const ofPartition of place(brokers, 20, 2))
    assert.deepEqual(ofPartition.map((id) => nodeOfBroker(id) % 2).toSorted(), [0, 1]);
});
