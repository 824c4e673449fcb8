/** What a connector finds at its first start: a slot, earlier records, and keys that changes cannot have. */
import assert from "node:assert/strict";
import { type DatabaseCase, testDatabaseCases } from "./database-cases.ts";

const cases = new Map<string, DatabaseCase>();

const items = "CREATE TABLE items (id int PRIMARY KEY, n int); INSERT INTO items VALUES (1, 1)";
const twice = "twice int GENERATED ALWAYS AS (n * 2) STORED";
const keyless = `CREATE TABLE items (n int, ${twice}); ALTER TABLE items REPLICA IDENTITY FULL; INSERT INTO items VALUES (1)`;
const createSlot = "SELECT pg_create_logical_replication_slot('samsa_' || current_database(), 'pgoutput')";

for (const [mode, expected] of Object.entries({ no_data: ["c2", "c3"], initial: ["r1", "r2", "c3"] })) {
  cases.set(`a change in an existing slot is written once with snapshot.mode=${mode}`, async (create) => {
    const shop = await create(`${items}; CREATE PUBLICATION own FOR TABLE items`);
    for (const statement of [createSlot, "INSERT INTO items VALUES (2)"]) await shop.sql.unsafe(statement);
    await shop.configure({ "snapshot.mode": mode, "publication.name": "own" });
    await (mode === "initial" ? shop.operations("items", "r2") : shop.untilStreaming());
    await shop.sql.unsafe("INSERT INTO items VALUES (3)");
    assert.deepEqual(await shop.operations("items", "c3"), expected);
    assert.doesNotMatch(await shop.status(), /trace/);
  });
}

cases.set("with snapshot.mode=when_needed, a dropped slot causes a snapshot", async (create) => {
  const shop = await create(items);
  await shop.configure({ "snapshot.mode": "when_needed" });
  await shop.operations("items", "r1");
  await shop.stop();
  await shop.sql.unsafe(`SELECT pg_drop_replication_slot('samsa_' || current_database())`);
  await shop.sql.unsafe("INSERT INTO items VALUES (2)");
  await shop.request("PUT", "/resume");
  await shop.operations("items", "r2");
  await shop.sql.unsafe("INSERT INTO items VALUES (3)");
  assert.deepEqual(await shop.operations("items", "c3"), ["r1", "r1", "r2", "c3"]);
});

cases.set("without snapshots, the status names an existing slot that had no publication", async (create) => {
  const shop = await create(items);
  for (const statement of [createSlot, "INSERT INTO items VALUES (2)"]) await shop.sql.unsafe(statement);
  await shop.configure({ "snapshot.mode": "no_data" });
  await shop.untilStatus(/earlier changes in the replication slot \w+ were skipped/);
});

cases.set("without snapshots, the status names a table that was altered after its slot was created", async (create) => {
  const shop = await create(`${items}; CREATE PUBLICATION own FOR TABLE items`);
  for (const statement of [createSlot, "INSERT INTO items VALUES (2)", "ALTER TABLE items ADD m int DEFAULT 7"])
    await shop.sql.unsafe(statement);
  await shop.configure({ "snapshot.mode": "no_data", "publication.name": "own" });
  await shop.untilStatus(/records of public.items may be outdated/);
});

for (const added of ["TABLE items", "TABLES IN SCHEMA public", undefined]) {
  cases.set(
    `the status names a table that ${added ? `ADD ${added}` : "the connector"} publishes after the slot's start`,
    async (create) => {
      const shop = await create(`${items}; CREATE PUBLICATION own`);
      for (const statement of [createSlot, "INSERT INTO items VALUES (2)"]) await shop.sql.unsafe(statement);
      if (added) await shop.sql.unsafe(`ALTER PUBLICATION own ADD ${added}`);
      await shop.configure({ "snapshot.mode": "no_data", "publication.name": "own" });
      await shop.untilStatus(/public.items was added to the publication/);
    },
  );
}

cases.set("without a list of earlier tables, the status names the topic of a dropped table", async (create) => {
  const shop = await create(`${items}; CREATE TABLE others (id int PRIMARY KEY)`);
  await shop.configure();
  await shop.operations("items", "r1");
  await shop.stop();
  await shop.sql.unsafe("DROP TABLE items");
  await shop.request("PATCH", "/offsets", {
    offsets: [{ partition: { server: shop.name, samsa: "tables" }, offset: null }],
  });
  await shop.request("DELETE", "/offsets");
  await shop.request("PUT", "/resume");
  await shop.untilStatus(/public.items has earlier records, but no table/);
});

cases.set(
  "after two resets, the status names a routed table of a dropped schema, but no empty or excluded one",
  async (create) => {
    const shop = await create(`CREATE SCHEMA "a.b"; CREATE TABLE "a.b"."ö.l" (id int PRIMARY KEY);
    CREATE TABLE "a.b".empty (id int PRIMARY KEY); CREATE TABLE others (id int PRIMARY KEY); ${items};
    INSERT INTO "a.b"."ö.l" VALUES (2)`);
    await shop.configure({
      transforms: "route",
      "transforms.route.type": "org.apache.kafka.connect.transforms.RegexRouter",
      "transforms.route.regex": ".*",
      "transforms.route.replacement": `${shop.name}.public.all`,
    });
    for (const last of ["r1", "r2"]) await shop.operations("all", last);
    await shop.stop();
    await shop.sql.unsafe('DROP SCHEMA "a.b" CASCADE');
    for (const _ of [1, 2]) await shop.request("DELETE", "/offsets");
    assert.deepEqual(await shop.request("GET", "/offsets"), { offsets: [] });
    await shop.request("PATCH", "/config", { "table.exclude.list": "public.items" });
    await shop.request("PUT", "/resume");
    await shop.untilStatus(/The table a.b.ö.l has earlier records/);
    assert.doesNotMatch(await shop.status(), /empty|items|no table/);
  },
);

