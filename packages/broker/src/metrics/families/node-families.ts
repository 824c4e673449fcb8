/** Metrics of a node's connections, waiting requests and process. */
import type { World } from "@samsa/env";
import type { RequestListener } from "../../connections/request-listener.ts";
import type { NodeServices } from "../../handlers/node-services.ts";
import type { ClientQuotas, ClientQuotaUsage } from "../../quotas/client-quotas.ts";
import { certificateExpiryMs } from "../../tls/certificate-expiry.ts";
import {
  defineCounter,
  defineGauge,
  formatMetricLabels,
  type IncrementalMetricsWrite,
  type LabelledMetricSubject,
  type MetricFamily,
  type PrometheusTextWriter,
  unlabelledMetricSubjects,
} from "../metrics-text.ts";
import type { NodeMetricsSources } from "../node-metrics.ts";
import { RecentRateMeter } from "../recent-rate.ts";

/** Values that only the process itself knows. */
export interface ProcessMetrics {
  /** The share of time in which the event loop was idle: 0 to 1. */
  readonly idleShare: number;
  readonly cpuSeconds: number;
  readonly residentBytes: number;
  /** Undefined if the platform does not provide it. */
  readonly openFiles: number | undefined;
  /** Undefined if the platform does not provide it. */
  readonly diskBytes?: { readonly read: number; readonly written: number } | undefined;
}

/** One event loop does the work of Kafka's handler and network threads. */
const ofProcess: readonly MetricFamily<ProcessMetrics>[] = [
  defineGauge(
    "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
    "Idle fraction of the event loop, 0 to 1",
    ({ idleShare }) => idleShare,
  ),
  defineGauge(
    "kafka_network_socketserver_networkprocessoravgidle_percent",
    "Idle fraction of the event loop, 0 to 1",
    ({ idleShare }) => idleShare,
  ),
  defineGauge("process_open_fds", "Open file descriptors", ({ openFiles }) => openFiles),
  defineGauge("process_resident_memory_bytes", "Resident memory of the process", ({ residentBytes }) => residentBytes),
  defineGauge("kafka_server_kafkaserver_linux_disk_read_bytes", "Bytes read from disks by this process", (of) => {
    return of.diskBytes?.read;
  }),
  defineGauge("kafka_server_kafkaserver_linux_disk_write_bytes", "Bytes written to disks by this process", (of) => {
    return of.diskBytes?.written;
  }),
  defineCounter("process_cpu_seconds_total", "CPU time of the process", ({ cpuSeconds }) => cpuSeconds),
];

/** Kafka's value for a running broker. */
const running = 3;

const ofServices: readonly MetricFamily<NodeServices>[] = [
  defineGauge("kafka_server_kafkaserver_brokerstate", "3: the broker is running", () => running),
  defineGauge("kafka_log_logmanager_offlinelogdirectorycount", "Offline log directories", ({ partitions }) => {
    return partitions.store.directories.filter(({ state }) => state === "offline").length;
  }),
  defineGauge(
    "samsa_io_threads",
    "Running worker threads",
    ({ partitions }) => partitions.store.batchThreads.workers.threadCount,
  ),
  defineCounter(
    "samsa_io_threads_busy_seconds_total",
    "Time that all worker threads have worked",
    ({ partitions }) => partitions.store.batchThreads.workers.busyMs / 1000,
  ),
  defineCounter(
    "samsa_io_threads_batches_total",
    "Batches that worker threads have validated",
    ({ partitions }) => partitions.store.batchThreads.validatedBatches,
  ),
];

/** kafka_exporter reports this for each broker; here each broker reports its own. */
const ofBroker: readonly MetricFamily<number>[] = [
  defineGauge("kafka_broker_info", "1, with the broker's id and address", (one) => one),
];

const waiting: readonly MetricFamily<number>[] = [
  defineGauge("kafka_server_delayedoperationpurgatory_purgatorysize", "Waiting requests", (count) => count),
];

const fetchedBytes: readonly MetricFamily<number>[] = [
  defineCounter(
    "samsa_fetch_sent_bytes_total",
    "Bytes of records in Fetch responses, by path: sendfile or copy",
    (n) => n,
  ),
];

interface ListenerMetrics {
  readonly listener: RequestListener;
  readonly creationRate: number;
  readonly certificateDays: number | undefined;
}

