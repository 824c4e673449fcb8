/**
 * One instance of an application: processes the tasks that its group has assigned, one after the other on this event
 * loop.
 *
 * Invariants: tasks are added or removed, and offsets committed, only between two slices of processing; if any written
 * record is lost, all tasks restart from the last commit.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import {
  type AssignmentListener,
  type GroupOffsetCommit,
  type HeartbeatMembership,
  isRetriableGroupError,
  type OffsetWithTopicId,
} from "@samsa/client/internals";
import { backoffMs, type Clock, type Logger, sleep } from "@samsa/env";
import { type AssignedTask, formatTaskId } from "../group/assigned-task.ts";
import type { MemberWork } from "../group/session-choice.ts";
import type { CommitUrgency } from "../operators/operator.ts";
import { StepError } from "../runtime/step-error.ts";
import type { TaskState } from "../stores/task-state.ts";
import type { CommitPacing } from "./commit-pacing.ts";
import { isTransactionLost, type StreamsProducer } from "./output/output.ts";
import type { RejectedOutputRecords } from "./output/rejected-output-records.ts";
import type { TopicLimits } from "./output/topic-limits.ts";
import type { UncommittedProgress } from "./start-offsets.ts";
import { TaskTurn } from "./task-turn.ts";
import type { ActiveTask } from "./tasks/active-task.ts";
import { WakeupSignal } from "./wakeup.ts";
import { WholeTask } from "./whole/whole-task.ts";

/** How long records are processed before other work on the event loop may run, such as heartbeats and commits. */
const sliceMs = 10;
/** The pauses before a task that could not start is opened again. */
const reopenMs = { min: 50, max: 5000 };
/** The sleep while nothing is scheduled. `wake` ends it. */
const restMs = 60_000;
/**
 * How often unchanged offsets are committed again. Apache Kafka counts their retention, at least a minute, from their
 * commit. So it would delete that of a quiet partition as soon as the last instance stops.
 */
const offsetRenewalMs = 30_000;

/** A task that another instance processes, while this one keeps copies of its stores. */
export interface StandbyTask {
  readonly name: string;
  /** The number of records that still have to be copied. */
  readonly lag: number;
  /** The number of records that were copied since the task was assigned. */
  readonly copied: number;
  close(): Promise<void>;
}

export interface ApplicationInstanceOptions {
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly output: StreamsProducer;
  readonly isExactlyOnce: boolean;
  readonly pacing: CommitPacing;
  /** Opens a task after its stores are restored. The signal aborts if the task is no longer needed. */
  readonly openActive: (task: AssignedTask, signal: AbortSignal, kept: TaskState | undefined) => Promise<ActiveTask>;
  readonly openStandby: (task: AssignedTask, signal: AbortSignal) => Promise<StandbyTask>;
  /** Tasks with the same number are processed in the order of their records' times. */
  readonly sharedTurnOf?: (task: AssignedTask) => number | undefined;
  /** Keeps the results of lost tasks, in case they are assigned to this instance again. */
  readonly keepDone: (work: readonly UncommittedProgress[]) => void;
  /** Called for each try of a commit, because the broker refuses the id of a deleted topic. */
  readonly inCurrentTopic: (offset: OffsetWithTopicId) => OffsetWithTopicId | undefined;
  /** Undefined: a rejected result that fails a commit ends the application. */
  readonly refused: RejectedOutputRecords | undefined;
  readonly limits?: TopicLimits | undefined;
  /** Throws if the application must end. */
  readonly handleFailure: (error: StepError) => void;
  /** Called when tasks were added, removed or opened. */
  readonly changed: () => void;
  readonly failed: (error: unknown) => void;
}

/** A task that is open or being opened. */
interface TaskSlot {
  readonly assigned: AssignedTask;
  readonly cancel: AbortController;
  task: ActiveTask | undefined;
  standby: StandbyTask | undefined;
  /** Never rejects. */
  opening: Promise<void>;
}

