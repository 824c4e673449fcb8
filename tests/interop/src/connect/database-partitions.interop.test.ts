/** Changes of PostgreSQL's partitions and publications either reach the copy, or are named in the status. */
import assert from "node:assert/strict";
import { eventually } from "./copied-database.ts";
import { type DatabaseCase, testDatabaseCases } from "./database-cases.ts";

const cases = new Map<string, DatabaseCase>();

const items = "CREATE TABLE items (id int PRIMARY KEY, v varchar(10)); INSERT INTO items VALUES (1, 'a'), (2, 'b')";

cases.set(
  "the PostgreSQL source takes no snapshot for offsets of an earlier version, or for ALTERs that change no value",
  async (create) => {
    const shop = await create(`CREATE TABLE items (id int PRIMARY KEY, v varchar(10)) PARTITION BY RANGE (id);
    CREATE TABLE low PARTITION OF items FOR VALUES FROM (0) TO (100); INSERT INTO items VALUES (1, 'a');
    CREATE TABLE high (LIKE items INCLUDING ALL)`);
    await shop.configure({
      "column.exclude.list": "public.items.hidden",
      "optional.exclusions": "public.items.hidden",
    });
    await shop.operations("items", "r1");
    const whileStopped = async (change: () => Promise<unknown>, id: number): Promise<void> => {
      await shop.stop();
      await change();
      await shop.sql.unsafe(`INSERT INTO items VALUES (${id}, 'new')`);
      await shop.request("PUT", "/resume");
      await shop.operations("items", `c${id}`);
      await eventually(async () => assert.equal((await position()).samsa_unfinished, "[]"));
    };
    const position = async (): Promise<Record<string, unknown>> => {
      const { offsets } = (await shop.request("GET", "/offsets")) as { offsets: { offset: Record<string, unknown> }[] };
      return offsets.find(({ offset }) => "lsn" in offset)?.offset ?? {};
    };
    await whileStopped(async () => {
      const { samsa_slot: _, samsa_database: __, ...offset } = await position();
      await shop.request("DELETE", "/offsets");
      await shop.request("PATCH", "/offsets", { offsets: [{ partition: { server: shop.name }, offset }] });
    }, 2);
    const harmless = `ALTER TABLE items ALTER v TYPE varchar(20), ADD note text, ADD hidden int DEFAULT 1;
    ALTER TABLE items ALTER note SET DEFAULT 'none'; ALTER TABLE high ALTER v TYPE varchar(20), ADD note text, ADD hidden int;
    ALTER TABLE items ATTACH PARTITION high FOR VALUES FROM (100) TO (200)`;
    await whileStopped(() => shop.sql.unsafe(harmless), 3);
    await whileStopped(() => shop.sql.unsafe("VACUUM FULL items"), 4);
    assert.deepEqual(await shop.operations("items", "c4"), ["r1", "c2", "c3", "c4"]);
  },
);

cases.set("ALTERs that change values of a partitioned PostgreSQL table reach the sink's table", async (create) => {
  const shop = await create(`CREATE TABLE items (id int PRIMARY KEY, v int) PARTITION BY RANGE (id);
    CREATE TABLE low PARTITION OF items FOR VALUES FROM (0) TO (100); INSERT INTO items VALUES (1, 1);
    CREATE TABLE high (LIKE items INCLUDING ALL); INSERT INTO high VALUES (100, 1)`);
  await shop.configure();
  await shop.addSink("items");
  await shop.untilCopied("items");
  for (const action of ["ATTACH PARTITION high DEFAULT", "ALTER v TYPE int USING v * 2", "ADD n int DEFAULT 7"]) {
    await shop.sql.unsafe(`ALTER TABLE items ${action}`);
    await shop.request("POST", "/restart?includeTasks=true");
    await shop.untilCopied("items");
  }
});

