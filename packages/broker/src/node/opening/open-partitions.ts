/** The partitions of a node, and the parts that follow the images that become visible. */
import type { MetadataImage } from "@samsa/metadata/image";
import type { DynamicConnectionLimits } from "../../configuration/dynamic-limits.ts";
import type { EffectiveConfiguration } from "../../configuration/effective-configuration.ts";
import type { TopicLogConfigs } from "../../configuration/topic-log-configs.ts";
import type { RequestListener } from "../../connections/request-listener.ts";
import { ReplicaDirectoryReporter } from "../../partitions/directories/replica-directories.ts";
import { HostedPartitions } from "../../partitions/partitions.ts";
import { openReplicationService } from "../../replication/open-replication.ts";
import type { ReplicationService } from "../../replication/replication.ts";
import { MetadataImageWaiter } from "../joining/metadata-image-waiter.ts";
import type { NodeStartupContext } from "./node-startup.ts";
import type { LogStoreLoader } from "./open-log-store.ts";

export interface OpenPartitionsDependencies {
  readonly configuration: EffectiveConfiguration;
  readonly logConfigs: TopicLogConfigs;
  readonly limits: DynamicConnectionLimits;
  readonly listeners: readonly RequestListener[];
  readonly logs: LogStoreLoader;
}

export interface OpenedPartitions {
  readonly partitions: HostedPartitions;
  readonly replication: ReplicationService;
  readonly replicaDirectories: ReplicaDirectoryReporter;
  readonly watch: MetadataImageWaiter;
  /** From now on `notify` is called with every image that becomes visible. */
  readonly whenVisible: (notify: (image: MetadataImage) => void) => void;
}

/** They must not get images before the logs are loaded. */
export function openPartitions(
  { world, options }: NodeStartupContext,
  parts: OpenPartitionsDependencies,
): OpenedPartitions {
  const { configuration, logConfigs, limits, listeners, logs } = parts;
  const { config, pool, interNodeSecurity } = options;
  const { nodeId } = config;
  const watch = new MetadataImageWaiter(world.clock);
  const replication = openReplicationService(world, {
    config,
    configuration,
    pool,
    security: interNodeSecurity.atBrokers,
  });
  const notified: ((image: MetadataImage) => void)[] = [
    (image) => watch.changed(image),
    (image) => limits.update(image, listeners),
    (image) => replication.update(image),
    (image) => logs.store.updateCleaner(logConfigs.cleaner(image)),
    (image) => logs.store.updateIoThreads(logConfigs.ioThreads(image)),
    (image) => logs.store.updateMoves(logConfigs.movesBytesPerSecondMax(image)),
    (image) => logs.store.updateProducerIdExpiration(logConfigs.producerIdExpirationMs(image)),
  ];
  const replicaDirectories = new ReplicaDirectoryReporter({ nodeId, logger: world.logger.child("ReplicaDirectories") });
  const partitions = new HostedPartitions({
    nodeId,
    get store() {
      return logs.store;
    },
    replicaDirectories,
    logger: world.logger.child("Partitions"),
    context: replication,
    logConfigFor: (topic, image) => logConfigs.for(topic, image),
    onVisible(image) {
      for (const notify of notified) notify(image);
    },
    failed: (error) => options.onFault(error),
  });
  const whenVisible = (notify: (image: MetadataImage) => void) => void notified.push(notify);
  return { partitions, replication, replicaDirectories, watch, whenVisible };
}
