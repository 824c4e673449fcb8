/** Writes to tables whose topics have the records of other producers. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { startTestNodeFixture } from "../../../tools/node-fixture.ts";
import { readTopicRecords, type StoredRecord } from "../../engine/topics/topic-records.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import { openSqlService } from "../service/open-service.ts";
import type { SqlService } from "../service/sql-service.ts";

const servers = new Map<string, SqlService>();
after(() => Promise.all([...servers.values()].map((each) => each[Symbol.asyncDispose]())));
const { brokers, kafka, directory } = await startTestNodeFixture();
const producer = kafka.producer();
const sessionOf = (settings: object = {}) => ({
  properties: new Map(Object.entries({ "samsa.sql.dialect": "postgresql", ...settings })),
  variables: new Map(),
});
const forwardQuery: QueryForwarder = async function* ({ endpoint, body, signal }) {
  const { sql, properties } = JSON.parse(body);
  const result = await servers.get(endpoint)?.query(sql, sessionOf(properties), { signal });
  assert(result?.type === "rows");
  for await (const { columns } of result.rows) yield JSON.stringify(columns);
};

/** The function returns the rows of the last statement. */
async function open(name: string): Promise<(...texts: string[]) => Promise<string>> {
  const [endpoint, stateDirectory] = [`${name}:1`, `${directory}/${name}`];
  const server = await openSqlService({ brokers, stateDirectory, logger: silentLogger, endpoint, forwardQuery });
  servers.set(endpoint, server);
  const session = sessionOf({ "samsa.fresh": "on" });
  return async (...texts) => {
    const rows: string[] = [];
    for (const text of texts) {
      rows.length = 0;
      for await (const batch of (await server.prepare(text, session)).run([], new AbortController()))
        rows.push(...batch.map(String));
    }
    return rows.join(" ");
  };
}

const [sql, other] = [await open("first"), await open("second")];

async function createTable(name: string, key: string, properties: string): Promise<void> {
  await kafka.admin().topics.create([{ name, partitions: 1, configs: { "cleanup.policy": "compact" } }]);
  await sql(`CREATE TABLE ${name} (id ${key} PRIMARY KEY, n int) WITH (KAFKA_TOPIC = '${name}', ${properties})`);
}

/** The records that remain once compaction has removed the tombstones. */
async function compacted(topic: string): Promise<StoredRecord[]> {
  const latest = new Map<string, StoredRecord>();
  const options = { endsWithLast: true, signal: new AbortController().signal };
  for await (const batch of readTopicRecords(kafka, new Map([[topic, "earliest"]]), options))
    for (const record of batch) latest.set(`${record.partition} ${record.key?.toString("hex")}`, record);
  return [...latest.values()].filter(({ value }) => value !== null);
}

const produce = (topic: string, count: number, n: number) =>
  Promise.all(Array.from({ length: count }, (_, id) => producer.send(topic, { key: `${id}`, value: `{"n":${n}}` })));

test("an UPDATE keeps the headers of a record, except those that describe its bytes", async () => {
  await createTable("traced", "int", "FORMAT = 'JSON'");
  const kept = [
    { key: "tenant", value: "a" },
    { key: "tenant", value: Buffer.from([255]) },
    { key: "flag", value: null },
  ];
  const headers = [...kept, { key: "samsa.types", value: "{}" }];
  for (const key of ["1", "2"]) await producer.send("traced", { key, value: '{"n":0}', headers });
  const textOf = (all: readonly { key: string; value: string | Uint8Array | null }[] = []) =>
    all.map(({ key, value }) => [key, value && Buffer.from(value).toString("hex")]);
  // The second server passes its records to the first.
  for (const run of [sql, other]) {
    await run("UPDATE traced SET n = n + 1 WHERE id = 1", "UPDATE traced SET n = n + 1");
    await run("INSERT INTO traced VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET n = traced.n + 1");
    await run("BEGIN", "UPDATE traced SET n = n + 1", "UPDATE traced SET n = n + 1", "COMMIT");
    const records = await compacted("traced");
    assert.deepEqual(
      records.map((record) => textOf(record.headers?.headers)),
      [textOf(kept), textOf(kept)],
    );
  }
  assert.equal(await sql("SELECT n FROM traced ORDER BY id"), "10 6");
});

for (const isStored of [true, false])
  for (const [name, rows, statements] of [
    ["deleted", 20, ["DELETE FROM $ WHERE id = 1", "DELETE FROM $ WHERE n = 1"]],
    ["updated", 20, ["BEGIN", "UPDATE $ SET n = 2", "DELETE FROM $ WHERE n = 2", "COMMIT"]],
    ["truncated", 10_500, ["TRUNCATE $"]],
  ] as const)
    test(`compaction revives no ${name} row that has records in two partitions, with STORED = ${isStored}`, async () => {
      const topic = `${name}_${isStored}`;
      await createTable(topic, "int", `FORMAT = 'JSON', STORED = ${isStored}`);
      await produce(topic, rows, 0);
      await kafka.admin().topics.addPartitions([{ name: topic, partitions: 3 }]);
      for (let id = 0; id < 20; id++)
        await producer.send(topic, { key: `${id}`, value: '{"n":1}', partition: 1 + (id % 2) });
      // The first statement finds the newest records in the copy, or else after it.
      if (name !== "updated") assert.equal(await sql(`SELECT sum(n) FROM ${topic}`), "20");
      await other(...statements.map((text) => text.replace("$", topic)));
      assert.equal((await compacted(topic)).length, 0);
      assert.equal(await sql(`INSERT INTO ${topic} VALUES (1, 5)`, `SELECT id, n FROM ${topic}`), "1,5");
    });

for (const isStored of [true, false])
  test(`compaction revives no row whose key has no quotes, with STORED = ${isStored}`, async () => {
    const topic = `plain_${isStored}`;
    await createTable(topic, "text", `FORMAT = 'JSON', STORED = ${isStored}`);
    for (const key of ["a", "b", "c"]) await producer.send(topic, { key, value: '{"n":0}' });
    await sql(`DELETE FROM ${topic} WHERE id = 'a'`, `UPDATE ${topic} SET n = 1`);
    assert.equal(await sql(`SELECT sum(n) FROM ${topic}`), "2");
    await sql(`DELETE FROM ${topic} WHERE id = 'b'`);
    assert.deepEqual(
      (await compacted(topic)).map(({ key, value }) => `${key} ${value}`),
      ['c {"n":1}'],
    );
  });