cases.set(
  "the PostgreSQL source's status names dropped tables and partitions, even a partition that existed only while the source was stopped",
  async (create) => {
    const parted = (table: string): string => `CREATE TABLE ${table} (id int PRIMARY KEY) PARTITION BY RANGE (id);
    CREATE TABLE ${table}_low PARTITION OF ${table} FOR VALUES FROM (0) TO (100); INSERT INTO ${table} VALUES (1);`;
    const shop = await create(`${parted("a")} ${parted("b")} ${items}`);
    await shop.configure({ "table.include.list": "public.a,public.b,public.items" });
    await shop.operations("items", "r2");
    await shop.sql.unsafe("INSERT INTO a VALUES (2)");
    await shop.operations("a", "c2");
    assert.doesNotMatch(await shop.status(), /trace/);
    await shop.stop();
    await shop.sql.unsafe("CREATE TABLE b_high PARTITION OF b DEFAULT; INSERT INTO b VALUES (100)");
    await shop.sql.unsafe("DROP TABLE b_high, items; ALTER TABLE a DETACH PARTITION a_low");
    await shop.request("PUT", "/resume");
    for (const text of ["partition of public.a was", "partition of public.b was", "public.items was dropped"])
      await shop.untilStatus(new RegExp(text));
  },
);

cases.set("the PostgreSQL source's status names the operations that a publication leaves out", async (create) => {
  const shop = await create(`${items}; CREATE PUBLICATION part FOR ALL TABLES WITH (publish = 'insert')`);
  await shop.configure({ "publication.name": "part", "skipped.operations": "u,t" });
  await shop.untilStatus(/RUNNING.*part leaves out delete:/);
});

cases.set("the status names a PostgreSQL partition whose replica identity does not fit its table", async (create) => {
  const partitioned = (name: string, key: string): string =>
    `CREATE TABLE ${name} (id int NOT NULL, v int NOT NULL ${key}) PARTITION BY RANGE (id);
    CREATE TABLE ${name}_rest PARTITION OF ${name} DEFAULT;`;
  const shop = await create(`${partitioned("fitting", ", PRIMARY KEY (id)")} ${partitioned("keyless", "")}
    ${partitioned("other", ", PRIMARY KEY (id)")} ALTER TABLE keyless_rest ADD PRIMARY KEY (id);
    CREATE UNIQUE INDEX by_v ON other_rest (v); ALTER TABLE other_rest REPLICA IDENTITY USING INDEX by_v;
    CREATE PUBLICATION everything FOR ALL TABLES WITH (publish_via_partition_root)`);
  await shop.configure({ "publication.name": "everything" });
  await shop.untilStreaming();
  for (const table of ["fitting", "keyless", "other"]) await shop.sql.unsafe(`INSERT INTO ${table} VALUES (1, 1)`);
  for (const table of ["keyless", "other"]) await shop.untilStatus(new RegExp(`A partition of public.${table} has`));
  assert.doesNotMatch(await shop.status(), /fitting/);
});

cases.set(
  "a PostgreSQL row is deleted if its table has a wider replica identity than its partition",
  async (create) => {
    const shop = await create(`CREATE TABLE items (id int PRIMARY KEY, v int NOT NULL) PARTITION BY RANGE (id);
    CREATE TABLE rest PARTITION OF items DEFAULT; INSERT INTO items VALUES (1, 1);
    CREATE UNIQUE INDEX wide ON items (id, v); ALTER TABLE items REPLICA IDENTITY USING INDEX wide`);
    await shop.configure();
    await shop.operations("items", "r1");
    await shop.sql.unsafe("DELETE FROM items");
    assert.deepEqual(await shop.operations("items", "d1"), ["r1", "d1"]);
  },
);

