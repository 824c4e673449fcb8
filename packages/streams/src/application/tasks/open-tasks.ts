/** Opens the tasks that the group assigns to an instance. */

import type { Kafka } from "@samsa/client";
import {
  Deadline,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
  type PartitionReader,
} from "@samsa/client/internals";
import type { Logger, Timer } from "@samsa/env";
import { zeroUuid } from "@samsa/protocol";
import { deletedEventsError } from "../../event-sourcing/event-replay.ts";
import { deciderStepNames, deciderTopicNames } from "../../event-sourcing/topics.ts";
import { changelogTopicName, expiringChangelogsOf, reserveMs, resolveTopicName } from "../../graph/internal-topics.ts";
import { splitIntoSubTopologies } from "../../graph/sub-topologies.ts";
import type { TimePlan } from "../../graph/time-plan.ts";
import type { Topology, TopologyStep } from "../../graph/topology.ts";
import { type AssignedTask, formatTaskId } from "../../group/assigned-task.ts";
import type { CommitUrgency } from "../../operators/operator.ts";
import type { WaitingSteps } from "../../operators/waiting-steps.ts";
import type { GlobalTables } from "../../runtime/global-tables.ts";
import { StreamTask } from "../../runtime/task.ts";
import { InMemoryTaskState } from "../../stores/memory/memory-storage.ts";
import type { StateStorage, TaskState } from "../../stores/task-state.ts";
import type { NeededChanges } from "../changelog-purge.ts";
import type { StandbyTask } from "../instance.ts";
import type { StreamsProducer } from "../output/output.ts";
import { TaskRecordCollector, type TaskRecordCollectorOptions } from "../output/task-output.ts";
import type { StartOffset, StartOffsets } from "../start-offsets.ts";
import { LeadLimit } from "../time/lead-limit.ts";
import type { StoppedWriterWait } from "../time/writer-barriers.ts";
import { WholeTask, type WholeTaskOpener } from "../whole/whole-task.ts";
import { ActiveTask } from "./active-task.ts";
import { type PartitionTailers, taskOpenTimeoutMs } from "./partition-tailers.ts";
import { clearRebuiltStores } from "./rebuilt-stores.ts";
import type { RepartitionedTableBarrierOptions } from "./repartitioned-table-barrier.ts";
import { StoreRestorer, type StoreToRestore } from "./store-restorer.ts";

/** A smaller difference may come from the senders' clocks. */
const aheadMsMax = 60 * 60 * 1000;
const progressIntervalMs = 10_000;

export interface TaskOpenerOptions extends TaskRecordCollectorOptions {
  readonly requestCommit: (urgency?: CommitUrgency) => void;
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly topology: Topology;
  readonly timePlan: TimePlan;
  readonly applicationId: string;
  readonly storage: StateStorage;
  readonly output: StreamsProducer;
  readonly reader: PartitionReader;
  /** The caller closes it. */
  readonly createReader: (
    failed: (error: unknown, input: { readonly topic: string }) => void,
    options?: { readonly isDurable: boolean },
  ) => PartitionReader;
  readonly startOffsets: StartOffsets;
  readonly followers: PartitionTailers;
  readonly globalTables: GlobalTables;
  readonly wake: () => void;
  /** See `OperatorContext`. */
  readonly drainMsGoal: number;
  readonly waitingSteps: WaitingSteps;
  readonly unfinishedMax: () => number;
  readonly cachingTaskCount: () => number;
  readonly stopsAtBadRecord: boolean;
  readonly openWholeTask?: WholeTaskOpener | undefined;
  readonly stoppedWriterWaits: Set<StoppedWriterWait>;
}

export interface RestoreProgress {
  readonly restored: number;
  readonly remaining: number;
}

export class TaskOpener {
  readonly #options: TaskOpenerOptions;
  /** The steps of each sub-topology; its number is the index. */
  readonly #subTopologies: readonly (readonly TopologyStep[])[];
  readonly #inputs: ReadonlySet<string>;
  /** Those of the active tasks that are being opened. */
  readonly #restorers = new Set<StoreRestorer>();

