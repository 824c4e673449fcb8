/** MongoDB as a source and a sink: all types, the events of collections, other sinks, and what is refused. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { Deadline, SourceBoundaries } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { Redis } from "ioredis";
import { Decimal128, type Document, Double, Long, ObjectId, Timestamp, UUID } from "mongodb";
import { type Daemon, startDaemon } from "../../processes.ts";
import { TableFixture } from "../../tables/table-fixture.ts";
import { freePorts } from "../../targets.ts";
import { eventuallyEquals, statusMatches, statusOf } from "../conditions.ts";
import { PostgresServer } from "../postgres-server.ts";
import { readTopicValues } from "../topic-values.ts";
import { type ConnectWorker, startSamsaWorker } from "../workers.ts";
import { extremeDocuments } from "./extreme-documents.ts";
import { MongodbServer } from "./mongodb-server.ts";

type Config = Readonly<Record<string, string>>;

const debezium = "io.debezium.connector.mongodb.MongoDbConnector";
let mongo: MongodbServer;
let postgres: PostgresServer;
let node: TableFixture;
let worker: ConnectWorker;
let kafka: Kafka;
let sqlUrl: string;

before(async () => {
  const [port = 0] = await freePorts(1);
  sqlUrl = `http://127.0.0.1:${port}`;
  [mongo, postgres] = await Promise.all([MongodbServer.start(), PostgresServer.start()]);
  node = await TableFixture.open({ "samsa.sql.port": String(port) });
  worker = await startSamsaWorker(node.setup);
  kafka = new Kafka({ brokers: node.setup.bootstrap });
});

after(async () => {
  await worker?.daemon.end("SIGKILL");
  await Promise.all([kafka?.close(), mongo?.close(), postgres?.close(), node?.[Symbol.asyncDispose]()]);
});

const add = (name: string, type: string, config: Config): Promise<unknown> =>
  worker.call("PUT", `/connectors/${name}/config`, { "connector.class": type, ...config });

const collection = (database: string, name: string) =>
  mongo.client.db(database).collection<{ _id?: string | number | ObjectId; [field: string]: unknown }>(name);

const remove = (...names: string[]) => Promise.all(names.map((name) => worker.call("DELETE", `/connectors/${name}`)));

async function stop(name: string): Promise<void> {
  await worker.call("PUT", `/connectors/${name}/stop`);
  await statusMatches(worker, name, /^STOPPED/);
}

const resume = (name: string) => worker.call("PUT", `/connectors/${name}/resume`);

async function copyEquals(from: string, to: string, name: string): Promise<void> {
  const expected = await mongo.bytesOf(from, name);
  await eventuallyEquals(async () => {
    const status = await statusOf(worker, to);
    assert.doesNotMatch(status + (await statusOf(worker, from)), /FAILED/);
    return mongo.bytesOf(to, name);
  }, expected);
}

/** Copies the database `name` to `NAME-copy`, with connectors of these names. */
async function copy(name: string, collections: readonly string[], config: Config = {}): Promise<void> {
  const topics = collections.map((each) => `${name}.${name}.${each}`);
  for (const topic of topics)
    await kafka.admin().topics.create([{ name: topic, partitions: 1, configs: { "max.message.bytes": "40000000" } }]);
  await add(name, "mongodb", { url: mongo.url(name), ...config });
  await add(`${name}-copy`, "mongodb-sink", { url: mongo.url(`${name}-copy`), topics: topics.join() });
}

async function eventsOf(topic: string, count: number): Promise<(Document | null)[]> {
  const events: (Document | null)[] = [];
  await using consumer = kafka.consumer({ topics: topic, from: "earliest" });
  for await (const { key, value } of consumer)
    if (events.push(value && { key: String(key), ...JSON.parse(String(value)) }) === count) break;
  return events;
}

for (const [name, config] of Object.entries<Config>({ rows: {}, strings: { "connector.class": debezium } })) {
  test(`the MongoDB source and sink copy all BSON types byte for byte, with documents as ${name}`, async () => {
    const all = collection(name, "all");
    await all.insertMany(extremeDocuments, { forceServerObjectId: true });
    const documents = [{ _id: "empty", time: new Timestamp({ t: 0, i: 0 }) }];
    await mongo.client.db(name).command({ insert: "all", documents, bypassEmptyTsReplacement: true });
    await copy(name, ["all", "later"], config);
    await copyEquals(name, `${name}-copy`, "all");
    await collection(name, "later").insertMany(extremeDocuments, { forceServerObjectId: true });
    await all.updateMany({ isId: true }, { $set: { changed: Long.ONE } });
    await all.updateMany({ list: { $exists: true } }, { $unset: { list: 1 } });
    // The string "1" must survive the tombstone of the number 1.
    await all.deleteMany({ isId: true, _id: { $not: { $type: "string" } } });
    await copyEquals(name, `${name}-copy`, "later");
    await collection(name, "later").deleteMany({ isId: true, _id: { $type: "string" } });
    await copyEquals(name, `${name}-copy`, "all");
    await copyEquals(name, `${name}-copy`, "later");
    assert.deepEqual([await statusOf(worker, name), await statusOf(worker, `${name}-copy`)], ["RUNNING", "RUNNING"]);
    await remove(name, `${name}-copy`);
  });
}

