/** What happens to a PostgreSQL database and its connector either reaches the copy, or is named in the status. */
import assert from "node:assert/strict";
import { makeCertificate } from "../../../../packages/samsa/src/security/make-certificate.ts";
import { eventually } from "./copied-database.ts";
import { type DatabaseCase, testDatabaseCases } from "./database-cases.ts";

const cases = new Map<string, DatabaseCase>();

const items = "CREATE TABLE items (id int PRIMARY KEY, v varchar(10)); INSERT INTO items VALUES (1, 'a'), (2, 'b')";

cases.set(
  "PostgreSQL rows that share a deferrable key within a transaction all remain in the sink's table",
  async (create) => {
    const shop = await create(`CREATE TABLE items (id int PRIMARY KEY DEFERRABLE INITIALLY DEFERRED, v text);
    ALTER TABLE items REPLICA IDENTITY FULL; INSERT INTO items SELECT g, 'v' || g FROM generate_series(1, 40) g`);
    await shop.configure();
    await shop.addSink("items");
    await shop.untilCopied("items");
    for (const statement of [
      "UPDATE items SET id = 3 - id WHERE id < 3",
      "UPDATE items SET id = id + 1",
      "UPDATE items SET id = 10 WHERE v = 'v3'; UPDATE items SET id = 100 WHERE v = 'v3'",
      "INSERT INTO items VALUES (20, 'new'); DELETE FROM items WHERE id = 20 AND v <> 'new'",
      "INSERT INTO items VALUES (200, 'gone'); DELETE FROM items WHERE id = 200; DELETE FROM items WHERE id = 21",
    ]) {
      await shop.sql.unsafe(statement);
      await shop.untilCopied("items");
    }
  },
);

cases.set(
  "the PostgreSQL source writes the column types to the samsa.types header, and NaN in a precise decimal is a bad record",
  async (create, { kafka }) => {
    const shop =
      await create(`CREATE TABLE items (id uuid PRIMARY KEY, price numeric(10,2), at timestamptz, raw bytea[]);
    INSERT INTO items VALUES (gen_random_uuid(), 12.30, now(), '{a}')`);
    await shop.configure({ "decimal.handling.mode": "precise" });
    await shop.addSink("items");
    await shop.untilCopied("items");
    const topic = `${shop.name}.public.items`;
    const consumer = kafka.consumer({ topics: topic, from: "earliest" });
    for await (const { headerList } of consumer) {
      assert.deepEqual(JSON.parse(String(headerList.find(({ key }) => key === "samsa.types")?.value)), {
        ...{ topic, envelope: "debezium", key: "struct<id uuid>" },
        value: "struct<id uuid,price decimal(10,2) as number,at timestamptz(6) as text,raw list<bytes as hex>>",
      });
      break;
    }
    await consumer.close();
    await shop.sql.unsafe("UPDATE items SET price = 'NaN'");
    await shop.untilStatus(/FAILED.*public\.items\.price has NaN/);
    await shop.configure();
    await shop.untilCopied("items");
  },
);

cases.set("the status names PostgreSQL tables that share a topic", async (create) => {
  const shop = await create(`CREATE TABLE "a$b" (id int PRIMARY KEY); CREATE TABLE a_b (id int PRIMARY KEY)`);
  await shop.configure();
  await shop.untilStatus(/The tables public.a.b and public.a.b share the topic \w+.public.a_b,/);
});

cases.set("a truncate record precedes the snapshot of a table whose key is redefined", async (create) => {
  const shop = await create(items);
  await shop.configure();
  await shop.addSink("items");
  await shop.untilCopied("items");
  await shop.sql.unsafe("ALTER TABLE items ALTER id TYPE bigint USING id + 10");
  assert.deepEqual(await shop.operations("items", "r12"), ["r1", "r2", "t", "r11", "r12"]);
  await shop.untilCopied("items");
  assert.doesNotMatch(await shop.status(), /trace/);
  await shop.sql.unsafe("ALTER TABLE items DROP CONSTRAINT items_pkey, ADD PRIMARY KEY (v)");
  assert.deepEqual((await shop.operations("items", "r")).slice(5), ["t", "r"]);
  await eventually(async () =>
    assert.match(await shop.sinkStatus(), /RUNNING.*lacks the column id of the primary key/),
  );
  await shop.sql.unsafe("ALTER TABLE items REPLICA IDENTITY FULL, DROP CONSTRAINT items_pkey");
  await shop.untilStatus(/RUNNING.*public.items no longer has a key/);
});

