/**
 * The commands that read a replica set. They return documents as bytes, which the driver's change streams cannot.
 *
 * Invariant: only data that a majority has stored is read, so a failover takes nothing back.
 */
import { messageOf } from "@samsa/env";
import type { Document } from "mongodb";
import { type MongoConnection, mongoErrorCodeOf } from "../connection.ts";
import { type BsonValue, readBsonFields } from "../documents/bson-to-json.ts";
import {
  compareOplogTimes,
  firstFragmentTokenData,
  type OplogPosition,
  type OplogTime,
  resumeTokenToOplogPosition,
  wholeEventTokenData,
} from "./position.ts";
import {
  atlasTenantPrefix,
  capturedCollectionFilter,
  capturedDatabaseFilter,
  changeStreamDatabaseName,
  formatMongoNamespace,
  isAtlas,
  type MongoNamespace,
  type MongoSourceSettings,
  usesPostImages,
  usesPreImages,
} from "./settings.ts";

export interface ListedCollection extends MongoNamespace {
  /** Undefined for views and time series, which have no change events. */
  readonly uuid: string | undefined;
  readonly storesImages: boolean;
}

export type ChangeStreamEvent = ReadonlyMap<string, BsonValue>;

export interface ChangeStreamBatch {
  readonly events: readonly ChangeStreamEvent[];
  /** After the events. Undefined before the server has searched, and if a large event continues in the next batch. */
  readonly position: OplogPosition | undefined;
  /** The server had no further events. */
  readonly isDrained: boolean;
}

const awaitMs = 1000;
const splitStage = "$changeStreamSplitLargeEvent";
/** A response ends before 16 MiB, so a small one has all events that the server had. */
const drainedBytesMax = 1024 * 1024;
const rawBatches = { fieldsAsRaw: { firstBatch: true, nextBatch: true }, promoteLongs: false, useBigInt64: false };
const documentOperations = ["insert", "update", "replace", "delete"];
/** The server marks the inserts of `cloneCollectionAsCapped` as a migration, and would hide them. */
const allEvents = { showExpandedEvents: true, showMigrationEvents: true };

/** The server has another dialect of regular expressions than the lists, but reads these alike. */
const portablePattern = /^(?:[\w.*+?|()-]|\\[.d]|\[(?:\.|[\w-]+)\])*$/;
const cappedPositionLostCode = 136;

export const isChangeStreamHistoryLost = (error: unknown): boolean =>
  [cappedPositionLostCode, 260, 280, 286].includes(mongoErrorCodeOf(error));

export class MongoReplicaSet {
  readonly #connection: MongoConnection;
  readonly #config: MongoSourceSettings;
  #canSplit = true;
  #canFilter = true;
  /** The server has accepted the pipeline of a change stream. */
  #wasOpened = false;

  constructor(connection: MongoConnection, config: MongoSourceSettings) {
    this.#connection = connection;
    this.#config = config;
  }

