/** Each built-in connector that copies records passes the test kit, with a real other system. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { builtInConnectors } from "@samsa/connect";
import { checkSink, checkSource, type SinkCheckOptions, type SourceCheckOptions } from "@samsa/connect/public";
import { type ObjectStore, ObjectStoreError } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";
import { freePorts } from "../../targets.ts";
import { BinlogServer } from "../binlog-server.ts";
import { eventuallyEquals } from "../conditions.ts";
import { MongodbServer } from "../mongodb/mongodb-server.ts";
import { PostgresServer } from "../postgres-server.ts";
import { RedisAndSearchSinks } from "../redis-and-search-sinks.ts";

const plugins = builtInConnectors("test");
const folder = mkdtempSync(join(tmpdir(), "samsa-kit-"));
const checked = new Set<string>();
let node: RunningNode;

before(async () => {
  node = await startNode();
});
after(async () => {
  await node.stop();
  rmSync(folder, { recursive: true });
});

/** `name`: the end of the connector's name. */
async function check(name: string, options: Omit<SourceCheckOptions, "cluster"> | Omit<SinkCheckOptions, "cluster">) {
  const plugin = plugins.find((each) => each.name === name || each.name.endsWith(`.${name}`));
  const connector = await plugin?.load();
  checked.add(plugin?.name ?? "");
  const common = { cluster: node.clientOptions, timeoutMs: 60_000 };
  if (connector?.type === "source" && "add" in options) await checkSource(connector, { ...options, ...common });
  else if (connector?.type === "sink" && "read" in options) await checkSink(connector, { ...options, ...common });
  else assert.fail(`${name} is no such connector`);
}

const asTexts = (rows: readonly unknown[]): string[] => rows.map((row) => JSON.stringify(row));

for (const name of ["file-source", "FileStreamSourceConnector"])
  test(`the source ${name} reads each line despite restarts, a large record and a recreated topic`, () => {
    const file = join(folder, `${name}.txt`);
    writeFileSync(file, "");
    return check(name, {
      topic: name,
      config: { file },
      add: (texts) => appendFileSync(file, `${texts.join("\n")}\n`),
    });
  });

for (const name of ["file-sink", "FileStreamSinkConnector"])
  test(`the sink ${name} writes each record despite restarts, a large record and a recreated topic`, () => {
    const file = join(folder, `${name}.jsonl`);
    const read = () => (existsSync(file) ? readFileSync(file, "utf8").split("\n") : []);
    return check(name, { topic: name, config: { file }, read });
  });

test("the webhook source delivers each record despite restarts, a large record and a recreated topic", async () => {
  const [port = 0] = await freePorts(1);
  const post = (body: string): Promise<number> =>
    fetch(`http://127.0.0.1:${port}`, { method: "POST", body, headers: { authorization: "s3cret" } }).then(
      ({ status }) => status,
      () => 0,
    );
  const add = async (texts: readonly string[]) => {
    for (const body of texts) await eventuallyEquals(() => post(body), 200);
  };
  const config = { port: String(port), secret: "s3cret", format: "text" };
  await check("webhook", { topic: "hooks", config, add, isPushed: true });
});

