/** A running instance of an application. */

import { type Kafka, KafkaError } from "@samsa/client";
import {
  type ConsumedPartitionState,
  Deadline,
  type HeartbeatMembership,
  type PartitionReader,
  prepareDeadLetterTopic,
} from "@samsa/client/internals";
import { type Logger, messageOf } from "@samsa/env";
import type { StreamsGroupHeartbeatRequestSubtopology } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { describeTopology } from "../description/describe-topology.ts";
import { encodeDescription } from "../description/description.ts";
import { CommandSender, type CommandTarget, type SendOptions } from "../event-sourcing/command-sender.ts";
import { findFailedCommand } from "../event-sourcing/failed-commands.ts";
import { changelogTopicName } from "../graph/internal-topics.ts";
import { TimePlan } from "../graph/time-plan.ts";
import type { Topology } from "../graph/topology.ts";
import type { AssignedTask } from "../group/assigned-task.ts";
import { updateGroupTopology } from "../group/changed-topology.ts";
import { transactionalIdOf } from "../group/dead-instances.ts";
import { fetchOtherOwner, fetchTargetTasks } from "../group/describe-group.ts";
import { FormerMembers } from "../group/former-members.ts";
import { GroupStatusHandler } from "../group/group-statuses.ts";
import type { InstanceLock } from "../group/instance-locks.ts";
import { KeyLocator } from "../group/key-locator.ts";
import { createStreamsMembership } from "../group/streams-membership.ts";
import { WaitingSteps } from "../operators/waiting-steps.ts";
import type { OutgoingRecord } from "../records/topic-record.ts";
import { GlobalTables } from "../runtime/global-tables.ts";
import { InteractiveQueries, type Reader, type View } from "../runtime/queries.ts";
import { StepError } from "../runtime/step-error.ts";
import { InMemoryStoreRows } from "../stores/memory/memory-rows.ts";
import type { StateStorage } from "../stores/task-state.ts";
import { type ApplicationState, ApplicationStateTracker } from "./application-state.ts";
import { AssignmentCompletenessCheck } from "./assignment-completeness-check.ts";
import { type BadRecordContext, handleBadRecord, isStorageError } from "./bad-records.ts";
import { ChangelogPurger } from "./changelog-purge.ts";
import { CommitPacing } from "./commit-pacing.ts";
import { GlobalTableFollower } from "./follow-global-tables.ts";
import { ApplicationInstance } from "./instance.ts";
import { disableRetention } from "./internal-retention.ts";
import { parseEndpoint, type RunSettings } from "./options.ts";
import { createAtLeastOnceProducer, createExactlyOnceProducer, type StreamsProducer } from "./output/output.ts";
import { RefusedStateError } from "./output/refused-state.ts";
import { RejectedOutputRecords } from "./output/rejected-output-records.ts";
import { TopicLimits } from "./output/topic-limits.ts";
import { type ProcessedOffset, RepartitionTopicPurger } from "./repartition-purge.ts";
import { StartOffsets } from "./start-offsets.ts";
import { type RestoreProgress, TaskOpener, type TaskOpenerOptions } from "./tasks/open-tasks.ts";
import { PartitionTailers } from "./tasks/partition-tailers.ts";
import { WatermarkRounds } from "./time/watermark-rounds.ts";
import type { StoppedWriterWait } from "./time/writer-barriers.ts";
import { WholeTask } from "./whole/whole-task.ts";

export interface ApplicationDependencies {
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly topology: Topology;
  readonly graph: readonly StreamsGroupHeartbeatRequestSubtopology[];
  readonly settings: RunSettings;
  readonly storage: StateStorage;
  readonly processId: string;
  readonly lock: InstanceLock | undefined;
}

/** A task of an instance, with its lag. */
export interface TaskStatus {
  /** The number of the sub-topology and the partition: `0_3`. */
  readonly name: string;
  /** The number of records that are not processed yet. */
  readonly lag: number;
}