cases.set(
  "the PostgreSQL source's status reports a redefined key if the table gets no truncate record",
  async (create) => {
    for (const settings of [
      { "snapshot.on.alter": "false" },
      { "topic.creation.default.partitions": "2" },
      { "topic.creation.default.cleanup.policy": "compact" },
    ]) {
      const shop = await create(items);
      await shop.configure(settings);
      await shop.operations("items", "r2");
      await shop.sql.unsafe("ALTER TABLE items RENAME id TO code");
      await shop.untilStatus(/RUNNING.*key of public.items has changed/);
      // The server has one slot for each test.
      await shop.request("DELETE", "");
      await eventually(async () => assert.deepEqual(await shop.slots(), []));
    }
  },
);

cases.set("a truncate record precedes the snapshot after message.key.columns has redefined the key", async (create) => {
  const shop = await create(`${items}; ALTER TABLE items REPLICA IDENTITY FULL`);
  await shop.configure();
  await shop.operations("items", "r2");
  await shop.configure({ "message.key.columns": "public.items:v" });
  assert.deepEqual(await shop.operations("items", "r"), ["r1", "r2", "t", "r"]);
});

cases.set("postgresql-sink refuses a truncate record while another partition has records", async (create) => {
  const shop = await create(`${items}; INSERT INTO items SELECT generate_series(3, 20)`);
  await shop.configure({ "topic.creation.default.partitions": "2", "skipped.operations": "none" });
  await shop.addSink("items");
  await shop.untilCopied("items");
  await shop.sql.unsafe("TRUNCATE items");
  await eventually(async () => assert.match(await shop.sinkStatus(), /FAILED.*several partitions, in any order/));
  // The sink has deleted nothing.
  await shop.sql.unsafe(`INSERT INTO items VALUES (1, 'a'), (2, 'b'); INSERT INTO items SELECT generate_series(3, 20)`);
  await shop.untilCopied("items");
});

cases.set("a PostgreSQL table with a deferrable key is not published, so its first update works", async (create) => {
  const shop = await create(items);
  await shop.configure();
  await shop.operations("items", "r2");
  await shop.sql.unsafe("CREATE TABLE ranks (id int PRIMARY KEY DEFERRABLE); INSERT INTO ranks VALUES (1)");
  await shop.untilStatus(/public.ranks has no replica identity.*REPLICA IDENTITY FULL/);
  await shop.sql.unsafe("UPDATE ranks SET id = 2; ALTER TABLE ranks REPLICA IDENTITY FULL");
  await shop.operations("ranks", "r2");
});

cases.set(
  "a PostgreSQL replica identity without the key permits inserts, and a deletion gets no invented key",
  async (create) => {
    const shop = await create(`${items}; ALTER TABLE items ALTER v SET NOT NULL, ADD CONSTRAINT by_v UNIQUE (v);
    ALTER TABLE items REPLICA IDENTITY USING INDEX by_v`);
    await shop.configure();
    await shop.operations("items", "r2");
    await shop.sql.unsafe("INSERT INTO items VALUES (3, 'c')");
    await shop.operations("items", "c3");
    assert.doesNotMatch(await shop.status(), /trace/);
    await shop.sql.unsafe("UPDATE items SET v = 'd' WHERE id = 3; DELETE FROM items WHERE id = 1");
    assert.deepEqual(await shop.operations("items", "d"), ["r1", "r2", "c3", "u3", "d"]);
    await shop.untilStatus(/RUNNING.*replica identity of public.items lacks/);
  },
);

cases.set(
  "the PostgreSQL source's status reports a skipped TRUNCATE and lost bits across restarts, until the warning is cleared",
  async (create) => {
    const shop = await create(
      `${items}; CREATE TABLE bits (id int PRIMARY KEY, b varbit); INSERT INTO bits VALUES (1, '01')`,
    );
    await shop.configure({ "varbit.handling.mode": "bytes" });
    await shop.operations("items", "r2");
    await shop.sql.unsafe("TRUNCATE items; INSERT INTO items VALUES (3)");
    await shop.operations("items", "c3");
    await shop.stop();
    await shop.request("PUT", "/resume");
    await shop.untilStatus(/(?=.*public.items was truncated).*public.bits.b have lost/);
    await shop.stop();
    await shop.acknowledgeProblems();
    await shop.request("PUT", "/resume");
    await shop.sql.unsafe("INSERT INTO items VALUES (4)");
    await shop.operations("items", "c4");
    assert.doesNotMatch(await shop.status(), /trace/);
  },
);

