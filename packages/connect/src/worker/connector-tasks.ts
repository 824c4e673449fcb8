/**
 * The tasks of one connector at this worker: starts and stops them until they are as the configuration and the group
 * want them.
 *
 * Invariant: only one change is carried out at a time, and the tasks of an older configuration have ended before those
 * of a newer one start.
 */

import type { Logger } from "@samsa/env";
import { type ConnectorConfiguration, readConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { hasOnlyOutbox } from "../configuration/copy-profile.ts";
import { formatSettingError } from "../configuration/describe-settings.ts";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import { isClearedByRestart } from "../problems/cleared-by-restart.ts";
import { interceptChangeEvents } from "../rows/change-events.ts";
import { settingsMatchingPattern, shortJsonHash } from "../rows/key-formats.ts";
import type { ConfiguredConnector, StringMap } from "../storage/configurations.ts";
import { createDefinitionReader } from "../storage/definitions.ts";
import { canonicalJson } from "../storage/json-objects.ts";
import { deleteNotes, keyFormatsConnectorName, type SinkStateStorage } from "../storage/notes.ts";
import { activeTopicRecord, type ConnectorOrTaskStatus, statusRecord } from "../storage/statuses.ts";
import { RunningTask } from "../tasks/running-task.ts";
import { runSinkTask } from "../tasks/sink-task.ts";
import { runSourceTask } from "../tasks/source-task.ts";
import { createEmptyTaskMetrics, type TaskContext, type TaskMetrics, whenAborted } from "../tasks/task-context.ts";
import { readStoredTask, reportStatus, transactionalIdOf, type WorkerContext } from "./connector-setup.ts";
import { type ReportedStatus, TaskStatus } from "./task-status.ts";

interface Started {
  readonly task: RunningTask;
  readonly counts: TaskMetrics;
  readonly configuration: ConnectorConfiguration;
  readonly status: TaskStatus;
  /** False once another worker has the task or may have had it. Then it must stop, even if it is assigned here again. */
  readonly isOwn: () => boolean;
}

export class ConnectorTasks {
  readonly #name: string;
  readonly #setup: WorkerContext;
  readonly #logger: Logger;
  readonly #tasks = new Map<number, Started>();
  /** What this worker has reported last about each of its tasks. */
  readonly #reports = new Map<number, ConnectorOrTaskStatus>();
  /** What the tasks were started for. */
  #current: ConfiguredConnector | undefined;
  /** The tasks of every assignment since the last change began. */
  #assigned = new Set<number>();
  #isStale = false;
  #isClosed = false;
  #working: Promise<void> | undefined;

  constructor(name: string, setup: WorkerContext) {
    this.#name = name;
    this.#setup = setup;
    this.#logger = setup.logger.child(`connect.${name}`);
  }

  /** Includes those that are still stopping. */
  get running(): readonly number[] {
    return [...this.#tasks.keys()];
  }

  get counts(): ReadonlyMap<number, TaskMetrics> {
    return new Map(Array.from(this.#tasks, ([task, { counts }]) => [task, counts]));
  }

  /** The configuration or the assignment has changed, or may have. */
  refresh(): void {
    for (const task of this.#setup.group.tasksOf(this.#name)) this.#assigned.add(task);
    this.#isStale = true;
    this.#working ??= this.#work().finally(() => {
      this.#working = undefined;
      if (this.#isStale && !this.#isClosed) this.refresh();
    });
  }

  async restart(onlyFailed: boolean): Promise<void> {
    const restarted = [...this.#tasks].filter(([, { task }]) => task.hasFailed || !onlyFailed);
    await Promise.all(restarted.map(([task]) => this.restartTask(task)));
    this.refresh();
  }

  async restartTask(task: number): Promise<void> {
    const started = this.#tasks.get(task);
    const wasRunning = started?.task.hasFailed === false;
    const count = this.#current?.tasks.length ?? 1;
    await this.#stop([task]);
    if (wasRunning) {
      await started.status.problems.flush().catch(() => {});
      await deleteNotes(
        this.#setup,
        this.#name,
        (note) => isClearedByRestart(started.configuration, note) && Number(note.task) % count === task,
      );
    }
    this.refresh();
  }

  /** Another worker has written a state. That of the worker to which the task belongs counts, so it is repeated. */
  reported(task: number, status: ConnectorOrTaskStatus | undefined): void {
    const own = this.#reports.get(task);
    const { group, storage } = this.#setup;
    if (own === undefined || status?.workerId === own.workerId || !group.isHeld) return;
    storage.notice([statusRecord(this.#name, task, own)]);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#working;
    await this.#stop(this.running);
  }

  async #work(): Promise<void> {
    while (this.#isStale && !this.#isClosed) {
      this.#isStale = false;
      await this.#apply(this.#setup.storage.configurations.get(this.#name));
    }
  }

  async #apply(requested: ConfiguredConnector | undefined): Promise<void> {
    const { group } = this.#setup;
    const count = requested?.tasks.length ?? 0;
    const own = group.tasksOf(this.#name).filter((task) => task < count);
    const isOther = !isSame(requested, this.#current);
    const given = [...this.#assigned].filter((task) => task < count && !own.includes(task));
    this.#assigned = new Set(own);
    await this.#stop(
      isOther ? this.running : this.running.filter((task) => !own.includes(task) || !this.#tasks.get(task)?.isOwn()),
    );
    this.#current = requested;
    for (const task of this.#reports.keys()) if (!own.includes(task)) this.#forget(task, task >= count);
    // Only now may another worker start them.
    if (given.length > 0) group.rebalance();
    if (requested === undefined) return;
    // Only the connector is STOPPED, once its tasks are gone. Until then it is still RUNNING.
    const idle = requested.target === "PAUSED" ? "PAUSED" : "UNASSIGNED";
    for (const task of own) {
      if (this.#tasks.has(task)) continue;
      if (requested.target === "STARTED") await this.#start(requested, task);
      else if (this.#reports.get(task)?.state !== idle) this.#report(task, { state: idle, trace: undefined });
    }
  }

  async #start({ tasks, mustFence }: ConfiguredConnector, task: number): Promise<void> {
    const { config, own } = readStoredTask(tasks[task] ?? {});
    // Kafka's workers store other settings, which the leader replaces.
    if (config["connector.class"] === undefined) return;
    try {
      const configuration = await readConnectorConfiguration(config, this.#setup);
      const { errors, plugin } = configuration;
      if (errors.length > 0) throw new ConnectError(400, errors.map(formatSettingError).join("\n"));
      if (this.#reports.get(task)?.state !== "UNASSIGNED")
        this.#report(task, { state: "UNASSIGNED", trace: undefined, sinceMs: this.#setup.world.clock.nowMs() });
      if (plugin.type === "source" && mustFence) return;
      this.#tasks.set(task, this.#run(configuration, task, own));
    } catch (error) {
      this.#logger.error(`The task cannot be started: ${messageWithCauses(error)}`, { task });
      this.#report(task, { state: "FAILED", trace: messageWithCauses(error) });
    }
  }

  #run(configuration: ConnectorConfiguration, task: number, settings: StringMap): Started {
    const { kafka, storage, group, access } = this.#setup;
    const { connector, hide } = configuration;
    const { clock } = kafka.cluster.world;
    const counts = createEmptyTaskMetrics();
    const startedFor = this.#current;
    const { memberId } = group;
    let isLost = false;
    const isOwn = (): boolean => {
      // Another worker would have fenced a source. A sink could still write the records that it has read before.
      isLost ||=
        !group.tasksOf(this.#name).includes(task) || (connector.type === "sink" && group.memberId !== memberId);
      return !isLost;
    };
    const status = new TaskStatus({
      storage,
      clock,
      hide,
      task,
      connector: this.#name,
      taskCount: startedFor?.tasks.length ?? 1,
      settings: shortJsonHash(settingsMatchingPattern(configuration, /./)),
      hasOnlyOutbox: hasOnlyOutbox(configuration.written),
      logger: this.#logger,
      publish: (reported) => this.#report(task, reported),
    });
    const running = new RunningTask({
      clock,
      report: (...reported) => status.setState(...reported),
      confirmed: (signal) => group.confirmed(signal, clock.monotonicMs()),
      left: (reason) => this.#logger.warn(reason, { task }),
      run: async (signal, progress) => {
        status.problems.beginRun();
        const context: TaskContext = {
          kafka,
          configuration,
          connectorName: this.#name,
          isUpgraded: storage.configurations.get(this.#name)?.isUpgraded,
          task,
          settings,
          counts,
          logger: this.#logger,
          signal,
          access,
          progress,
          problems: status.problems,
          watch: (work, detail) => status.watch(work, detail),
          confirmed: () => group.confirmed(signal).then(() => (isOwn() ? undefined : whenAborted(signal))),
          isHeld: () => group.isHeld && isOwn(),
          usesTopic: (topic) => this.#usesTopic(task, topic),
        };
        if (connector.type === "sink") {
          await Promise.race([storage.notesLoaded, whenAborted(signal)]);
          signal.throwIfAborted();
          return runSinkTask(context, connector, {
            keys: createSinkStorage(this.#setup, keyFormatsConnectorName),
            own: createSinkStorage(this.#setup, this.#name),
            definitions: createDefinitionReader(storage),
            topics: storage.topicNames,
          });
        }
        const transactionalId = transactionalIdOf(this.#setup, this.#name, task);
        const stillCurrent = async (): Promise<void> => {
          await storage.configurationsCaughtUp();
          const requested = storage.configurations.get(this.#name);
          // The change that has replaced this task stops it.
          if (!isSame(requested, startedFor)) await whenAborted(signal);
        };
        const hasConnector = (name: string): boolean => storage.configurations.get(name) !== undefined;
        const sourcesOf = (topic: string): string[] => this.#sourcesOf(topic);
        const interceptor = interceptChangeEvents(context, {
          offsets: storage.offsets,
          connectorName: this.#name,
          hasConnector,
          writtenTopics: storage.statuses.topics(this.#name),
        });
        return runSourceTask(context, {
          connector,
          storage: storage.ofSources,
          transactionalId,
          stillCurrent,
          interceptor,
          sourcesOf,
          writers: this.#setup.sourceWriters,
        });
      },
    });
    return { task: running, counts, configuration, status, isOwn };
  }

  #sourcesOf(topic: string): string[] {
    const { storage, plugins } = this.#setup;
    const isSource = (name: string): boolean =>
      plugins.connector(storage.configurations.get(name)?.config["connector.class"] ?? "")?.type === "source";
    return storage.statuses.connectorsOf(topic).filter(isSource).toSorted();
  }

  async #stop(tasks: readonly number[]): Promise<void> {
    const stop = async (task: number): Promise<void> => {
      const running = this.#tasks.get(task);
      running?.status.close();
      await running?.task.stop();
      if (this.#tasks.get(task) === running) this.#tasks.delete(task);
    };
    await Promise.all(tasks.map(stop));
  }

  #report(task: number, status: ReportedStatus): void {
    this.#reports.set(task, reportStatus(this.#setup, { connector: this.#name, task }, status));
  }

  /** `isOver`: there is no such task any more, so its state disappears. */
  #forget(task: number, isOver: boolean): void {
    this.#reports.delete(task);
    if (isOver) this.#setup.storage.notice([statusRecord(this.#name, task, undefined)]);
  }

  #usesTopic(task: number, topic: string): void {
    const { storage, kafka } = this.#setup;
    if (storage.statuses.topics(this.#name).includes(topic)) return;
    storage.notice([activeTopicRecord(this.#name, topic, { task, nowMs: kafka.cluster.world.clock.nowMs() })]);
  }
}

/** A sink does not wait for its writes, since the open transaction of any source would delay it. */
function createSinkStorage({ storage, logger }: WorkerContext, owner: string): SinkStateStorage {
  return {
    offsetOf: (partition) => storage.offsets.get(owner, partition),
    store(partition, offset) {
      storage
        .storeOffsets(storage.offsets.recordsForAllKeys(owner, partition, offset))
        .catch((error) => logger.warn(`The state of a sink could not be stored: ${messageWithCauses(error)}`));
    },
  };
}

/** Whether the same tasks shall run. Their settings include those of the connector. */
function isSame(one: ConfiguredConnector | undefined, other: ConfiguredConnector | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return (
    one.target === other.target &&
    (one.tasks === other.tasks || canonicalJson(one.tasks) === canonicalJson(other.tasks))
  );
}
