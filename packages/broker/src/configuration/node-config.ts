/**
 * The configuration of a node at its start: the plain typed form of `server.properties`. Its creator (`samsa`'s
 * properties reader) validates the values and fills in defaults.
 *
 * Settings that can change while the node runs (dynamic broker configuration) are computed from `properties` and the
 * metadata image. Such keys appear here only where the node needs them before it has an image.
 */

import type { PeerServerRequest, ProcessorUsage, SaslOptions, ServerDescription } from "@samsa/client/connections";
import type { ObjectStore, World } from "@samsa/env";
import type { ScrubConfig } from "@samsa/log";
import type { SecurityProtocol } from "@samsa/metadata/configuration";
import type { SegmentDecryptorFactory } from "@samsa/tiered";
import type { JwksLoader } from "../logins/tokens/token-keys.ts";

export interface ListenerConfig {
  /** Kafka's listener name, upper case: PLAINTEXT, CONTROLLER … */
  readonly name: string;
  /** The address to bind; empty for all interfaces. */
  readonly host: string;
  /** 0 binds a free port. */
  readonly port: number;
  readonly securityProtocol: SecurityProtocol;
}

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** The address to which clients connect; port 0 stands for the bound port of the listener with that name. */
export interface AdvertisedListener extends Endpoint {
  readonly name: string;
}

/** An advertised listener as it is registered in the cluster's metadata. */
export interface RegisteredListener extends AdvertisedListener {
  /** 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL. */
  readonly securityProtocol: number;
}

export interface QuorumVoter extends Endpoint {
  readonly nodeId: number;
}

export type NodeRole = "broker" | "controller";

export interface NodeConfig {
  /** `node.id` */
  readonly nodeId: number;
  /** `process.roles` */
  readonly roles: readonly NodeRole[];
  /** `broker.rack` */
  readonly rack: string | null;
  /** `listeners`, including the controller's. */
  readonly listeners: readonly ListenerConfig[];
  /** `advertised.listeners`; a listener without an entry is advertised as it is bound. */
  readonly advertisedListeners: readonly AdvertisedListener[];
  /** `controller.listener.names` */
  readonly controllerListenerNames: readonly string[];
  /** `inter.broker.listener.name`, or the listener that is used by default. */
  readonly interBrokerListenerName: string;
  /** `controller.quorum.voters`; empty if the voters are in the log (kraft.version 1). */
  readonly quorumVoters: readonly QuorumVoter[];
  /** `controller.quorum.bootstrap.servers` */
  readonly quorumBootstrapServers: readonly Endpoint[];
  /** `controller.quorum.auto.join.enable` */
  readonly quorumAutoJoinEnable: boolean;
  /** This node's credentials for other nodes; undefined if none are needed. */
  readonly ownLogins?: { readonly atBrokers: SaslOptions | undefined; readonly atControllers: SaslOptions | undefined };
  /** Loads the keys that verify tokens (OAUTHBEARER). */
  readonly readTokenKeys?: JwksLoader;
  /** Returns the sidecar servers of this node, for its clients. */
  readonly describeServers?: () => readonly ServerDescription[];
  /** For the health report. */
  readonly describeProcessor?: () => ProcessorUsage | undefined;
  /** Undefined unless the node runs several brokers. */
  readonly cores?: CoreDirectory | undefined;
  /** Passes the request of another node's server to that of this node. Never rejects. */
  readonly requestServer?: (request: PeerServerRequest) => Promise<string | undefined>;
  /** The names of the TLS listeners at which this node connects to the others; undefined where it needs no TLS. */
  readonly encryptedAt?: { readonly brokers: string | undefined; readonly controllers: string | undefined };
  readonly quorum: QuorumTimings;
  /** `log.dirs`, else `log.dir`. */
  readonly logDirectories: readonly string[];
  /** `metadata.log.dir`, else the first of `log.dirs`. */
  readonly metadataLogDirectory: string;
  readonly metadataLog: MetadataLogConfig;
  /** The heap that producer entries, transactional ids and groups share. They have no limits without it. */
  readonly heapBytesMax?: number;
  readonly logs: LogStoreConfig;
  readonly network: NetworkConfig;
  readonly fetch: FetchConfig;
  readonly topics: TopicsConfig;
  readonly brokerLifecycle: BrokerLifecycleConfig;
  /** Undefined unless `remote.log.storage.system.enable` is true. */
  readonly remoteStorage?: RemoteStorageConfig;
  /** The absolute path of `samsa.tables.location` if that is a folder. DescribeConfigs reports it to nodes that join. */
  readonly tablesFolder?: string | undefined;
  /** Whether the broker compares its defaults for topics with those of the others. */
  readonly comparesDefaults?: boolean;
  /** The node reports those of them that have no effect. */
  readonly checkedSettings?: CheckedSettings;
  /** `samsa.disk.reserve.bytes`: -1 for the automatic reserve, 0 for none. If undefined, disks are not measured. */
  readonly diskReserveBytes?: number | undefined;
  /** `samsa.log.unsynced.max.bytes`; undefined disables the steady writeback. */
  readonly unsyncedBytesMax?: number | undefined;
  /** `samsa.log.sync.enable`; true by default. */
  readonly isSyncEnabled?: boolean;
  /** `samsa.log.truncated.max.bytes` */
  readonly truncatedBytesMax?: number | undefined;
  /** `samsa.log.replay.max.bytes`; undefined disables replay points. */
  readonly replayBytesMax?: number | undefined;
  /** `request.timeout.ms`: the timeout of controller requests, forwarded or in-process. */
  readonly requestTimeoutMs: number;
  /**
   * Every key that the configuration file or the command line sets, with its text: for DescribeConfigs and as defaults
   * of dynamic keys.
   */
  readonly properties: ReadonlyMap<string, string>;
}

