/**
 * One run of the connector: follows the replication stream, and reads the rows of tables that need a snapshot.
 *
 * Invariants: positions are confirmed to PostgreSQL only when Kafka has committed them; a new table is named in a
 * committed offset before it is published, so a connector that is killed between the two reads its rows later; only the
 * loop in `#follow` yields batches, so their positions never go back.
 */

import { sleep } from "@samsa/env";
import { problemKey } from "@samsa/health/problems";
import type { SourceBatch, SourceContext, SourceRecord } from "../../../connector/index.ts";
import { type InternalSourceContext, reportSourceAlive } from "../../../connector/internal-source-context.ts";
import type { BoundaryMarker, SourceTables } from "../../../connector/rows/boundaries.ts";
import { SnapshotMeter } from "../../../connector/snapshot-meter.ts";
import { problemReporterOf } from "../../../problems/problem-reporter.ts";
import { AsyncIteratorMerger } from "../../async-iterator-merger.ts";
import { tableTopicsHaveRecords } from "../../debezium/earlier-rows.ts";
import { sanitizeTopicName } from "../../debezium/envelope-schema.ts";
import { estimateRows, formatTableName } from "../catalog/table-catalog.ts";
import type { PostgresAddress } from "../connections/address.ts";
import { type ReplicationMessage, ReplicationStream } from "../connections/replication-stream.ts";
import type { PostgresSession } from "../connections/session.ts";
import { atOneMoment, openSourceSession } from "../connections/source-session.ts";
import { OutboxDelivery } from "../outbox/outbox-delivery.ts";
import {
  furthestLsnOf,
  type PostgresOffset,
  type PostgresSourcePosition,
  sourceOffsetToWalPosition,
  walPositionToSourceOffset,
} from "../position.ts";
import { Publication } from "../replication/publication.ts";
import { ReplicationSlot } from "../replication/slot.ts";
import {
  prepareInitialPosition,
  type ReplicationContext,
  readDatabaseIdentity,
  resolveStoredPosition,
} from "../replication/start-position.ts";
import { TemporarySlot } from "../replication/temporary-slot.ts";
import { readTimelineHistory, timelineToSourceOffset } from "../replication/timelines.ts";
import { readCommittedWalEnd } from "../replication/wal-end.ts";
import { type postgresSettingDefinitions, topicPrefixOf } from "../settings.ts";
import { alteredPublicationProblem, missingPublicationProblem } from "../table-problems.ts";
import { BlockingTransactionWatch } from "./blocking-transactions.ts";
import { createPostgresReaderComponents, type PostgresReaderComponents } from "./reader-components.ts";
import { RewrittenFiles } from "./rewritten-files.ts";
import { type Survey, SurveySchedule } from "./survey-schedule.ts";
import type { DiscoveredTable } from "./table-discovery.ts";
import { type SnapshotEntry, TableSnapshot } from "./table-snapshot.ts";

/** How often the connector looks for new and altered tables. */
const surveyIntervalMs = 5000;
/** With a temporary slot, how often it looks whether the catalog has changed. */
const catalogProbeIntervalMs = 1000;
/** While nothing is written, the position is committed so often, so that PostgreSQL can remove its log. */
const idleCommitMs = 10_000;
/** How often the connector looks whether an offset is committed, or whether the stream has reached a position. */
const pollMs = 100;

type Context = SourceContext<typeof postgresSettingDefinitions> & InternalSourceContext;

type Item =
  | { readonly type: "changes"; readonly received: readonly ReplicationMessage[] }
  | { readonly type: "rows"; readonly entries: readonly SnapshotEntry[] }
  | { readonly type: "survey" }
  /** Its producer continues when the items before it are processed. */
  | { readonly type: "barrier" };

interface BoundaryPosition {
  readonly lsn: bigint;
  readonly survey: Survey;
}

interface Running extends PostgresReaderComponents {
  readonly stream: ReplicationStream;
  readonly boundaries: BoundaryMarker<BoundaryPosition> | undefined;
}

