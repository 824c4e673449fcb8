/**
 * Kafka Connect's worker: keeps its connectors in Connect's topics, and runs its share of their tasks.
 *
 * Invariant: every change is a record in a topic first. What runs follows from the records and from the group's
 * assignment.
 */

import { Kafka, type KafkaOptions } from "@samsa/client";
import type { Logger, LoggerLevel, World } from "@samsa/env";
import { canAcknowledge, type OwnedProblem, ownedBy, type Problem, type ProblemFilter } from "@samsa/health/problems";
import { type ConnectorConfiguration, readConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { withCreationDefaults, withKafkaConverters, withTemporarySlot } from "../configuration/new-connectors.ts";
import type { PluginRegistry } from "../configuration/plugins.ts";
import type { SecretProviders } from "../configuration/secrets.ts";
import { ConnectError } from "../connect-error.ts";
import type { MachineAccess, SettingError } from "../connector/index.ts";
import type { TopicTableOpener } from "../connector/rows/comparable.ts";
import { snapshotTimeLeftMs } from "../connector/snapshot-meter.ts";
import { RegistrationQueue } from "../converters/registration-queue.ts";
import type { WorkerAddress } from "../group/group-messages.ts";
import { NotOwnerError, WorkerGroup } from "../group/worker-group.ts";
import { connectorProblems } from "../problems/connector-problems.ts";
import { acknowledgeProblems } from "../problems/stored-problems.ts";
import {
  type ConfiguredConnector,
  connectorConfigRecord,
  logLevelRecord,
  type RestartRequest,
  restartRequestRecord,
  type StringMap,
  type TargetState,
  targetStateRecord,
  taskConfigRecords,
} from "../storage/configurations.ts";
import { findDeletedSources } from "../storage/definitions.ts";
import { activeTopicRecord } from "../storage/statuses.ts";
import { type StorageTopics, WorkerStorage } from "../storage/storage.ts";
import type { TaskMetrics } from "../tasks/task-context.ts";
import { checkConnectorName, formatConfigurationErrors, validateConfiguration } from "./check-configuration.ts";
import { ConnectorOffsets } from "./connector-offsets.ts";
import { cleanUpForRemoval } from "./connector-removal.ts";
import type { WorkerContext } from "./connector-setup.ts";
import { ConnectorTasks } from "./connector-tasks.ts";
import { Rewrites } from "./copies/rewrites.ts";
import { Verifications } from "./copies/verifications.ts";
import { type DescribedTables, describeTables } from "./describe-tables.ts";
import { requestSnapshot } from "./request-snapshot.ts";
import { type QueryLister, SinkCompleteness } from "./sink-completeness.ts";
import { WorkerLeader } from "./worker-leader.ts";
import { parseLoggerLevel, WorkerLoggers } from "./worker-loggers.ts";

export interface WorkerOptions {
  readonly connection: KafkaOptions;
  readonly world: World;
  readonly plugins: PluginRegistry;
  readonly secrets: SecretProviders;
  /** Converters for connectors that set none. */
  readonly defaults: StringMap;
  /** The settings of converters for the registry that applies where `schema.registry.url` is not set. */
  readonly registry?: StringMap | undefined;
  /** Whether `slot.temporary` is the default of PostgreSQL sources. */
  readonly hasTemporarySlots?: boolean | undefined;
  readonly groupId: string;
  readonly topics: StorageTopics;
  /** After this time without a response, a worker's tasks move to others; 10 seconds by default. */
  readonly sessionTimeoutMs?: number | undefined;
  readonly access: MachineAccess;
  /** Without it, verifications skip Iceberg tables. */
  readonly openTopicTable?: TopicTableOpener | undefined;
  readonly listQueries?: QueryLister;
}

const connectorsMax = 10_000;
/** As Kafka's workers. */
const defaultSessionMs = 10_000;

export class Worker {
  readonly plugins: PluginRegistry;
  readonly storage: WorkerStorage;
  readonly offsets: ConnectorOffsets;
  readonly completeness: SinkCompleteness;
  readonly verifications: Verifications;
  readonly rewrites: Rewrites;
  readonly group: WorkerGroup;
  readonly loggers: WorkerLoggers;
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  readonly #setup: WorkerContext;
  readonly #connectors = new Map<string, ConnectorTasks>();
  readonly #leading: WorkerLeader;
  readonly #hasTemporarySlots: boolean;
  #isOpen = false;

  constructor({ connection, world, topics, ...options }: WorkerOptions) {
    const { logger } = world;
    const { groupId, sessionTimeoutMs = defaultSessionMs } = options;
    this.#kafka = new Kafka({ ...connection, logger, world });
    this.#logger = logger;
    this.#hasTemporarySlots = options.hasTemporarySlots === true;
    this.plugins = options.plugins;
    this.loggers = new WorkerLoggers(logger.levels, world.clock);
    this.group = new WorkerGroup(this.#kafka, logger, {
      groupId,
      sessionTimeoutMs,
      counts: () => this.storage.configurations.counts,
      running: () => new Map(Array.from(this.#connectors, ([name, { running }]) => [name, running])),
      assigned: () => this.#assigned(),
    });
    this.storage = new WorkerStorage(this.#kafka, logger, {
      topics,
      groupId,
      events: {
        changed: (name, hasOtherTasks) => this.#changed(name, hasOtherTasks),
        lost: (name) => this.#lost(name),
        restart: (request) => this.#restart(request),
        leveled: (logger, text) => {
          const level = parseLoggerLevel(text);
          // Levels last as long as the worker.
          if (this.#isOpen && level !== undefined) this.loggers.set(logger, level);
        },
      },
      reported: (name, task, status) => this.#connectors.get(name)?.reported(task, status),
      requireLeader: () => this.group.requireLeader(),
    });
    const { storage, group } = this;
    const registrations = new RegistrationQueue();
    this.#setup = {
      ...options,
      world,
      registrations,
      kafka: this.#kafka,
      logger,
      storage,
      group,
      sourceWriters: new Map(),
    };
    this.verifications = new Verifications(this.#setup);
    this.rewrites = new Rewrites(this.#setup, {
      setTarget: (name, target) => this.setTarget(name, target),
      changeOffsets: (name, entries) => this.offsets.change(this.connector(name), "sink", entries),
    });
    this.#leading = new WorkerLeader(this.#setup);
    this.completeness = new SinkCompleteness({
      storageTopics: this.storage.topicNames,
      kafka: this.#kafka,
      logger: this.#logger,
      listQueries: options.listQueries,
      deletedSourcesOf: (topics) => {
        const typeOf = (name: string) =>
          this.plugins.connector(this.connector(name).config["connector.class"] ?? "")?.type;
        return findDeletedSources(
          this.storage,
          this.names.filter((name) => typeOf(name) === "source"),
          topics,
        );
      },
      subscriptionOf: (name) => this.offsets.subscriptionOf(this.connector(name).config),
    });
    this.offsets = new ConnectorOffsets(this.#setup, (name, type) => this.#leading.ended(name, type));
  }

  /** Resolves when all connectors are known. Rejects with ConnectError if workers of Kafka Connect run them already. */
  async open(): Promise<void> {
    await this.group.checkMembers();
    await this.storage.open();
    this.#isOpen = true;
    this.#logger.debug("The worker has loaded its connector configurations", { connectors: this.names.length });
  }

  /** Joins the other workers, and gets tasks. `own`: where clients and other workers reach this one. */
  join(own: WorkerAddress): void {
    this.group.join(own);
  }

  async clusterId(): Promise<string | null> {
    return (await this.#kafka.admin().cluster.describe()).clusterId;
  }

  get names(): readonly string[] {
    return this.storage.configurations.names;
  }

  /** Throws ConnectError if there is no such connector. */
  connector(name: string): ConfiguredConnector {
    const found = this.storage.configurations.get(name);
    if (found === undefined) throw new ConnectError(404, `Connector ${name} not found`);
    return found;
  }

  /** Those of all connectors, whichever worker runs them. */
  get problems(): OwnedProblem[] {
    const nowMs = this.#setup.world.clock.nowMs();
    return this.names.flatMap((name) =>
      ownedBy({ kind: "connector", name }, connectorProblems(this.storage, name, nowMs)),
    );
  }

  /** The metrics of a task, if it runs here. */
  taskMetrics(name: string, task: number): TaskMetrics | undefined {
    return this.#connectors.get(name)?.counts.get(task);
  }

  /** Returns the problems that have ended. */
  async acknowledge(name: string, filter: ProblemFilter): Promise<Problem[]> {
    this.connector(name);
    await this.storage.ofSources.caughtUp();
    return acknowledgeProblems(this.storage, name, ({ problem }) => canAcknowledge(problem, filter));
  }

  /** Those of the tasks that run here. */
  counts(name: string): readonly (TaskMetrics & { readonly snapshotLeftMs?: number | undefined })[] {
    const nowMs = this.#setup.world.clock.nowMs();
    return Array.from(this.#connectors.get(name)?.counts.values() ?? [], (each) =>
      each.snapshot ? { ...each, snapshotLeftMs: snapshotTimeLeftMs(each.snapshot, nowMs) } : each,
    );
  }

  /**
   * Returns true if there was none of this name. Rejects with ConnectError that has all errors, and as all changes with
   * OtherWorker if another worker is the leader.
   */
  async configure(
    name: string,
    config: StringMap,
    how: {
      readonly mustBeNew?: boolean;
      readonly initialState?: TargetState | undefined;
      readonly expectsKafkaConverters?: boolean;
    } = {},
  ): Promise<boolean> {
    checkConnectorName(name);
    if (config.name !== undefined && config.name !== name)
      throw new ConnectError(400, `Connector name configuration (${config.name}) doesn't match connector name ${name}`);
    await this.group.requireLeader();
    const replaced = this.storage.configurations.get(name)?.config;
    const given = how.expectsKafkaConverters ? withKafkaConverters(config, replaced, this.#setup.defaults) : config;
    const complete = this.#withDefaults({ ...given, name }, replaced);
    const configuration = await readConnectorConfiguration(complete, this.#setup);
    const errors = await validateConfiguration(this.#setup, name, configuration);
    if (errors.length > 0) throw new ConnectError(400, formatConfigurationErrors(errors));
    if (replaced === undefined) await this.offsets.markInherited(name);
    const isCreated = await this.storage.configure(async (write) => {
      const stored = this.storage.configurations.get(name);
      const isNew = stored === undefined;
      if (how.mustBeNew === true && !isNew) throw new ConnectError(409, `Connector ${name} already exists`);
      if (isNew && this.names.length >= connectorsMax)
        throw new ConnectError(
          409,
          `No connector can be added, because the limit of ${connectorsMax} connectors is reached.`,
        );
      const state = isNew && how.initialState !== undefined ? [targetStateRecord(name, how.initialState)] : [];
      // Compaction removes the tombstone of a deleted connector, but leaves its tasks.
      const noTasks = isNew ? taskConfigRecords(name, []) : [];
      await write([...noTasks, ...state, connectorConfigRecord(name, complete, stored?.isUpgraded)]);
      return isNew;
    });
    // A client that requests the state next should not get that of the former tasks.
    await this.#leading.written(name);
    return isCreated;
  }

  /** For `validate`. The configuration may be incomplete. */
  async validate(
    config: StringMap,
    options: { readonly checksTargets?: boolean } = {},
  ): Promise<{
    readonly configuration: ConnectorConfiguration;
    readonly errors: readonly SettingError[];
  }> {
    const { name = "" } = config;
    const complete = this.#withDefaults(config, this.storage.configurations.get(name)?.config);
    const configuration = await readConnectorConfiguration(complete, this.#setup);
    return { configuration, errors: await validateConfiguration(this.#setup, name, configuration, options) };
  }

  #withDefaults(config: StringMap, stored: StringMap | undefined): StringMap {
    return withCreationDefaults(this.#hasTemporarySlots ? withTemporarySlot(config) : config, stored);
  }

  setTarget(name: string, target: TargetState): Promise<void> {
    return this.storage.configure(async (write) => {
      this.connector(name);
      await write([targetStateRecord(name, target)]);
    });
  }

  /** Returns a sentence for all that stays in the other system. Rejects with ConnectError if a slot other than `keptSlot` would. */
  async delete(name: string, keptSlot?: string): Promise<string[]> {
    await this.group.requireLeader();
    const warnings = await cleanUpForRemoval(this.#setup, {
      connector: this.connector(name),
      keptSlot,
      setTarget: (target) => this.setTarget(name, target),
      ended: (type) => this.#leading.ended(name, type),
    });
    await this.storage.configure(async (write) => {
      this.connector(name);
      await write([connectorConfigRecord(name, undefined), targetStateRecord(name, undefined)]);
    });
    for (const warning of warnings) this.#logger.warn(`The connector ${name} is deleted. ${warning}`);
    return warnings;
  }

  restart(request: RestartRequest): Promise<void> {
    return this.storage.configure(async (write) => {
      this.connector(request.connector);
      await write([restartRequestRecord(request)]);
    });
  }

  /** Rejects with OtherWorker if the task runs there. */
  async restartTask(name: string, task: number): Promise<void> {
    this.requireTask(name, task);
    await this.#connectors.get(name)?.restartTask(task);
  }

  /** Throws NotOwnerError if the task runs on another worker. */
  requireTask(name: string, task: number): void {
    this.connector(name);
    if (!this.group.tasksOf(name).includes(task)) {
      const { workerId } = this.storage.statuses.tasks(name).get(task) ?? {};
      const worker = this.group.workers.find((each) => each.workerId === workerId);
      if (worker === undefined)
        throw new ConnectError(409, `The task ${name}-${task} is not assigned to a worker at the moment.`);
      throw new NotOwnerError(worker);
    }
  }

  /** Resolves when the request is stored, with its warning. Rejects with ConnectError if the connector cannot read the table. */
  requestSnapshot(
    name: string,
    request: { readonly table: string; readonly truncate: boolean },
  ): Promise<string | undefined> {
    return requestSnapshot(this.#setup, this.connector(name), { ...request, isByUser: true });
  }

  /** Queries the database of a source. `topics` is empty for all tables. Rejects with ConnectError. */
  describeTables(name: string, topics: readonly string[]): Promise<DescribedTables> {
    return describeTables(this.#setup, this.connector(name), topics);
  }

  /** Changes the level of a logger at all workers. */
  setLevelEverywhere(logger: string, level: LoggerLevel): Promise<void> {
    return this.storage.configure((write) => write([logLevelRecord(logger, level)]));
  }

  async resetTopics(name: string): Promise<void> {
    this.connector(name);
    const topics = this.storage.statuses.topics(name);
    await this.storage.storeStatuses(topics.map((topic) => activeTopicRecord(name, topic, undefined)));
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    this.verifications.close();
    this.rewrites.close();
    this.completeness.close();
    await Promise.all(Array.from(this.#connectors.values(), (connector) => connector.close()));
    await this.#leading.end();
    // Other workers get the tasks at once.
    await this.group.leave();
    await this.storage.close();
    await this.#kafka.close();
  }

  #changed(name: string, hasOtherTasks: boolean): void {
    if (!this.#isOpen) return;
    this.#tasksOf(name).refresh();
    this.#leading.refresh(name);
    if (hasOtherTasks) this.group.rebalance();
  }

  #lost(name: string): void {
    if (!this.#isOpen) return;
    this.#logger.error(`The connector ${name} stops, because its stored configuration is lost. Create it again.`);
    this.#tasksOf(name).refresh();
    this.#leading.forget(name);
  }

  #assigned(): void {
    if (!this.#isOpen) return;
    for (const name of this.names) this.#tasksOf(name).refresh();
    if (this.group.leader === "self") this.#leading.begin();
    else void this.#leading.end();
  }

  #tasksOf(name: string): ConnectorTasks {
    const found = this.#connectors.getOrInsertComputed(name, () => new ConnectorTasks(name, this.#setup));
    return found;
  }

  #restart({ connector, includeTasks, onlyFailed }: RestartRequest): void {
    // Requests from before the start of this worker are fulfilled by it.
    if (!this.#isOpen) return;
    void this.#connectors.get(connector)?.restart(onlyFailed || !includeTasks);
    this.#leading.restart(connector, onlyFailed);
  }
}
