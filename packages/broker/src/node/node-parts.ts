/** Opens a node's parts in order and closes them in the reverse order; `node.ts` gives the overview. */

import type { World } from "@samsa/env";
import { defaultTruncatedBytesMax, type LogStore } from "@samsa/log";
import {
  automaticMinInSyncFeature,
  type Controller,
  hasVoterThatIgnoresCores,
  logReportsFeature,
  registrationFeatures,
  strictKeysFeature,
} from "@samsa/metadata";
import { emptyMetadataImage } from "@samsa/metadata/image";
import { coreOfBroker } from "@samsa/metadata/node-brokers";
import { randomUuid } from "@samsa/protocol";
import { Balancer } from "../balancer/balancer.ts";
import { CordonedDirectories } from "../configuration/cordoned-directories.ts";
import { DynamicConnectionLimits } from "../configuration/dynamic-limits.ts";
import { EffectiveConfiguration } from "../configuration/effective-configuration.ts";
import { IneffectiveSettingsLog } from "../configuration/ineffective-settings-log.ts";
import type { RegisteredListener } from "../configuration/node-config.ts";
import { advertisedListeners, isControllerListener } from "../configuration/node-config-check.ts";
import { TopicDefaultsMismatchWarning } from "../configuration/topic-defaults-mismatch-warning.ts";
import { TopicLogConfigs } from "../configuration/topic-log-configs.ts";
import type { RequestListener } from "../connections/request-listener.ts";
import { localQuorumAdministration } from "../controller-channel/quorum-administration.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import { InterBrokerClient } from "../other-nodes/inter-broker-client.ts";
import { readInterNodeSecurity } from "../other-nodes/inter-node-security.ts";
import { FullDiskFailover } from "../partitions/directories/full-disks.ts";
import { SlowDiskFailover } from "../partitions/directories/slow-disks.ts";
import { openRaft } from "../quorum/open-raft.ts";
import { RaftTrafficCounters } from "../quorum/raft-traffic-counters.ts";
import { NodeQuotas } from "../quotas/node-quotas.ts";
import { openRemoteStorage } from "../remote-storage/open-remote-storage.ts";
import type { RemoteStorage } from "../remote-storage/remote-storage.ts";
import { CutOffFailover } from "../replication/cut-off-failover.ts";
import { DepartedReplicas } from "../replication/departed-replicas.ts";
import { LinkMonitor } from "../replication/link-monitor.ts";
import { ReplicaLogReporter } from "../replication/replica-log-reporter.ts";
import { TruncatedRecords } from "../replication/truncated-records.ts";
import { NodeCertificates } from "../tls/node-tls.ts";
import { currentDefaultReplicationFactor } from "../topics/internal-replication-factor.ts";
import { TableTopicRegistry } from "../topics/table-topic-registry.ts";
import { BrokerLifecycle } from "./joining/broker-lifecycle.ts";
import { checkControllerIdentity } from "./joining/identity-check.ts";
import {
  checkGroupAclSupport,
  registerBroker,
  registerController,
  unfenceBroker,
  waitForFirstMetadataImage,
  waitForLogs,
} from "./joining/join-cluster.ts";
import { createNodeServices } from "./opening/create-services.ts";
import { type NodeCloseOptions, NodeStartupContext, type OpenNodeOptions } from "./opening/node-startup.ts";
import { openController } from "./opening/open-controller.ts";
import { openEntrances, openListeners, type ServicesByListenerRole } from "./opening/open-listeners.ts";
import { LogStoreLoader } from "./opening/open-log-store.ts";
import { openPartitions } from "./opening/open-partitions.ts";
import { drainListeners, stopServingClients } from "./stop-serving.ts";

const corruptLogsReportedMax = 20;

export interface NodeComponents {
  readonly listeners: readonly RequestListener[];
  /** The address that each listener advertises. */
  readonly advertised: readonly RegisteredListener[];
  readonly services: NodeServices;
  readonly tls: NodeCertificates;
  /** This node's controller, which may not be the active one. */
  readonly ownController: Controller;
  readonly quorumTraffic: RaftTrafficCounters;
  readonly quotas: NodeQuotas;
  readonly remoteStorage: RemoteStorage | undefined;
  readonly tables: TableTopicRegistry;
  /** For the requests of the sidecar servers to those of other nodes. */
  readonly serverPeers: InterBrokerClient;
  close(closing: NodeCloseOptions): Promise<void>;
}

