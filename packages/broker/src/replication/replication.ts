/**
 * The replicas of this node and their counterparts on other nodes: follows the leaders of the partitions that others
 * lead, and maintains the in-sync sets of those that this node leads.
 *
 * Invariants: what a leadership change requires is done when its image is visible, and not before the broker is
 * registered; partitions with one replica cost nothing here.
 */

import type { BrokerAddress, ConnectionSettings } from "@samsa/client/connections";
import { ConnectionPool } from "@samsa/client/connections";
import type { DirectoryJournal, Logger, Timer, World } from "@samsa/env";
import { machineNameOfEndpoints } from "@samsa/metadata/balancing";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { type BrokerRegistration, emptyMetadataImage, type MetadataImage } from "@samsa/metadata/image";
import { TrafficCounters } from "../metrics/topic-counters.ts";
import type { HostedPartition, PartitionContext, RemoteLogAccess } from "../partitions/partition.ts";
import type { IsrChange } from "../partitions/partition-leadership.ts";
import type { LostRecordsContext } from "./follower-partition.ts";
import { type AlterPartitionSender, type IsrChangeCounts, IsrChangeQueue } from "./isr-change-queue.ts";
import { ReplicaFetcher, type ReplicaFetcherContext, type ReplicaFetchSettings } from "./replica-fetcher.ts";
import { ReplicationQuota } from "./replication-quota.ts";
import { ThrottledReplicas } from "./throttled-replicas.ts";

/** A throttled follower waits at most this long before it checks whether the throttle was raised or removed. */
const throttleCheckMs = 1000;

export interface ReplicationServiceOptions {
  readonly world: World;
  readonly nodeId: number;
  /** `inter.broker.listener.name`: the listener on which leaders are fetched from. */
  readonly listenerName: string;
  /** How connections to other brokers are made. */
  readonly connectionSettings: ConnectionSettings;
  /** The broker's configuration in effect. */
  readonly configuration: () => BrokerConfig;
}

export class ReplicationService implements PartitionContext, ReplicaFetcherContext {
  readonly world: World;
  readonly journal: DirectoryJournal | undefined;
  readonly nodeId: number;
  readonly logger: Logger;
  readonly connections: ConnectionPool;
  readonly traffic = new TrafficCounters();
  /** Set before the partitions are created. */
  remoteRecords: RemoteLogAccess | undefined;
  /** Set before the partitions are created. */
  lostRecords: LostRecordsContext | undefined;
  lagTimeMaxMs: number;
  fetchSettings: ReplicaFetchSettings;
  readonly #options: ReplicationServiceOptions;
  #image: MetadataImage = emptyMetadataImage;
  readonly #changes: IsrChangeQueue;
  readonly #fetchers = new Map<number, ReplicaFetcher>();
  /** The broker from which each partition is fetched. */
  readonly #sources = new Map<HostedPartition, number>();
  /** Partitions that this node leads and that have other replicas. */
  readonly #led = new Set<HostedPartition>();
  /** Computed when it is needed, and again after the partitions have changed. */
  #inSyncReplicaIds: Set<number> | undefined;
  /** When each registered broker last sent a fetch. */
  readonly #lastFetchMs = new Map<number, number>();
  /** Partitions whose leadership changed since the last visible image. */
  #changed = new Set<HostedPartition>();
  /** Undefined before the broker is registered, and once it leaves the cluster. */
  #registeredEpoch: (() => number) | undefined;
  #lagCheck: Timer | undefined;
  readonly #throttled: ThrottledReplicas;
  readonly #leaderQuota: ReplicationQuota;
  readonly #followerQuota: ReplicationQuota;

