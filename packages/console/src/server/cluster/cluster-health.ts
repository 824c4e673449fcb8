/** The health of the cluster in one sentence with its reason: which partition, which broker. */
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

/** `live` has the ids of the brokers that are running. */
export function summarizeClusterHealth(
  topics: readonly TopicHealthInput[],
  live: readonly number[],
): ClusterHealthSummary {
  const missing = new Set<number>();
  const leaderless: Found[] = [];
  const behind: Found[] = [];
  for (const { name: topic, partitions } of topics)
    for (const { partition, leader, replicas, inSyncReplicas } of partitions) {
      for (const replica of replicas) if (!live.includes(replica)) missing.add(replica);
      if (leader < 0) leaderless.push({ topic, partition });
      else if (inSyncReplicas.length < replicas.length) behind.push({ topic, partition });
    }
  const gone = [...missing].toSorted((a, b) => a - b);
  const reason = gone.length === 0 ? "" : `${formatBrokers(gone)} offline. `;
  if (leaderless.length > 0)
    return {
      state: "bad",
      sentence: `${reason}${formatPartitions(leaderless)} no leader, and cannot be read or written.`,
    };
  if (behind.length > 0)
    return {
      state: "warn",
      sentence: `${reason}${formatPartitions(behind)} out-of-sync replicas.`,
    };
  if (gone.length > 0) return { state: "warn", sentence: reason.trim() };
  const brokers = live.length === 1 ? "The broker is" : `All ${live.length} brokers are`;
  return { state: "good", sentence: `${brokers} online. All partitions are in sync.` };
}

function formatBrokers(ids: readonly number[]): string {
  return ids.length === 1 ? `Broker ${ids[0]} is` : `Brokers ${ids.slice(0, -1).join(", ")} and ${ids.at(-1)} are`;
}

function formatPartitions(found: readonly Found[]): string {
  const [first] = found;
  const name = `${first?.topic} ${first?.partition}`;
  if (found.length === 1) return `Partition ${name} has`;
  return `Partition ${name} and ${(found.length - 1).toLocaleString("en")} more have`;
}
