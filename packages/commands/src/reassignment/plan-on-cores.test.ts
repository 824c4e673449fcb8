/** Reassignments in a cluster whose nodes have several cores. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import { planReassignmentOnCores } from "./plan-on-cores.ts";

function plan(replicas: readonly (readonly number[])[], ids: readonly number[], replicationFactor: number) {
  const partitions = replicas.map((each, partition) => ({ topic: "t", partition, replicas: each }));
  const brokers = ids.map((id) => ({ id, rack: null }));
  const changes = planReassignmentOnCores(partitions, {
    brokers,
    replicationFactor: () => replicationFactor,
    isBalancing: false,
  });
  return partitions.map((each) => (changes.find(({ partition }) => partition === each.partition) ?? each).replicas);
}

test("added replicas go to other nodes, and are spread over their cores", () => {
  const after = plan([[1], [1], [9_000_102], [9_000_102]], [1, 9_000_102, 2, 9_000_202], 2);
  const onNode = (node: number) => after.map((replicas) => replicas.find((id) => nodeOfBroker(id) === node));
  assert.deepEqual(onNode(1), [1, 1, 9_000_102, 9_000_102]);
  assert.deepEqual(onNode(2).toSorted(), [2, 2, 9_000_202, 9_000_202]);
});

test("the replicas of an emptied core stay on their node, and two replicas on one node are separated", () => {
  assert.deepEqual(plan([[9_000_102, 2]], [1, 2], 2), [[1, 2]]);
  assert.deepEqual(plan([[1, 9_000_102]], [1, 9_000_102, 2], 2)[0]?.map(nodeOfBroker), [1, 2]);
});
