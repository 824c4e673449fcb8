/** Makes Debezium's records of MongoDB's change events and of the documents of a snapshot. */

import { BoundedMap, messageOf } from "@samsa/env";
import type { Schema, SchemaField, SourceRecord } from "../../../connector/index.ts";
import { memoize } from "../../../connector/memoize.ts";
import {
  createEnvelopeSchema,
  createKeySchema,
  createSchemaField,
  createSourceInfoField,
  sanitizeTopicName,
} from "../../debezium/envelope-schema.ts";
import type { MongoDriver } from "../connection.ts";
import {
  asBsonDocument,
  type BsonValue,
  ExtendedJsonWriter,
  isBsonDocument,
  readBsonFields,
} from "../documents/bson-to-json.ts";
import { rowKeyOfDocumentId } from "../documents/document-ids.ts";
import { excludedPathsOf, withoutFields } from "./excluded-fields.ts";
import type { OplogTime } from "./position.ts";
import type { ChangeStreamEvent } from "./replica-set.ts";
import type { MongoNamespace, MongoSourceSettings } from "./settings.ts";

const topicsMax = 10_000;
const idField = createSchemaField("id", "string", false);
const jsonField = (field: string): SchemaField => ({
  ...createSchemaField(field, "string", true),
  name: "io.debezium.data.Json",
  version: 1,
});

export const documentRowFields: readonly SchemaField[] = [idField, jsonField("document")];

const ownSourceFields = [
  createSchemaField("collection", "string", false),
  createSchemaField("ord", "int32", false),
  createSchemaField("lsid", "string", true),
  createSchemaField("txnNumber", "int64", true),
  createSchemaField("wallTime", "int64", true),
];

const updateDescriptionField: SchemaField = {
  ...createSchemaField("updateDescription", "struct", true),
  name: "io.debezium.connector.mongodb.changestream.updatedescription",
  version: 1,
  fields: [
    { ...createSchemaField("removedFields", "array", true), items: { type: "string", optional: false } },
    jsonField("updatedFields"),
    {
      ...createSchemaField("truncatedArrays", "array", true),
      items: {
        type: "struct",
        optional: false,
        version: 1,
        name: "io.debezium.connector.mongodb.changestream.truncatedarray",
        fields: [createSchemaField("field", "string", false), createSchemaField("size", "int32", false)],
      },
    },
  ],
};

/** Sinks, SQL and tables read it like the envelope of any table. */
function rowEnvelope(topic: string): Schema {
  const names = ["schema", "table"].map((name) => createSchemaField(name, "string", false));
  const source = createSourceInfoField("mongo", [...ownSourceFields, ...names], true);
  return createEnvelopeSchema(topic, documentRowFields, source);
}

function stringEnvelope(topic: string): Schema {
  const { fields = [] } = createEnvelopeSchema(topic, [], createSourceInfoField("mongo", ownSourceFields, false));
  const transaction = fields.filter(({ field }) => field === "transaction");
  const own = [jsonField("before"), jsonField("after"), updateDescriptionField];
  const source = fields.filter(({ field }) => field === "source");
  const rest = [createSchemaField("op", "string", true), createSchemaField("ts_ms", "int64", true), ...transaction];
  return { type: "struct", optional: false, name: `${topic}.Envelope`, fields: [...own, ...source, ...rest] };
}

interface Change {
  readonly op: string;
  readonly namespace: MongoNamespace;
  readonly time: OplogTime;
  readonly isSnapshot: boolean;
  /** A document with `_id`; undefined for a truncate record. */
  readonly key?: BsonValue | undefined;
  readonly after?: BsonValue | undefined;
  readonly event?: ChangeStreamEvent;
}

export interface MongoRecordOptions {
  readonly config: MongoSourceSettings;
  readonly prefix: string;
  /** The connector's version. */
  readonly version: string;
  nowMs(): number;
}

