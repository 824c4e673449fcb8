/** What earlier releases have stored opens whole. Each record.sh in testdata writes the files of a release. */

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { globSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { Kafka } from "@samsa/client";
import { openTestWorker, rowSink, waitUntil } from "@samsa/connect/testing";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FileMetadataStore, jsonOnlyValueReader, TableService, Warehouse } from "@samsa/lake";
import { readTableRows } from "@samsa/lake/testing";
import { openSql } from "@samsa/sql/program";
import { FolderStore } from "@samsa/stores";
import { Builder, bytes, json as jsonType, run, text } from "@samsa/streams";
import { startNode } from "samsa";
import { readValues, unpack } from "../testing/stored-releases.ts";

const program = join(import.meta.dirname, "../../../samsa/src/main.ts");
const samsa = (...args: string[]) => promisify(execFile)(process.execPath, [program, ...args]);
const world = createRealWorld({ logger: silentLogger });
const properties = { "offsets.topic.num.partitions": "1", "offsets.retention.minutes": "50000000" };

async function json({ bootstrapServers }: { readonly bootstrapServers: string }, ...args: string[]) {
  const called = samsa(...args, "--json", "--bootstrap-server", bootstrapServers);
  const { stdout, stderr } = await called.catch((failure) => failure);
  return JSON.parse(stdout || assert.fail(stderr));
}

async function assertRecordsAndOffsets(kafka: Kafka): Promise<void> {
  const [committed] = await kafka.admin().groups.offsets("billing");
  assert.deepEqual([committed?.offset, committed?.lag], [2, 1]);
  const records: string[] = [];
  for await (const { key, value } of kafka.consumer({ topics: "orders", from: "earliest" }))
    if (records.push(`${key} ${JSON.parse(`${value}`).price}`) === 3) break;
  assert.deepEqual(records, ["a 1.5", "b 20", "a 2.25"]);
}

/** Writes a further record to the table, and returns all rows. */
async function continueTable(kafka: Kafka, folder: string, topic: string): Promise<string[]> {
  const store = new FolderStore(world.files, join(folder, "store/tables"));
  const warehouse = new Warehouse({ store, url: "file:///tmp/samsa-release/store/tables", prefix: "" });
  assert.notEqual((await readTableRows(warehouse, topic)).length, 0);
  await kafka
    .producer()
    .send(topic, { key: "b", value: '{"price":3,"placed":"2024-03-04T00:30:00Z","tags":["late"]}' });
  const versionsOf = () => new FileMetadataStore(warehouse, topic);
  const tables = new TableService({
    world,
    kafka,
    values: jsonOnlyValueReader,
    commitIntervalMs: 1_000_000,
    versionsOf,
    committed() {},
  });
  const [found] = await kafka.admin().topics.describe([topic]);
  const listedColumns = "price decimal(9,2), placed timestamptz, tags list<string>";
  tables.setTopics([
    { topic, topicId: found?.id ?? "", name: topic, isLed: false, isLatest: topic === "newest", listedColumns },
  ]);
  try {
    await tables.loadForReader(topic);
    assert.partialDeepStrictEqual(await tables.state(topic), { problem: null, hasOutdatedColumns: false });
    assert.deepEqual((await tables.state(topic))?.warnings, []);
  } finally {
    await tables.close();
  }
  return (await readTableRows(warehouse, topic))
    .map(({ price, placed, tags }) => `${(placed as Date).toISOString()} ${price} ${tags}`)
    .sort();
}

const rows = [
  "2024-03-01T00:30:00.000Z 1.5 new",
  "2024-03-02T00:30:00.000Z 20 ",
  "2024-03-03T00:30:00.000Z 2.25 paid,sent",
  "2024-03-04T00:30:00.000Z 3 late",
];