test("under Debezium's class name, the MongoDB source writes Debezium's keys and envelope, with pre- and post-images", async () => {
  const users = collection("app", "users");
  await users.insertOne({ _id: new ObjectId("65ab00000000000000000001"), visits: Long.ONE, old: 1.5 });
  const config = {
    ...{ "mongodb.connection.string": mongo.url(""), "topic.prefix": "dbz", "collection.include.list": "app[.]users" },
    ...{ "capture.mode": "change_streams_update_full_with_pre_image", "capture.mode.full.update.type": "post_image" },
  };
  await assert.rejects(add("dbz", debezium, config), /app.users does not store .* collMod/);
  await mongo.client.db("app").command({ collMod: "users", changeStreamPreAndPostImages: { enabled: true } });
  await add("dbz", debezium, config);
  await eventsOf("dbz.app.users", 1);
  await users.updateOne({}, { $set: { name: "Ada" }, $unset: { old: 1 } });
  await users.deleteOne({});
  const [read, update, deletion, tombstone] = await eventsOf("dbz.app.users", 4);
  const start = '{"_id": {"$oid": "65ab00000000000000000001"},"visits": {"$numberLong": "1"}';
  assert.equal(read?.key, JSON.stringify({ id: '{"$oid": "65ab00000000000000000001"}' }));
  assert.deepEqual([read?.op, read?.after, read?.source.collection], ["r", `${start},"old": 1.5}`, "users"]);
  assert.deepEqual([update?.op, update?.before, update?.after], ["u", read?.after, `${start},"name": "Ada"}`]);
  const description = { removedFields: ["old"], updatedFields: '{"name": "Ada"}', truncatedArrays: null };
  assert.deepEqual(update?.updateDescription, description);
  assert.deepEqual([deletion?.op, deletion?.before, tombstone], ["d", update?.after, null]);
  await remove("dbz");
});

test("the MongoDB source emits a delete and an insert with one key when a document's _id changes its type", async () => {
  const retyped = collection("retyped", "items");
  await retyped.insertOne({ _id: 1 });
  await copy("retyped", ["items"]);
  await copyEquals("retyped", "retyped-copy", "items");
  await mongo.client
    .db("retyped")
    .command({ update: "items", updates: [{ q: { _id: 1 }, u: { _id: new Double(1) } }] });
  await retyped.deleteOne({ _id: 1 });
  await retyped.insertOne({ _id: 2 });
  const events = await eventsOf("retyped.retyped.items", 5);
  const operations = events.map((event) => event && `${event.op} ${JSON.parse(event.key).id}`);
  assert.deepEqual(operations, ["r 1", "d 1", null, "c 1", "d 1"]);
  await copyEquals("retyped", "retyped-copy", "items");
  await remove("retyped", "retyped-copy");
});

test("the MongoDB source deletes the old key of a document whose _id changes its type just before its deletion", async () => {
  const items = collection("gone", "items");
  // The server logs an update of a small document as a replacement.
  const text = "x".repeat(500);
  await items.insertMany([1, { part: 1 }].map((_id) => ({ _id, text }) as Document));
  await add("gone", "mongodb", { url: mongo.url("gone"), "document.format": "string" });
  await eventsOf("gone.gone.items", 2);
  await stop("gone");
  await items.updateOne({ _id: 1 }, [{ $set: { _id: new Double(1) } }]);
  await items.updateOne({ "_id.part": 1 }, [{ $set: { "_id.part": new Double(1) } }]);
  await items.deleteMany();
  await items.insertOne({ _id: "last" });
  await resume("gone");
  await add("gone-copy", "mongodb-sink", { url: mongo.url("gone-copy"), topics: "gone.gone.items" });
  await copyEquals("gone", "gone-copy", "items");
  await remove("gone", "gone-copy");
});

test("the MongoDB source writes the documents that cloneCollectionAsCapped copies, also across a restart", async () => {
  await collection("capped", "items").insertMany([{ _id: 1 }, { _id: 2 }]);
  await copy("capped", ["items", "clone"]);
  await copyEquals("capped", "capped-copy", "items");
  await mongo.client.db("capped").command({ cloneCollectionAsCapped: "items", toCollection: "clone", size: 4096 });
  await copyEquals("capped", "capped-copy", "clone");
  await stop("capped");
  await collection("capped", "clone").insertOne({ _id: 3 });
  await resume("capped");
  await copyEquals("capped", "capped-copy", "clone");
  await remove("capped", "capped-copy");
});

test("the MongoDB source continues when the collection of its last event is removed from the include list", async () => {
  for (const name of ["a", "b"]) await collection("fewer", name).insertOne({ _id: 1 });
  await copy("fewer", ["a", "b"]);
  await copyEquals("fewer", "fewer-copy", "b");
  await collection("fewer", "b").insertOne({ _id: 2 });
  await copyEquals("fewer", "fewer-copy", "b");
  await stop("fewer");
  await add("fewer", "mongodb", { url: mongo.url("fewer"), "collection.include.list": "fewer.a" });
  await collection("fewer", "a").insertOne({ _id: 2 });
  await resume("fewer");
  await copyEquals("fewer", "fewer-copy", "a");
  await remove("fewer", "fewer-copy");
});