  constructor(options: TaskOpenerOptions) {
    this.#options = options;
    this.#subTopologies = splitIntoSubTopologies(options.topology.steps);
    const { steps, repartitionTopics } = options.topology;
    const read = steps.flatMap((step) => (step.kind === "source" ? step.topics : []));
    this.#inputs = new Set(read.filter((topic) => !repartitionTopics.has(topic)));
  }

  /** The numbers of changelog records of the active tasks that are not ready yet. */
  get restoreProgress(): RestoreProgress {
    const progress = { restored: 0, remaining: 0 };
    for (const { applied, lag } of this.#restorers) {
      progress.restored += applied;
      progress.remaining += lag;
    }
    return progress;
  }

  /** Resolves when the task can continue where its last owner stopped. `kept` has its stores if they are still open. */
  async openActive(assigned: AssignedTask, signal: AbortSignal, kept?: TaskState): Promise<ActiveTask> {
    const { logger, storage, reader, startOffsets, wake, openWholeTask } = this.#options;
    const { partition } = assigned;
    const name = formatTaskId(assigned);
    const steps = this.#stepsOf(assigned);
    const stores = this.#storesOf(steps);
    const state = kept ?? (await openState(storage, name, steps));
    try {
      const output = new TaskRecordCollector(this.#options.output, stores, this.#options);
      const task = this.#newTask(assigned, steps, state, output);
      const parts = { name, partition, task, state, output, reader, logger, wake, applicationInputs: this.#inputs };
      if (openWholeTask !== undefined && stores.length === 0) return new ActiveTask(parts, []);
      // Read the offsets first: that waits for a transaction of the last owner, and only then are the ends of the
      // changelogs final.
      const from = await startOffsets.of(task.topics, partition, signal);
      await clearRebuiltStores(this.#options, steps, state, signal);
      const copy = await this.#beginRestore(state, stores, partition, signal);
      await this.#finishRestore(copy, assigned, signal);
      if (!openWholeTask && stores.some((store) => (state.positionOf(store.name) ?? 0) > 0))
        this.#warnOfMissingOffsets(name, from);
      logger.info(`Task ${name} is ready`, { restored: copy.applied });
      if (openWholeTask !== undefined)
        return await WholeTask.open(parts, this.#options, from[0] as StartOffset, signal);
      const topics = from.map(({ topic }) => topic);
      const absent = task.topics.filter((topic) => !topics.includes(topic));
      for (const topic of absent) task.watermarks?.leaveOut(topic);
      const { cluster } = this.#options.kafka;
      const hasNewInput = (): boolean =>
        absent.some((topic) => partition < (cluster.metadata.topics.get(topic)?.partitions.length ?? 0));
      const barrier = this.#barrierOf(topics, partition);
      const lead = this.#leadLimitOf(assigned, task);
      const sharesTurn = this.#options.timePlan.readerAfter(Number(assigned.subtopologyId)) !== undefined;
      const neededChanges = this.#neededChangesOf(task, partition);
      return new ActiveTask({ lead, sharesTurn, hasNewInput, neededChanges, ...parts, barrier }, from);
    } catch (error) {
      await state.close();
      throw error;
    }
  }

  async openStandby(assigned: AssignedTask, signal: AbortSignal): Promise<StandbyTask> {
    const { storage, logger } = this.#options;
    const steps = this.#stepsOf(assigned);
    const stores = this.#storesOf(steps);
    const state = await openState(storage, formatTaskId(assigned), steps);
    try {
      const copy = await this.#beginRestore(state, stores, assigned.partition, signal);
      logger.info(`Task ${formatTaskId(assigned)} is a standby`);
      return {
        name: formatTaskId(assigned),
        get lag() {
          return copy.lag;
        },
        get copied() {
          return copy.applied;
        },
        async close() {
          copy.close();
          await state.close();
        },
      };
    } catch (error) {
      await state.close();
      throw error;
    }
  }

  /** Returns false for global tables, which belong to no task. */
  hasStore(assigned: AssignedTask, store: string): boolean {
    if (!this.#options.topology.stores.has(store)) return false;
    return this.#stepsOf(assigned).some((step) => step.kind === "processor" && step.stores.includes(store));
  }

  /** A task commits its offsets before its first record, so one with state has had offsets. */
  #warnOfMissingOffsets(name: string, from: readonly StartOffset[]): void {
    for (const { topic, partition, offset } of from.filter(({ isInitial }) => isInitial))
      this.#options.logger.warn(
        `Task ${name} has state, but no committed offset for ${topic}-${partition}: it starts at offset ${offset}. If the offset has expired or was deleted, records may be processed twice or skipped.`,
      );
  }

  /** A position is only valid in its own topic, not in a recreated one or in another cluster's copy. */
  async #beginRestore(
    state: TaskState,
    stores: readonly StoreToRestore[],
    partition: number,
    signal: AbortSignal,
  ): Promise<StoreRestorer> {
    const { kafka, followers, logger } = this.#options;
    const deadline = new Deadline(kafka.cluster.world.clock, taskOpenTimeoutMs, signal);
    for (const store of stores) {
      const { name, definition, changelog, decider } = store;
      const { id } = await kafka.cluster.topic(changelog, deadline);
      state.openRows(name, definition);
      if (decider !== undefined)
        await this.#bindSnapshot(state, store, `${id} version ${decider.version}`, partition, deadline);
      else if (id !== zeroUuid && state.bindToChangelog?.(name, id))
        logger.warn(`The state of the store ${name} belongs to an earlier topic: restoring it from ${changelog}`, {
          partition,
        });
    }
    return StoreRestorer.begin(followers, state, stores, partition, signal);
  }

  /** The snapshot of another version is dropped only if the events can replace it. */
  async #bindSnapshot(
    state: TaskState,
    { name, changelog: topic }: StoreToRestore,
    snapshotId: string,
    partition: number,
    deadline: Deadline,
  ): Promise<void> {
    if (state.changelogIdOf?.(name) === snapshotId) return;
    const { kafka, logger } = this.#options;
    const how = { isReadCommitted: false, deadline };
    const starts = await listOffsetsForTimestamp(
      kafka.cluster,
      [{ topic, partition }],
      listOffsetsTimestamps.earliest,
      how,
    );
    for (const { offset } of starts) if (offset > 0) throw deletedEventsError(topic, partition, offset);
    logger.info(`The store ${name} is computed from all events of ${topic}-${partition}`);
    state.clear(name);
    state.bindToChangelog?.(name, snapshotId);
  }

  async #finishRestore(copy: StoreRestorer, assigned: AssignedTask, signal: AbortSignal): Promise<void> {
    const { kafka, logger } = this.#options;
    const { clock } = kafka.cluster.world;
    const logProgress = (): void => {
      logger.info(`Task ${formatTaskId(assigned)} is restoring its stores`, { restored: copy.applied, left: copy.lag });
      timer = clock.setTimer(progressIntervalMs, logProgress);
    };
    let timer: Timer = clock.setTimer(progressIntervalMs, logProgress);
    this.#restorers.add(copy);
    try {
      await copy.finish(kafka, assigned.partition, signal);
    } finally {
      this.#restorers.delete(copy);
      timer.cancel();
    }
  }

