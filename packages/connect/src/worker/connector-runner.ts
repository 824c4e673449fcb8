/**
 * What the leader does for a connector: checks its configuration, divides its work into tasks, fences earlier ones, and
 * removes its states when it is deleted.
 */

import type { Clock, Logger } from "@samsa/env";
import { type ConnectorConfiguration, readConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { formatSettingError } from "../configuration/describe-settings.ts";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import { ConfigurationRefused } from "../connector/index.ts";
import { isClearedByRestart } from "../problems/cleared-by-restart.ts";
import {
  type ConfiguredConnector,
  type RecordToStore,
  type StringMap,
  taskConfigRecords,
  taskCountRecord,
} from "../storage/configurations.ts";
import { canonicalJson } from "../storage/json-objects.ts";
import { begunPartitionKind, deleteNotes } from "../storage/notes.ts";
import { activeTopicRecord, type ConnectorState, statusRecord } from "../storage/statuses.ts";
import { removeProgressTopics } from "../tasks/boundaries/progress-topic.ts";
import { RunningTask } from "../tasks/running-task.ts";
import { fenceTransactionalId } from "../tasks/source-task.ts";
import {
  createConnectorContext,
  raceWithAbort,
  sleepOrThrow,
  waitForWorkOrTimeout,
  whenAborted,
} from "../tasks/task-context.ts";
import { reportStatus, storedTaskConfig, transactionalIdOf, type WorkerContext } from "./connector-setup.ts";

const removalMsMax = 10_000;
/** More than a task may take to stop. */
const endedMsMax = 15_000;
const lookMs = 50;

export class ConnectorRunner {
  readonly #name: string;
  readonly #setup: WorkerContext;
  readonly #logger: Logger;
  readonly #clock: Clock;
  /** Divides the work, and then waits for the next change. */
  #dividing: RunningTask | undefined;
  /** What the work was divided for; undefined if the connector is deleted, and null before the first look. */
  #current: string | undefined | null = null;
  #changes = 0;
  #configuration: ConnectorConfiguration | undefined;
  #written = Promise.withResolvers<void>();
  #settled = Promise.withResolvers<void>();
  readonly #closing = new AbortController();
  #last: Promise<void> = Promise.resolve();

  constructor(name: string, setup: WorkerContext) {
    this.#name = name;
    this.#setup = setup;
    this.#logger = setup.logger.child(`connect.${name}`);
    this.#clock = setup.kafka.cluster.world.clock;
  }

  /** The configuration has changed, or may have. */
  refresh(): void {
    const requested = this.#setup.storage.configurations.get(this.#name);
    const current = requested && canonicalJson([requested.config, requested.target]);
    if (current === this.#current) return;
    this.#current = current;
    const change = ++this.#changes;
    this.#replace(async () => {
      if (requested === undefined) await this.#remove();
      // A later change could not stop what has not begun, so both would write tasks and states.
      else if (change === this.#changes && !this.#closing.signal.aborted) this.#begin(requested);
    });
  }

  restart(onlyFailed: boolean): void {
    if (onlyFailed && this.#dividing?.hasFailed !== true) return;
    this.#current = null;
    this.refresh();
  }

  /** Resolves when the tasks are stored, or when it is known why not. */
  get written(): Promise<void> {
    return this.#written.promise;
  }

  /** Resolves when the connector is as its configuration wants it, so that all tasks of a stopped one have ended. */
  async settled(signal: AbortSignal): Promise<void> {
    await raceWithAbort(
      signal,
      this.#settled.promise,
      `The tasks of ${this.#name} have not ended yet. Try again later.`,
    );
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("The worker is no longer the leader."));
    this.#replace(async () => {});
    // A deleted connector may still remove its states, or wait for brokers that are away.
    await waitForWorkOrTimeout(this.#clock, removalMsMax, this.#last);
  }

  #replace(next: () => void | Promise<void>): void {
    this.#written.resolve();
    this.#written = Promise.withResolvers();
    this.#settled = Promise.withResolvers();
    const stopped = this.#dividing?.stop();
    this.#dividing = undefined;
    this.#last = this.#last.then(async () => {
      await stopped;
      await next();
    });
  }

  #begin(requested: ConfiguredConnector): void {
    const hide = (message: string): string => this.#configuration?.hide(message) ?? message;
    const defaultValue: ConnectorState = requested.target === "STARTED" ? "RUNNING" : requested.target;
    this.#dividing = new RunningTask({
      clock: this.#clock,
      run: async (signal, { worked }) => {
        await this.#divide(requested, signal);
        worked();
        this.#settled.resolve();
        await whenAborted(signal);
      },
      report: (state, trace, sinceMs) => {
        this.#written.resolve();
        const { leader } = this.#setup.group;
        if (typeof leader === "object") return;
        if (trace !== undefined) this.#logger[state === "FAILED" ? "error" : "warn"](hide(trace), { state });
        const shown = { state: state === "RUNNING" ? defaultValue : state, trace: trace && hide(trace), sinceMs };
        reportStatus(this.#setup, { connector: this.#name, task: undefined }, shown);
      },
      // Another leader has written.
      confirmed: (signal) => this.#setup.group.confirmed(signal, this.#clock.monotonicMs()),
      left: (reason) => this.#logger.warn(reason),
    });
  }

  async #divide(requested: ConfiguredConnector, signal: AbortSignal): Promise<void> {
    const configuration = await this.#read(requested.config).catch((error: unknown) => {
      // A stopped connector needs none, unless it is deleted.
      if (requested.target !== "STOPPED") throw error;
    });
    const isStopped = configuration === undefined || requested.target === "STOPPED";
    const tasks = isStopped ? [] : await this.#tasksOf(requested.config, configuration, signal);
    const { storage } = this.#setup;
    const { configurations } = storage;
    const write = (records: readonly RecordToStore[]): Promise<void> =>
      storage.configure(async (store) => {
        if (!signal.aborted) await store(records);
      });
    const found = configurations.get(this.#name)?.tasks;
    if (canonicalJson(found) !== canonicalJson(tasks)) await write(taskConfigRecords(this.#name, tasks));
    if (configuration?.plugin.type === "source" && configurations.get(this.#name)?.mustFence === true) {
      const count = Math.max(configurations.earlierTasks(this.#name), tasks.length);
      const earlier = Array.from({ length: count }, (_, task) => transactionalIdOf(this.#setup, this.#name, task));
      await Promise.all(earlier.map((id) => fenceTransactionalId(this.#setup.kafka, id)));
      await write([taskCountRecord(this.#name, tasks.length)]);
    }
    this.#written.resolve();
    await this.#ended(tasks.length, signal);
  }

  async #read(config: StringMap): Promise<ConnectorConfiguration> {
    this.#configuration = await readConnectorConfiguration(config, this.#setup).catch((error: unknown) => {
      throw error instanceof ConnectError ? new ConfigurationRefused(error.message) : error;
    });
    return this.#configuration;
  }

  /** `config`: as it is stored, without defaults. */
  async #tasksOf(
    config: StringMap,
    configuration: ConnectorConfiguration,
    signal: AbortSignal,
  ): Promise<readonly StringMap[]> {
    const { errors, ignored, framework, plugin, connector } = configuration;
    if (errors.length > 0) throw new ConfigurationRefused(errors.map(formatSettingError).join("\n"));
    if (ignored.length > 0) this.#logger.info(`These settings have no effect and are ignored: ${ignored.join(", ")}`);
    const tasksMax = framework["tasks.max"];
    const stored = (own: StringMap): StringMap => storedTaskConfig(config, own, plugin.name);
    if (connector.type === "sink") return Array.from({ length: tasksMax }, () => stored({}));
    if (connector.tasks === undefined) return [stored({})];
    const context = createConnectorContext({ ...this.#setup, ...this.#own(configuration, signal) });
    const late = "The connector was changed before its task configurations were created.";
    const divided = await raceWithAbort(signal, connector.tasks(context, tasksMax), late);
    if (divided.length > tasksMax)
      throw new ConfigurationRefused(`The connector requests ${divided.length} tasks, but tasks.max is ${tasksMax}.`);
    return divided.map(stored);
  }

  /** Deletes the states of tasks from this number on, when these have ended or their worker is lost. */
  async #ended(count: number, signal: AbortSignal): Promise<void> {
    const { storage, group } = this.#setup;
    const endMs = this.#clock.monotonicMs() + endedMsMax;
    for (;;) {
      const left = [...storage.statuses.tasks(this.#name)].filter(([task]) => task >= count);
      const isRunning = left.some(([, status]) => group.workers.some(({ workerId }) => workerId === status.workerId));
      if (!isRunning || this.#clock.monotonicMs() > endMs) {
        await storage.storeStatuses(left.map(([task]) => statusRecord(this.#name, task, undefined)));
        return;
      }
      await sleepOrThrow(this.#clock, lookMs, signal);
    }
  }

  /** The connector was deleted: its states disappear. */
  async #remove(): Promise<void> {
    const { storage } = this.#setup;
    const configuration = this.#configuration;
    try {
      await this.#ended(0, this.#closing.signal);
      if (configuration) await deleteNotes(this.#setup, this.#name, (note) => isClearedByRestart(configuration, note));
      // A sink that is added again continues at its group's offsets, so the notes of its written partitions stay.
      await deleteNotes(this.#setup, this.#name, ({ samsa, written }) => samsa === begunPartitionKind && !written);
      await storage.storeStatuses([
        statusRecord(this.#name, undefined, undefined),
        ...storage.statuses.topics(this.#name).map((topic) => activeTopicRecord(this.#name, topic, undefined)),
      ]);
    } catch (error) {
      this.#logger.warn(
        `The status records of the deleted connector could not be removed: ${messageWithCauses(error)}`,
      );
    }
    if (configuration?.plugin.type !== "sink")
      await removeProgressTopics(this.#setup, transactionalIdOf(this.#setup, this.#name, 0)).catch((error) =>
        this.#logger.warn(`The progress topic of the deleted connector is left: ${messageWithCauses(error)}`),
      );
  }

  #own(configuration: ConnectorConfiguration, signal: AbortSignal) {
    return { configuration, connectorName: this.#name, logger: this.#logger, signal };
  }
}