for (const [name, pattern] of Object.entries({ lower: String.raw`\p{Ll}+`, dashed: String.raw`[\w-.]+` }))
  test(`the MongoDB source writes the changes of a collection that matches ${pattern}, which the server reads differently`, async () => {
    await collection(name, "Users").insertOne({ _id: 1 });
    await copy(name, ["Users"], { "collection.include.list": `${name}[.]${pattern}` });
    await copyEquals(name, `${name}-copy`, "Users");
    await collection(name, "Users").insertOne({ _id: 2 });
    await copyEquals(name, `${name}-copy`, "Users");
    await remove(name, `${name}-copy`);
  });

test("the MongoDB sink deletes only the document with the exact key in a collection that ignores case", async () => {
  await mongo.client.db("cased").createCollection("cased", { collation: { locale: "en", strength: 2 } });
  const pair = (name: string) => ({ names: [name], part: 1 });
  const stored = ["a", "b", 7, pair("a"), pair("b")].map((_id) => ({ _id }) as Document);
  await collection("cased", "cased").insertMany(stored);
  await using producer = kafka.producer();
  for (const key of ["A", "b", { id: 7 }, pair("A"), pair("b")])
    await producer.send("cased", { key: JSON.stringify(key), value: null });
  await producer.send("cased", { key: "last", value: "{}" });
  await add("cased", "mongodb-sink", { url: mongo.url("cased"), topics: "cased" });
  await eventuallyEquals(() => collection("cased", "cased").distinct("_id"), ["a", "last", pair("a")]);
  await remove("cased");
});

test("the MongoDB sink treats keys with the same values under different field names as different keys", async () => {
  await using producer = kafka.producer();
  await producer.send("pairs", { key: '{"from":1,"to":2}', value: "{}" });
  await producer.send("pairs", { key: '{"to":1,"from":2}', value: null });
  await add("pairs", "mongodb-sink", { url: mongo.url("pairs"), topics: "pairs" });
  await eventuallyEquals(() => collection("pairs", "pairs").find().toArray(), [{ _id: { from: 1, to: 2 } }]);
  await remove("pairs");
});

test("the MongoDB sink refuses half of a surrogate pair in a value, a name or a key", async () => {
  await using producer = kafka.producer();
  for (const [id, value] of [
    ["1", String.raw`{"text":["cut \ud83d"]}`],
    ["2", String.raw`{"inner":{"\ud83d":1}}`],
    [String.raw`"\ud83d"`, "{}"],
    [String.raw`"\ud83e"`, "{}"],
    ["3", String.raw`{"text":"\ud83d\ude00 \ufffd"}`],
  ] as const)
    await producer.send("halves", { key: `{"id":${id}}`, value });
  await add("halves", "mongodb-sink", { url: mongo.url("halves"), topics: "halves" });
  await statusMatches(worker, "halves", /^FAILED .*half of a surrogate pair/s);
  await add("halves", "mongodb-sink", { url: mongo.url("halves"), topics: "halves", "errors.tolerance": "all" });
  await eventuallyEquals(() => collection("halves", "halves").find().toArray(), [{ _id: 3, text: "😀 \ufffd" }]);
  await remove("halves");
});

test("a document that a text, hashed, 2d or positional index refuses is a bad record of the MongoDB sink", async () => {
  const target = collection("indexed", "indexed");
  for (const key of [{ shop: 1, text: "text" }, { tag: "hashed" }, { at: "2d" }, { "list.0": 1 }] as Document[])
    await target.createIndex(key);
  const places = [[500, 1], ["a", "b"], [1], [1, "a"]].map((at) => ({ at }));
  const refused = [
    { language: "zh" },
    { language: 5 },
    { shop: [1, 2] },
    { tag: [1] },
    { list: [{ 0: 1 }] },
    ...places,
  ];
  await using producer = kafka.producer();
  for (const [id, row] of [{}, ...refused, {}].entries())
    await producer.send("indexed", { key: `{"id":${id}}`, value: JSON.stringify({ text: "word", ...row }) });
  await add("indexed", "mongodb-sink", { url: mongo.url("indexed"), topics: "indexed", "errors.tolerance": "all" });
  await eventuallyEquals(() => target.distinct("_id"), [0, refused.length + 1]);
  await remove("indexed");
});

test("a MongoDB change event above 16 MiB arrives whole, and a record above its topic's size limit fails the source", async () => {
  await mongo.client.db("large").createCollection("files", { changeStreamPreAndPostImages: { enabled: true } });
  await collection("large", "files").insertOne({ _id: 1, text: "a".repeat(9_000_000) });
  await copy("large", ["files"], { profile: "default", "capture.mode": "change_streams_update_full_with_pre_image" });
  await copyEquals("large", "large-copy", "files");
  await collection("large", "files").updateOne({ _id: 1 }, { $set: { text: "b".repeat(9_000_000) } });
  await copyEquals("large", "large-copy", "files");
  await collection("large", "other").insertOne({ text: "a".repeat(2_000_000) });
  await statusMatches(worker, "large", /^FAILED .*large.large.other max.message.bytes=/s);
  await remove("large", "large-copy");
});

