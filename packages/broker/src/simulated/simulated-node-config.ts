/**
 * The configuration of a node on a simulated host: Kafka's defaults, except for intervals and sizes that provoke rare
 * cases. Kafka's keys can change how soon a failed node is noticed, and how often retention is checked.
 */
import type { Endpoint, NodeConfig, NodeRole, QuorumVoter } from "../configuration/node-config.ts";

export const simulatedClientPort = 9092;
export const simulatedControllerPort = 9093;

export interface SimulatedNodeOptions {
  readonly nodeId: number;
  readonly host: string;
  readonly roles?: readonly NodeRole[];
  readonly rack?: string;
  /** The first one is the metadata directory. */
  readonly directories?: readonly string[];
  /** Empty if the voters are in the log. */
  readonly voters?: readonly QuorumVoter[];
  readonly bootstrapServers?: readonly Endpoint[];
  /** Additional Kafka configuration. */
  readonly settings?: Readonly<Record<string, string>>;
}

export function simulatedNodeConfig(options: SimulatedNodeOptions): NodeConfig {
  const { nodeId, host, roles = ["broker", "controller"], directories = ["/data"], settings = {} } = options;
  const { voters = [], bootstrapServers = [] } = options;
  const listeners = [
    { name: "PLAINTEXT", host, port: simulatedClientPort, securityProtocol: "PLAINTEXT", role: "broker" },
    { name: "CONTROLLER", host, port: simulatedControllerPort, securityProtocol: "PLAINTEXT", role: "controller" },
  ] as const;
  const own = listeners.filter(({ role }) => roles.includes(role)).map(({ role: _, ...listener }) => listener);
  const properties = new Map([
    ["node.id", String(nodeId)],
    ["process.roles", roles.join(",")],
    ["listeners", own.map(({ name, port }) => `${name}://${host}:${port}`).join(",")],
    ["controller.listener.names", "CONTROLLER"],
    ["controller.quorum.voters", voters.map((voter) => `${voter.nodeId}@${voter.host}:${voter.port}`).join(",")],
    [
      "controller.quorum.bootstrap.servers",
      bootstrapServers.map((server) => `${server.host}:${server.port}`).join(","),
    ],
    ["log.dirs", directories.join(",")],
    ["log.segment.delete.delay.ms", "2000"],
    ...Object.entries(settings),
  ]);
  return {
    nodeId,
    roles,
    rack: options.rack ?? null,
    listeners: own,
    advertisedListeners: [],
    controllerListenerNames: ["CONTROLLER"],
    interBrokerListenerName: "PLAINTEXT",
    quorumVoters: voters,
    quorumBootstrapServers: bootstrapServers,
    quorumAutoJoinEnable: false,
    logDirectories: directories,
    metadataLogDirectory: directories[0] ?? "",
    requestTimeoutMs: 30_000,
    ...("samsa.disk.reserve.bytes" in settings && { diskReserveBytes: Number(settings["samsa.disk.reserve.bytes"]) }),
    ...("samsa.log.truncated.max.bytes" in settings && {
      truncatedBytesMax: Number(settings["samsa.log.truncated.max.bytes"]),
    }),
    properties: new Map([...properties].filter(([, value]) => value !== "")),
    brokerLifecycle: {
      heartbeatIntervalMs: Number(settings["broker.heartbeat.interval.ms"] ?? 2000),
      sessionTimeoutMs: Number(settings["broker.session.timeout.ms"] ?? 9000),
      initialRegistrationTimeoutMs: 60_000,
    },
    metadataLog,
    quorum: {
      ...quorum,
      electionTimeoutMs: Number(settings["controller.quorum.election.timeout.ms"] ?? quorum.electionTimeoutMs),
      fetchTimeoutMs: Number(settings["controller.quorum.fetch.timeout.ms"] ?? quorum.fetchTimeoutMs),
    },
    ...servingConfig,
    network: {
      ...servingConfig.network,
      requestBytesMax: Number(settings["socket.request.max.bytes"] ?? servingConfig.network.requestBytesMax),
    },
    logs: {
      ...servingConfig.logs,
      retentionCheckIntervalMs: Number(
        settings["log.retention.check.interval.ms"] ?? servingConfig.logs.retentionCheckIntervalMs,
      ),
    },
  };
}

const { quorum, metadataLog }: Pick<NodeConfig, "quorum" | "metadataLog"> = {
  quorum: {
    electionTimeoutMs: 1000,
    electionBackoffMaxMs: 1000,
    fetchTimeoutMs: 2000,
    requestTimeoutMs: 2000,
    retryBackoffMs: 20,
  },
  // Small segments and frequent snapshots, so that tests cover starts from snapshots and deleted segments.
  metadataLog: {
    segmentBytes: 4096,
    segmentMs: 604_800_000,
    fileDeleteDelayMs: 60_000,
    retentionBytesMax: 16_384,
    retentionMsMax: 604_800_000,
    recordBytesBetweenSnapshotsMax: 3000,
    snapshotIntervalMsMax: 3_600_000,
    idleIntervalMsMax: 500,
  },
};

const servingConfig: Pick<NodeConfig, "logs" | "network" | "fetch" | "topics"> = {
  logs: {
    flushCheckIntervalMs: 1000,
    recoveryPointCheckpointIntervalMs: 3000,
    logStartOffsetCheckpointIntervalMs: 3000,
    highWatermarkCheckpointIntervalMs: 1000,
    retentionCheckIntervalMs: 300_000,
    producerIdExpirationMs: 86_400_000,
    producerIdExpirationCheckIntervalMs: 600_000,
    scrub: { intervalMs: 2000, bytesPerSecondMax: 1_048_576 },
  },
  network: {
    requestBytesMax: 1_048_576,
    queuedRequestsMax: 500,
    queuedRequestBytesMax: Number.POSITIVE_INFINITY,
    connectionsIdleMsMax: 600_000,
    connectionsMax: 1000,
    connectionsPerIpMax: 1000,
    connectionsPerIpOverrides: new Map(),
  },
  // Simulated logs are small, and their fetches should take both paths.
  fetch: { bytesMax: 57_671_680, sessionCacheSlots: 4, rangeBytesMin: 300 },
  topics: {
    autoCreateEnable: false,
    deleteEnable: true,
    defaultPartitions: 1,
    defaultReplicationFactor: 1,
    defaultReplicationFactorMax: 1,
    autoCreated: { partitions: -1, replicationFactor: -1 },
    describePartitionsMax: 2000,
  },
};
