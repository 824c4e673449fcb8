/** The health of the cluster in one sentence with its reason: which partition, which broker. */
import { coreOfBroker, nodeOfBroker } from "@samsa/metadata/node-brokers";

export interface PartitionHealthInput {
  readonly partition: number;
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
}

export interface TopicHealthInput {
  readonly name: string;
  readonly partitions: readonly PartitionHealthInput[];
}

export interface ClusterHealthSummary {
  readonly state: "good" | "warn" | "bad";
  readonly sentence: string;
}

interface Found {
  readonly topic: string;
  readonly partition: number;
}

/** `live` has the ids of the brokers that are running, and `known` also those that are down. */
export function summarizeClusterHealth(
  topics: readonly TopicHealthInput[],
  live: readonly number[],
  { known = live, hasController = true } = {},
): ClusterHealthSummary {
  const missing = new Set(known.filter((id) => !live.includes(id)));
  const leaderless: Found[] = [];
  const behind: Found[] = [];
  for (const { name: topic, partitions } of topics)
    for (const { partition, leader, replicas, inSyncReplicas } of partitions) {
      for (const replica of replicas) if (!live.includes(replica)) missing.add(replica);
      if (leader < 0) leaderless.push({ topic, partition });
      else if (inSyncReplicas.length < replicas.length) behind.push({ topic, partition });
    }
  const gone = [...missing].toSorted((a, b) => a - b);
  const reason = formatOfflineBrokers(gone, live) + (hasController ? "" : noController);
  if (leaderless.length > 0)
    return {
      state: "bad",
      sentence: `${reason}${formatPartitions(leaderless)} no leader, and cannot be read or written.`,
    };
  if (behind.length > 0)
    return {
      state: hasController ? "warn" : "bad",
      sentence: `${reason}${formatPartitions(behind)} out-of-sync replicas.`,
    };
  if (reason !== "") return { state: hasController ? "warn" : "bad", sentence: reason.trim() };
  return { state: "good", sentence: `${formatLiveBrokers(live)} All partitions are in sync.` };
}

const noController = "There is no active controller, so leaders cannot change and topics cannot be created. ";

function formatLiveBrokers(live: readonly number[]): string {
  const nodes = new Set(live.map(nodeOfBroker)).size;
  if (nodes === live.length) return `${nodes === 1 ? "The broker is" : `All ${nodes} brokers are`} online.`;
  return `${nodes === 1 ? "The node is" : `All ${nodes} nodes are`} online, with brokers on ${live.length} cores.`;
}

/** A node whose cores are all down is named once. The text ends with a space unless it is empty. */
function formatOfflineBrokers(gone: readonly number[], live: readonly number[]): string {
  const isOfLiveNode = (id: number): boolean => live.some((other) => nodeOfBroker(other) === nodeOfBroker(id));
  const nodes = [...new Set(gone.filter((id) => !isOfLiveNode(id)).map(nodeOfBroker))];
  const cores = gone
    .filter(isOfLiveNode)
    .map((id) => `Core ${coreOfBroker(id)} of node ${nodeOfBroker(id)} is offline. `);
  const subject =
    nodes.length === 1 ? `Broker ${nodes[0]} is` : `Brokers ${nodes.slice(0, -1).join(", ")} and ${nodes.at(-1)} are`;
  return (nodes.length === 0 ? "" : `${subject} offline. `) + cores.join("");
}

function formatPartitions(found: readonly Found[]): string {
  const [first] = found;
  const name = `${first?.topic} ${first?.partition}`;
  if (found.length === 1) return `Partition ${name} has`;
  return `Partition ${name} and ${(found.length - 1).toLocaleString("en")} more have`;
}
