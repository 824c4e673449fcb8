/** PostgreSQL is replaced by an earlier state of itself, which begins a new timeline like a promoted standby. */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { parsePostgresUrl } from "../../../../packages/connect/src/connectors/postgresql/connections/address.ts";
import { ReplicationStream } from "../../../../packages/connect/src/connectors/postgresql/connections/replication-stream.ts";
import { CopiedDatabase, eventually } from "./copied-database.ts";
import { PostgresServer } from "./postgres-server.ts";
import { openConnectFixture } from "./workers.ts";

type Offset = Record<string, unknown>;

const reported = /changes that only the earlier server had/;

async function offsetOf(shop: CopiedDatabase): Promise<Offset> {
  const { offsets } = (await shop.request("GET", "/offsets")) as { offsets: { offset: Offset }[] };
  return offsets.find(({ offset }) => "lsn" in offset)?.offset ?? {};
}

/** The connector must be stopped. */
async function changeOffset(shop: CopiedDatabase, change: (offset: Offset) => Offset): Promise<void> {
  const offset = change(await offsetOf(shop));
  await shop.request("PATCH", "/offsets", { offsets: [{ partition: { server: shop.name }, offset }] });
}

const asOf08 = (offset: Offset): Offset =>
  Object.fromEntries(Object.entries(offset).filter(([key]) => !/^samsa_(timeline|written)/.test(key)));

const insert = (shop: CopiedDatabase, id: number) => shop.sql.unsafe(`INSERT INTO items VALUES (${id})`);

/** Writes log that gives no records. */
const pad = (shop: CopiedDatabase, bytes: number) =>
  shop.sql.unsafe(`SELECT pg_logical_emit_message(true, 'test', repeat('x', ${bytes}))`);

async function assertOperations(shop: CopiedDatabase, expected: string): Promise<void> {
  const operations = expected.split(" ");
  assert.deepEqual(await shop.operations("items", operations.at(-1) ?? ""), operations);
}

