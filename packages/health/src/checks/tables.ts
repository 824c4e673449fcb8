/** Nodes that do not share the location of tables, so that each writes its own copy while it leads a topic. */
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNodeList } from "./formatting.ts";

export function checkTablesLocation({ brokers, brokerConfigs, topicConfigs }: ClusterState): HealthFinding[] {
  const topics = [...topicConfigs].filter(([, configs]) => configs.get("samsa.table.name")).map(([name]) => name);
  if (topics.length === 0) return [];
  const nodes = brokers.flatMap(({ id, address }) => {
    const entries = brokerConfigs.get(id);
    const entry = entries?.find(({ name }) => name === "samsa.tables.location");
    // Brokers reveal only folders.
    return entry === undefined ? [] : [{ id, host: address?.replace(/:\d+$/, ""), folder: entry.value }];
  });
  const byFolder = Map.groupBy(nodes, ({ folder }) => folder);
  const hosts = new Set(nodes.filter(({ folder }) => folder !== null).map(({ host }) => host));
  if (byFolder.size < 2 && hosts.size < 2) return [];
  const places = Array.from(
    byFolder,
    ([folder, same]) => `${folder ?? "a bucket or catalog"} on ${formatNodeList(same.map(({ id }) => id))}`,
  );
  return [
    // One path on several machines may be a network file system.
    createFinding("tables-not-shared", byFolder.size > 1 ? "warning" : "notice", {
      cause: `Tables are written to ${places.join(", and to ")}. Unless that is one shared folder, each node has its own copy, which may lack rows.`,
      advice: "Set samsa.tables.location on all nodes to the same bucket, catalog or shared folder.",
      nodes: nodes.map(({ id }) => id),
      topics,
    }),
  ];
}
