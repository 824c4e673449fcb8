/** The rates of records and bytes: for each topic, and without a label for all together. */
import {
  defineCounter,
  formatMetricLabels,
  type IncrementalMetricsWrite,
  type MetricFamily,
  type PrometheusTextWriter,
} from "../metrics-text.ts";
import type { TopicCounters, TrafficCounters } from "../topic-counters.ts";

const family = (name: string, help: string, value: MetricFamily<TopicCounters>["value"]): MetricFamily<TopicCounters> =>
  defineCounter(`kafka_server_brokertopicmetrics_${name}_total`, help, value);

/** Always 0: batches in older formats are refused when produced, and stored ones are sent unconverted. */
const conversions = () => 0;

const families: readonly MetricFamily<TopicCounters>[] = [
  family("messagesin", "Records produced by clients", (counters) => counters.messagesIn),
  family("bytesin", "Bytes produced by clients", (counters) => counters.bytesIn),
  family("bytesout", "Bytes fetched by clients", (counters) => counters.bytesOut),
  family("bytesrejected", "Bytes of rejected batches that were too large", (counters) => counters.bytesRejected),
  family("replicationbytesin", "Bytes replicated from leaders", (counters) => counters.replicationBytesIn),
  family("replicationbytesout", "Bytes replicated to followers", (counters) => counters.replicationBytesOut),
  family("totalproducerequests", "Partitions in produce requests", (counters) => counters.produceRequests),
  family("totalfetchrequests", "Partitions in fetch requests", (counters) => counters.fetchRequests),
  family(
    "failedproducerequests",
    "Failed produce requests, by partition",
    (counters) => counters.failedProduceRequests,
  ),
  family("failedfetchrequests", "Failed fetch requests, by partition", (counters) => counters.failedFetchRequests),
  family("producemessageconversions", "Produced messages that were converted", conversions),
  family("fetchmessageconversions", "Fetched messages that were converted", conversions),
];

export function* writeTopicMetrics(text: PrometheusTextWriter, traffic: TrafficCounters): IncrementalMetricsWrite {
  const topics = Array.from(traffic.topics(), ([topic, subject]) => ({
    labels: formatMetricLabels({ topic }),
    subject,
  }));
  yield* text.write(families, [{ labels: "", subject: traffic.sum() }, ...topics]);
}
