/** The metrics of connectors, queries and tables. Those of Kafka Connect have the names of the JMX exporter's usual rules. */
import type { OwnedProblem } from "@samsa/health/problems";

export const serverMetricHelp = {
  samsa_problems: "Problems of a connector, query or table",
  kafka_connect_connector_status: "1 for the state of a connector",
  kafka_connect_connector_task_status: "1 for the state of a task",
  kafka_connect_source_task_source_record_write_total: "Records that a source task has written to Kafka",
  kafka_connect_sink_task_sink_record_send_total: "Records that a sink task has written to its target",
  kafka_connect_task_error_total_records_skipped: "Records that a task has skipped because of errors",
  samsa_connect_source_lag_records: "Records that a source task has not written yet",
  samsa_connect_source_lag_bytes: "Bytes of a log or of files that a source task has not read yet",
  samsa_connect_sink_complete_timestamp_seconds: "The time up to which a sink has all commits of its original sources",
  samsa_view_complete_timestamp_seconds: "The time up to which a view has all commits of its original sources",
  samsa_query_status: "1 for the state of a query",
  samsa_query_lag_records: "Records that the tasks of a query on this server have not processed",
  samsa_query_row_errors_total: "Errors in single rows of a query",
  samsa_table_lag_records: "Records that are not in their table yet",
  samsa_table_rows: "Rows of a table",
  samsa_table_unfit_rows: "Rows with values in kafka_unfit",
} as const;

/** An unknown value is left out. */
export type MetricSample = readonly [
  name: keyof typeof serverMetricHelp,
  labels: Readonly<Record<string, string>>,
  value: number | undefined,
];

export function problemSamples(problems: readonly OwnedProblem[]): MetricSample[] {
  const byLabels = Map.groupBy(problems, ({ owner, code, severity }) => JSON.stringify({ ...owner, code, severity }));
  return Array.from(byLabels, ([labels, { length }]) => ["samsa_problems", JSON.parse(labels), length]);
}

/** Takes the samples of all servers, because Prometheus needs those of one name together. */
export function formatSamples(samples: readonly MetricSample[]): string {
  let text = "";
  const known = samples.filter(([, , value]) => value !== undefined);
  for (const [name, family] of Map.groupBy(known, ([each]) => each)) {
    text += `# HELP ${name} ${serverMetricHelp[name]}\n# TYPE ${name} ${name.endsWith("_total") ? "counter" : "gauge"}\n`;
    for (const [, labels, value] of family) text += `${name}{${Object.entries(labels).map(formatLabel)}} ${value}\n`;
  }
  return text;
}

const formatLabel = ([name, value]: readonly [string, string]): string =>
  `${name}="${value.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n")}"`;
