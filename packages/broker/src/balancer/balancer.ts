/**
 * The balancer: replaces the replicas of lost brokers, adds replicas when the cluster has grown, and evens out replicas
 * and leaders. It runs on the unfenced Samsa broker with the lowest id. It starts a batch of a few throttled moves, and
 * plans the next one when they have ended.
 *
 * Invariants: it only reassigns partitions and elects preferred leaders; it changes no partition that an operator is
 * reassigning; a successor needs nothing but the metadata; a single broker has no timer.
 */

import { messageOf, type Timer, type World } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import {
  type BalancerMoveBatch,
  type BalancerSettings,
  balancerBatchKey,
  isMoveInProgress,
  type MeasuredLoad,
  measureClusterLoad,
  offlineBrokersThatPauseBalancer,
  type PartitionMove,
  parseBalancerMoveBatch,
  planBalance,
  readBalancerSettings,
  type UnmeasuredPartition,
} from "@samsa/metadata/balancing";
import { isRemoteStorageEnabled, unfinishedRestoreKey } from "@samsa/metadata/configuration";
import { type MetadataImage, noLeader, type TopicImage } from "@samsa/metadata/image";
import { countNodes } from "@samsa/metadata/node-brokers";
import { configResourceType } from "@samsa/protocol";
import type { NodeConfig } from "../configuration/node-config.ts";
import type { ConnectionSecurity } from "../other-nodes/connection-options.ts";
import { InterBrokerClient } from "../other-nodes/inter-broker-client.ts";
import { isTableTopic } from "../topics/table-topic-registry.ts";
import { BalancerControllerClient, type OngoingReassignment } from "./balancer-controller-client.ts";
import { brokerSupportsBalancer, findDifferingRetentionKey, requestBrokerReport } from "./broker-reports.ts";
import { PartitionSizeHistory } from "./partition-history.ts";

const batchMovesMax = 10;
/** More replicas than these are an operator's decision. */
const addedReplicasMax = 3;
/** The pause between rounds while there are moves. */
const busyIntervalMsMax = 2000;
/** Balancing waits for this many intervals after a partition has appeared, or a broker has come or gone. */
const settleIntervals = 5;
/** A copy without progress for this long is cancelled, and its target gets no other for the same time. */
const stalledMs = 900_000;

export interface BalancerOptions {
  readonly config: NodeConfig;
  readonly controller: ControllerRequests;
  readonly security: ConnectionSecurity;
  readonly image: () => MetadataImage;
  /** The replicas that the topic would get today; undefined if its creator has chosen the number. */
  readonly defaultReplicasOf: (topic: TopicImage) => number | undefined;
}

export class Balancer {
  readonly #world: World;
  readonly #nodeId: number;
  readonly #config: NodeConfig;
  readonly #image: () => MetadataImage;
  readonly #defaultReplicasOf: BalancerOptions["defaultReplicasOf"];
  readonly #brokers: InterBrokerClient;
  readonly #requests: BalancerControllerClient;
  readonly #history = new PartitionSizeHistory();
  /** By broker; every node keeps these times, so that a successor does not start from zero. */
  readonly #offlineSinceMs = new Map<number, number>();
  readonly #avoidedUntilMs = new Map<number, number>();
  /** By partition and target: the fewest bytes that a copy has lacked, and since when. */
  readonly #progress = new Map<string, { readonly missingBytes: number; readonly sinceMs: number }>();
  #seen: MetadataImage | undefined;
  #onlineIds = "";
  #brokersChangedMs = 0;
  #next: { readonly timer: Timer; readonly delayMs: number } | undefined;
  #isInRound = false;
  #isClosed = false;
  /** Each problem is logged once. */
  #problem: string | undefined;

  constructor(world: World, { config, controller, security, image, defaultReplicasOf }: BalancerOptions) {
    this.#world = { ...world, logger: world.logger.child("Balancer") };
    this.#nodeId = config.nodeId;
    this.#config = config;
    this.#image = image;
    this.#defaultReplicasOf = defaultReplicasOf;
    this.#brokers = new InterBrokerClient(world, config, { subject: "balancer", image, security });
    this.#requests = new BalancerControllerClient(controller, image);
  }

