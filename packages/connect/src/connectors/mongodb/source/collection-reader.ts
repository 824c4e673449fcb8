/**
 * One run of the source: it follows the change stream, and takes the snapshots that are missing.
 *
 * Collections are listed at the start, but compared with the known ones only when the stream has reached that time. So a
 * collection that was created, dropped or renamed meanwhile is handled at its event.
 *
 * Invariants: a snapshot is newer than the position, and later changes are written after it, so the last record of each
 * document is current; known collections and differences are yielded before the position that passes their event.
 */
import { messageOf } from "@samsa/env";
import { createProblem, type Problem } from "@samsa/health/problems";
import {
  ConfigurationRefused,
  type SourceBatch,
  type SourceContext,
  type SourceRecord,
} from "../../../connector/index.ts";
import { type InternalSourceContext, reportSourceAlive } from "../../../connector/internal-source-context.ts";
import { excludedColumnsKind } from "../../../connector/rows/table-lists.ts";
import { SnapshotMeter } from "../../../connector/snapshot-meter.ts";
import { isTopicCompacted, topicHasRecords } from "../../../connector/topics/topic-records.ts";
import { type ProblemReporter, problemReporterOf } from "../../../problems/problem-reporter.ts";
import { droppedTableProblems } from "../../debezium/dropped-tables.ts";
import { tableTopicsHaveRecords } from "../../debezium/earlier-rows.ts";
import { createSchemaField, sanitizeTopicName } from "../../debezium/envelope-schema.ts";
import { WithdrawnColumns } from "../../debezium/exclusions/withdrawn-columns.ts";
import { SnapshottedTables } from "../../debezium/known-tables.ts";
import { expiredPositionProblem, PositionExpired, PositionLost } from "../../debezium/lost-position.ts";
import { PublishedDefinitions } from "../../debezium/published-definitions.ts";
import { ReplacedRows } from "../../debezium/replaced-rows.ts";
import { sharedTopicProblems } from "../../debezium/table-names.ts";
import type { MongoConnection, MongoDriver } from "../connection.ts";
import { decodeBsonString, isBsonDocument } from "../documents/bson-to-json.ts";
import { MongoRecordBuilder } from "./change-records.ts";
import { enablePreAndPostImagesCommand } from "./checks.ts";
import { excludedPathsOf } from "./excluded-fields.ts";
import {
  compareOplogTimes,
  type OplogPosition,
  type OplogTime,
  oplogPositionToSourceOffset,
  resumeTokenToOplogPosition,
  sourceOffsetToOplogPosition,
} from "./position.ts";
import {
  type ChangeStreamEvent,
  isChangeStreamHistoryLost,
  type ListedCollection,
  MongoReplicaSet,
} from "./replica-set.ts";
import { BackupRestoreDetector } from "./restore-check.ts";
import {
  atlasTenantPrefix,
  capturedCollectionFilter,
  capturedDatabaseFilter,
  formatMongoNamespace,
  isAtlas,
  type MongoNamespace,
  type mongoSourceSettings,
  usesPostImages,
} from "./settings.ts";

type Context = SourceContext<typeof mongoSourceSettings> & InternalSourceContext;
type Batches = AsyncGenerator<SourceBatch, void, undefined>;

interface KnownCollection {
  /** Missing until the stream has reached the listing. */
  readonly uuid?: string | undefined;
  readonly isUnfinished?: true;
}

/** Without records the position is stored this often, so that it stays within the oplog. */
const idleOffsetIntervalMs = 10_000;

const exactValues = { promoteValues: false, bsonRegExp: true, validation: { utf8: false } };

const operations: ReadonlyMap<string, string> = new Map([
  ["insert", "c"],
  ["update", "u"],
  ["replace", "u"],
  ["delete", "d"],
]);

const collectionUuidOf = (event: ChangeStreamEvent): string | undefined =>
  event.get("collectionUUID")?.bytes.toString("hex", 5);

function namespaceOf(name: string): MongoNamespace {
  const dot = name.indexOf(".");
  return { db: name.slice(0, dot), coll: name.slice(dot + 1) };
}

const isSnapshotOnly = ({ config }: Context): boolean => /_only$/i.test(config["snapshot.mode"]);