  /** The time of the primary's last write. */
  async lastWriteTime(): Promise<OplogTime> {
    const { t, i } = (await this.#connection.client.db("admin").command({ hello: 1 })).lastWrite.opTime.ts;
    return { t, i };
  }

  /** A resume token would not do: the server reports a missing one only at the next event, if ever. */
  async hasEventAt(database: string, time: OplogTime): Promise<boolean> {
    const { Timestamp, BSON } = this.#connection.driver;
    const stream = { startAtOperationTime: new Timestamp(time), ...allEvents };
    const pipeline = [{ $changeStream: stream }, { $project: { _id: 1 } }];
    const command = { aggregate: 1, pipeline, cursor: { batchSize: 0 } };
    for await (const { documents, token } of this.#cursor(database, command, { maxTimeMS: awaitMs, batchSize: 1 })) {
      const [first] = documents;
      if (first !== undefined)
        return compareOplogTimes(resumeTokenToOplogPosition(BSON.deserialize(first)._id).time, time) === 0;
      if (token !== undefined && compareOplogTimes(resumeTokenToOplogPosition(token).time, time) > 0) break;
    }
    return false;
  }

  /** Those that the settings include. */
  async collections(): Promise<ListedCollection[]> {
    const { client } = this.#connection;
    const only = changeStreamDatabaseName(this.#config);
    const databases =
      only === undefined ? (await client.db().admin().listDatabases({ nameOnly: true })).databases : [{ name: only }];
    const listed: ListedCollection[] = [];
    for (const db of databases.map(({ name }) => name).filter(capturedDatabaseFilter(this.#config))) {
      for await (const { name, type, info, options } of client.db(db).listCollections({}, { nameOnly: false })) {
        const uuid = type === "collection" ? info?.uuid?.toString("hex").replaceAll("-", "") : undefined;
        listed.push({ db, coll: name, uuid, storesImages: options?.changeStreamPreAndPostImages?.enabled === true });
      }
    }
    return listed.filter(capturedCollectionFilter(this.#config));
  }

  /** Returns the documents by the names of the collections. A count that fails is 0, because the snapshot does not need it. */
  async estimateDocuments(namespaces: readonly MongoNamespace[]): Promise<Map<string, number>> {
    const estimates = new Map<string, number>();
    for (const each of namespaces) {
      const count = this.#connection.client.db(each.db).command({ count: each.coll });
      estimates.set(
        formatMongoNamespace(each),
        await count.then(
          ({ n }) => Number(n),
          () => 0,
        ),
      );
    }
    return estimates;
  }

  /** Each document is at least as new as the call. A snapshot session would expire after five minutes. */
  async *documents({ db, coll }: MongoNamespace, range: Document = {}): AsyncGenerator<readonly Buffer[]> {
    const afterClusterTime = new this.#connection.driver.Timestamp(await this.lastWriteTime());
    const command = { find: coll, ...range, readConcern: { level: "majority", afterClusterTime } };
    for (;;) {
      try {
        for await (const { documents } of this.#cursor(db, command, {})) yield documents;
        return;
      } catch (error) {
        // A capped collection has deleted the documents that were read, so it begins with unread ones.
        if (mongoErrorCodeOf(error) !== cappedPositionLostCode) throw error;
      }
    }
  }

  /** Yields at least every second. It ends when the watched database is dropped. */
  async *changes(position: OplogPosition): AsyncGenerator<ChangeStreamBatch> {
    const { token } = position;
    try {
      yield* this.#changes(position, token !== undefined && wholeEventTokenData(token) !== token._data);
    } catch (error) {
      // Some versions of Atlas refuse the stage. Only events over 16 MiB need it.
      if (this.#canSplit && isAtlas(this.#config) && messageOf(error).includes(splitStage)) {
        this.#canSplit = false;
        return yield* this.changes(position);
      }
      // The shared tiers of Atlas refuse expressions on the name of the database.
      if (this.#canFilter && isAtlas(this.#config) && !this.#wasOpened && mongoErrorCodeOf(error) > 0) {
        this.#canFilter = false;
        return yield* this.changes(position);
      }
      // The event's document has grown, so the server has found a fragment instead of the token.
      if (token === undefined || !messageOf(error).includes(firstFragmentTokenData(token))) throw error;
      yield* this.#changes(position, true);
    }
  }

  /** The server finds a token only if its event is split as before. So the time of a split event is read again. */
  async *#changes({ time, token }: OplogPosition, isSplit: boolean): AsyncGenerator<ChangeStreamBatch> {
    const database = changeStreamDatabaseName(this.#config);
    const { BSON, Timestamp } = this.#connection.driver;
    const lastSplit = token && isSplit ? wholeEventTokenData(token) : undefined;
    const isRepeated = (event: ChangeStreamEvent): boolean =>
      lastSplit !== undefined &&
      wholeEventTokenData(BSON.deserialize(event.get("_id")?.bytes ?? Buffer.of())) <= lastSplit;
    const stream = {
      ...(token && !lastSplit ? { startAfter: token } : { startAtOperationTime: new Timestamp(time) }),
      ...(database === undefined ? { allChangesForCluster: true } : {}),
      fullDocument: usesPostImages(this.#config) ? "whenAvailable" : "updateLookup",
      fullDocumentBeforeChange: usesPreImages(this.#config) ? "whenAvailable" : "off",
      ...allEvents,
    };
    const pipeline = [
      { $changeStream: stream },
      ...this.#filter(time),
      ...(this.#canSplit ? [{ [splitStage]: {} }] : []),
    ];
    const command = { aggregate: 1, pipeline, cursor: { batchSize: 0 } };
    let event = new Map<string, BsonValue>();
    for await (const { documents, token, isFirst } of this.#cursor(database ?? "admin", command, {
      maxTimeMS: awaitMs,
    })) {
      this.#wasOpened = true;
      const events: ChangeStreamEvent[] = [];
      for (const fragment of documents) {
        for (const [name, value] of readBsonFields(fragment)) event.set(name, value);
        const split = event.get("splitEvent");
        const { fragment: number, of } = split ? BSON.deserialize(split.bytes) : {};
        if (number !== of) continue;
        if (!isRepeated(event)) events.push(event);
        event = new Map();
      }
      const bytes = documents.reduce((sum, { length }) => sum + length, 0);
      yield {
        events,
        isDrained: !isFirst && documents.length < this.#config["max.batch.size"] && bytes < drainedBytesMax,
        position: isFirst || token === undefined || event.size > 0 ? undefined : resumeTokenToOplogPosition(token),
      };
    }
  }

  /** Saves the transfer of other collections' documents. The reader applies all lists itself. */
  #filter(start: OplogTime): Document[] {
    const patterns = this.#config["collection.include.list"];
    if (!this.#canFilter || patterns.length === 0 || !patterns.every((pattern) => portablePattern.test(pattern)))
      return [];
    const prefix = isAtlas(this.#config) ? `(?:${atlasTenantPrefix})?` : "";
    const regex = `^${prefix}(?:${patterns.map((pattern) => `(?:${pattern})`).join("|")})$`;
    const matches = { $regexMatch: { input: { $concat: ["$ns.db", ".", "$ns.coll"] }, regex, options: "is" } };
    // The server must find the event of the resume token, even if its collection is no longer included.
    const atStart = { clusterTime: new this.#connection.driver.Timestamp(start) };
    return [{ $match: { $or: [{ operationType: { $nin: documentOperations } }, atStart, { $expr: matches }] } }];
  }

  async *#cursor(
    database: string,
    command: Document,
    more: Document,
  ): AsyncGenerator<{
    readonly documents: readonly Buffer[];
    readonly token: Document | undefined;
    readonly isFirst: boolean;
  }> {
    const { client } = this.#connection;
    const session = client.startSession({ causalConsistency: false });
    const run = async (each: Document): Promise<Document> =>
      (await client.db(database).command(each, { ...rawBatches, session })).cursor;
    let cursor: Document | undefined;
    const collectionOf = ({ ns }: Document): string => ns.slice(database.length + 1);
    try {
      for (cursor = await run(command); ;) {
        yield {
          documents: cursor.firstBatch ?? cursor.nextBatch,
          token: cursor.postBatchResumeToken,
          isFirst: "firstBatch" in cursor,
        };
        if (cursor.id.isZero()) return;
        const batchSize = this.#config["max.batch.size"];
        cursor = await run({ getMore: cursor.id, collection: collectionOf(cursor), batchSize, ...more });
      }
    } finally {
      if (cursor?.id.isZero() === false)
        await run({ killCursors: collectionOf(cursor), cursors: [cursor.id] }).catch(() => {});
      await session.endSession();
    }
  }
}