/** Limits the wait for a state of an application. */
export interface WaitOptions {
  /** By default there is no time limit. */
  readonly timeoutMs?: number;
  /** Ends the wait. */
  readonly signal?: AbortSignal;
}

const closeTimeoutMs = 30_000;
const targetTimeoutMs = 5000;
/** The time that tasks have to close if waiting for the brokers has used up the whole timeout. */
const taskCloseMsMax = 5000;

/** A running instance of an application. `run` starts it. */
export class Application implements AsyncDisposable {
  readonly #parts: ApplicationDependencies;
  readonly #states = new ApplicationStateTracker();
  readonly #output: StreamsProducer;
  readonly #reader: PartitionReader;
  readonly #followers: PartitionTailers;
  readonly #globalTables: GlobalTables;
  readonly #globalTableFollower: GlobalTableFollower;
  readonly #pacing: CommitPacing;
  readonly #opener: TaskOpener;
  readonly #instance: ApplicationInstance;
  readonly #group: HeartbeatMembership<AssignedTask>;
  readonly #purge: RepartitionTopicPurger;
  readonly #watermarkRounds: WatermarkRounds | undefined;
  readonly #stoppedWriterWaits = new Set<StoppedWriterWait>();
  readonly #queries: InteractiveQueries;
  readonly #keyLocator: KeyLocator;
  /** The command senders, by the name of their decider. */
  readonly #senders = new Map<string, CommandSender<unknown, unknown, unknown>>();
  readonly #deadLetterTopics = new Set<string>();
  readonly #ended = Promise.withResolvers<void>();
  readonly #statuses: GroupStatusHandler;
  readonly #assignmentCheck: AssignmentCompletenessCheck;
  #retentionCheck: Promise<void> | undefined;
  #mustStopAll = false;
  #failure: unknown;
  #closing: Promise<void> | undefined;
  /** Rejects the call of `start`; undefined when the application has started. */
  #failStart: ((error: unknown) => void) | undefined;

