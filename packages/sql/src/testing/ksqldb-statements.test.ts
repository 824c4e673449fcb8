/** Statements with their results in ksqlDB, for cases that are easy to get wrong. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { rowToJson } from "../common/values/json-text.ts";
import { queryFinalRows } from "./final-rows.ts";
import { openTestService, runStatements } from "./open-test-service.ts";
import type { TestService } from "./test-service.ts";

/** The records that the statements have written to the topic, each as `key value`. */
async function written(text: string, topic: string, rows: readonly (readonly [topic: string, value: string])[] = []) {
  const service = openTestService();
  runStatements(service, text);
  for (const [source, value] of rows) write(service, source, value);
  const records = service.records(topic).map(({ key, value }) => `${shown(key)} ${shown(value)}`);
  await service.close();
  return records;
}

function write(service: TestService, topic: string, value: string, key: string | null = null): void {
  const bytes = key === null ? null : Buffer.from(key);
  service.write(topic, { key: bytes, value: Buffer.from(value), timestamp: 0 });
}

function shown(bytes: Uint8Array | null): string {
  return bytes === null ? "null" : Buffer.from(bytes).toString();
}

async function found(service: TestService, query: string): Promise<string[]> {
  const { rows, columns } = await queryFinalRows(service, query);
  const types = columns.map(({ type }) => type);
  return rows.map((row) => rowToJson(row, types));
}

test("INSERT without column names expects the key first, wherever the key column was declared", async () => {
  const text = `CREATE STREAM t (id INT, k VARCHAR KEY) WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'JSON');
    INSERT INTO t VALUES ('key', 10);`;
  assert.deepEqual(await written(text, "t"), ['key {"ID":10}']);
});

test("INSERT with only NULL values does not delete a table's row", async () => {
  const table = (format: string) =>
    `CREATE TABLE t (id VARCHAR PRIMARY KEY, v INT) WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = '${format}');`;
  assert.deepEqual(await written(`${table("JSON")} INSERT INTO t (id) VALUES ('a');`, "t"), ['a {"V":null}']);
  for (const insert of ["INSERT INTO t (id) VALUES ('a');", "INSERT INTO t VALUES ('a', NULL);"])
    await assert.rejects(written(table("KAFKA") + insert, "t"), /INSERT cannot delete rows/);
});

test("a stream without a key column can have a KEY_FORMAT, which derived streams inherit", async () => {
  const text = `CREATE STREAM a (x INT, y INT) WITH (KAFKA_TOPIC = 'a', FORMAT = 'JSON');
    CREATE STREAM b AS SELECT x, y FROM a;
    CREATE TABLE c AS SELECT x, y, COUNT(*) AS n FROM b GROUP BY x, y;
    CREATE STREAM printed (v INT) WITH (KAFKA_TOPIC = 'printed', KEY_FORMAT = 'KAFKA', VALUE_FORMAT = 'JSON');`;
  assert.deepEqual(await written(text, "C", [["a", '{"x":1,"y":2}']]), ['{"X":1,"Y":2} {"N":1}']);
});

test("aggregates without GROUP BY cover all rows, also of an empty source", async () => {
  const service = openTestService();
  runStatements(service, "CREATE STREAM s (v INT) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON');");
  assert.deepEqual(await found(service, "SELECT COUNT(*), SUM(v) FROM s;"), ["[0,0]"]);
  for (const v of [2, 3]) write(service, "s", `{"v":${v}}`);
  assert.deepEqual(await found(service, "SELECT COUNT(*), SUM(v) FROM s HAVING COUNT(*) > 1;"), ["[2,5]"]);
  assert.throws(() => runStatements(service, "CREATE TABLE t AS SELECT COUNT(*) FROM s;"), /COUNT needs GROUP BY/);
  await service.close();
});

