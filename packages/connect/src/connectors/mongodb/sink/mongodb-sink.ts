// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** The connector `mongodb-sink`: a collection for each table, and a document for each row. */

import type { Problem } from "@samsa/health/problems";
import { placeholderPredicate } from "@samsa/values";
import type { Db } from "mongodb";
import type { ConnectorContext, SettingError, SinkConnector, SinkContext } from "../../../connector/index.ts";
import type { SinkTarget } from "../../../connector/rows/comparable.ts";
import { requireOnlyWriter } from "../../../connector/rows/removable-rows.ts";
import type { RowChange } from "../../../connector/rows/row-change.ts";
import { type DefinableSink, TableRefused } from "../../../connector/rows/table-definition.ts";
import type { MarkingSink, TargetMarks } from "../../../connector/rows/target-mark.ts";
import { rowSink } from "../../../rows/row-sink.ts";
import { keptRowsProblem, type RowWriter, type SinkRows } from "../../../rows/row-writer.ts";
import { missingToastValuesProblem, rowSinkSettings } from "../../row-changes/row-settings.ts";
import { canTableNamesCollide, mergeTablesSetting, tableNameCollision } from "../../row-names/collisions.ts";
import { expandTableNameFormat } from "../../row-names/table-names.ts";
import { trustedCertificatesSetting } from "../../trusted-certificates.ts";
import {
  connectToMongo,
  databaseOfMongoUrl,
  grantRoleCommand,
  type MongoConnection,
  mongoErrorCodeOf,
  mongoUnauthorizedCode,
  validateMongoUrl,
} from "../connection.ts";
import { createCollectionMarks } from "./collection-marks.ts";
import { runWriteCommand, writeDocuments } from "./collection-writes.ts";
import { openComparedCollection } from "./compared-collection.ts";
import { IdTypeTracker } from "./id-types.ts";
import { openRemovableCollection } from "./removable-collection.ts";
import { RowToDocumentConverter } from "./row-documents.ts";

const definitions = {
  url: {
    type: "password",
    importance: "high",
    doc: "The server and the database, as mongodb://user:password@host:port/database.",
    check: (url: string) =>
      validateMongoUrl(url) ??
      (databaseOfMongoUrl(url) ? undefined : "The URL must end with a database other than admin."),
  },
  "ssl.truststore.certificates": trustedCertificatesSetting,
  "collection.format": {
    type: "string",
    default: "${table}",
    doc: "The collection of a row, with ${topic}, ${schema} and ${table}.",
  },
  "tables.merge": mergeTablesSetting,
  "time.handling.mode": {
    type: "string",
    default: "date",
    values: ["date", "string"],
    doc: "Whether dates and timestamps of rows become MongoDB's dates, with milliseconds, or ISO text with all digits. It does not apply to _id.",
  },
  ...rowSinkSettings,
  "decode.keys": { ...rowSinkSettings["decode.keys"], default: true },
} as const;

type Context = SinkContext<typeof definitions>;

/** It lists the topics that have written to each collection, the types of its `_id`, and the counts of its batches. */
const topicsCollection = "samsa_connect_topics";

const connect = ({ config, signal }: ConnectorContext<typeof definitions>): Promise<MongoConnection> =>
  connectToMongo(config.url, { ca: config["ssl.truststore.certificates"] }, signal);

const writesDates = (config: Context["config"]): boolean => config["time.handling.mode"].toLowerCase() === "date";

const createDocumentConverter = (
  { driver }: MongoConnection,
  config: Context["config"],
  report: (problem: Problem) => void,
): RowToDocumentConverter =>
  new RowToDocumentConverter(driver, {
    writesDates: writesDates(config),
    isPlaceholder: placeholderPredicate(config["unavailable.value.placeholder"]),
    report,
  });

export const mongodbSink: SinkConnector<typeof definitions> = rowSink(
  { formatSetting: "collection.format", usesKeyTypes: true },
  {
    config: definitions,
    doc: "Keeps rows and documents in MongoDB, a collection for each table.",
    async check(context): Promise<SettingError[]> {
      await using connection = await connect(context);
      const name = databaseOfMongoUrl(context.config.url) ?? "";
      try {
        // It matches nothing, but needs the privilege to write.
        const deletes = [{ q: { _id: { $in: [] } }, limit: 1 }];
        await connection.client.db(name).command({ delete: topicsCollection, deletes });
        return [];
      } catch (error) {
        if (mongoErrorCodeOf(error) !== mongoUnauthorizedCode) throw error;
        const grant = await grantRoleCommand(connection, "readWrite", name);
        return [{ setting: "url", message: `The user may not write to ${name}. ${grant}` }];
      }
    },
    async openTarget(context) {
      const { config } = context;
      const connection = await connect(context);
      const { driver, client } = connection;
      const nameOf: SinkTarget["nameOf"] = (table) => expandTableNameFormat(config["collection.format"], table);
      return {
        nameOf,
        open: (table) =>
          openComparedCollection(
            driver,
            {
              collection: client.db(databaseOfMongoUrl(config.url)).collection(nameOf(table)),
              writesDates: writesDates(config),
            },
            table,
          ),
        async openRemovable(view) {
          const database = client.db(databaseOfMongoUrl(config.url));
          const name = nameOf({ topic: view.topic, source: undefined });
          const writers = database.collection<{ _id: string; topics?: string[] }>(topicsCollection);
          requireOnlyWriter((await writers.findOne({ _id: name }))?.topics ?? [], view);
          const documents = createDocumentConverter(connection, config, () => {});
          return openRemovableCollection(driver, database.collection(name), documents);
        },
        [Symbol.asyncDispose]: async () => await connection[Symbol.asyncDispose](),
      };
    },
    async open(context, rows): Promise<MarkingSink & DefinableSink> {
      const connection = await connect(context);
      const writer = new MongoWriter(connection, context, rows);
      return {
        targetMarks: writer.marks,
        define: ({ topic, source }) =>
          createCollection(
            connection.client.db(databaseOfMongoUrl(context.config.url)),
            expandTableNameFormat(context.config["collection.format"], { topic, source }),
          ),
        write: (records) => rows.write(records, writer),
        close: async () => await connection[Symbol.asyncDispose](),
      };
    },
  },
);