for (const archive of globSync("testdata/*.json.gz", { cwd: import.meta.dirname })) {
  const [release, folder] = [basename(archive, ".json.gz"), unpack(join(import.meta.dirname, archive))];

  test(`a backup of ${release} restores its records and offsets`, async () => {
    await using node = await startNode({ logger: silentLogger, properties });
    await samsa("restore", join(folder, "backup"), "--bootstrap-server", node.bootstrapServers);
    await using kafka = new Kafka(node.clientOptions);
    await assertRecordsAndOffsets(kafka);
  });

  test(`a diskless store of ${release} has its records and offsets, and its typed tables continue without a warning`, async () => {
    const directory = join(folder, "data");
    await samsa("remote-storage", "restore", join(folder, "store"), directory);
    const remoteStorage = {
      "remote.log.storage.system.enable": "true",
      "remote.log.storage.manager.class.name": "io.aiven.kafka.tieredstorage.RemoteStorageManager",
      "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
      "rsm.config.storage.root": join(folder, "store"),
    };
    await using node = await startNode({
      logger: silentLogger,
      directory,
      properties: { ...properties, ...remoteStorage },
    });
    await using kafka = new Kafka(node.clientOptions);
    await assertRecordsAndOffsets(kafka);
    assert.deepEqual(await continueTable(kafka, folder, "orders"), rows);
    assert.deepEqual(await continueTable(kafka, folder, "newest"), rows.slice(2));
  });
}

for (const archive of globSync("testdata/directories/*.json.gz", { cwd: import.meta.dirname })) {
  const [release, folder] = [basename(archive, ".json.gz"), unpack(join(import.meta.dirname, archive))];
  const settings = { ...properties, "log.retention.ms": "-1", "samsa.connect.files": join(folder, "files") };
  const open = (name: string, servers = {}) =>
    startNode({ logger: silentLogger, directory: join(folder, name), properties: settings, ...servers });

  test(`an interrupted backup of ${release} continues after its objects, and restores them`, async () => {
    await using node = await open("source");
    const { copiedBytes, sizeInBytes } = await json(node, "backup", join(folder, "backup"));
    assert(sizeInBytes - copiedBytes > 300_000, `${copiedBytes} of ${sizeInBytes} bytes were copied`);
    await json(node, "restore", join(folder, "backup"), "--topics", "large", "--as", "restored");
    await using kafka = new Kafka(node.clientOptions);
    assert.deepEqual(await readValues(kafka, "restored"), ["x".repeat(300_000)]);
  });

  test(`a queue of ${release} runs its pending, delayed and dead job, but not the finished one`, async (context) => {
    await using node = await open("source");
    await using kafka = new Kafka(node.clientOptions);
    const mails = kafka.queue<string>("mails");
    assert.deepEqual(await mails.counts(), { pending: 1, delayed: 1, dead: 1 });
    assert.match(JSON.stringify(await json(node, "queues", "dead", "mails")), /no address/);
    await mails.redrive();
    const jobs: string[] = [];
    void mails.work(({ value }) => jobs.push(value));
    await context.waitFor(() => assert.deepEqual(jobs.sort(), ["dead", "delayed", "pending"]), { timeout: 60_000 });
  });

  test(`a standby of ${release} continues its copy, and is promoted with the group's offset`, async () => {
    await using source = await open("source");
    await using standby = await open("standby");
    await using from = new Kafka(source.clientOptions);
    await using to = new Kafka(standby.clientOptions);
    assert.equal((await readValues(to, "clicks")).length, 2);
    assert.partialDeepStrictEqual(await json(standby, "standby"), { topics: [{ name: "clicks" }] });
    await from.producer().send("clicks", { value: "{}" });
    await json(standby, "standby", "promote", "--from", source.bootstrapServers, "--topics", "clicks");
    await to.producer().send("clicks", { value: "own" });
    assert.deepEqual(await readValues(to, "clicks"), ["oops", '{"page":"home"}', "{}", "own"]);
    assert.partialDeepStrictEqual(await to.admin().groups.offsets("billing"), [{ offset: 1 }]);
  });

  test(`the problems of a connector and a query of ${release} stay until they are acknowledged`, async (context) => {
    await using node = await open("source", { sql: true, connect: true });
    const expectProblems = (...expected: string[]) =>
      context.waitFor(
        async () => {
          const codes: string[] = (await json(node, "health")).findings.map(({ code }: { code: string }) => code);
          assert.deepEqual(codes.filter((code) => code.startsWith("records-")).sort(), expected);
        },
        { timeout: 60_000 },
      );
    await expectProblems("records-missed", "records-skipped");
    await json(node, "health", "acknowledge", "connector", "saved");
    await expectProblems("records-skipped");
  });
}