/** On failure, closes everything that was opened before it rejects. */
export async function openNode(world: World, options: OpenNodeOptions): Promise<NodeComponents> {
  const { config } = options;
  const configuration = new EffectiveConfiguration({ config, logger: world.logger.child("ConfigurationInForce") });
  const tls = await NodeCertificates.open(world, { config, configuration });
  const startup = new NodeStartupContext(world, {
    ...options,
    tls,
    interNodeSecurity: readInterNodeSecurity(config, tls),
  });
  try {
    // A diskless node has fenced its predecessor, which may still respond.
    if (world.journal === undefined) await startup.unlessBroken(checkControllerIdentity(world, startup.options));
    const parts = await openParts(startup, configuration);
    await join(startup, parts);
    startup.started();
    return { ...parts, tls, close: (closing) => startup.close(closing) };
  } catch (error) {
    await startup.close({ waitMsMax: 0 });
    throw error;
  }
}

type OpenedParts = Awaited<ReturnType<typeof openParts>>;

/** Opens the parts that need no other node. */
async function openParts(startup: NodeStartupContext, configuration: EffectiveConfiguration) {
  const { world } = startup;
  const { config, tls } = startup.options;
  const logConfigs = new TopicLogConfigs(configuration, world);
  const limits = new DynamicConnectionLimits({ network: config.network, configuration, world });
  await limits.findHosts();
  const servicesByRole: ServicesByListenerRole = { broker: { current: undefined }, controller: { current: undefined } };
  const quotas = new NodeQuotas(world.clock);
  const listeners = await openListeners(startup, servicesByRole, quotas);
  limits.update(emptyMetadataImage, listeners);
  quotas.update(emptyMetadataImage, configuration.at(emptyMetadataImage));
  tls.follow(listeners);
  startup.closeWith(async () => tls.close());
  const bound = listeners.map((listener) => ({ ...listener.config, port: listener.port }));
  const advertised = advertisedListeners(config, bound);
  await openEntrances(startup, listeners, advertised);
  const broker: { current: BrokerLifecycle | undefined } = { current: undefined };
  const logs = new LogStoreLoader(startup, logConfigs, broker);
  const directoryId = await logs.metadataDirectoryId();
  const closeLater = (part: { close(): Promise<void> }) => startup.closeWith(() => part.close());
  const quorumTraffic = new RaftTrafficCounters();
  const raft = await openRaft(world, {
    ...startup.options,
    advertised,
    directoryId,
    logDirectory: await logs.directoryWithMetadata(),
    logOpened: closeLater,
    connected: closeLater,
    traffic: quorumTraffic,
  });
  startup.closeWith(() => raft.shutdown());
  const opened = openPartitions(startup, { configuration, logConfigs, limits, listeners, logs });
  const { partitions, replication } = opened;
  opened.whenVisible((image) => tls.update(image));
  opened.whenVisible((image) => quotas.update(image, configuration.at(image)));
  const ineffectiveSettings = new IneffectiveSettingsLog(config, configuration, world.logger);
  opened.whenVisible((image) => ineffectiveSettings.update(image));
  const { controller, channel, loader } = await openController(startup, raft, () => logReporter.reportAll());
  loader.addPublisher({ name: "logs", onMetadataUpdate: (_, image) => logs.metadataChanged(image) });
  const brokerEpoch = () => broker.current?.brokerEpoch ?? -1;
  const requested = { controller: channel.controller, quorum: channel.quorum };
  const joined = { configuration, listeners, raft, ...requested, partitions, replication, brokerEpoch };
  const departedReplicas = new DepartedReplicas(world, {
    ...joined,
    nodeId: config.nodeId,
    directory: config.metadataLogDirectory,
  });
  opened.whenVisible((image) => departedReplicas.update(image));
  closeLater(departedReplicas);
  const logReporter: ReplicaLogReporter = new ReplicaLogReporter(world, {
    ...joined,
    departedReplicas,
    nodeId: config.nodeId,
    failed: startup.options.onFault,
  });
  startup.closeWith(async () => logReporter.close());
  const remoteStorage = openRemoteStorage(world, {
    config,
    clusterId: startup.options.clusterId,
    ...joined,
    watch: opened.watch,
    security: startup.options.interNodeSecurity.atBrokers,
  });
  if (remoteStorage !== undefined) {
    replication.remoteRecords = remoteStorage;
    opened.whenVisible((image) => remoteStorage.update(image));
    startup.closeWith(() => remoteStorage.close());
  }
  if (config.comparesDefaults === true && config.roles.includes("broker")) {
    const security = startup.options.interNodeSecurity.atBrokers;
    const defaults = new TopicDefaultsMismatchWarning(world, config, {
      configuration,
      security,
      image: partitions.visible,
    });
    opened.whenVisible((image) => defaults.update(image));
    startup.closeWith(() => defaults.close());
  }
  const truncatedRecords = new TruncatedRecords(world, {
    directories: config.logDirectories,
    bytesMax: config.truncatedBytesMax ?? defaultTruncatedBytesMax,
  });
  closeLater(truncatedRecords);
  replication.lostRecords = {
    truncatedRecords,
    uncleanLeaderEpoch: ({ topicId, index }) => loader.uncleanLeaderEpochs.of(topicId, index),
  };
  const tables = new TableTopicRegistry(config, partitions);
  opened.whenVisible((image) => tables.update(image));
  const { atBrokers } = startup.options.interNodeSecurity;
  const linkMonitor = new LinkMonitor(world, { replication, quorum: channel.quorum, security: atBrokers });
  opened.whenVisible((image) => linkMonitor.update(image));
  const serverPeers = new InterBrokerClient(world, config, {
    subject: "servers",
    image: () => partitions.visible,
    security: atBrokers,
  });
  opened.whenVisible(() => serverPeers.metadataChanged());
  closeLater(serverPeers);
  const health = () => ({
    disks: logs.disks,
    diskLatencies: logs.diskLatencies,
    failedLinks: linkMonitor.failures,
    certificates: tls.expiries,
    remoteStorage: remoteStorage?.health ?? null,
    truncatedRecords: truncatedRecords.report,
    corruptLogs: logs.damagedLogs.slice(0, corruptLogsReportedMax),
    journalProblem: world.journal?.problem,
    ineffectiveSettings: ineffectiveSettings.current,
    processor: config.describeProcessor?.(),
  });
  const services = createNodeServices(startup, {
    ...joined,
    health,
    producerBudget: logs.producerBudget,
    recoveries: remoteStorage?.recoveries,
  });
  opened.whenVisible((image) => services.backupHolds.update(image));
  servicesByRole.broker.current = services;
  // A request to a controller's listener is for that controller, even if it is not the active one.
  const own = { controller: controller.requests, quorum: localQuorumAdministration(() => raft.requests) };
  const heartbeatConnectionClosed = (brokerId: number) => controller.brokerConnectionClosed(brokerId);
  servicesByRole.controller.current = { ...services, ...own, heartbeatConnectionClosed };
  return {
    ...opened,
    ...joined,
    ownController: controller,
    broker,
    logs,
    loader,
    advertised,
    quorumTraffic,
    quotas,
    remoteStorage,
    tables,
    linkMonitor,
    logReporter,
    serverPeers,
    services,
  };
}

