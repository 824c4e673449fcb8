/**
 * One membership in a group, from `run` or a restart until `stop` or a crash.
 *
 * Invariants: partitions are given up only when their handlers have ended and their resolved offsets are committed.
 * A member that was removed joins again only when its handlers have ended, or their commits would count for the new
 * generation. After every batch its partition continues at the resolved offset. No handler is called before `run` has
 * resolved, so a `seek` or `pause` right after it applies to the first record.
 */

import type { Kafka as Client, GroupJoin, OffsetToCommit } from "@samsa/client";
import { groupMembership, type Membership, SubscribedTopics } from "@samsa/client/consumer-parts";
import { Deadline } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import type { Logger, TopicOffsets, TopicPartitions } from "../api/basics.ts";
import type { Assigner, TopicSelection } from "../api/consumer.ts";
import type { EventsOfConsumer } from "../api/events.ts";
import { checkArgument } from "../common/arguments.ts";
import type { InstrumentationEmitter } from "../common/events.ts";
import type { TransactionalCommitListeners } from "../common/offsets.ts";
import { toKafkaJSError } from "../common/translated-errors.ts";
import type { ClientSession } from "../connection/session.ts";
import { toKafkaJSAssignment, toSamsaAssignor } from "./assigners.ts";
import { AssignmentFetcher, type AssignmentFetcherOptions } from "./assignment-fetcher.ts";
import { runBatchHandler } from "./batch-handling.ts";
import type { ConsumerGroupSettings, ConsumerRunSettings } from "./consumer-settings.ts";
import { BatchDispatcher } from "./dispatcher.ts";
import { type AssignedPartition, GroupGeneration } from "./generation.ts";
import { HeartbeatWaiters } from "./heartbeats.ts";
import { HungHandlerDetector } from "./hung-handlers.ts";
import { PausedTopics } from "./paused-topics.ts";

export interface RunningConsumerOptions extends Pick<AssignmentFetcherOptions, "topics" | "firstPositions"> {
  readonly session: ClientSession;
  readonly events: InstrumentationEmitter<EventsOfConsumer>;
  readonly logger: Logger;
  readonly group: ConsumerGroupSettings;
  readonly run: ConsumerRunSettings;
  readonly assigners: readonly Assigner[];
  readonly commits: TransactionalCommitListeners;
  /** Called once at most, and only after `start` has resolved. */
  readonly crashed: (error: Error) => void;
}

/** `start` waits so long for the position of an unavailable partition. */
const positionsMsMax = 5000;
const leaveMsMax = 5000;

export class RunningConsumer {
  readonly #options: RunningConsumerOptions;
  readonly #paused = new PausedTopics();
  /** The offsets of seeks that are not applied yet, by the names of their partitions. */
  readonly #seeks = new Map<string, { readonly offset: number }>();
  readonly #heartbeats: HeartbeatWaiters;
  readonly #hungHandlers: HungHandlerDetector;
  readonly #dispatcher: BatchDispatcher;
  readonly #ending = new AbortController();
  readonly #started = Promise.withResolvers<void>();
  #isStarted = false;
  #positionsTimer: NodeJS.Timeout | undefined;
  #member: { readonly membership: Membership; readonly fetcher: AssignmentFetcher; leave(): Promise<void> } | undefined;
  #generation: GroupGeneration | undefined;
  #joiningSinceMs = performance.now();

