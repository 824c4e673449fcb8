/** Converts Kafka's configuration keys to the typed configuration of a node. */

import { hostname } from "node:os";
import { resolve } from "node:path";
import type { AdvertisedListener, Endpoint, NodeConfig, NodeRole } from "@samsa/broker";
import { StartError } from "@samsa/commands/calling";
import { saslOptionsFromLogin } from "@samsa/commands/logins";
import { folderOfFileUrl } from "@samsa/env/platform";
import {
  type BrokerConfig,
  type BrokerListeners,
  configuredLogDirectories,
  connectionsPerIpOverrides,
  type InterNodeLogin,
  type ListenerEndpoint,
  parseBootstrapServers,
  parseQuorumVoters,
  readInterNodeLogins,
  readListeners,
} from "@samsa/metadata/configuration";
import { tablesLocationKey } from "@samsa/servers";
import { isWildcardAddress } from "@samsa/servers/machine-name";
import { readJwks } from "../logins/token-keys.ts";
import { heapBytesMaxForNode } from "../process/heap-limit.ts";
import { openFilesMaxForNode } from "../process/open-files.ts";
import { parseRemoteStorageConfig } from "./remote-storage.ts";
import {
  diskReserveBytesOf,
  isSyncEnabledIn,
  replayBytesMaxOf,
  replicationFactorMaxKey,
  replicationFactorMaxOf,
  scrubConfigOf,
  sendfileBytesMinOf,
  truncatedBytesMaxOf,
  unsyncedBytesMaxOf,
} from "./samsa-keys.ts";

/**
 * `config` must be validated (`validateServerProperties`). `machineName`: advertised for listeners that are bound to all
 * addresses. `tablesLocation`: where the node writes tables, which joining nodes must learn also if no setting names it.
 */
export function buildNodeConfig(config: BrokerConfig, machineName = hostname(), tablesLocation?: string): NodeConfig {
  const properties = new Map(config.layers.fixed);
  if (tablesLocation !== undefined) properties.set(tablesLocationKey, tablesLocation);
  const listeners = readListeners(config);
  const directories = configuredLogDirectories(config).map((path) => resolve(path));
  const remoteStorage = parseRemoteStorageConfig(config);
  return {
    nodeId: config.number("node.id"),
    roles: config.list("process.roles").map(roleOf),
    rack: config.stringOrNull("broker.rack"),
    listeners: listeners.listeners,
    advertisedListeners: [...listeners.advertisedBroker, ...listeners.advertisedController].map((listener) =>
      advertisedListener(listener, machineName),
    ),
    controllerListenerNames: listeners.controllerListenerNames,
    interBrokerListenerName: listeners.interBrokerListenerName,
    ownLogins: ownLoginsOf(config, listeners),
    readTokenKeys: readJwks,
    encryptedAt: encryptedAt(listeners),
    quorumVoters: parseQuorumVoters(config.list("controller.quorum.voters")).filter((voter) => voter !== undefined),
    quorumBootstrapServers: parseBootstrapServers(config.list("controller.quorum.bootstrap.servers")).filter(
      (server): server is Endpoint => server !== undefined,
    ),
    quorumAutoJoinEnable: config.boolean("controller.quorum.auto.join.enable"),
    logDirectories: directories,
    metadataLogDirectory: metadataLogDirectory(config),
    ...(remoteStorage === undefined ? {} : { remoteStorage }),
    tablesFolder: tablesFolderOf(properties),
    comparesDefaults: true,
    diskReserveBytes: diskReserveBytesOf(properties),
    unsyncedBytesMax: unsyncedBytesMaxOf(properties),
    isSyncEnabled: isSyncEnabledIn(properties),
    truncatedBytesMax: truncatedBytesMaxOf(properties),
    replayBytesMax: replayBytesMaxOf(properties),
    requestTimeoutMs: config.number("request.timeout.ms"),
    properties,
    ...quorumSettings(config),
    heapBytesMax: heapBytesMaxForNode(),
    ...logSettings(config),
    ...servingSettings(config),
  };
}

/** V8 allows each process the heap of the whole machine or container, which the brokers of a node must share. */
export function withShareOfHeap(config: NodeConfig, coreCount: number): NodeConfig {
  return { ...config, heapBytesMax: heapBytesMaxForNode() / coreCount };
}

function tablesFolderOf(properties: ReadonlyMap<string, string>): string | undefined {
  const location = folderOfFileUrl(properties.get(tablesLocationKey)?.trim() ?? "");
  return location && !location.includes("://") ? resolve(location) : undefined;
}

/** Returns the absolute path of `metadata.log.dir`, or by default of the first log directory. */
export function metadataLogDirectory(config: BrokerConfig): string {
  return resolve(config.stringOrNull("metadata.log.dir") ?? configuredLogDirectories(config)[0] ?? "");
}

function roleOf(role: string): NodeRole {
  return role === "broker" ? "broker" : "controller";
}

/** Throws `StartError`. */
function ownLoginsOf(config: BrokerConfig, listeners: BrokerListeners): Required<NodeConfig>["ownLogins"] {
  try {
    const { atBrokers, atControllers } = readInterNodeLogins(config, listeners);
    const options = (login: InterNodeLogin | undefined) =>
      login === undefined ? undefined : saslOptionsFromLogin(login);
    return { atBrokers: options(atBrokers), atControllers: options(atControllers) };
  } catch (error) {
    throw Error.isError(error) ? new StartError(error.message) : error;
  }
}

function encryptedAt(all: BrokerListeners): Required<NodeConfig>["encryptedAt"] {
  const { interBrokerListenerName, controllerListenerNames, protocolOf } = all;
  const ifEncrypted = (name = "") => (protocolOf.get(name)?.endsWith("SSL") ? name : undefined);
  return { brokers: ifEncrypted(interBrokerListenerName), controllers: ifEncrypted(controllerListenerNames[0]) };
}

