// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** `samsa connect rewrite`: the targets of views have changes that the cluster lacks, as after a restore. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Redis } from "ioredis";
import { run } from "../processes.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { eventuallyEquals } from "./conditions.ts";
import { eventually } from "./copied-database.ts";
import { request, startCopyingNode } from "./migrations/copying-node.ts";
import { MongodbServer } from "./mongodb/mongodb-server.ts";
import { PostgresServer } from "./postgres-server.ts";
import { RedisAndSearchSinks } from "./redis-and-search-sinks.ts";

const [postgres, mongo, sinks] = await Promise.all([
  PostgresServer.start(),
  MongodbServer.start(),
  RedisAndSearchSinks.start(),
]);
const [sqlPort] = await freePorts(1);
const { node, samsa, copy, connector, inPostgres } = await startCopyingNode(postgres, {
  "authorizer.class.name": "",
  "samsa.servers": "connect,sql",
  "samsa.sql.port": String(sqlPort),
});
const redis = new Redis(sinks.redisUrl);
const documents = mongo.client.db("copy");
after(async () => {
  redis.disconnect();
  await node[Symbol.asyncDispose]();
  for (const server of [postgres, mongo, sinks]) await server.close();
});

const post = (path: string, body: object) => request("POST", `http://127.0.0.1:${sqlPort}/${path}`, body);
const wait = (name: string) => post("samsa/wait", { name, timeoutMs: 60_000 });
const inSearch = (method: string, path: string, body?: object) => request(method, `${sinks.searchUrl}/${path}`, body);

async function rewrite(name: string): Promise<string> {
  const command = samsaCommand(["connect", "rewrite", name, "--bootstrap-server", node.setup.bootstrap]);
  const { exitCode, stdout, stderr } = await run(...command, { exitCodes: [0, 1], timeoutMs: 120_000 });
  return `${exitCode} ${stdout}${stderr}`;
}

/** Each kind of key: a text, several columns with NULL and colons, `_key`, and no row at all. */
const views: Readonly<Record<string, string>> = {
  totals: "SELECT city, count(*)::int AS n FROM orders GROUP BY city",
  pairs: "SELECT city, note, day, price, count(*)::int AS n FROM orders GROUP BY city, note, day, price",
  unkeyed: "SELECT city, 1 AS n FROM orders",
  nothing: "SELECT id, city, 1 AS n FROM orders WHERE id > 100",
};

interface Target {
  readonly config: Readonly<Record<string, string>>;
  read(view: string): Promise<readonly unknown[]>;
  /** Adds the row `lost` to `totals` and `nothing`, and changes Oslo and deletes Rome in `totals`. */
  damage(): Promise<unknown>;
}

const targets: Readonly<Record<string, Target>> = {
  postgresql: {
    config: { "connector.class": "postgresql-sink", url: postgres.url("copy") },
    read: (view) => inPostgres("copy", `SELECT t::text FROM ${view} t`).catch(() => []),
    damage: () =>
      inPostgres(
        "copy",
        `INSERT INTO totals (city, n) VALUES ('lost', 1); UPDATE totals SET n = 9 WHERE city = 'Oslo';
         DELETE FROM totals WHERE city = 'Rome';
         CREATE TABLE nothing (id int PRIMARY KEY, city text, n int); INSERT INTO nothing VALUES (101, 'lost', 1)`,
      ),
  },
  redis: {
    config: { "connector.class": "redis", url: sinks.redisUrl },
    read: async (view) => Promise.all((await redis.keys(`${view}:*`)).map((key) => redis.get(key))),
    async damage() {
      await redis.mset("totals:lost", '{"city":"lost","n":1}', "totals:Oslo", '{"city":"Oslo","n":9}');
      await redis.set("nothing:101", '{"id":101,"city":"lost","n":1}');
      await redis.del("totals:Rome");
    },
  },
  opensearch: {
    config: { "connector.class": "opensearch", url: sinks.searchUrl },
    async read(view) {
      await inSearch("POST", "_refresh");
      const { hits } = JSON.parse(await inSearch("GET", `${view}/_search?ignore_unavailable=true`)).hits;
      return hits.map(({ _source }: { readonly _source: unknown }) => _source);
    },
    async damage() {
      await inSearch("PUT", "totals/_doc/lost", { city: "lost", n: 1 });
      await inSearch("PUT", "nothing/_doc/101", { id: 101, city: "lost", n: 1 });
      await inSearch("PUT", "totals/_doc/Oslo", { city: "Oslo", n: 9 });
      await inSearch("DELETE", "totals/_doc/Rome");
    },
  },
  mongodb: {
    config: { "connector.class": "mongodb-sink", url: mongo.url("copy") },
    read: (view) => documents.collection(view).find().toArray(),
    async damage() {
      const totals = documents.collection<{ _id: string; city: string; n: number }>("totals");
      await totals.insertOne({ _id: "lost", city: "lost", n: 1 });
      await documents.collection("nothing").insertOne({ id: 101, city: "lost", n: 1 });
      await totals.updateOne({ city: "Oslo" }, { $set: { n: 9 } });
      await totals.deleteOne({ city: "Rome" });
    },
  },
};