/** The decider of record.sh. `evolved` gets the events that it applies. */
function buildAccounts(evolved: number[]) {
  const builder = new Builder();
  const cents = jsonType<number>();
  const accounts = builder.decider(
    "accounts",
    {
      initial: () => 0,
      decide(change: number, balance: number) {
        if (balance + change < 0) throw new Error(`the balance is ${balance}`);
        return [change];
      },
      evolve(balance: number, change: number) {
        evolved.push(change);
        return balance + change;
      },
    },
    { id: text, command: cents, event: cents, state: cents },
    { version: 1, partitions: 1, repeatableMs: 1e13 },
  );
  return { builder, accounts };
}

for (const archive of globSync("testdata/services/*.json.gz", { cwd: import.meta.dirname })) {
  const [release, folder] = [basename(archive, ".json.gz"), unpack(join(import.meta.dirname, archive))];
  const settings = { ...properties, "log.retention.ms": "-1" };
  const open = (name: string, more = {}, servers = {}) =>
    startNode({
      logger: silentLogger,
      directory: join(folder, name),
      properties: { ...settings, ...more },
      ...servers,
    });

  for (const [source, state, replayed] of [
    ["its state directory", "state", []],
    ["its events", "lost", [500, 300]],
  ] as const)
    test(`a decider of ${release} with a version gets its state from ${source}, and repeats its responses`, async () => {
      await using node = await open("old");
      const evolved: number[] = [];
      const { builder, accounts } = buildAccounts(evolved);
      const options = { brokers: node.bootstrapServers, stateDirectory: join(folder, state), logger: silentLogger };
      await using bank = await run(builder, { ...options, applicationId: "bank" });
      assert.deepEqual(await bank.send(accounts, "alice", 500, { commandId: "deposit" }), [500]);
      await assert.rejects(bank.send(accounts, "alice", -700, { commandId: "refused" }), { code: "NOT_COVERED" });
      await assert.rejects(bank.send(accounts, "alice", -1000), /the balance is 800/);
      assert.deepEqual(evolved, replayed);
    });

  test(`the audit events of ${release} are followed by new ones with the same fields`, async (context) => {
    await using node = await open("old", { "samsa.audit.topic": "_audit" });
    await using kafka = new Kafka(node.clientOptions);
    await kafka.admin().topics.create([{ name: "obsolete" }]);
    await kafka.admin().topics.delete(["obsolete"]);
    const [stored, added] = await context.waitFor(
      async () => {
        const events = (await readValues(kafka, "_audit")).map((value) => JSON.parse(value));
        const deletions = events.filter(({ operation }) => operation === "DeleteTopics");
        assert.equal(deletions.length, 2);
        return deletions;
      },
      { timeout: 60_000 },
    );
    assert.equal(stored.subject, "topic:obsolete");
    assert.partialDeepStrictEqual({ ...added, time: stored.time, id: stored.id }, stored);
  });

  test(`a sink gets the table definitions of ${release}, with former columns and for an empty table`, async () => {
    await using node = await open("old");
    const definitions = new Map<string, unknown>();
    const define = async (definition: { table: string }) => void definitions.set(definition.table, definition);
    const copy = rowSink(
      { formatSetting: "table" },
      {
        config: { table: { type: "string", default: "", doc: "The target." } },
        doc: "Records the definitions.",
        open: () => ({ write() {}, define }),
      },
    );
    await using test = await openTestWorker(node.bootstrapServers, { connectors: { copy } });
    await test.worker.configure("copy", { "connector.class": "copy", "topics.regex": "shop[.]public[.].*" });
    await waitUntil(test.kafka, () => definitions.size === 2);
    assert.partialDeepStrictEqual(Object.fromEntries(definitions), {
      "public.orders": {
        key: ["id"],
        columns: [{ name: "price", type: "string", sqlType: "text" }],
        formerColumns: [{ name: "price", type: "int32", sqlType: "integer" }],
      },
      "public.returns": { columns: [{ name: "reason" }, { name: "amount", sqlType: "numeric(9,2)" }] },
    });
  });

  test(`an empty Iceberg table gets its columns from a topic's definition of ${release}`, async (context) => {
    await using node = await open("old", { "samsa.tables.location": join(folder, "tables") }, { tables: true });
    await context.waitFor(
      async () => {
        const response = await fetch(`${node.tablesAddress}/v1/namespaces/kafka/tables/shop.public.returns`);
        const { metadata } = (await response.json()) as { metadata: { schemas: { fields: unknown }[] } };
        assert.partialDeepStrictEqual(metadata.schemas.at(-1)?.fields, [
          { name: "id", type: "int" },
          { name: "reason", type: "string" },
          { name: "amount", type: "decimal(9, 2)" },
        ]);
      },
      { timeout: 60_000 },
    );
  });

  test(`a move of ${release} reports a promoted topic that grows in the source, and promotes the rest`, async (context) => {
    await using old = await open("old");
    await using target = await open("new");
    await using from = new Kafka(old.clientOptions);
    await using to = new Kafka(target.clientOptions);
    for (const topic of ["moved", "staying"]) await from.producer().send(topic, { value: "late" });
    const addresses = ["--from", old.bootstrapServers, "--bootstrap-server", target.bootstrapServers];
    const following = samsa("standby", "follow", "--topics", "moved,staying", ...addresses);
    try {
      const grown = { findings: [{ code: "standby-source-written", topics: ["moved"] }] };
      const hasGrown = async () => assert.partialDeepStrictEqual(await json(target, "health"), grown);
      await context.waitFor(hasGrown, { timeout: 60_000 });
    } finally {
      following.child.kill();
      await following.catch(() => {});
    }
    await samsa("standby", "promote", "--followed", ...addresses);
    await to.producer().send("staying", { value: "own" });
    assert.deepEqual(await readValues(to, "moved"), ["a", "b", "own"]);
    assert.deepEqual(await readValues(to, "staying"), ["a", "b", "late", "own"]);
    assert.partialDeepStrictEqual(await to.admin().groups.offsets("billing"), [{ topic: "moved", offset: 1 }]);
  });
}