test("the MongoDB source resumes after a change event above 16 MiB, whether its document is still large or deleted", async () => {
  const files = collection("split", "files");
  await files.insertOne({ _id: 1.5, kept: "a".repeat(500) });
  await copy("split", ["files"]);
  await copyEquals("split", "split-copy", "files");
  const changes = [() => files.insertOne({ _id: 2 }), () => files.deleteOne({ _id: 1.5 })];
  for (const [at, change] of changes.entries()) {
    await files.updateOne({ _id: 1.5 }, { $set: { text: String(at).repeat(9_000_000) } });
    await eventsOf("split.split.files", 2 + 2 * at);
    await stop("split");
    await change();
    await resume("split");
    await copyEquals("split", "split-copy", "files");
  }
  const operations = (await eventsOf("split.split.files", 5)).map((event) => event?.op);
  assert.deepEqual(operations, ["r", "u", "c", "u", "d"]);
  await remove("split", "split-copy");
});

test("the MongoDB source resumes after a change event that exceeds 16 MiB only since its document has grown", async () => {
  const files = collection("grown", "files");
  await files.insertOne({ _id: 1.5, kept: "a".repeat(500) });
  await copy("grown", ["files"]);
  await copyEquals("grown", "grown-copy", "files");
  await files.updateOne({}, { $set: { first: "a".repeat(6_000_000) } });
  await eventsOf("grown.grown.files", 2);
  await stop("grown");
  await files.updateOne({}, { $set: { second: "b".repeat(6_000_000) } });
  await files.insertOne({ _id: 2 });
  await resume("grown");
  await copyEquals("grown", "grown-copy", "files");
  const operations = (await eventsOf("grown.grown.files", 4)).map((event) => event?.op);
  assert.deepEqual(operations, ["r", "u", "u", "c"]);
  await remove("grown", "grown-copy");
});

test("the MongoDB source continues a snapshot after a capped collection has deleted the documents at its cursor", async () => {
  const log = await mongo.client.db("rolled").createCollection("log", { capped: true, size: 1_000_000, max: 1000 });
  const fill = () => log.insertMany(Array.from({ length: 1000 }, () => ({})));
  await fill();
  await copy("rolled", ["log"], { "max.batch.size": "5" });
  await eventsOf("rolled.rolled.log", 1);
  await fill();
  await copyEquals("rolled", "rolled-copy", "log");
  await remove("rolled", "rolled-copy");
});

test("the MongoDB sink mirrors dropped and renamed collections if the source emits truncate records", async () => {
  const database = mongo.client.db("ddl");
  const allEqual = async () => {
    for (const name of ["a", "b", "c"]) await copyEquals("ddl", "ddl-copy", name);
  };
  await collection("ddl", "a").insertMany([{ _id: 1 }, { _id: 2 }]);
  await collection("ddl", "b").insertOne({ _id: 3 });
  await copy("ddl", ["a", "b", "c"], { profile: "default", "skipped.operations": "none" });
  await allEqual();
  await database.renameCollection("a", "b", { dropTarget: true });
  await allEqual();
  await stop("ddl");
  await database
    .collection("b")
    .aggregate([{ $out: "c" }])
    .toArray();
  await database.dropCollection("b");
  await collection("ddl", "b").insertOne({ _id: 4 });
  await resume("ddl");
  await allEqual();
  await database.dropDatabase();
  await collection("ddl", "a").insertOne({ _id: 5 });
  await allEqual();
  assert.equal(await statusOf(worker, "ddl"), "RUNNING");
  await remove("ddl", "ddl-copy");
});

test("the MongoDB source reports a dropped collection and an unread view, and snapshots a newly included collection", async () => {
  for (const name of ["a", "b"]) await collection("lists", name).insertOne({ _id: 1 });
  await mongo.client.db("lists").createCollection("view", { viewOn: "a", pipeline: [] });
  await copy("lists", ["a", "b"], { profile: "default", "collection.include.list": "lists.a,lists.view" });
  await copyEquals("lists", "lists-copy", "a");
  await statusMatches(worker, "lists", /^RUNNING lists.view is not read/);
  await collection("lists", "a").drop();
  await statusMatches(worker, "lists", /^RUNNING .*lists.a was dropped, so copies/s);
  await add("lists", "mongodb", { url: mongo.url("lists"), "collection.include.list": "lists.b" });
  await copyEquals("lists", "lists-copy", "b");
  await statusMatches(worker, "lists", /^RUNNING The collection lists.a was dropped/);
  await remove("lists", "lists-copy");
});