const prefix = "kafka_server_socket_server_metrics";
const ofListener: readonly MetricFamily<ListenerMetrics>[] = [
  defineGauge(`${prefix}_connection_count`, "Open connections", ({ listener }) => listener.connectionCount),
  defineGauge(
    `${prefix}_connection_creation_rate`,
    "New connections per second in the last minute",
    (of) => of.creationRate,
  ),
  defineCounter(
    `${prefix}_successful_authentication_total`,
    "Logins",
    ({ listener }) => listener.loginCounts.successful,
  ),
  defineCounter(
    `${prefix}_failed_authentication_total`,
    "Logins refused",
    ({ listener }) => listener.loginCounts.failed,
  ),
  defineGauge(
    `${prefix}_certificate_expiry_days`,
    "Days until the listener's certificate expires",
    (of) => of.certificateDays,
  ),
];

const ofSoftware: readonly MetricFamily<number>[] = [
  defineGauge(`${prefix}_connections_software`, "Open connections by client software", (count) => count),
];

const quota = "kafka_server_quota";
const ofHeldClients: readonly MetricFamily<ClientQuotaUsage>[] = [
  defineGauge(
    `${quota}_throttle_time`,
    "Remaining throttle time of a client with a quota (ms)",
    ({ throttleMs }) => throttleMs,
  ),
  defineGauge(`${quota}_rate`, "Usage per second: bytes, or percent of the event loop", ({ perSecond }) => perSecond),
];

const dayMs = 86_400_000;

export class NodeMetricFamilies {
  readonly #world: World;
  readonly #services: NodeServices;
  readonly #quotas: ClientQuotas;
  readonly #listeners: readonly { readonly listener: RequestListener; readonly rate: RecentRateMeter }[];

  constructor(
    world: World,
    { services, quotas, listeners }: Pick<NodeMetricsSources, "services" | "quotas" | "listeners">,
  ) {
    this.#world = world;
    this.#services = services;
    this.#quotas = quotas.clients;
    const nowMs = world.clock.monotonicMs();
    this.#listeners = listeners.map((listener) => ({
      listener,
      rate: new RecentRateMeter(nowMs, listener.connectionsMade),
    }));
  }

  *write(text: PrometheusTextWriter, process: ProcessMetrics): IncrementalMetricsWrite {
    const services = this.#services;
    yield* text.write(ofProcess, unlabelledMetricSubjects(process));
    yield* text.write(ofServices, unlabelledMetricSubjects(services));
    const { config, partitions } = services;
    const [endpoint] = partitions.visible.cluster.brokers.get(config.nodeId)?.endPoints ?? [];
    if (endpoint !== undefined) {
      const labels = formatMetricLabels({ id: config.nodeId, address: `${endpoint.host}:${endpoint.port}` });
      yield* text.write(ofBroker, [{ labels, subject: 1 }]);
    }
    yield* text.write(waiting, [
      { labels: formatMetricLabels({ delayedOperation: "Fetch" }), subject: services.parkedFetches.size },
    ]);
    yield* text.write(
      fetchedBytes,
      Object.entries(services.unsentFetchBytes.sent).map(([path, subject]) => ({
        labels: formatMetricLabels({ path }),
        subject,
      })),
    );
    yield* text.write(ofListener, this.#listenerMetrics());
    yield* text.write(
      ofHeldClients,
      this.#quotas.held(this.#world.clock.monotonicMs()).map((subject) => {
        const { resource, user, clientId } = subject;
        const labels = { resource, ...(user !== undefined && { user }), ...(clientId !== undefined && { clientId }) };
        return { labels: formatMetricLabels(labels), subject };
      }),
    );
    yield* text.write(ofSoftware, this.#software());
  }

  #listenerMetrics(): LabelledMetricSubject<ListenerMetrics>[] {
    const { clock } = this.#world;
    return this.#listeners.map(({ listener, rate }) => ({
      labels: listenerLabels(listener),
      subject: {
        listener,
        creationRate: rate.at(listener.connectionsMade, clock.monotonicMs()),
        certificateDays: this.#certificateDays(listener),
      },
    }));
  }

  #certificateDays({ config }: RequestListener): number | undefined {
    const certificate = this.#services.tls.ofListener(config.name)?.cert;
    if (certificate === undefined) return undefined;
    return (certificateExpiryMs(String(certificate)) - this.#world.clock.nowMs()) / dayMs;
  }

  #software(): LabelledMetricSubject<number>[] {
    return this.#listeners.flatMap(({ listener }) =>
      Array.from(listener.clientSoftware().values(), ({ name, version, count }) => ({
        labels: `${formatMetricLabels({ clientSoftwareName: name, clientSoftwareVersion: version })},${listenerLabels(listener)}`,
        subject: count,
      })),
    );
  }
}

/** Kafka has several network threads for each listener; here there is one for all. */
function listenerLabels({ config }: RequestListener): string {
  return formatMetricLabels({ listener: config.name, networkProcessor: 0 });
}
