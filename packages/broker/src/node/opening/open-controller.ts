/**
 * Opens the parts that follow the metadata log on every node: the images, this node's own controller, and the channel
 * to the active one.
 *
 * Invariant: images are notified of a commit before the controller responds, so that whoever gets the response finds
 * the change.
 */
import { FileSystemError } from "@samsa/env";
import {
  Controller,
  defaultBootstrapRecords,
  MetadataLoader,
  type MetadataPublisher,
  type MetadataRecord,
  metadataRecordSerde,
  SnapshotGenerator,
  UnsupportedFeatureLevelError,
} from "@samsa/metadata";
import { type RaftClient, readBootstrapCheckpoint } from "@samsa/raft";
import { buildControllerConfig } from "../../configuration/controller-options.ts";
import { ControllerChannel } from "../../controller-channel/controller-channel.ts";
import { localQuorumAdministration } from "../../controller-channel/quorum-administration.ts";
import { nodeRefusesConnections } from "../../other-nodes/refused-ports.ts";
import { MetadataImageWaiter } from "../joining/metadata-image-waiter.ts";
import type { NodeStartupContext } from "./node-startup.ts";

export interface OpenedController {
  /** This node's controller, which may not be the active one. */
  readonly controller: Controller;
  readonly channel: ControllerChannel;
  readonly loader: MetadataLoader;
}

/** Does not start the replica yet. */
export async function openController(
  startup: NodeStartupContext,
  raft: RaftClient<MetadataRecord>,
  leaderChanged: () => void,
): Promise<OpenedController> {
  const { world, options } = startup;
  const { config, clusterId } = options;
  const bootstrap = await readBootstrapCheckpoint(world, config.metadataLogDirectory, metadataRecordSerde);
  const controller: Controller = new Controller({
    clock: world.clock,
    random: world.random,
    logger: world.logger,
    raft,
    refusesConnections: (nodeId) => nodeRefusesConnections(world, config, controller.image.cluster, nodeId),
    config: buildControllerConfig(config, {
      clusterId,
      bootstrapRecords: bootstrap ?? defaultBootstrapRecords(),
      isDiskless: world.journal !== undefined,
      // The directory has the file meta.properties.
      fileNamesIgnoreCase: world.files.statusNow(`${config.metadataLogDirectory}/META.PROPERTIES`) !== undefined,
    }),
  });
  const published = new MetadataImageWaiter(world.clock);
  const toWatch: MetadataPublisher = {
    name: "watch",
    onMetadataUpdate(_, image) {
      options.authorizer.metadataChanged?.(image);
      published.changed(image);
    },
  };
  const loader = new MetadataLoader(world.logger, [snapshotGenerator(startup, raft), toWatch], raft);
  const channel = new ControllerChannel(world, {
    nodeId: config.nodeId,
    controller,
    quorum: localQuorumAdministration(() => raft.requests),
    // Undefined if this node leads: its own controller is about to become active.
    leaderEndpoint: () => (raft.leader.leaderId === config.nodeId ? undefined : raft.leaderEndpoint),
    knows: (endOffset, waitMsMax) =>
      published.until(loader.image, ({ provenance }) => provenance.lastContainedOffset + 1 >= endOffset, waitMsMax),
    requestTimeoutMs: config.requestTimeoutMs,
    security: options.interNodeSecurity.atControllers,
    heartbeatTimeoutMs: config.brokerLifecycle.sessionTimeoutMs / 2,
  });
  startup.closeWith(() => channel.close());
  raft.register(loader);
  raft.register({
    handleCommit: (batch) => controller.handleCommit(batch),
    handleLoadSnapshot: (snapshot) => controller.handleLoadSnapshot(snapshot),
    handleLeaderChange(leader) {
      try {
        controller.handleLeaderChange(leader);
      } catch (error) {
        // The log is intact and this is not a bug: the operator has to act first.
        if (!(error instanceof UnsupportedFeatureLevelError)) throw error;
        startup.refuse(error);
      }
      channel.leaderChanged();
      leaderChanged();
    },
    beginShutdown() {
      controller.beginShutdown();
      void channel.close();
    },
  });
  return { controller, channel, loader };
}

function snapshotGenerator(
  { world, options }: NodeStartupContext,
  raft: RaftClient<MetadataRecord>,
): SnapshotGenerator {
  const { metadataLog } = options.config;
  return new SnapshotGenerator({
    clock: world.clock,
    logger: world.logger,
    raft,
    recordBytesBetweenSnapshotsMax: metadataLog.recordBytesBetweenSnapshotsMax,
    snapshotIntervalMsMax: metadataLog.snapshotIntervalMsMax,
    failed(error) {
      // As in Kafka, the node continues: the log still has everything that the snapshot was to contain, and the next
      // one is written as usual.
      if (error instanceof FileSystemError)
        world.logger.error("A metadata snapshot could not be written; the next one will be attempted as scheduled", {
          error,
        });
      else options.onFault(error);
    },
  });
}
