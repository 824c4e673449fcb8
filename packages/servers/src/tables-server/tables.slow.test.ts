/** The catalog over a node's topics, by HTTP: what an engine requests, what it changes, and what is refused. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, ObjectStoreError, silentLogger } from "@samsa/env";
import { FileMetadataStore, jsonOnlyValueReader, TableService, Warehouse } from "@samsa/lake";
import { readTableRows } from "@samsa/lake/testing";
import { FolderStore } from "@samsa/stores";
import { type StartNodeOptions, startNode } from "samsa";
import { createClusterLogin } from "../http-security/cluster-login.ts";
import { UserSessions } from "../http-security/user-sessions.ts";
import { createAnonymousAuthenticator, createAuthenticator } from "./login.ts";
import { createTablesServer } from "./server.ts";

interface TestResponse {
  readonly status: number;
  // biome-ignore lint/suspicious/noExplicitAny: the responses are checked as they are used.
  readonly body: any;
}

interface Location {
  readonly kafka: Kafka;
  readonly tables: TableService;
  readonly store: PassingStore;
  rows(table: string): Promise<Record<string, unknown>[]>;
  /** Makes a topic a table, with `isLatest` one with only the latest row of each key. */
  add(topic: string, name?: string, isLatest?: boolean): Promise<void>;
  send(
    method: "GET" | "HEAD" | "POST" | "DELETE",
    url: string,
    body?: object | string,
    headers?: Record<string, string>,
  ): Promise<TestResponse>;
}

/** A folder that can be away. */
class PassingStore extends FolderStore {
  isAway = false;

  override get(key: string): Promise<Buffer> {
    return this.isAway ? Promise.reject(new ObjectStoreError("unavailable", "the store is away")) : super.get(key);
  }
}

