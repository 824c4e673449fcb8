/** The connectors `redis` and `opensearch` with real servers: types, names, shared tables and truncate records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { eventuallyEquals, statusMatches, statusOf } from "./conditions.ts";
import { RedisAndSearchSinks } from "./redis-and-search-sinks.ts";
import { type ConnectWorker, openConnectFixture } from "./workers.ts";

type Fields = Readonly<Record<string, unknown>>;

interface Change {
  readonly op?: string;
  readonly partition?: number;
  readonly key?: Fields;
  readonly after?: Fields;
  /** The SQL types, joined by `|`. */
  readonly columns?: string;
}

let copies: RedisAndSearchSinks;
let worker: ConnectWorker;
let kafka: Kafka;

async function send(topic: string, changes: readonly Change[]): Promise<void> {
  await kafka.admin().topics.tryCreate([{ name: topic, partitions: 1 }]);
  const producer = kafka.producer();
  for (const { op = "c", key, after = null, columns, partition = 0 } of changes) {
    const value = JSON.stringify({ op, before: null, after, source: { columns } });
    await producer.send(topic, { key: key === undefined ? null : JSON.stringify(key), value, partition });
  }
  await producer.close();
}

const row = (id: number, changes = 0): Change => ({ key: { id }, after: { id, changes } });

function add(name: string, kind: "redis" | "opensearch", topics: string, settings: Fields = {}): Promise<unknown> {
  const url = kind === "redis" ? copies.redisUrl : copies.searchUrl;
  return worker.call("PUT", `/connectors/${name}/config`, { "connector.class": kind, url, topics, ...settings });
}

async function search<Body>(method: string, path: string, body?: object): Promise<Body> {
  const headers = { "content-type": "application/json" };
  const sent = body === undefined ? {} : { headers, body: JSON.stringify(body) };
  return (await (await fetch(`${copies.searchUrl}/${path}`, { method, ...sent })).json()) as Body;
}

/** By their ids. */
async function documents(index: string): Promise<Fields> {
  await search("POST", `${index}/_refresh`);
  const { hits } = await search<{ hits?: { hits: { _id: string; _source: Fields }[] } }>("GET", `${index}/_search`);
  return Object.fromEntries((hits?.hits ?? []).map(({ _id, _source }) => [_id, _source]));
}

async function fieldTypes(index: string): Promise<Fields> {
  type Mappings = Record<string, { mappings: { properties: Record<string, { type: string }> } }>;
  const properties = (await search<Mappings>("GET", `${index}/_mapping`))[index]?.mappings.properties ?? {};
  return Object.fromEntries(Object.entries(properties).map(([field, { type }]) => [field, type]));
}

