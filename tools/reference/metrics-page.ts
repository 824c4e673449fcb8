/** The reference of the metrics of a node and its servers. */
import { listMetrics } from "../api-report/metrics.ts";
import { code, codeList, description, page, table } from "./markdown.ts";

/** The last matching prefix applies. Labels are not part of the definitions, so a test compares them with a node's. */
const labelsByPrefix: Readonly<Record<string, readonly string[]>> = {
  kafka_broker_info: ["id", "address"],
  kafka_cluster_partition_: ["topic", "partition"],
  kafka_connect_: ["connector", "task"],
  kafka_connect_connector_status: ["connector", "status"],
  kafka_connect_connector_task_status: ["connector", "task", "status"],
  kafka_consumergroup_: ["consumergroup", "topic", "partition"],
  kafka_log_log_: ["topic", "partition"],
  kafka_network_requestmetrics_: ["request", "quantile"],
  kafka_network_requestmetrics_errors_: ["request", "error"],
  kafka_network_requestmetrics_requests_: ["request", "version"],
  kafka_server_brokertopicmetrics_: ["topic"],
  kafka_server_delayedoperationpurgatory_: ["delayedOperation"],
  kafka_server_quota_: ["resource", "user", "clientId"],
  kafka_server_raftmetrics_current_state: ["current_state"],
  kafka_server_replicafetchermanager_: ["clientId"],
  kafka_server_socket_server_metrics_: ["listener", "networkProcessor"],
  kafka_server_socket_server_metrics_connections_software: [
    "clientSoftwareName",
    "clientSoftwareVersion",
    "listener",
    "networkProcessor",
  ],
  kafka_topic_partition_: ["topic", "partition"],
  kafka_topic_partitions: ["topic"],
  samsa_certificate_: ["listener"],
  samsa_client_state_: ["kind"],
  samsa_connect_: ["connector", "task"],
  samsa_disk_: ["directory"],
  samsa_fetch_: ["path"],
  samsa_problems: ["kind", "name", "code", "severity"],
  samsa_query_: ["query"],
  samsa_query_status: ["query", "status"],
  samsa_quorum_voter_: ["voter"],
  samsa_table_: ["table"],
  samsa_web_refused_: ["reason"],
};

function labelsOf(name: string): readonly string[] {
  return Object.entries(labelsByPrefix).findLast(([prefix]) => name.startsWith(prefix))?.[1] ?? [];
}

export function metricsPage(): string {
  const rows = listMetrics()
    .sort((one, other) => one.name.localeCompare(other.name, "en"))
    .map(({ name, type, help }) => [code(name), type, codeList(labelsOf(name)), description(name, help)]);
  return page("Metrics", [
    "A node has these metrics at `/metrics`, if it has their subject, such as a group or a connector. [Monitoring](../operate/monitoring.md) explains how to collect them.",
    'Except for those of remote storage, the `kafka_server_brokertopicmetrics_` metrics also have a total without labels. Select `{topic!=""}` in a sum, or it counts everything twice.',
    table(["metric", "type", "labels", "meaning"], rows),
  ]);
}