test("MongoDB documents reach PostgreSQL, Redis, a SQL query and an Iceberg table", async (context) => {
  const [port = 0] = await freePorts(1);
  const server: Daemon = startDaemon("redis-server", ["--port", String(port), "--save", "", "--bind", "127.0.0.1"]);
  await server.printed(/Ready to accept connections/);
  const [redis, sql] = [new Redis(port, "127.0.0.1"), postgres.connect("postgres")];
  context.after(async () => {
    redis.disconnect();
    await Promise.all([server.end("SIGKILL"), sql.end()]);
  });
  const [users, topics] = [collection("crm", "users"), "crm.crm.users"];
  await users.insertMany([{ _id: "ada", city: "Oslo", old: 1 }, { _id: "bob" }]);
  await add("crm", "mongodb", { url: mongo.url("crm") });
  await add("text", debezium, { url: mongo.url("crm"), "topic.prefix": "text" });
  await Promise.all([eventsOf(topics, 2), eventsOf("text.crm.users", 2)]);
  await users.updateOne({ _id: "ada" }, { $unset: { old: 1 } });
  await users.deleteOne({ _id: "bob" });
  await eventsOf(topics, 5);
  const document = { _id: "ada", city: "Oslo" };
  await add("pg", "postgresql-sink", { url: postgres.url("postgres"), topics, "table.name.format": "users" });
  await add("pg2", "postgresql-sink", { url: postgres.url("postgres"), topics: "text.crm.users" });
  await add("cache", "redis", { url: `redis://127.0.0.1:${port}`, topics });
  const rowsOf = async (table: string) => [...(await sql.unsafe(`TABLE ${table}`).catch(() => []))];
  await eventuallyEquals(() => rowsOf("users"), [{ id: "ada", document }]);
  await eventuallyEquals(() => rowsOf("crm.users"), [{ id: '"ada"', document }]);
  const cached = [JSON.stringify({ id: "ada", document }), null];
  await eventuallyEquals(() => redis.mget("users:ada", "users:bob"), cached);
  const statements = `CREATE TABLE users WITH (KAFKA_TOPIC = '${topics}');
    CREATE TABLE cities AS SELECT id, EXTRACTJSONFIELD(document, '$.city') AS city FROM users;`;
  const headers = { "content-type": "application/json" };
  const response = await fetch(`${sqlUrl}/ksql`, {
    method: "POST",
    headers,
    body: JSON.stringify({ ksql: statements }),
  });
  assert.ok(response.ok, await response.text());
  await using cities = kafka.consumer({ topics: "CITIES", from: "earliest" });
  for await (const { key, value } of cities) if (String(key) === "ada" && String(value) === '{"CITY":"Oslo"}') break;
  await node.topics("alter", topics, "--table", "--latest");
  await eventuallyEquals(async () => {
    await node.commit(topics).catch(() => {});
    const { rows, unfitRows, columns } = await node.shown(topics);
    return [rows, unfitRows, columns.map(({ name }) => name).filter((name) => !name.startsWith("kafka_"))];
  }, [1, 0, ["id", "document"]]);
  await remove("crm", "text", "pg", "pg2", "cache");
});

test("the MongoDB sink writes PostgreSQL rows as documents with BSON types, and keeps unchanged large values", async () => {
  const sql = postgres.connect("postgres");
  const uuid = "123e4567-e89b-42d3-a456-426614174000";
  await sql.unsafe(`CREATE TABLE orders (id bigint PRIMARY KEY, price numeric(10,2), huge numeric, placed timestamptz,
      day date, code uuid, data bytea, tags int[], extra jsonb, note text);
    ALTER TABLE orders ALTER note SET STORAGE EXTERNAL;
    INSERT INTO orders VALUES (9007199254740993, 12.30, repeat('7', 40)::numeric, '2024-01-02 03:04:05.678901Z', 'infinity',
      '${uuid}', '\\x00ff', '{1,NULL}', '{"$oid": 9007199254740993}', repeat('n', 9000));
    INSERT INTO orders (id) VALUES (2)`);
  await add("shop", "postgresql", { url: postgres.url("postgres"), "table.include.list": "public.orders" });
  await eventsOf("shop.public.orders", 2);
  await add("orders", "mongodb-sink", { url: mongo.url("shop"), topics: "shop.public.orders" });
  await sql.unsafe("UPDATE orders SET price = 1.10; DELETE FROM orders WHERE id = 2");
  await sql.end();
  const id = Long.fromString("9007199254740993");
  const expected = {
    ...{ _id: id, id, price: Decimal128.fromString("1.10"), huge: "7".repeat(40) },
    ...{ placed: new Date("2024-01-02T03:04:05.678Z"), day: "infinity", code: new UUID(uuid), data: Buffer.of(0, 255) },
    ...{ tags: [1, null], extra: { $oid: id }, note: "n".repeat(9000) },
  };
  await collection("shop", "expected").insertOne(expected as Document);
  await eventuallyEquals(() => mongo.bytesOf("shop", "orders"), await mongo.bytesOf("shop", "expected"));
  await statusMatches(worker, "orders", /^RUNNING Times are cut to milliseconds/);
  await remove("shop", "orders");
});

test("the MongoDB sink reports an unchanged large value that the stored document lacks, also before a bad record", async () => {
  const unchanged = { body: "__debezium_unavailable_value" };
  const cases: Record<string, [key: string, row: object][]> = {
    retried: [
      ["a", unchanged],
      ["refused", {}],
    ],
    renamed: [
      ["a", { text: "large" }],
      ["a", unchanged],
    ],
    stored: [["a", unchanged]],
    storedNull: [["a", unchanged]],
    writtenNull: [
      ["a", { body: null }],
      ["a", unchanged],
    ],
    complete: [
      ["a", unchanged],
      ["b", { body: "large" }],
      ["b", unchanged],
    ],
  };
  await mongo.client.db("toast").createCollection("retried", { validator: { _id: { $ne: "refused" } } });
  await collection("toast", "stored").insertOne({ _id: "a", text: "large" });
  await collection("toast", "storedNull").insertOne({ _id: "a", body: null });
  await collection("toast", "complete").insertOne({ _id: "a", body: "large" });
  await using producer = kafka.producer();
  for (const [name, rows] of Object.entries(cases)) {
    for (const [key, row] of [...rows, ["last", {}] as const])
      await producer.send(name, { key, value: JSON.stringify(row) });
    await add(name, "mongodb-sink", { url: mongo.url("toast"), topics: name, "errors.tolerance": "all" });
    await eventuallyEquals(() => collection("toast", name).countDocuments({ _id: "last" }), 1);
    await statusMatches(worker, name, name === "complete" ? /^RUNNING$/ : /lack large values/);
    await remove(name);
  }
});