cases.set(
  "a table added to table.include.list gets a snapshot, and the status reports a table that was removed and added again",
  async (create) => {
    const shop = await create(`${items}; CREATE TABLE other (id int PRIMARY KEY); INSERT INTO other VALUES (1);
    CREATE PUBLICATION whole FOR ALL TABLES`);
    const include = (list: string) => shop.configure({ "publication.name": "whole", "table.include.list": list });
    await include("public.items");
    await shop.operations("items", "r2");
    await include("public.other");
    assert.deepEqual(await shop.operations("other", "r1"), ["r1"]);
    assert.doesNotMatch(await shop.status(), /trace/);
    await include("public.other,public.items");
    await shop.untilStatus(/public.items was replaced, or was not read/);
  },
);

cases.set(
  "a new snapshot of unwrapped rows without a key replaces the earlier rows, and varbit strings are exact",
  async (create) => {
    const shop = await create(`CREATE TABLE items (b varbit(8)); ALTER TABLE items REPLICA IDENTITY FULL;
    INSERT INTO items VALUES ('0011'), (''), ('0011')`);
    await shop.configure({ transforms: "rows", "transforms.rows.type": "unwrap" });
    await shop.addSink("items");
    await shop.untilCopied("items");
    await shop.sql.unsafe("ALTER TABLE items ADD n int DEFAULT 7");
    await shop.untilCopied("items");
  },
);

cases.set(
  "the PostgreSQL source's status names the columns that the settings of the first release omit",
  async (create) => {
    const shop = await create(
      `${items}; ALTER TABLE items ADD area polygon, ADD twice int GENERATED ALWAYS AS (id * 2) STORED`,
    );
    await shop.configure({
      "include.unknown.datatypes": "false",
      "reselect.generated.columns": "false",
      "snapshot.on.alter": "false",
    });
    await shop.operations("items", "r2");
    await shop.sql.unsafe("ALTER TABLE items ADD n int DEFAULT 7; INSERT INTO items VALUES (3)");
    for (const text of ["items.area is left out", "lack the generated columns twice", "column n was added"])
      await shop.untilStatus(new RegExp(text));
  },
);

