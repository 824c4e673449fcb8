/** The rows of a database that are older than a column with a default. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SourceChangeDecoder } from "../../../engine/records/source-changes.ts";
import { openImportService } from "../../../testing/open-import-service.ts";

const importAll = "IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public";
const overTopic = "WITH (KAFKA_TOPIC = 'shop.public.users', ENVELOPE = 'DEBEZIUM', FORMAT = 'JSON')";
const id = { name: "id", type: "int32", sqlType: "integer" };
const fee = { name: "fee", type: "numeric as text", sqlType: "numeric", missingValue: '"1.50"' };
const note = { name: "note", type: "string", sqlType: "text", missingValue: '"it\'s a::b"' };

function openUsers() {
  const opened = openImportService();
  opened.define("public.users", {});
  opened.alter("public.users", { columns: [id, fee, note] });
  return opened;
}

test("a row that lacks a column has its missing value, and a NULL stays", async () => {
  const { run, insert, select, planFile } = openUsers();
  await run(`${importAll}; CREATE TABLE own (id int PRIMARY KEY, note text) ${overTopic}`);
  insert("public.users", { id: 1 }, { id: 2, fee: null, note: null }, { id: 3, fee: "2.0", note: "new" });
  assert.equal(
    await select("SELECT fee::text, note FROM users ORDER BY id"),
    '["1.5","it\'s a::b"] [null,null] ["2","new"]',
  );
  assert.equal(await select("SELECT note FROM own WHERE id = 1"), '["it\'s a::b"]');
  assert.deepEqual(await planFile(importAll), []);
});

test("a listed column that cannot hold its missing value is refused", async () => {
  await assert.rejects(
    openUsers().run(`CREATE TABLE own (id int PRIMARY KEY, note int) ${overTopic}`),
    /MISSING_VALUES does not fit the column note/,
  );
});

test("a table cannot list a column before its database has it", async () => {
  const { run, alter } = openUsers();
  const own = (columns: string): string => `CREATE OR REPLACE TABLE own (id int PRIMARY KEY, ${columns}) ${overTopic}`;
  const refusal = /public.users has no column paid .* Migrate the database first/;
  await assert.rejects(run(own("note text, paid boolean")), refusal);
  await run(own("note text"));
  await assert.rejects(run(own("note text, paid boolean")), refusal);
  await assert.rejects(run("ALTER TABLE own ADD paid boolean"), refusal);
  await assert.rejects(run("ALTER TABLE own ADD fee numeric"), /have a default in fee. Import the table again/);
  alter("public.users", { columns: [id, fee, note, { name: "paid", type: "boolean", sqlType: "boolean" }] });
  await run("ALTER TABLE own ADD paid boolean");
  await run("DROP TABLE own");
  alter("public.users", { columns: [id, fee, note] });
  await run(own("note text"));
  await run(`CREATE STREAM history (id int KEY, paid boolean) ${overTopic}`);
  await run(`CREATE TABLE events (id int PRIMARY KEY, after jsonb, op text)
    WITH (KAFKA_TOPIC = 'shop.public.users', FORMAT = 'JSON')`);
  // A file can still list a column that the database has dropped.
  alter("public.users", { columns: [id, fee] });
  await run(own("note text, fee numeric"));
});

test("a column that was listed without its connector's default is reported until it is declared again", async () => {
  const { service, run, alter } = openUsers();
  const table = `TABLE own (id int PRIMARY KEY, note text) ${overTopic}`;
  const topic = "shop.public.users";
  const header = { topic, envelope: "debezium", value: "struct<id int32,note string>", missingValues: { note: '"a"' } };
  const record = {
    key: Buffer.from('{"id":1}'),
    value: Buffer.from('{"before":null,"after":{"id":1,"note":"b"},"source":{},"op":"r"}'),
    timestamp: 0,
    headers: [{ key: "samsa.types", value: Buffer.from(JSON.stringify(header)) }],
  };
  const readReasons = (): string => {
    const reasons: string[] = [];
    const source = service.catalogue.sources.get("OWN") ?? assert.fail();
    new SourceChangeDecoder({ source }, ({ reason }) => void reasons.push(reason)).changeOf(record, undefined);
    return reasons.join();
  };
  alter("public.users", { columns: [id, { name: "note", type: "string", sqlType: "text" }] });
  await run(`CREATE ${table}`);
  assert.match(readReasons(), /NOTE is NULL instead of its default.*CREATE OR REPLACE/);
  alter("public.users", { columns: [id, note] });
  await run(`CREATE OR REPLACE ${table}`);
  assert.equal(readReasons(), "");
});