/** Where the segments of tiered topics are copied to. */
export interface RemoteStorageConfig {
  readonly open: (world: World) => ObjectStore;
  /** The prefix of all object keys; empty or ending with "/", as it is configured. */
  readonly prefix: string;
  /** For segments that Apache Kafka has encrypted. */
  readonly decryption?: SegmentDecryptorFactory | undefined;
  /** `__remote_log_metadata`, if it has to be created. Undefined values follow the number of brokers. */
  readonly topic: {
    readonly partitions: number;
    readonly replicationFactor?: number | undefined;
    readonly minInSyncReplicas?: number | undefined;
  };
}

/** `controller.quorum.*` */
export interface QuorumTimings {
  readonly electionTimeoutMs: number;
  readonly electionBackoffMaxMs: number;
  readonly fetchTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly retryBackoffMs: number;
}

/** `metadata.*` */
export interface MetadataLogConfig {
  /** `metadata.log.segment.bytes` */
  readonly segmentBytes: number;
  /** `metadata.log.segment.ms` */
  readonly segmentMs: number;
  /** `internal.metadata.delete.delay.millis`: how long `.deleted` segments and snapshots are kept. */
  readonly fileDeleteDelayMs: number;
  /** `metadata.max.retention.bytes`; Infinity for -1. */
  readonly retentionBytesMax: number;
  /** `metadata.max.retention.ms`; Infinity for -1. */
  readonly retentionMsMax: number;
  /** `metadata.log.max.record.bytes.between.snapshots` */
  readonly recordBytesBetweenSnapshotsMax: number;
  /** `metadata.log.max.snapshot.interval.ms`; 0 disables it. */
  readonly snapshotIntervalMsMax: number;
  /** `metadata.max.idle.interval.ms`; 0 disables the NoOpRecord. */
  readonly idleIntervalMsMax: number;
}

/** `log.*` keys that apply to the node and not to a topic. */
export interface LogStoreConfig {
  /** The maximum number of open log files; the default suits a process with a low limit. */
  readonly openFilesMax?: number;
  /** `log.flush.scheduler.interval.ms`; Infinity for 2^63-1. */
  readonly flushCheckIntervalMs: number;
  /** `log.flush.offset.checkpoint.interval.ms` */
  readonly recoveryPointCheckpointIntervalMs: number;
  /** `log.flush.start.offset.checkpoint.interval.ms` */
  readonly logStartOffsetCheckpointIntervalMs: number;
  /** `replica.high.watermark.checkpoint.interval.ms` */
  readonly highWatermarkCheckpointIntervalMs: number;
  /** `log.retention.check.interval.ms` */
  readonly retentionCheckIntervalMs: number;
  /** `producer.id.expiration.ms` */
  readonly producerIdExpirationMs: number;
  /** `producer.id.expiration.check.interval.ms` */
  readonly producerIdExpirationCheckIntervalMs: number;
  /** `samsa.log.scrub.*` */
  readonly scrub: ScrubConfig;
}

