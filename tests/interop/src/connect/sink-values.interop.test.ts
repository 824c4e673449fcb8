/** Each type's extremes go through each converter to each sink. They arrive equal, or are dead letters with a reason. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { source } from "@samsa/connect/connector";
import { openTestWorker, type TestWorker } from "@samsa/connect/testing";
import { createRealWorld, type ObjectStore, ObjectStoreError, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import {
  isNestedType,
  isPlainObject,
  type PlainObject,
  parseExactJson,
  printJson,
  typesHeaderName,
} from "@samsa/values";
import { Binary, type Collection, Decimal128, UUID } from "mongodb";
import type { Sql } from "postgres";
import { startNode } from "samsa";
import { eventuallyEquals } from "./conditions.ts";
import { type Encodings, extremeRecords, extremeRows, isEqual } from "./extreme-rows.ts";
import { MongodbServer } from "./mongodb/mongodb-server.ts";
import { PostgresServer } from "./postgres-server.ts";
import { RedisAndSearchSinks } from "./redis-and-search-sinks.ts";

type Settings = Readonly<Record<string, string>>;

interface Sink {
  settings(topic: string): Settings;
  rows(topic: string): Promise<readonly PlainObject[]>;
}

interface Services {
  readonly opened: TestWorker;
  readonly sinks: Readonly<Record<string, Sink>>;
  readonly copies: RedisAndSearchSinks;
  readonly sql: Sql;
  readonly registryUrl: string;
}

/** The only reasons for which a value may be refused. */
const reasons = [
  /^c_string c_string: .* U\+0000/,
  /^c_(?:date|timestamp\d) c_\w+: .* outside the range of PostgreSQL/,
  /^c_float\d\d .* which cannot be represented in JSON/,
  // Protobuf has no null in a list.
  /^c_list .* is null; the schema has/,
  // OpenSearch has no field without a name, and no list of numbers and texts.
  /^c_map mapper_parsing_exception/,
  /^c_intmap .* cannot be changed from type/,
];

const extremeSource = source({
  config: { topic: "string", encodings: "string", converter: "string" },
  async *read({ config }) {
    yield { records: extremeRecords(config.topic, config.encodings as Encodings, config.converter), offset: {} };
  },
});

const linesOf = (lines: string): PlainObject[] =>
  lines.split("\n").flatMap((line) => (line === "" ? [] : [parseExactJson(line) as PlainObject]));

/** Scalars are read as text, because jsonb has no -0. */
async function rowsInPostgres(sql: Sql, table: string): Promise<PlainObject[]> {
  const existing = (await sql.unsafe(`TABLE ${table} LIMIT 0`)).columns.map(({ name }) => name);
  const types = new Map(extremeRows("").map(({ name, type }) => [name, type]));
  const columns = [...types].filter(([name]) => existing.includes(name));
  const texts = columns.map(([name, type]) => `${isNestedType(type) ? `to_jsonb(${name})` : name}::text AS ${name}`);
  const rows = await sql.unsafe<Record<string, string | null>[]>(`SELECT id, ${texts.join()} FROM ${table}`);
  const plainOf = (stored: string): string =>
    stored
      .replace(/^\\x/, "")
      .replace(/^(\d+)(.*) BC$/, (_, year, rest) => `-${String(year - 1).padStart(4, "0")}${rest}`);
  return rows.map((row) => {
    const values = columns.map(([name, type]) => {
      const stored = row[name] ?? null;
      return [name, stored === null ? null : isNestedType(type) ? parseExactJson(stored) : plainOf(stored)];
    });
    return { ...Object.fromEntries(values), id: row.id };
  });
}

function plainOfBson(value: unknown): unknown {
  if (value instanceof UUID) return value.toString();
  if (value instanceof Decimal128) return parseExactJson(value.toString());
  if (value instanceof Binary) return Buffer.from(value.value());
  if (Array.isArray(value)) return value.map(plainOfBson);
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, plainOfBson(item)]));
}

