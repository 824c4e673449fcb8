/** The topics of coordinators that cannot be created, so that groups, transactions or queues do not work. */
import type { MissingInternalTopic } from "@samsa/client/connections";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatCount } from "./formatting.ts";

const offsetsTopic = "__consumer_offsets";
const effects: Readonly<Record<string, string>> = {
  [offsetsTopic]: "No consumer group, queue or view works",
  __transaction_state: "No transaction works",
  __share_group_state: "No queue or share group works",
};

export function checkInternalTopics({ brokers }: ClusterState): HealthFinding[] {
  const nodes = new Set(brokers.map(({ id }) => nodeOfBroker(id))).size;
  // A cluster may do without transactions and queues, so these count only when a client has needed them.
  const needed = brokers
    .flatMap(({ health }) => health?.missingInternalTopics ?? [])
    .filter(({ topic, refusal }) => refusal !== null || topic === offsetsTopic);
  return Array.from(new Map(needed.map((each) => [each.topic, each])).values(), (each) => findingOf(each, nodes));
}

function findingOf(missing: MissingInternalTopic, nodes: number): HealthFinding {
  const { topic, partitions, replicationFactor, configs, refusal } = missing;
  const effect = `${effects[topic] ?? "A coordinator is missing"}, because the topic ${topic} cannot be created`;
  const settings = Object.entries(configs).map(([key, value]) => ` --config ${key}=${value}`);
  const fields =
    replicationFactor > nodes || refusal === null
      ? {
          cause: `${effect}: it needs ${replicationFactor} replicas, and the cluster has ${formatCount(nodes, "node")}.`,
          advice: "Start the missing nodes. Or create the topic with fewer replicas, which survive fewer failures:",
          command: `samsa topics create ${topic} --partitions ${partitions} --replication-factor ${nodes}${settings.join("")}`,
        }
      : { cause: `${effect}: ${refusal}`, advice: "Remove that cause. The brokers then create the topic." };
  return createFinding("internal-topic-missing", "critical", { ...fields, topics: [topic] });
}