async function contentOf(target: Target): Promise<string[]> {
  const rows: string[] = [];
  for (const view of Object.keys(views))
    for (const row of await target.read(view)) rows.push(`${view} ${JSON.stringify(row)}`);
  return rows.sort();
}

test("the views are created", async () => {
  for (const name of ["shop", "copy", "other"]) await inPostgres("postgres", `CREATE DATABASE ${name}`);
  await inPostgres(
    "shop",
    `CREATE TABLE orders (id int PRIMARY KEY, city text, note text, day date DEFAULT '2027-01-10', price numeric(8, 2) DEFAULT 1.5);
     INSERT INTO orders VALUES (1, 'Oslo', 'a'), (2, 'Oslo', NULL), (3, 'Rome', 'b'), (4, 'gone', 'c')`,
  );
  await copy("shop", postgres.url("shop"), [postgres.url("other")]);
  await eventually(() => post("ksql", { ksql: "CREATE TABLE orders WITH (KAFKA_TOPIC = 'shop.public.orders');" }));
  for (const [name, query] of Object.entries(views))
    await post("ksql", { ksql: `CREATE MATERIALIZED VIEW ${name} AS ${query};` });
  for (const name of Object.keys(views)) await wait(name);
  await inPostgres("shop", "DELETE FROM orders WHERE id = 4");
  assert.match(await rewrite("shop"), /^1 shop is not a sink/);
  assert.match(await rewrite("shop-postgresql"), /^1 .*reads no materialized view/);
});

for (const [kind, target] of Object.entries(targets))
  test(`${kind} loses the rows that its views lack, and only those, and gets all others again`, async () => {
    // A value in Redis lacks `_key`.
    const topics = Object.keys(views).filter((view) => kind !== "redis" || view !== "unkeyed");
    await connector("PUT", `${kind}/config`, { ...target.config, topics: topics.join() });
    await wait(kind);
    const right = await contentOf(target);
    assert.equal(right.length, kind === "redis" ? 5 : 8, right.join("\n"));
    await target.damage();
    assert.match(
      await rewrite(kind),
      /^0 .*nothing again. Removed 1 row .*\n.*pairs again.\n.*totals again. Removed 1 row .*\n(?:.*unkeyed again.\n)?$/,
    );
    await wait(kind);
    assert.deepEqual(await contentOf(target), right);
    assert.match(await rewrite(kind), /^0 (?!.*Removed)/s);
    await wait(kind);
    assert.deepEqual(await contentOf(target), right);
  });

test("the removed rows are saved, and the keys of other programs stay", async () => {
  const { stdout } = await samsa("consume", "connect-removed-rows", "--from-beginning", "--max-messages", "8");
  assert.equal(String(stdout).match(/"city":"lost"/g)?.length, 8);
  await redis.mset("totals:count", "2", "totals:Oslo:profile", '{"mine":true}');
  assert.match(await rewrite("redis"), /^0 (?!.*Removed)/s);
  assert.equal(await redis.exists("totals:count", "totals:Oslo:profile"), 2);
  await connector("PUT", "unclear/config", { ...targets.redis?.config, topics: "unkeyed" });
  await wait("unclear");
  assert.match(await rewrite("unclear"), /^1 .*cannot be told from those of other programs/);
});