test("the parser accepts a length for VARCHAR and a name for a window", async () => {
  const text = `CREATE STREAM s (k VARCHAR(255) KEY, v VARCHAR(STRING), w ARRAY<STRING(5)>) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON');
    CREATE TABLE t AS SELECT k, COUNT(*) AS n FROM s WINDOW mine SESSION (1 HOUR) GROUP BY k;
    INSERT INTO s (k, v) VALUES ('a', 'b');`;
  assert.deepEqual(await written(text, "s"), ['a {"V":"b","W":null}']);
});

test("INSERT INTO … SELECT widens numeric types, including those of the key", async () => {
  const text = `CREATE STREAM s (k INT KEY, v INT) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON');
    CREATE STREAM wide (k BIGINT KEY, x BIGINT, y DOUBLE, z DECIMAL(12, 1)) WITH (KAFKA_TOPIC = 'wide', FORMAT = 'JSON');
    INSERT INTO wide SELECT k, 1 AS x, v AS y, v AS z FROM s;
    CREATE STREAM bytes (k BIGINT KEY, x BIGINT) WITH (KAFKA_TOPIC = 'bytes', VALUE_FORMAT = 'JSON');
    INSERT INTO bytes SELECT k, v AS x FROM s;
    INSERT INTO s VALUES (7, 5);`;
  assert.deepEqual(await written(text, "wide"), ['7 {"X":1,"Y":5.0,"Z":5.0}']);
  assert.deepEqual(await written(text, "bytes"), ['\0\0\0\0\0\0\0\x07 {"X":5}']);
  const narrow =
    "CREATE STREAM n (k INT KEY, y INT) WITH (KAFKA_TOPIC = 'n', FORMAT = 'JSON'); INSERT INTO n SELECT k, y FROM wide;";
  await assert.rejects(written(text + narrow, "n"), /this query returns K BIGINT/);
});

test("a stream with an alias can still be referenced by its name", async () => {
  const text = `CREATE STREAM users (id INT KEY, address STRUCT<street VARCHAR>) WITH (KAFKA_TOPIC = 'users', FORMAT = 'JSON');
    CREATE STREAM streets AS SELECT id, users.address->street FROM users u WHERE u.id = users.id;
    CREATE STREAM copy AS SELECT users.* FROM users u;
    INSERT INTO users VALUES (1, STRUCT(street := 'Main'));`;
  assert.deepEqual(await written(text, "STREETS"), ['1 {"STREET":"Main"}']);
  assert.deepEqual(await written(text, "COPY"), ['1 {"ADDRESS":{"STREET":"Main"}}']);
  const joined = "CREATE STREAM j AS SELECT users.id FROM users a JOIN users b WITHIN 1 HOUR ON a.id = b.id;";
  await assert.rejects(written(text + joined, "J"), /is ambiguous/);
});

test("an unknown function is reported by name, also in a query with GROUP BY", async () => {
  const text = `CREATE STREAM s (v INT) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON');
    CREATE TABLE t AS SELECT v, CUONT(*) FROM s GROUP BY v;`;
  await assert.rejects(written(text, "T"), /Function CUONT does not exist. Did you mean COUNT/);
});

test("SELECT * over a join of windowed sources has the window columns of both sides", async () => {
  const windowed = (name: string) =>
    `CREATE STREAM ${name} (k VARCHAR KEY, v INT) WITH (KAFKA_TOPIC = '${name}', VALUE_FORMAT = 'JSON', WINDOW_TYPE = 'SESSION');`;
  const service = openTestService();
  runStatements(service, `${windowed("s1")} ${windowed("s2")}`);
  runStatements(service, "CREATE STREAM j AS SELECT * FROM s1 JOIN s2 WITHIN 1 HOUR ON s1.k = s2.k;");
  const names = service.catalogue.sources.get("J")?.columns.map(({ name }) => name);
  const ofSide = (side: string) => ["K", "WINDOWSTART", "WINDOWEND", "V"].map((name) => `${side}_${name}`);
  assert.deepEqual(names, [...ofSide("S1"), ...ofSide("S2")]);
  await service.close();
});

