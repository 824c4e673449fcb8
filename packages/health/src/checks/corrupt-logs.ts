/** Batches that the background check of a broker has found damaged on its disk. */
import type { CorruptLog } from "@samsa/client/connections";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";

export function checkCorruptLogs(state: ClusterState): HealthFinding[] {
  return state.brokers.flatMap(({ id, health }) =>
    (health?.corruptLogs ?? []).map((log) =>
      createFinding("records-corrupt", "warning", {
        cause: `${log.topic}-${log.partition} is damaged at offset ${log.offset} on node ${nodeOfBroker(id)}, in ${log.file}. Consumers of that replica fail there, or get wrong records.`,
        ...remedyOf(state, id, log),
        nodes: [id],
        topics: [log.topic],
      }),
    ),
  );
}

function remedyOf(
  { brokers, partitions, topicConfigs }: ClusterState,
  brokerId: number,
  { topic, partition, endOffset }: CorruptLog,
): Pick<HealthFinding, "advice" | "command"> {
  const { inSyncReplicas = [], replicas = [] } =
    partitions.find((each) => each.topic === topic && each.partition === partition) ?? {};
  if (inSyncReplicas.some((id) => id !== brokerId)) {
    const others = new Set(brokers.filter(({ status }) => status === "up").map(({ id }) => nodeOfBroker(id)));
    others.delete(nodeOfBroker(brokerId));
    return {
      advice:
        "Check the other replicas with samsa dump-log --verify. If they are intact, move the topic off this node, and afterwards back:",
      command: `samsa reassign --topics=${topic} --brokers ${[...others].join()} --replication-factor ${Math.min(replicas.length, others.size)}`,
    };
  }
  if (topicConfigs.get(topic)?.get("cleanup.policy") === "compact")
    return {
      advice: "Copy what you need, delete the topic, and restore it:",
      command: `samsa restore LOCATION --topics=${topic}`,
    };
  return {
    advice: `Restore the topic from a backup. Or copy what you need, and then delete all records below offset ${endOffset}:`,
    command: `samsa delete-records ${topic}:${partition}:${endOffset}`,
  };
}