  constructor(options: RunningConsumerOptions) {
    this.#options = options;
    this.#heartbeats = new HeartbeatWaiters(options.group.heartbeatIntervalMs);
    this.#hungHandlers = new HungHandlerDetector(options.group.rebalanceTimeoutMs, options.logger);
    this.#dispatcher = new BatchDispatcher({
      concurrency: options.run.concurrency,
      retry: options.session.retry,
      jobOf: (partition) => this.#jobOf(partition),
      progressed: () => this.#member?.fetcher.wake(),
      doubted: () => this.#member?.membership.expedite(),
      crashed: (error) => this.#fail(error),
    });
  }

  get #isRunning(): boolean {
    return !this.#ending.signal.aborted;
  }

  /** Resolves when the member knows where its partitions start, or was stopped. */
  async start(): Promise<void> {
    this.#join().catch((error: unknown) => this.#fail(error));
    await this.#started.promise;
    this.#isStarted = true;
    setImmediate(() => this.#dispatcher.start());
  }

  /** Never rejects. */
  async stop(): Promise<void> {
    this.#ending.abort();
    this.#dispatcher.stop();
    this.#heartbeats.suspend();
    this.#endStart();
    await this.#dispatcher.idle();
    await this.#member?.leave();
    await this.#generation?.settled();
    this.#options.commits.delete(this.#transactionCommitted);
  }

  seek(topic: string, partition: number, offset: number): void {
    this.#seeks.set(`${topic}-${partition}`, { offset });
    const assigned = this.#generation?.partition({ topic, partition });
    if (assigned !== undefined) this.#dispatcher.add(assigned);
  }

  setPaused(selections: readonly TopicSelection[], isPaused: boolean): void {
    this.#paused.set(selections, isPaused);
    for (const partition of this.#generation?.partitions ?? []) {
      partition.isPaused = this.#paused.has(partition.topic, partition.partition);
      if (partition.hasReady) this.#dispatcher.add(partition);
    }
    this.#member?.fetcher.wake();
  }

  paused(): TopicPartitions[] {
    const paused = this.#generation?.partitions.filter(({ isPaused }) => isPaused) ?? [];
    return Object.entries(toKafkaJSAssignment(paused)).map(([topic, partitions]) => ({
      topic,
      partitions: partitions.sort((a, b) => a - b),
    }));
  }

  /** A commit before the first join waits for it. Handlers can still commit while the consumer stops. */
  async commit(topics: TopicOffsets[]): Promise<void> {
    if (this.#generation === undefined) await this.#started.promise;
    checkArgument(this.#generation !== undefined, "the consumer has stopped before it has joined its group");
    await this.#generation.commit(topics);
  }

  async #join(): Promise<void> {
    const { session, events, commits } = this.#options;
    const client = await session.connect();
    if (!this.#isRunning) return;
    events.emit("CONNECT");
    if (!this.#isRunning) return;
    const { membership, fetcher } = this.#createMember(client);
    commits.add(this.#transactionCommitted);
    await fetcher.start(this.#ending.signal);
    if (!this.#isRunning) return;
    membership.start({
      joined: (join) => this.#joined(join),
      heartbeatResponded: (isRebalancing) => this.#heartbeatResponded(isRebalancing),
      assigned() {},
      revoked: () => this.#revoke(),
      lost: () => this.#endGeneration("lost"),
      failed: (error) => this.#fail(error),
    });
  }

  #createMember(client: Client): { readonly membership: Membership; readonly fetcher: AssignmentFetcher } {
    const { group, run, topics, assigners } = this.#options;
    const names = [...topics.keys()];
    const from = Object.fromEntries(names.map((name) => [name, topics.get(name) ? "earliest" : "latest"] as const));
    const context = client.consumerContext({ ...group, from });
    const membership = groupMembership(
      { ...context, groupId: group.group, topics: new SubscribedTopics(names, context.logger) },
      assigners.map((assigner) => toSamsaAssignor(assigner, names, () => this.#dispatcher.idle())),
    );
    const fetcher = new AssignmentFetcher({
      ...this.#options,
      context,
      generation: () => this.#generation,
      mayFetch: () => this.#dispatcher.isHealthy && (run.eachMessage ?? run.eachBatch) !== undefined,
      hasWork: (partition) => this.#dispatcher.has(partition),
      arrived: (partition) => this.#dispatcher.add(partition),
      positioned: () => this.#endStart(),
    });
    const leave = async (): Promise<void> => {
      fetcher.close();
      if (this.#generation?.state === "active") await this.#revoke();
      await membership.leave(new Deadline(context.cluster.world.clock, leaveMsMax));
      context.closed();
    };
    this.#member = { membership, fetcher, leave };
    return this.#member;
  }

  #endStart(): void {
    clearTimeout(this.#positionsTimer);
    this.#started.resolve();
  }

  #fail(error: unknown): void {
    if (!this.#isRunning) return;
    const failure = toKafkaJSError(error, this.#options.session.retry);
    this.#dispatcher.stop();
    if (this.#isStarted) this.#options.crashed(failure);
    else this.#started.reject(failure);
  }

  #joined({ memberId, leaderId, generation, assignor, partitions: all }: GroupJoin): void {
    if (!this.#isRunning) return;
    const { events, logger, group, topics, firstPositions } = this.#options;
    const groupId = group.group;
    const partitions = all.filter(({ topic }) => topics.has(topic));
    if (partitions.length < all.length) {
      const assignedTopics = Object.keys(toKafkaJSAssignment(all));
      const topicsNotSubscribed = assignedTopics.filter((topic) => !topics.has(topic));
      const payload = {
        groupId,
        generationId: generation,
        memberId,
        assignedTopics,
        topicsSubscribed: [...topics.keys()],
        topicsNotSubscribed,
      };
      events.emit("RECEIVED_UNSUBSCRIBED_TOPICS", () => payload);
      logger.warn(
        "The group has assigned topics that this member has not subscribed to; their partitions are not consumed",
        payload,
      );
    }
    const identity = { groupId, memberId, instanceId: null, generation };
    const commitEnded = () => this.#member?.fetcher.wake();
    const newPartitions = this.#member?.fetcher.newPartitions;
    const current = new GroupGeneration({ ...this.#options, identity, partitions, newPartitions, commitEnded });
    this.#generation = current;
    const names = new Set(current.partitions.map(({ name }) => name));
    for (const name of firstPositions?.keys() ?? []) if (!names.has(name)) firstPositions?.delete(name);
    this.#heartbeats.accepted();
    this.#dispatcher.resetRetries();
    this.setPaused([], false);
    for (const partition of current.partitions) if (this.#seeks.has(partition.name)) this.#dispatcher.add(partition);
    if (partitions.length === 0) this.#endStart();
    else if (!this.#isStarted) this.#positionsTimer ??= setTimeout(() => this.#endStart(), positionsMsMax);
    const memberAssignment = toKafkaJSAssignment(partitions.toSorted((a, b) => a.partition - b.partition));
    const duration = Math.round(performance.now() - this.#joiningSinceMs);
    const payload = {
      groupId,
      memberId,
      leaderId,
      isLeader: memberId === leaderId,
      memberAssignment,
      groupProtocol: assignor,
      duration,
    };
    events.emit("GROUP_JOIN", () => payload);
    logger.info("The consumer has joined its group", payload);
  }

  #heartbeatResponded(isRebalancing: boolean): void {
    const { events, group } = this.#options;
    const { memberId = "", generation = -1 } = this.#generation?.identity ?? {};
    this.#joiningSinceMs = performance.now();
    if (!this.#isRunning) return;
    if (isRebalancing) events.emit("REBALANCING", () => ({ groupId: group.group, memberId }));
    else {
      this.#heartbeats.accepted();
      if (this.#hungHandlers.check()) return;
      events.emit("HEARTBEAT", () => ({ groupId: group.group, memberId, groupGenerationId: generation }));
    }
  }

  #endGeneration(state: "revoked" | "lost"): void {
    this.#generation?.end(state);
    this.#heartbeats.suspend();
  }

  /** Never rejects. */
  async #revoke(): Promise<void> {
    const generation = this.#generation;
    if (generation === undefined) return;
    const isFirst = generation.state === "active";
    if (isFirst) this.#endGeneration("revoked");
    await this.#dispatcher.idle();
    try {
      if (!isFirst) return;
      // Every batch is committed at its end, so a consumer that stops commits nothing else, as in kafkajs.
      if (this.#isRunning || generation.hasFailedCommit) await generation.autoCommit();
      if (this.#options.run.autoCommit)
        for (const partition of generation.partitions) await this.#applySeek(generation, partition);
    } catch (error) {
      this.#options.logger.warn(
        `Offsets could not be committed before the partitions were revoked: ${messageOf(error)}`,
      );
    } finally {
      await generation.settled();
    }
  }

  #jobOf(partition: AssignedPartition): (() => Promise<void>) | undefined {
    const generation = this.#generation;
    if (generation === undefined || partition.isRevoked) return undefined;
    if (this.#seeks.has(partition.name) || partition.hasReady) return () => this.#work(generation, partition);
    // The records of a paused partition are fetched again after `resume`.
    partition.putBack();
    return undefined;
  }

  async #work(generation: GroupGeneration, partition: AssignedPartition): Promise<void> {
    const selection = [{ topic: partition.topic, partitions: [partition.partition] }];
    const isStale = () => this.#seeks.has(partition.name);
    let hasEnded = false;
    const progress = { topic: partition.topic, partition: partition.partition, aliveMs: performance.now() };
    this.#hungHandlers.batches.add(progress);
    try {
      if (this.#heartbeats.isOverdue(performance.now())) await this.#heartbeats.next();
      if (!this.#isRunning || partition.isRevoked) return;
      if (isStale()) await this.#applySeek(generation, partition);
      else if (partition.hasReady)
        await runBatchHandler({
          ...this.#options,
          heartbeats: this.#heartbeats,
          progress,
          generation,
          partition,
          isStale,
          laterGeneration: () => (hasEnded ? this.#generation : undefined),
          isRunning: () => this.#isRunning,
          pause: () => {
            this.setPaused(selection, true);
            return () => this.setPaused(selection, false);
          },
        });
    } finally {
      hasEnded = true;
      this.#hungHandlers.batches.delete(progress);
      const { resolved, fetchOffset } = partition;
      if (resolved !== undefined && resolved !== fetchOffset) partition.seek(resolved);
      if (isStale() || partition.hasReady) this.#dispatcher.add(partition);
    }
  }

  /** The seek is kept until it has succeeded, unless the program has replaced it. */
  async #applySeek(generation: GroupGeneration, partition: AssignedPartition): Promise<void> {
    const seek = this.#seeks.get(partition.name);
    if (seek === undefined) return;
    await generation.seek(partition, seek.offset);
    this.#options.firstPositions?.delete(partition.name);
    if (this.#seeks.get(partition.name) === seek) this.#seeks.delete(partition.name);
  }

  readonly #transactionCommitted = (groupId: string, offsets: readonly OffsetToCommit[]): void => {
    if (groupId === this.#options.group.group) this.#generation?.markCommitted(offsets);
  };
}