for (const isChanged of [true, false]) {
  cases.set(
    `a publication that is newer than the slot is ${isChanged ? "reported after a" : "not reported without an earlier"} change`,
    async (create) => {
      const shop = await create(items);
      await shop.sql.unsafe(createSlot);
      if (isChanged) await shop.sql.unsafe("INSERT INTO items VALUES (2)");
      for (const statement of ["CREATE PUBLICATION own FOR TABLE items", "INSERT INTO items VALUES (3)"])
        await shop.sql.unsafe(statement);
      await shop.configure({ "snapshot.mode": "no_data", "publication.name": "own" });
      assert.deepEqual(await shop.operations("items", "c3"), ["c3"]);
      if (isChanged) await shop.untilStatus(/skipped changes .* publication own did not exist/);
      else assert.doesNotMatch(await shop.status(), /trace/);
    },
  );
}

for (const mode of ["initial", "no_data"]) {
  cases.set(
    `after a reset of the offsets with snapshot.mode=${mode}, the status says that copies can differ`,
    async (create) => {
      const shop = await create(items);
      await shop.configure({ "snapshot.mode": mode });
      await (mode === "initial" ? shop.operations("items", "r1") : shop.untilStreaming());
      await shop.sql.unsafe("INSERT INTO items VALUES (2)");
      await shop.operations("items", "c2");
      await shop.stop();
      await shop.sql.unsafe("DELETE FROM items");
      await shop.request("DELETE", "/offsets");
      await shop.request("PUT", "/resume");
      await shop.untilStatus(/topic of public.items has earlier records/);
    },
  );
}

for (const key of ["twice", "id, twice"]) {
  cases.set(`the status names the generated column in the primary key (${key})`, async (create) => {
    const shop = await create(
      `CREATE TABLE items (id int, n int, ${twice}, PRIMARY KEY (${key})); CREATE PUBLICATION own`,
    );
    await shop.configure({ "publication.name": "own" });
    await shop.untilStreaming();
    await shop.sql.unsafe("INSERT INTO items VALUES (1, 1), (1, 2)");
    await shop.untilStatus(/lack the generated key columns twice/);
  });
}

cases.set("without snapshots, the status names the generated columns of a table without a key", async (create) => {
  const shop = await create(`${keyless}; CREATE PUBLICATION own`);
  await shop.configure({ "publication.name": "own", "snapshot.mode": "no_data" });
  await shop.untilStreaming();
  await shop.sql.unsafe("INSERT INTO items VALUES (2)");
  await shop.untilStatus(/PostgreSQL refuses its updates.*twice of public.items are left out/);
});

cases.set("an updated table is not published if its replica identity has a generated column", async (create) => {
  const shop = await create(
    `${keyless}; UPDATE items SET n = 2; CREATE PUBLICATION own; SELECT pg_stat_force_next_flush()`,
  );
  await assert.rejects(shop.configure({ "publication.name": "own" }), /publish_generated_columns/);
});

for (const [kind, ddl] of Object.entries({
  "no key": "",
  "a generated key": "ALTER TABLE items ADD PRIMARY KEY (twice)",
})) {
  cases.set(`an updated table with ${kind} gets a publication with generated columns`, async (create) => {
    const shop = await create(`${keyless}; ${ddl}; UPDATE items SET n = 3; SELECT pg_stat_force_next_flush()`);
    await shop.configure();
    await shop.addSink("items");
    await shop.untilCopied("items");
    await shop.sql.unsafe("UPDATE items SET n = 2");
    await shop.untilCopied("items");
    assert.doesNotMatch(await shop.status(), /trace/);
  });
}

cases.set("the status names the columns of a table's second entry in message.key.columns", async (create) => {
  const shop = await create(items);
  await shop.configure({ "message.key.columns": "public.*:n;public.items:id,n,other" });
  await shop.untilStatus(/key of public.items lacks id, because/);
});

cases.set("after Debezium's offset, the status names the tables that Debezium gives another key", async (create) => {
  const shop = await create(`${items}; CREATE UNIQUE INDEX ON items (n, id);
    CREATE TABLE links (a int, b int, PRIMARY KEY (b, a)); CREATE TABLE listed (LIKE links INCLUDING ALL);
    CREATE TABLE tags (a int, b int, UNIQUE (a) INCLUDE (b)); ALTER TABLE tags REPLICA IDENTITY FULL;
    CREATE TABLE same (a int NOT NULL UNIQUE); ALTER TABLE same REPLICA IDENTITY USING INDEX same_a_key;
    CREATE TABLE two (a int UNIQUE, b int NOT NULL UNIQUE); ALTER TABLE two REPLICA IDENTITY USING INDEX two_b_key`);
  await shop.configure({ "message.key.columns": "public.listed:b,a;public.*:tenant" });
  await shop.operations("items", "r1");
  await shop.stop();
  await shop.request("PATCH", "/offsets", { offsets: [{ partition: { server: shop.name }, offset: { lsn: 1000 } }] });
  await shop.request("PUT", "/resume");
  await shop.untilStatus(/add public.links:b,a;public.tags:a,b;public.two:a to message.key.columns/);
});

testDatabaseCases("the PostgreSQL source continues an existing slot, and reports incomplete keys", cases);
