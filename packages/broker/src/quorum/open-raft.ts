/** Opens this node's replica of the metadata log: its partition log, and raft on top of it. */
import { type BufferPool, completed, type World } from "@samsa/env";
import { type LogDirectory, makeFolderInLogDirectory, openPartitionLog } from "@samsa/log";
import { type MetadataRecord, metadataRecordSerde } from "@samsa/metadata";
import { createRaftClient, type RaftClient } from "@samsa/raft";
import { controllerEndpoints, staticQuorumVoters } from "../configuration/controller-options.ts";
import type { AdvertisedListener, Endpoint, NodeConfig } from "../configuration/node-config.ts";
import type { InterNodeSecurity } from "../other-nodes/inter-node-security.ts";
import { MetadataLog, metadataLogConfig } from "./metadata-log.ts";
import { connectToQuorum } from "./quorum-connections.ts";
import type { RaftTrafficCounters } from "./raft-traffic-counters.ts";
import { consumeSyncedMarker, writeSyncedMarker } from "./synced-marker.ts";

const metadataTopic = "__cluster_metadata";
const metadataTopicId = "AAAAAAAAAAAAAAAAAAAAAQ";

export interface OpenRaftOptions {
  readonly config: NodeConfig;
  readonly pool: BufferPool;
  readonly clusterId: string;
  readonly interNodeSecurity: InterNodeSecurity;
  readonly advertised: readonly AdvertisedListener[];
  /** `directory.id` of the metadata directory. */
  readonly directoryId: string;
  /** The log directory that contains the metadata log, if one does. */
  readonly logDirectory: LogDirectory | undefined;
  /** The log must be closed after raft, also if a later step fails. */
  readonly logOpened: (log: { close(): Promise<void> }) => void;
  /** Must be closed when raft has stopped. */
  readonly connected: (network: { close(): Promise<void> }) => void;
  readonly traffic: RaftTrafficCounters;
  readonly onFault: (error: unknown) => void;
}

/** Does not start the replica yet. */
export async function openRaft(world: World, options: OpenRaftOptions): Promise<RaftClient<MetadataRecord>> {
  const { config, pool, advertised, directoryId, onFault } = options;
  const directory = await makeFolderInLogDirectory(world.files, config.metadataLogDirectory, `${metadataTopic}-0`);
  const isSynced = await consumeSyncedMarker(world.files, config.metadataLogDirectory);
  const log = await openPartitionLog(world, {
    directory,
    topic: metadataTopic,
    partition: 0,
    topicId: metadataTopicId,
    config: metadataLogConfig(config.metadataLog),
    pool,
    isSynced,
    disk: options.logDirectory?.context.disk,
    failed: onFault,
  });
  options.logOpened({
    async close() {
      await log.close();
      // The files of a diskless node are only a cache.
      if (log.failure === undefined && world.journal === undefined)
        await writeSyncedMarker(world.files, config.metadataLogDirectory);
    },
  });
  // A voter reports the end of its log as durable, but the last process may have been killed before its sync.
  if (!isSynced && log.logEndOffset > 0) await completed((done) => log.sync(done));
  const network = connectToQuorum(world, config, options.interNodeSecurity.atControllers, options.traffic);
  const raft = createRaftClient<MetadataRecord>(world, {
    nodeId: config.nodeId,
    directoryId,
    directory,
    log: new MetadataLog(log, world.clock, world.journal),
    serde: metadataRecordSerde,
    staticVoters: staticQuorumVoters(config, advertised),
    endpoints: controllerEndpoints(config, advertised),
    listenerName: config.controllerListenerNames[0] ?? "",
    retention: {
      retentionBytes: orNegative(config.metadataLog.retentionBytesMax),
      retentionMs: orNegative(config.metadataLog.retentionMsMax),
    },
    fileDeleteDelayMs: config.metadataLog.fileDeleteDelayMs,
    quorum: {
      clusterId: options.clusterId,
      network,
      bootstrapServers: config.quorumBootstrapServers.filter((server) => !isOwn(server, advertised)),
      timings: config.quorum,
      regainsVote: config.roles.includes("controller"),
      joins: config.quorumAutoJoinEnable && config.roles.includes("controller"),
    },
    onFault,
  });
  options.connected(network);
  return raft;
}

/** A node that is among its own bootstrap servers must not send requests to itself. */
function isOwn({ host, port }: Endpoint, advertised: readonly AdvertisedListener[]): boolean {
  return advertised.some((listener) => listener.host === host && listener.port === port);
}

function orNegative(unlimited: number): number {
  return Number.isFinite(unlimited) ? unlimited : -1;
}
