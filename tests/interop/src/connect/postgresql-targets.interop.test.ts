/** `postgresql-sink` stores each value, or its status reports why not. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import type { Sql } from "postgres";
import { eventuallyEquals, statusMatches, statusOf } from "./conditions.ts";
import { PostgresServer } from "./postgres-server.ts";
import { type ConnectWorker, openConnectFixture } from "./workers.ts";

type KeyAndValue = readonly [key: object | string | null, value: object | null];

let url: string;
let sql: Sql;
let worker: ConnectWorker;
let kafka: Kafka;

async function append(topic: string, records: readonly KeyAndValue[]): Promise<void> {
  await using producer = kafka.producer();
  for (const [key, value] of records)
    await producer.send(topic, { key: key && JSON.stringify(key), value: value && JSON.stringify(value) });
}

/** Writes the records to a new topic, and adds a sink of the same name. */
async function copy(topic: string, records: readonly KeyAndValue[], settings: object = {}): Promise<void> {
  await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
  await append(topic, records);
  const config = { "connector.class": "postgresql-sink", url, topics: topic, ...settings };
  await worker.call("PUT", `/connectors/${topic}/config`, config);
}

const tableEquals = (table: string, rows: readonly string[]): Promise<void> =>
  eventuallyEquals(
    async () => (await sql.unsafe(`SELECT t::text FROM ${table} t ORDER BY 1`).catch(() => [])).map(({ t }) => t),
    rows,
  );

/** An insertion into a table whose column has this type in the source. */
const typed = (type: string, v: unknown): KeyAndValue => [
  null,
  { op: "c", source: { columns: type }, before: null, after: { v } },
];

/** A change event of a table with the key id. */
const event = (op: "c" | "u" | "d", row: { readonly id: number; readonly v?: unknown }): KeyAndValue => [
  { id: row.id },
  { op, source: {}, before: null, after: op === "d" ? null : row },
];

const truncation: KeyAndValue = [null, { op: "t", source: {}, before: null, after: null }];

const waiting = "SELECT FROM pg_locks WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid))";