test("a SQL query skips a row with an invalid timestamp", async () => {
  const service = openTestService();
  runStatements(
    service,
    `CREATE STREAM s (id INT, t VARCHAR)
      WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON', TIMESTAMP = 't', TIMESTAMP_FORMAT = 'yyyy-MM-dd HH:mm');`,
  );
  for (const t of ['"2022-03-11 12:51"', '"2022-03-11"', "null"]) write(service, "s", `{"id":1,"t":${t}}`);
  assert.deepEqual(await found(service, "SELECT id, ROWTIME FROM s;"), ["[1,1647003060000]"]);
  await service.close();
});

test("an input value is never rounded to fit a DECIMAL column", async () => {
  for (const [format, rows] of [
    ["JSON", ['{"m":1.239}', '{"m":"1.239"}', '{"m":1.2}', '{"m":1.20000000000000000000}', '{"m":0.1e1}']],
    ["DELIMITED", ["1.239", "1.2", "1.200", "0.1e1"]],
  ] as const) {
    const text = `CREATE STREAM s (m DECIMAL(4, 2)) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = '${format}');
      CREATE STREAM copy WITH (VALUE_FORMAT = 'DELIMITED') AS SELECT m FROM s;`;
    const input = rows.map((row) => ["s", row] as const);
    assert.deepEqual(await written(text, "COPY", input), ["null 1.20", "null 1.20", "null 1.00"], format);
  }
});

test("a DECIMAL sum that exceeds its type is NULL and reported, and loses no row", async () => {
  const service = openTestService();
  runStatements(
    service,
    `CREATE STREAM s (k VARCHAR KEY, v DECIMAL(4, 2)) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON');
    CREATE TABLE t AS SELECT k, SUM(v) AS total FROM s GROUP BY k;
    INSERT INTO s VALUES ('a', 99.99); INSERT INTO s VALUES ('a', 12.38);`,
  );
  assert.deepEqual(await found(service, "SELECT total FROM t;"), ["[null]"]);
  assert.match(service.problems[0]?.reason ?? "", /112\.37 does not fit DECIMAL\(4, 2\)/);
  assert.deepEqual(await found(service, "SELECT SUM(v) FROM s;"), ["[112.37]"]);
  runStatements(service, "INSERT INTO s VALUES ('a', -50.00);");
  assert.deepEqual(await found(service, "SELECT total FROM t;"), ["[62.37]"]);
  await service.close();
});

test("INSERT INTO … SELECT widens number literals that fit a DECIMAL column", async () => {
  const text = (literal: string) => `CREATE STREAM s (v INT) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON');
    CREATE STREAM t (price DECIMAL(5, 2)) WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'JSON');
    INSERT INTO t SELECT ${literal} AS price FROM s; INSERT INTO s VALUES (1);`;
  assert.deepEqual(await written(text("1"), "t"), ['null {"PRICE":1.00}']);
  assert.deepEqual(await written(text("-999"), "t"), ['null {"PRICE":-999.00}']);
  assert.deepEqual(await written(text("1.5"), "t"), ['null {"PRICE":1.50}']);
  for (const literal of ["1000", "1.234", "v"]) await assert.rejects(written(text(literal), "t"), /this query returns/);
});

test("PARTITION BY NULL gives the key format NONE, but statements stored by earlier releases keep their key format", async () => {
  for (const [version, format] of [
    [2, "JSON"],
    [3, "NONE"],
  ] as const) {
    const service = openTestService();
    service.version = version;
    runStatements(
      service,
      `CREATE STREAM s (k INT KEY, v INT) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
      CREATE STREAM t AS SELECT k, v FROM s PARTITION BY NULL;`,
    );
    assert.equal(service.catalogue.sources.get("T")?.keyFormat.name, format);
    await service.close();
  }
});