/** A replay point names its snapshot by the time of modification, which an archive lacks. */
function restoreSnapshotTimes(directory: string): void {
  for (const line of readFileSync(join(directory, ".samsa_replay_points"), "utf8").trim().split("\n").slice(1)) {
    const [partition = "", offset = "", ...fields] = line.split(" ");
    const seconds = (Number(fields.at(-2)) + 0.5) / 1000;
    utimesSync(join(directory, partition, `${offset.padStart(20, "0")}.snapshot`), seconds, seconds);
  }
}

for (const archive of globSync("testdata/crashes/*.json.gz", { cwd: import.meta.dirname })) {
  const release = basename(archive, ".json.gz");
  const open = (damage = (_directory: string): void => {}) => {
    const directory = join(unpack(join(import.meta.dirname, archive)), "data");
    restoreSnapshotTimes(directory);
    damage(directory);
    const settings = { ...properties, "log.retention.ms": "-1", "group.initial.rebalance.delay.ms": "0" };
    return startNode({ logger: silentLogger, directory, properties: settings });
  };

  test(`a killed node of ${release} recovers from its replay point, and scans nothing below it`, async () => {
    // A scan would truncate the log at this batch.
    await using node = await open((directory) => {
      const path = join(directory, "events-0", `${"0".repeat(20)}.log`);
      writeFileSync(path, readFileSync(path, "latin1").replace("event 0", "damaged"), "latin1");
    });
    await using kafka = new Kafka(node.clientOptions);
    const values: string[] = [];
    const partitions = [{ topic: "events", partition: 0, offset: 9 }];
    for await (const { value } of kafka.consumer({ partitions, until: "end" })) values.push(`${value}`.trim());
    assert.deepEqual(values, ["event 9", "after the point"]);
  });

  test(`the markers of ${release} hide a discarded and a retried job`, async (context) => {
    await using node = await open();
    await using kafka = new Kafka(node.clientOptions);
    const mails = kafka.queue<string>("mails");
    assert.deepEqual(await mails.counts(), { pending: 2, delayed: 0, dead: 2 });
    assert.equal(await mails.redrive(), 2);
    const jobs: string[] = [];
    void mails.work(({ value }) => jobs.push(value));
    const expected = ["first", "last", "pending", "retried"];
    await context.waitFor(() => assert.deepEqual(jobs.sort(), expected), { timeout: 60_000 });
  });

  test(`with the commit metadata of ${release}, a group at latest reads an added partition from its start`, async (context) => {
    await using node = await open();
    await using kafka = new Kafka(node.clientOptions);
    await kafka.admin().topics.addPartitions([{ name: "clicks", partitions: 2 }]);
    await kafka.producer().send("clicks", { value: "new", partition: 1 });
    const values: string[] = [];
    const consumer = kafka.consumer({ group: "billing", topics: "clicks", from: "latest" });
    void consumer.run(({ value }) => values.push(`${value}`));
    await context.waitFor(() => assert(values.includes("new")), { timeout: 60_000 });
  });
}