test("a routed topic is rewritten, and nothing is removed where the rows of the view are not known", async () => {
  const add = async (name: string, settings: object): Promise<void> => {
    await connector("PUT", `${name}/config`, { ...targets.postgresql?.config, topics: "totals", ...settings });
    await wait(name);
    await inPostgres("copy", `INSERT INTO ${name} (city, n) VALUES ('lost', 1)`);
  };
  const lostIn = (table: string) => inPostgres("copy", `SELECT n FROM ${table} WHERE city = 'lost'`);
  const router = { "transforms.r.regex": ".*", "transforms.r.replacement": "routed" };
  await add("routed", { transforms: "r", "transforms.r.type": "RegexRouter", ...router });
  assert.match(await rewrite("routed"), /^0 .*Removed 1 row/);
  assert.deepEqual(await lostIn("routed"), []);

  const filter = { transforms: "f", "transforms.f.type": "Filter", "transforms.f.predicate": "p" };
  await add("archive", {
    "table.name.format": "archive",
    ...filter,
    predicates: "p",
    "predicates.p.type": "RecordIsTombstone",
  });
  assert.match(await rewrite("archive"), /^1 .*because it leaves out some records/);
  await inPostgres("copy", "CREATE TABLE history (city text, n int)");
  await add("history", { "table.name.format": "history" });
  assert.match(await rewrite("history"), /^1 .*has no primary key/);
  await post("ksql", { ksql: `CREATE MATERIALIZED VIEW twin AS ${views.totals};` });
  await add("shared", { "table.name.format": "shared", topics: "totals,twin" });
  assert.match(await rewrite("shared"), /^1 .*has written to the same target/);
  for (const table of ["archive", "history", "shared"]) await eventuallyEquals(() => lostIn(table), ["1"]);
});

test("a rewrite is refused if a deletion would lose the target's own columns or the rows that refer to it", async () => {
  const inCopy = (statements: string) => inPostgres("copy", statements);
  const add = async (name: string, settings: object = {}): Promise<void> => {
    await inCopy(`CREATE TABLE ${name} (city text PRIMARY KEY, n int, note text)`);
    const config = { ...targets.postgresql?.config, topics: "totals", "table.name.format": name, ...settings };
    await connector("PUT", `${name}/config`, config);
    await wait(name);
  };
  await add("noted");
  await add("parents");
  await add("replicas", { "session.replication.role": "replica" });
  const addChildren = (name: string) =>
    inCopy(
      `INSERT INTO ${name} VALUES ('mine'); CREATE TABLE of_${name} (city text REFERENCES ${name} ON DELETE CASCADE);
       INSERT INTO of_${name} SELECT city FROM ${name}`,
    );
  await inCopy("UPDATE noted SET note = 'mine'");
  await addChildren("parents");
  await addChildren("replicas");
  assert.match(await rewrite("parents"), /^1 .*would delete rows of public.parents, to which of_parents refers/);
  assert.match(await rewrite("replicas"), /^0 .*Removed 1 row/);
  assert.deepEqual(await inCopy("SELECT count(*) FROM of_parents UNION ALL SELECT count(*) FROM of_replicas"), [
    "3",
    "3",
  ]);
  // Nothing is deleted that has a note or a child.
  await inCopy("DELETE FROM parents WHERE city = 'mine'");
  for (const name of ["noted", "parents"]) assert.match(await rewrite(name), /^0 /);

  // The topic has a deletion of this row, which now returns.
  await inPostgres("shop", "INSERT INTO orders VALUES (4, 'gone', 'c')");
  for (const name of ["noted", "parents"]) await wait(name);
  await inCopy("UPDATE noted SET note = 'mine'; INSERT INTO of_parents VALUES ('gone')");
  assert.match(await rewrite("noted"), /^1 .*lose values of the column note of public.noted/);
  assert.match(await rewrite("parents"), /^1 .*to which of_parents refers/);
  for (const name of ["noted", "parents"]) await wait(name);
  assert.deepEqual(await inCopy("SELECT count(note) FROM noted UNION ALL SELECT count(*) FROM of_parents"), ["3", "3"]);
  await inCopy("UPDATE noted SET note = NULL WHERE city = 'gone'");
  assert.match(await rewrite("noted"), /^0 /);
  await wait("noted");
  assert.deepEqual(await inCopy("SELECT count(note) FROM noted"), ["2"]);
});