const cases: Readonly<Record<string, () => Promise<void>>> = {
  async "a field with a long name is stored, and fields whose cut names are equal are refused"() {
    const name = "é".repeat(40);
    await copy("survey", [
      [{ [name]: "yes" }, { [name]: "yes" }],
      [null, { [name]: "a", [`${name}2`]: "b" }],
    ]);
    await statusMatches(worker, "survey", /^FAILED .* several fields begin with é{31},/);
    await worker.call("PATCH", "/connectors/survey/config", { "errors.tolerance": "all" });
    await tableEquals("survey", ["(yes)"]);
  },

  async "a record is stored if another session creates its schema at the same time"() {
    await sql.begin(async (other) => {
      await other.unsafe("CREATE SCHEMA raced");
      await copy("eu.raced.rows", [[{ id: 1 }, { id: 1 }]]);
      await eventuallyEquals(async () => (await other.unsafe(waiting)).length > 0, true);
    });
    await tableEquals("raced.rows", ["(1)"]);
  },

  async "all fields are stored if another session creates their table with fewer columns just before the sink"() {
    await sql.unsafe(`CREATE FUNCTION pause() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
        PERFORM pg_advisory_xact_lock(1) WHERE current_query() LIKE '%overtaken%'; END $$;
      CREATE EVENT TRIGGER pause ON ddl_command_start EXECUTE FUNCTION pause()`);
    await sql.begin(async (other) => {
      await other.unsafe("CREATE TABLE overtaken (id int PRIMARY KEY)");
      await copy("overtaken", [[{ id: 1 }, { id: 1, v: 2 }]]);
      await eventuallyEquals(async () => (await other.unsafe(waiting)).length > 0, true);
    });
    await tableEquals("overtaken", ["(1,2)"]);
    await sql.unsafe("DROP EVENT TRIGGER pause");
  },

  async "an existing table without columns gets those of the records"() {
    await sql.unsafe("CREATE TABLE columnless ()");
    await copy("columnless", [[null, { v: 1 }]]);
    await tableEquals("columnless", ["(1)"]);
  },

  async "a field whose name no column can have, and a value beyond a limit of PostgreSQL, are bad records"() {
    await sql.unsafe("CREATE TABLE limited (id text PRIMARY KEY, v int[])");
    const named = ["\ud800", "", "a\0", "xmin"].map((name) => ({ id: "b", [name]: 1 }));
    const long = [3000, 9000].map((length) => ({ id: randomBytes(length).toString("base64") }));
    const rows = [...named, ...long, { id: "b", v: [[[[[[[1]]]]]]] }, { id: "a", xmin: null }];
    await copy(
      "limited",
      rows.map((row) => [null, row]),
    );
    await statusMatches(worker, "limited", /^FAILED .* cannot have a column with the name "\\ud800"/);
    await worker.call("PATCH", "/connectors/limited/config", { "errors.tolerance": "all" });
    await tableEquals("limited", ["(a,)"]);
  },

  async "a record with too many fields or too deep a value is a bad record"() {
    await sql.unsafe("CREATE TABLE nested (v jsonb)");
    const wide = Object.fromEntries(Array.from({ length: 1601 }, (_, index) => [`c${index}`, true]));
    await copy("nested", [[null, wide]]);
    await statusMatches(worker, "nested", /^FAILED .* at most 1600 columns/);
    const deep = `${'{"a":'.repeat(50_000)}1${"}".repeat(50_000)}`;
    await using producer = kafka.producer();
    for (const json of [deep, JSON.stringify(deep), "1"]) await producer.send("nested", { value: `{"v":${json}}` });
    await worker.call("PATCH", "/connectors/nested/config", { "errors.tolerance": "all" });
    await tableEquals("nested", ["(1)"]);
  },

  async "a large value that an update has not sent is reported in a table without a primary key"() {
    await sql.unsafe("CREATE TABLE revisions (n int, body text)");
    await copy("revisions", [[null, { n: 2, body: "__debezium_unavailable_value" }]]);
    await tableEquals("revisions", ["(2,)"]);
    await statusMatches(worker, "revisions", /lack large values/);
  },

  async "a large value that an update has not sent is reported only if the stored row lacks it"() {
    const tables = [
      ["body_absent", "", "(1,2)"],
      ["body_null", ", body text", "(1,2,)"],
      ["body_stored", ", body text DEFAULT 'long'", "(1,2,long)"],
    ] as const;
    for (const [name, column, row] of tables) {
      await sql.unsafe(`CREATE TABLE ${name} (id int PRIMARY KEY, n int${column}); INSERT INTO ${name} VALUES (1, 1)`);
      await copy(name, [[{ id: 1 }, { id: 1, n: 2, body: "__debezium_unavailable_value" }]]);
      await tableEquals(name, [row]);
      await statusMatches(worker, name, name === "body_stored" ? /^RUNNING$/ : /lack large values/);
    }
  },

  async "a trigger that recurses without end does not make a record bad"() {
    await sql.unsafe(`CREATE TABLE endless (v int);
      CREATE FUNCTION again() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO endless VALUES (1); END $$;
      CREATE TRIGGER again AFTER INSERT ON endless EXECUTE FUNCTION again()`);
    await copy("endless", [[null, { v: 1 }]]);
    await statusMatches(worker, "endless", /^RESTARTING stack depth limit exceeded/);
    await worker.call("DELETE", "/connectors/endless");
  },

  async "a second topic for a table is refused, unless tables.merge is set"() {
    await copy("eu.public.orders", [[{ id: 1 }, { id: 1 }]]);
    await tableEquals("orders", ["(1)"]);
    await copy("us.public.orders", [[{ id: 3 }, { id: 3 }]]);
    await statusMatches(worker, "us.public.orders", /The topics eu.public.orders and us.public.orders would write/);
    await copy("uk.public.orders", [[{ id: 2 }, { id: 2 }]], { "tables.merge": "true" });
    await tableEquals("orders", ["(1)", "(2)"]);
    assert.equal(await statusOf(worker, "uk.public.orders"), "RUNNING");
  },

  async "the status names an integer column that drops zeros, and a domain or money column that rounds"() {
    await sql.unsafe("CREATE DOMAIN price AS numeric(10,2); CREATE TABLE digits (a integer, b price, c money)");
    await copy("digits", [[null, { a: "007", b: 1.239, c: 1.239 }]]);
    await statusMatches(worker, "digits", /column a .*column c .*column b /s);
  },

  async "the status names a column that reads a word as a boolean or as the current day"() {
    await sql.unsafe("CREATE TABLE words (a boolean, b date, c boolean, d date)");
    await copy("words", [[null, { a: "y", b: "today", c: "true", d: "2024-01-01" }]]);
    await statusMatches(worker, "words", /^RUNNING The column b .*column a /s);
  },

  async "the status names a column that reads a text as a number or as JSON, cuts spaces, or reads a number as a time"() {
    await sql.unsafe("CREATE TABLE codes (a numeric, b jsonb, c varchar(1), d time, e numeric, f jsonb)");
    await copy("codes", [[null, { a: "12E4", b: "123", c: "x ", d: 120000, e: "1.2E-7", f: "{}" }]]);
    await statusMatches(
      worker,
      "codes",
      /^RUNNING(?=.*column a )(?=.*column b )(?=.*column c )(?=.*column d )(?!.*column [ef] )/s,
    );
  },

  async "a widened column keeps the values of earlier records"() {
    await copy("decimals", [typed("real", 1234567)]);
    await tableEquals("decimals", ["(1.234567e+06)"]);
    await append("decimals", [typed("numeric", "0.123456789012")]);
    await tableEquals("decimals", ["(0.123456789012)", "(1234567)"]);
    const widenings = [
      ["real", "double precision", 0.1, 0.123456789012],
      ["integer", "real", 1, 1.5],
      ["numeric", "text", "1", "x"],
    ] as const;
    for (const [at, [narrow, wide, first, second]] of widenings.entries()) {
      await sql.unsafe(`CREATE TABLE widened${at} (v ${narrow})`);
      await copy(`widened${at}`, [typed(wide, first)]);
      await tableEquals(`widened${at}`, [`(${first})`]);
      await append(`widened${at}`, [typed(wide, second)]);
      await tableEquals(`widened${at}`, [`(${first})`, `(${second})`]);
    }
  },

  async "a column is not widened for values that it holds, so a view of it does not stop the sink"() {
    const cases = [
      ["real", "double precision", 0.1, "(0.1)"],
      ["numeric", "text", "NAN", "(NaN)"],
      ["numeric(10,8)", "double precision", 1e-7, "(0.00000010)"],
    ] as const;
    for (const [at, [own, source, value, row]] of cases.entries()) {
      await sql.unsafe(`CREATE TABLE viewed${at} (v ${own}); CREATE VIEW view${at} AS TABLE viewed${at}`);
      await copy(`viewed${at}`, [typed(source, value)]);
      await tableEquals(`viewed${at}`, [row]);
    }
  },

  async "nested domains and arrays of domains get values in the form of their base type"() {
    await sql.unsafe(`CREATE DOMAIN document AS jsonb; CREATE DOMAIN letter AS document;
      CREATE TABLE domains (a letter, b document[]); CREATE VIEW kinds AS SELECT a -> 'n' a, b[1] -> 'n' b FROM domains`);
    await copy("domains", [[null, { a: '{"n":1}', b: ['{"n":2}'] }]]);
    await tableEquals("kinds", ["(1,2)"]);
  },

  async "Debezium's bit strings keep their leading zeros, also after they have become longer"() {
    const bits = (length: string): KeyAndValue => {
      const fields = [{ field: "v", type: "bytes", name: "io.debezium.data.Bits", parameters: { length } }];
      return [null, { schema: { type: "struct", fields }, payload: { v: length === "4" ? "BQ==" : "/w==" } }];
    };
    await copy("bits", [bits("4")], { "value.converter": "org.apache.kafka.connect.json.JsonConverter" });
    await tableEquals("bits", ["(0101)"]);
    await append("bits", [bits("10")]);
    await tableEquals("bits", ["(0011111111)", "(0101)"]);
  },

  async "the status names each column that stores only a part of a value"() {
    const columns = [
      ["fee[]", [1.239]],
      ["numeric(5,2)[]", "{1.239}"],
      ["interval(0)", "PT1.5S"],
      ["interval day", "P1DT5H"],
      ["interval", "PT0.123456789S"],
      ["time", "2024-01-01 10:00:00"],
      ["name", "x".repeat(64)],
      ['"char"', "xy"],
      ["pair", { a: 1, c: 3 }],
      ["numeric(5,2)", "1.1", "text"],
      ["character(5)", "ab", "text"],
    ] as const;
    await sql.unsafe("CREATE DOMAIN fee AS numeric(5,2); CREATE TYPE pair AS (a integer, b integer)");
    for (const [at, [type, v, source]] of columns.entries()) {
      await sql.unsafe(`CREATE TABLE part${at} (v ${type})`);
      await copy(`part${at}`, [source === undefined ? [null, { v }] : typed(source, v)]);
      await statusMatches(worker, `part${at}`, /^RUNNING The column v /);
    }
  },

  async "a column that another session widens at the same time is not narrowed"() {
    await sql.unsafe("CREATE TABLE shared (v numeric(3,2))");
    await sql.begin(async (other) => {
      await other.unsafe("ALTER TABLE shared ALTER v TYPE numeric(5,4); INSERT INTO shared VALUES (1.2345)");
      await copy("shared", [typed("numeric(4,2)", "99.25")]);
      await eventuallyEquals(async () => (await other.unsafe(waiting)).length > 0, true);
    });
    await tableEquals("shared", ["(1.2345)", "(99.2500)"]);
  },

  async "null clears a column that another session has added"() {
    await copy("extended", [[{ id: 1 }, { id: 1 }]]);
    await tableEquals("extended", ["(1)"]);
    await sql.unsafe("ALTER TABLE extended ADD v text DEFAULT 'old'");
    await append("extended", [[{ id: 1 }, { id: 1, v: null }]]);
    await tableEquals("extended", ["(1,)"]);
  },

  async "the status names records with only nulls that come before their table"() {
    await copy("nulls", [[null, { a: null }]]);
    await statusMatches(worker, "nulls", /^RUNNING Records with only null values are left out/);
  },

  async "events whose field key differs from their key stay separate rows"() {
    await copy("presses", [
      ["ada", { key: "a" }],
      ["ada", { key: "b" }],
    ]);
    await tableEquals("presses", ["(a)", "(b)"]);
  },

  async "an empty record becomes a row, and keys that only PostgreSQL finds equal are applied in order"() {
    await copy("blanks", [
      [null, { a: 1 }],
      [null, {}],
    ]);
    await tableEquals("blanks", ["()", "(1)"]);
    await copy("mixed", [
      [{ id: 1 }, { id: 1, v: 1 }],
      [{ id: "1" }, { id: "1", v: 2 }],
    ]);
    await tableEquals("mixed", ["(1,2)"]);
  },

  async "a deletion follows the insertion of its row if their keys are written differently"() {
    const id = "A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11";
    await sql.unsafe("CREATE TABLE spelled (id uuid, n integer, PRIMARY KEY (id, n))");
    await copy("spelled", [
      ...[1, 2, 3].map(
        (n): KeyAndValue => [
          { id, n },
          { id, n },
        ],
      ),
      [{ id, n: "1" }, null],
      [{ id: id.toLowerCase(), n: 2 }, null],
    ]);
    await tableEquals("spelled", [`(${id.toLowerCase()},3)`]);
  },

  async "the status names a table in which a record meets the row of an equal key with another text"() {
    await sql.unsafe(`CREATE EXTENSION citext;
      CREATE COLLATION folded (provider = icu, locale = 'und-u-ks-level2', deterministic = false)`);
    const types = [
      ["citext", "a", "A"],
      ["text COLLATE folded", "a", "A"],
      ["bpchar", "a", "a "],
      ["interval", "1 day", "24 hours"],
      ["float8", "0", "-0"],
      ["numeric[]", "{1}", "{1.0}"],
      ["jsonb", "[1]", "[1.0]"],
    ];
    const checks = types.map(async ([type, first, second], at) => {
      const write = (id: unknown): KeyAndValue => [{ id }, { id }];
      const deletion: KeyAndValue = [{ id: first }, null];
      const histories = { ordered: [deletion, write(second)], late: [[{ id: second }, null]], merged: [write(second)] };
      for (const [name, records] of Object.entries(histories)) {
        await sql.unsafe(
          `CREATE TABLE ${name}${at} (id ${type} PRIMARY KEY); INSERT INTO ${name}${at} VALUES ('${first}')`,
        );
        await copy(name + at, records as KeyAndValue[]);
      }
      for (const name of ["late", "merged"]) await statusMatches(worker, name + at, /^RUNNING .* as equal/);
      const stored = `SELECT FROM ordered${at} WHERE ROW(id)::text = ROW('${second}'::${type})::text`;
      await eventuallyEquals(async () => (await sql.unsafe(stored)).length, 1);
      assert.equal(await statusOf(worker, `ordered${at}`), "RUNNING");
    });
    await Promise.all(checks);
  },

  async "a row that a trigger drops is not reported as an equal key"() {
    await sql.unsafe(`CREATE TABLE filtered (id numeric PRIMARY KEY);
      CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
      CREATE TRIGGER skip BEFORE INSERT ON filtered FOR EACH ROW WHEN (NEW.id = 1) EXECUTE FUNCTION skip()`);
    await copy(
      "filtered",
      [1, 2].map((id) => [{ id }, { id }]),
    );
    await tableEquals("filtered", ["(2)"]);
    assert.equal(await statusOf(worker, "filtered"), "RUNNING");
  },

  async "a deletion without a key removes the row with the same text, although its collation ignores the case"() {
    await sql.unsafe(`CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
      CREATE TABLE letters (a text COLLATE caseless); INSERT INTO letters VALUES ('a'), ('A')`);
    await copy("letters", [[null, { op: "d", source: {}, before: { a: "A" }, after: null }]]);
    await tableEquals("letters", ["(a)"]);
  },

  async "a key with null identifies its row in a table without a primary key"() {
    await sql.unsafe(
      "CREATE TABLE nullable (a int, b int, v int); INSERT INTO nullable VALUES (1, NULL, 0), (2, NULL, 0)",
    );
    const change = (op: string, a: number, b: number | null): KeyAndValue => [
      { a, b },
      { op, source: {}, before: null, after: op === "d" ? null : { a, b, v: 1 } },
    ];
    await copy("nullable", [change("u", 1, null), change("d", 2, null), change("c", 1, 1)]);
    await tableEquals("nullable", ["(1,,1)", "(1,1,1)"]);
  },

  async "records with the same key and different values for the primary key are separate rows, which is reported"() {
    await copy("rekeyed", [
      [{ id: 7 }, { id: 1 }],
      [{ id: 7 }, { id: 2 }],
    ]);
    await tableEquals("rekeyed", ["(1)", "(2)"]);
    await statusMatches(worker, "rekeyed", /^RUNNING The field id differs between/);
  },

  async "the transaction of a frozen worker has a time limit, and the status explains a lock that lasts"() {
    await sql.unsafe(`CREATE USER impatient SUPERUSER; ALTER USER impatient SET lock_timeout = 100;
      CREATE TABLE locked (id integer, idle text DEFAULT current_setting('idle_in_transaction_session_timeout'))`);
    await sql.begin(async (transaction) => {
      await transaction.unsafe("LOCK TABLE locked");
      await copy("locked", [[null, { id: 1 }]], { url: url.replace("//postgres", "//impatient") });
      await statusMatches(worker, "locked", /^RESTARTING Another session holds a lock/);
    });
    await tableEquals("locked", ["(1,45s)"]);
  },

  async "the status says if row-level security ignores deletions"() {
    await sql.unsafe(`CREATE USER app; CREATE TABLE secured (id integer PRIMARY KEY);
      GRANT ALL ON SCHEMA public TO app; GRANT ALL ON ALL TABLES IN SCHEMA public TO app`);
    await copy("secured", [[{ id: 1 }, { id: 1 }]], { url: url.replace("//postgres", "//app") });
    await tableEquals("secured", ["(1)"]);
    await sql.unsafe(
      "ALTER TABLE secured ENABLE ROW LEVEL SECURITY; CREATE POLICY reads ON secured FOR SELECT USING (true)",
    );
    await append("secured", [[{ id: 1 }, null]]);
    await statusMatches(worker, "secured", /^RUNNING Row-level security .* public.secured/);
  },

  async "the status says if the policies of row-level security exclude a row from a change"() {
    const cases = [
      ["FOR SELECT USING (true)", event("u", { id: 1, v: 2 })],
      ["FOR SELECT USING (true)", event("d", { id: 1 })],
      ["FOR SELECT USING (true)", truncation],
      ["USING (true)", event("d", { id: 1 })],
    ] as const;
    await sql.unsafe("CREATE USER clerk; GRANT ALL ON samsa_connect_offsets, samsa_connect_tables TO clerk");
    for (const [at, [policy, record]] of cases.entries()) {
      const table = `policed${at}`;
      await sql.unsafe(`CREATE TABLE ${table} (id int, v int); INSERT INTO ${table} VALUES (1, 1);
        GRANT ALL ON ${table} TO clerk; ALTER TABLE ${table} ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON ${table} ${policy};
        CREATE POLICY adds ON ${table} FOR INSERT WITH CHECK (true); CREATE POLICY drafts ON ${table} FOR DELETE USING (v = 0)`);
      await copy(table, [record], { url: url.replace("//postgres", "//clerk") });
    }
    for (const at of [0, 1, 2]) await statusMatches(worker, `policed${at}`, /^RUNNING Row-level security/);
    await tableEquals("policed3", []);
    assert.equal(await statusOf(worker, "policed3"), "RUNNING");
  },

  async "a restrictive policy that only checks new rows gets no warning"() {
    await sql.unsafe(`CREATE USER teller; CREATE TABLE checked (id int PRIMARY KEY, v int);
      GRANT ALL ON checked, samsa_connect_offsets, samsa_connect_tables TO teller; ALTER TABLE checked ENABLE ROW LEVEL SECURITY;
      CREATE POLICY own ON checked USING (true); CREATE POLICY positive ON checked AS RESTRICTIVE WITH CHECK (v > 0);
      INSERT INTO checked VALUES (1, 0)`);
    const records = [event("d", { id: 1 }), event("c", { id: 2, v: 1 })];
    await copy("checked", records, { url: url.replace("//postgres", "//teller") });
    await tableEquals("checked", ["(2,1)"]);
    assert.equal(await statusOf(worker, "checked"), "RUNNING");
  },

  async "the tombstone of an envelope reads an interval in its key as microseconds, also after a restart"() {
    const source = { schema: "public", table: "spans", columns: "interval" };
    const insertion = (id: number): KeyAndValue => [{ id }, { op: "c", source, before: null, after: { id } }];
    const rows = [insertion(1e6), insertion(2e6), insertion(1e12)];
    await copy("spans", [...rows, [{ id: 1e6 }, null]]);
    await copy("lapses", [...rows, [{ id: 1e6 }, null]], { "table.name.format": "lapses" });
    for (const name of ["spans", "lapses"]) await tableEquals(name, ["(00:00:02)", "(277:46:40)"]);
    await worker.call("PATCH", "/connectors/spans/config", { "errors.log.enable": "true" });
    await append("spans", [[{ id: 2e6 }, null]]);
    await tableEquals("spans", ["(277:46:40)"]);
    for (const name of ["spans", "lapses"]) assert.equal(await statusOf(worker, name), "RUNNING");
  },

  async "the status names the unit of a number in an interval column, and advises text for a string in a JSON column"() {
    await sql.unsafe("CREATE TABLE waits (a interval, b interval[], c jsonb)");
    await copy("waits", [[null, { a: 60, b: [null, 60], c: "123" }]]);
    await tableEquals("waits", ['(00:01:00,"{NULL,00:01:00}",123)']);
    await statusMatches(
      worker,
      "waits",
      /column c .* the type text, .*column b .* as seconds.*column a .* as seconds/s,
    );
  },

  async "changes of a table leave its child tables, and the status names a child with rows but without a topic"() {
    await sql.unsafe(`CREATE TABLE cities (id int, v int); CREATE TABLE capitals () INHERITS (cities);
      CREATE TABLE towns () INHERITS (cities)`);
    await copy("capitals", [event("c", { id: 1, v: 0 }), event("c", { id: 2, v: 0 })]);
    await tableEquals("cities", ["(1,0)", "(2,0)"]);
    await copy("cities", [truncation, event("d", { id: 1 }), event("c", { id: 2, v: 1 })]);
    await tableEquals("cities", ["(1,0)", "(2,0)", "(2,1)"]);
    assert.equal(await statusOf(worker, "cities"), "RUNNING");
    await sql.unsafe("INSERT INTO towns VALUES (2, 0)");
    await append("cities", [event("d", { id: 2 })]);
    await statusMatches(worker, "cities", /^RUNNING .* cannot verify .* child tables/);
    await tableEquals("cities", ["(1,0)", "(2,0)", "(2,0)"]);
  },

  async "deletions reach the child table into which a trigger moves rows, unless a topic writes to that table"() {
    await sql.unsafe(`CREATE TABLE routed (id int, v int); CREATE TABLE routed1 () INHERITS (routed);
      CREATE FUNCTION route() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO routed1 SELECT NEW.*; RETURN NULL; END';
      CREATE TRIGGER route BEFORE INSERT ON routed FOR EACH ROW EXECUTE FUNCTION route(); INSERT INTO routed VALUES (1, 0), (2, 0)`);
    await copy("routed", [event("d", { id: 1 })]);
    await tableEquals("routed", ["(2,0)"]);
    await statusMatches(worker, "routed", /^RUNNING .* cannot verify .* child tables/);
    await copy("routed1", [event("c", { id: 3, v: 0 })]);
    await tableEquals("routed", ["(2,0)", "(3,0)"]);
    await append("routed", [truncation, event("d", { id: 3 }), event("c", { id: 4, v: 0 })]);
    await tableEquals("routed", ["(2,0)", "(3,0)", "(4,0)"]);
  },

  async "updates and truncations leave the history that a trigger keeps in a child table"() {
    await sql.unsafe(`CREATE TABLE audited (id int PRIMARY KEY, v int); CREATE TABLE history () INHERITS (audited);
      CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO history SELECT NEW.*; RETURN NEW; END';
      CREATE TRIGGER keep BEFORE INSERT ON audited FOR EACH ROW EXECUTE FUNCTION keep(); INSERT INTO audited VALUES (1, 0)`);
    await copy("audited", [truncation, event("u", { id: 1, v: 1 })]);
    await tableEquals("history", ["(1,0)", "(1,1)"]);
    await statusMatches(worker, "audited", /^RUNNING .* cannot verify .* child tables/);
  },

  async "changes reach the first child table, which a trigger creates after an insertion of the same batch"() {
    await sql.unsafe(`CREATE TABLE grown (v int);
      CREATE FUNCTION grow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN CREATE TABLE IF NOT EXISTS grown1 () INHERITS (grown);
        INSERT INTO grown1 SELECT NEW.*; DELETE FROM ONLY grown WHERE v = NEW.v; RETURN NULL; END';
      CREATE TRIGGER grow AFTER INSERT ON grown FOR EACH ROW EXECUTE FUNCTION grow()`);
    const update = (v: number): KeyAndValue => [null, { op: "u", source: {}, before: { v }, after: { v: v + 1 } }];
    await copy("grown", [typed("integer", 1), update(1)]);
    await tableEquals("grown", ["(2)"]);
    await append("grown", [update(2)]);
    await tableEquals("grown", ["(3)"]);
  },

  async "plain and partitioned tables with triggers get no warning"() {
    await sql.unsafe(`CREATE TABLE stamped (id int PRIMARY KEY, v int); CREATE TABLE stamps (id int);
      CREATE TABLE ranged (id int PRIMARY KEY, v int) PARTITION BY RANGE (id); CREATE TABLE ranged1 PARTITION OF ranged DEFAULT;
      CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO stamps VALUES (NEW.id); NEW.v = 7; RETURN NEW; END'`);
    for (const name of ["stamped", "ranged"]) {
      await sql.unsafe(`CREATE TRIGGER stamp BEFORE INSERT ON ${name} FOR EACH ROW EXECUTE FUNCTION stamp();
        INSERT INTO ${name} VALUES (1, 0)`);
      await copy(name, [truncation, event("c", { id: 2 }), event("d", { id: 3 })]);
      await tableEquals(name, ["(2,7)"]);
      assert.equal(await statusOf(worker, name), "RUNNING");
    }
  },

  async "changes reach the chunks of a TimescaleDB hypertable, which has no trigger"() {
    await sql.unsafe(`CREATE SCHEMA _timescaledb_internal; CREATE TABLE metrics (id int, v int);
      CREATE TABLE _timescaledb_internal._hyper_1_1_chunk () INHERITS (metrics);
      INSERT INTO _timescaledb_internal._hyper_1_1_chunk VALUES (1, 0), (2, 0)`);
    await copy("metrics", [event("d", { id: 1 }), event("u", { id: 2, v: 1 })]);
    await tableEquals("metrics", ["(2,1)"]);
    assert.equal(await statusOf(worker, "metrics"), "RUNNING");
  },

  async "a view gets changes with a key, and the status explains why it gets no deletion without one"() {
    await sql.unsafe(
      "CREATE TABLE base (id int, v int); INSERT INTO base VALUES (1, 0), (2, 0); CREATE VIEW facade AS TABLE base",
    );
    const transient = [event("c", { id: 3, v: 0 }), event("d", { id: 3 })];
    await copy("facade", [event("d", { id: 1 }), [{ id: 1 }, null], event("u", { id: 2, v: 1 }), ...transient]);
    await tableEquals("base", ["(2,1)"]);
    await append("facade", [[null, { op: "d", source: {}, before: { id: 2, v: 1 }, after: null }]]);
    await statusMatches(worker, "facade", /is a view, in which/);
  },

  async "the status says once that a view or a policy can hide the rows of a change"() {
    await sql.unsafe("CREATE USER guest; GRANT ALL ON samsa_connect_offsets, samsa_connect_tables TO guest");
    const checks = [event("d", { id: 1 }), [{ id: 1 }, null] as const, truncation].map(async (record, at) => {
      await sql.unsafe(`CREATE TABLE hidden${at} (id int PRIMARY KEY, v int); INSERT INTO hidden${at} VALUES (1, 0);
        CREATE VIEW shown${at} AS SELECT * FROM hidden${at} WHERE v > 0;
        GRANT ALL ON hidden${at} TO guest; ALTER TABLE hidden${at} ENABLE ROW LEVEL SECURITY;
        CREATE POLICY own ON hidden${at} USING (v > 0) WITH CHECK (true)`);
      await copy(`shown${at}`, [record]);
      await copy(`hidden${at}`, [record], { url: url.replace("//postgres", "//guest") });
      for (const name of ["shown", "hidden"])
        await statusMatches(worker, name + at, /^RUNNING (?!(?:.*cannot verify){2}).*cannot verify/s);
    });
    await Promise.all(checks);
  },

  async "a foreign table gets changes, unless they would also hit rows in other partitions of its remote table"() {
    await sql.unsafe(`CREATE EXTENSION postgres_fdw; CREATE TABLE whole (id int, v int);
      CREATE SERVER own FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '${new URL(url).port}', dbname 'postgres');
      CREATE USER MAPPING FOR postgres SERVER own OPTIONS (user 'postgres');
      CREATE TABLE split (id int, v int) PARTITION BY LIST (id);
      CREATE TABLE split1 PARTITION OF split FOR VALUES IN (1); CREATE TABLE split2 PARTITION OF split DEFAULT`);
    for (const name of ["whole", "split"]) {
      await sql.unsafe(`CREATE FOREIGN TABLE far_${name} (id int, v int) SERVER own OPTIONS (table_name '${name}');
        INSERT INTO ${name} VALUES (1, 0), (2, 0)`);
      await copy(`far_${name}`, [event("c", { id: 3, v: 0 })]);
      await tableEquals(name, ["(1,0)", "(2,0)", "(3,0)"]);
      await append(`far_${name}`, [event("d", { id: 1 }), event("u", { id: 3, v: 1 })]);
    }
    await tableEquals("whole", ["(2,0)", "(3,1)"]);
    await statusMatches(worker, "far_split", /so postgres_fdw could/).finally(() =>
      tableEquals("split", ["(1,0)", "(2,0)", "(3,0)"]),
    );
    await sql.unsafe(`CREATE VIEW far_view AS TABLE far_split; CREATE TABLE far_parent (id int, v int) PARTITION BY LIST (id);
      CREATE TABLE far_middle PARTITION OF far_parent DEFAULT PARTITION BY LIST (v);
      CREATE FOREIGN TABLE far_part PARTITION OF far_middle DEFAULT SERVER own OPTIONS (table_name 'split')`);
    for (const name of ["far_view", "far_parent"]) await copy(name, [[null, { id: 4, v: 0 }]]);
    for (const name of ["far_whole", "far_view", "far_parent"])
      await statusMatches(worker, name, /^RUNNING .* cannot verify .* foreign table/);
  },

  async "the status names a rule that replaces the sink's statements"() {
    await sql.unsafe("CREATE TABLE ruled (id int); CREATE RULE keeps AS ON DELETE TO ruled DO INSTEAD NOTHING");
    await copy("ruled", [event("d", { id: 1 })]);
    await statusMatches(worker, "ruled", /^RUNNING .* cannot verify .* INSTEAD rule/);
  },

  async "the status names an update or a deletion that has neither a key nor old values"() {
    const checks = Object.entries({ u: { v: 1 }, d: null }).map(async ([op, after]) => {
      await sql.unsafe(`CREATE TABLE blind_${op} (v int); INSERT INTO blind_${op} VALUES (0)`);
      await copy(`blind_${op}`, [[null, { op, source: {}, before: null, after }]]);
      await statusMatches(worker, `blind_${op}`, /^RUNNING .* has no row with the old values/);
    });
    await Promise.all(checks);
  },

  async "a row that is inserted again gets its new identity, and the status names an identity that cannot be updated"() {
    await sql.unsafe(`CREATE TABLE numbered (id int PRIMARY KEY, v int GENERATED ALWAYS AS IDENTITY);
      INSERT INTO numbered VALUES (1), (2)`);
    await copy("numbered", [event("d", { id: 1 }), event("c", { id: 1, v: 3 }), event("u", { id: 2, v: 2 })]);
    await tableEquals("numbered", ["(1,3)", "(2,2)"]);
    assert.equal(await statusOf(worker, "numbered"), "RUNNING");
    await append("numbered", [event("u", { id: 2, v: 4 })]);
    await statusMatches(worker, "numbered", /^RUNNING The column v .* GENERATED ALWAYS/);
  },

  async "an update without a key finds a number with another scale, and the status says if it finds no row"() {
    await sql.unsafe("CREATE TABLE scaled (v numeric); INSERT INTO scaled VALUES (1), (2), (2.0)");
    const update = (before: string, after: string): KeyAndValue => [
      null,
      { op: "u", source: { columns: "numeric" }, before: { v: before }, after: { v: after } },
    ];
    await copy("scaled", [update("1.00", "3.00"), update("2.0", "4")]);
    await tableEquals("scaled", ["(2)", "(3.00)", "(4)"]);
    assert.equal(await statusOf(worker, "scaled"), "RUNNING");
    await append("scaled", [update("5", "6")]);
    await statusMatches(worker, "scaled", /^RUNNING .* has no row with the old values/);
  },

  async "a domain of bits gets its leading zeros, and a type may be named constructor"() {
    await sql.unsafe(`CREATE DOMAIN flags AS bit(12); CREATE TYPE constructor AS ENUM ('a');
      CREATE TABLE flagged (v flags); CREATE TABLE teams (v constructor)`);
    await copy("flagged", [typed("bit(12)", "BQA=")]);
    await copy("teams", [[null, { v: "a" }]]);
    await Promise.all([tableEquals("flagged", ["(000000000101)"]), tableEquals("teams", ["(a)"])]);
  },

  async "an array of a domain over an array gets lists of different lengths, and the status names a further dimension"() {
    await sql.unsafe(`CREATE DOMAIN texts AS text[]; CREATE DOMAIN documents AS jsonb[];
      CREATE TABLE ragged (a texts[], b documents[], c texts[])`);
    const lists = { a: [['"\\', null, "NULL"], [], null], b: [[{ n: 1 }, [1]], []] };
    await copy("ragged", [[null, { ...lists, c: ["{x,y}"] }]]);
    const read = async () => (await sql.unsafe("SELECT to_jsonb(t) AS row FROM ragged t"))[0]?.row;
    await eventuallyEquals(read, { ...lists, c: [["x", "y"]] });
    assert.equal(await statusOf(worker, "ragged"), "RUNNING");
    await append("ragged", [[null, { a: [[["x"], ["y"]]] }]]);
    await statusMatches(worker, "ragged", /^RUNNING The column a .* another form/);
  },

  async "a field with a comma in its name is distinguished from two fields"() {
    await copy("commas", [
      [null, { "a,b": 1 }],
      [null, { a: 2, b: 3 }],
    ]);
    await tableEquals("commas", ["(,2,3)", "(1,,)"]);
  },

  async "tables whose names have dots at different places get their own rows"() {
    const insertion = (schema: string, table: string, v: number): KeyAndValue => [
      null,
      { op: "c", source: { schema, table }, before: null, after: { v } },
    ];
    await copy("dotted", [insertion("a.b", "c", 1), insertion("a", "b.c", 2)]);
    await Promise.all([tableEquals('"a.b".c', ["(1)"]), tableEquals('a."b.c"', ["(2)"])]);
  },

  async "an array of JSON documents keeps its dimensions"() {
    await copy("grids", [typed("jsonb[]", [["1"], ["[2]"]])]);
    await tableEquals("grids", ['("{{1},{[2]}}")']);
  },

  async "base64 and times without a unit are reported or refused, although the source's column has the same type"() {
    await copy("hex", [typed("bytea", "00ff00")]);
    await copy("digest", [typed("bytea", "0123456789abcdef")]);
    await copy("zeros", [typed("bytea", "A".repeat(16))]);
    await copy("either", [typed("bytea[]", ["00ff"])]);
    await copy("base64", [typed("bytea", "AP8=")]);
    await copy("clock", [typed("time(3) without time zone", 120_000)]);
    await copy("millis", [typed("timestamp(3) without time zone", 1_577_836_800_000)]);
    for (const name of ["base64", "zeros"]) await statusMatches(worker, name, /^RUNNING The column v .* may be base64/);
    await statusMatches(worker, "clock", /^FAILED .*v: 120000 is a time without a unit/);
    await statusMatches(worker, "millis", /^FAILED .* is a time without a unit/);
    await append("hex", [typed("bytea", "11ff")]);
    await tableEquals("hex", ['("\\\\x00ff00")', '("\\\\x11ff")']);
    await tableEquals("digest", ['("\\\\x0123456789abcdef")']);
    await tableEquals("either", [String.raw`("{""\\\\x00ff""}")`]);
    for (const name of ["hex", "digest", "either"]) assert.equal(await statusOf(worker, name), "RUNNING");
  },

  async "the status says if the primary key merges rows of a source without a key"() {
    const change = (before: number | null, id: number): KeyAndValue => [
      null,
      { op: before ? "u" : "c", source: {}, before: before && { id: before }, after: { id } },
    ];
    await sql.unsafe("CREATE TABLE ranks (id int PRIMARY KEY); CREATE TABLE twins (id int PRIMARY KEY)");
    await copy("twins", [change(null, 1), change(null, 1)]);
    await copy("ranks", [change(null, 1), change(null, 5), change(1, 1), change(5, 2)]);
    await tableEquals("ranks", ["(1)", "(2)"]);
    assert.equal(await statusOf(worker, "ranks"), "RUNNING");
    await append("ranks", [change(1, 2), change(2, 3)]);
    for (const name of ["ranks", "twins"]) await statusMatches(worker, name, /^RUNNING .* has replaced another row/);
  },

  async "the status names a table without a primary key if a task's first record is a tombstone"() {
    await sql.unsafe("CREATE TABLE profiles (id int); INSERT INTO profiles VALUES (1)");
    await copy("profiles", [["1", null]]);
    await statusMatches(worker, "profiles", /^RUNNING .* has no primary key/);
  },

  async "a widened column keeps its collation"() {
    await sql.unsafe(`CREATE TABLE collated (v varchar(1) COLLATE "POSIX")`);
    await copy("collated", [typed("text", "ab")]);
    await tableEquals("collated", ["(ab)"]);
    assert.equal((await sql.unsafe("SELECT pg_collation_for(v) AS name FROM collated"))[0]?.name, '"POSIX"');
  },
};

test("the PostgreSQL sink either stores each record or reports why it cannot", {
  timeout: 600_000,
}, async (context) => {
  const [server, fixture] = await Promise.all([PostgresServer.start(), openConnectFixture(context)]);
  url = server.url("postgres");
  sql = server.connect("postgres");
  context.after(() => sql.end({ timeout: 0 }).then(() => server.close()));
  worker = await fixture.startSamsa();
  kafka = new Kafka({ brokers: fixture.bootstrap });
  for (const [title, check] of Object.entries(cases)) await context.test(title, check);
  await kafka.close();
});