/** With `users`, they must log in. */
async function withTables(body: (location: Location) => Promise<void>, options: StartNodeOptions = {}): Promise<void> {
  await using node = await startNode({ topics: { orders: 2 }, ...options });
  const folder = mkdtempSync(join(tmpdir(), "samsa-tables-"));
  const world = createRealWorld({ logger: silentLogger });
  const kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  const store = new PassingStore(world.files, folder);
  const warehouse = new Warehouse({ store, url: `file://${folder}`, prefix: "" });
  const tables = new TableService({
    ...{ world, kafka, values: jsonOnlyValueReader },
    versionsOf: (table) => new FileMetadataStore(warehouse, table),
    commitIntervalMs: 1_000_000,
    committed: () => {},
  });
  const { sasl: _, ...connection } = node.clientOptions;
  const sessions = new UserSessions({ clock: world.clock, logIn: createClusterLogin(() => connection) });
  const authenticate =
    options.users === undefined ? createAnonymousAuthenticator(world) : createAuthenticator(sessions, world);
  const server = createTablesServer({ tables, world, authenticate, ownNames: ["localhost"] });
  const topics: Parameters<TableService["setTopics"]>[0][number][] = [];
  try {
    await body({
      ...{ kafka, tables, store },
      rows: (table) => readTableRows(warehouse, table),
      async add(topic, name = topic, isLatest = false) {
        const [found] = await kafka.admin().topics.describe([topic]);
        topics.push({ topic, topicId: found?.id ?? "", name, isLed: true, isLatest });
        tables.setTopics(topics);
      },
      async send(method, url, payload, headers = {}) {
        const text =
          payload === undefined ? {} : { payload: typeof payload === "string" ? payload : JSON.stringify(payload) };
        const response = await server.inject({ method, url, headers, ...text });
        return { status: response.statusCode, body: response.body === "" ? undefined : JSON.parse(response.body) };
      },
    });
  } finally {
    await server.close();
    await tables.close();
    await sessions.close();
    await kafka.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

const withAuthorizer: StartNodeOptions = {
  users: { admin: "secret", mia: "secret" },
  logger: silentLogger,
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:admin;User:ANONYMOUS",
  },
};

const orders = "/v1/namespaces/kafka/tables/orders";

test("an engine that loads a table gets every acknowledged record, also those of transactions", () =>
  withTables(async ({ kafka, add, send: request }) => {
    await add("orders");
    const producer = kafka.producer({ transactionalId: "shop" });
    const rowsAfter = async () =>
      (await request("GET", orders)).body.metadata.snapshots.at(-1)?.summary["total-records"];
    for (let round = 1; round <= 3; round++) {
      // The marker of the transaction is an offset without a record.
      await producer.transaction((transaction) => transaction.send("orders", { value: `{"n":${round}}` }));
      assert.equal(await rowsAfter(), String(round));
    }
    await producer
      .transaction((transaction) => {
        transaction.send("orders", { value: '{"n":0}' });
        throw new Error("aborted");
      })
      .catch(() => {});
    assert.equal(await rowsAfter(), "3");
    const { body } = await request("GET", "/samsa/tables");
    assert.deepEqual([body[0].rows, body[0].lag, body[0].problem], [3, 0, null]);
    assert.deepEqual((await request("GET", "/v1/namespaces")).body, { namespaces: [["kafka"]] });
    assert.deepEqual((await request("GET", "/v1/namespaces/kafka/tables")).body.identifiers, [
      { namespace: ["kafka"], name: "orders" },
    ]);
    assert.equal((await request("HEAD", orders)).status, 204);
    assert.equal((await request("GET", `${orders}x`)).body.error.type, "NoSuchTableException");
  }));

test("other query engines can modify an Iceberg table, but cannot change the topic offsets that the table has stored", () =>
  withTables(async ({ kafka, add, send: request }) => {
    await add("orders");
    await kafka.producer().send("orders", { value: '{"n":1}' });
    const { metadata } = (await request("GET", orders)).body;
    const uuid = { type: "assert-table-uuid", uuid: metadata["table-uuid"] };
    const set = (updates: object, requirement: object = uuid) =>
      request("POST", orders, { requirements: [requirement], updates: [{ action: "set-properties", updates }] });
    assert.equal((await set({ owner: "mia" })).body.metadata.properties.owner, "mia");
    assert.equal((await set({ owner: "eve" }, { ...uuid, uuid: "other" })).status, 409);
    assert.match((await set({ "samsa.offset.0": "0" })).body.error.message, /is read-only: only Samsa can change it/);
    const unknown = { requirements: [uuid], updates: [{ action: "add-spec" }] };
    assert.match((await request("POST", orders, unknown)).body.error.message, /does not support the update add-spec/);
    const updates = [{ action: "set-current-schema", "schema-id": 99 }];
    assert.match((await request("POST", orders, { updates })).body.error.message, /no current schema/);
    assert.match(
      (await request("POST", orders, { updates: [{ action: "add-snapshot" }] })).body.error.message,
      /lacks a required field/,
    );
    const schema = { type: "struct", fields: [{ id: 9, name: "tags", type: { type: "list" } }] };
    const incomplete = [{ action: "add-schema", schema, "last-column-id": 9 }];
    assert.match((await request("POST", orders, { updates: incomplete })).body.error.message, /lacks a required field/);
    assert.match((await request("DELETE", orders)).body.error.message, /Create a table from a topic/);
  }));

test("a topic cannot write to or rebuild an Iceberg table that belongs to another topic", () =>
  withTables(async ({ kafka, tables, add, send: request }) => {
    await add("orders");
    await kafka.producer().send("orders", { value: '{"n":1}' });
    await request("GET", orders);
    await kafka.admin().topics.create([{ name: "other", partitions: 1 }]);
    await kafka.producer().send("other", { value: '{"m":1}' });
    await add("other", "orders");
    const other = async () =>
      (await tables.states({ readable: async (topics) => new Set(topics) })).find(({ topic }) => topic === "other");
    await tables.loadForReader("orders");
    while ((await other())?.problem === null) await new Promise(setImmediate);
    assert.match((await other())?.problem ?? "", /belongs to the topic orders/);
    assert.equal((await other())?.isRefused, true);
    assert.match(
      (await request("POST", "/samsa/topics/other/rebuild")).body.error.message,
      /belongs to the topic orders, which still exists/,
    );
    assert.equal((await request("GET", orders)).body.metadata.properties["samsa.topic"], "orders");
    assert.equal((await request("POST", "/samsa/topics/orders/rebuild")).status, 200);
    const { metadata } = (await request("GET", orders)).body;
    assert.equal(metadata.snapshots.length, 1);
    assert.equal(metadata.snapshots[0].summary["total-records"], "1");
  }));

test("an integer column is widened as soon as a record has a fractional value", () =>
  withTables(async ({ kafka, add, send: request, rows }) => {
    await add("orders");
    const producer = kafka.producer();
    const values = ['{"price":10,"id":9007199254740993}', '{"price":null}', '{"price":9.5,"id":0.5}', '{"price":8}'];
    for (const value of values) {
      await producer.send("orders", { key: "k", value });
      assert.equal((await request("GET", orders)).status, 200);
    }
    const found = (await rows("orders")).toSorted((a, b) => Number(a.kafka_offset) - Number(b.kafka_offset));
    assert.deepEqual(
      found.map(({ price }) => price),
      [10, null, 9.5, 8],
    );
    // The fraction would round the other ids.
    assert.deepEqual(
      found.map(({ id }) => id),
      [9007199254740993n, null, null, null],
    );
    assert.equal(found[2]?.kafka_unfit, '{"id":0.5}');
  }));

test("a table can keep only the latest row of each key, and a tombstone deletes the row", () =>
  withTables(async ({ kafka, add, send: request, rows }) => {
    await add("orders", "orders", true);
    const producer = kafka.producer();
    const latest = async () => {
      assert.equal((await request("GET", orders)).status, 200);
      const found = (await rows("orders")).map(({ kafka_key, n }) => `${kafka_key} ${n}`);
      const [state] = (await request("GET", "/samsa/tables")).body;
      assert.deepEqual([state.isLatest, state.rows, state.lag], [true, found.length, 0]);
      return found.sort();
    };
    for (const [key, n] of [
      ["a", 1],
      ["b", 2],
      ["a", 3],
    ] as const)
      await producer.send("orders", { key, value: `{"n":${n}}` });
    assert.deepEqual(await latest(), ["a 3", "b 2"]);
    // The column gets fractions, for which all rows are written again.
    await producer.send("orders", { key: "b", value: '{"n":0.5}' });
    assert.deepEqual(await latest(), ["a 3", "b 0.5"]);
    await producer.send("orders", { key: "a", value: null });
    assert.deepEqual(await latest(), ["b 0.5"]);
    assert.equal((await request("POST", "/samsa/topics/orders/rebuild")).status, 200);
    assert.deepEqual(await latest(), ["b 0.5"]);
  }));

test("while the object store is down, an Iceberg table falls behind and reports its lag", () =>
  withTables(async ({ kafka, store, add, send: request }) => {
    await add("orders");
    await kafka.producer().send("orders", { value: '{"n":1}' });
    assert.equal((await request("GET", orders)).status, 200);
    store.isAway = true;
    for (let n = 2; n <= 4; n++) await kafka.producer().send("orders", { value: `{"n":${n}}` });
    assert.equal((await request("GET", orders)).status, 503);
    const state = async () => (await request("GET", "/samsa/tables")).body[0];
    const { rows, lag, problem, isRefused } = await state();
    assert.deepEqual([rows, lag, problem, isRefused], [1, 3, "the store is away", false]);
    store.isAway = false;
    assert.equal((await request("GET", orders)).status, 200);
    assert.deepEqual([(await state()).rows, (await state()).problem], [4, null]);
  }));

test("the Iceberg catalog rejects cross-origin requests", () =>
  withTables(async ({ send: request }) => {
    assert.equal((await request("GET", "/samsa/tables", undefined, { host: "evil.example" })).status, 403);
    assert.equal((await request("POST", orders, {}, { origin: "https://evil.example" })).status, 403);
  }));

test("the Iceberg catalog lists only the tables whose topics the user may read, after a login by password or token", () =>
  withTables(async ({ kafka, add, send: request }) => {
    await kafka.admin().topics.create([{ name: "salaries", partitions: 1 }]);
    const acl = {
      resourceType: "TOPIC",
      resourceName: "orders",
      operation: "READ",
      permissionType: "ALLOW",
    } as const;
    await kafka.admin().acls.create([{ ...acl, principal: "User:mia" }]);
    for (const topic of ["orders", "salaries"]) await add(topic);
    const basic = (name: string, password: string) => ({
      authorization: `Basic ${Buffer.from(`${name}:${password}`).toString("base64")}`,
    });
    assert.equal((await request("GET", orders)).status, 401);
    assert.equal((await request("GET", orders, undefined, basic("mia", "wrong"))).status, 401);
    const form = (password: string) => `grant_type=client_credentials&client_id=mia&client_secret=${password}`;
    assert.equal((await request("POST", "/v1/oauth/tokens", form("wrong"))).status, 401);
    const { access_token: token } = (await request("POST", "/v1/oauth/tokens", form("secret"))).body;
    for (const headers of [basic("mia", "secret"), { authorization: `Bearer ${token}` }]) {
      const listed = (await request("GET", "/v1/namespaces/kafka/tables", undefined, headers)).body.identifiers;
      assert.deepEqual(
        listed.map(({ name }: { readonly name: string }) => name),
        ["orders"],
      );
      assert.equal((await request("GET", orders, undefined, headers)).status, 200);
      assert.equal((await request("GET", "/v1/namespaces/kafka/tables/salaries", undefined, headers)).status, 403);
      assert.equal((await request("POST", orders, {}, headers)).status, 403);
      assert.equal((await request("GET", "/samsa/tables", undefined, headers)).body.length, 1);
    }
  }, withAuthorizer));

test("the Iceberg catalog's routes and parameters return the status codes and error types of the REST specification", () =>
  withTables(async ({ kafka, tables, add, send }) => {
    await add("orders");
    const outcome = async (...request: Parameters<typeof send>) => {
      const { status, body } = await send(...request);
      return body?.error === undefined ? status : `${status} ${body.error.type}`;
    };
    assert.deepEqual((await send("GET", "/v1/namespaces?parent=kafka")).body, { namespaces: [] });
    assert.deepEqual((await send("GET", "/v1/namespaces?parent=&pageToken=")).body, { namespaces: [["kafka"]] });
    for (const path of ["?parent=other", "?parent=kafka%1Fkafka", "/other", "/other/tables"])
      assert.equal(await outcome("GET", `/v1/namespaces${path}`), "404 NoSuchNamespaceException");
    assert.equal(await outcome("HEAD", "/v1/namespaces/kafka"), 204);
    assert.equal(await outcome("GET", "/v1/namespaces/kafka/views"), "404 NotFoundException");
    for (const path of ["namespaces", "namespaces/kafka/properties", "tables/rename"])
      assert.equal(await outcome("POST", `/v1/${path}`, {}), "406 UnsupportedOperationException");
    assert.equal(
      await outcome("POST", orders, { requirements: [{ type: "assert-create" }] }),
      "409 CommitFailedException",
    );
    assert.equal(await outcome("POST", orders, { updates: [null] }), "400 BadRequestException");
    for (const n of [1, 2]) {
      const timestamp = Date.now();
      await kafka.producer().send("orders", { value: `{"n":${n}}` });
      const { metadata } = (await send("GET", `${orders}?snapshots=refs`)).body;
      assert.equal(metadata.snapshots.length, 1);
      const stored = (await tables.load("orders")).metadata.snapshots.at(-1);
      assert((stored?.["timestamp-ms"] ?? 0) >= timestamp, "a stored snapshot is not older than its records");
      const { body } = await send("GET", orders, undefined, { "x-client-version": "PyIceberg 0.12.0" });
      assert.equal(body.metadata.snapshots.at(-1)["timestamp-ms"], stored?.["timestamp-ms"]);
    }
  }));

test("an Iceberg table counts the records that were deleted from the topic before the table could store them", () =>
  withTables(async ({ kafka, store, add, send: request }) => {
    await add("orders");
    await request("GET", orders);
    store.isAway = true;
    for (const n of [1, 2, 3]) await kafka.producer().send("orders", { partition: 1, value: `{"n":${n}}` });
    await kafka.admin().records.delete([{ topic: "orders", partition: 1, offset: 2 }]);
    store.isAway = false;
    await request("GET", orders);
    const [{ rows, missedRecords, warnings }] = (await request("GET", "/samsa/tables")).body;
    assert.deepEqual([rows, missedRecords], [1, 2]);
    assert.match(warnings[0], /missed up to 2 records/);
  }));

test("a table of the latest rows keeps the previous value of a column that Debezium marks as unchanged", () =>
  withTables(async ({ kafka, add, send: request, rows }) => {
    await add("orders", "orders", true);
    const unchanged = "__debezium_unavailable_value";
    const send = (key: string, value: object) => kafka.producer().send("orders", { key, value: JSON.stringify(value) });
    await send("stored", { n: 1, text: "long", list: ["a"], after: { text: "nested" } });
    await request("GET", orders);
    for (const n of [2, 3])
      await send("stored", { n, text: unchanged, list: [unchanged], after: { n, text: unchanged } });
    await send("batch", { n: 1, text: "other" });
    await send("batch", { n: 2, text: unchanged });
    await send("unknown", { n: 1, text: unchanged });
    await request("GET", orders);
    const found = (await rows("orders")).map((row) => [
      row.kafka_key,
      row.n,
      row.text,
      row.list,
      row.after,
      row.kafka_unfit,
    ]);
    assert.deepEqual(found.sort(), [
      ["batch", 2n, "other", null, null, null],
      ["stored", 3n, "long", '["a"]', '{"n":3,"text":"nested"}', null],
      ["unknown", 1n, null, null, null, `{"text":"${unchanged}"}`],
    ]);
  }));

test("an Iceberg table of an earlier release keeps its column types in a rebuild, unless the rebuild has upgrade=true", () =>
  withTables(async ({ kafka, tables, add, send: request }) => {
    await add("orders");
    const headers = { "samsa.types": '{"topic":"orders","value":"struct<at timestamptz(9) as text>"}' };
    await kafka.producer().send("orders", { headers, value: '{"at":"2026-02-28T00:00:00.123456789Z"}' });
    const updates = [{ action: "remove-properties", removals: ["samsa.columns"] }] as const;
    await tables.writerOf("orders").versions.commit(await tables.loadForReader("orders"), { updates, nowMs: 0 });
    const after = async (query: string) => {
      await request("POST", `/samsa/topics/orders/rebuild${query}`);
      await request("GET", orders);
      const { columns, hasOutdatedColumns, warnings } = (await request("GET", "/samsa/topics/orders")).body;
      return [columns[0].type, hasOutdatedColumns, warnings];
    };
    assert.deepEqual(await after(""), ["string", true, []]);
    const cut = "Times are cut from nanoseconds to microseconds in: at.";
    assert.deepEqual(await after("?upgrade=true"), ["timestamptz", false, [cut]]);
  }));

test("a node writes an Iceberg table even if the topic's leader is a node that runs no tables server", (context) =>
  withTables(async ({ kafka, store, rows }) => {
    await kafka.producer().send("orders", { value: '{"n":1}' });
    const world = createRealWorld({ logger: silentLogger });
    const setTimer = world.clock.setTimer.bind(world.clock);
    context.mock.method(world.clock, "setTimer", (ms: number, due: () => void) => setTimer(ms / 100, due));
    const warehouse = new Warehouse({ store, url: `file://${store.location}`, prefix: "" });
    const written = Promise.withResolvers<void>();
    const tables = new TableService({
      ...{ world, kafka, values: jsonOnlyValueReader, commitIntervalMs: 0 },
      versionsOf: (table) => new FileMetadataStore(warehouse, table),
      committed: (_, offsets) => [...offsets.values()].includes(1) && written.resolve(),
    });
    const [topic] = await kafka.admin().topics.describe(["orders"]);
    tables.setTopics([{ topic: "orders", topicId: topic?.id ?? "", name: "orders", isLed: false }]);
    await written.promise;
    await tables.close();
    assert.equal((await rows("orders")).length, 1);
  }));

test("a user cannot read or replace another topic's table by configuring that table's name on the user's own topic", () =>
  withTables(async ({ kafka, tables, add, send: request, rows }) => {
    const admin = kafka.admin();
    await admin.topics.create([{ name: "notes", partitions: 1 }]);
    await admin.acls.create([
      { resourceType: "TOPIC", resourceName: "notes", operation: "ALL", principal: "User:mia" },
    ]);
    await kafka.producer().send("orders", { value: '{"salary":1}' });
    await add("orders");
    await tables.loadForReader("orders");
    const setTopics = async (...names: readonly string[]) => {
      const described = await admin.topics.describe(names);
      tables.setTopics([]);
      tables.setTopics(
        described.map(({ name, id = "" }) => ({ topic: name, topicId: id, name: "orders", isLed: false })),
      );
    };
    const as = (name: string) => ({ authorization: `Basic ${Buffer.from(`${name}:secret`).toString("base64")}` });
    await setTopics("notes", "orders");
    assert.equal((await request("GET", orders, undefined, as("mia"))).status, 403);
    await setTopics("notes", "orders");
    await tables.state("notes");
    assert.equal(tables.topicOf("orders"), "orders");
    const {
      columns,
      rows: count,
      files,
      bytes,
    } = (await request("GET", "/samsa/topics/notes", undefined, as("mia"))).body;
    assert.deepEqual([columns, count, files, bytes], [[], 0, 0, 0]);
    const rebuild = async (name: string) =>
      (await request("POST", "/samsa/topics/notes/rebuild", undefined, as(name))).status;
    await setTopics("notes");
    assert.equal(await rebuild("mia"), 403);
    await admin.topics.delete(["orders"]);
    assert.equal(await rebuild("mia"), 403);
    await admin.acls.create([
      { resourceType: "TOPIC", resourceName: "orders", operation: "DESCRIBE", principal: "User:mia" },
    ]);
    assert.equal(await rebuild("mia"), 403);
    assert.equal((await rows("orders")).length, 1);
    assert.equal(await rebuild("admin"), 200);
  }, withAuthorizer));

test("a user cannot rebuild an Iceberg table that no topic owns without permissions on the table's name", () =>
  withTables(async ({ kafka, tables, add, send: request, rows }) => {
    const acl = { resourceType: "TOPIC", resourceName: "orders", operation: "ALL", principal: "User:mia" } as const;
    await kafka.admin().acls.create([acl]);
    await kafka.producer().send("orders", { value: '{"salary":1}' });
    await add("orders", "salaries");
    const version = await tables.loadForReader("salaries");
    const removals = Object.keys(version.metadata.properties);
    const updates = [{ action: "remove-properties", removals }] as const;
    await tables.writerOf("salaries").versions.commit(version, { updates, nowMs: Date.now() });
    const rebuild = async (name: string) => {
      const authorization = `Basic ${Buffer.from(`${name}:secret`).toString("base64")}`;
      return (await request("POST", "/samsa/topics/orders/rebuild", undefined, { authorization })).status;
    };
    assert.equal(await rebuild("mia"), 403);
    assert.equal((await rows("salaries")).length, 1);
    assert.equal(await rebuild("admin"), 200);
  }, withAuthorizer));