/** Changes of the sources in testdata/views/views.sql. The last click closes all windows before it. */
const viewChanges: readonly (readonly [string, number | null, object | null])[] = [
  ["orders", 1, null],
  ["orders", 3, { customer: 3, cents: 50, item: "pad" }],
  ["orders", 5, { customer: 1, cents: 200, item: "ink" }],
  ["orders", 6, { customer: 9, cents: 10, item: "cap" }],
  ["customers", 1, { name: "Ann", city: "Bergen" }],
  ["customers", 3, null],
  // Late by the stored watermark, except for the hopping window from 09:00.
  ["clicks", null, { id: 5, page: "cart", ts: Date.parse("2024-05-04T09:00:20Z") }],
  ["clicks", null, { id: 0, page: "home", ts: Date.parse("2024-05-04T09:01:40Z") }],
  ["clicks", null, { id: 7, page: "home", ts: Date.parse("2024-05-04T09:05:00Z") }],
];
const changedViews: Readonly<Record<string, readonly string[]>> = {
  totals: ["1,3,600,300,2,200,ink+pen+ink", "3,1,50,50,1,50,pad", "9,1,10,10,1,10,cap"],
  joined: [",,cap,10", ",,pad,50", "Ann,Bergen,ink,200", "Ann,Bergen,ink,300", "Ann,Bergen,pen,100", "Bo,Lund,,"],
  inactive: ["Bo"],
  others: ["3", "4", "5", "6"],
  balances: ["2,300,", "3,50,", "4,400,ink", "5,600,pen", "6,10,"],
  largest: ["2,300", "5,200"],
  first_clicks: ["cart,3", "cart,5", "home,0", "home,1"],
  per_minute: ["cart,09:01:00,1", "home,09:00:00,1", "home,09:01:00,3"],
  hopping: ["08:59:00,1", "09:00:00,6", "09:01:00,4", "09:04:00,1", "09:05:00,1"],
  visits: ["cart,09:01:20,1", "home,09:00:10,1", "home,09:01:10,3", "home,09:05:00,1"],
  followed: ["0,", "1,", "2,4", "3,", "4,0"],
};