/** Call it before connecting, so that readers also wait for a new source that cannot start. */
export async function announceMongoSnapshot(context: Context): Promise<void> {
  const prefix = context.config["topic.prefix"] ?? context.name;
  await context.announceSnapshot?.({
    topicPrefix: sanitizeTopicName(prefix),
    topicOf: (collection) => sanitizeTopicName(`${prefix}.${collection}`),
    isNew: context.offsetOf({ server_id: prefix }) === undefined,
    continues: !isSnapshotOnly(context),
  });
}

export class CollectionReader {
  readonly #context: Context;
  readonly #driver: MongoDriver;
  readonly #server: MongoReplicaSet;
  readonly #records: MongoRecordBuilder;
  readonly #partition: { readonly server_id: string };
  readonly #problems: ProblemReporter;
  readonly #restores: BackupRestoreDetector;
  readonly #isCaptured: (namespace: MongoNamespace) => boolean;
  readonly #skipped: ReadonlySet<string>;
  readonly #prefix: string;
  readonly #takesSnapshots: boolean;
  readonly #stored: SnapshottedTables<KnownCollection>;
  readonly #known = new Map<string, KnownCollection>();
  readonly #definitions: PublishedDefinitions;
  readonly #replacedRows: ReplacedRows;
  readonly #withdrawn: WithdrawnColumns;
  #isKnownStored = false;
  /** The listing of the start, without collections that an event has created or removed since. */
  readonly #listed = new Map<string, ListedCollection>();
  /** The known collections that are still to be compared with the listing. */
  readonly #unverified = new Set<string>();
  #position: OplogPosition = { time: { t: 0, i: 0 }, token: undefined };
  #pending: SourceRecord[] = [];
  #yieldedMs = 0;
  /** BSON in base64, with the UUID of an unfinished collection and the `_id` up to which it is written. */
  #lastKey: string | undefined;
  #isEmptyReported = false;

  constructor(context: Context, connection: MongoConnection, version: string) {
    const { config, clock } = context;
    const prefix = config["topic.prefix"] ?? context.name;
    this.#context = context;
    this.#driver = connection.driver;
    this.#server = new MongoReplicaSet(connection, config);
    this.#records = new MongoRecordBuilder(connection.driver, { config, prefix, version, nowMs: () => clock.nowMs() });
    this.#prefix = prefix;
    this.#partition = { server_id: prefix };
    this.#problems = problemReporterOf(context);
    this.#restores = new BackupRestoreDetector(this.#server, context.offsetOf(this.#partition));
    this.#isCaptured = capturedCollectionFilter(config);
    this.#skipped = new Set(config["skipped.operations"].map((operation) => operation.toLowerCase()));
    this.#takesSnapshots = /^initial/i.test(config["snapshot.mode"]);
    this.#stored = new SnapshottedTables(context, prefix);
    this.#definitions = new PublishedDefinitions(context, false);
    this.#replacedRows = new ReplacedRows(context, prefix);
    this.#withdrawn = new WithdrawnColumns(context, prefix);
  }