export class ApplicationInstance implements AssignmentListener<AssignedTask> {
  readonly #options: ApplicationInstanceOptions;
  readonly #clock: Clock;
  readonly #wakeup: WakeupSignal;
  /** The tasks of this instance, by name. */
  readonly #slots = new Map<string, TaskSlot>();
  /** Work that must run between two slices of processing. */
  #requests: (() => Promise<void>)[] = [];
  #group: HeartbeatMembership<AssignedTask> | undefined;
  #running: Promise<void> = Promise.resolve();
  /** True if records may have been sent since the last commit. */
  #hasBegun = false;
  #isRevoking = false;
  /** The number of lost assignments whose tasks are not closed yet. */
  #losses = 0;
  #isPaused = false;
  #isOver = false;
  #hasFailed = false;
  /** Set once the tasks must take no more records. Resolves when none waits for an asynchronous step. */
  #finishing: PromiseWithResolvers<void> | undefined;
  /** Ends the latest wait of a commit for asynchronous steps. */
  #stopDraining: ((error: unknown) => void) | undefined;
  /** The number of turns that tasks have had. A slice may end before each task had one. */
  #turnCount = 0;
  readonly #turns = new Map<string | number, TaskTurn>();
  /** The clock time of the next timer. 0 means that not all tasks have been checked yet. */
  #nextTimerMs = 0;
  /** By the monotonic clock. The offsets can have any age at the start. */
  #renewalDueMs = 0;

  constructor(options: ApplicationInstanceOptions) {
    this.#options = options;
    this.#clock = options.kafka.cluster.world.clock;
    this.#wakeup = new WakeupSignal(this.#clock);
  }

