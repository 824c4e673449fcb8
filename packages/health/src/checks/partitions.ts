/** Partitions whose replicas are offline or out of sync on running brokers, and topics with too few replicas. */
import { brokersByNode, countNodes } from "@samsa/metadata/node-brokers";
import type { ClusterState, PartitionState } from "../state/cluster-state.ts";
import { brokersWithFailedDisks } from "./disks.ts";
import { uncleanElectionCommand } from "./elections.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNameList, formatPartitionSummary, topicNamesOfPartitions } from "./formatting.ts";
import { describeReplicaLossImpact, downBrokerIds } from "./replicas.ts";

const recommendedReplicas = 3;

export function checkPartitions(state: ClusterState): HealthFinding[] {
  return [...offline(state), ...outOfSync(state), ...singleReplicas(state), ...minInSyncReplicas(state)];
}

/** If a replica is down, its return may bring all records back, and its own finding names the partition. */
function offline(state: ClusterState): HealthFinding[] {
  const failed = [...downBrokerIds(state), ...brokersWithFailedDisks(state)];
  const partitions = state.partitions.filter(
    ({ leader, replicas }) => leader < 0 && !replicas.some((id) => failed.includes(id)),
  );
  if (partitions.length === 0) return [];
  return [
    createFinding("partitions-offline", "critical", {
      cause: `Without a leader: ${formatPartitionSummary(partitions)}. Their brokers run, but none is known to have all records.`,
      advice: "Elect the most complete replica. Records that it has not copied are lost:",
      command: uncleanElectionCommand(state, partitions),
      topics: topicNamesOfPartitions(partitions),
    }),
  ];
}

function outOfSync(state: ClusterState): HealthFinding[] {
  const down = downBrokerIds(state);
  const explained = [...down, ...brokersWithFailedDisks(state)];
  const adding = new Map(state.reassignments?.map((each) => [`${each.topic}-${each.partition}`, each.adding]));
  const isBehind = (id: number, { topic, partition, leader, replicas, inSyncReplicas }: PartitionState) =>
    leader >= 0 &&
    replicas.includes(id) &&
    !inSyncReplicas.includes(id) &&
    adding.get(`${topic}-${partition}`)?.includes(id) !== true;
  const running = state.brokers.filter(({ id }) => !explained.includes(id));
  return [...brokersByNode(running)].flatMap(([id, ofNode]) => {
    const behind = state.partitions.filter((each) => ofNode.some((broker) => isBehind(broker.id, each)));
    if (behind.length === 0) return [];
    const { severity, sentences } = describeReplicaLossImpact(behind, down);
    return createFinding("replicas-out-of-sync", severity, {
      cause: `Node ${id} runs, but is not in sync with ${formatPartitionSummary(behind)}.${sentences}`,
      advice: `After a start it catches up by itself. Otherwise its log has the reason: check its network to the leaders, and its disk.`,
      nodes: [id],
      topics: topicNamesOfPartitions(behind),
    });
  });
}

function singleReplicas({ brokers, partitions }: ClusterState): HealthFinding[] {
  const up = countNodes(brokers.filter(({ status }) => status === "up"));
  const single = partitions.filter(({ replicas }) => replicas.length === 1);
  if (up < 2 || single.length === 0) return [];
  const topics = topicNamesOfPartitions(single);
  return [
    createFinding("single-replicas", "warning", {
      cause: `Only one replica: ${formatPartitionSummary(single)}. They are unavailable while their node is down, and lost with its disk.`,
      advice: "Copy them to other brokers:",
      command: reassignCommand(topics, Math.min(up, recommendedReplicas)),
      topics,
    }),
  ];
}

function reassignCommand(topics: readonly string[], replicationFactor: number): string {
  return `samsa reassign --topics=${topics.join()} --replication-factor ${replicationFactor} --internal`;
}

function minInSyncReplicas({ brokers, partitions, topicConfigs, clusterConfigs }: ClusterState): HealthFinding[] {
  const findings: HealthFinding[] = [];
  const strict = partitions.filter(
    ({ replicas, minInSyncReplicas: min }) => replicas.length > 1 && min === replicas.length,
  );
  for (const [count, group] of Map.groupBy(strict, ({ replicas }) => replicas.length)) {
    const topics = topicNamesOfPartitions(group);
    const needed = 1 + Math.max(...topics.map((name) => Number(topicConfigs.get(name)?.get("min.insync.replicas"))));
    const hasRoom = countNodes(brokers) >= needed;
    const lower = `samsa configs alter --topic=${topics[0]} min.insync.replicas=${count - 1}`;
    findings.push(
      createFinding("no-spare-replica", countNodes(brokers) >= recommendedReplicas ? "warning" : "notice", {
        cause: `min.insync.replicas requires all ${count} replicas of ${formatPartitionSummary(group)}, so producers are refused whenever one of their nodes restarts.`,
        advice: hasRoom ? "Add replicas:" : "Add a node, or lower the minimum of each topic:",
        command: hasRoom ? reassignCommand(topics, needed) : lower,
        topics,
      }),
    );
  }
  const lax = partitions.filter((each) => each.replicas.length >= recommendedReplicas && each.minInSyncReplicas === 1);
  const topics = topicNamesOfPartitions(lax);
  if (topics.length === 0) return findings;
  const clusterDefault = Number(clusterConfigs.get("min.insync.replicas") ?? 1);
  // The default would also apply to topics with two replicas, which could then not lose one.
  const isForAll = topics.length > 1 && clusterDefault < 2 && !partitions.some(({ replicas }) => replicas.length === 2);
  return [
    ...findings,
    createFinding("min-insync-replicas-1", "notice", {
      cause: `min.insync.replicas is 1 for ${formatNameList(topics)}, so a record may be acknowledged that only its leader has.`,
      advice: `Require two replicas${isForAll ? " for topics without their own setting" : ", for each topic"}:`,
      command: `samsa configs alter ${isForAll ? "--broker-defaults" : `--topic=${topics[0]}`} min.insync.replicas=2`,
      topics,
    }),
  ];
}