for (const archive of globSync("testdata/views/*.json.gz", { cwd: import.meta.dirname }))
  for (const origin of ["local state", "changelogs"])
    test(`the views of ${basename(archive, ".json.gz")} continue from their ${origin}, without their sources' records`, async (context) => {
      const folder = unpack(join(import.meta.dirname, archive));
      const stateDirectory = join(folder, origin === "changelogs" ? "empty" : "samsa-sql");
      const settings = { ...properties, "log.retention.ms": "-1" };
      await using node = await startNode({
        logger: silentLogger,
        directory: join(folder, "data"),
        properties: settings,
      });
      await using kafka = new Kafka(node.clientOptions);
      for (const topic of ["customers", "orders", "clicks"]) assert.deepEqual(await readValues(kafka, topic), []);
      let restored = 0;
      const info = (_: string, fields?: Readonly<Record<string, unknown>>): void => {
        restored += Number(fields?.restored ?? 0);
      };
      await using db = await openSql({
        ...node.clientOptions,
        stateDirectory,
        logger: { ...silentLogger, info },
        dialect: "ksqldb",
      });
      const producer = kafka.producer();
      for (const [topic, key, row] of viewChanges)
        await producer.send(topic, { key: key === null ? null : `${key}`, value: row && JSON.stringify(row) });
      const waiting = { timeout: 120_000, interval: 200 };
      for (const [view, expected] of Object.entries(changedViews))
        await context.waitFor(async () => {
          const raw = [`SELECT * FROM ${view}`];
          const found = await db.all(Object.assign(raw, { raw }));
          const texts = found.map((row) =>
            Object.values(row)
              .join()
              .replace(/2024-05-04T(.{8})\.000/, "$1"),
          );
          assert.deepEqual({ [view]: texts.sort() }, { [view]: expected });
          await using table = await kafka.table(view, { key: text, value: text, allowExpiry: true });
          assert.equal(table.rows.size, expected.length, view);
        }, waiting);
      await context.waitFor(async () => {
        const counts = (await readValues(kafka, "COUNTED")).map((value) => Object.values(JSON.parse(value)).join());
        assert.deepEqual(counts.sort(), ["1,cart", "1,home", "3,home"]);
      }, waiting);
      assert.equal(restored > 0, origin === "changelogs", `${restored} records were restored`);
    });

