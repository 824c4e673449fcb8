/**
 * The last part of a start: this node has the cluster's metadata, registers its roles, and as a broker waits until it
 * is unfenced.
 */
import type { LogStore } from "@samsa/log";
import { type ControllerRequests, groupsClaimError, registrationFeatures } from "@samsa/metadata";
import { readGroupsClaim } from "@samsa/metadata/configuration";
import type { MetadataImage } from "@samsa/metadata/image";
import { randomUuid } from "@samsa/protocol";
import type { RaftClient } from "@samsa/raft";
import type { Endpoint, NodeConfig, RegisteredListener } from "../../configuration/node-config.ts";
import { isControllerListener } from "../../configuration/node-config-check.ts";
import { NodeStartError } from "../../configuration/node-start-error.ts";
import type { ReplicaDirectoryReporter } from "../../partitions/directories/replica-directories.ts";
import type { HostedPartitions } from "../../partitions/partitions.ts";
import type { ReplicationService } from "../../replication/replication.ts";
import type { NodeStartupContext } from "../opening/node-startup.ts";
import type { LogStoreLoader } from "../opening/open-log-store.ts";
import type { BrokerLifecycle } from "./broker-lifecycle.ts";
import { ControllerRegistrar } from "./controller-registration.ts";
import { areOtherBrokersAlive, checkBrokerIdNotInUse } from "./identity-check.ts";
import type { MetadataImageWaiter } from "./metadata-image-waiter.ts";

/** How long a node waits for an active controller before it logs that. */
const quietWaitMs = 10_000;

export interface ClusterJoinDependencies {
  readonly controller: ControllerRequests;
  readonly partitions: HostedPartitions;
  /** Gets each visible image. */
  readonly watch: MetadataImageWaiter;
}

type KnownVoters = Pick<RaftClient<unknown>, "voterEndpoints">;

/** Resolves when the logs are loaded. With remote storage that requires the metadata. */
export function waitForLogs(
  startup: NodeStartupContext,
  { logs, raft }: { readonly logs: LogStoreLoader; readonly raft: KnownVoters },
): Promise<LogStore> {
  const { world, options } = startup;
  const timer = world.clock.setTimer(quietWaitMs, () => {
    if (logs.isWaitingForMetadata) world.logger.warn(waitingForControllerMessage(options.config, raft));
  });
  return startup.unlessBroken(logs.loaded).finally(() => timer.cancel());
}

/** Resolves when this node has an image: there is a leader, and this replica knows what is committed. */
export async function waitForFirstMetadataImage(
  { world, options }: NodeStartupContext,
  { partitions, watch, raft }: ClusterJoinDependencies & { readonly raft: KnownVoters },
): Promise<void> {
  const { roles, brokerLifecycle } = options.config;
  const isController = roles.includes("controller");
  const isThere = ({ provenance }: MetadataImage) => provenance.lastContainedOffset >= 0;
  await watch.until(
    partitions.visible,
    isThere,
    isController ? quietWaitMs : brokerLifecycle.initialRegistrationTimeoutMs,
  );
  if (isThere(partitions.visible)) return;
  const sentence = waitingForControllerMessage(options.config, raft);
  if (!isController) throw new NodeStartError(sentence);
  world.logger.warn(`${sentence}. This controller waits until a majority of the controllers is running`);
  await watch.until(partitions.visible, isThere);
}

function waitingForControllerMessage({ quorumVoters, quorumBootstrapServers }: NodeConfig, raft: KnownVoters): string {
  const shown = ({ host, port }: Endpoint) => `${host}:${port}`;
  const configured = [...quorumVoters, ...quorumBootstrapServers].map(shown);
  const stored = raft.voterEndpoints.map(shown);
  const moved = stored.every((address) => configured.includes(address))
    ? ""
    : `. Elections use the addresses in the metadata log: ${stored.join(", ")}. Controllers can change their addresses only one at a time`;
  return `Waiting for an active controller that accepts this node. Configured addresses: ${configured.join(", ")}${moved}`;
}

/** Throws `NodeStartError` if this node has `samsa.oauthbearer.groups.claim`, and another does not support it. */
export function checkGroupAclSupport(
  { nodeId, properties }: NodeConfig,
  { partitions, raft }: ClusterJoinDependencies & { readonly raft: Pick<RaftClient<unknown>, "voterIds"> },
): void {
  if (readGroupsClaim(properties) === undefined) return;
  const reason = groupsClaimError(partitions.visible.cluster, { nodeId, voterIds: raft.voterIds });
  if (reason !== undefined) throw new NodeStartError(reason);
}

