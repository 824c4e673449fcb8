/** The creation and the removal of a PostgreSQL source do what they report, or fail. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { eventuallyEquals } from "./conditions.ts";
import { eventually } from "./copied-database.ts";
import { startCopyingNode } from "./migrations/copying-node.ts";
import { PostgresServer } from "./postgres-server.ts";
import { readTopicValues } from "./topic-values.ts";

const postgres = await PostgresServer.start();
const { node, samsa, connector, untilStatus, inPostgres } = await startCopyingNode(postgres);
await eventually(() => connector("GET", ""));
after(async () => {
  await node[Symbol.asyncDispose]();
  await postgres.close();
});

await inPostgres("postgres", "CREATE DATABASE shop");
await inPostgres(
  "shop",
  "CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1); CREATE TABLE old (id int PRIMARY KEY)",
);

const add = (settings: object = {}) =>
  connector("PUT", "shop/config", { "connector.class": "postgresql", url: postgres.url("shop"), ...settings });
const slots = () => inPostgres("postgres", "SELECT slot_name FROM pg_replication_slots");
const untilCopied = (id: number) =>
  eventually(async () =>
    assert.match(JSON.stringify(await readTopicValues(node.kafka, "shop.public.items")), new RegExp(`"id\\W+${id}\\b`)),
  );

test("a new entry of an include list is refused if it matches nothing, but a stored one is not", async () => {
  await assert.rejects(add({ "table.include.list": "items" }), /items matches nothing.*SCHEMA.TABLE/);
  await assert.rejects(add({ "table.include.list": "public.items,public.odl" }), /public.odl matches nothing/);
  await assert.rejects(add({ "schema.include.list": "pubic" }), /pubic matches nothing/);
  await add({ "table.include.list": "public.items,public.old" });
  await untilCopied(1);
  await inPostgres("shop", "DROP TABLE old");
  await add({ "table.include.list": "public.items,public.old", "tasks.max": "1" });
});

test("a source with the name of a deleted one copies the tables again", async () => {
  assert.deepEqual(JSON.parse(await connector("DELETE", "shop?expand=warnings")), { warnings: [] });
  assert.deepEqual([await slots(), await inPostgres("shop", "TABLE pg_publication")], [[], []]);
  await inPostgres("shop", "UPDATE items SET id = 2");
  await add();
  await untilCopied(2);
});

test("connect copy waits for the new snapshot of a source with the name of a deleted one", async () => {
  await connector("DELETE", "shop");
  await inPostgres("shop", "INSERT INTO items VALUES (7)");
  // PostgreSQL creates the new slot only when this transaction has ended.
  const open = inPostgres("shop", "SELECT txid_current(), pg_sleep(3)");
  await samsa("connect", "copy", "shop", postgres.url("shop"));
  assert.match(JSON.stringify(await readTopicValues(node.kafka, "shop.public.items")), /"id\W+7\b/);
  await open;
});

test("a source is not deleted while its slot cannot be dropped, unless the user names the slot", async () => {
  await inPostgres("postgres", "ALTER DATABASE shop ALLOW_CONNECTIONS false");
  await assert.rejects(connector("DELETE", "shop"), /not deleted.*--keep-slot samsa_shop.*pg_drop_replication_slot/);
  await assert.rejects(connector("DELETE", "shop?keep_slot=other"), /has no replication slot other/);
  await untilStatus("shop", /"connector":\{"state":"RUNNING"/);
  const { stderr } = await samsa("connect", "remove", "shop", "--keep-slot", "samsa_shop");
  assert.match(String(stderr), /pg_drop_replication_slot\('samsa_shop'\).*DROP PUBLICATION IF EXISTS "?samsa_shop/);
  assert.deepEqual(await slots(), ["samsa_shop"]);
  await inPostgres("postgres", "ALTER DATABASE shop ALLOW_CONNECTIONS true");
  await inPostgres("shop", "INSERT INTO items VALUES (3)");
  await add();
  await untilCopied(3);
});

test("once the new source has a position of its own, its loss is a failure again", async () => {
  await connector("PUT", "shop/stop");
  await eventually(() => inPostgres("shop", "SELECT pg_drop_replication_slot('samsa_shop')"));
  await inPostgres("shop", "DROP PUBLICATION samsa_shop; CREATE PUBLICATION whole FOR ALL TABLES");
  await connector("PUT", "shop/resume");
  await untilStatus("shop", /FAILED.*was dropped/);
});

test("the deletion of a source names the publication that stays", async () => {
  await connector("DELETE", "shop");
  await add({ "publication.name": "whole" });
  await eventuallyEquals(slots, ["samsa_shop"]);
  assert.match(await connector("DELETE", "shop?expand=warnings"), /publication whole stays.*DROP PUBLICATION/);
  assert.deepEqual(await slots(), []);
});