  constructor(options: ReplicationServiceOptions) {
    const { world, nodeId, connectionSettings, configuration } = options;
    this.#options = options;
    this.world = world;
    this.journal = world.journal;
    this.nodeId = nodeId;
    this.logger = world.logger.child("Replication");
    this.connections = new ConnectionPool(world, connectionSettings);
    this.#changes = new IsrChangeQueue({
      clock: world.clock,
      logger: this.logger,
      nodeId,
      brokerEpoch: () => this.brokerEpoch,
    });
    this.#throttled = new ThrottledReplicas(nodeId);
    this.#leaderQuota = new ReplicationQuota(world.clock);
    this.#followerQuota = new ReplicationQuota(world.clock);
    this.lagTimeMaxMs = configuration().number("replica.lag.time.max.ms");
    this.fetchSettings = fetchSettingsOf(configuration());
  }

  /** The broker is registered: leaders accept its fetches, and the controller its requests. */
  begin(registered: { readonly brokerEpoch: () => number; readonly controller: AlterPartitionSender }): void {
    const { controller, brokerEpoch } = registered;
    this.#registeredEpoch = brokerEpoch;
    this.#changes.begin(controller);
    this.#applyChanges();
    this.#checkLater();
  }

  /** Called for each image that has become visible. */
  update(image: MetadataImage): void {
    const areBrokersOthers = image.cluster !== this.#image.cluster;
    if (image.topics !== this.#image.topics) this.#inSyncReplicaIds = undefined;
    this.#image = image;
    const configuration = this.#options.configuration();
    this.#leaderQuota.rate = configuration.number("leader.replication.throttled.rate");
    this.#followerQuota.rate = configuration.number("follower.replication.throttled.rate");
    if (this.#registeredEpoch === undefined) return;
    this.#applyChanges();
    if (!areBrokersOthers) return;
    for (const fetcher of this.#fetchers.values()) fetcher.checkLeader();
    for (const partition of this.#led) partition.checkInSyncSet();
    // A removed replica must fetch before it returns, but its incremental fetches do not name idle partitions.
    this.#checkLater(Math.min(2 * this.fetchSettings.waitMsMax, this.lagTimeMaxMs / 2));
  }

  /** Stops fetching. Resolves when all connections are closed. */
  async close(): Promise<void> {
    this.#lagCheck?.cancel();
    this.#lagCheck = undefined;
    this.#registeredEpoch = undefined;
    this.#changes.close();
    for (const fetcher of this.#fetchers.values()) fetcher.close();
    await this.connections.close();
  }

  get inSyncSetCounts(): Readonly<IsrChangeCounts> {
    return this.#changes.counts;
  }

  /** The largest number of records that a followed partition is behind its leader. */
  get recordsBehindMax(): number {
    return Math.max(0, ...Array.from(this.#fetchers.values(), ({ recordsBehindMax }) => recordsBehindMax));
  }

  /** The brokers that are in sync for a partition that this node leads, including this one. */
  get inSyncReplicaIds(): ReadonlySet<number> {
    const { topics } = this.#image;
    this.#inSyncReplicaIds ??= new Set(
      [...this.#led].flatMap(({ topicId, index }) => topics.partition(topicId, index)?.isr ?? []),
    );
    return this.#inSyncReplicaIds;
  }

  noteFetchOf(brokerId: number): void {
    if (this.broker(brokerId) !== undefined) this.#lastFetchMs.set(brokerId, this.nowMs());
  }

  lastFetchMsOf(brokerId: number): number {
    return this.#lastFetchMs.get(brokerId) ?? Number.NEGATIVE_INFINITY;
  }

  /** How long this node has waited for a response of that leader. */
  leaderSilenceMs(brokerId: number): number {
    return this.#fetchers.get(brokerId)?.silenceMs ?? 0;
  }

  get brokerEpoch(): number {
    return this.#registeredEpoch?.() ?? -1;
  }

  nowMs(): number {
    return this.world.clock.monotonicMs();
  }

  defer(callback: () => void): void {
    this.world.clock.defer(callback);
  }

  broker(id: number): BrokerRegistration | undefined {
    return this.#image.cluster.broker(id);
  }

  isOnThisMachine(brokerId: number): boolean {
    const machineOf = (id: number): string => machineNameOfEndpoints(this.#image.cluster.broker(id)?.endPoints ?? []);
    return machineOf(brokerId) === machineOf(this.nodeId);
  }

  alterInSyncSet(partition: HostedPartition, change: IsrChange): void {
    this.#changes.add(partition, change);
  }

  leadershipChanged(partition: HostedPartition): void {
    this.#changed.add(partition);
  }

  addressOf(brokerId: number): BrokerAddress | undefined {
    return this.broker(brokerId)?.endPoints.find(({ name }) => name === this.#options.listenerName);
  }

  get beginsAtRemoteEnd(): boolean {
    return this.#options.configuration().boolean("follower.fetch.last.tiered.offset.enable");
  }

  get isThrottled(): boolean {
    return this.#followerQuota.isExceeded;
  }

  hasQuota(partition: HostedPartition): boolean {
    return this.#counts("follower", partition) && !partition.isInSync(this.nodeId);
  }

  throttledMs(partition: HostedPartition): number {
    if (!this.#followerQuota.isExceeded || !this.hasQuota(partition)) return 0;
    return Math.min(this.#followerQuota.leftMs, throttleCheckMs);
  }

  received(partition: HostedPartition, bytes: number): void {
    partition.traffic.replicationBytesIn += bytes;
    if (bytes > 0 && this.#counts("follower", partition)) this.#followerQuota.record(bytes);
  }

  /** Whether the quota keeps a follower from getting records of the partition now. */
  isHeldBack(partition: HostedPartition, replicaId: number): boolean {
    return this.#leaderQuota.isExceeded && !partition.isInSync(replicaId) && this.#counts("leader", partition);
  }

  /** Counts bytes sent to a follower. */
  sent(partition: HostedPartition, bytes: number): void {
    partition.traffic.replicationBytesOut += bytes;
    if (bytes > 0 && this.#counts("leader", partition)) this.#leaderQuota.record(bytes);
  }

  /** Whether the partition counts against the quota of the role. */
  #counts(role: "leader" | "follower", { topic, index }: HostedPartition): boolean {
    return this.#throttled.isThrottled(this.#image, role, topic, index);
  }

  #applyChanges(): void {
    if (this.#changed.size === 0) return;
    const changed = this.#changed;
    this.#changed = new Set();
    this.#inSyncReplicaIds = undefined;
    for (const partition of changed) this.#applyTo(partition);
  }

  #applyTo(partition: HostedPartition): void {
    const { isLeader, isRemoved, leaderId } = partition;
    if (isLeader && !isRemoved) this.#led.add(partition);
    else this.#led.delete(partition);
    // This node may be elected and not lead yet (`Partition.lead`).
    const source = isLeader || isRemoved || leaderId < 0 || leaderId === this.nodeId ? undefined : leaderId;
    const before = this.#sources.get(partition);
    if (before !== undefined && before !== source) this.#fetchers.get(before)?.leave(partition);
    if (source === undefined) this.#sources.delete(partition);
    else {
      this.#sources.set(partition, source);
      this.#fetcherOf(source).follow(partition);
    }
  }

  #fetcherOf(leaderId: number): ReplicaFetcher {
    let fetcher = this.#fetchers.get(leaderId);
    if (fetcher === undefined) {
      fetcher = new ReplicaFetcher(leaderId, this);
      this.#fetchers.set(leaderId, fetcher);
    }
    return fetcher;
  }

  /** Checks twice in `replica.lag.time.max.ms`, as Kafka does. */
  #checkLater(delayMs = this.lagTimeMaxMs / 2): void {
    this.#lagCheck?.cancel();
    this.#lagCheck = this.world.clock.setTimer(delayMs, () => {
      this.#applyChanges();
      for (const partition of this.#led) partition.checkInSyncSet();
      this.#checkLater();
    });
  }
}

function fetchSettingsOf(configuration: BrokerConfig): ReplicaFetchSettings {
  return {
    partitionBytesMax: configuration.number("replica.fetch.max.bytes"),
    isSizeFixed: configuration.isSet("replica.fetch.max.bytes"),
    responseBytesMax: configuration.number("replica.fetch.response.max.bytes"),
    bytesMin: configuration.number("replica.fetch.min.bytes"),
    waitMsMax: configuration.number("replica.fetch.wait.max.ms"),
    backoffMs: configuration.number("replica.fetch.backoff.ms"),
  };
}