const [namespaceExistsCode, invalidNamespaceCode] = [48, 73];

async function createCollection(database: Db, name: string): Promise<void> {
  try {
    await database.command({ create: name });
  } catch (error) {
    const code = mongoErrorCodeOf(error);
    if (code === invalidNamespaceCode || code === mongoUnauthorizedCode)
      throw new TableRefused(`The collection ${name} cannot be created`, { cause: error });
    if (code !== namespaceExistsCode) throw error;
  }
}

class MongoWriter implements RowWriter {
  readonly #rows: SinkRows;
  readonly marks: TargetMarks;
  readonly #connection: MongoConnection;
  readonly #database: Db;
  readonly #context: Context;
  readonly #documents: RowToDocumentConverter;
  readonly #claimed = new Set<string>();
  readonly #idTypes = new IdTypeTracker(topicsCollection, (problem) => this.#rows.report(problem));

  constructor(connection: MongoConnection, context: Context, rows: SinkRows) {
    const { config } = context;
    this.#rows = rows;
    this.#connection = connection;
    this.#database = connection.client.db(databaseOfMongoUrl(config.url));
    this.marks = createCollectionMarks(this.#database, topicsCollection);
    this.#context = context;
    this.#documents = createDocumentConverter(connection, config, this.#rows.report);
  }

  async writeRows(all: readonly RowChange[]): Promise<void> {
    for (const [collection, changes] of Map.groupBy(all, (change) => this.#collectionOf(change))) {
      for (const topic of new Set(changes.map(({ record }) => record.originalTopic)))
        if (!this.#claimed.has(`${topic} ${collection}`)) await this.#claim(collection, topic);
      await this.#writeRows(collection, changes);
      this.marks.written.add(collection);
    }
  }

  async #writeRows(collection: string, changes: readonly RowChange[]): Promise<void> {
    const onMissingValues = () => this.#rows.report(missingToastValuesProblem(collection));
    const target = { driver: this.#connection.driver, database: this.#database, collection, onMissingValues };
    const writes = changes.map((change) => this.#documents.writeOf(change));
    await this.#idTypes.check(target, writes);
    await writeDocuments(target, writes);
  }

  /** Returns all topics of the collection. */
  async #claim(collection: string, topic: string): Promise<readonly string[]> {
    const { "collection.format": format, "tables.merge": isMerged } = this.#context.config;
    const mayShare = !canTableNamesCollide(format, isMerged);
    const { value } = await runWriteCommand(this.#database, {
      findAndModify: topicsCollection,
      query: { _id: collection },
      update: mayShare ? { $addToSet: { topics: topic } } : { $setOnInsert: { topics: [topic] } },
      upsert: true,
      new: true,
    });
    const [owner] = value.topics;
    if (!mayShare && owner !== topic)
      throw tableNameCollision(`the collection ${collection}`, [owner, topic], "collection.format");
    this.#claimed.add(`${topic} ${collection}`);
    return value.topics;
  }

  async truncate(change: RowChange): Promise<string | undefined> {
    const collection = this.#collectionOf(change);
    const own = change.record.originalTopic;
    const other = (await this.#claim(collection, own)).find((topic) => topic !== own);
    if (other !== undefined) return `the topic ${other} writes to it, too`;
    const response = await runWriteCommand(this.#database, { delete: collection, deletes: [{ q: {}, limit: 0 }] });
    for (const { errmsg } of response.writeErrors ?? []) throw new Error(errmsg);
    this.marks.written.add(collection);
    return undefined;
  }

  keptRowsProblem(change: RowChange, reason: string): Problem {
    const collection = this.#collectionOf(change);
    const outcome = `the collection ${collection} keeps its earlier documents, because ${reason}. Delete those whose rows no longer exist.`;
    return keptRowsProblem(collection, change.topic, outcome);
  }

  #collectionOf(change: RowChange): string {
    return expandTableNameFormat(this.#context.config["collection.format"], change);
  }
}
