/** Metrics of a node's connections, waiting requests and process. */
import { X509Certificate } from "node:crypto";
import type { World } from "@samsa/env";
import type { RequestListener } from "../../connections/request-listener.ts";
import type { NodeServices } from "../../handlers/node-services.ts";
import type { ClientQuotas, ClientQuotaUsage } from "../../quotas/client-quotas.ts";
import {
  counter,
  gauge,
  type Labelled,
  labelsOf,
  type MetricFamily,
  type MetricsPageSteps,
  type MetricsText,
  unlabelled,
} from "../metrics-text.ts";
import type { NodeMetricsSources } from "../node-metrics.ts";
import { RecentRate } from "../recent-rate.ts";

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
  gauge(
    "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
    "Idle fraction of the event loop, 0 to 1",
    ({ idleShare }) => idleShare,
  ),
  gauge(
    "kafka_network_socketserver_networkprocessoravgidle_percent",
    "Idle fraction of the event loop, 0 to 1",
    ({ idleShare }) => idleShare,
  ),
  gauge("process_open_fds", "Open file descriptors", ({ openFiles }) => openFiles),
  gauge("process_resident_memory_bytes", "Resident memory of the process", ({ residentBytes }) => residentBytes),
  gauge("kafka_server_kafkaserver_linux_disk_read_bytes", "Bytes read from disks by this process", (of) => {
    return of.diskBytes?.read;
  }),
  gauge("kafka_server_kafkaserver_linux_disk_write_bytes", "Bytes written to disks by this process", (of) => {
    return of.diskBytes?.written;
  }),
  counter("process_cpu_seconds_total", "CPU time of the process", ({ cpuSeconds }) => cpuSeconds),
];

/** Kafka's value for a running broker. */
const running = 3;

const ofServices: readonly MetricFamily<NodeServices>[] = [
  gauge("kafka_server_kafkaserver_brokerstate", "3: the broker is running", () => running),
  gauge("kafka_log_logmanager_offlinelogdirectorycount", "Offline log directories", ({ partitions }) => {
    return partitions.store.directories.filter(({ state }) => state === "offline").length;
  }),
];

/** kafka_exporter reports this for each broker; here each broker reports its own. */
const ofBroker: readonly MetricFamily<number>[] = [
  gauge("kafka_broker_info", "1, with the broker's id and address", (one) => one),
];

const waiting: readonly MetricFamily<number>[] = [
  gauge("kafka_server_delayedoperationpurgatory_purgatorysize", "Waiting requests", (count) => count),
];

const fetchedBytes: readonly MetricFamily<number>[] = [
  counter("samsa_fetch_sent_bytes_total", "Bytes of records in Fetch responses, by path: sendfile or copy", (n) => n),
];

interface ListenerMetrics {
  readonly listener: RequestListener;
  readonly creationRate: number;
  readonly certificateDays: number | undefined;
}

const prefix = "kafka_server_socket_server_metrics";
const ofListener: readonly MetricFamily<ListenerMetrics>[] = [
  gauge(`${prefix}_connection_count`, "Open connections", ({ listener }) => listener.connectionCount),
  gauge(`${prefix}_connection_creation_rate`, "New connections per second in the last minute", (of) => of.creationRate),
  counter(`${prefix}_successful_authentication_total`, "Logins", ({ listener }) => listener.loginCounts.successful),
  counter(`${prefix}_failed_authentication_total`, "Logins refused", ({ listener }) => listener.loginCounts.failed),
  gauge(
    `${prefix}_certificate_expiry_days`,
    "Days until the listener's certificate expires",
    (of) => of.certificateDays,
  ),
];

const ofSoftware: readonly MetricFamily<number>[] = [
  gauge(`${prefix}_connections_software`, "Open connections by client software", (count) => count),
];

const quota = "kafka_server_quota";
const ofHeldClients: readonly MetricFamily<ClientQuotaUsage>[] = [
  gauge(
    `${quota}_throttle_time`,
    "Remaining throttle time of a client with a quota (ms)",
    ({ throttleMs }) => throttleMs,
  ),
  gauge(`${quota}_rate`, "Usage per second: bytes, or percent of the event loop", ({ perSecond }) => perSecond),
];

const dayMs = 86_400_000;

export class NodeFamilies {
  readonly #world: World;
  readonly #services: NodeServices;
  readonly #quotas: ClientQuotas;
  readonly #listeners: readonly { readonly listener: RequestListener; readonly rate: RecentRate }[];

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
      rate: new RecentRate(nowMs, listener.connectionsMade),
    }));
  }

  *write(text: MetricsText, process: ProcessMetrics): MetricsPageSteps {
    const services = this.#services;
    yield* text.write(ofProcess, unlabelled(process));
    yield* text.write(ofServices, unlabelled(services));
    const { config, partitions } = services;
    const [endpoint] = partitions.visible.cluster.brokers.get(config.nodeId)?.endPoints ?? [];
    if (endpoint !== undefined) {
      const labels = labelsOf({ id: config.nodeId, address: `${endpoint.host}:${endpoint.port}` });
      yield* text.write(ofBroker, [{ labels, subject: 1 }]);
    }
    yield* text.write(waiting, [
      { labels: labelsOf({ delayedOperation: "Fetch" }), subject: services.parkedFetches.size },
    ]);
    yield* text.write(
      fetchedBytes,
      Object.entries(services.unsentFetchBytes.sent).map(([path, subject]) => ({
        labels: labelsOf({ path }),
        subject,
      })),
    );
    yield* text.write(ofListener, this.#listenerMetrics());
    yield* text.write(
      ofHeldClients,
      this.#quotas.held(this.#world.clock.monotonicMs()).map((subject) => {
        const { resource, user, clientId } = subject;
        const labels = { resource, ...(user !== undefined && { user }), ...(clientId !== undefined && { clientId }) };
        return { labels: labelsOf(labels), subject };
      }),
    );
    yield* text.write(ofSoftware, this.#software());
  }

  #listenerMetrics(): Labelled<ListenerMetrics>[] {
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
    const { validToDate } = new X509Certificate(String(certificate));
    return (validToDate.getTime() - this.#world.clock.nowMs()) / dayMs;
  }

  #software(): Labelled<number>[] {
    return this.#listeners.flatMap(({ listener }) =>
      Array.from(listener.clientSoftware().values(), ({ name, version, count }) => ({
        labels: `${labelsOf({ clientSoftwareName: name, clientSoftwareVersion: version })},${listenerLabels(listener)}`,
        subject: count,
      })),
    );
  }
}

/** Kafka has several network threads for each listener; here there is one for all. */
function listenerLabels({ config }: RequestListener): string {
  return labelsOf({ listener: config.name, networkProcessor: 0 });
}
