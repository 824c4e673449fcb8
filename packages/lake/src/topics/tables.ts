/**
 * All topics of a cluster that are tables. This node keeps those up to date whose first partition it leads, and those
 * that no other node writes. For a reader it commits to every table.
 */
import type { Kafka } from "@samsa/client";
import { DiskFullForecast, type Logger, type Timer, type World } from "@samsa/env";
import { canAcknowledge, ownedBy, type ProblemSource } from "@samsa/health/problems";
import { LakeError } from "../lake-error.ts";
import { type ComparedPage, type ComparedState, comparedStateOf, readComparedRows } from "../latest/compared-rows.ts";
import { keysInMemoryMax } from "../latest/key-index.ts";
import { type TableSourceTopic, topicOfTable } from "../table/table-metadata.ts";
import type { TableMetadataStore, TableVersion } from "../table/table-versions.ts";
import type { ValueReader } from "../values/value-reader.ts";
import type { CatalogPermissions } from "./permissions.ts";
import { acknowledgementProperties } from "./table-problems.ts";
import { TableSources } from "./table-sources.ts";
import { buildTableState, errorToTableProblem, type TableProblem, type TableState } from "./table-state.ts";
import { TableWriter } from "./table-writer.ts";
import { TaskLimiter } from "./task-limiter.ts";

/** A topic that is a table. */
export interface TopicTableDefinition extends TableSourceTopic {
  /** The table's name. */
  readonly name: string;
  /** Whether this node leads the first partition, and so keeps the table up to date. */
  readonly isLed: boolean;
  /** Whether a new table has only the latest row of each key. */
  readonly isLatest?: boolean;
  /** The names and types of `--columns`. */
  readonly listedColumns?: string;
  /** The value of `samsa.table.definition`. */
  readonly definition?: string;
  /** Whether the table should exist already. */
  readonly isExpected?: boolean;
}

export interface TableServiceOptions {
  readonly world: World;
  readonly kafka: Kafka;
  /** Called once for each topic that is a table, with the table's name. */
  readonly versionsOf: (table: string) => TableMetadataStore;
  readonly values: ValueReader;
  readonly commitIntervalMs: number;
  /** The node's log directories, which fill while retention waits for a table. */
  readonly logDirectories?: readonly string[];
  /** Called with the offsets below which the table has all records of the topic, by partition. */
  readonly committed: (table: TopicTableDefinition, offsets: ReadonlyMap<number, number>) => void;
}

interface RebuildOptions {
  /** Whether a table of an earlier release gets the column types of a new one. */
  readonly upgrade?: boolean;
  /** The user needs DELETE on the topic whose table is taken over. */
  readonly permissions?: CatalogPermissions;
}

interface Kept {
  readonly table: TopicTableDefinition;
  readonly writer: TableWriter;
  /** With the number of times that it has occurred in a row. */
  problem: (TableProblem & { readonly times: number }) | undefined;
  /** When the table was last due for a commit. */
  checkedMs: number;
  /** When its lag was last checked between two commits. */
  polledMs: number;
  isBusy: boolean;
  /** On a node that does not lead: the offsets of the table at the last check, if it was behind. */
  behindAt?: string | undefined;
}

/** A table that is far behind must not let its readers wait until they give up. */
const readerWaitMsMax = 8000;
const checkIntervalMs = 2000;
const closeMsMax = 3000;
/** A commit can take a hundred megabytes of memory. */
const commitsMax = 8;
const mergesMax = 4;
/** The lag of so many tables is requested in one check. They take turns. */
const pollsMax = 16;
/** So many records are committed before the interval is over, so that no reader waits for more. */
const lagMax = 50_000;

export class TableService {
  readonly #options: TableServiceOptions;
  readonly #logger: Logger;
  readonly #disks: DiskFullForecast;
  readonly #sources: TableSources;
  /** By topic: two topics can name the same table, which belongs to one of them. */
  #kept: ReadonlyMap<string, Kept> = new Map();
  #timer: Timer | undefined;
  readonly #commitSlots = new TaskLimiter(commitsMax);
  readonly #mergeSlots = new TaskLimiter(mergesMax);
  #isClosed = false;

