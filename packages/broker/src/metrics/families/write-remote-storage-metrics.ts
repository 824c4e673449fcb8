/** Remote storage by topic, as its partitions' leader sees it. A lag that grows fills the broker's disk. */
import type { RemoteStorage } from "../../remote-storage/remote-storage.ts";
import type { RemoteTopicMetrics } from "../../remote-storage/topic-metrics.ts";
import {
  defineCounter,
  defineGauge,
  formatMetricLabels,
  type IncrementalMetricsWrite,
  type MetricFamily,
  type PrometheusTextWriter,
  unlabelledMetricSubjects,
} from "../metrics-text.ts";

const prefix = "kafka_server_brokertopicmetrics";

const families: readonly MetricFamily<RemoteTopicMetrics>[] = [
  defineGauge(
    `${prefix}_remotecopylagbytes`,
    "Bytes of full segments that are not copied yet",
    ({ lagBytes }) => lagBytes,
  ),
  defineGauge(
    `${prefix}_remotecopylagsegments`,
    "Full segments that are not copied yet",
    ({ lagSegments }) => lagSegments,
  ),
  defineGauge(`${prefix}_remotelogsizebytes`, "Bytes of copied segments", ({ sizeInBytes }) => sizeInBytes),
  defineCounter(`${prefix}_remotecopybytes_total`, "Bytes copied to remote storage", ({ copyBytes }) => copyBytes),
  defineCounter(
    `${prefix}_remotecopyrequests_total`,
    "Segments copied to remote storage",
    ({ copyRequests }) => copyRequests,
  ),
  defineCounter(`${prefix}_remotecopyerrors_total`, "Failed attempts to copy segments", ({ copyErrors }) => copyErrors),
];

const ofNode: readonly MetricFamily<RemoteStorage>[] = [
  defineGauge(
    "samsa_remotestorage_disk_seconds_left",
    "Seconds until a disk with log directories is full at the rate of the last minutes; absent while none is filling",
    ({ diskSecondsLeft }) => diskSecondsLeft,
  ),
];

export function* writeRemoteStorageMetrics(
  text: PrometheusTextWriter,
  remoteStorage: RemoteStorage,
): IncrementalMetricsWrite {
  const topics = Array.from(remoteStorage.metrics(), ([topic, subject]) => ({
    labels: formatMetricLabels({ topic }),
    subject,
  }));
  yield* text.write(families, topics);
  yield* text.write(ofNode, unlabelledMetricSubjects(remoteStorage));
}
