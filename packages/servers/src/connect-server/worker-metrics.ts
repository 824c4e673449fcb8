/** Each worker reports its own tasks. The leader adds the connectors and their problems, so that sums count them once. */
import { completenessWaitMs } from "@samsa/client/internals";
import type { Worker } from "@samsa/connect";
import { type MetricSample, problemSamples } from "../watching/server-metrics.ts";
import { connectorTypeOf, sinkNamesOf } from "./endpoints/connector-responses.ts";

export async function workerSamples(worker: Worker): Promise<MetricSample[]> {
  const { group, storage, names } = worker;
  const samples = names.flatMap((name) => group.tasksOf(name).flatMap((task) => taskSamples(worker, name, task)));
  if (group.leader !== "self") return samples;
  for (const connector of names) {
    const status = storage.statuses.connector(connector)?.state.toLowerCase() ?? "unassigned";
    samples.push(["kafka_connect_connector_status", { connector, status }, 1]);
  }
  const times = sinkNamesOf(worker).map(async (connector): Promise<MetricSample> => {
    const completeMs = await worker.completeness.completeMs(connector, completenessWaitMs.list);
    return ["samsa_connect_sink_complete_timestamp_seconds", { connector }, completeMs && completeMs / 1000];
  });
  return [...samples, ...problemSamples(worker.problems), ...(await Promise.all(times))];
}

function taskSamples(worker: Worker, connector: string, task: number): MetricSample[] {
  const labels = { connector, task: String(task) };
  const status = worker.storage.statuses.tasks(connector).get(task)?.state.toLowerCase() ?? "unassigned";
  const { records, skipped, behindRecords, behindBytes } = worker.taskMetrics(connector, task) ?? {};
  const isSink = connectorTypeOf(worker, worker.connector(connector).config["connector.class"]) === "sink";
  return [
    ["kafka_connect_connector_task_status", { ...labels, status }, 1],
    [
      isSink ? "kafka_connect_sink_task_sink_record_send_total" : "kafka_connect_source_task_source_record_write_total",
      labels,
      records,
    ],
    ["kafka_connect_task_error_total_records_skipped", labels, skipped],
    ["samsa_connect_source_lag_records", labels, behindRecords],
    ["samsa_connect_source_lag_bytes", labels, behindBytes],
  ];
}
