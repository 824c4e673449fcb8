/**
 * Runs and restarts the `streams` application of a *table set*: the stored tables that share one task. The *members* of
 * that task are the tables' copies and the views over them. Members join and leave while the application runs, and a
 * member that fails leaves without stopping the others. Every server runs the application, and the group gives the task
 * to one of them.
 */

import { Deadline } from "@samsa/client/internals";
import { backoffMs, messageOf, sleep } from "@samsa/env";
import type { Application } from "@samsa/streams";
import {
  changelogTopicName,
  type InternalRunOptions,
  RefusedStateError,
  runWithStateStorage,
  type WholeTaskContext,
  type WholeTaskProcessor,
} from "@samsa/streams/internals";
import type { ViewVersionLog } from "../epochs/handover-host.ts";
import { isLoaded } from "../epochs/log-tails.ts";
import { withRetirement } from "../epochs/retirement.ts";
import { TableSetProgress, type TableSetProgressListener } from "../epochs/table-set-progress.ts";
import type { QueryFailure } from "../epochs/tracked-query.ts";
import { idleFetchWaitMs, type TrackedView } from "../epochs/tracked-view.ts";
import { createTableSetChangelog, raiseTopicLimits } from "../topics/topic-settings.ts";
import { buildTableSetTopology } from "../views/table/table-topology.ts";
import { sharedStoreName } from "../views/task/shared-store.ts";
import { MemberLeftError, SharedTask, type SharedTaskOptions, type TaskMember } from "../views/task/shared-task.ts";
import { applicationIdOf, skipInitialRebalanceDelay } from "./application-id.ts";
import { DiskFailure } from "./disk-failure.ts";
import { viewRunOptions } from "./run-settings.ts";
import {
  isRepeatedFailure,
  type QueryEnvironment,
  type RunningQuery,
  restartMs,
  startTimeoutMs,
} from "./running-query.ts";

export interface TableSetOptions extends TableSetProgressListener, Pick<SharedTaskOptions, "isObsolete"> {
  /** The ids of the copies that are read or built. */
  readonly copyIds: () => Iterable<string>;
  readonly copyOf: (id: string) => RunningQuery | undefined;
  readonly versions: ViewVersionLog;
}

/**
 * The processor of a view that is being replaced and cannot run. The view must still be *sealed*, which ends its writes
 * for good, so that its next version can write.
 */
const noWork: WholeTaskProcessor = {
  hasWork: false,
  process: () => false,
  prepareCommit: async () => {},
  committed: () => {},
  close: () => {},
};

/** The longest wait for a member to leave. If a view has never committed, no record tells that it has left. */
const leavingMsMax = 3000;

export class TableSet {
  readonly progress: TableSetProgress;
  /** Resolves after the first attempt to create the progress topic. */
  readonly started: Promise<void>;
  application: Application | undefined;
  failure: QueryFailure | undefined;
  /** The last failure if it was not the first in a row. It stays after a restart. */
  repeatedFailure: QueryFailure | undefined;
  readonly diskFailure: DiskFailure;
  readonly applicationId: string;
  readonly #environment: QueryEnvironment;
  readonly #options: TableSetOptions;
  readonly #joined = new Map<RunningQuery, TaskMember>();
  readonly #members = new Set<TaskMember>();
  readonly #closing = new AbortController();
  readonly #running: Promise<void>;
  #task: SharedTask | undefined;

  constructor(id: string, environment: QueryEnvironment, options: TableSetOptions) {
    this.applicationId = applicationIdOf(environment.prefix, id);
    this.#environment = environment;
    this.#options = options;
    this.diskFailure = new DiskFailure(environment.world, environment.stateDirectory);
    this.progress = new TableSetProgress(`${this.applicationId}-progress`, environment.epochs, options);
    this.started = this.progress.createTopic().catch(() => {});
    this.#running = this.started.then(() => this.#keepRunning());
  }

  copyOf(id: string): RunningQuery | undefined {
    return this.#options.copyOf(id);
  }

  has(running: RunningQuery): boolean {
    return this.#joined.has(running);
  }

  /** Lets a member leave as after a failure of its own. */
  fail(running: RunningQuery, error: unknown): void {
    this.#joined.get(running)?.failed(error);
  }