  /** @internal */
  constructor(parts: ApplicationDependencies) {
    const { kafka, logger, topology, graph, settings, storage, processId } = parts;
    const { applicationId, transactionTimeoutMs, rebalanceTimeoutMs, compressionOf } = settings;
    this.#parts = parts;
    const failed = (error: unknown): void => this.#fail(error);
    const wake = (): void => this.#instance.wake();
    const isExactlyOnce = settings.guarantee === "exactly-once";
    const transactionalId = transactionalIdOf(applicationId, processId);
    const handleFailure = (error: StepError): void => this.#handleFailure(error);
    const handlesBadRecords = settings.onBadRecord !== "stop";
    const limits =
      handlesBadRecords || topology.watermarks ? new TopicLimits(kafka, topology, applicationId) : undefined;
    const changelogs = Array.from(topology.stores.keys(), (store) => changelogTopicName(applicationId, store));
    const compressedTopics = settings.openWholeTask ? changelogs : [];
    const waitingSteps = new WaitingSteps(topology.operators);
    const holdsRecords = (): boolean => settings.holdsResults && waitingSteps.mayWait;
    this.#output = isExactlyOnce
      ? createExactlyOnceProducer(kafka, {
          transactionalId,
          transactionTimeoutMs,
          holdsRecords,
          compressedTopics,
          compressionOf,
        })
      : createAtLeastOnceProducer(
          kafka,
          handlesBadRecords
            ? (step, source, cause, topic) => {
                const error = new StepError(step, source, cause, "", topology.labels.of(step));
                if (changelogs.includes(topic)) throw new RefusedStateError(topic, error);
                handleFailure(error);
              }
            : undefined,
        );
    const startOffsets = new StartOffsets(kafka, logger, topology, settings);
    const createReader: TaskOpenerOptions["createReader"] = (onFailure, options) => {
      const reader = kafka.partitionReader(
        { isolation: "read_committed", ...(settings.fetchWaitMsMax && { fetchWaitMsMax: settings.fetchWaitMsMax }) },
        {
          ...options,
          arrived: wake,
          compacted: settings.onCompacted,
          outOfRange: (input: ConsumedPartitionState, isRecreated = false): void =>
            void startOffsets.skipGap(input, isRecreated).then(
              () => {
                reader.wake();
                wake();
              },
              (error: unknown) => {
                // The task is revoked if the recreated topic lacks its partition.
                if (!input.isUnassigned) onFailure(error, input);
              },
            ),
          truncated: (input, { offset, leaderEpoch }) => {
            startOffsets.followTruncation(input, offset, leaderEpoch);
            wake();
          },
          failed: onFailure,
        },
      );
      return reader;
    };
    this.#reader = createReader(failed);
    this.#followers = new PartitionTailers(kafka, logger, failed);
    this.#globalTables = new GlobalTables(topology, (_store, { groupBytes }) => new InMemoryStoreRows(groupBytes));
    this.#globalTableFollower = new GlobalTableFollower({
      kafka,
      followers: this.#followers,
      tables: this.#globalTables,
      handleFailure: (error) =>
        handleBadRecord(error, settings.onBadRecord, { ...this.#badRecordContext, send: undefined }),
      failed,
    });
    const refused = new RejectedOutputRecords();
    const commitMsMax = isExactlyOnce ? transactionTimeoutMs : Number.POSITIVE_INFINITY;
    const { clock } = kafka.cluster.world;
    this.#pacing = new CommitPacing({
      ...settings,
      clock,
      transactionTimeoutMs: commitMsMax,
      // Only the results of a transaction wait for their commit.
      commitsAfterPause: isExactlyOnce && settings.commitsAfterPause,
    });
    const timePlan = new TimePlan(topology, applicationId);
    const repartitionTopics = new Set(graph.flatMap((each) => each.repartitionSourceTopics.map(({ name }) => name)));
    const formerMembers = settings.hasQuickFailover ? new FormerMembers({ kafka, logger, applicationId }) : undefined;
    const opener = new TaskOpener({
      timePlan,
      kafka,
      logger,
      topology,
      applicationId,
      storage,
      output: this.#output,
      reader: this.#reader,
      createReader,
      startOffsets,
      followers: this.#followers,
      globalTables: this.#globalTables,
      wake,
      drainMsGoal: commitMsMax / 4,
      waitingSteps,
      cachingTaskCount: () => this.#instance.tasks.filter(({ task }) => task.hasCache).length,
      openWholeTask: settings.openWholeTask,
      stoppedWriterWaits: this.#stoppedWriterWaits,
      stateTopics: settings.repartitionsState ? repartitionTopics : undefined,
      stopsAtBadRecord: !handlesBadRecords && topology.deciders.length === 0,
      unfinishedMax: () => this.#pacing.unfinishedMax,
      requestCommit: (urgency) => this.#instance.requestCommit(urgency),
      refused,
      limits,
      handleFailure,
    });
    this.#opener = opener;
    this.#instance = new ApplicationInstance({
      kafka,
      logger,
      output: this.#output,
      isExactlyOnce,
      pacing: this.#pacing,
      openActive: (task, signal, kept) => {
        if (kept === undefined) formerMembers?.fence();
        return opener.openActive(task, signal, kept);
      },
      openStandby: (task, signal) => opener.openStandby(task, signal),
      inCurrentTopic: (offset) => startOffsets.inCurrentTopic(offset),
      sharedTurnOf: ({ subtopologyId }) => timePlan.readerAfter(Number(subtopologyId)),
      keepDone: (work) => startOffsets.keep(work),
      refused: handlesBadRecords && isExactlyOnce ? refused : undefined,
      limits,
      handleFailure,
      changed: () => {
        this.#queries.tasksChanged();
        this.#update();
      },
      failed,
    });
    this.#queries = new InteractiveQueries({
      tasks: () => [...this.#instance.tasks.map(({ task }) => task), this.#globalTables],
      isOpening: (store) => this.#instance.opening.some((task) => opener.hasStore(task, store)),
      absenceOf: (view, key) => this.#absenceOf(view, key),
      turn: () => new Promise((resolve) => kafka.cluster.world.clock.defer(resolve)),
    });
    this.#keyLocator = new KeyLocator(topology, applicationId, kafka.cluster);
    const committed = (): ProcessedOffset[] => this.#instance.tasks.flatMap((task) => task.committedOffsets);
    const changelogPurger = new ChangelogPurger(kafka);
    this.#purge = new RepartitionTopicPurger({
      kafka,
      logger,
      committed: () => committed().filter(({ topic }) => repartitionTopics.has(topic)),
      expired: () => changelogPurger.offsetsOf(this.#instance.tasks.flatMap((task) => task.neededChanges)),
    });
    this.#watermarkRounds =
      topology.watermarks &&
      new WatermarkRounds({
        kafka,
        logger,
        applicationId,
        plan: timePlan,
        settings: topology.watermarks,
        stoppedWriterWaits: this.#stoppedWriterWaits,
        tasks: () => this.#instance.tasks,
        failed,
      });
    this.#statuses = new GroupStatusHandler({
      clock: kafka.cluster.world.clock,
      logger,
      applicationId,
      mustStop: () => void this.close().catch(failed),
      failed,
    });
    this.#assignmentCheck = new AssignmentCompletenessCheck({
      target: () =>
        fetchTargetTasks(kafka, this.#group.identity, new Deadline(kafka.cluster.world.clock, targetTimeoutMs)),
      areAtWork: (tasks) => this.#instance.isComplete && tasks.every((task) => this.#instance.has(task)),
      settled: () => this.#showState(),
      failed: (error) => logger.debug("The group did not report the tasks in time", { error }),
    });
    this.#group = createStreamsMembership({
      cluster: kafka.cluster,
      logger,
      applicationId,
      processId,
      rebalanceTimeoutMs,
      graph,
      description: encodeDescription(describeTopology(topology, settings)),
      heartbeatReceived: (statuses, heartbeatIntervalMs) => {
        this.#statuses.update(statuses, heartbeatIntervalMs);
        this.#globalTableFollower.checkPartitions();
        if (statuses.length === 0) this.#instance.renewOffsets();
        this.#update();
      },
      endpoint: settings.endpoint === undefined ? undefined : parseEndpoint(settings.endpoint),
      hasQuickFailover: settings.hasQuickFailover === true,
      hasAllWork: () => this.#instance.tasks.some((task) => task instanceof WholeTask),
      work: () => this.#instance.work,
      isStalled: () => this.problem !== undefined,
      stoppedWriter: () => this.stoppedWriter,
      endpointsChanged: (endpoints) => this.#keyLocator.update(endpoints),
      graphRefused: (deadline) =>
        updateGroupTopology(kafka, applicationId, graph, {
          topology,
          logger,
          deadline,
          movedStores: settings.movedStores,
          isRefused: true,
        }),
      mustStopAll: () => this.#mustStopAll,
    });
  }

  /** What the instance is doing now, such as `running` or `rebalancing`. */
  get state(): ApplicationState {
    return this.#states.now;
  }

  /** Yields the current state, then each new one. */
  states(): AsyncIterable<ApplicationState> {
    return this.#states.all();
  }

  /**
   * Resolves when the application is closed. Rejects with the reason if it failed. If nobody awaits it, a failure is an
   * unhandled rejection.
   */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  /** The tasks that this instance processes. */
  get tasks(): readonly TaskStatus[] {
    return this.#instance.tasks.map(({ name, lag }) => ({ name, lag }));
  }

  /**
   * Why this instance makes no progress, after three failed commits in a row; otherwise undefined. It keeps trying, so
   * its state is still `running`.
   */
  get problem(): string | undefined {
    return this.#pacing.problem;
  }

  /**
   * An earlier application that has stopped with unread records, and so holds the watermark back. It is no `problem`,
   * because a restart of this instance would not help.
   * @internal
   */
  get stoppedWriter(): string | undefined {
    return this.#stoppedWriterWaits.values().next().value?.writer;
  }

  /**
   * Undefined if no active task is being opened.
   * @internal
   */
  get restoreProgress(): RestoreProgress | undefined {
    return this.#instance.opening.length === 0 ? undefined : this.#opener.restoreProgress;
  }

  /** @internal */
  get taskPositions(): readonly (TaskStatus & { readonly position: number })[] {
    return this.#instance.tasks;
  }

  /**
   * Reads the rows of a table: `read(table.view)`. A read of rows that another instance has is rejected.
   * @example
   * const count = await application.read(counts.view).get("ann");
   */
  read<Key, Value>(view: View<Key, Value>): Reader<Key, Value> {
    return this.#queries.read(view);
  }

  /**
   * Returns the `endpoint` of the instance that has the key's row: `locate(table.view, key)`. Returns null if that
   * instance has no endpoint, or during a rebalance.
   */
  locate<Key>(view: View<Key, unknown>, key: Key): string | null {
    return this.#keyLocator.addressOf(view, key);
  }

  /**
   * Whether `read` finds the key's row on this instance, provided that it exists; without a key, whether it finds all
   * rows of the table. False while the tasks are being restored.
   */
  hasRows<Key>(view: View<Key, unknown>, key?: Key): boolean {
    return this.#missingPartitions(view, key)?.length === 0;
  }

  /** Undefined while the number of partitions is unknown. */
  #missingPartitions<Key>(view: View<Key, unknown>, key: Key | undefined): readonly number[] | undefined {
    const owners = this.#instance.tasks.filter(({ task }) => task.store(view.store) !== undefined);
    const here = new Set(owners.map(({ partition }) => partition));
    const needed = this.#keyLocator.partitionsOf(view, key);
    return needed.length === 0 ? undefined : needed.filter((partition) => !here.has(partition));
  }

  #absenceOf<Key>(view: View<Key, unknown>, key: Key | undefined): Promise<string | undefined> | undefined {
    const { kafka, topology, settings, processId } = this.#parts;
    if (!topology.stores.has(view.store)) return undefined;
    const partitions = this.#missingPartitions(view, key);
    if (partitions?.length === 0) return undefined;
    if (partitions === undefined || this.#closing !== undefined) return Promise.resolve(undefined);
    const isWanted = (task: AssignedTask): boolean =>
      partitions.includes(task.partition) && this.#opener.hasStore(task, view.store);
    const deadline = new Deadline(kafka.cluster.world.clock, targetTimeoutMs);
    return fetchOtherOwner(kafka, { groupId: settings.applicationId, processId }, isWanted, deadline);
  }

  /**
   * The standby tasks: this instance keeps copies of their stores, so that it can take over quickly. The group's
   * setting `streams.num.standby.replicas` determines their number.
   */
  get standbys(): readonly (TaskStatus & { readonly copied: number })[] {
    return this.#instance.standbys.map(({ name, lag, copied }) => ({ name, lag, copied }));
  }

  /** Stops processing until `resume`. The instance keeps its tasks. */
  pause(): void {
    if (this.#closing !== undefined) return;
    this.#instance.pause(true);
    this.#states.set("paused");
  }

  /** Continues processing after `pause`. */
  resume(): void {
    if (this.#closing !== undefined) return;
    this.#instance.pause(false);
    this.#states.set(this.#assignmentCheck.isSettled ? "running" : "rebalancing");
  }

  /** Resolves when all tasks of this instance are running. Rejects if the application ends first. */
  running(options: WaitOptions = {}): Promise<void> {
    return this.#within(options, "the tasks did not start", async () => {
      for await (const state of this.states()) if (state === "running" || state === "paused") return;
      await this.ended;
      throw new KafkaError("CLOSED", "the application is closed");
    });
  }

  /**
   * Sends a command to a decider of this or another application, and returns the resulting events. Rejects with
   * CommandRefused if the decider refuses it, and with KafkaError if there is no response.
   * @example
   * const events = await application.send(accounts, "ann", { cents: 500 }, { commandId: "deposit-17" });
   */
  async send<Id, Command, Event, CommandInput = never>(
    to: CommandTarget<Id, Command, Event, CommandInput>,
    id: Id,
    command: Command | NoInfer<CommandInput>,
    options?: SendOptions,
  ): Promise<readonly Event[]> {
    try {
      const sender = this.#senders.get(to.name) ?? new CommandSender<unknown, unknown, unknown>(this.#parts.kafka, to);
      this.#senders.set(to.name, sender);
      return (await sender.send(id, command, options)) as readonly Event[];
    } catch (error) {
      const cause = this.#failure;
      if (cause === undefined || !KafkaError.is(error) || error.code !== "CLOSED") throw error;
      throw new KafkaError("CLOSED", `the application has failed: ${messageOf(cause)}`, { cause });
    }
  }

  /**
   * Commits the processed records and gives up the tasks. It can be called several times. Rejects if that fails or
   * times out; everything is closed even then.
   */
  close({ timeoutMs = closeTimeoutMs }: { readonly timeoutMs?: number } = {}): Promise<void> {
    this.#states.set("closing");
    this.#closing ??= this.#close(timeoutMs).finally(() => {
      this.#states.set("closed");
      this.#ended.resolve();
    });
    return this.#closing;
  }

  /**
   * Like `close`, but running asynchronous steps get half of the time to finish. The commit needs the rest.
   * @internal
   */
  async finishAndClose({ timeoutMs = closeTimeoutMs, signal }: WaitOptions = {}): Promise<void> {
    const deadline = new Deadline(this.#parts.kafka.cluster.world.clock, timeoutMs, signal);
    await deadline.wait(this.#instance.finishRecords(), timeoutMs / 2);
    await this.close({ timeoutMs: Math.ceil(deadline.leftMs) });
  }

  /** Stops all instances of the application, on all machines. Resolves when this one is closed. */
  stopAll(options: WaitOptions = {}): Promise<void> {
    return this.#within(options, "the application did not stop", () => {
      this.#mustStopAll = true;
      this.#group.expedite();
      return this.ended;
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal */
  async start(): Promise<void> {
    const failing = Promise.withResolvers<never>();
    this.#failStart = failing.reject;
    const { kafka, settings } = this.#parts;
    const loading = Promise.race([failing.promise, this.#globalTableFollower.load()]);
    const deadline = new Deadline(kafka.cluster.world.clock, Number.POSITIVE_INFINITY, settings.signal);
    await deadline.within(loading, "the global tables did not load");
    this.#failStart = undefined;
    this.#instance.start(this.#group);
  }

  get #badRecordContext(): BadRecordContext {
    const { kafka, logger, settings } = this.#parts;
    const nowMs = Math.floor(kafka.cluster.world.clock.nowMs());
    return { logger, applicationId: settings.applicationId, nowMs, send: (letter) => this.#sendDeadLetter(letter) };
  }

  /** A function can choose a topic that the start has not prepared. */
  #sendDeadLetter(letter: OutgoingRecord): void {
    const { kafka, logger, settings } = this.#parts;
    const { topic } = letter;
    void this.#output.send(letter);
    if (typeof settings.onBadRecord !== "function" || this.#deadLetterTopics.has(topic)) return;
    this.#deadLetterTopics.add(topic);
    prepareDeadLetterTopic(kafka, topic, logger).catch(() => this.#deadLetterTopics.delete(topic));
  }

  /** Throws if the application must end. */
  #handleFailure(error: StepError): void {
    const { topology, settings, logger } = this.#parts;
    const command = isStorageError(error) ? undefined : findFailedCommand(topology, error);
    if (command !== undefined && settings.refusesBadCommands)
      logger.error(`A command is refused: ${error.message}`, { error: error.cause });
    else handleBadRecord(error, settings.onBadRecord, this.#badRecordContext);
    if (command?.response === undefined) return;
    void this.#output.send(command.response);
    this.#instance.requestCommit("soon");
  }

  /** Without options it sets no timer, which would keep the process alive. */
  async #within({ timeoutMs, signal }: WaitOptions, missing: string, work: () => Promise<void>): Promise<void> {
    if (timeoutMs === undefined && signal === undefined) return work();
    const deadline = new Deadline(this.#parts.kafka.cluster.world.clock, timeoutMs ?? Number.POSITIVE_INFINITY, signal);
    deadline.check();
    await deadline.within(work(), missing);
  }

  #update(): void {
    if (this.#closing !== undefined) return;
    // If there are more instances than tasks, some have none.
    const isReady = this.#instance.isComplete && (this.#instance.hasTasks || this.#statuses.isQuiet);
    if (this.#instance.hasTasks) {
      const { kafka, topology, settings, logger } = this.#parts;
      this.#retentionCheck ??= disableRetention(kafka, topology, settings.applicationId, logger);
    }
    if (!isReady) this.#assignmentCheck.unsettle();
    else if (!this.#assignmentCheck.isSettled) void this.#assignmentCheck.check();
    this.#showState();
  }

  #showState(): void {
    if (this.#closing !== undefined || this.state === "paused") return;
    this.#states.set(this.#assignmentCheck.isSettled ? "running" : "rebalancing");
  }

  #fail(error: unknown): void {
    const { logger } = this.#parts;
    const message = messageOf(error);
    if (this.#closing !== undefined) {
      logger.warn(`Error while the application closes: ${message}`);
      return;
    }
    if (this.#failStart !== undefined) {
      this.#failStart(error);
      return;
    }
    this.#failure = error;
    logger.error(`The application failed: ${message}`);
    this.#closing = this.#close(closeTimeoutMs).catch((closing: unknown) =>
      logger.warn("Some resources of the application could not be closed", { error: closing }),
    );
    void this.#closing.then(() => {
      this.#states.set("failed");
      this.#ended.reject(error);
    });
  }

  /** Closes everything, even if a part fails or takes too long. */
  async #close(timeoutMs: number): Promise<void> {
    const { kafka, storage, lock, settings } = this.#parts;
    const { clock } = kafka.cluster.world;
    const deadline = new Deadline(clock, timeoutMs);
    this.#purge.stop();
    this.#watermarkRounds?.stop();
    this.#queries.close();
    // The other half of the time is for the commit, and for leaving the group.
    const abandoning =
      settings.holdsResults && settings.guarantee === "exactly-once"
        ? clock.setTimer(timeoutMs / 2, () => this.#instance.abandonCalls())
        : undefined;
    await this.#group.leave(deadline);
    const hasLeft = !deadline.isOver;
    const stopping = this.#instance.stop();
    await deadline.wait(stopping);
    abandoning?.cancel();
    this.#reader.close();
    this.#followers.close();
    const failures: unknown[] = [];
    const ends = [
      // Ends requests that still wait for brokers.
      async () => (deadline.isOver ? kafka.close({ timeoutMs: 0 }) : undefined),
      () => new Deadline(clock, taskCloseMsMax).within(stopping, "the tasks did not end"),
      () => deadline.wait(this.#output.close()),
      async () => lock?.release(hasLeft),
      () => storage.close(),
      () => kafka.close({ timeoutMs: deadline.leftMs }),
    ];
    for (const end of ends) await end().catch((error: unknown) => failures.push(error));
    if (failures.length > 0) throw failures[0];
  }
}
