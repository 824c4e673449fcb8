/** Columns whose values change, or begin to be read, without a change in the WAL. */
import assert from "node:assert/strict";
import { type DatabaseCase, testDatabaseCases } from "./database-cases.ts";

const cases = new Map<string, DatabaseCase>();

const filled = `CREATE TABLE items (id int PRIMARY KEY, n int, note text); INSERT INTO items VALUES (1, -1, 'a');
  ALTER TABLE items ADD price int DEFAULT 5, ADD shard int DEFAULT 1`;

for (const [event, [ddl = "", statement = ""]] of Object.entries({
  "a column that was added with a default is rewritten": [
    "",
    "ALTER TABLE items ALTER price TYPE int USING price * 100",
  ],
  "a key column that was added with a default is rewritten": [
    "ALTER TABLE items DROP CONSTRAINT items_pkey, ADD PRIMARY KEY (id, shard)",
    "ALTER TABLE items ALTER shard TYPE int USING shard + 1",
  ],
  "a virtual column gets another type": [
    "ALTER TABLE items ADD half numeric GENERATED ALWAYS AS (id * 0.4) VIRTUAL",
    "ALTER TABLE items ALTER half TYPE numeric(2)",
  ],
})) {
  cases.set(`a table is read again if ${event}`, async (create) => {
    const shop = await create(`${filled}; ${ddl}`);
    await shop.configure();
    await shop.addSink("items");
    await shop.untilCopied("items");
    await shop.sql.unsafe(statement);
    await shop.untilCopied("items");
  });
}

cases.set("the status names a table whose integers become oids, but not one after VACUUM FULL", async (create) => {
  const shop = await create(filled);
  await shop.configure({ "snapshot.on.alter": "false" });
  await shop.operations("items", "r1");
  await shop.stop();
  for (const statement of ["VACUUM FULL items", "INSERT INTO items VALUES (2)"]) await shop.sql.unsafe(statement);
  await shop.request("PUT", "/resume");
  await shop.operations("items", "c2");
  await shop.sql.unsafe("ALTER TABLE items ALTER n TYPE oid");
  await shop.untilStatus(/the column n was rewritten/);
  assert.doesNotMatch(await shop.status(), /price/);
});

cases.set("a table is read again if a column is no longer excluded", async (create) => {
  const shop = await create(filled);
  await shop.configure({ "column.exclude.list": "public.items.note" });
  await shop.addSink("items");
  await shop.operations("items", "r1");
  await shop.configure();
  await shop.untilCopied("items");
});

testDatabaseCases("the PostgreSQL source corrects or reports altered columns", cases);