export class MongoRecordBuilder {
  readonly #driver: MongoDriver;
  readonly #options: MongoRecordOptions;
  readonly #isRow: boolean;
  readonly #documents: ExtendedJsonWriter;
  readonly #ids: ExtendedJsonWriter;
  readonly #schemas = new BoundedMap<string, { readonly key: Schema | undefined; readonly value: Schema }>(topicsMax);

  constructor(driver: MongoDriver, options: MongoRecordOptions) {
    this.#driver = driver;
    this.#options = options;
    this.#isRow = options.config["document.format"].toLowerCase() === "row";
    this.#documents = new ExtendedJsonWriter(driver, "strict");
    this.#ids = new ExtendedJsonWriter(driver, this.#isRow ? "normalized" : "relaxed");
  }

  topicOf({ db, coll }: MongoNamespace): string {
    return sanitizeTopicName(`${this.#options.prefix}.${db}.${coll}`);
  }

  keySchemaOf(namespace: MongoNamespace): Schema | undefined {
    return createKeySchema(this.topicOf(namespace), [idField], ["id"]);
  }

  ofSnapshot(namespace: MongoNamespace, time: OplogTime, bytes: Buffer): SourceRecord {
    const document = asBsonDocument(bytes);
    return this.#record({ op: "r", namespace, time, isSnapshot: true, key: document, after: document });
  }

  /** An update can give `_id` an equal value of another type, such as 1.0 for 1. That changes Debezium's key. */
  ofEvent(op: string, namespace: MongoNamespace, time: OplogTime, event: ChangeStreamEvent): SourceRecord[] {
    const [key, after] = [event.get("documentKey"), event.get("fullDocument")];
    const change = { op, namespace, time, isSnapshot: false, key, after, event };
    if (op !== "u" || (isBsonDocument(after) && haveSameId(key, after))) return this.#withTombstone(change);
    const without = (...names: string[]): ChangeStreamEvent =>
      new Map([...event].filter(([name]) => !names.includes(name)));
    const deletion = { ...change, op: "d", after: undefined, event: without("updateDescription") };
    // The lookup has found nothing, so a later event deletes the document, but only under its last key.
    if (!isBsonDocument(after)) return updatesId(event) ? this.#withTombstone(deletion) : [];
    return [
      ...this.#withTombstone(deletion),
      this.#record({ ...change, op: "c", key: after, event: without("updateDescription", "fullDocumentBeforeChange") }),
    ];
  }