test("the MongoDB sink updates and deletes rows with a date as the key after time.handling.mode has changed", async () => {
  const sql = postgres.connect("postgres");
  await sql.unsafe(
    "CREATE TABLE days (day date PRIMARY KEY, n int); INSERT INTO days VALUES ('2024-01-01', 1), ('2024-01-02', 2)",
  );
  await add("days", "postgresql", { url: postgres.url("postgres"), "table.include.list": "public.days" });
  await eventsOf("days.public.days", 2);
  const config = { url: mongo.url("days"), topics: "days.public.days" };
  const values = () => collection("days", "days").distinct("n");
  await add("days-copy", "mongodb-sink", config);
  await eventuallyEquals(values, [1, 2]);
  await stop("days-copy");
  await add("days-copy", "mongodb-sink", { ...config, "time.handling.mode": "string" });
  await sql.unsafe("DELETE FROM days WHERE n = 1; UPDATE days SET n = 3");
  await sql.end();
  await resume("days-copy");
  await eventuallyEquals(values, [3]);
  await remove("days", "days-copy");
});

test("the MongoDB sink deletes a row at a tombstone without its deletion, if only envelopes have the key's types", async () => {
  const after = { code: "123e4567-e89b-42d3-a456-426614174000", day: "2024-01-01", price: "1.50" };
  const source = { schema: "public", table: "codes", columns: "uuid|date|numeric(8,2)" };
  const key = JSON.stringify(after);
  const count = () => collection("codes", "codes").countDocuments();
  await using producer = kafka.producer();
  await producer.send("codes", { key, value: JSON.stringify({ before: null, after, source, op: "c" }) });
  await add("codes", "mongodb-sink", { url: mongo.url("codes"), topics: "codes" });
  await eventuallyEquals(count, 1);
  await stop("codes");
  await producer.send("codes", { key, value: null });
  await resume("codes");
  await eventuallyEquals(count, 0);
  await remove("codes");
});

test("the MongoDB sink reports keys that get another BSON type after types.header has changed, but not other keys", async () => {
  const sql = postgres.connect("postgres");
  const tables = {
    blobs: ["bytea", "'a'"],
    counts: ["int", "1"],
    times: ["timestamptz", "'2024-01-01 01:02:03.0004Z'"],
  };
  const names = Object.keys(tables);
  for (const [name, [type, key]] of Object.entries(tables))
    await sql.unsafe(`CREATE TABLE ${name} (id ${type} PRIMARY KEY, n int); INSERT INTO ${name} VALUES (${key}, 1)`);
  const config = { url: postgres.url("postgres"), "table.include.list": `public.(${names.join("|")})` };
  await add("typed", "postgresql", config);
  for (const name of names) {
    await eventsOf(`typed.public.${name}`, 1);
    await add(name, "mongodb-sink", {
      url: mongo.url("typed"),
      topics: `typed.public.${name}`,
      "time.handling.mode": "string",
    });
    await eventuallyEquals(() => collection("typed", name).countDocuments(), 1);
  }
  await Promise.all(["typed", "blobs"].map(stop));
  await add("typed", "postgresql", { ...config, "types.header": "false" });
  await Promise.all(["typed", "blobs"].map(resume));
  await sql.unsafe("ALTER TABLE counts ALTER id TYPE bigint");
  for (const name of names) await sql.unsafe(`UPDATE ${name} SET n = 2`);
  await statusMatches(worker, "blobs", /another BSON type/);
  for (const name of ["counts", "times"]) {
    await eventuallyEquals(() => collection("typed", name).distinct("n"), [2]);
    await sql.unsafe(`DELETE FROM ${name}`);
    await eventuallyEquals(() => collection("typed", name).countDocuments(), 0);
    assert.equal(await statusOf(worker, name), "RUNNING");
  }
  await sql.end();
  await remove("typed", ...names);
});

test("the MongoDB sink reports a key column that changes from text to uuid, unless its collection is emptied between", async () => {
  const after = { id: "123e4567-e89b-42d3-a456-426614174000" };
  const cases: Record<string, string[]> = {
    altered: ["c a text", "u a uuid"],
    truncated: ["c a text", "t a uuid", "r a uuid"],
    routed: ["tombstone", "c a uuid", "c b text", "c c uuid", "d c uuid", "tombstone"],
  };
  await using producer = kafka.producer();
  for (const [name, events] of Object.entries(cases)) {
    await kafka.admin().topics.create([{ name, partitions: 1 }]);
    for (const event of [...events, "c last text"]) {
      const [op, table, columns] = event.split(" ");
      const value = table && JSON.stringify({ after, source: { schema: "public", table, columns }, op });
      await producer.send(name, { key: op === "t" ? null : JSON.stringify(after), value: value ?? null });
    }
    await add(name, "mongodb-sink", { url: mongo.url(name), topics: name });
    await eventuallyEquals(() => collection(name, "last").countDocuments(), 1);
    await statusMatches(worker, name, name === "altered" ? /another BSON type/ : /^RUNNING$/);
    await remove(name);
  }
});