  /** The open active tasks. */
  get tasks(): ActiveTask[] {
    return Array.from(this.#slots.values(), ({ task }) => task).filter((task) => task !== undefined);
  }

  /** The active tasks whose stores are still being restored. */
  get opening(): AssignedTask[] {
    return Array.from(this.#slots.values())
      .filter(({ assigned, task }) => assigned.role === "active" && task === undefined)
      .map(({ assigned }) => assigned);
  }

  get standbys(): StandbyTask[] {
    return Array.from(this.#slots.values(), ({ standby }) => standby).filter((standby) => standby !== undefined);
  }

  get hasTasks(): boolean {
    return this.#slots.size > 0;
  }

  /** Whether all assigned tasks are open. */
  get isComplete(): boolean {
    return [...this.#slots.values()].every(({ task, standby }) => task !== undefined || standby !== undefined);
  }

  get work(): MemberWork {
    const { tasks } = this;
    if (tasks.length === 0 || this.opening.length > 0) return "none";
    return this.#hasBegun || tasks.some(({ hasWork, lag }) => hasWork || lag > 0) ? "busy" : "idle";
  }

  has(task: AssignedTask): boolean {
    return this.#slots.get(formatTaskId(task))?.assigned.role === task.role;
  }

  start(group: HeartbeatMembership<AssignedTask>): void {
    this.#group = group;
    this.#running = this.#run();
    group.start(this);
  }

  /** Called when there may be something to do. */
  wake(): void {
    this.#wakeup.call();
  }

  /** Commits without waiting for the interval. */
  requestCommit(urgency: CommitUrgency = "now"): void {
    this.#options.pacing.request(urgency);
  }

  /**
   * Lets an idle or paused instance commit if a renewal is due. Call it when the group has responded: a commit during an
   * outage would restart the tasks, and delay `close`.
   */
  renewOffsets(): void {
    if (!this.#needsIdleCommit) return;
    void this.#between(async () => {
      if (!this.#needsIdleCommit || !(await this.#begin())) return;
      this.#hasBegun = true;
      await this.#commit();
    });
  }

  get #needsIdleCommit(): boolean {
    if (this.#hasBegun || this.#hasFailed || this.#isOver) return false;
    return this.tasks.some((task) => this.#offsetsToRenew(task, []).length > 0);
  }

  /** Leaves out deleted topics, which would fail the commit. */
  #offsetsToRenew(task: ActiveTask, changed: readonly OffsetWithTopicId[]): OffsetWithTopicId[] {
    if (this.#clock.monotonicMs() < this.#renewalDueMs) return [];
    const { topics } = this.#options.kafka.cluster.metadata;
    return task.unchangedOffsets(changed).filter(({ topic, topicId }) => topics.get(topic)?.id === topicId);
  }

  pause(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.wake();
  }

  /** Takes no more records. Resolves when those in asynchronous steps are processed, or the instance is paused or stops. */
  finishRecords(): Promise<void> {
    this.#finishing ??= Promise.withResolvers();
    if (this.#isOver) this.#finishing.resolve();
    this.wake();
    return this.#finishing.promise;
  }

  /** Gives up a commit that waits for asynchronous calls. The next owners of the tasks repeat its records. */
  abandonCalls(): void {
    if (this.tasks.every(({ task }) => task.isDrained)) return;
    this.#options.logger.warn("Asynchronous calls did not end in time: the records since the last commit are repeated");
    this.#hasFailed = true;
    this.#stopDraining?.(new KafkaError("ABORTED", "the application closes"));
  }

  /** Runs the remaining requests and closes all tasks. The group has revoked them before, if that was possible. */
  async stop(): Promise<void> {
    this.#isOver = true;
    this.#finishing?.resolve();
    this.wake();
    await this.#running;
    for (const { assigned } of [...this.#slots.values()]) await this.#attempt(() => this.#close(assigned));
  }

  assigned(tasks: readonly AssignedTask[]): void {
    void this.#between(async () => {
      for (const task of tasks) this.#open(task);
      this.#options.changed();
    });
  }

  async revoked(tasks: readonly AssignedTask[]): Promise<void> {
    await this.#between(async () => {
      this.#isRevoking = true;
      try {
        const revoked = tasks.map((task) => this.#slots.get(formatTaskId(task))?.task);
        const needsCommit = revoked.some((task) => task instanceof WholeTask && task.prepareRevocation());
        if (needsCommit && !this.#hasBegun && !this.#hasFailed) this.#hasBegun = await this.#begin();
        await this.#commit();
      } finally {
        this.#isRevoking = false;
      }
      for (const task of tasks) await this.#close(task);
      this.#options.changed();
    });
  }

  lost(tasks: readonly AssignedTask[]): void {
    this.#losses++;
    void this.#between(async () => {
      this.#options.logger.warn(
        "The tasks were reassigned: uncommitted records are processed again by other instances",
      );
      if (this.#hasBegun && this.#options.isExactlyOnce)
        this.#commitFailed("the tasks were reassigned before a commit");
      // Without this, a step that takes longer than the session timeout would be repeated forever.
      if (await this.#options.output.arrived())
        for (const task of tasks) this.#options.keepDone(this.#slots.get(formatTaskId(task))?.task?.doneWork ?? []);
      for (const task of tasks) await this.#close(task);
      this.#losses--;
      if (this.#options.isExactlyOnce) await this.#abort();
      this.#options.changed();
    });
  }

  failed(error: unknown): void {
    this.#options.failed(error);
  }

  /** Runs `work` between two slices and resolves when it has ended. An error in it ends the application. */
  #between(work: () => Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      this.#requests.push(() => work().finally(resolve));
      this.wake();
    });
  }

  async #run(): Promise<void> {
    for (;;) {
      for (let next = this.#requests.shift(); next !== undefined; next = this.#requests.shift())
        await this.#attempt(next);
      if (this.#isOver) return;
      if (this.#hasFailed) await this.#wakeup.rest(restMs);
      else await this.#attempt(() => this.#work());
    }
  }

  /** After a failure nothing more is processed, but the tasks can still be revoked. */
  async #attempt(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#hasFailed = true;
      this.#options.failed(error);
    }
  }

  async #work(): Promise<void> {
    if (!this.#hasBegun && this.tasks.some(({ hasNewInput }) => hasNewInput)) await this.#reopenTasks();
    // A due commit comes first, because a slice can take long.
    const isBusy = !this.#isPaused && this.#commitInMs > 0 && (await this.#workSlice());
    for (const task of this.tasks)
      if (task instanceof WholeTask && task.hasUnfinishedSlice)
        await task.finishSlice().catch((error: unknown) => this.#recover(error));
    if (this.#finishing !== undefined && (this.#isPaused || this.tasks.every(({ task }) => task.unfinished === 0)))
      this.#finishing.resolve();
    if (!isBusy) this.#options.pacing.idle();
    this.#options.pacing.hasBacklog = isBusy || this.tasks.some(({ awaitsFetch }) => awaitsFetch);
    if (this.#commitInMs <= 0) await this.#commit();
    else if (isBusy) await this.#wakeup.turn();
    else await this.#wakeup.rest(Math.max(0, Math.min(this.#commitInMs, this.#timerInMs)));
  }

  get #commitInMs(): number {
    if (!this.#hasBegun) return restMs;
    const { dueInMs, isRequested } = this.#options.pacing;
    if (dueInMs > 0 || isRequested) return dueInMs;
    return this.tasks.some((task) => task instanceof WholeTask && task.defersCommit) ? restMs : dueInMs;
  }

  get #timerInMs(): number {
    return this.#isPaused ? restMs : this.#nextTimerMs - this.#clock.nowMs();
  }

  /** Returns true if there is more to do. */
  async #workSlice(): Promise<boolean> {
    const { tasks } = this;
    if (this.#timerInMs > 0 && !tasks.some((task) => task.hasWork)) return false;
    if (!(await this.#begin())) return false;
    if (!this.#hasBegun) {
      this.#hasBegun = true;
      this.#options.pacing.restart();
      if (tasks.some(({ isAhead }) => isAhead)) {
        this.requestCommit();
        return false;
      }
    }
    try {
      return this.#processSome(tasks);
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      this.#options.handleFailure(error);
      for (const { task } of tasks) task.skip();
      return true;
    }
  }

  /** Returns false if nothing can be written now. */
  async #begin(): Promise<boolean> {
    try {
      // The internal topics exist once there are tasks.
      if (this.tasks.length > 0) await this.#options.limits?.refresh();
      await this.#options.output.begin();
      return true;
    } catch (error) {
      await this.#recover(error);
      return false;
    }
  }

  /**
   * Processes the tasks in turns. If one slice is too short for all, the next one continues. Returns true if there is
   * more to do.
   */
  #processSome(tasks: readonly ActiveTask[]): boolean {
    if (this.#finishing !== undefined) for (const { task } of tasks) task.stopTakingRecords();
    const endMs = this.#clock.monotonicMs() + sliceMs;
    let nextTimerMs = Number.POSITIVE_INFINITY;
    this.#nextTimerMs = 0;
    const turns = this.#currentTurns();
    for (let idleTurns = 0; idleTurns < turns.length;) {
      const turn = turns[this.#turnCount++ % turns.length] as TaskTurn;
      const isIdle = !turn.process(endMs);
      for (const task of turn.tasks) nextTimerMs = Math.min(nextTimerMs, task.runTimers() ?? nextTimerMs);
      if (this.#clock.monotonicMs() >= endMs) return true;
      idleTurns = isIdle ? idleTurns + 1 : 0;
    }
    this.#nextTimerMs = Math.min(nextTimerMs, this.#clock.nowMs() + Math.min(...turns.map((turn) => turn.resumeInMs)));
    return false;
  }

  #currentTurns(): TaskTurn[] {
    const active = [...this.#slots].filter(([, { assigned }]) => assigned.role === "active");
    const groups = Map.groupBy(active, ([name, { assigned }]) => this.#options.sharedTurnOf?.(assigned) ?? name);
    return Array.from(groups, ([name, slots]) => {
      const turn = this.#turns.get(name) ?? new TaskTurn(this.#clock);
      this.#turns.set(name, turn);
      turn.tasks = slots.flatMap(([, { task }]) => task ?? []);
      turn.hasOpeningTask = turn.tasks.length < slots.length;
      return turn;
    });
  }

  async #commit(): Promise<void> {
    if (!this.#hasBegun) return;
    const { output, isExactlyOnce, pacing } = this.#options;
    const { tasks } = this;
    // The results of the failed record must not be committed, because it will be processed again.
    if (this.#hasFailed && isExactlyOnce) {
      await output.abort();
      return;
    }
    pacing.restart();
    const unfinished = tasks.reduce((most, { task }) => Math.max(most, task.commitBacklog), 0);
    let drainMs = 0;
    let hasTransactionWaited = true;
    let offsets: readonly OffsetWithTopicId[][];
    try {
      if (isExactlyOnce) drainMs = await this.#drainAll(tasks);
      for (const active of tasks)
        while (!active.task.prepareCommit()) {
          const waitedMs = await this.#drainAll([active]);
          if (isExactlyOnce && active.task.hasCache) drainMs += waitedMs;
        }
      for (const task of tasks) if (task instanceof WholeTask) await task.prepareCommit();
      for (const task of tasks) task.sendChanges();
      offsets = tasks.map((task) => task.offsetsToCommit());
      const renewed = () => tasks.flatMap((task, index) => this.#offsetsToRenew(task, offsets[index] ?? []));
      const nowMs = this.#clock.monotonicMs();
      hasTransactionWaited = output.isHolding !== true;
      await output.commit(() => this.#commitNow([...offsets.flat(), ...renewed()]));
      if (nowMs >= this.#renewalDueMs && tasks.length > 0) this.#renewalDueMs = nowMs + offsetRenewalMs;
    } catch (error) {
      if (this.#hasFailed && isExactlyOnce) return output.abort();
      if (hasTransactionWaited) pacing.shrinkAfter(drainMs, unfinished);
      await this.#recover(error);
      return;
    }
    // After an abort, a commit may succeed only because no record has arrived yet.
    const isProgress = offsets.flat().length > 0 || tasks.every(({ isCaughtUp }) => isCaughtUp);
    pacing.committed(unfinished > 0 ? drainMs : 0, isProgress);
    for (const [index, task] of tasks.entries()) await task.committed(offsets[index] ?? []);
    this.#hasBegun = false;
    const { refused } = this.#options;
    if (refused?.isSeeking !== true) return;
    refused.committed();
    if (!refused.isSeeking) output.sendAlone?.(false);
  }

  /**
   * Throws if the tasks were lost. The member joins again after that, and its new identity would let the commit
   * through.
   */
  #commitNow(offsets: readonly OffsetWithTopicId[]): GroupOffsetCommit {
    const group = this.#group?.identity;
    if (group === undefined || this.#losses > 0)
      throw new KafkaError("UNKNOWN_MEMBER_ID", "the tasks were reassigned to other instances");
    const current = offsets.flatMap((offset) => this.#options.inCurrentTopic(offset) ?? []);
    return { group, offsets: current, isAwaited: this.#isRevoking };
  }

  /** The tasks wait concurrently, so that their times do not add up. Returns the duration. */
  async #drainAll(tasks: readonly ActiveTask[]): Promise<number> {
    const startMs = this.#clock.monotonicMs();
    const draining = Promise.withResolvers<PromiseSettledResult<void>[]>();
    this.#stopDraining = draining.reject;
    void Promise.allSettled(tasks.map(({ task }) => this.#drain(task))).then(draining.resolve);
    for (const outcome of await draining.promise) if (outcome.status === "rejected") throw outcome.reason;
    return this.#clock.monotonicMs() - startMs;
  }

  async #drain(task: ActiveTask["task"]): Promise<void> {
    let endMs = this.#clock.monotonicMs() + sliceMs;
    const pause = async (): Promise<void> => {
      if (this.#clock.monotonicMs() < endMs) return;
      await this.#wakeup.turn();
      endMs = this.#clock.monotonicMs() + sliceMs;
    };
    for (;;) {
      try {
        await task.drained(pause);
        return;
      } catch (error) {
        if (!(error instanceof StepError)) throw error;
        this.#options.handleFailure(error);
        task.skip();
      }
    }
  }

  /** Returns if processing can continue, and otherwise rejects with the error. */
  async #recover(error: unknown): Promise<void> {
    const { logger, output, refused } = this.#options;
    const passes =
      KafkaError.is(error) &&
      (refused?.seek(error) === true ||
        error.retriable ||
        isRetriableGroupError(error) ||
        isTransactionLost(error) ||
        error.code === "TIMED_OUT");
    if (!passes) throw error;
    logger.warn(`A commit failed: ${error.message}`);
    this.#commitFailed(error.message);
    if (output.hasLost) await this.#abort();
  }

  #commitFailed(reason: string): void {
    const { logger, pacing } = this.#options;
    if (pacing.failed(reason)) logger.error(`The application makes no progress. ${pacing.problem}`);
  }

  /** Drops everything since the last commit and restarts all tasks from there. */
  async #abort(): Promise<void> {
    const { output, refused } = this.#options;
    await output.abort();
    if (refused?.isSeeking === true) output.sendAlone?.(true);
    this.#hasBegun = false;
    await this.#reopenTasks();
  }

  async #reopenTasks(): Promise<void> {
    for (const { assigned, task } of [...this.#slots.values()]) {
      if (task !== undefined) this.#open(assigned, await task.stop());
    }
  }

  #open(assigned: AssignedTask, kept?: TaskState, retries = 0): void {
    const { openActive, openStandby, changed, failed, logger } = this.#options;
    const cancel = new AbortController();
    const slot: TaskSlot = { assigned, cancel, task: undefined, standby: undefined, opening: Promise.resolve() };
    const opened = async (): Promise<void> => {
      try {
        if (assigned.role === "active") slot.task = await openActive(assigned, cancel.signal, kept);
        else slot.standby = await openStandby(assigned, cancel.signal);
        this.#nextTimerMs = 0;
        if (slot.task?.isAhead === true) this.requestCommit();
        this.wake();
        changed();
      } catch (error) {
        if (cancel.signal.aborted) return;
        if (!KafkaError.is(error) || !error.retriable) {
          failed(error);
          return;
        }
        logger.warn(`Task ${formatTaskId(assigned)} cannot start yet: ${error.message}`);
        await sleep(this.#clock, backoffMs(reopenMs, retries), { signal: cancel.signal });
        if (cancel.signal.aborted) return;
        void this.#between(async () => {
          if (this.#slots.get(formatTaskId(assigned)) === slot) this.#open(assigned, undefined, retries + 1);
        });
      }
    };
    slot.opening = opened();
    this.#slots.set(formatTaskId(assigned), slot);
  }

  async #close(assigned: AssignedTask): Promise<void> {
    const name = formatTaskId(assigned);
    const slot = this.#slots.get(name);
    if (slot === undefined) return;
    this.#slots.delete(name);
    slot.cancel.abort();
    await slot.opening;
    await slot.task?.close();
    await slot.standby?.close();
  }
}