test("the PostgreSQL source misses no change after a failover", { timeout: 600_000 }, async (context) => {
  const [server, fixture] = await Promise.all([PostgresServer.start(), openConnectFixture(context)]);
  context.after(() => server.close());
  const kafka = new Kafka({ brokers: fixture.bootstrap });
  context.after(() => kafka.close());
  const services = { server, kafka, worker: await fixture.startSamsa() };
  const create = async (name: string, settings: Record<string, string> = {}): Promise<CopiedDatabase> => {
    const ddl = "CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1)";
    const shop = await CopiedDatabase.create(context, services, name, ddl);
    await shop.configure(settings);
    await assertOperations(shop, "r1");
    return shop;
  };
  const [running, stopped, idle, earlier, loading, needed, recreated, copy] = await Promise.all([
    create("running"),
    create("stopped"),
    create("idle"),
    create("earlier"),
    create("loading", { profile: "copy" }),
    create("needed", { "snapshot.on.lost.position": "true" }),
    create("recreated"),
    create("copy", { profile: "copy" }),
  ]);
  const lagging = [running, stopped, earlier, loading, needed, recreated, copy];
  const resting = [stopped, idle, earlier, loading, needed, recreated, copy];

  await server.saveStandby("first");
  await pad(idle, 100_000);
  const [end] = await idle.sql.unsafe("SELECT (pg_current_wal_lsn() - '0/0')::float8 AS lsn");
  for (const shop of lagging) await insert(shop, 2);
  for (const shop of lagging) await assertOperations(shop, "r1 c2");
  await eventually(async () => assert(Number((await offsetOf(idle)).lsn) >= end?.lsn));
  await Promise.all(resting.map((shop) => shop.stop()));
  await changeOffset(earlier, asOf08);
  await changeOffset(loading, (offset) => ({
    ...offset,
    samsa_unfinished: '["public.items"]',
    samsa_last_keys: '{"public.items":["2"]}',
  }));
  await server.promote("first");
  // The first change is before the stored positions, and the end of the log is behind them.
  for (const shop of [running, ...resting]) await insert(shop, 3);
  await recreated.sql.unsafe("SELECT pg_drop_replication_slot('samsa_recreated')");
  await recreated.sql.unsafe("SELECT pg_create_logical_replication_slot('samsa_recreated', 'pgoutput')");
  await pad(idle, 1_000_000);
  for (const shop of [running, ...resting]) await insert(shop, 4);
  for (const shop of resting) if (shop !== stopped) await shop.request("PUT", "/resume");

  await context.test("a running task continues at the fork, and reports the lost change", async () => {
    await assertOperations(running, "r1 c2 c3 c4");
    await running.untilStatus(reported);
  });

  await context.test("so does one with an offset of 0.8", async () => {
    await assertOperations(earlier, "r1 c2 c3 c4");
    await earlier.untilStatus(reported);
  });

  await context.test("lost log without records is not reported", async () => {
    await assertOperations(idle, "r1 c3 c4");
    assert.doesNotMatch(await idle.status(), /trace/);
  });

  await context.test("an interrupted snapshot begins again", async () => {
    const operations = await loading.operations("items", "r4");
    assert.deepEqual(operations.slice(-3), ["r1", "r3", "r4"]);
  });

  await context.test("with snapshot.on.lost.position, all rows are read again", () =>
    assertOperations(needed, "r1 c2 r1 r3 r4"),
  );

  await context.test("a copy deletes the row that only the earlier server had", async () => {
    await copy.operations("items", "r4");
    await copy.addSink("items");
    await copy.untilCopied("items");
    await eventually(async () => assert.doesNotMatch(await copy.status(), /trace/));
  });

  await context.test("a slot that begins behind the fork fails the task", () =>
    recreated.untilStatus(/FAILED.*no longer has the changes/),
  );

  await context.test("a stream does not open if the timeline has changed since its position was checked", async () => {
    const address = parsePostgresUrl(recreated.url, { sslMode: "disable", certificates: {} });
    const start = { slot: "samsa_recreated", publication: "any", lsn: 0n, timelineId: 1, onMissingPublication() {} };
    const opening = ReplicationStream.open(address, "test", start, kafka.cluster.world.clock);
    await assert.rejects(
      opening.then((stream) => stream.close()),
      /changed its timeline/,
    );
  });

  await context.test("an offset of 0.8 on the new timeline repeats and reports nothing", async () => {
    await idle.stop();
    await changeOffset(idle, asOf08);
    await insert(idle, 5);
    await idle.request("PUT", "/resume");
    await assertOperations(idle, "r1 c3 c4 c5");
    assert.doesNotMatch(await idle.status(), /trace/);
  });

  await context.test("a failover without lag repeats and reports nothing", async () => {
    await idle.stop();
    await server.saveStandby("second");
    await server.promote("second");
    await insert(idle, 6);
    await idle.request("PUT", "/resume");
    await assertOperations(idle, "r1 c3 c4 c5 c6");
    assert.doesNotMatch(await idle.status(), /trace/);
  });

  await context.test("a task that was stopped during two failovers continues at the first fork", async () => {
    await stopped.request("PUT", "/resume");
    await assertOperations(stopped, "r1 c2 c3 c4");
    await stopped.untilStatus(reported);
  });

  await context.test("without the history, the task continues at its slot", async () => {
    await idle.stop();
    await server.saveStandby("third");
    await idle.request("PUT", "/resume");
    await pad(idle, 100_000);
    await insert(idle, 7);
    await idle.operations("items", "c7");
    await idle.stop();
    await server.promote("third");
    rmSync(server.pathOf("pg_wal/00000004.history"));
    await insert(idle, 8);
    await pad(idle, 1_000_000);
    await insert(idle, 9);
    await idle.request("PUT", "/resume");
    assert.deepEqual((await idle.operations("items", "c9")).slice(-2), ["c8", "c9"]);
    await idle.untilStatus(reported);
  });
});