  /** Adds a copy or a view as a member. If the member fails, it leaves, and then `failed` is called. */
  join(running: RunningQuery, failed: (error: unknown) => void): void {
    const { topic, stored } = running.target;
    const [{ id }, view] = [running.query, running.view as TrackedView];
    const member: TaskMember = {
      id,
      number: Number(id.slice(id.lastIndexOf("_") + 1)),
      topics: stored ? [topic] : [],
      outputs: stored ? undefined : { rows: topic, progress: view.tail.topic },
      open: async (context, tables) => {
        if (running.query.retirement) return withRetirement(noWork, context, running, this.#options.versions);
        // Its topic can have been recreated while no server read it.
        await running.watch?.input.start();
        return view.openTask(context, tables);
      },
      describeWork: () => JSON.stringify(running.view?.task?.longWork ?? null),
      isStopped: () => view.task?.isStopped !== false,
      failed: (error) => {
        if (!this.#members.has(member)) return;
        this.leave(running);
        failed(error);
      },
    };
    this.#joined.set(running, member);
    this.#members.add(member);
    this.follow();
  }

  leave(running: RunningQuery): void {
    this.#members.delete(this.#joined.get(running) as TaskMember);
    this.#joined.delete(running);
    this.follow();
  }

  /** Resolves when the owner of the task, which can be another server, no longer writes for this former member. */
  async awaitLeft(id: string): Promise<void> {
    const { epochs, world } = this.#environment;
    const deadline = new Deadline(world.clock, leavingMsMax, this.#closing.signal);
    await epochs.until(() => this.progress.hasLeft(id) || undefined, deadline);
  }

  /** Called when the results of `isObsolete` may have changed. */
  follow(): void {
    this.#task?.follow();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all([this.progress.close(), this.#running]);
  }

  async #keepRunning(): Promise<void> {
    const { admin, logger, world } = this.#environment;
    const [{ clock }, { signal }] = [world, this.#closing];
    for (let restarts = 0; !signal.aborted;) {
      const startedMs = clock.monotonicMs();
      try {
        await this.#run();
      } catch (error) {
        if (signal.aborted) return;
        const delayMsMax = this.diskFailure.note(error);
        const refused = this.#viewsNamedBy(messageOf(error));
        for (const running of refused) this.fail(running, error);
        if (refused.length > 0 || error instanceof MemberLeftError) continue;
        if (clock.monotonicMs() - startedMs > restartMs.max) restarts = 0;
        const delayMs = Math.min(backoffMs(restartMs, restarts++), delayMsMax);
        this.failure = { reason: messageOf(error), timeMs: clock.nowMs() };
        this.repeatedFailure = isRepeatedFailure(error, restarts) ? this.failure : undefined;
        logger.error(`${this.applicationId} failed and restarts in ${delayMs / 1000} s: ${messageOf(error)}`);
        if (error instanceof RefusedStateError)
          await raiseTopicLimits(admin, error.topic, { timeoutMs: startTimeoutMs, signal }).catch(() => {});
        await sleep(clock, delayMs, { signal });
      }
    }
  }

  /** Resolves after `close`, and rejects after a failure. */
  async #run(): Promise<void> {
    const { admin, kafka, stateDirectory, viewEndpoint, openStorage } = this.#environment;
    const applicationId = this.applicationId;
    const changelog = changelogTopicName(applicationId, sharedStoreName);
    await this.progress.createTopic();
    await createTableSetChangelog(admin, changelog, { timeoutMs: startTimeoutMs });
    await skipInitialRebalanceDelay(this.#environment, applicationId);
    const options: InternalRunOptions = {
      ...kafka,
      ...viewRunOptions(),
      ...(viewEndpoint !== undefined && { endpoint: viewEndpoint }),
      applicationId,
      stateDirectory,
      startTimeoutMs,
      fetchWaitMsMax: idleFetchWaitMs,
      // The changelog of a load has each row several times, and is the largest topic until it is compacted.
      compressionOf: (topic) =>
        topic === changelog
          ? "lz4"
          : Array.from(this.#joined.keys(), (each) => each.compressionOf(topic)).find(Boolean),
      // With a handler, a record that the changelog refuses ends the application with RefusedStateError.
      onBadRecord: ({ message }) => {
        for (const { problems } of this.#viewsNamedBy(message))
          problems.note({ code: "records-skipped", doing: "processing a record", reason: message });
        return "skip";
      },
      openWholeTask: (context) => this.#openTask(context),
      onRecreated: (topic) => this.#forCopiesOf(topic, ({ onRecreated }) => onRecreated?.(topic)),
      onDeleted: (records) => this.#forCopiesOf(records.topic, ({ onDeleted }) => onDeleted?.(records)),
      onCompacted: (input) => this.#forCopiesOf(input.topic, ({ onCompacted }) => onCompacted?.(input)),
    };
    const builder = buildTableSetTopology(this.progress.tail.topic);
    const application = await runWithStateStorage(builder, options, openStorage?.(applicationId));
    this.application = application;
    this.failure = undefined;
    const { signal } = this.#closing;
    const close = (): void => void application.close().catch(() => {});
    if (signal.aborted) close();
    signal.addEventListener("abort", close);
    try {
      await application.ended;
    } finally {
      signal.removeEventListener("abort", close);
      this.application = undefined;
    }
  }

  get isAlone(): boolean {
    return this.#task?.isAlone === true;
  }

  /** Opens the task on this server. The steps of the task's former owner tell which copies are obsolete. */
  async #openTask(context: WholeTaskContext): Promise<SharedTask> {
    const { tail, lease } = this.progress;
    const { isObsolete, copyIds } = this.#options;
    await lease.wait();
    this.#task = new SharedTask(
      {
        members: this.#members,
        isObsolete: (id, number) => isLoaded(tail) && isObsolete(id, number),
        repeatedRecords: (written) => this.progress.repeat(copyIds, written),
        appendProgress: (id, value) => this.progress.append(id, value),
      },
      context,
    );
    return this.#task;
  }

  /**
   * Returns the views whose topics an error names. A topic that refuses a record fails the whole transaction, and only
   * the message tells which topic it was.
   */
  #viewsNamedBy(message: string): RunningQuery[] {
    const names = new Set(Array.from(message.matchAll(/(?:topic|for|of|to) "?([\w.-]*\w)/g), ([, name = ""]) => name));
    const isNamed = (topic = ""): boolean => names.has(topic) || names.has(`${topic}-0`);
    return [...this.#joined.keys()].filter(
      ({ target, view }) => !target.stored && [target.topic, view?.tail.topic].some(isNamed),
    );
  }

  #forCopiesOf(topic: string, notify: (listeners: RunningQuery["lossListeners"]) => void): void {
    for (const running of this.#joined.keys()) if (running.target.topic === topic) notify(running.lossListeners);
  }
}