cases.set("a primary key that is partly published is replaced by the replica identity, or reported", async (create) => {
  const shop = await create(`CREATE TABLE items (id int NOT NULL, tenant int, hidden int, PRIMARY KEY (tenant, hidden));
    CREATE TABLE events (LIKE items INCLUDING ALL); INSERT INTO items VALUES (1, 1, 1), (2, 1, 2);
    CREATE UNIQUE INDEX by_id ON items (id); ALTER TABLE items REPLICA IDENTITY USING INDEX by_id;
    CREATE PUBLICATION listed FOR TABLE items (id, tenant), events (id, tenant)`);
  await shop.configure({ "publication.name": "listed" });
  await shop.untilStatus(/list for public.events lacks a part of its key/);
  assert.deepEqual(await shop.operations("items", "r2"), ["r1", "r2"]);
  assert.doesNotMatch(await shop.status(), /public.items/);
});

const twoLevels = `CREATE TABLE items (id int PRIMARY KEY, v int, secret text) PARTITION BY RANGE (id);
  CREATE TABLE low PARTITION OF items FOR VALUES FROM (0) TO (100) PARTITION BY RANGE (id);
  CREATE TABLE lowest PARTITION OF low DEFAULT; CREATE TABLE high PARTITION OF items DEFAULT;
  INSERT INTO items VALUES (1, 1, 'x'), (2, 2, 'x'), (3, 3, 'x'), (100, 4, 'x')`;

cases.set("a snapshot of sub-partitions uses the row filter of the topmost published table", async (create) => {
  const shop = await create(`${twoLevels}; CREATE PUBLICATION listed
    FOR TABLE low WHERE (id <> 2), lowest WHERE (id <> 1), high WITH (publish_via_partition_root)`);
  await shop.configure({ "publication.name": "listed" });
  assert.deepEqual(await shop.operations("items", "r100"), ["r1", "r3", "r100"]);
});

cases.set("a table gets a snapshot when one of its partitions gets another row filter", async (create) => {
  const shop = await create(`${twoLevels}; CREATE PUBLICATION listed FOR TABLE lowest WHERE (id <> 2), high`);
  await shop.configure({ "publication.name": "listed" });
  await shop.addSink("items");
  await shop.operations("items", "r100");
  await shop.sql.unsafe("ALTER PUBLICATION listed SET TABLE lowest, high");
  await shop.untilCopied("items");
  await shop.untilStatus(/public.items was replaced, or was not read or published/);
  await shop.sql.unsafe(`CREATE TABLE late PARTITION OF items FOR VALUES FROM (200) TO (300);
    INSERT INTO items VALUES (200); ALTER PUBLICATION listed ADD TABLE late`);
  await shop.untilCopied("items");
});

cases.set("the status names a table whose partitions are published with different columns", async (create) => {
  const shop = await create(`${twoLevels}; CREATE PUBLICATION listed FOR TABLE lowest (id, v), high`);
  await shop.configure({ "publication.name": "listed" });
  await shop.untilStatus(/partitions of public.items are published with different column lists/);
});

cases.set("a new partition does not make the connector override the row filters of the others", async (create) => {
  const shop = await create(`${twoLevels};
    CREATE PUBLICATION listed FOR TABLE low WHERE (id <> 2), high WITH (publish_via_partition_root)`);
  await shop.configure({ "publication.name": "listed" });
  await shop.operations("items", "r100");
  await shop.sql.unsafe("CREATE TABLE late PARTITION OF items FOR VALUES FROM (200) TO (300)");
  await shop.untilStatus(/a partition of public.items is not in the publication/);
  await shop.request("POST", "/snapshots", { table: "public.items" });
  await shop.untilStatus(/snapshot of public.items is cancelled/);
  await shop.sql.unsafe("INSERT INTO items VALUES (200); ALTER PUBLICATION listed ADD TABLE late");
  assert(!(await shop.operations("items", "r200")).includes("r2"));
});

cases.set("the status names a publication without TRUNCATE if truncate records are wanted", async (create) => {
  const shop = await create(
    `${items}; CREATE PUBLICATION few FOR TABLE items WITH (publish = 'insert, update, delete')`,
  );
  await shop.configure({ "publication.name": "few", "skipped.operations": "none" });
  await shop.untilStatus(/publication few leaves out truncate/);
});