/** The logs are loaded: from now on the partitions follow the metadata, and the broker can register. */
function followMetadata(startup: NodeStartupContext, parts: OpenedParts, store: LogStore): BrokerLifecycle {
  const { configuration, broker, loader, partitions, whenVisible } = parts;
  const changed = () => broker.current?.directoriesChanged();
  const cordoned = new CordonedDirectories({ configuration, store, changed });
  cordoned.update(emptyMetadataImage);
  whenVisible((image) => cordoned.update(image));
  const fullDisks = new FullDiskFailover({ world: startup.world, nodeId: startup.options.config.nodeId, ...parts });
  parts.logs.foundNoRoom = (partition, isOnlyForProducers) => fullDisks.foundNoRoom(partition, isOnlyForProducers);
  whenVisible(() => fullDisks.metadataChanged());
  startup.closeWith(async () => fullDisks.close());
  const { config, interNodeSecurity } = startup.options;
  const slowDisks = new SlowDiskFailover(startup.world, { ...parts, config, security: interNodeSecurity.atBrokers });
  store.onLatencyMeasured = () => slowDisks.check();
  startup.closeWith(() => slowDisks.close());
  broker.current = brokerLifecycle(startup, parts, { store, cordoned, slowDisks });
  whenVisible((image) => broker.current?.metadataChanged(image));
  loader.addPublisher(partitions);
  loader.addPublisher(parts.logReporter);
  return broker.current;
}