test("after document.format has changed, the MongoDB source reports its other keys, and the sink applies its deletions", async () => {
  const items = collection("reformatted", "items");
  const topics = "reformatted.reformatted.items";
  await kafka.admin().topics.create([{ name: topics, partitions: 1 }]);
  await items.insertOne({});
  await add("reformatted", "mongodb", { url: mongo.url("reformatted") });
  await eventsOf(topics, 1);
  await stop("reformatted");
  await add("reformatted", "mongodb", { url: mongo.url("reformatted"), "document.format": "string" });
  await items.deleteOne({});
  await items.insertOne({ _id: 1 });
  await resume("reformatted");
  await eventsOf(topics, 4);
  await add("reformatted-copy", "mongodb-sink", { url: mongo.url("reformatted-copy"), topics });
  await copyEquals("reformatted", "reformatted-copy", "items");
  await statusMatches(worker, "reformatted", /keys of .* differ from earlier ones/);
  await remove("reformatted", "reformatted-copy");
});

test("the MongoDB sink keeps each record without a key whose field _id is null", async () => {
  await using producer = kafka.producer();
  for (const n of [1, 2]) await producer.send("unkeyed", { value: JSON.stringify({ _id: null, n }) });
  await add("unkeyed", "mongodb-sink", { url: mongo.url("unkeyed"), topics: "unkeyed" });
  await eventuallyEquals(() => collection("unkeyed", "unkeyed").distinct("n"), [1, 2]);
  await remove("unkeyed");
});