  constructor(options: TableServiceOptions) {
    this.#options = options;
    this.#logger = options.world.logger.child("Tables");
    this.#disks = new DiskFullForecast({
      world: options.world,
      logger: this.#logger,
      directories: () => options.logDirectories ?? [],
      problem: "Retention waits for a table that cannot be written",
    });
    this.#sources = new TableSources(options.kafka, this.#logger, () => [...this.#kept.keys()]);
    this.#check();
  }

  /** Returns the names of the tables that the user may read. */
  async visible(permissions: Pick<CatalogPermissions, "readable">): Promise<readonly string[]> {
    const readable = await this.#readable(permissions);
    return [...new Set(readable.map(({ table }) => table.name))].sort();
  }

  async #readable(permissions: Pick<CatalogPermissions, "readable">): Promise<readonly Kept[]> {
    const topics = await permissions.readable([...this.#kept.keys()]);
    return [...this.#kept.values()].filter(({ table }) => topics.has(table.topic));
  }

  /** Returns the topic of the table. */
  topicOf(name: string): string | undefined {
    return this.#named(name)?.table.topic;
  }

  /** Must be called at the start and after each change. */
  setTopics(tables: readonly TopicTableDefinition[]): void {
    const before = this.#kept;
    this.#kept = new Map(
      tables.map((table) => {
        const known = before.get(table.topic);
        if (known?.table.topicId !== table.topicId || known.table.name !== table.name)
          return [table.topic, this.#keep(table)];
        const isSame = known.table.isLatest === table.isLatest && known.table.listedColumns === table.listedColumns;
        return [table.topic, isSame ? Object.assign(known, { table }) : this.#keep(table, known.writer)];
      }),
    );
    const [old, current] = [new Set(before.values()), new Set(this.#kept.values())];
    for (const kept of old) if (!current.has(kept)) void kept.writer.close();
    for (const kept of current) if (!old.has(kept) && kept.table.isLed) void this.#catchUp(kept);
  }

  #keep(table: TopicTableDefinition, previous?: TableWriter): Kept {
    const { world, kafka, versionsOf, values, committed } = this.#options;
    const { name, topic, topicId, isLatest = false, listedColumns = "", isExpected = false } = table;
    const writer: TableWriter = new TableWriter({
      name,
      topic,
      topicId,
      isLatest,
      listedColumns,
      isExpected,
      kafka,
      values,
      versions: versionsOf(name),
      definition: () => this.#kept.get(topic)?.table.definition,
      initialOffsets: previous?.initialOffsets,
      keysMax: () => keysInMemoryMax - this.#keysOfOtherTables(writer),
      commitSlots: this.#commitSlots,
      mergeSlots: this.#mergeSlots,
      random: world.random,
      logger: this.#logger,
      committed: (offsets) => committed(table, offsets),
    });
    return { table, writer, problem: undefined, checkedMs: Number.NEGATIVE_INFINITY, polledMs: 0, isBusy: false };
  }

  #keysOfOtherTables(writer: TableWriter): number {
    return [...this.#kept.values()].reduce((sum, kept) => sum + (kept.writer === writer ? 0 : kept.writer.keys), 0);
  }

  /**
   * Commits what the topic has, and returns the table. If that takes too long or the store does not respond, returns
   * what is there. Rejects with `LakeError` if there is no such table.
   */
  async loadForReader(name: string): Promise<TableVersion> {
    const kept = this.#find(name);
    const { clock } = this.#options.world;
    using _ = this.#commitSlots.exempt(kept.writer);
    await new Promise<void>((resolve) => {
      const timer = clock.setTimer(readerWaitMsMax, resolve);
      void this.#catchUp(kept).then(() => {
        timer.cancel();
        resolve();
      });
    });
    return this.load(name);
  }

  /** Commits first, like `loadForReader`. */
  async comparedState(name: string): Promise<ComparedState> {
    return comparedStateOf((await this.loadForReader(name)).metadata);
  }

  async *comparedRows(name: string): AsyncGenerator<ComparedPage, void> {
    const { versions } = this.#find(name).writer;
    yield* readComparedRows((versions.last ?? (await this.load(name))).metadata, versions.warehouse);
  }

  /** Returns the table as it is. */
  async load(name: string): Promise<TableVersion> {
    return this.#find(name).writer.open();
  }

  /**
   * Empties the table of the topic, which then gets all records that the topic still has. If it belongs to a topic that
   * is no table any more, this one takes it over. Rejects with `LakeError` if it belongs to another one.
   */
  async rebuild(topic: string, { upgrade = false, permissions }: RebuildOptions = {}): Promise<TableState> {
    const kept = this.#kept.get(topic);
    if (kept === undefined) throw new LakeError("missing", `The topic ${topic} is not stored as a table.`);
    const owner = await kept.writer.owner();
    const isOfAnother = [...this.#kept.values()].some(
      (other) => other !== kept && other.table.name === kept.table.name && other.table.topicId === owner?.topicId,
    );
    if (isOfAnother)
      throw new LakeError(
        "refused",
        `The table ${kept.table.name} cannot be rebuilt: it belongs to the topic ${owner?.topic}, which still exists.`,
      );
    if (owner !== undefined && owner.topic !== topic)
      await permissions?.require("DELETE", owner.topic, { mayBeDeleted: true });
    await kept.writer.replace({ upgrade });
    kept.problem = undefined;
    void this.#catchUp(kept);
    return this.#stateOf(kept);
  }

  writerOf(name: string): TableWriter {
    return this.#find(name).writer;
  }

  #find(name: string): Kept {
    const kept = this.#named(name);
    if (kept !== undefined) return kept;
    throw new LakeError(
      "missing",
      `There is no table ${name}. To store the topic as a table: samsa topics alter ${name} --table`,
    );
  }

  #named(name: string): Kept | undefined {
    const all = [...this.#kept.values()].filter(({ table }) => table.name === name);
    const owners = all.map(
      ({ writer }) => writer.versions.last && topicOfTable(writer.versions.last.metadata)?.topicId,
    );
    return (
      all.find(({ table }) => owners.includes(table.topicId)) ??
      all.find(({ problem }) => problem?.isRefused !== true) ??
      all[0]
    );
  }

  /** Returns the tables that the user may read. */
  async states(permissions: Pick<CatalogPermissions, "readable">): Promise<readonly TableState[]> {
    const readable = await this.#readable(permissions);
    return Promise.all(
      readable.toSorted((a, b) => (a.table.name < b.table.name ? -1 : 1)).map((each) => this.#stateOf(each)),
    );
  }

  problemsFor(permissions: CatalogPermissions): ProblemSource {
    return {
      list: async () =>
        (await this.states(permissions)).flatMap(({ name, problems }) => ownedBy({ kind: "table", name }, problems)),
      acknowledge: async (name, filter) => {
        for (const right of ["WRITE", "READ"] as const) await permissions.require(right, this.topicOf(name));
        const kept = this.#find(name);
        const ended = (await this.#stateOf(kept)).problems.filter((problem) => canAcknowledge(problem, filter));
        if (ended.length > 0) await kept.writer.setProperties((metadata) => acknowledgementProperties(metadata, ended));
        return ended;
      },
    };
  }

  /** Returns the tables that this node writes, without a request to their store. */
  ledStates(): Promise<readonly TableState[]> {
    const led = [...this.#kept.values()].filter(({ table }) => table.isLed);
    return Promise.all(led.map((kept) => this.#buildState(kept, { isCached: true })));
  }

  /** Returns undefined if the topic is no table. */
  async state(topic: string): Promise<TableState | undefined> {
    const kept = this.#kept.get(topic);
    return kept && this.#stateOf(kept);
  }

  async #buildState(kept: Kept, { isCached = false } = {}): Promise<TableState> {
    await this.#sources.refresh();
    return buildTableState({
      ...kept,
      isCached,
      ofSources: () => this.#sources.problemsOf(kept.table.topic, kept.writer),
    });
  }

  async #stateOf(kept: Kept): Promise<TableState> {
    const state = await this.#buildState(kept);
    const { forecast } = this.#disks;
    if (state.problem === null || !state.lag || forecast === undefined) return state;
    return { ...state, problem: `${state.problem.replace(/\.$/, "")}. Retention waits for the table: ${forecast}.` };
  }

  /** Never rejects: the reason is kept for `samsa tables`, and logged when it changes. */
  async #catchUp(kept: Kept): Promise<void> {
    const { name } = kept.table;
    try {
      await kept.writer.catchUp();
      if ((kept.problem?.times ?? 0) > 1) this.#logger.info(`The table ${name} is up to date again`);
      kept.problem = undefined;
    } catch (error) {
      const { message, isRefused } = errorToTableProblem(error);
      const times = kept.problem?.message === message ? kept.problem.times + 1 : 1;
      kept.problem = { message, isRefused, times };
      // Some problems end at once, for example when this broker has not heard of a new topic yet.
      if (times === (isRefused ? 1 : 2) && !this.#isClosed)
        this.#logger.warn(`The table ${name} falls behind its topic: ${message}`);
    }
  }

  /** Never rejects: the table is complete without it, only slower. */
  async #cleanUp({ table: { name }, writer }: Kept): Promise<void> {
    await writer.maintenance.runIfDue().catch((error: unknown) => {
      if (!this.#isClosed)
        this.#logger.warn(`Maintenance of the table ${name} failed: ${errorToTableProblem(error).message}`);
    });
  }

  /** Each table has its own task, so that one that waits does not delay the others. The slots limit their memory. */
  #check(): void {
    const idle = [...this.#kept.values()].filter(({ isBusy }) => !isBusy);
    const led = idle.filter(({ table }) => table.isLed);
    const polled = new Set(led.sort((a, b) => a.polledMs - b.polledMs).slice(0, pollsMax));
    for (const kept of idle) {
      kept.isBusy = true;
      void this.#commitIfDue(kept, { isPolled: polled.has(kept) }).finally(() => {
        kept.isBusy = false;
      });
    }
    void this.#disks.check({ isFailing: [...this.#kept.values()].some(({ problem }) => (problem?.times ?? 0) > 1) });
    this.#timer = this.#options.world.clock.setTimer(checkIntervalMs, () => this.#check());
  }

  /** Never rejects. */
  async #commitIfDue(kept: Kept, { isPolled }: { readonly isPolled: boolean }): Promise<void> {
    const { world, commitIntervalMs } = this.#options;
    const { writer, table } = kept;
    const nowMs = world.clock.monotonicMs();
    const isDue = kept.problem !== undefined || nowMs - kept.checkedMs >= commitIntervalMs;
    if (isDue) kept.checkedMs = nowMs;
    if (isPolled) kept.polledMs = nowMs;
    if (!table.isLed) return isDue ? this.#report(kept) : undefined;
    if (isDue || (isPolled && (await isUrgent(writer)))) await this.#catchUp(kept);
    if (kept.problem !== undefined) return;
    // The next commit tries again.
    if (isDue) await this.#sources.remember(table.topic, writer).catch(() => {});
    await this.#cleanUp(kept);
  }

  /**
   * This node may have other partitions of the topic, whose retention waits for the table. It writes a table that has not
   * moved for a whole interval, because the leader may be a node without tables. Never rejects.
   */
  async #report(kept: Kept): Promise<void> {
    const before = kept.behindAt;
    try {
      const { lag, offsets } = await kept.writer.report();
      kept.problem = undefined;
      kept.behindAt = lag > 0 || kept.writer.versions.last === undefined ? [...offsets].join(" ") : undefined;
    } catch {
      // Retention keeps waiting, and the table's state has the cause.
      return;
    }
    if (before === undefined || before !== kept.behindAt) return;
    await this.#catchUp(kept);
    if (kept.problem === undefined) await this.#cleanUp(kept);
  }

  /** Completes the commits that are being made, unless that takes long: a writer can end at any time. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#sources.close();
    const closed = Promise.all(Array.from(this.#kept.values(), ({ writer }) => writer.close()));
    await new Promise<void>((resolve) => {
      const timer = this.#options.world.clock.setTimer(closeMsMax, resolve);
      void closed.then(() => {
        timer.cancel();
        resolve();
      });
    });
  }
}

/** Whether the table cannot wait for its next commit. After a truncation, retention does not wait for the new records. */
function isUrgent(writer: TableWriter): Promise<boolean> {
  return writer.progress(writer.versions.last).then(
    ({ lag, truncated }) => lag >= lagMax || truncated > 0,
    () => false,
  );
}