  /** Called for each image that has become visible. */
  update(image: MetadataImage): void {
    if (image.cluster === this.#seen?.cluster && image.configurations === this.#seen.configurations) return;
    this.#seen = image;
    this.#brokers.metadataChanged();
    const nowMs = this.#world.clock.monotonicMs();
    for (const { id, fenced } of image.cluster.brokers.values()) {
      if (!fenced) this.#offlineSinceMs.delete(id);
      else if (!this.#offlineSinceMs.has(id)) this.#offlineSinceMs.set(id, nowMs);
    }
    const onlineIds = image.cluster.aliveBrokers().map(({ id }) => id);
    const haveBrokersChanged = onlineIds.join() !== this.#onlineIds;
    if (haveBrokersChanged) this.#brokersChangedMs = nowMs;
    this.#onlineIds = onlineIds.join();
    this.#schedule(this.#delayMs(haveBrokersChanged && this.#lacksReplicas(image)));
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#next?.timer.cancel();
    return this.#brokers.close();
  }

  get #clusterWide(): ReadonlyMap<string, string> {
    return this.#image().configurations.properties(configResourceType.broker, "");
  }

  get #settings(): BalancerSettings {
    return readBalancerSettings(this.#clusterWide);
  }

  #replicasWanted(topic: TopicImage): number {
    return Math.min(this.#defaultReplicasOf(topic) ?? 0, addedReplicasMax);
  }

  #lacksReplicas({ cluster, topics }: MetadataImage): boolean {
    const online = countNodes(cluster.aliveBrokers());
    return [...topics.byName.values()].some(
      (topic) => (topic.partitions.get(0)?.replicas.length ?? 0) < Math.min(online, this.#replicasWanted(topic)),
    );
  }

  #delayMs(isBusy: boolean): number {
    return Math.min(this.#settings.intervalMs, isBusy ? busyIntervalMsMax : Number.POSITIVE_INFINITY);
  }

  /** Keeps a timer that is set, unless its delay is longer. */
  #schedule(delayMs: number): void {
    if (this.#isClosed || this.#isInRound || (this.#next !== undefined && this.#next.delayMs <= delayMs)) return;
    const hasWork = this.#settings.isEnabled && this.#image().cluster.brokers.size > 1;
    if (!hasWork && !this.#clusterWide.has(balancerBatchKey)) return;
    this.#next?.timer.cancel();
    this.#next = { delayMs, timer: this.#world.clock.setTimer(delayMs, () => void this.#run(), { background: true }) };
  }

  async #run(): Promise<void> {
    this.#next = undefined;
    this.#isInRound = true;
    const isBusy = await this.#round().catch((error: unknown) => {
      if (!this.#isClosed) this.#logProblem(`The balancer will retry: ${messageOf(error)}`);
      return false;
    });
    this.#isInRound = false;
    this.#schedule(this.#delayMs(isBusy));
  }