async function rowsInMongodb(collection: Collection): Promise<PlainObject[]> {
  const documents = await collection.find({}, { useBigInt64: true }).toArray();
  const rows = plainOfBson(documents) as PlainObject[];
  return rows.map((row) => ({ ...row, id: Number(row.id), c_json: printJson(row.c_json) }));
}

async function start(context: TestContext): Promise<Services> {
  const [server, copies, node] = await Promise.all([PostgresServer.start(), RedisAndSearchSinks.start(), startNode()]);
  const mongodb = await MongodbServer.start();
  const sql = server.connect("postgres");
  const folder = mkdtempSync(join(tmpdir(), "samsa-values-"));
  const received = new Map<string, PlainObject[]>();
  const receive = (name: string, rows: PlainObject[]) => received.set(name, [...(received.get(name) ?? []), ...rows]);
  const service = createServer(async (request, response) => {
    receive(request.url ?? "", parseExactJson(await text(request)) as PlainObject[]);
    response.end();
  });
  await once(service.listen(0, "127.0.0.1"), "listening");
  const store: Pick<ObjectStore, "put" | "get" | "list"> = {
    async put(key, content) {
      const bytes = Buffer.alloc(content.sizeInBytes);
      await content.read(bytes, 0);
      if (!key.endsWith(".csv")) receive(key.split("/")[1] ?? "", linesOf(bytes.toString()));
    },
    get: (key) => Promise.reject(new ObjectStoreError("missing", key)),
    async *list() {},
  };
  const registry = new FakeRegistry();
  const registryUrl = `http://127.0.0.1:${await registry.listen(createRealWorld({ logger: silentLogger }))}`;
  const access = { openObjectStore: async () => store as ObjectStore };
  const opened = await openTestWorker(node.bootstrapServers, { connectors: { extremes: extremeSource }, access });
  context.after(async () => {
    await opened[Symbol.asyncDispose]();
    service.close();
    await Promise.all([sql.end({ timeout: 0 }), registry.close(), node.stop(), copies.close(), mongodb.close()]);
    await server.close();
    rmSync(folder, { recursive: true });
  });
  const url = `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
  const sinks: Services["sinks"] = {
    "postgresql-sink": {
      settings: () => ({ url: server.url("postgres") }),
      rows: (topic) => rowsInPostgres(sql, topic),
    },
    redis: { settings: () => ({ url: copies.redisUrl }), rows: (topic) => copies.documentsInRedis(topic) },
    opensearch: { settings: () => ({ url: copies.searchUrl }), rows: (topic) => copies.documentsInSearch(topic) },
    "mongodb-sink": {
      // MongoDB's dates have only milliseconds.
      settings: () => ({ url: mongodb.url("copies"), "time.handling.mode": "string" }),
      rows: (topic) => rowsInMongodb(mongodb.client.db("copies").collection(topic)),
    },
    http: {
      settings: (topic) => ({ url: `${url}/${topic}`, "batch.size": "1000" }),
      rows: async (topic) => received.get(`/${topic}`) ?? [],
    },
    s3: {
      settings: () => ({ url: "archive", "format.output.fields": "value", "rotate.schedule.interval.ms": "100" }),
      rows: async (topic) => received.get(topic) ?? [],
    },
    "file-sink": {
      settings: (topic) => ({ file: join(folder, `${topic}.jsonl`) }),
      async rows(topic) {
        const path = join(folder, `${topic}.jsonl`);
        return existsSync(path) ? linesOf(readFileSync(path, "utf8")) : [];
      },
    },
  };
  return { opened, sinks, copies, sql, registryUrl };
}

/** Runs a connector until it has processed so many records. Returns the reasons of its dead letters by their ids. */
async function run({ worker, kafka }: TestWorker, name: string, config: Settings, count: number) {
  await worker.configure(name, {
    ...config,
    "errors.tolerance": "all",
    "errors.deadletterqueue.topic.name": `dead-${name}`,
    "errors.deadletterqueue.topic.replication.factor": "1",
    "errors.deadletterqueue.context.headers.enable": "true",
  });
  const progress = () => {
    const { records = 0, skipped = 0 } = worker.counts(name)[0] ?? {};
    const { state, trace } = worker.storage.statuses.tasks(name).get(0) ?? {};
    return records + skipped === count || (state !== "RUNNING" && trace);
  };
  await eventuallyEquals(progress, true);
  const letters = new Map<unknown, string>();
  const skipped = worker.counts(name)[0]?.skipped ?? 0;
  if (skipped === 0) return letters;
  const consumer = kafka.consumer({ topics: `dead-${name}`, from: "earliest" });
  for await (const { key, headerList } of consumer) {
    const reason = headerList.find((header) => header.key.endsWith("exception.message"))?.value;
    if (letters.set(JSON.parse(String(key)).id, String(reason)).size === skipped) break;
  }
  await consumer.close();
  return letters;
}

async function checkExtremes({ opened, sinks }: Services, topic: string, encodings: Encodings, converter: Settings) {
  const format = converter["value.converter"] ?? "";
  const expected = extremeRows(format);
  const config = { "connector.class": "extremes", topic, encodings, converter: format, ...converter };
  const unwritten = await run(opened, topic, config, expected.length);
  const count = expected.length - unwritten.size;
  const differences: string[] = [];
  for (const [kind, { settings, rows }] of Object.entries(sinks)) {
    const name = `${topic}-${kind}`;
    const refused = await run(
      opened,
      name,
      { "connector.class": kind, topics: topic, ...converter, ...settings(topic) },
      count,
    );
    await eventuallyEquals(async () => (await rows(topic)).length, count - refused.size);
    const stored = new Map((await rows(topic)).map((row) => [row.id, row]));
    const isPostgres = kind === "postgresql-sink";
    for (const row of expected) {
      const reason = unwritten.get(row.id) ?? refused.get(row.id);
      const found = stored.get(row.id)?.[row.name];
      const forms = { timeDigitsMax: isPostgres ? 6 : 9, isHex: isPostgres || encodings === "text" } as const;
      if (
        reason === undefined ? isEqual(row, found, forms) : reasons.some((each) => each.test(`${row.name} ${reason}`))
      )
        continue;
      differences.push(`${kind}: ${row.name} ${printJson(row.value)} is ${reason ?? printJson(found)}`);
    }
    await opened.worker.delete(name);
  }
  assert.deepEqual(differences, []);
}

async function checkSurrogates({ opened, sinks }: Services): Promise<void> {
  const topics = "halves";
  await opened.kafka.admin().topics.create([{ name: topics, partitions: 1 }]);
  await using producer = opened.kafka.producer();
  for (const [id, row] of [
    [1, { text: "😀 \ufffd" }],
    [2, { text: "cut \ud83d" }],
    [3, { "\ud83d": "a" }],
    ["\ud83d", { text: "a" }],
    [4, "cut \ud83d"],
  ])
    await producer.send(topics, { key: JSON.stringify({ id }), value: JSON.stringify(row) });
  const cases: readonly (readonly [kind: string, Settings, refused: readonly unknown[]])[] = [
    ["redis", {}, ["\ud83d"]],
    ["redis", { "value.type": "hash", "key.format": "hashes:${key}" }, [2, 3, "\ud83d"]],
    ["opensearch", {}, ["\ud83d"]],
    ["file-sink", { format: "csv", columns: "text" }, [2]],
    ["file-sink", { format: "lines", "value.converter": "json", "value.converter.schemas.enable": "false" }, [4]],
    ["s3", { "format.class": "CsvFormat" }, [2, 3]],
  ];
  const refused: unknown[][] = [];
  for (const [at, [kind, settings]] of cases.entries()) {
    const name = `halves-${at}`;
    const config = { "connector.class": kind, topics, ...sinks[kind]?.settings(name), ...settings };
    const letters = [...(await run(opened, name, config, 5))];
    refused.push(letters.flatMap(([id, reason]) => (/half of a surrogate pair/.test(reason) ? [id] : [])).sort());
    await opened.worker.delete(name);
  }
  assert.deepEqual(
    refused,
    cases.map(([, , ids]) => ids),
  );
}

async function checkResults({ opened, sinks, copies, sql }: Services): Promise<void> {
  const { kafka, worker } = opened;
  const long = (value: number): Buffer => Buffer.from(value.toString(16).padStart(16, "0"), "hex");
  const results = {
    totals: { types: { key: "struct<id string>" }, keys: ['"Oslo"', '"Bergen"'].map((key) => Buffer.from(key)) },
    counts: { types: { key: "struct<id int64>", keyFormat: "kafka" }, keys: [long(200), long(7)] },
    hours: {
      types: { key: "struct<id string>", keyFormat: "kafka", window: "time" },
      keys: [0, 3_600_000].map((start) => Buffer.concat([Buffer.from("Oslo"), long(start)])),
    },
  };
  const producer = kafka.producer();
  for (const [topic, { types, keys }] of Object.entries(results)) {
    await kafka.admin().topics.create([{ name: topic, partitions: 1, configs: { "cleanup.policy": "compact" } }]);
    const value = "struct<total decimal(38,2) as number,at timestamptz(3)>";
    const headers = { [typesHeaderName]: JSON.stringify({ topic, ...types, value }) };
    const [kept = null, deleted = null] = keys;
    for (const key of [kept, deleted, kept])
      await producer.send(topic, { key, value: '{"total":12.30,"at":1000}', headers });
    await producer.send(topic, { key: deleted, value: null, headers });
  }
  const topics = Object.keys(results).join();
  const add = (name: string, kind: string, more: Settings = {}) =>
    run(opened, name, { "connector.class": kind, topics, ...sinks[kind]?.settings(""), ...more }, 12);
  await add("released", "redis", { "decode.keys": "false" });
  assert.deepEqual(await copies.keysInRedis("totals"), ['totals:"Oslo"']);
  await worker.delete("released");
  for (const kind of ["postgresql-sink", "redis", "opensearch"]) assert.equal((await add(kind, kind)).size, 0);
  assert.deepEqual(await copies.keysInRedis("totals"), ["totals:Oslo"]);
  assert((await copies.keysInRedis("counts")).includes("counts:200"));
  const at = "1970-01-01T00:00:01.000Z";
  assert.deepEqual(await copies.documentsInSearch("totals", "id.keyword"), [{ id: "Oslo", total: 12.3, at }]);
  const rowsOf = async (table: string) => (await sql.unsafe(`SELECT t::text FROM ${table} t`)).map(({ t }) => t);
  const values = '12.30,"1970-01-01 00:00:01+00")';
  assert.deepEqual(await Promise.all(Object.keys(results).map(rowsOf)), [
    [`(Oslo,${values}`],
    [`(200,${values}`],
    [`(Oslo,"1970-01-01 00:00:00+00",${values}`],
  ]);
}

/** `settings`: those of the source and of the sinks. */
async function checkTable(
  { opened, sinks, copies, sql }: Services,
  table: string,
  settings: readonly [Settings, Settings],
) {
  const large = "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 300) i)";
  const columns = "id bigint PRIMARY KEY, price numeric(10,2), day date, at timestamptz, data bytea, body text";
  await sql.unsafe(`CREATE SCHEMA IF NOT EXISTS shop; CREATE TABLE shop.${table} (${columns});
    INSERT INTO shop.${table} SELECT g, 12.30, '2026-02-28', '2026-02-28 08:06:05.123456Z', '\\xff00', ${large} FROM generate_series(1, 2) g`);
  const own = { ...sinks["postgresql-sink"]?.settings(""), "table.include.list": `shop.${table}` };
  await opened.worker.configure(table, { "connector.class": "postgresql", ...own, ...settings[0] });
  await eventuallyEquals(() => opened.worker.counts(table)[0]?.records, 2);
  await sql.unsafe(`UPDATE shop.${table} SET price = 9 WHERE id = 1; DELETE FROM shop.${table} WHERE id = 2`);
  const kinds = ["postgresql-sink", "redis", "opensearch"];
  for (const kind of kinds) {
    const copy = kind === "postgresql-sink" ? { "table.name.format": "public.${table}" } : {};
    const config = { "connector.class": kind, topics: `${table}.shop.${table}`, ...sinks[kind]?.settings(""), ...copy };
    await opened.worker.configure(`${table}-${kind}`, { ...config, ...settings[1] });
  }
  const rowsOf = async (name: string): Promise<unknown[]> => {
    const types = "pg_typeof(id), pg_typeof(price), pg_typeof(day), pg_typeof(at), pg_typeof(data)";
    return (await sql.unsafe(`SELECT (t, ${types})::text AS row FROM ${name} t`).catch(() => [])).map(({ row }) => row);
  };
  await eventuallyEquals(() => rowsOf(`public.${table}`), await rowsOf(`shop.${table}`));
  const [{ body } = { body: "" }] = await sql.unsafe(`SELECT body FROM shop.${table}`);
  const expected = { id: 1, price: "9.00", day: "2026-02-28", at: "2026-02-28T08:06:05.123456Z", data: "ff00", body };
  await eventuallyEquals(() => copies.documentsInSearch(table), [expected]);
  const inRange = await fetch(
    `${copies.searchUrl}/${table}/_count?q=price:[8.5 TO 10] AND day:[2026-02-01 TO 2026-03-01]`,
  );
  assert.equal(((await inRange.json()) as PlainObject).count, 1);
  // Without the envelope, Redis has the day as the record has it.
  const day = "transforms" in settings[0] ? "2026-02-28Z" : expected.day;
  await eventuallyEquals(() => copies.documentsInRedis(table), [{ ...expected, day }]);
  for (const name of [table, ...kinds.map((kind) => `${table}-${kind}`)]) await opened.worker.delete(name);
}

test("sinks preserve the values and types of records", { timeout: 600_000 }, async (context) => {
  const services = await start(context);
  await context.test("sinks refuse a string with a lone surrogate instead of writing U+FFFD", () =>
    checkSurrogates(services),
  );
  for (const name of ["plain", "json", "avro", "protobuf", "json-schema"]) {
    const registry =
      name === "plain" || name === "json" ? {} : { "value.converter.schema.registry.url": services.registryUrl };
    for (const encodings of ["text", "binary"] as const) {
      await context.test(
        `extreme values as ${encodings} with the converter ${name} arrive unchanged, or are reported as errors`,
        () =>
          checkExtremes(services, `${name.replace("-", "_")}_${encodings}`, encodings, {
            "value.converter": name,
            ...registry,
          }),
      );
    }
  }
  const unwrap = { transforms: "rows", "transforms.rows.type": "unwrap" };
  const avro = Object.fromEntries(
    ["key", "value"].flatMap((part) => [
      [`${part}.converter`, "avro"],
      [`${part}.converter.schema.registry.url`, services.registryUrl],
    ]),
  );
  const tables = {
    whole: [{}, {}],
    unwrapped: [unwrap, {}],
    avro: [avro, avro],
    both: [{ ...unwrap, ...avro }, avro],
  } as const;
  for (const [name, settings] of Object.entries(tables)) {
    await context.test(
      `a database table reaches the sinks with its types, deletions and unchanged large values (${name})`,
      () => checkTable(services, `orders_${name}`, settings),
    );
  }
  await context.test("results of SQL queries reach the sinks with their key columns, types and deletions", () =>
    checkResults(services),
  );
});