  async *read(): Batches {
    const listedTime = await this.#start();
    if (!isSnapshotOnly(this.#context)) await this.#checkRestore();
    yield* this.#followExcludedFields();
    if (this.#unread.length > 0) await this.#context.reportSnapshotState?.("running");
    if (isSnapshotOnly(this.#context)) return yield* this.#missingSnapshots();
    try {
      yield* this.#follow(listedTime);
    } catch (error) {
      if (!isChangeStreamHistoryLost(error)) throw error;
      const lost = this.#lost(`The oplog no longer has the connector's position (${messageOf(error)}).`);
      throw (await this.#isSameServer()) ? new PositionExpired(lost.message) : lost;
    }
  }

  /** The oplog of a recreated server also begins after the position, but its collections have other ids. */
  async #isSameServer(): Promise<boolean> {
    const uuids = new Set((await this.#server.collections()).map(({ uuid }) => uuid));
    return (
      this.#known.size === 0 || [...this.#known.values()].some(({ uuid }) => uuid !== undefined && uuids.has(uuid))
    );
  }

  /** The documents are written again without the fields that are now excluded. It also yields the first position. */
  async *#followExcludedFields(): Batches {
    const { config, offsetOf } = this.#context;
    const setting = "field.exclude.list";
    const stored = new SnapshottedTables<readonly string[]>(this.#context, this.#prefix, excludedColumnsKind);
    // An earlier release has stored a position, but not its list.
    const earlier = stored.tables?.get(setting) ?? (offsetOf(this.#partition) === undefined ? [] : config[setting]);
    const isRewritten = this.#takesSnapshots && config.profile === "copy";
    for (const [name, collection] of this.#listed) {
      const pathsOf = (entries: readonly string[]) =>
        excludedPathsOf(entries, collection).map((path) => path.join("."));
      const fields = pathsOf(config[setting]).filter((path) => !pathsOf(earlier).includes(path));
      const hasRecords = await this.#withdrawn.begin(name, this.#records.topicOf(collection), fields, isRewritten);
      if (!hasRecords || !isRewritten || !this.#known.has(name)) continue;
      this.#setKnown(name, { ...this.#known.get(name), isUnfinished: true });
      this.#lastKey = undefined;
    }
    yield* this.#flush();
    yield* this.#withdrawn.store();
    yield* stored.store(new Map([[setting, config[setting]]]));
  }

  async #checkRestore(): Promise<void> {
    if (await this.#restores.isEventMissing(capturedDatabaseFilter(this.#context.config)))
      throw this.#lost(
        "The oplog no longer has the connector's last change event. The server may have been replaced or restored.",
      );
  }

  /** Returns a time that is not before the listing. */
  async #start(): Promise<OplogTime> {
    const stored = sourceOffsetToOplogPosition(this.#driver, this.#context.offsetOf(this.#partition));
    const { t, i } = await this.#server.lastWriteTime();
    if (stored !== undefined && stored.time.t > t)
      throw this.#lost("The connector's stored oplog position is later than the server's last write.");
    const lastKey = this.#context.offsetOf(this.#partition)?.samsa_last_key;
    if (typeof lastKey === "string") this.#lastKey = lastKey;
    this.#position = stored ?? { time: { t, i: i + 1 }, token: undefined };
    const listed = await this.#server.collections();
    for (const each of listed) if (each.uuid !== undefined) this.#listed.set(formatMongoNamespace(each), each);
    for (const [name, known] of (stored && this.#stored.tables) ?? [])
      if (this.#isCaptured(namespaceOf(name))) this.#known.set(name, known);
    if (stored === undefined) await this.#reportDroppedCollections();
    // Debezium has read all collections, but stores no list.
    const isAfterDebezium = stored !== undefined && this.#stored.tables === undefined;
    if (!this.#takesSnapshots && !isAfterDebezium) await this.#reportEarlierRecords();
    if (!this.#takesSnapshots || isAfterDebezium)
      for (const name of this.#listed.keys()) if (!this.#known.has(name)) this.#known.set(name, {});
    for (const name of this.#known.keys()) this.#unverified.add(name);
    const hasList = this.#context.config["collection.include.list"].length > 0;
    const unreadable = listed.filter(({ uuid }) => uuid === undefined).map(formatMongoNamespace);
    this.#isEmptyReported = listed.length === 0 && hasList;
    this.#problems.setCurrent(
      this.#isEmptyReported
        ? [
            createProblem(
              "source-waiting",
              "",
              "No collection matches collection.include.list yet. Its names have the form DATABASE.COLLECTION.",
            ),
          ]
        : unreadable.map(unreadableProblem),
    );
    return this.#server.lastWriteTime();
  }

  async #reportDroppedCollections(): Promise<void> {
    const warnings = await droppedTableProblems(this.#context, {
      noun: "collection",
      prefix: this.#prefix,
      tables: [...this.#listed.keys()],
      isRead: (db, coll) => !db.includes(".") && this.#isCaptured({ db, coll }),
    });
    for (const problem of warnings) this.#problems.raise(problem);
  }

  /** Without a snapshot, nothing replaces the changes before a reset of the offsets, or while a collection was excluded. */
  async #reportEarlierRecords(): Promise<void> {
    for (const name of await this.#findUnknownWithRecords())
      this.#problems.raise(
        createProblem(
          "records-missed",
          name,
          `The topic of ${name} has earlier records, so copies may lack the changes that were not read. To read all documents again, set snapshot.mode=initial and reset the offsets.`,
        ),
      );
  }

  async #findUnknownWithRecords(): Promise<string[]> {
    const names: string[] = [];
    for (const [name, collection] of this.#listed)
      if (!this.#known.has(name) && (await tableTopicsHaveRecords(this.#context, this.#records.topicOf(collection))))
        names.push(name);
    return names;
  }

  async *#follow(listedTime: OplogTime): Batches {
    const { clock, signal } = this.#context;
    let isVerified = false;
    while (!signal.aborted) {
      for await (const { events, position, isDrained } of this.#server.changes(this.#position)) {
        reportSourceAlive(this.#context);
        for (const event of events) yield* this.#apply(event);
        this.#context.report({ behindRecords: isDrained && isVerified ? 0 : null });
        const isIdle = events.length === 0 && position !== undefined;
        if (isIdle && compareOplogTimes(position.time, this.#position.time) > 0) this.#position = position;
        const isDue = clock.monotonicMs() - this.#yieldedMs >= idleOffsetIntervalMs;
        if (this.#pending.length > 0 || !this.#isKnownStored || isDue) yield* this.#flush();
        await this.#withdrawn.advance(() => !isVerified);
        yield* this.#withdrawn.store();
        if (isVerified) await this.#context.reportSnapshotState?.("complete");
        const order = compareOplogTimes(this.#position.time, listedTime);
        if (isVerified || order < 0 || (order === 0 && !isIdle)) continue;
        isVerified = true;
        this.#verify();
        yield* this.#missingSnapshots();
        await this.#context.waitUntilCommitted?.();
        this.#problems.end(expiredPositionProblem.code, expiredPositionProblem.subject);
        // The cursor may have expired during the snapshots.
        break;
      }
    }
  }

  /** The listed collections that need a snapshot. */
  get #unread(): [string, ListedCollection][] {
    return [...this.#listed].filter(
      ([name]) => this.#takesSnapshots && (!this.#known.has(name) || this.#known.get(name)?.isUnfinished),
    );
  }

  async *#missingSnapshots(): Batches {
    const repeated = this.#takesSnapshots ? await this.#findUnknownWithRecords() : [];
    const kept: string[] = [];
    const isCopy = this.#context.config.profile === "copy";
    for (const name of repeated) {
      const namespace = namespaceOf(name);
      if (this.#replacedRows.isEnabled) await this.#replacedRows.begin(name, this.#records.topicOf(namespace));
      else if (isCopy || !(await this.#canTruncate(namespace))) kept.push(name);
    }
    yield* this.#replacedRows.store();
    for (const name of kept) this.#problems.raise(keptDocumentsProblem(name, "is read again"));
    const unread = this.#unread;
    using meter = await this.#meterOf(unread.map(([, collection]) => collection));
    for (const [name, collection] of unread) {
      if (!this.#known.has(name) && !isCopy && !kept.includes(name))
        await this.#clear(collection, this.#position.time, "is read again");
      yield* this.#snapshot(collection, collection.uuid, meter);
    }
    this.#listed.clear();
  }

  /** A server that was recreated accepts old positions. Only the ids of its collections differ. */
  #verify(): void {
    for (const name of this.#unverified) {
      const known = this.#known.get(name);
      const uuid = this.#listed.get(name)?.uuid;
      this.#verifyUuid(name, uuid);
      if (known?.uuid === undefined) this.#setKnown(name, uuid === undefined ? undefined : { ...known, uuid });
    }
  }

  #verifyUuid(name: string, uuid: string | undefined): void {
    if ((this.#known.get(name)?.uuid ?? uuid) === uuid) return;
    throw this.#lost(
      `${name} was removed or replaced without a change event. The server may have been replaced or restored.`,
    );
  }

  async *#apply(event: ChangeStreamEvent): Batches {
    const textOf = (name: string): string => decodeBsonString(event.get(name)?.bytes ?? Buffer.alloc(4));
    const after = resumeTokenToOplogPosition(this.#driver.BSON.deserialize(event.get("_id")?.bytes ?? Buffer.of()));
    const { time } = after;
    const type = textOf("operationType");
    const namespace = this.#capturedNamespace(event, "ns");
    const uuid = collectionUuidOf(event);
    const op = operations.get(type);
    if (op !== undefined && namespace !== undefined) this.#addChange(op, namespace, time, event);
    else if (type === "create" && namespace !== undefined) {
      yield* this.#flush();
      if (uuid === undefined || textOf("nsType") === "timeseries")
        this.#problems.setCurrent([unreadableProblem(formatMongoNamespace(namespace))]);
      else this.#created(formatMongoNamespace(namespace), uuid);
    } else if (type === "drop" || type === "rename") {
      const target = this.#capturedNamespace(event, "to");
      if ((namespace ?? target) !== undefined) yield* this.#flush();
      if (namespace !== undefined)
        await this.#removed(namespace, time, type === "drop" ? "was dropped" : "was renamed");
      if (target !== undefined) yield* this.#renamedTo(target, time, uuid);
    }
    // A rename may have caused a snapshot, which is newer than its event.
    if (namespace !== undefined && (op !== undefined || type === "drop")) this.#restores.addEvent(namespace.db, time);
    this.#position = after;
  }

  #addChange(op: string, namespace: MongoNamespace, time: OplogTime, event: ChangeStreamEvent): void {
    const [name, uuid] = [formatMongoNamespace(namespace), collectionUuidOf(event)];
    if (!this.#known.has(name)) {
      // Its snapshot will have this change.
      if (this.#listed.has(name)) return;
      this.#setKnown(name, { uuid });
    }
    if (uuid !== undefined) this.#verifyUuid(name, uuid);
    if (this.#skipped.has(op)) return;
    if (op !== "d" && !isBsonDocument(event.get("fullDocument")) && usesPostImages(this.#context.config))
      throw new ConfigurationRefused(
        `The post-image of an update in ${name} is not stored, or has expired. Set capture.mode.full.update.type=lookup to continue. For later updates: ${enablePreAndPostImagesCommand(namespace)}`,
      );
    this.#pending.push(...this.#records.ofEvent(op, namespace, time, event));
    this.#context.report({ newestChangeMs: time.t * 1000 });
  }

  #created(name: string, uuid: string): void {
    this.#verifyUuid(name, uuid);
    this.#setKnown(name, { uuid });
    this.#listed.delete(name);
    this.#unverified.delete(name);
  }

  async #removed(namespace: MongoNamespace, time: OplogTime, cause: string): Promise<void> {
    const name = formatMongoNamespace(namespace);
    await this.#clear(namespace, time, cause);
    this.#setKnown(name, undefined);
    this.#listed.delete(name);
    this.#unverified.delete(name);
  }

  async *#renamedTo(namespace: MongoNamespace, time: OplogTime, uuid: string | undefined): Batches {
    const name = formatMongoNamespace(namespace);
    if (this.#takesSnapshots) await this.#context.reportSnapshotState?.("running");
    await this.#removed(namespace, time, "was replaced by a renamed collection");
    if (this.#takesSnapshots) {
      using meter = await this.#meterOf([namespace]);
      return yield* this.#snapshot(namespace, uuid, meter);
    }
    this.#setKnown(name, { uuid });
    this.#problems.raise(
      createProblem(
        "records-missed",
        name,
        `A collection was renamed to ${name}. Its existing documents are not written, because snapshots are disabled.`,
      ),
    );
  }

  /** Removes the collection's earlier documents from the copies, or reports that they remain. */
  async #clear(namespace: MongoNamespace, time: OplogTime, cause: string): Promise<void> {
    const [name, topic] = [formatMongoNamespace(namespace), this.#records.topicOf(namespace)];
    if (!this.#known.has(name) && !(await tableTopicsHaveRecords(this.#context, topic))) return;
    if (await this.#canTruncate(namespace)) this.#pending.push(this.#records.truncate(namespace, time));
    else this.#problems.raise(keptDocumentsProblem(name, cause));
  }

  /** A compacted topic refuses records without a key. */
  async #canTruncate(namespace: MongoNamespace): Promise<boolean> {
    const { kafka, config } = this.#context;
    const topic = this.#records.topicOf(namespace);
    if (config.profile === "copy") return !this.#skipped.has("t");
    return (
      !this.#skipped.has("t") && !((await topicHasRecords(kafka, topic)) && (await isTopicCompacted(kafka, topic)))
    );
  }

  async #meterOf(namespaces: readonly MongoNamespace[]): Promise<SnapshotMeter> {
    return new SnapshotMeter(this.#context, await this.#server.estimateDocuments(namespaces));
  }

  async *#snapshot(namespace: MongoNamespace, uuid: string | undefined, meter: SnapshotMeter): Batches {
    const name = formatMongoNamespace(namespace);
    this.#context.report({ behindRecords: null });
    // The truncate record is not repeated for an unfinished snapshot, so it comes first.
    yield* this.#flush();
    const range = this.#unreadRange(name, uuid);
    this.#setKnown(name, { uuid, isUnfinished: true });
    for await (const documents of this.#server.documents(namespace, range)) {
      for (const each of documents) this.#pending.push(this.#records.ofSnapshot(namespace, this.#position.time, each));
      meter.add(name, documents.length);
      if (range !== undefined) this.#advance(uuid, documents.at(-1));
      yield* this.#flush();
    }
    this.#pending.push(
      ...this.#replacedRows.finish(name, () => this.#records.truncate(namespace, this.#position.time)),
    );
    // The list of collections precedes the records of a flush.
    if (this.#pending.length > 0) yield* this.#flush();
    this.#lastKey = undefined;
    meter.finish(name);
    this.#setKnown(name, { uuid });
    yield* this.#flush();
    yield* this.#replacedRows.store();
  }

  /** Unlike a filter, `min` includes the ids of other types. It repeats the last document. */
  #unreadRange(name: string, uuid: string | undefined): object | undefined {
    if (this.#context.config.profile !== "copy") return undefined;
    const last =
      this.#lastKey === undefined
        ? undefined
        : this.#driver.BSON.deserialize(Buffer.from(this.#lastKey, "base64"), exactValues);
    const isResumed = last !== undefined && last.uuid === uuid && this.#known.get(name)?.isUnfinished === true;
    if (!isResumed) this.#lastKey = undefined;
    return { hint: { _id: 1 }, ...(isResumed && { min: { _id: last._id } }) };
  }

  #advance(uuid: string | undefined, document: Buffer | undefined): void {
    const { BSON } = this.#driver;
    const id = document && BSON.deserialize(document, exactValues)._id;
    // A document as an id could lose the order of its fields.
    const isExact = typeof id === "string" || /^(?:ObjectId|Int32|Long|Double|Binary)$/.test(id?._bsontype);
    if (isExact) this.#lastKey = Buffer.from(BSON.serialize({ uuid, _id: id })).toString("base64");
  }

  #setKnown(name: string, known: KnownCollection | undefined): void {
    if (known === undefined) this.#known.delete(name);
    else this.#known.set(name, known);
    this.#isKnownStored = false;
    if (this.#isEmptyReported) this.#problems.setCurrent([]);
    this.#isEmptyReported = false;
  }

  /** A collection has a key, but no columns. */
  #define(): SourceBatch[] {
    const keySchema = { type: "struct", fields: [createSchemaField("id", "string", false)] } as const;
    for (const name of this.#known.keys()) {
      const { db, coll } = namespaceOf(name);
      this.#definitions.define(
        name,
        { topic: this.#records.topicOf({ db, coll }), keySchema },
        { schema: db, table: coll, connector: "mongodb" },
      );
    }
    return this.#definitions.store(this.#known);
  }

  *#flush(): Generator<SourceBatch> {
    if (!this.#isKnownStored)
      for (const problem of sharedTopicProblems(this.#prefix, this.#known.keys(), "collections"))
        this.#problems.raise(problem);
    if (!this.#isKnownStored) yield* [...this.#stored.store(new Map(this.#known)), ...this.#define()];
    this.#isKnownStored = true;
    const records = this.#pending;
    this.#pending = [];
    this.#yieldedMs = this.#context.clock.monotonicMs();
    const offset = {
      ...oplogPositionToSourceOffset(this.#driver, this.#position),
      ...this.#restores.offset,
      ...(this.#lastKey && { samsa_last_key: this.#lastKey }),
    };
    yield { records, partition: this.#partition, offset };
  }

  #capturedNamespace(event: ChangeStreamEvent, field: "ns" | "to"): MongoNamespace | undefined {
    const value = event.get(field);
    const { db: given = "", coll } = isBsonDocument(value) ? this.#driver.BSON.deserialize(value.bytes) : {};
    const db = isAtlas(this.#context.config) ? given.replace(new RegExp(`^${atlasTenantPrefix}`), "") : given;
    return typeof coll === "string" && this.#isCaptured({ db, coll }) ? { db, coll } : undefined;
  }

  #lost(cause: string): ConfigurationRefused {
    const { name } = this.#context;
    return new PositionLost(
      `${cause} Changes may be missing. To read all documents again: samsa connect stop ${name}; samsa connect offsets ${name} --reset; samsa connect resume ${name}`,
    );
  }
}

const unreadableProblem = (name: string): Problem =>
  createProblem(
    "changes-not-logged",
    name,
    `${name} is not read, because views and time series have no change events. Add it to collection.exclude.list.`,
  );

const keptDocumentsProblem = (name: string, event: string): Problem =>
  createProblem(
    "rows-not-deleted",
    name,
    `The collection ${name} ${event}, so copies may keep documents that no longer exist. With skipped.operations=none, a topic that is not compacted gets a truncate record.`,
  );