  #withTombstone(change: Change): SourceRecord[] {
    const record = this.#record(change);
    const hasTombstone = change.op === "d" && this.#options.config["tombstones.on.delete"] && record.key !== undefined;
    return hasTombstone ? [record, { topic: record.topic, key: record.key, value: { value: null } }] : [record];
  }

  /** Tells sinks to delete all earlier documents of the collection. */
  truncate(namespace: MongoNamespace, time: OplogTime): SourceRecord {
    return { ...this.#record({ op: "t", namespace, time, isSnapshot: false }), isOrdered: true };
  }

  #record(change: Change): SourceRecord {
    const topic = this.topicOf(change.namespace);
    const schemas = memoize(this.#schemas, topic, () => ({
      key: this.keySchemaOf(change.namespace),
      value: this.#isRow ? rowEnvelope(topic) : stringEnvelope(topic),
    }));
    let key: SourceRecord["key"];
    try {
      const id = change.key && this.#idOf(change.key);
      key = id === undefined ? undefined : { schema: schemas.key, value: { id } };
      return { topic, key, value: { schema: schemas.value, value: this.#envelope(change, id) } };
    } catch (error) {
      // The bytes would expose excluded fields among the dead letters.
      const hasExcluded = excludedPathsOf(this.#options.config["field.exclude.list"], change.namespace).length > 0;
      const value = { value: hasExcluded ? null : ((change.after ?? change.key)?.bytes ?? null) };
      return { topic, key, value, refused: `The document cannot be written as JSON. ${messageOf(error)}` };
    }
  }

  #idOf(document: BsonValue): string {
    const id = idIn(document);
    if (id === undefined) throw new Error('The document has no field "_id", which the record key needs.');
    return this.#isRow ? rowKeyOfDocumentId(this.#ids.write(id)) : this.#ids.write(id);
  }

  /** `namespace`: that of a document, whose excluded fields are removed. */
  #json(value: BsonValue | undefined, namespace?: MongoNamespace): string | null {
    const paths = namespace ? excludedPathsOf(this.#options.config["field.exclude.list"], namespace) : [];
    return isBsonDocument(value) ? this.#documents.write(withoutFields(value, paths)) : null;
  }

  #envelope(change: Change, id: string | undefined): object {
    const { op, event, namespace } = change;
    const [before, after] = [
      this.#json(event?.get("fullDocumentBeforeChange"), namespace),
      this.#json(change.after, namespace),
    ];
    const nowMs = this.#options.nowMs();
    const source = this.#source(change);
    if (!this.#isRow) {
      const updateDescription = this.#updateDescription(event?.get("updateDescription"), namespace);
      return { before, after, updateDescription, source, op, ts_ms: nowMs, transaction: null };
    }
    return {
      before: before === null && op !== "d" ? null : { id, document: before },
      after: after === null ? null : { id, document: after },
      source: { ...source, schema: namespace.db, table: namespace.coll, columns: "text|jsonb" },
      transaction: null,
      op,
      ...timeFields(nowMs),
    };
  }

  #source({ namespace, time, isSnapshot, event }: Change): object {
    const { version, prefix } = this.#options;
    const longOf = (name: string): number | null => {
      const value = event?.get(name);
      return value === undefined ? null : Number(value.bytes.readBigInt64LE());
    };
    return {
      version,
      connector: "mongodb",
      name: prefix,
      ...timeFields(time.t * 1000),
      snapshot: String(isSnapshot),
      db: namespace.db,
      sequence: null,
      collection: namespace.coll,
      ord: time.i,
      lsid: this.#json(event?.get("lsid")),
      txnNumber: longOf("txnNumber"),
      wallTime: longOf("wallTime"),
    };
  }

  #updateDescription(description: BsonValue | undefined, namespace: MongoNamespace): object | null {
    if (!isBsonDocument(description)) return null;
    const fields = new Map(readBsonFields(description.bytes));
    const listOf = (name: string): unknown[] | null => {
      const value = fields.get(name);
      const items = value === undefined ? [] : Object.values(this.#driver.BSON.deserialize(value.bytes));
      return items.length === 0 ? null : items;
    };
    const truncated = listOf("truncatedArrays") as { readonly field: string; readonly newSize: number }[] | null;
    return {
      removedFields: listOf("removedFields"),
      updatedFields: this.#json(fields.get("updatedFields"), namespace),
      truncatedArrays: truncated?.map(({ field, newSize }) => ({ field, size: newSize })) ?? null,
    };
  }
}

function idIn(document: BsonValue): BsonValue | undefined {
  for (const [name, value] of readBsonFields(document.bytes)) if (name === "_id") return value;
  return undefined;
}

function updatesId(event: ChangeStreamEvent): boolean {
  const fieldsOf = (value: BsonValue | undefined) => new Map(value && readBsonFields(value.bytes));
  const updated = fieldsOf(fieldsOf(event.get("updateDescription")).get("updatedFields"));
  return [...updated.keys()].some((path) => /^_id(?:\.|$)/.test(path));
}

function haveSameId(...documents: readonly (BsonValue | undefined)[]): boolean {
  const [a, b] = documents.map((each) => each && idIn(each));
  return a === undefined || b === undefined || (a.type === b.type && a.bytes.equals(b.bytes));
}

const timeFields = (timeMs: number): object => ({
  ts_ms: timeMs,
  ts_us: timeMs * 1000,
  ts_ns: BigInt(timeMs) * 1_000_000n,
});
