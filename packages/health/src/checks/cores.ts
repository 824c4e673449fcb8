/** Nodes with a broker on each of several cores, and nodes that would gain from more cores. */
import { brokersByNode, coreOfBroker, countNodes, nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { BrokerState, ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatCount, formatNameList, formatPartitionSummary, topicNamesOfPartitions } from "./formatting.ts";
import { describeReplicaLossImpact, downBrokerIds } from "./replicas.ts";

/** With less idle time, another broker would take its time from other programs. */
const idleCoresMin = 0.5;

export function checkCores(state: ClusterState): HealthFinding[] {
  // A node that is down as a whole has its own finding.
  const running = [...brokersByNode(state.brokers)].filter(([, ofNode]) =>
    ofNode.some(({ status }) => status === "up"),
  );
  const ofNodes = running.flatMap(([id, ofNode]) => [
    ...coresDown(state, id, ofNode),
    ...coresUnreachable(state, id, ofNode),
    ...coresUnused(id, ofNode),
  ]);
  return [...ofNodes, ...replicasOnOneNode(state)];
}

function coresDown(state: ClusterState, nodeId: number, ofNode: readonly BrokerState[]): HealthFinding[] {
  const down = ofNode.filter(({ status }) => status === "fenced");
  if (down.length === 0) return [];
  const { severity, sentences, topics } = impactOf(state, down);
  const names = formatNameList(down.map(({ id }) => `${id} of core ${coreOfBroker(id)}`));
  return [
    createFinding("core-down", severity, {
      cause: `Node ${nodeId} runs, but the controller has fenced its broker ${names}.${sentences}`,
      advice: `The node restarts a broker that has exited. If the broker stays down, the log of node ${nodeId} has the reason.`,
      nodes: [nodeId],
      topics,
    }),
  ];
}

function coresUnreachable(state: ClusterState, nodeId: number, ofNode: readonly BrokerState[]): HealthFinding[] {
  const unreachable = ofNode.filter(({ status }) => status === "unreachable");
  if (unreachable.length === 0) return [];
  return [
    createFinding("core-unreachable", "critical", {
      cause: `Node ${nodeId} runs, but does not respond at ${formatNameList(unreachable.map(({ address }) => address ?? "?"))}. Each of its cores has a port, and clients need all of them.`,
      advice: "Open these ports in the firewall, or publish them from the container.",
      nodes: [nodeId],
      topics: impactOf(state, unreachable).topics,
    }),
  ];
}

function impactOf(state: ClusterState, brokers: readonly BrokerState[]) {
  const hosted = state.partitions.filter(({ replicas }) => brokers.some(({ id }) => replicas.includes(id)));
  return { ...describeReplicaLossImpact(hosted, downBrokerIds(state)), topics: topicNamesOfPartitions(hosted) };
}

function coresUnused(nodeId: number, ofNode: readonly BrokerState[]): HealthFinding[] {
  const usage = ofNode
    .map(({ health }) => health?.processor)
    .find((each) => each !== undefined && each.idleCores >= idleCoresMin && each.coresWithoutBroker > 0);
  if (usage === undefined) return [];
  return [
    createFinding("cores-unused", "notice", {
      cause: `An event loop of node ${nodeId} is full, so requests wait. The node has no broker on ${formatCount(usage.coresWithoutBroker, "core")} of its machine.`,
      advice: `Restart node ${nodeId} with --cores auto, or with samsa.cores=auto. Each core needs its own ports, and a partition uses one core.`,
      nodes: [nodeId],
    }),
  ];
}

/** Only a controller of Apache Kafka places replicas like this. A move between two cores has both for a while. */
function replicasOnOneNode({ brokers, partitions, reassignments = [] }: ClusterState): HealthFinding[] {
  const moving = new Set(reassignments.map(({ topic, partition }) => `${topic}-${partition}`));
  const crowded = partitions
    .filter(({ replicas }) => new Set(replicas.map(nodeOfBroker)).size < replicas.length)
    .filter(({ topic, partition }) => !moving.has(`${topic}-${partition}`));
  if (crowded.length === 0) return [];
  const hasRoom = crowded.some(({ replicas }) => replicas.length <= countNodes(brokers));
  return [
    createFinding("replicas-on-one-node", "warning", {
      cause: `One node has several replicas of ${formatPartitionSummary(crowded)}, and they fail together.`,
      advice: hasRoom ? "Move them to different nodes:" : "Add a node, and then move them:",
      command: "samsa reassign --balance",
      topics: topicNamesOfPartitions(crowded),
    }),
  ];
}