cases.set("the status names a table with a partition that is unlogged", async (create) => {
  const shop = await create(`${twoLevels}; ALTER TABLE lowest SET UNLOGGED`);
  await shop.configure();
  await shop.untilStatus(/Changes are not read: the partition public.lowest/);
});

cases.set("the status reports the TRUNCATE of a partition, which PostgreSQL does not send", async (create) => {
  const shop = await create(`${twoLevels}; CREATE TABLE whole (LIKE items INCLUDING ALL) PARTITION BY RANGE (id);
    CREATE TABLE rest PARTITION OF whole DEFAULT; INSERT INTO whole VALUES (1)`);
  await shop.configure({ "skipped.operations": "none" });
  await shop.operations("whole", "r1");
  await shop.sql.unsafe("TRUNCATE low");
  await shop.untilStatus(/A partition of public.items was truncated/);
  await shop.sql.unsafe("TRUNCATE whole");
  await shop.operations("whole", "t");
  await shop.sql.unsafe("CREATE TABLE last (id int PRIMARY KEY); INSERT INTO last VALUES (1)");
  await shop.operations("last", "r1");
  assert.doesNotMatch(await shop.status(), /public.whole/);
});

const oneLevel = `CREATE TABLE items (id int PRIMARY KEY, v int) PARTITION BY RANGE (id);
  CREATE TABLE low PARTITION OF items FOR VALUES FROM (0) TO (100); INSERT INTO items VALUES (1, 1)`;

for (const [condition, statements] of Object.entries({
  "is created, filled and attached in one transaction": `CREATE TABLE high (LIKE items);
    INSERT INTO high VALUES (100); ALTER TABLE items ATTACH PARTITION high DEFAULT`,
  "is attached with its parent": `CREATE TABLE high (LIKE items) PARTITION BY RANGE (id);
    CREATE TABLE rest PARTITION OF high DEFAULT; INSERT INTO high VALUES (100); COMMIT;
    ALTER TABLE items ATTACH PARTITION high DEFAULT`,
  "is filled before it is set LOGGED": `CREATE UNLOGGED TABLE high PARTITION OF items DEFAULT;
    INSERT INTO items VALUES (100); ALTER TABLE high SET LOGGED`,
  "is detached, changed and attached again": `ALTER TABLE items DETACH PARTITION low;
    INSERT INTO low VALUES (100); ALTER TABLE items ATTACH PARTITION low DEFAULT`,
})) {
  cases.set(`a table gets a snapshot if a partition ${condition}`, async (create) => {
    const shop = await create(oneLevel);
    await shop.configure({ "table.include.list": "public.items" });
    await shop.addSink("items");
    await shop.untilCopied("items");
    await shop.sql.unsafe(statements);
    await shop.untilCopied("items");
    if (condition.includes("detached")) await shop.untilStatus(/public.items was replaced, or was not read/);
  });
}

cases.set("the status reports the TRUNCATE of a partition that is new", async (create) => {
  const shop = await create(oneLevel);
  await shop.configure();
  await shop.operations("items", "r1");
  await shop.sql.unsafe(
    "CREATE TABLE high PARTITION OF items DEFAULT; INSERT INTO items VALUES (100); COMMIT; TRUNCATE high",
  );
  await shop.untilStatus(/A partition of public.items was truncated/);
});

for (const [condition, statements, warning] of [
  [
    "is changed under another name",
    "ALTER TABLE items RENAME TO other; DELETE FROM other; ALTER TABLE other RENAME TO items",
    /public.items was changed while it was named public.other/,
  ],
  [
    "is changed outside of its published schema",
    "ALTER TABLE items SET SCHEMA other; DELETE FROM other.items; ALTER TABLE other.items SET SCHEMA public",
    /public.items was replaced, or was not read or published/,
  ],
] as const) {
  cases.set(`the status names a table that ${condition} between two surveys`, async (create) => {
    const shop = await create(`${items}; CREATE SCHEMA other; CREATE PUBLICATION whole FOR TABLES IN SCHEMA public`);
    await shop.configure({ "publication.name": "whole", "table.include.list": "public.items" });
    await shop.operations("items", "r2");
    await shop.sql.unsafe(statements);
    await shop.untilStatus(warning);
  });
}

