/**
 * Places the replicas of new partitions on nodes, and then on one core of each node.
 *
 * A partition gets the same core on all its nodes. A broker then replicates with one broker of each other node, so the
 * connections between two nodes grow with their cores, and not with the square of their cores.
 *
 * Invariants: no node has two replicas of a partition; each node's leaders take its cores in turn.
 */
import assert from "node:assert";
import type { Random } from "@samsa/env";
import { brokersByNode } from "../image/node-brokers.ts";
import { type PlacementResult, placeReplicas, type UsableBroker } from "./replica-placement.ts";

export function placeReplicasOnCores(
  brokers: readonly UsableBroker[],
  requested: { partitions: number; replicationFactor: number },
  random: Random,
): PlacementResult {
  const byNode = brokersByNode(brokers);
  if (brokers.every(({ id }) => byNode.get(id)?.length === 1)) return placeReplicas(brokers, requested, random);
  if (requested.replicationFactor > byNode.size) {
    const only = `only ${byNode.size} node(s) can take replicas, and the brokers of one node share one replica`;
    return {
      error: `The target replication factor of ${requested.replicationFactor} cannot be reached because ${only}.`,
    };
  }
  const cores = new Map(Array.from(byNode, ([nodeId, ofNode]) => [nodeId, runningOrAll(ofNode)]));
  const nodes = Array.from(cores, ([id, ofNode]) => ({ ...brokerAt(ofNode, 0), id }));
  const placed = placeReplicas(nodes, requested, random);
  if (placed.error !== undefined) return placed;
  const coresOf = (nodeId: number): readonly UsableBroker[] => cores.get(nodeId) ?? [];
  const coreCountMax = Math.max(...Array.from(cores.values(), ({ length }) => length));
  // Each node begins at another core, so that a topic with few partitions does not use one core of all nodes.
  const nextTurns = new Map(nodes.map(({ id }) => [id, random.integer(coreCountMax)]));
  const replicas = placed.replicas.map((nodeIds) => {
    const [leader = -1] = nodeIds;
    const turn = nextTurns.get(leader) ?? 0;
    nextTurns.set(leader, turn + 1);
    return nodeIds.map((nodeId) => brokerAt(coresOf(nodeId), turn).id);
  });
  return { replicas };
}

function runningOrAll(brokers: readonly UsableBroker[]): readonly UsableBroker[] {
  const running = brokers.filter(({ fenced }) => !fenced);
  return running.length > 0 ? running : brokers;
}

function brokerAt(brokers: readonly UsableBroker[], turn: number): UsableBroker {
  const broker = brokers[turn % brokers.length];
  assert(broker !== undefined, "a node must have a broker");
  return broker;
}