  #neededChangesOf(task: StreamTask, partition: number): () => NeededChanges[] {
    const { topology, applicationId } = this.#options;
    // A session's last change can have the timestamp of a record that was as far behind as a pause allows.
    const marginMs = reserveMs + (topology.watermarks?.maxPauseMs ?? 0);
    const changelogs = expiringChangelogsOf(topology, applicationId);
    return () =>
      changelogs.flatMap(({ store: name, topic }) => {
        const store = task.store(name);
        const fromMs = store === undefined ? undefined : topology.stores.get(name)?.neededFromMs?.(store as never);
        return fromMs === undefined ? [] : [{ topic, partition, fromMs: fromMs - marginMs }];
      });
  }

  #barrierOf(topics: readonly string[], partition: number): RepartitionedTableBarrierOptions | undefined {
    const { kafka, topology, applicationId } = this.#options;
    const tables = new Map<string, string>();
    for (const [name, source] of topology.awaitedTables) {
      const topic = resolveTopicName(topology, applicationId, name);
      // A task that reads the source topic would wait for itself.
      if (topics.includes(topic) && !topics.includes(source)) tables.set(topic, source);
    }
    return tables.size === 0 ? undefined : { kafka, applicationId, partition, topics, tables };
  }

  /** Only a task that nobody waits for may wait: one that reads no repartition topic and no awaited table. */
  #leadLimitOf({ subtopologyId }: AssignedTask, { topics, watermarks }: StreamTask): LeadLimit | undefined {
    const { topology, timePlan } = this.#options;
    const { inputs = [], outputs = [] } = timePlan.subTopologies[Number(subtopologyId)] ?? {};
    const awaited = new Set([...timePlan.repartitionTopics, ...topology.awaitedTables.values()]);
    if (topology.watermarks === undefined || outputs.length === 0 || topics.some((topic) => awaited.has(topic)))
      return undefined;
    const timeMs = (): number => Math.min(...inputs.map((topic) => watermarks?.ofInput(topic) ?? -1));
    return new LeadLimit(topology.watermarks.maxLeadRecords, timeMs);
  }

  #stepsOf({ subtopologyId }: AssignedTask): readonly TopologyStep[] {
    const steps = this.#subTopologies[Number(subtopologyId)];
    if (steps === undefined) throw new Error(`the topology has no sub-topology ${subtopologyId}`);
    return steps;
  }

  #storesOf(steps: readonly TopologyStep[]): StoreToRestore[] {
    const { topology, applicationId } = this.#options;
    const names = new Set(steps.flatMap((step) => (step.kind === "processor" ? step.stores : [])));
    return [...names].flatMap((name): StoreToRestore[] => {
      const definition = topology.stores.get(name);
      if (definition === undefined) return [];
      const decider = topology.deciders.find((each) => deciderStepNames(each.name).stateStore === name);
      if (decider?.version !== undefined)
        return [{ name, definition, changelog: deciderTopicNames(decider.name).events, decider }];
      if (definition.changelog === false) return [];
      return [{ name, definition, changelog: changelogTopicName(applicationId, name) }];
    });
  }

  /** Only an application that reads a single partition, and holds no record back, keeps the order of its input. */
  get #mixesRecords(): boolean {
    const { kafka, topology } = this.#options;
    if (topology.watermarks !== undefined || topology.repartitionTopics.size > 0 || this.#inputs.size > 1) return true;
    return [...this.#inputs].some((topic) => (kafka.cluster.metadata.topics.get(topic)?.partitions.length ?? 0) > 1);
  }

  #newTask(
    { partition }: AssignedTask,
    steps: readonly TopologyStep[],
    state: TaskState,
    output: TaskRecordCollector,
  ): StreamTask {
    const { topology, applicationId, logger, kafka, globalTables, wake, requestCommit, drainMsGoal } = this.#options;
    return new StreamTask(topology, steps, {
      applicationId,
      partition,
      logger,
      send: output.send,
      outputRoom: output.room,
      clock: kafka.cluster.world.clock,
      drainMsGoal,
      waitingSteps: this.#options.waitingSteps,
      unfinishedMax: this.#options.unfinishedMax,
      cachingTaskCount: this.#options.cachingTaskCount,
      stopsAtBadRecord: this.#options.stopsAtBadRecord,
      limits: this.#options.limits,
      aheadMsMax,
      mixesRecords: partition > 0 || this.#mixesRecords,
      timePlan: this.#options.timePlan,
      handleFailure: this.#options.handleFailure,
      openRows: (store, definition) => state.openRows(store, definition),
      globalTables,
      wake,
      requestCommit,
    });
  }
}

/** Tasks without stores need no directory. */
async function openState(storage: StateStorage, task: string, steps: readonly TopologyStep[]): Promise<TaskState> {
  const hasStores = steps.some((step) => step.kind === "processor" && step.stores.length > 0);
  return hasStores ? storage.openTask(task) : new InMemoryTaskState();
}