export interface NetworkConfig extends ConnectionLimitsConfig {
  /** `socket.request.max.bytes`: a larger frame closes its connection. */
  readonly requestBytesMax: number;
  /**
   * `queued.max.requests`: the number of connections on which requests may wait for the node before producers are
   * paused.
   */
  readonly queuedRequestsMax: number;
  /** `queued.max.request.bytes`; Infinity for -1. */
  readonly queuedRequestBytesMax: number;
  /** `connections.max.idle.ms`; Infinity when negative. */
  readonly connectionsIdleMsMax: number;
}

/** Limits that may change while the node runs. */
export interface ConnectionLimitsConfig {
  /** `max.connections` */
  readonly connectionsMax: number;
  /** `max.connections.per.ip` */
  readonly connectionsPerIpMax: number;
  /** `max.connections.per.ip.overrides` */
  readonly connectionsPerIpOverrides: ReadonlyMap<string, number>;
}

export interface FetchConfig {
  /** `fetch.max.bytes` */
  readonly bytesMax: number;
  /** `max.incremental.fetch.session.cache.slots` */
  readonly sessionCacheSlots: number;
  /** `samsa.sendfile.min.bytes`: the smallest range of a segment that is sent without a copy; undefined if none is. */
  readonly rangeBytesMin: number | undefined;
}

export interface TopicsConfig {
  /** `auto.create.topics.enable` */
  readonly autoCreateEnable: boolean;
  /** `delete.topic.enable` */
  readonly deleteEnable: boolean;
  /** `num.partitions` */
  readonly defaultPartitions: number;
  /** `default.replication.factor` */
  readonly defaultReplicationFactor: number;
  /**
   * With more brokers than `default.replication.factor`, new topics get as many replicas as there are brokers, up to
   * this.
   */
  readonly defaultReplicationFactorMax: number;
  /** What a broker requests for automatically created topics. With -1 the controller's default applies. */
  readonly autoCreated: { readonly partitions: number; readonly replicationFactor: number };
  /** `max.request.partition.size.limit`: for DescribeTopicPartitions. */
  readonly describePartitionsMax: number;
}

export interface BrokerLifecycleConfig {
  /** `broker.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `broker.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `initial.broker.registration.timeout.ms` */
  readonly initialRegistrationTimeoutMs: number;
}

export interface CheckedSettings {
  /** The keys of `properties` whose values the user has chosen, unlike those that Samsa adds. */
  readonly keys: readonly string[];
  /** The keys that nothing reads from a node's settings. */
  readonly unknownKeys: readonly string[];
  /** The topics that the start creates unless they exist. */
  readonly initialTopics?: readonly InitialPartitions[];
}

export interface InitialPartitions {
  readonly name: string;
  /** -1 for the default. */
  readonly numPartitions: number;
}

/** A port on the loopback address at which a broker serves the other brokers of its node. */
export interface CoreEntrance {
  /** The addresses of the listener for which it stands. */
  readonly replaces: readonly Endpoint[];
  readonly port: number;
  /** In hexadecimal digits. */
  readonly secret: string;
}

/** How the processes of a node reach one of its brokers. */
export interface CoreAddresses {
  readonly listeners: readonly (Endpoint & { readonly advertised: Endpoint })[];
  readonly entrances: readonly CoreEntrance[];
}

/** Exchanges the addresses among the brokers of a node. */
export interface CoreDirectory {
  announce(own: CoreAddresses): void;
  /** Calls `listener` with the addresses of the other running brokers, at once and after each change. */
  watch(listener: (others: readonly CoreAddresses[]) => void): void;
}