for (const archive of globSync("testdata/consistent-views/*.json.gz", { cwd: import.meta.dirname }))
  for (const origin of ["local state", "changelogs"])
    test(`the consistent views of ${basename(archive, ".json.gz")} continue from their ${origin}, with indexes, serials and a replacement`, async () => {
      const folder = unpack(join(import.meta.dirname, archive));
      const stateDirectory = join(folder, origin === "changelogs" ? "empty" : "samsa-sql");
      const settings = { ...properties, "log.retention.ms": "-1" };
      await using node = await startNode({
        logger: silentLogger,
        directory: join(folder, "data"),
        properties: settings,
      });
      await using kafka = new Kafka(node.clientOptions);
      assert.equal((await readValues(kafka, "clicks")).length, 1);
      let restored = 0;
      const info = (_: string, fields?: Readonly<Record<string, unknown>>): void => {
        restored += Number(fields?.restored ?? 0);
      };
      const logger = { ...silentLogger, info };
      await using service = await openSql({ ...node.clientOptions, stateDirectory, logger, dialect: "postgresql" });
      const db = service.with({ properties: { "samsa.fresh": "on", "samsa.wait.timeout.ms": "120000" } });
      const rowsOf = async (...raw: [string]): Promise<string[]> =>
        (await db.all(Object.assign(raw, { raw }))).map((row) => Object.values(row).join());
      await db.run`INSERT INTO customers (name, tier) VALUES ('Di', 'gold');
        INSERT INTO orders (customer, total) VALUES (4, 12.5);
        UPDATE customers SET name = 'Bob' WHERE id = 2;
        DELETE FROM orders WHERE id = 900;
        INSERT INTO clicks VALUES (5, 'cart', '2024-05-04 09:01:40Z'), (6, 'home', '2024-05-04 09:02:30Z');`;
      const byRef = "SELECT id, name FROM details WHERE ref = '00000000-0000-4000-8000-000000000676'";
      const byTotal = "SELECT id, total FROM details WHERE name = 'Ann' ORDER BY total DESC LIMIT 2";
      const expected: Readonly<Record<string, readonly string[]>> = {
        "SELECT * FROM totals ORDER BY name": [
          "Ann,299,1345.50,8.97",
          "Bob,299,1348.49,8.98",
          "Cy,300,1351.50,8.99",
          "Di,1,12.50,12.50",
        ],
        "SELECT id, name FROM details WHERE tier = 'gold'": ["901,Di"],
        [byRef]: ["4,Bob"],
        [byTotal]: ["897,8.97", "894,8.94"],
        "SELECT * FROM visits ORDER BY page": ["cart,2", "home,4"],
        "SELECT page, n FROM per_minute ORDER BY window_start, page": ["home,1", "cart,2", "home,2"],
        "SELECT id FROM past ORDER BY id": ["3", "5"],
      };
      for (const [query, rows] of Object.entries(expected)) assert.deepEqual(await rowsOf(query), rows, query);
      assert.match(
        JSON.stringify(await db.run`EXPLAIN SELECT id FROM details WHERE name = 'Ann' ORDER BY total DESC`),
        /by_total/,
      );
      assert.equal(restored > 0, origin === "changelogs", `${restored} records were restored`);
      // The second byte of a key is the kind of its row, which is 3 for a block.
      const changelog = "_samsa-sql-default_query_VIEW_DETAILS_4-state-changelog";
      const partitions = [{ topic: changelog, partition: 0, offset: 0 }];
      const kinds: unknown[] = [];
      for await (const { key } of kafka.consumer({ partitions, key: bytes, until: "end" })) kinds.push(key?.[1]);
      assert(kinds.slice(0, 50).includes(3), "the release has flushed no block");
      await db.run`CREATE OR REPLACE MATERIALIZED VIEW totals AS SELECT name, 2 * count(*) AS n FROM details GROUP BY name`;
      assert.deepEqual(await rowsOf("SELECT n FROM totals ORDER BY name"), ["598", "598", "600", "2"]);
    });