const cases: Readonly<Record<string, () => Promise<void>>> = {
  async "the OpenSearch sink maps new fields to their column types, and accepts long keys and reserved names"() {
    const columns = "text|double precision|numeric(10,2)|text|date|timestamp with time zone";
    const first = {
      id: "a",
      weight: 1,
      price: "1.50",
      title: "2024-01-01",
      day: "2024-01-01Z",
      at: "2024-01-01T10:00:00.123456Z",
    };
    const second = {
      id: "x".repeat(600),
      weight: "Infinity",
      price: "NaN",
      title: "Dune",
      day: "-0043-03-15Z",
      at: "infinity",
    };
    await send(
      "db._typed",
      [first, second].map((after) => ({ key: { id: after.id }, after, columns })),
    );
    await add("typed", "opensearch", "db._typed");
    const titles = async () =>
      Object.values(await documents("table_typed"))
        .map((each) => (each as Fields).title)
        .sort();
    await eventuallyEquals(titles, ["2024-01-01", "Dune"]);
    const types = { id: "text", weight: "double", price: "double", title: "text", day: "date", at: "date" };
    assert.deepEqual(await fieldTypes("table_typed"), types);
    const filter = ["day", "at"].map((field) => ({ range: { [field]: { gte: "2024-01-01" } } }));
    assert.equal((await search<Fields>("POST", "table_typed/_count", { query: { bool: { filter } } })).count, 1);
  },

  async "an OpenSearch index of the first release keeps its ids, versions and types"() {
    const key = { a: "x:y", b: "z" };
    const columns = "text|text|numeric(10,2)|real";
    const change = (price: string): Change => ({ key, after: { ...key, price, weight: 1 }, columns });
    await send("db.kept", [change("1.00"), change("2.00")]);
    const topicId = (await kafka.admin().topics.describe(["db.kept"]))[0]?.id;
    await search("PUT", "kept", { mappings: { _meta: { samsa_topics: { "db.kept": { topicId, number: 1 } } } } });
    await search("PUT", `kept/_doc/x:y:z?version_type=external&version=${2 ** 42 + 1}`, { ...key, price: "1.00" });
    await add("kept", "opensearch", "db.kept");
    await eventuallyEquals(() => documents("kept"), { "x:y:z": change("2.00").after });
    assert.equal((await search<Fields>("GET", "kept/_doc/x:y:z"))._version, 2 ** 42 + 2);
    assert.deepEqual(await fieldTypes("kept"), { a: "text", b: "text", price: "text", weight: "double" });
  },

  async "a row sink replaces rows that it cannot read, and reports that their keys may collide"() {
    await search("PUT", "unread", { mappings: { _source: { enabled: false } } });
    const keys = [null, "x:y"].map((b) => ({ a: "a", b }));
    const update = (changes: number): Promise<void> =>
      send(
        "db.unread",
        keys.map((key) => ({ key, after: { ...key, id: 1, changes } })),
      );
    const count = async (q: string) => (await search<Fields>("GET", `unread/_count?q=${q}`)).count;
    await update(0);
    await add("unread-search", "opensearch", "db.unread");
    await add("unread-redis", "redis", "db.unread", { "value.type": "hash" });
    await eventuallyEquals(() => count("changes:0"), 2);
    await eventuallyEquals(async () => (await copies.keysInRedis("unread")).length, 2);
    await worker.call("DELETE", "/connectors/unread-redis");
    await update(1);
    await add("unread-json", "redis", "db.unread");
    for (const name of ["unread-json", "unread-search"])
      await statusMatches(worker, name, /^RUNNING .* cannot be read/);
    await eventuallyEquals(() => count("changes:1"), 2);
    await eventuallyEquals(() => copies.rowsInRedis("unread"), ["1 1", "1 1"]);
  },

  async "the Redis sink stores rows under their plain names if its user may not read or use transactions"() {
    const key = { a: "x:y", b: "z" };
    const change = (body: string, changes: string): Change => ({ key, after: { ...key, body, changes } });
    for (const [name, rules, problem] of [
      ["writer", ["+@write"], /^RUNNING .* cannot be read/s],
      ["reader", ["+@write", "+@read", "-scan"], /^RUNNING .* may not use WATCH/s],
    ] as const) {
      await send(`db.${name}`, [{ op: "t" }, change("long", "0"), change("__debezium_unavailable_value", "1")]);
      const url = await copies.addRedisUser(name, `~${name}:*`, ...rules);
      await add(name, "redis", `db.${name}`, { url, "value.type": "hash", "hash.replace": "false" });
      await eventuallyEquals(() => copies.hashInRedis(`${name}:x:y:z`), { ...key, body: "long", changes: "1" });
      await statusMatches(worker, name, problem);
      await statusMatches(worker, name, /keeps its earlier rows, because the user may not/);
    }
  },

  async "the OpenSearch sink reports an unchanged large value that the index excludes from _source"() {
    await search("PUT", "excluded", { mappings: { _source: { excludes: ["body"] } } });
    const change = (body: string): Change => ({ key: { id: 1 }, after: { id: 1, body } });
    await send("db.excluded", [change("long")]);
    await add("excluded", "opensearch", "db.excluded");
    await eventuallyEquals(() => documents("excluded"), { 1: { id: 1 } });
    await send("db.excluded", [change("__debezium_unavailable_value")]);
    await statusMatches(worker, "excluded", /^RUNNING .* lack large values/);
  },

  async "a row sink refuses a second topic for a table, and the last write wins if they are merged"() {
    await send("a.users", [row(3), { op: "d", key: { id: 3 } }, row(1)]);
    const kinds = ["redis", "opensearch"] as const;
    for (const kind of kinds) await add(`${kind}-a`, kind, "a.users");
    await eventuallyEquals(() => copies.rowsInRedis("users"), ["1 0"]);
    await eventuallyEquals(() => copies.rowsInSearch("users"), ["1 0"]);
    for (const kind of kinds) assert.equal(await statusOf(worker, `${kind}-a`), "RUNNING");
    await send("b.users", [row(1, 5), row(2)]);
    for (const kind of kinds) await add(kind, kind, "b.users");
    for (const kind of kinds) await statusMatches(worker, kind, /The topics a.users and b.users would write to/);
    assert.deepEqual([await copies.rowsInRedis("users"), await copies.rowsInSearch("users")], [["1 0"], ["1 0"]]);
    for (const kind of kinds) await add(kind, kind, "b.users", { "tables.merge": "true" });
    await eventuallyEquals(() => copies.rowsInRedis("users"), ["1 5", "2 0"]);
    await eventuallyEquals(() => copies.rowsInSearch("users"), ["1 5", "2 0"]);
    await send("a.users", [{ op: "t" }]);
    await statusMatches(worker, "redis-a", /^RUNNING .* the topic b.users may have such keys/);
    assert.deepEqual(await copies.rowsInRedis("users"), ["1 5", "2 0"]);
  },

  async "a row sink still writes a row that moves to a new partition with lower offsets"() {
    await send("db.grown", [row(2), row(1)]);
    await add("grown", "opensearch", "db.grown");
    await eventuallyEquals(async () => Object.keys(await documents("grown")).length, 2);
    await kafka.admin().topics.addPartitions([{ name: "db.grown", partitions: 2 }]);
    await send("db.grown", [
      { ...row(1, 5), partition: 1 },
      { op: "d", key: { id: 2 }, partition: 1 },
    ]);
    await worker.call("POST", "/connectors/grown/restart?includeTasks=true");
    await eventuallyEquals(() => copies.rowsInSearch("grown"), ["1 5"]);
  },

  async "the Redis sink replaces a hash except for its unchanged large values, unless hash.replace is false"() {
    const key = { id: 1 };
    await send("db.hashed", [{ key, after: { id: 1, a: "old", large: "kept" } }]);
    await add("replaced", "redis", "db.hashed", { "value.type": "hash" });
    await add("merged", "redis", "db.hashed", {
      "value.type": "hash",
      "hash.replace": "false",
      "key.format": `merged:\${key}`,
    });
    await eventuallyEquals(() => copies.keysInRedis("hashed"), ["hashed:1"]);
    await send("db.hashed", [{ key, after: { id: 1, b: "new", large: "__debezium_unavailable_value" } }]);
    const expected = { id: "1", b: "new", large: "kept" };
    await eventuallyEquals(() => copies.hashInRedis("hashed:1"), expected);
    await eventuallyEquals(() => copies.hashInRedis("merged:1"), { ...expected, a: "old" });
  },

  async "records without a key stay separate documents if a transform routes their topics to one name"() {
    await send("eu.sales", [{ after: { id: 1, changes: 0 } }]);
    await send("us.sales", [{ after: { id: 2, changes: 0 } }]);
    const route = {
      "transforms.t.type": "RegexRouter",
      "transforms.t.regex": ".*",
      "transforms.t.replacement": "sales",
    };
    await add("sales", "opensearch", "eu.sales,us.sales", { transforms: "t", ...route });
    await eventuallyEquals(() => copies.rowsInSearch("sales"), ["1 0", "2 0"]);
    await send("eu.sales", [{ op: "t" }]);
    await eventuallyEquals(() => copies.rowsInSearch("sales"), ["2 0"]);
  },

  async "records replace documents that another program has written before the sink"() {
    for (const id of [1, 1, 1, 2, 2, 2]) await search("PUT", `loaded/_doc/${id}`, { id, changes: 0 });
    await send("db.loaded", [row(1, 5), { op: "d", key: { id: 2 } }]);
    await add("loaded", "opensearch", "db.loaded");
    await eventuallyEquals(() => copies.rowsInSearch("loaded"), ["1 5"]);
  },

  async "records replace a document whose version another program has raised"() {
    await send("db.touched", [row(1)]);
    await add("touched", "opensearch", "db.touched");
    await eventuallyEquals(() => copies.rowsInSearch("touched"), ["1 0"]);
    for (const changes of [1, 2]) {
      for (let time = 0; time < changes; time++) await search("POST", "touched/_update/1", { doc: { time } });
      await send("db.touched", [row(1, changes)]);
      await eventuallyEquals(() => copies.rowsInSearch("touched"), [`1 ${changes}`]);
    }
  },

  async "a sink with a lag writes the records of documents that another program has updated"() {
    const lagging = [
      ["batched", [row(1, 1), row(2), row(3), row(4)], "500"],
      ["single", [row(1, 1), row(2), row(3), row(4)], "1"],
      ["cleared", [{ op: "t" }], "500"],
      ["refilled", [{ op: "t" }, row(2), row(3)], "1"],
      ["large", [row(1, 7), { key: { id: 1 }, after: { id: 1, changes: "__debezium_unavailable_value" } }], "1"],
    ] as const;
    for (const [name, changes, recordsMax] of lagging) {
      await send(`db.${name}`, [row(1)]);
      await add(name, "opensearch", `db.${name}`, { "consumer.override.max.poll.records": recordsMax });
      await eventuallyEquals(() => copies.rowsInSearch(name), ["1 0"]);
      await worker.call("PUT", `/connectors/${name}/pause`);
      await statusMatches(worker, name, /^PAUSED/);
      for (const time of [1, 2]) await search("POST", `${name}/_update/1`, { doc: { time } });
      await send(`db.${name}`, changes);
      await worker.call("PUT", `/connectors/${name}/resume`);
    }
    await eventuallyEquals(() => copies.rowsInSearch("batched"), ["1 1", "2 0", "3 0", "4 0"]);
    await eventuallyEquals(() => copies.rowsInSearch("single"), ["1 1", "2 0", "3 0", "4 0"]);
    await eventuallyEquals(() => copies.rowsInSearch("refilled"), ["2 0", "3 0"]);
    await eventuallyEquals(() => copies.rowsInSearch("large"), ["1 7"]);
    await eventuallyEquals(() => copies.rowsInSearch("cleared"), []);
  },

  async "repeated records change no document and are not reported"() {
    await send("db.again", [row(1), row(2), { op: "t" }, row(1, 1), row(3), row(1, 2), row(4)]);
    const rows = ["1 2", "3 0", "4 0"];
    for (const name of ["again", "again-2"]) {
      await add(name, "opensearch", "db.again", { "consumer.override.max.poll.records": "1" });
      const offsets = () => kafka.admin().groups.offsets(`connect-${name}`);
      await eventuallyEquals(async () => (await offsets()).map(({ offset }) => offset), [7]);
      await eventuallyEquals(() => copies.rowsInSearch("again"), rows);
      assert.equal(await statusOf(worker, name), "RUNNING");
    }
    assert.equal((await search<Fields>("GET", "again/_doc/1"))._version, 6);
  },

  async "a repeated record does not replace the document of a later one"() {
    await send("db.newer", [row(1), row(2), row(1, 1)]);
    const topicId = (await kafka.admin().topics.describe(["db.newer"]))[0]?.id;
    await search("PUT", "newer", { mappings: { _meta: { samsa_topics: { "db.newer": { topicId, number: 0 } } } } });
    await search("PUT", "newer/_doc/1?version_type=external&version=3", { id: 1, changes: 5 });
    await add("newer", "opensearch", "db.newer", { "consumer.override.max.poll.records": "1" });
    await eventuallyEquals(() => copies.rowsInSearch("newer"), ["1 1", "2 0"]);
    assert.equal((await search<Fields>("GET", "newer/_doc/1"))._seq_no, 2);
  },

  async "repeated records keep documents that are far ahead or have an unchanged large value"() {
    const topic = "db.distant";
    const large = (changes: number, text: string) => ({ key: { id: 3 }, after: { id: 3, changes, text } });
    await send(topic, [row(1), row(2), large(0, "long")]);
    const producer = kafka.producer();
    // The task fails at the first of these records, so no later one can repair a document.
    for (const change of [row(1, 1), row(2, 1), large(1, "__debezium_unavailable_value")]) {
      await Promise.all(Array.from({ length: 25_000 }, () => producer.send(topic, { key: null, value: "{" })));
      await send(topic, [change]);
    }
    await producer.close();
    const topicId = (await kafka.admin().topics.describe([topic]))[0]?.id;
    await search("PUT", "distant", { mappings: { _meta: { samsa_topics: { [topic]: { topicId, number: 0 } } } } });
    for (const [at, { after }] of [row(1, 1), row(2, 1), large(1, "long")].entries())
      await search("PUT", `distant/_doc/${at + 1}?version_type=external&version=${3 + 25_001 * (at + 1)}`, after);
    await add("distant", "opensearch", topic, { "consumer.override.max.poll.records": "3" });
    await statusMatches(worker, "distant", /^FAILED/);
    assert.deepEqual((await kafka.admin().groups.offsets("connect-distant"))[0]?.offset, 3);
    assert.deepEqual(await copies.rowsInSearch("distant"), ["1 1", "2 1", "3 1"]);
  },

  async "repeated records without a key keep the ids that the first release gave them"() {
    for (const name of ["reindexed", "recreated"]) {
      const topic = `db.${name}`;
      await send(topic, [{ after: { id: 1, changes: 0 } }, { after: { id: 2, changes: 0 } }]);
      const put = (offset: number, version: number, id: number) =>
        search("PUT", `${name}/_doc/${topic}-0-${offset}?version_type=external&version=${version}`, { id, changes: 0 });
      if (name === "recreated") {
        const topicId = (await kafka.admin().topics.describe([topic]))[0]?.id;
        await search("PUT", name, { mappings: { _meta: { samsa_topics: { [topic]: { topicId, number: 1 } } } } });
        await put(1, 2, 9);
      }
      await put(0, name === "recreated" ? 2 ** 42 + 1 : 1, 1);
      await add(name, "opensearch", topic);
    }
    await eventuallyEquals(() => copies.rowsInSearch("reindexed"), ["1 0", "2 0"]);
    await eventuallyEquals(() => copies.rowsInSearch("recreated"), ["1 0", "2 0", "9 0"]);
    assert.equal(await statusOf(worker, "reindexed"), "RUNNING");
    await statusMatches(worker, "recreated", /^RUNNING .*end with ~ and a checksum/);
  },

  async "records without a key keep their documents if they are repeated with a transform or after an update"() {
    await send("db.replayed", [{ after: { id: 1 } }, { op: "t" }, { after: { id: 2 } }, { after: { id: 3 } }]);
    await add("replayed", "opensearch", "db.replayed");
    await eventuallyEquals(() => documents("replayed"), { "db.replayed-0-2": { id: 2 }, "db.replayed-0-3": { id: 3 } });
    await search("POST", "replayed/_update/db.replayed-0-2", { doc: { seen: true } });
    const transform = {
      transforms: "t",
      "transforms.t.type": "InsertField$Value",
      "transforms.t.static.field": "a",
      "transforms.t.static.value": "b",
    };
    await add("replayed-2", "opensearch", "db.replayed", transform);
    await eventuallyEquals(async () => (await kafka.admin().groups.offsets("connect-replayed-2"))[0]?.offset, 4);
    assert.deepEqual(await documents("replayed"), {
      "db.replayed-0-2": { id: 2, seen: true },
      "db.replayed-0-3": { id: 3 },
    });
    assert.equal(await statusOf(worker, "replayed-2"), "RUNNING");
  },

  async "records without a key get their plain ids after a recreated topic has begun with a truncate record"() {
    const ids = async () =>
      Object.entries(await documents("renewed"))
        .map(([id, fields]) => `${id} ${(fields as Fields).round}`)
        .sort();
    const offsets = [1, 2, 3, 4, 5, 6, 7, 8, 9];
    for (const round of [1, 2]) {
      await send("db.renewed", [{ op: "t" }, ...offsets.map((id) => ({ after: { id, round } }))]);
      await add(`renewed-${round}`, "opensearch", "db.renewed");
      await eventuallyEquals(
        ids,
        offsets.map((offset) => `db.renewed-0-${offset} ${round}`),
      );
      assert.equal(await statusOf(worker, `renewed-${round}`), "RUNNING");
      await worker.call("DELETE", `/connectors/renewed-${round}`);
      await kafka.admin().topics.delete(["db.renewed"]);
    }
  },

  async "a document without a key that another program has just deleted is written again, and an updated one is kept"() {
    await send("db.purged", [{ after: { id: 1 } }, { after: { id: 2 } }]);
    await add("purged-1", "opensearch", "db.purged");
    await eventuallyEquals(async () => Object.keys(await documents("purged")).length, 2);
    await worker.call("DELETE", "/connectors/purged-1");
    await search("DELETE", "purged/_doc/db.purged-0-0");
    await search("PUT", "purged/_doc/db.purged-0-1", { id: 3 });
    await add("purged-2", "opensearch", "db.purged");
    await eventuallyEquals(() => documents("purged"), { "db.purged-0-0": { id: 1 }, "db.purged-0-1": { id: 3 } });
    assert.equal(await statusOf(worker, "purged-2"), "RUNNING");
  },

  async "documents without a key have offsets as versions if an ingest pipeline can change their ids"() {
    await search("PUT", "_ingest/pipeline/empty", { processors: [] });
    await search("PUT", "piped", { settings: { default_pipeline: "empty" } });
    await send("db.piped", [{ after: { id: 1 } }]);
    await add("piped", "opensearch", "db.piped");
    await eventuallyEquals(async () => (await search<Fields>("GET", "piped/_doc/db.piped-0-0"))._version, 1);
    assert.equal(await statusOf(worker, "piped"), "RUNNING");
    await add("piped-2", "opensearch", "db.piped");
    await statusMatches(worker, "piped-2", /^RUNNING The index piped cannot be read by id/);
  },

  async "the status says that a truncation misses the documents which the filter of an alias hides"() {
    await search("PUT", "sifted-1", { aliases: { sifted: { filter: { term: { changes: 1 } } } } });
    await send("db.sifted", [row(1), row(2, 1), { op: "t" }, row(3)]);
    await add("sifted", "opensearch", "db.sifted");
    await eventuallyEquals(() => copies.rowsInSearch("sifted-1"), ["1 0", "3 0"]);
    await statusMatches(worker, "sifted", /^RUNNING .* alias sifted has a filter/);
  },

  async "an ingest pipeline that leaves documents in their place is not reported, also behind an alias"() {
    await search("PUT", "_ingest/pipeline/empty", { processors: [] });
    await search("PUT", "passed-1", { settings: { final_pipeline: "empty" }, aliases: { passed: {} } });
    await send("db.passed", [row(1), row(2)]);
    await add("passed", "opensearch", "db.passed");
    await eventuallyEquals(() => copies.rowsInSearch("passed"), ["1 0", "2 0"]);
    await send("db.passed", [{ op: "d", key: { id: 1 } }]);
    await eventuallyEquals(() => copies.rowsInSearch("passed"), ["2 0"]);
    assert.equal(await statusOf(worker, "passed"), "RUNNING");
  },

  async "the status reports a record without a key whose document of the first release has other content"() {
    await send("db.lost", [{ after: { id: 1, changes: 0 } }]);
    await search("PUT", "lost/_doc/db.lost-0-0?version_type=external&version=1", { id: 9, changes: 0 });
    await add("lost", "opensearch", "db.lost");
    await statusMatches(worker, "lost", /^RUNNING The index lost .* other content/);
  },

  async "records without a key are written to an alias of several indexes"() {
    for (const name of ["rolled", "rolledearlier"]) {
      await send(`db.${name}`, [{ after: { id: 1, changes: 0 } }, { after: { id: 2, changes: 0 } }]);
      const topicId = (await kafka.admin().topics.describe([`db.${name}`]))[0]?.id;
      const meta = name === "rolled" ? {} : { samsa_topics: { [`db.${name}`]: { topicId, number: 0 } } };
      for (const number of [1, 2]) {
        const mappings = { _meta: meta, properties: { id: { type: "long" } } };
        await search("PUT", `${name}-${number}`, { mappings, aliases: { [name]: { is_write_index: number === 2 } } });
      }
      if (name !== "rolled")
        await search("PUT", `${name}/_doc/db.${name}-0-0?version_type=external&version=1`, { id: 1, changes: 0 });
      await add(name, "opensearch", `db.${name}`);
      await eventuallyEquals(() => copies.rowsInSearch(name), ["1 0", "2 0"]);
    }
    assert.equal(await statusOf(worker, "rolled"), "RUNNING");
  },

  async "the status names an alias of several indexes that gets a record with a key or a truncation"() {
    const checks = [row(1, 1), { op: "d", key: { id: 1 } }, { op: "t" }].map(async (change, at) => {
      const name = `spread${at}`;
      for (const number of [1, 2])
        await search("PUT", `${name}-${number}`, { aliases: { [name]: { is_write_index: number === 2 } } });
      await search("PUT", `${name}-1/_doc/1`, { id: 1, changes: 0 });
      await send(`db.${name}`, [change]);
      await add(name, "opensearch", `db.${name}`);
      await statusMatches(worker, name, /^RUNNING .* is an alias of several indexes/);
    });
    await Promise.all(checks);
  },

  async "the status reports repeated records without a key whose ids in the first release had the routed topic"() {
    await send("eu.visits", [{ after: { id: 1, changes: 0 } }]);
    await search("PUT", "visits/_doc/visits-0-0", { id: 1, changes: 0 });
    const route = {
      "transforms.t.type": "RegexRouter",
      "transforms.t.regex": ".*",
      "transforms.t.replacement": "visits",
    };
    await add("visits", "opensearch", "eu.visits", { transforms: "t", ...route });
    await statusMatches(worker, "visits", /^RUNNING The index visits .* is stored twice/);
  },

  async "a record restores a document that another program has deleted"() {
    await send("db.removed", [row(1)]);
    await add("removed", "opensearch", "db.removed");
    await eventuallyEquals(() => copies.rowsInSearch("removed"), ["1 0"]);
    await search("DELETE", "removed/_doc/1?version_type=external&version=50");
    await send("db.removed", [row(1, 1)]);
    await eventuallyEquals(() => copies.rowsInSearch("removed"), ["1 1"]);
  },

  async "a key.format that names a column instead of the key is refused"() {
    await assert.rejects(add("named", "redis", "db.users", { "key.format": `users:\${id}` }), /the same key/);
  },

  async "a truncate record deletes only the OpenSearch documents and Redis keys of its own table"() {
    await send("db.keyless", [{ after: { id: 1 } }, { op: "t" }, { after: { id: 2 } }]);
    await send("db.keyed", [row(7)]);
    await add("mixed", "opensearch", "db.keyed", { "index.format": "mixed" });
    await eventuallyEquals(async () => Object.keys(await documents("mixed")), ["7"]);
    await add("mixed", "opensearch", "db.keyed,db.keyless", { "index.format": "mixed" });
    await eventuallyEquals(async () => Object.keys(await documents("mixed")).sort(), ["7", "db.keyless-0-2"]);
    await send("db.keyless", [{ op: "d" }]);
    await statusMatches(worker, "mixed", /^RUNNING The table of db.keyless has no key/);
    await send("db.emptied", [row(1), { op: "t" }, row(2)]);
    for (const kind of ["redis", "opensearch"] as const) await add(`emptied-${kind}`, kind, "db.emptied");
    await eventuallyEquals(async () => Object.keys(await documents("emptied")), ["2"]);
    await eventuallyEquals(() => copies.rowsInRedis("emptied"), ["2 0"]);
    assert.equal(await statusOf(worker, "emptied-redis"), "RUNNING");
  },
};

test("the Redis and OpenSearch sinks keep copies of a topic's rows", { timeout: 600_000 }, async (context) => {
  const [started, fixture] = await Promise.all([RedisAndSearchSinks.start(), openConnectFixture(context)]);
  copies = started;
  context.after(() => copies.close());
  worker = await fixture.startSamsa();
  kafka = new Kafka({ brokers: fixture.bootstrap });
  for (const [title, check] of Object.entries(cases)) await context.test(title, check);
  await kafka.close();
});