cases.set("the status names a table whose change is read while it has a name outside of the lists", async (create) => {
  const shop = await create(`${items}; CREATE TABLE marks (id int PRIMARY KEY); INSERT INTO marks VALUES (0)`);
  await shop.configure({ "table.include.list": "public.items,public.marks" });
  await shop.operations("items", "r2");
  await shop.operations("marks", "r0");
  await shop.sql.unsafe("ALTER TABLE items RENAME TO other; DELETE FROM other; INSERT INTO marks VALUES (1)");
  await shop.operations("marks", "c1");
  await shop.sql.unsafe("ALTER TABLE other RENAME TO items");
  await shop.untilStatus(/public.items was (replaced|changed while)/);
});

cases.set(
  "a table that is filled under another name and then renamed gets a snapshot, and no warning",
  async (create) => {
    const shop = await create(`${items}; CREATE PUBLICATION whole FOR ALL TABLES`);
    await shop.configure({
      "publication.name": "whole",
      "table.include.list": "public.items,public.late",
      "optional.inclusions": "public.late",
    });
    await shop.operations("items", "r2");
    await shop.stop();
    await shop.sql.unsafe("CREATE TABLE staged (id int PRIMARY KEY); INSERT INTO staged VALUES (1)");
    await shop.sql.unsafe("ALTER TABLE staged RENAME TO late");
    await shop.request("PUT", "/resume");
    await shop.operations("late", "r1");
    assert.doesNotMatch(await shop.status(), /trace/);
  },
);

cases.set("a TRUNCATE of whole tables while the connector is stopped leaves no warning", async (create) => {
  const shop = await create(`${oneLevel}; CREATE TABLE plain (id int PRIMARY KEY); INSERT INTO plain VALUES (1);
    CREATE PUBLICATION whole FOR ALL TABLES WITH (publish_via_partition_root)`);
  await shop.configure({ "publication.name": "whole", "skipped.operations": "none" });
  await shop.operations("plain", "r1");
  await shop.stop();
  await shop.sql.unsafe("TRUNCATE items, plain");
  await shop.request("PUT", "/resume");
  await shop.operations("plain", "t");
  await eventually(async () => assert.doesNotMatch(await shop.status(), /trace/));
});

cases.set("new partitions and their maintenance cause neither a snapshot nor a warning", async (create) => {
  const shop = await create(`${oneLevel}; CREATE TABLE high (LIKE items) PARTITION BY RANGE (id);
    CREATE TABLE first PARTITION OF high FOR VALUES FROM (100) TO (200); ALTER TABLE items ATTACH PARTITION high DEFAULT;
    ALTER TABLE items ALTER id SET DEFAULT 0, ALTER v SET DEFAULT 0`);
  await shop.configure();
  await shop.operations("items", "r1");
  await shop.sql.unsafe(`CREATE TABLE second PARTITION OF high DEFAULT; INSERT INTO items VALUES (200); COMMIT;
    ALTER TABLE second RENAME TO rest; CREATE INDEX ON items (v); GRANT SELECT ON low TO PUBLIC; ANALYZE items`);
  await shop.sql.unsafe("VACUUM FREEZE");
  await shop.sql.unsafe("CREATE TABLE last (id int PRIMARY KEY); INSERT INTO last VALUES (1)");
  await shop.operations("last", "r1");
  await shop.sql.unsafe("INSERT INTO items VALUES (2)");
  assert.deepEqual(await shop.operations("items", "c2"), ["r1", "c200", "c2"]);
  assert.doesNotMatch(await shop.status(), /trace/);
});

testDatabaseCases(
  "with partitions and publications, the PostgreSQL source either captures each change or reports why it cannot",
  cases,
);