for (const archive of globSync("testdata/stored-tables/*.json.gz", { cwd: import.meta.dirname })) {
  const release = basename(archive, ".json.gz");

  for (const origin of ["local state", "changelogs"])
    test(`the stored tables of ${release} continue from their ${origin}, with indexes, sequences and shared, replaced and paused views`, async () => {
      const folder = unpack(join(import.meta.dirname, archive));
      const stateDirectory = join(folder, origin === "changelogs" ? "empty" : "samsa-sql");
      const settings = { ...properties, "log.retention.ms": "-1" };
      await using node = await startNode({
        logger: silentLogger,
        directory: join(folder, "data"),
        properties: settings,
      });
      await using kafka = new Kafka(node.clientOptions);
      // A copy that is made again from its topic would lack the rows.
      await kafka.admin().configs.alter([{ type: "topic", name: "tags", set: { "cleanup.policy": "compact,delete" } }]);
      await kafka.admin().records.delete([{ topic: "tags", partition: 0, offset: 3 }]);
      assert.deepEqual(await readValues(kafka, "tags"), []);
      let restored = 0;
      const info = (_: string, fields?: Readonly<Record<string, unknown>>): void => {
        restored += Number(fields?.restored ?? 0);
      };
      const logger = { ...silentLogger, info };
      await using service = await openSql({ ...node.clientOptions, stateDirectory, logger, dialect: "postgresql" });
      const db = service.with({ properties: { "samsa.fresh": "on", "samsa.wait.timeout.ms": "120000" } });
      const rowsOf = async (query: string, session = db): Promise<string[]> =>
        (await session.all(Object.assign([query], { raw: [query] }))).map((row) => Object.values(row).join());
      const assertRows = async (expected: Readonly<Record<string, readonly string[]>>): Promise<void> => {
        for (const [query, rows] of Object.entries(expected)) assert.deepEqual(await rowsOf(query), rows, query);
      };
      const largest = "SELECT id, cents FROM orders WHERE customer = 1 ORDER BY cents DESC LIMIT 2";
      await assertRows({
        "SELECT * FROM customers ORDER BY id": ["1,Ann,Oslo", "2,Bo,Lund", "3,Cy,Oslo", "4,Di,Lund"],
        "SELECT count(*), sum(cents), sum(length(note)) AS notes FROM orders": ["899,404550,89900"],
        "SELECT * FROM tags ORDER BY 1, 2": ["1,gold", "1,new", "2,new"],
        "SELECT * FROM cities ORDER BY 1": ["Lund,SE", "Oslo,NO"],
        [largest]: ["897,897", "894,894"],
        "SELECT name FROM details ORDER BY id": ["Cy", "Ann", "Bo", "Cy"],
        "SELECT * FROM countries ORDER BY 1": ["NO,2", "SE,2"],
        "SELECT * FROM totals ORDER BY 1": ["1,299,134550", "2,300,134850", "3,300,135150"],
        "SELECT * FROM tagged ORDER BY 1, 2": ["Ann,gold", "Ann,new", "Bo,new"],
      });
      await assert.rejects(rowsOf("SELECT n FROM heads", service), /paused. Run RESUME/);
      assert.match((await readValues(kafka, "heads")).at(-1) ?? "", /"n":3\b/);
      assert.equal(restored > 0, origin === "changelogs", `${restored} records were restored`);
      const groups = (await kafka.admin().groups.list()).map(({ groupId }) => groupId.replace(/^.*query_|_\d+$/g, ""));
      assert.deepEqual(groups.sort(), ["TABLES_DEFAULT", "TABLES_SMALL", "VIEW_TAGGED"]);

      await db.run`INSERT INTO customers (name, town) VALUES ('Ed', 'Oslo');
        INSERT INTO orders (customer, cents) VALUES (1, 1000);
        UPDATE customers SET name = 'Bob' WHERE id = 2;
        UPDATE cities SET country = 'NO' WHERE name = 'Lund';
        DELETE FROM orders WHERE id = 899;
        DELETE FROM tags WHERE tag = 'gold';
        RESUME ALL;`;
      await assertRows({
        "SELECT id FROM customers WHERE name = 'Ed'": ["5"],
        [largest]: ["5001,1000", "897,897"],
        "SELECT id, name FROM details ORDER BY id": ["896,Cy", "897,Ann", "898,Bob", "5001,Ann"],
        "SELECT id FROM details WHERE name = 'Ann' ORDER BY cents DESC": ["5001", "897"],
        "SELECT * FROM countries": ["NO,5"],
        "SELECT * FROM totals ORDER BY 1": ["1,300,135550", "2,300,134850", "3,299,134251"],
        "SELECT * FROM tagged ORDER BY 1": ["Ann,new", "Bob,new"],
        "SELECT n FROM heads": ["5"],
      });
      const explained = await db.run`EXPLAIN SELECT id FROM orders WHERE customer = 1 ORDER BY cents DESC;
        EXPLAIN SELECT id FROM details WHERE name = 'Ann' ORDER BY cents DESC`;
      assert.match(JSON.stringify(explained), /by_cents.*by_name/);
      await db.run`CREATE OR REPLACE MATERIALIZED VIEW totals AS SELECT customer, 2 * count(*) AS n FROM orders GROUP BY 1`;
      await assertRows({ "SELECT n FROM totals ORDER BY customer": ["600", "600", "598"] });
    });

  test(`the records that ${release} has truncated are reported and printed`, async (context) => {
    const directory = join(unpack(join(import.meta.dirname, archive)), "data");
    await using node = await startNode({ logger: silentLogger, directory, properties });
    const isReported = async () => assert.match(JSON.stringify(await json(node, "health")), /records-truncated/);
    await context.waitFor(isReported, { timeout: 60_000 });
    const { stdout } = await samsa("truncated-records", directory, "--json");
    assert.partialDeepStrictEqual(JSON.parse(stdout), { topic: "payments", offset: 1, value: "truncated" });
  });
}