test("a MongoDB connector without the required privileges is refused with the statement that grants them", async () => {
  const admin = mongo.client.db("admin");
  await admin.command({ createUser: "app", pwd: "pw-of-users", roles: [] });
  const url = mongo.url("own", "app");
  await assert.rejects(add("own", "mongodb", { url }), /grantRolesToUser\(\\"app\\", \[\{\\"role\\":\\"read\\",/);
  await admin.command({ grantRolesToUser: "app", roles: [{ role: "read", db: "own" }] });
  await assert.rejects(add("own", "mongodb", { url: mongo.url("", "app") }), /readAnyDatabase/);
  await assert.rejects(add("own", "mongodb-sink", { url, topics: "own" }), /may not write to own.*readWrite/);
  await add("own", "mongodb", { url });
  await collection("own", "notes").insertOne({ _id: 1 });
  await eventsOf("own.own.notes", 1);
  await remove("own");
});

test("the MongoDB source fails if restoring the database from a backup has undone a change that it captured", async () => {
  const insert = (name: string, _id: number) => collection(name, "notes").insertOne({ _id });
  const start = async (name: string): Promise<void> => {
    await insert(name, 1);
    await add(name, "mongodb", { url: mongo.url(name) });
    await eventsOf(`${name}.${name}.notes`, 1);
  };
  const change = async (name: string): Promise<void> => {
    await insert(name, 2);
    await eventsOf(`${name}.${name}.notes`, 2);
  };
  await start("intact");
  await change("intact");
  await stop("intact");
  for (const name of ["behind"]) await mongo.client.db(name).createCollection("notes");
  const restore = await mongo.backUp();
  await start("behind");
  await change("behind");
  const positions = async () => JSON.stringify(await worker.call("GET", "/connectors/behind/offsets"));
  const ofEvent = await positions();
  await insert("unwatched", 1);
  await eventuallyEquals(async () => (await positions()) === ofEvent, false);
  await stop("behind");
  await restore();
  await insert("intact", 3);
  await Promise.all(["intact", "behind"].map(resume));
  await eventsOf("intact.intact.notes", 3);
  assert.equal(await statusOf(worker, "intact"), "RUNNING");
  await statusMatches(worker, "behind", /^FAILED .* last change event\. The server may have been replaced/);
  await remove("intact", "behind");
});

test("the MongoDB source fails on a lost resume token or a recreated server, and refuses a standalone server", async (context) => {
  await collection("lost", "notes").insertOne({ _id: 1 });
  await copy("lost", ["notes"]);
  await copyEquals("lost", "lost-copy", "notes");
  await collection("lost", "notes").insertOne({ _id: 2 });
  await copyEquals("lost", "lost-copy", "notes");
  const other = await MongodbServer.start();
  context.after(() => other.close());
  await other.client.db("lost").collection("notes").insertOne({});
  await add("lost", "mongodb", { url: other.url("lost"), profile: "default" });
  await statusMatches(worker, "lost", /^FAILED The oplog no longer has .* samsa connect offsets lost --reset/s);
  // A position without an event is valid on a new server.
  await stop("lost");
  const offsets = [{ partition: { server_id: "lost" }, offset: { sec: 1, ord: 1 } }];
  await worker.call("PATCH", "/connectors/lost/offsets", { offsets });
  await resume("lost");
  await statusMatches(worker, "lost", /^FAILED lost.notes was removed or replaced without a change event/);
  await stop("lost");
  await worker.call("DELETE", "/connectors/lost/offsets");
  await resume("lost");
  await statusMatches(worker, "lost", /^RUNNING The collection lost.notes is read again/);
  await remove("lost", "lost-copy");
  await other.kill();
  await other.start({ isStandalone: true });
  const url = other
    .url("lost")
    .replace(/root:.*@/, "")
    .replace(/\?.*/, "");
  await assert.rejects(add("lost", "mongodb", { url }), /not a replica set.*rs.initiate/);
});

test("after a reset of the offsets without a snapshot, the MongoDB source says that copies may lack changes", async () => {
  for (const name of ["notes", "old"]) await collection("again", name).insertOne({ _id: 1 });
  await add("again", "mongodb", { url: mongo.url("again") });
  for (const name of ["notes", "old"]) await eventsOf(`again.again.${name}`, 1);
  await stop("again");
  await collection("again", "old").drop();
  await worker.call("DELETE", "/connectors/again/offsets");
  await add("again", "mongodb", { url: mongo.url("again"), "snapshot.mode": "no_data" });
  await resume("again");
  await statusMatches(
    worker,
    "again",
    /^RUNNING The topic of again.notes has earlier records.*collection again.old .* no longer found/s,
  );
  await remove("again");
});

test("after a reset of the offsets, the MongoDB source names a dropped collection beside many that remain", async () => {
  const names = ["a", "b", "c", "d", "old"];
  for (const name of names) await collection("many", name).insertOne({ _id: 1 });
  await add("many", "mongodb", { url: mongo.url("many"), profile: "default" });
  for (const name of names) await eventsOf(`many.many.${name}`, 1);
  for (const [mode, fact] of Object.entries({ initial: "is read again", no_data: "has earlier records" })) {
    await stop("many");
    await collection("many", "old").drop();
    await worker.call("DELETE", "/connectors/many/offsets");
    await add("many", "mongodb", { url: mongo.url("many"), "snapshot.mode": mode });
    await resume("many");
    await statusMatches(worker, "many", new RegExp(`(?:many.[a-d] ${fact}.*){4}many.old has earlier`, "s"));
  }
  await remove("many");
});

test("the MongoDB source fails when its replica set becomes a shard, whose documents can move away", async (context) => {
  const shard = await MongodbServer.start();
  context.after(() => shard.close());
  await shard.client.db("shard").collection("notes").insertOne({});
  await add("shard", "mongodb", { url: shard.url("shard") });
  await eventsOf("shard.shard.notes", 1);
  await shard.kill();
  await shard.start({ isShard: true });
  await statusMatches(worker, "shard", /^FAILED Sharded clusters and their shards are not supported/);
  await remove("shard");
});

test("an exclusion that matches nothing is refused, and a later one removes the field from all records", async () => {
  await mongo.client
    .db("withdrawn")
    .collection("users")
    .insertOne({ name: "Ann", login: { hash: "s3cret" } });
  const config = { url: mongo.url("withdrawn"), profile: "copy" };
  const values = () => readTopicValues(kafka, "withdrawn.withdrawn.users");
  const exclude = (setting: string, entry: string) => add("withdrawn", "mongodb", { ...config, [setting]: entry });
  await assert.rejects(exclude("field.exclude.list", "withdrawn.users.hash"), /users.hash matches nothing/);
  await assert.rejects(exclude("collection.exclude.list", "users"), /users matches nothing/);
  await add("withdrawn", "mongodb", config);
  await eventuallyEquals(async () => /s3cret/.test(await values()), true);
  await exclude("field.exclude.list", "withdrawn.users.login.hash");
  await statusMatches(worker, "withdrawn", /still have login.hash/);
  await eventuallyEquals(async () => /^(?!.*s3cret).*Ann/s.test(await values()), true, 90_000);
  await eventuallyEquals(async () => /hash/.test(await statusOf(worker, "withdrawn")), false);
});

test("a topic is not current before the end of its snapshot, and stays current while changes follow", async (context) => {
  const [topic, { clock }] = ["partly.partly.items", kafka.cluster.world];
  const boundaries = new SourceBoundaries(kafka, { logger: silentLogger, changed() {} });
  context.after(() => boundaries.close());
  const stateOf = async (): Promise<string> => {
    const sampledMs = Math.floor(clock.nowMs());
    await boundaries.latest(new Map([[topic, [0]]]));
    const { completeMs, fault } = boundaries.completenessOf(topic, { ends: [0], sampledMs });
    return completeMs === sampledMs ? "current" : String(fault?.reason);
  };
  const fresh = (timeoutMs: number) => boundaries.fresh([topic], new Deadline(clock, timeoutMs));
  await collection("partly", "items").insertMany([{ _id: 1 }, { _id: 2, text: "x".repeat(9000) }]);
  await add("partly", "mongodb", { url: mongo.url("partly"), "producer.override.max.request.size": "5000" });
  await statusMatches(worker, "partly", /FAILED/);
  assert.match(await stateOf(), /partly has not finished its snapshot/);
  await assert.rejects(fresh(1000), /partly to finish its snapshot/);
  await add("partly", "mongodb", { url: mongo.url("partly") });
  await fresh(60_000);
  assert.match(await readTopicValues(kafka, topic), /xxx/);
  await collection("partly", "items").insertOne({ _id: 3, text: "later" });
  await eventuallyEquals(async () => /later/.test(await readTopicValues(kafka, topic)), true);
  await stop("partly");
  await eventuallyEquals(stateOf, "current");
  await remove("partly");
});