function advertisedListener({ name, host, port }: ListenerEndpoint, machineName: string): AdvertisedListener {
  return { name, host: isWildcardAddress(host) ? machineName : host, port };
}

/** Returns the name, host and port at which each controller listener of this node can be reached. */
export function controllerEndpoints(config: BrokerConfig, machineName: string): AdvertisedListener[] {
  return readListeners(config).advertisedController.map((listener) => advertisedListener(listener, machineName));
}

/** -1 and 2^63-1 stand for "no limit". */
function unlimited(value: number): number {
  return value < 0 || value > Number.MAX_SAFE_INTEGER ? Number.POSITIVE_INFINITY : value;
}

function quorumSettings(config: BrokerConfig): Pick<NodeConfig, "quorum" | "metadataLog"> {
  return {
    quorum: {
      electionTimeoutMs: config.number("controller.quorum.election.timeout.ms"),
      electionBackoffMaxMs: config.number("controller.quorum.election.backoff.max.ms"),
      fetchTimeoutMs: config.number("controller.quorum.fetch.timeout.ms"),
      requestTimeoutMs: config.number("controller.quorum.request.timeout.ms"),
      retryBackoffMs: config.number("controller.quorum.retry.backoff.ms"),
    },
    metadataLog: {
      segmentBytes:
        config.numberOrNull("internal.metadata.log.segment.bytes") ?? config.number("metadata.log.segment.bytes"),
      segmentMs: unlimited(config.number("metadata.log.segment.ms")),
      fileDeleteDelayMs: config.number("internal.metadata.delete.delay.millis"),
      retentionBytesMax: unlimited(config.number("metadata.max.retention.bytes")),
      retentionMsMax: unlimited(config.number("metadata.max.retention.ms")),
      recordBytesBetweenSnapshotsMax: config.number("metadata.log.max.record.bytes.between.snapshots"),
      snapshotIntervalMsMax: config.number("metadata.log.max.snapshot.interval.ms"),
      idleIntervalMsMax: config.number("metadata.max.idle.interval.ms"),
    },
  };
}

function logSettings(config: BrokerConfig): Pick<NodeConfig, "logs" | "topics"> {
  return {
    logs: {
      openFilesMax: openFilesMaxForNode(),
      flushCheckIntervalMs: unlimited(config.number("log.flush.scheduler.interval.ms")),
      recoveryPointCheckpointIntervalMs: config.number("log.flush.offset.checkpoint.interval.ms"),
      logStartOffsetCheckpointIntervalMs: config.number("log.flush.start.offset.checkpoint.interval.ms"),
      highWatermarkCheckpointIntervalMs: config.number("replica.high.watermark.checkpoint.interval.ms"),
      retentionCheckIntervalMs: config.number("log.retention.check.interval.ms"),
      producerIdExpirationMs: config.number("producer.id.expiration.ms"),
      producerIdExpirationCheckIntervalMs: config.number("producer.id.expiration.check.interval.ms"),
      scrub: scrubConfigOf(config.layers.fixed),
    },
    topics: {
      autoCreateEnable: config.boolean("auto.create.topics.enable"),
      deleteEnable: config.boolean("delete.topic.enable"),
      defaultPartitions: config.number("num.partitions"),
      defaultReplicationFactor: config.number("default.replication.factor"),
      defaultReplicationFactorMax: config.isSet("default.replication.factor")
        ? config.number("default.replication.factor")
        : replicationFactorMaxOf(config.layers.fixed),
      autoCreated: autoCreatedTopicsOf(config),
      describePartitionsMax: config.number("max.request.partition.size.limit"),
    },
  };
}

function servingSettings(config: BrokerConfig): Pick<NodeConfig, "network" | "fetch" | "brokerLifecycle"> {
  return {
    network: {
      requestBytesMax: config.number("socket.request.max.bytes"),
      queuedRequestsMax: config.number("queued.max.requests"),
      queuedRequestBytesMax: unlimited(config.number("queued.max.request.bytes")),
      connectionsIdleMsMax: unlimited(config.number("connections.max.idle.ms")),
      connectionsMax: config.number("max.connections"),
      connectionsPerIpMax: config.number("max.connections.per.ip"),
      connectionsPerIpOverrides: connectionsPerIpOverrides(config),
    },
    fetch: {
      bytesMax: config.number("fetch.max.bytes"),
      sessionCacheSlots: config.number("max.incremental.fetch.session.cache.slots"),
      rangeBytesMin: sendfileBytesMinOf(config.layers.fixed),
    },
    brokerLifecycle: {
      heartbeatIntervalMs: config.number("broker.heartbeat.interval.ms"),
      sessionTimeoutMs: config.number("broker.session.timeout.ms"),
      initialRegistrationTimeoutMs: config.number("initial.broker.registration.timeout.ms"),
    },
  };
}

/** With -1, the controller uses its own default. */
function autoCreatedTopicsOf(config: BrokerConfig): NodeConfig["topics"]["autoCreated"] {
  const { fixed } = config.layers;
  const partitions = config.isSet("num.partitions") ? config.number("num.partitions") : -1;
  if (config.isSet("default.replication.factor"))
    return { partitions, replicationFactor: config.number("default.replication.factor") };
  if (!fixed.has(replicationFactorMaxKey)) return { partitions, replicationFactor: -1 };
  // Only the controller can choose by the number of brokers.
  return { partitions, replicationFactor: replicationFactorMaxOf(fixed) > 1 ? -1 : 1 };
}