export interface PostgresSourceRunOptions {
  readonly database: PostgresSession;
  readonly address: PostgresAddress;
  /** The connector's, for the records. */
  readonly version: string;
}

/** No query can read more tables, and the list is in each progress record of the parent. */
const reportedDescendantsMax = 200;

export class PostgresSourceRun {
  readonly #context: Context;
  readonly #options: PostgresSourceRunOptions;
  readonly #replication: ReplicationContext;
  readonly #partition: { readonly server: string };
  readonly #schedule: SurveySchedule;
  readonly #blockers: BlockingTransactionWatch;
  readonly #files: RewrittenFiles;
  /** As of the last survey. */
  #tables: SourceTables = { topics: [], faults: new Map() };
  #committedUnfinished: ReadonlySet<string> = new Set();
  /** The fields of each offset that say which log its position refers to. */
  #origin: PostgresOffset = {};
  /** The records so far depend on the log up to here. A failover that keeps this much has lost none of them. */
  #writtenLsn = 0n;
  #stream: ReplicationStream | undefined;
  #snapshotSession: PostgresSession | undefined;
  #yieldedMs: number;
  /** The end of the log at the last query. The stream only tells how far PostgreSQL has decoded it. */
  #endLsn = 0n;

  constructor(context: Context, options: PostgresSourceRunOptions) {
    const { config, name, clock } = context;
    const { database, address } = options;
    this.#context = context;
    this.#options = options;
    const publication = new Publication(database, config["publication.name"]);
    this.#replication = {
      database,
      publication,
      slot: new ReplicationSlot(database, config["slot.name"]),
      user: address.user,
    };
    this.#schedule = new SurveySchedule(database);
    this.#blockers = new BlockingTransactionWatch({
      clock,
      openSession: () => openSourceSession(address, name),
      report: (problems) => {
        // The next run can have begun.
        if (!context.signal.aborted) problemReporterOf(context).setWaits(problems);
      },
    });
    this.#files = new RewrittenFiles(database);
    this.#partition = { server: topicPrefixOf(config, name) };
    this.#yieldedMs = clock.monotonicMs();
  }

  async *run(): AsyncGenerator<SourceBatch> {
    const context = this.#context;
    context.onCommitted((committed) => {
      const position = sourceOffsetToWalPosition(committed);
      if (position === undefined) return;
      this.#committedUnfinished = new Set(position.unfinished);
      this.#stream?.confirm(position.lsn);
    });
    const database = await readDatabaseIdentity(this.#options.database);
    const timelines = await readTimelineHistory(this.#options.address, context.name);
    this.#origin = {
      samsa_slot: this.#replication.slot.name,
      ...(database !== undefined && { samsa_database: database }),
      ...timelineToSourceOffset(timelines.current),
    };
    await using temporary = context.config["slot.temporary"]
      ? await TemporarySlot.open(context, this.#options.address)
      : undefined;
    const offset = context.offsetOf(this.#partition);
    const { position, origin, writtenLsn, warnings } =
      (await resolveStoredPosition(context, this.#replication, offset, { database, timelines })) ??
      (await prepareInitialPosition(context, this.#replication, temporary, this.#blockers));
    this.#writtenLsn = writtenLsn;
    // Another timeline can give the same ids to other transactions.
    if (origin !== "new" && offset?.samsa_timeline === timelines.current.id)
      this.#files.endedBeforeXid = (offset as PostgresOffset).samsa_ended_before_xid;
    this.#committedUnfinished = new Set(position.unfinished);
    try {
      const isFirst = origin === "new";
      const parts = createPostgresReaderComponents(context, this.#replication, {
        ...this.#options,
        position,
        blockers: this.#blockers,
        files: this.#files,
      });
      for (const warning of warnings) parts.problems.raise(warning);
      // A verification would take the stored position for progress on the new timeline.
      if (origin === "rewound") yield this.#batch([], position);
      yield* this.#runSurvey(parts, { isFirst });
      yield* this.#follow(parts, timelines.current.id, temporary);
    } finally {
      if (context.signal.aborted && context.config["slot.drop.on.stop"]) {
        await this.#replication.slot.drop(context.name, (delayMs) => sleep(context.clock, delayMs));
      }
    }
  }

  async *#follow(
    parts: PostgresReaderComponents,
    timelineId: number,
    temporary: TemporarySlot | undefined,
  ): AsyncGenerator<SourceBatch> {
    const { config, clock, name, signal } = this.#context;
    const { slot, publication } = this.#replication;
    const items = new AsyncIteratorMerger<Item>();
    const stop = () => items.fail(signal.reason);
    signal.addEventListener("abort", stop);
    if (signal.aborted) stop();
    void temporary?.ended.then((reason) => items.fail(reason));
    const onMissingPublication = () => parts.problems.raise(missingPublicationProblem(publication.name));
    const start = {
      slot: slot.name,
      publication: publication.name,
      lsn: parts.changes.position.lsn,
      timelineId,
      owner: temporary?.replication,
      onMissingPublication,
    };
    const stream = await ReplicationStream.open(this.#options.address, name, start, clock);
    try {
      this.#stream = stream;
      const isWholeRun = config["snapshot.mode"] !== "initial_only";
      using boundaries = isWholeRun ? await this.#openBoundaries(parts, stream) : undefined;
      const running = { ...parts, stream, boundaries };
      this.#context.offerRepairs?.(() =>
        parts.survey.readable.filter((table) => table.published && !parts.loading.has(table)).map(formatTableName),
      );
      await this.#measureLag(running);
      await using outbox = OutboxDelivery.start(this.#context, {
        address: this.#options.address,
        database: this.#options.database,
        catalogVersion: () => this.#schedule.last.catalogVersion,
        tableTopics: () => [...this.#tables.topics, ...this.#tables.faults.keys()],
        onFailure: (error) => items.fail(error),
      });
      items.add(this.#received(running));
      items.add(this.#surveys());
      items.add(this.#requestedSurveys());
      if (temporary !== undefined) items.add(this.#catalogProbes());
      items.add(this.#snapshots(running));
      while (isWholeRun || parts.loading.unfinished.length > 0) {
        yield* this.#take(await items.next(), running);
        this.#markBoundary(running);
        outbox?.notePosition(stream.serverLsn);
      }
      const { topics, faults } = this.#tables;
      const unread = [...faults].filter(([topic]) => !topics.includes(topic));
      this.#context.reportUnreadTables?.(new Map(unread.map(([topic, { reason }]) => [topic, reason])));
    } finally {
      signal.removeEventListener("abort", stop);
      this.#stream = undefined;
      await Promise.all([stream.close(), this.#snapshotSession?.[Symbol.asyncDispose]()]);
    }
  }

  async #openBoundaries(
    { survey }: PostgresReaderComponents,
    stream: ReplicationStream,
  ): Promise<Running["boundaries"]> {
    return this.#context.openBoundaries?.<BoundaryPosition>({
      topicPrefix: sanitizeTopicName(this.#partition.server),
      topicOf: (table) => this.#topicOf(table),
      topics: () => this.#tables.topics,
      formerTopics: () => this.#topicsOf(survey.formerNames),
      affectsAllTables: (problem) =>
        problemKey(problem) === problemKey(alteredPublicationProblem(this.#replication.publication.name)),
      confirm: (position) => this.#schedule.confirm(position.survey),
      probe: async (cause) => {
        const options = { isUrgent: cause === "request", sleep: (delayMs: number) => this.#sleep(delayMs) };
        const [end, surveyNumber] = await Promise.all([
          readCommittedWalEnd(this.#options.database, options),
          this.#schedule.probe(),
        ]);
        stream.requestPosition();
        return (position) => position.lsn >= end && position.survey.number >= surveyNumber;
      },
    });
  }

  #markBoundary({ boundaries, changes: { boundary }, loading, survey }: Running): void {
    if (boundary === undefined) return;
    const incomplete = loading.unfinished.filter((table) => !loading.isInBackground(table));
    const locked = [...boundary.locked, ...survey.unverified];
    const uncovered = this.#topicsOf([...incomplete, ...locked]);
    const outdated = Object.entries(loading.outdatedColumns)
      .filter(([table]) => incomplete.includes(table) && !locked.includes(table))
      .map(([table, columns]) => [this.#topicOf(table), columns] as const);
    boundaries?.mark({ lsn: boundary.lsn, survey: this.#schedule.last }, uncovered, this.#tables, new Map(outdated));
  }

  #topicsOf(tables: readonly string[]): string[] {
    return tables.map((table) => this.#topicOf(table));
  }

  #topicOf(table: string): string {
    return sanitizeTopicName(`${this.#partition.server}.${table}`);
  }

  async *#take(item: Item, running: Running): AsyncGenerator<SourceBatch> {
    const { changes, survey } = running;
    reportSourceAlive(this.#context);
    if (item.type === "survey") {
      for await (const { records, position } of changes.readHeld()) yield this.#batch(records, position);
      await this.#measureLag(running);
    }
    const hasNewTable =
      item.type === "changes" &&
      item.received.some(({ message }) => message?.type === "relation" && survey.isNew(message.relation));
    if (item.type === "survey" || hasNewTable) yield* this.#survey(running);
    if (item.type === "rows") {
      const records = item.entries.flatMap((entry) => recordsOf(entry, running));
      // A copy also depends on the absence of rows.
      this.#writtenLsn = furthestLsnOf(changes.position);
      yield this.#batch(records, changes.position);
      yield* survey.replacedRows.store();
    }
    if (item.type !== "changes") return;
    for await (const { records, position, newestChangeMs, needsSurvey } of changes.read(item.received)) {
      this.#reportLag(running);
      if (newestChangeMs !== undefined) this.#context.report({ newestChangeMs });
      if (records.length > 0 || this.#isIdle()) yield this.#batch(records, position);
      if (needsSurvey) yield* this.#survey(running);
      else this.#markBoundary(running);
    }
  }

  async *#survey(running: Running): AsyncGenerator<SourceBatch> {
    yield* this.#runSurvey(running, { isFirst: false });
    await running.shapes.findRenamed();
  }

  async *#runSurvey(
    { survey, changes, definitions }: PostgresReaderComponents,
    options: { isFirst: boolean },
  ): AsyncGenerator<SourceBatch> {
    const end = await this.#schedule.begin();
    const database = this.#origin.samsa_database;
    await this.#files.beginSurvey(changes.position.lsn);
    yield* this.#blockers.duringEach(survey.run(() => this.#batch([], changes.position), { ...options, database }));
    this.#files.endSurvey();
    end(survey.identities);
    this.#context.reportCatalogVersion?.(this.#schedule.last.catalogVersion);
    const topics = this.#topicsOf(survey.readable.map(formatTableName));
    const faults = new Map(Array.from(survey.faults, ([table, fault]) => [this.#topicOf(table), fault]));
    const descendants = new Map(
      survey.readable.flatMap((table) =>
        table.descendants === null || table.descendants.length > reportedDescendantsMax
          ? []
          : [[this.#topicOf(formatTableName(table)), this.#topicsOf(table.descendants.map(formatTableName))] as const],
      ),
    );
    const { droppedColumns, newKeys } = definitions;
    const rowSecurity = new Map(
      survey.readable.map((table) => [this.#topicOf(formatTableName(table)), table.hasRowSecurity]),
    );
    const found = { topics, faults, droppedColumns, newKeys, descendants, rowSecurity };
    const textOf = (tables: SourceTables): string =>
      JSON.stringify([
        tables.topics,
        [...tables.faults],
        [...(tables.droppedColumns ?? [])],
        [...(tables.newKeys ?? [])],
        [...(tables.descendants ?? [])],
        [...(tables.rowSecurity ?? [])],
      ]);
    if (textOf(found) !== textOf(this.#tables)) this.#tables = found;
  }

  async #measureLag(running: Running): Promise<void> {
    const { endLsn, absentStandbys } = await this.#replication.slot.progress();
    this.#endLsn = endLsn;
    running.survey.absentStandbys = absentStandbys;
    this.#reportLag(running);
  }

  #reportLag({ stream, changes }: Running): void {
    const { lsn } = changes.position;
    this.#context.report({ behindBytes: Math.max(0, Number(this.#endLsn - lsn), Number(stream.serverLsn - lsn)) });
  }

  #isIdle(): boolean {
    return this.#context.clock.monotonicMs() - this.#yieldedMs >= idleCommitMs;
  }

  #batch(records: readonly SourceRecord[], position: PostgresSourcePosition): SourceBatch {
    this.#yieldedMs = this.#context.clock.monotonicMs();
    if (records.length > 0) this.#writtenLsn = furthestLsnOf(position);
    const { endedBeforeXid } = this.#files;
    const offset = {
      ...walPositionToSourceOffset(position),
      ...this.#origin,
      samsa_written_lsn: Number(this.#writtenLsn),
      ...(endedBeforeXid !== undefined && { samsa_ended_before_xid: endedBeforeXid }),
    };
    return { records, offset, partition: this.#partition };
  }

  /** Rejects when the run has ended, so that the producers of items end, too. */
  async #sleep(delayMs: number): Promise<void> {
    await this.#context.sleep(delayMs);
    if (this.#stream === undefined) throw new Error("the replication stream is closed");
  }

  async *#received({ stream, loading }: Running): AsyncGenerator<Item> {
    for (;;) {
      await loading.room();
      yield { type: "changes", received: await stream.next() };
    }
  }

  async *#surveys(): AsyncGenerator<Item> {
    for (;;) {
      await this.#sleep(surveyIntervalMs);
      yield { type: "survey" };
    }
  }

  async *#requestedSurveys(): AsyncGenerator<Item> {
    for (;;) {
      await this.#schedule.nextRequest();
      yield { type: "survey" };
    }
  }

  /** A probe requests a survey if the catalog has changed. */
  async *#catalogProbes(): AsyncGenerator<Item> {
    for (;;) {
      await this.#sleep(catalogProbeIntervalMs);
      await this.#schedule.probe();
      yield { type: "barrier" };
    }
  }

  async *#snapshots(running: Running): AsyncGenerator<Item> {
    const { loading, survey } = running;
    const { database, publication } = this.#replication;
    const unread = (): DiscoveredTable[] =>
      survey.readable.filter((table) => loading.has(table) && this.#committedUnfinished.has(formatTableName(table)));
    for (;;) {
      await this.#sleep(pollMs);
      if (loading.unfinished.length === 0 || unread().length === 0) continue;
      yield* surveyNow;
      const missing = unread().filter(({ isToPublish }) => isToPublish);
      if (missing.length > 0) {
        await this.#blockers.during(publication.add(missing));
        yield* surveyNow;
      }
      const tables = unread().filter(({ isToPublish }) => !isToPublish);
      if (tables.length === 0) continue;
      this.#context.logger.info("reading the rows of tables", { tables: tables.length, first: tables[0]?.table });
      const repaired = tables.filter((table) =>
        loading.isIncomplete(table)
          ? survey.needsRepair(table)
          : survey.replacedRows.has(formatTableName(table)) && loading.lastKeys[formatTableName(table)] === undefined,
      );
      for (const table of repaired) loading.startOver(table);
      loading.claim(tables);
      if (repaired.length > 0) yield* this.#beginRepair(repaired, running);
      await this.#blockers.waitForRunningTransactions(database, (delayMs) => this.#sleep(delayMs));
      while (!(yield* this.#rowsOf(tables, repaired, running))) await this.#sleep(pollMs);
      yield { type: "barrier" };
      loading.end();
    }
  }

  /**
   * The snapshot deletes the keys that get no record from here on. A survey is ahead of the stream, which may still have
   * the inserts of a truncated partition, so these are written first.
   */
  async *#beginRepair(tables: readonly DiscoveredTable[], running: Running): AsyncGenerator<Item> {
    const { survey, problems } = running;
    const names = tables.map(formatTableName);
    for (const name of names) problems.beginSnapshot(name);
    const options = { isUrgent: true, sleep: (delayMs: number) => this.#sleep(delayMs) };
    await this.#waitForStream(await readCommittedWalEnd(this.#options.database, options), running);
    yield { type: "barrier" };
    await this.#context.waitUntilCommitted?.();
    for (const name of names) {
      await survey.replacedRows.begin(name, this.#topicOf(name));
      if (!survey.replacedRows.has(name)) survey.firstCopies.add(name);
    }
    // It stores the ends of the topics, which must not be lost once the problems have ended.
    yield* surveyNow;
    await this.#context.waitUntilCommitted?.();
  }

  async #waitForStream(lsn: bigint, { stream, changes }: Running): Promise<void> {
    while (changes.position.lsn < lsn) {
      stream.requestPosition();
      await this.#sleep(pollMs);
    }
  }

  /** Returns false if the snapshot was too early. `repaired`: those of the tables whose repair has begun. */
  async *#rowsOf(
    tables: readonly DiscoveredTable[],
    repaired: readonly DiscoveredTable[],
    running: Running,
  ): AsyncGenerator<Item, boolean> {
    const { loading, shapes } = running;
    const { config, name } = this.#context;
    const { database, address } = this.#options;
    const estimates = await estimateRows(database, tables);
    await using session = await openSourceSession(address, name, this.#context.clock);
    if (this.#stream === undefined) return false;
    this.#snapshotSession = session;
    using transaction = await session.begin(atOneMoment);
    const snapshot = await TableSnapshot.begin(transaction);
    if (!loading.begin(snapshot.visible)) return false;
    // Its commit is behind the snapshot, so the stream gets there also if nobody else writes.
    await database.query("SELECT pg_logical_emit_message(true, 'samsa', 'snapshot')::text");
    await this.#waitForStream(snapshot.untilLsn, running);
    loading.beginRows();
    for (const table of tables)
      if (loading.isIncomplete(table) && !repaired.includes(table))
        running.problems.beginSnapshot(formatTableName(table));
    using meter = new SnapshotMeter(this.#context, estimates);
    const entries = snapshot.read(tables, {
      meter,
      database,
      shapes,
      rowsMax: config["snapshot.fetch.size"],
      ...(config.profile === "copy" && {
        lastKeyOf: (table: DiscoveredTable) => loading.lastKeys[formatTableName(table)],
      }),
      needsTruncate: async (shape) =>
        loading.beginsWithTruncate(shape) ||
        (shape.keySchema === undefined &&
          (loading.hasRows(shape) || (await tableTopicsHaveRecords(this.#context, shape.topic)))),
    });
    for await (const each of this.#blockers.duringEach(entries)) yield { type: "rows", entries: each };
    return true;
  }
}

const surveyNow: readonly Item[] = [{ type: "survey" }, { type: "barrier" }];

/** Changes may have outdated a row since it was read, so this is decided when it is written. */
function recordsOf(
  entry: SnapshotEntry,
  { loading, records, problems, survey }: PostgresReaderComponents,
): readonly SourceRecord[] {
  if (entry.type === "end") {
    let deletions: readonly SourceRecord[] = [];
    const held = loading.finish(entry.table, (hasTruncated) => {
      deletions = survey.replacedRows.finish(entry.table, () => records.ofTruncate(entry.shape, entry.origin));
      if (loading.isInBackground(entry.table)) return;
      problems.endSnapshot(entry.table, {
        hasTruncated: survey.firstCopies.delete(entry.table) || hasTruncated || deletions.length > 0,
        // A table that cannot be published gets no snapshot, so the other tables would wait for ever.
        listTables: () => survey.readable.filter((each) => each.published || each.isToPublish).map(formatTableName),
      });
    });
    return [...deletions, ...held];
  }
  if (entry.type === "truncate")
    return loading.takeTruncate(entry.shape) ? [records.ofTruncate(entry.shape, entry.origin)] : [];
  const { shape, tuples, origin, order } = entry;
  if (order.length > 0)
    loading.advance(
      shape,
      order.map((index) => tuples.at(-1)?.[index] ?? ""),
    );
  return records.ofSnapshot(shape, loading.withoutOutdated(shape, tuples), origin);
}