export async function registerController(
  startup: NodeStartupContext,
  parts: ClusterJoinDependencies & {
    readonly advertised: readonly RegisteredListener[];
    readonly whenVisible: (notify: (image: MetadataImage) => void) => void;
  },
): Promise<void> {
  const { world, options } = startup;
  const { config } = options;
  const registration = new ControllerRegistrar({
    clock: world.clock,
    controller: parts.controller,
    nodeId: config.nodeId,
    incarnationId: randomUuid(world.random.bytes(16)),
    features: registrationFeatures(config.properties),
    listeners: parts.advertised.filter(({ name }) => isControllerListener(config, name)),
  });
  startup.closeWith(async () => registration.stop());
  parts.whenVisible((image) => registration.update(image));
  await registration.register();
  await parts.partitions.settled();
}

function refuseOtherBrokers({ cluster }: MetadataImage, nodeId: number): void {
  const others = [...cluster.brokers.keys()].filter((id) => id !== nodeId);
  if (others.length === 0) return;
  throw new NodeStartError(
    `A diskless node cannot be part of a cluster, but its metadata also lists the brokers ${others.join(", ")}. Run \`samsa remote-storage restore\` to get an ordinary log directory, and start without diskless mode.`,
  );
}

/** Resolves when the broker is registered, and leads no replicated partition in an epoch from before its start. */
export async function registerBroker(
  { world, options }: NodeStartupContext,
  parts: ClusterJoinDependencies & {
    readonly lifecycle: BrokerLifecycle;
    readonly replicaDirectories: ReplicaDirectoryReporter;
    readonly replication: ReplicationService;
    readonly advertised: readonly RegisteredListener[];
  },
): Promise<void> {
  const { config } = options;
  const { nodeId } = config;
  const { controller, partitions, watch, lifecycle, replicaDirectories, replication, advertised } = parts;
  if (world.journal !== undefined) refuseOtherBrokers(partitions.visible, nodeId);
  else await checkBrokerIdNotInUse(world, config, partitions.visible, advertised, options.interNodeSecurity.atBrokers);
  const before = partitions.visible;
  await lifecycle.register();
  await partitions.store.registered(lifecycle.brokerEpoch);
  replicaDirectories.register({ controller, brokerEpoch: lifecycle.brokerEpoch });
  replication.begin({ controller, brokerEpoch: () => lifecycle.brokerEpoch });
  // A killed broker keeps its epoch. Its new leader epochs come before its new registration.
  const isRegistered = ({ cluster }: MetadataImage) =>
    cluster.broker(nodeId) !== before.cluster.broker(nodeId) && cluster.broker(nodeId)?.epoch === lifecycle.brokerEpoch;
  await watch.until(partitions.visible, isRegistered);
  if (!continuesLeaderEpoch(nodeId, before, partitions.visible)) return;
  // The controllers of Apache Kafka start no new epochs, unless they fence the broker.
  await lifecycle.becomeFenced(() =>
    areOtherBrokersAlive(world, config, partitions.visible, options.interNodeSecurity.atBrokers),
  );
  await watch.until(partitions.visible, ({ cluster }) => cluster.broker(nodeId)?.fenced !== false);
}

/** A leader that has lost records would use their offsets again, which its followers cannot see within one epoch. */
function continuesLeaderEpoch(nodeId: number, before: MetadataImage, now: MetadataImage): boolean {
  for (const { id, partitions } of now.topics.byName.values()) {
    for (const [index, { leader, leaderEpoch, replicas }] of partitions) {
      if (leader !== nodeId || replicas.length === 1) continue;
      if (before.topics.topicById(id)?.partitions.get(index)?.leaderEpoch === leaderEpoch) return true;
    }
  }
  return false;
}

export async function unfenceBroker(
  { options }: NodeStartupContext,
  { partitions, watch, lifecycle }: ClusterJoinDependencies & { readonly lifecycle: BrokerLifecycle },
): Promise<void> {
  const { nodeId } = options.config;
  await lifecycle.becomeUnfenced();
  await watch.until(partitions.visible, ({ cluster }) => cluster.broker(nodeId)?.fenced === false);
  await partitions.reportDirectories();
  await partitions.resumeMoves();
}
