/** A standby is down, so queries do not see a commit of the stream yet, or the stream is held back. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { CopiedDatabase, eventually } from "./copied-database.ts";
import { PostgresServer } from "./postgres-server.ts";
import { openConnectFixture } from "./workers.ts";

test("the PostgreSQL source queries values after their commit is visible, or reports them", {
  timeout: 300_000,
}, async (context) => {
  const [server, fixture] = await Promise.all([PostgresServer.start(), openConnectFixture(context)]);
  context.after(() => server.close());
  const kafka = new Kafka({ brokers: fixture.bootstrap });
  context.after(() => kafka.close());
  const shop = await CopiedDatabase.create(
    context,
    { server, kafka, worker: await fixture.startSamsa() },
    "shop",
    `CREATE TABLE items (id int PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (n * 2) STORED, v text);
     ALTER TABLE items ALTER v SET STORAGE EXTERNAL; INSERT INTO items VALUES (1, 1, DEFAULT, repeat('x', 3000))`,
  );
  const setStandbys = async (names: string): Promise<void> => {
    await shop.sql.unsafe(`ALTER SYSTEM SET synchronous_standby_names = '${names}'`);
    await shop.sql.unsafe("SELECT pg_reload_conf()");
    const current = "SELECT FROM pg_settings WHERE name = 'synchronous_standby_names' AND setting = $1";
    await eventually(async () => assert.equal((await shop.sql.unsafe(current, [names])).length, 1));
  };
  await shop.configure();
  await shop.addSink("items");
  await shop.untilCopied("items");

  await context.test("it waits for a standby that is down", async () => {
    await setStandbys("FIRST 1 (shop_standby)");
    const update = shop.sql.unsafe("UPDATE items SET id = 2, n = 2").execute();
    const isLong = "SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND now() - query_start > '15 s'";
    await eventually(async () => assert.equal((await shop.sql.unsafe(isLong)).length, 1));
    await setStandbys("");
    await update;
    await shop.untilCopied("items");
    assert.doesNotMatch(await shop.status(), /trace/);
  });

  await context.test("it names a standby that holds its slot back, until the wait ends", async () => {
    const listSlots = async (names: string): Promise<void> => {
      await shop.sql.unsafe(`ALTER SYSTEM SET synchronized_standby_slots = '${names}'`);
      await shop.sql.unsafe("SELECT pg_reload_conf()");
    };
    await shop.sql.unsafe("SELECT pg_create_physical_replication_slot('stopped', true)");
    await shop.sql.unsafe("CREATE TABLE others (id int PRIMARY KEY)");
    const settings = { url: shop.url, "slot.failover": "false", "table.include.list": "public.others" };
    await shop.request("PUT", "-plain/config", { "connector.class": "postgresql", ...settings });
    await eventually(async () => assert.deepEqual(await shop.slots(), ["active", "active"]));
    await listSlots('Stopped, "unknown"');
    await shop.sql.unsafe("UPDATE items SET n = 4");
    await shop.untilStatus(/standby with the slot stopped has them/);
    assert.match(await shop.status(), /standby with the slot unknown has them/);
    await listSlots("stopped");
    await eventually(async () => assert.doesNotMatch(await shop.status(), /unknown/));
    assert.doesNotMatch(JSON.stringify(await shop.request("GET", "-plain/status")), /trace/);
    await listSlots("");
    await shop.request("DELETE", "-plain");
    await shop.untilCopied("items");
    await eventually(async () => assert.doesNotMatch(await shop.status(), /trace/));
  });

  await context.test("it reports the values if it is the standby itself", async () => {
    await setStandbys("*");
    await shop.sql.unsafe("UPDATE items SET n = 3");
    await shop.untilStatus(/values of public.items may be outdated or missing/);
  });
});