test("the HTTP sink delivers each record despite restarts, a large record and a recreated topic", async (context) => {
  const bodies: string[] = [];
  const service = createServer(async (request, response) => {
    bodies.push(await text(request));
    response.end();
  });
  await once(service.listen(0, "127.0.0.1"), "listening");
  context.after(() => void service.close());
  const url = `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
  await check("http", { topic: "requests", config: { url }, read: () => bodies });
});

test("the S3 sink stores each record despite restarts, a large record and a recreated topic", async () => {
  const objects = new Map<string, string>();
  const store: Pick<ObjectStore, "put" | "get" | "list"> = {
    async put(key, content) {
      const bytes = Buffer.alloc(content.sizeInBytes);
      await content.read(bytes, 0);
      objects.set(key, bytes.toString());
    },
    get: (key) => Promise.reject(new ObjectStoreError("missing", key)),
    async *list(prefix) {
      for (const [key, { length }] of objects) if (key.startsWith(prefix)) yield { key, sizeInBytes: length };
    },
  };
  await check("s3", {
    ...{ topic: "objects", config: { url: "archive", "rotate.schedule.interval.ms": "200" }, isExactlyOnce: true },
    access: { openObjectStore: async () => store as ObjectStore },
    read: () => [...objects.values()].flatMap((lines) => lines.split("\n")),
  });
});

for (const [name, prefix] of [
  ["mirror", ""],
  ["MirrorSourceConnector", "other."],
] as const)
  test(`the connector ${name} mirrors each record despite restarts, a large record and a recreated topic`, async () => {
    await using other = await startNode({ topics: { [name]: 1 } });
    await using kafka = new Kafka(other.clientOptions);
    const producer = kafka.producer();
    const add = async (texts: readonly string[]) => {
      for (const value of texts) await producer.send(name, { value });
    };
    const config = { "source.cluster.bootstrap.servers": other.bootstrapServers, "source.cluster.alias": "other" };
    await check(name, { topic: prefix + name, config: { ...config, topics: name }, add });
  });

test("the PostgreSQL source and sink deliver each row despite restarts, a large record and a recreated topic", async (context) => {
  const server = await PostgresServer.start();
  const sql = server.connect("postgres");
  context.after(() => sql.end().then(() => server.close()));
  await sql`CREATE TABLE notes (id serial PRIMARY KEY, note text)`;
  const url = server.url("postgres");
  await check("postgresql", {
    ...{ topic: "pg.public.notes", config: { url, "topic.prefix": "pg", "table.include.list": "public.notes" } },
    async add(texts) {
      for (const note of texts) await sql`INSERT INTO notes (note) VALUES (${note})`;
    },
  });
  const read = async () => asTexts(await sql`TABLE copied`);
  await check("postgresql-sink", { topic: "copied", config: { url }, read, isExactlyOnce: true });
});

for (const [name, version] of [
  ["mariadb", undefined],
  ["mysql", "8.4"],
] as const)
  test(`the ${name} source delivers each row despite restarts, a large record and a recreated topic`, async (context) => {
    const server = await BinlogServer.start({}, version);
    const connection = await server.connect();
    context.after(() => connection.end().then(() => server.close()));
    await connection.query("CREATE DATABASE shop; CREATE TABLE shop.notes (id serial PRIMARY KEY, note longtext)");
    await check(name, {
      ...{ topic: `${name}.shop.notes`, config: { url: server.url("shop"), "topic.prefix": name } },
      add: (texts) => connection.query("INSERT INTO shop.notes (note) VALUES ?", [texts.map((note) => [note])]),
    });
  });

test("the MongoDB source and sink deliver each document despite restarts, a large record and a recreated topic", async (context) => {
  const server = await MongodbServer.start();
  context.after(() => server.close());
  await check("mongodb", {
    ...{
      topic: "mongo.shop.notes",
      config: { url: server.url("shop"), "topic.prefix": "mongo", "max.batch.size": "2" },
    },
    add: (texts) =>
      server.client
        .db("shop")
        .collection("notes")
        .insertMany(texts.map((note) => ({ note }))),
  });
  const read = async () => asTexts(await server.client.db("copy").collection("documents").find().toArray());
  await check("mongodb-sink", { topic: "documents", config: { url: server.url("copy") }, read, isExactlyOnce: true });
});

test("the Redis and OpenSearch sinks store each record despite restarts, a large record and a recreated topic", async (context) => {
  const sinks = await RedisAndSearchSinks.start();
  context.after(() => sinks.close());
  await check("redis", {
    ...{ topic: "cached", config: { url: sinks.redisUrl }, isExactlyOnce: true },
    read: async () => asTexts(await sinks.documentsInRedis("cached")),
  });
  await check("opensearch", {
    ...{ topic: "indexed", config: { url: sinks.searchUrl }, isExactlyOnce: true },
    read: async () => asTexts(await sinks.documentsInSearch("indexed")),
  });
});

test("the connector test kit is run on every built-in connector that copies records", () => {
  const others = plugins.filter(({ name }) => !checked.has(name)).map(({ name }) => name.split(".").at(-1));
  assert.deepEqual(others, ["MirrorCheckpointConnector", "MirrorHeartbeatConnector"]);
});