  /** Resolves with whether the next round should follow soon. */
  async #round(): Promise<boolean> {
    if (!(await this.#isInCharge())) {
      this.#history.clear();
      this.#progress.clear();
      return false;
    }
    const registered = [...this.#image().cluster.brokers.values()];
    const reports = await Promise.all(registered.map((broker) => requestBrokerReport(this.#brokers, broker)));
    const reassignments = await this.#requests.reassignments();
    if (this.#isClosed) return false;
    const measured = measureClusterLoad(reports, this.#partitionStates(reassignments));
    const settleMs = settleIntervals * this.#settings.intervalMs;
    const partitions = this.#history.add(measured.partitions, this.#world.clock.monotonicMs(), settleMs);
    const load = { ...measured, partitions };
    const batch = this.#clusterWide.get(balancerBatchKey);
    if (batch === undefined) return this.#settings.isEnabled && this.#startBatch(load, reassignments.size > 0);
    await this.#supervise(parseBalancerMoveBatch(batch), load, reassignments);
    return true;
  }

  async #isInCharge(): Promise<boolean> {
    const online = this.#image().cluster.aliveBrokers();
    if (!online.some(({ id, inControlledShutdown }) => id === this.#nodeId && !inControlledShutdown)) return false;
    for (const broker of online)
      if (broker.id < this.#nodeId && (await brokerSupportsBalancer(this.#brokers, broker))) return false;
    return true;
  }

  #partitionStates(reassignments: ReadonlyMap<string, OngoingReassignment>): UnmeasuredPartition[] {
    const { topics, configurations } = this.#image();
    const { excludedTopics, placedTopics } = this.#settings;
    return [...topics.byName.values()].flatMap((image) => {
      const { name: topic, partitions } = image;
      const replicasWanted = this.#replicasWanted(image);
      const overrides = configurations.properties(configResourceType.topic, topic);
      const isTable = isTableTopic(topic, overrides, this.#config);
      const isExcluded = excludedTopics.includes(topic) || (overrides.get(unfinishedRestoreKey) ?? "") !== "";
      const mobility = placedTopics.includes(topic) ? ("placed" as const) : ("movable" as const);
      return Array.from(partitions, ([partition, { replicas, isr, leader, addingReplicas, removingReplicas }]) => {
        const isMoving =
          reassignments.has(`${topic}-${partition}`) || addingReplicas.length + removingReplicas.length > 0;
        return {
          topic,
          partition,
          replicas,
          inSyncReplicas: isr,
          hasLeader: leader !== noLeader,
          isTiered: isRemoteStorageEnabled(overrides),
          isTable,
          replicasWanted,
          mobility: isExcluded || isMoving ? ("fixed" as const) : mobility,
        };
      });
    });
  }

  async #startBatch(load: MeasuredLoad, isOperatorReassigning: boolean): Promise<boolean> {
    const { intervalMs, throttleBytesPerSecond } = this.#settings;
    const nowMs = this.#world.clock.monotonicMs();
    const pausing = offlineBrokersThatPauseBalancer(load);
    if (pausing.length > 0) {
      this.#logProblem(`The balancer pauses, because several brokers are offline: ${pausing.join(", ")}`);
      return false;
    }
    const brokers = load.brokers.map((broker) =>
      (this.#avoidedUntilMs.get(broker.id) ?? nowMs) > nowMs ? { ...broker, isCordoned: true } : broker,
    );
    const isHealingOnly = isOperatorReassigning || nowMs - this.#brokersChangedMs < settleIntervals * intervalMs;
    const options = { lostBrokers: this.#lostBrokers(load, nowMs), isHealingOnly, movesMax: batchMovesMax };
    const { moves, blocked } = planBalance({ ...load, brokers }, options);
    // A broker with a shorter retention would delete the records that are moved to it.
    const online = brokers.filter(({ isOnline }) => isOnline).map(({ id }) => id);
    const differing = moves.length === 0 ? undefined : await findDifferingRetentionKey(this.#brokers, online);
    if (differing !== undefined) {
      this.#logProblem(`The balancer pauses, because the brokers have different defaults for ${differing}`);
      return false;
    }
    const [first] = blocked;
    this.#logProblem(
      first && `Replicas of broker ${first.broker} cannot be replaced; samsa health shows what is missing`,
    );
    if (moves.length === 0) return false;
    // In-sync followers of a throttled partition use up the rate, too.
    const traffic = load.partitions
      .filter((each) => moves.some(({ topic, partition }) => topic === each.topic && partition === each.partition))
      .reduce((sum, { bytesPerSecond, replicas }) => sum + bytesPerSecond * replicas.length, 0);
    await this.#requests.start(moves, Math.ceil(throttleBytesPerSecond + traffic));
    for (const { topic, partition, before, after, reason } of moves)
      this.#world.logger.info(`Moving ${topic}-${partition} from ${before.join()} to ${after.join()}`, { reason });
    return true;
  }

  /** Includes unregistered brokers that still have replicas. */
  #lostBrokers({ partitions }: MeasuredLoad, nowMs: number): number[] {
    const { cluster } = this.#image();
    const used = [...new Set(partitions.flatMap(({ replicas }) => replicas))];
    for (const id of used)
      if (cluster.broker(id) === undefined && !this.#offlineSinceMs.has(id)) this.#offlineSinceMs.set(id, nowMs);
    const { healAfterMs } = this.#settings;
    return used.filter((id) => nowMs - (this.#offlineSinceMs.get(id) ?? Number.POSITIVE_INFINITY) >= healAfterMs);
  }

  async #supervise(
    batch: BalancerMoveBatch,
    load: MeasuredLoad,
    reassignments: ReadonlyMap<string, OngoingReassignment>,
  ) {
    const copies = batch.moves.flatMap((move) => {
      const {
        replicas = [],
        addingReplicas = [],
        removingReplicas = [],
      } = reassignments.get(`${move.topic}-${move.partition}`) ?? {};
      return isMoveInProgress(move, replicas, removingReplicas) ? [{ move, targets: addingReplicas }] : [];
    });
    if (copies.length === 0) {
      this.#progress.clear();
      return this.#requests.finish(batch);
    }
    const failed = copies.flatMap(({ move, targets }) => {
      const reason = targets.map((target) => this.#failureOf(move, target, load)).find((each) => each !== undefined);
      if (reason === undefined) return [];
      this.#world.logger.warn(`Cancelling the move of ${move.topic}-${move.partition}: ${reason}`);
      return [move];
    });
    if (failed.length > 0) await this.#requests.cancel(failed);
  }

  /** Returns why the copy to the target cannot complete; undefined if it can. */
  #failureOf(move: PartitionMove, target: number, load: MeasuredLoad): string | undefined {
    if (this.#image().cluster.broker(target)?.fenced !== false) return `broker ${target} is offline`;
    if ((load.brokers.find(({ id }) => id === target)?.space?.usableBytes ?? 0) < 0)
      return `broker ${target} has no room`;
    const nowMs = this.#world.clock.monotonicMs();
    const name = `${move.topic}-${move.partition} ${target}`;
    const missingBytes = load.missingBytes(move, target);
    const best = this.#progress.get(name);
    if (best === undefined || missingBytes < best.missingBytes)
      this.#progress.set(name, { missingBytes, sinceMs: nowMs });
    else if (nowMs - best.sinceMs > stalledMs) {
      this.#avoidedUntilMs.set(target, nowMs + stalledMs);
      return `broker ${target} does not catch up`;
    }
    return undefined;
  }

  #logProblem(problem: string | undefined): void {
    if (problem !== undefined && problem !== this.#problem) this.#world.logger.warn(problem);
    this.#problem = problem;
  }
}