function brokerLifecycle(
  { world, options }: NodeStartupContext,
  { partitions, controller, advertised, raft }: OpenedParts,
  {
    store,
    cordoned,
    slowDisks,
  }: { readonly store: LogStore; readonly cordoned: CordonedDirectories; readonly slowDisks: SlowDiskFailover },
): BrokerLifecycle {
  const { config, clusterId } = options;
  const directoriesThatAre = (requested: "online" | "offline") =>
    store.directories.filter(({ state }) => state === requested).map(({ id }) => id);
  // Such a controller could put two replicas on this node, unless only the first broker takes new partitions.
  const leavesPlacementToFirstBroker = () =>
    coreOfBroker(config.nodeId) > 1 && hasVoterThatIgnoresCores(partitions.visible.cluster, raft.voterIds);
  return new BrokerLifecycle({
    clock: world.clock,
    logger: world.logger.child("BrokerLifecycle"),
    controller,
    config: config.brokerLifecycle,
    brokerId: config.nodeId,
    clusterId,
    incarnationId: randomUuid(world.random.bytes(16)),
    rack: config.rack,
    features: [
      ...registrationFeatures(config.properties),
      logReportsFeature,
      automaticMinInSyncFeature,
      strictKeysFeature,
    ],
    listeners: advertised.filter(({ name }) => !isControllerListener(config, name)),
    onlineDirectoryIds: () => directoriesThatAre("online"),
    offlineDirectoryIds: () => directoriesThatAre("offline"),
    cordonedDirectoryIds: () =>
      cordoned.reportedIds !== null && leavesPlacementToFirstBroker()
        ? directoriesThatAre("online")
        : cordoned.reportedIds,
    wantsFence: () => slowDisks.wantsFence,
    previousBrokerEpoch: store.previousBrokerEpoch,
    intactSinceEpoch: () => store.intactSinceEpoch,
    image: () => partitions.visible,
  });
}

/** Makes this node a member of its cluster, according to its roles. */
async function join(startup: NodeStartupContext, parts: OpenedParts): Promise<void> {
  const { world, options } = startup;
  const { roles } = options.config;
  const { raft, listeners, services, partitions, replication, whenVisible } = parts;
  const isForControllers = (listener: RequestListener) => isControllerListener(options.config, listener.config.name);
  const [forControllers, forClients] = [
    listeners.filter(isForControllers),
    listeners.filter((each) => !isForControllers(each)),
  ];
  startup.closeWith((closing) => drainListeners(world, forControllers, closing));
  await startup.unlessBroken(raft.start());
  // The others may need this node's vote to elect a leader, and everything below needs one.
  for (const listener of forControllers) listener.open();
  const lifecycle = followMetadata(startup, parts, await waitForLogs(startup, parts));
  await startup.unlessBroken(waitForFirstMetadataImage(startup, parts));
  checkGroupAclSupport(options.config, parts);
  if (roles.includes("controller")) await startup.unlessBroken(registerController(startup, parts));
  startup.closeWith((closing) => stopServingClients(world, forClients, services, closing));
  if (!roles.includes("broker")) return;
  startup.closeWith(() => lifecycle.stop());
  startup.closeWith(() => replication.close());
  await startup.unlessBroken(registerBroker(startup, { ...parts, lifecycle }));
  // A killed broker may have stayed unfenced, so that no later image prompts its report.
  parts.logReporter.reportAll();
  // Coordinators append without a request, so they must not begin in the leader epochs from before the start.
  for (const { topic } of [services.groups, services.transactions, services.shareCoordinator]) {
    topic.update(partitions.visible);
    whenVisible((image) => topic.update(image));
  }
  await startup.unlessBroken(unfenceBroker(startup, { ...parts, lifecycle }));
  const isControlled = parts.configuration.current.boolean("controlled.shutdown.enable");
  // A single broker has no leadership to keep from others, and its next start would wait for its old session.
  startup.closeWith(({ waitMsMax }) =>
    isControlled || partitions.visible.cluster.brokers.size === 1 ? lifecycle.leave(waitMsMax) : lifecycle.stop(),
  );
  await partitions.setStrayLogsAside();
  await parts.remoteStorage?.begin();
  for (const listener of forClients) listener.open();
  startBalancer(startup, parts);
  startLinkMonitor(startup, parts);
}

function startLinkMonitor(startup: NodeStartupContext, parts: OpenedParts): void {
  const { linkMonitor } = parts;
  const { config } = startup.options;
  const failover = new CutOffFailover(startup.world, { ...parts, config, links: linkMonitor.links });
  linkMonitor.start(() => failover.check());
  startup.closeWith(() => linkMonitor.close());
}

function startBalancer(
  startup: NodeStartupContext,
  { controller, configuration, partitions, whenVisible }: OpenedParts,
): void {
  const { config, interNodeSecurity } = startup.options;
  const image = () => partitions.visible;
  const balancer = new Balancer(startup.world, {
    config,
    controller,
    security: interNodeSecurity.atBrokers,
    image,
    defaultReplicasOf: (topic) => currentDefaultReplicationFactor(topic, { config, configuration, partitions }),
  });
  balancer.update(image());
  whenVisible((visible) => balancer.update(visible));
  startup.closeWith(() => balancer.close());
}