cases.set(
  "the PostgreSQL source's status reports a replication slot that begins after Debezium's position",
  async (create) => {
    const shop = await create(items);
    await shop.configure();
    await shop.operations("items", "r2");
    await shop.stop();
    await shop.request("PATCH", "/offsets", { offsets: [{ partition: { server: shop.name }, offset: { lsn: 1000 } }] });
    await shop.request("PUT", "/resume");
    await shop.untilStatus(/RUNNING.*begins after Debezium's position/);
  },
);

cases.set("the PostgreSQL source fails if its stored offset belongs to another database", async (create) => {
  const shop = await create(items);
  await shop.configure();
  await shop.operations("items", "r2");
  await shop.stop();
  const other = await create(items);
  await shop.sql.unsafe(`SELECT pg_drop_replication_slot('samsa_${shop.name}')`);
  await shop.configure({ url: other.url });
  await shop.request("PUT", "/resume");
  await shop.untilStatus(/FAILED.*belongs to another server or database/);
});

cases.set(
  "slot.drop.on.stop drops the replication slot, and deleting the connector drops only the publication that it created",
  async (create) => {
    const shop = await create(`${items}; CREATE PUBLICATION shared FOR ALL TABLES`);
    const publications = async () =>
      (await shop.sql.unsafe("SELECT pubname FROM pg_publication")).map(({ pubname }) => pubname);
    await shop.configure({ "slot.drop.on.stop": "true" });
    await shop.operations("items", "r2");
    await shop.stop();
    await eventually(async () => assert.deepEqual(await shop.slots(), []));
    await shop.request("DELETE", "");
    await eventually(async () => assert.deepEqual(await publications(), ["shared"]));
    // The offsets of the removed connector remain, and another prefix has none.
    await shop.configure({ "publication.name": "shared", "topic.prefix": "again" });
    await shop.untilStreaming();
    await shop.request("DELETE", "");
    await eventually(async () => assert.deepEqual(await shop.slots(), []));
    assert.deepEqual(await publications(), ["shared"]);
  },
);

cases.set(
  "an offset reset does not duplicate the rows of a routed table without a key, and a new key transform is reported",
  async (create, { worker, server }) => {
    const shop = await create(
      `${items}; CREATE TABLE log (v int); ALTER TABLE log REPLICA IDENTITY FULL; INSERT INTO log VALUES (1)`,
    );
    const route = {
      transforms: "a",
      "transforms.a.type": "RegexRouter",
      "transforms.a.regex": "(.*)log",
      "transforms.a.replacement": "$1routed",
    };
    await shop.configure(route);
    await shop.addSink("routed", "items");
    await shop.untilCopied("log");
    await shop.untilCopied("items");
    await shop.stop();
    await shop.request("DELETE", "/offsets");
    await shop.request("PUT", "/resume");
    await shop.operations("routed", "t");
    await shop.sql.unsafe("INSERT INTO log VALUES (2)");
    await shop.untilCopied("log");
    assert.match(
      await shop.status(),
      /"trace":"[^\\]*public.items has earlier records[^\\]*\\n[^\\]*\(changes-missing\)"/,
    );
    assert.doesNotMatch(await shop.sinkStatus(), /trace/);
    const mask = { "transforms.b.type": "MaskField$Key", "transforms.b.fields": "id" };
    const sink = {
      "connector.class": "postgresql-sink",
      url: server.url(`${shop.name}_copy`),
      topics: `${shop.name}.public.items`,
    };
    await worker.call("PUT", `/connectors/${shop.name}-copy/config`, { ...sink, ...mask, transforms: "b" });
    await shop.configure({ ...route, ...mask, transforms: "a,b" });
    await eventually(async () => {
      await shop.sql.unsafe("UPDATE items SET v = 'c'");
      assert.match(await shop.status(), /RUNNING.*keys of \S+items differ/);
      assert.match(await shop.sinkStatus(), /RUNNING.*get other keys than before/);
    });
  },
);

cases.set(
  "the PostgreSQL source refuses a table whose rows are hidden by row-level security, until its user has BYPASSRLS",
  async (create) => {
    const shop = await create(`${items}; CREATE ROLE tenant LOGIN REPLICATION; GRANT SELECT ON items TO tenant;
    ALTER TABLE items ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON items USING (id = 1);
    CREATE PUBLICATION whole FOR ALL TABLES`);
    const settings = { url: `${shop.url}?user=tenant`, "publication.name": "whole" };
    await assert.rejects(shop.configure(settings), /row-level security hides rows of public.items/);
    await shop.sql.unsafe("ALTER ROLE tenant BYPASSRLS");
    await shop.configure(settings);
    assert.deepEqual(await shop.operations("items", "r2"), ["r1", "r2"]);
  },
);

cases.set(
  "with sslmode verify-full, the PostgreSQL source accepts only the CA of the server's certificate",
  async (create, { server }) => {
    const issuer = await makeCertificate({ name: "authority", days: 2, isAuthority: true });
    const untrusted = await makeCertificate({ name: "stranger", days: 2, isAuthority: true });
    await server.enableTls(await makeCertificate({ name: "server", days: 2, hosts: ["127.0.0.1"], issuer }));
    const shop = await create(items);
    const trust = (ca: string) => shop.configure({ "database.sslmode": "verify-full", "database.sslrootcert": ca });
    await assert.rejects(trust(untrusted.cert), /certificate/);
    await trust(issuer.cert);
    assert.deepEqual(await shop.operations("items", "r2"), ["r1", "r2"]);
  },
);

cases.set(
  "a requested PostgreSQL snapshot survives a restart, and removes rows that exist only in the sink's table",
  async (create) => {
    const shop = await create(items);
    await shop.configure();
    await shop.addSink("items");
    await shop.untilCopied("items");
    await assert.rejects(shop.request("POST", "/snapshots", { table: "items" }), /400.*It reads: public\.items/);
    await shop.stop();
    await shop.sql.unsafe("TRUNCATE items; INSERT INTO items VALUES (3, 'c')");
    await shop.request("POST", "/snapshots", { table: "public.items" });
    await shop.request("PUT", "/resume");
    await shop.untilCopied("items");
    await shop.sql.unsafe("INSERT INTO items VALUES (4, 'd')");
    await shop.untilCopied("items");
    await shop.request("POST", "/snapshots", { table: "public.items", truncate: false });
    assert.deepEqual(await shop.operations("items", "r4"), ["r1", "r2", "c3", "t", "r3", "c4", "r3", "r4"]);
  },
);

cases.set(
  "the PostgreSQL source writes changes during a requested snapshot, also if the snapshot is interrupted",
  async (create) => {
    const shop = await create(`${items}; CREATE TABLE marks (id int PRIMARY KEY);
    INSERT INTO items SELECT g, 'v' FROM generate_series(3, 30000) g`);
    await shop.configure({ "snapshot.mode": "no_data" });
    await shop.untilStreaming();
    await shop.sql.unsafe("UPDATE items SET v = 'c' WHERE id = 1");
    await shop.addSink("items");
    await shop.operations("items", "u1");
    await shop.request("POST", "/snapshots", { table: "public.items" });
    await shop.operations("items", "t");
    await shop.sql.unsafe(
      "INSERT INTO items VALUES (0); DELETE FROM items WHERE id % 29999 = 0; INSERT INTO marks VALUES (1)",
    );
    await shop.operations("marks", "c1");
    await shop.stop();
    await shop.request("PUT", "/resume");
    const changes = (await shop.operations("items", "r30000")).filter((each) => /^[cd]/.test(each));
    assert.deepEqual(changes.toSorted(), ["c0", "d0", "d29999"]);
    await shop.untilCopied("items");
  },
);

cases.set("a large PostgreSQL value is kept if the row's key and then its replica identity change", async (create) => {
  const shop = await create(`CREATE TABLE items (id int PRIMARY KEY, v int NOT NULL, large text);
    CREATE UNIQUE INDEX wide ON items (id, v); ALTER TABLE items REPLICA IDENTITY USING INDEX wide;
    ALTER TABLE items ALTER large SET STORAGE EXTERNAL; INSERT INTO items VALUES (1, 1, repeat('x', 3000))`);
  await shop.configure();
  await shop.addSink("items");
  await shop.untilCopied("items");
  await shop.sql.unsafe("UPDATE items SET id = 2; UPDATE items SET v = 2");
  await shop.untilCopied("items");
});

cases.set("the log names a keyless table whose requested snapshot is interrupted", async (create, { worker }) => {
  const shop = await create(`CREATE TABLE items (id int); ALTER TABLE items REPLICA IDENTITY FULL;
    INSERT INTO items VALUES (1)`);
  await shop.configure();
  await shop.operations("items", "r");
  // The snapshot waits for this transaction.
  await shop.sql.begin(async (sql) => {
    await sql.unsafe("SELECT pg_current_xact_id()");
    await shop.request("POST", "/snapshots", { table: "public.items" });
    await eventually(async () => assert.match(JSON.stringify(await shop.request("GET", "/offsets")), /isRekeyed/));
    await shop.stop();
  });
  await shop.request("PUT", "/resume");
  await worker.daemon.printed(/The snapshot of public.items begins again/);
});

cases.set(
  "the PostgreSQL source reports that a snapshot requested for a compacted topic has no truncate record",
  async (create) => {
    const shop = await create(items);
    await shop.configure({ "topic.creation.default.cleanup.policy": "compact" });
    await shop.addSink("items");
    await shop.untilCopied("items");
    const warning = /no truncate record, because .* is compacted/;
    assert.match(JSON.stringify(await shop.request("POST", "/snapshots", { table: "public.items" })), warning);
    await shop.untilStatus(warning);
  },
);

cases.set("the status reports a custom placeholder in a record without the types header", async (create) => {
  const shop = await create(`CREATE TABLE items (id int PRIMARY KEY, n int, body text);
    ALTER TABLE items ALTER body SET STORAGE EXTERNAL; INSERT INTO items VALUES (1, 1, repeat('x', 9000))`);
  await shop.configure({ "unavailable.value.placeholder": "same", "types.header": "false" });
  await shop.operations("items", "r1");
  assert.doesNotMatch(await shop.status(), /trace/);
  await shop.sql.unsafe("UPDATE items SET n = 2");
  await shop.untilStatus(/public.items.body unchanged, and SQL and tables take its placeholder/);
});

testDatabaseCases(
  "with unusual keys, DDL and snapshots, the PostgreSQL source either captures each change or reports why it cannot",
  cases,
);
