/** A SELECT of one key of a stream returns the same rows with the key index as by scanning. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { int32 } from "@samsa/client";
import { withBytesRead } from "@samsa/client/read-bytes";
import { silentLogger } from "@samsa/env";
import { startTestNodeFixture, waitUntil } from "../../../../tools/node-fixture.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { openSqlService } from "../../service/open-service.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();
const producer = kafka.producer({ compression: "none" });
const configs = { "samsa.key.index": "on" };
await kafka
  .admin()
  .topics.create([
    ...["indexed", "numbers", "spelled"].map((name) => ({ name, partitions: 2, configs })),
    { name: "plain", partitions: 2 },
  ]);
const others = Array.from({ length: 500 }, (_, n) => ({ key: `${n}`, value: `{"n":0,"pad":"${"x".repeat(1000)}"}` }));
const recordsOf = (...keys: (string | Uint8Array)[]) =>
  keys.map((key, n) => ({ key, value: `{"n":${n}}`, partition: n % 2 }));
for (const topic of ["indexed", "plain"])
  await producer.send(topic, [...recordsOf("ann", "ann", "bo", "", Buffer.of(0xff), "\ufffd"), ...others]);
await producer.send("numbers", recordsOf(...[5, 5, 6].map((key) => int32.encode(key))));
await producer.send("spelled", recordsOf('"ann"', '"\\u0061nn"', "ann"));

test("a SELECT of one key of a stream uses the key index, and returns the rows of a scan", async (t) => {
  await using service = await openSqlService({ brokers, stateDirectory: directory, logger: silentLogger });
  const dialects = ["postgresql", "ksqldb"];
  const sessionOf = (dialect: string) => ({
    properties: new Map([["samsa.sql.dialect", dialect]]),
    variables: new Map(),
  });
  const run = (text: string) => service.execute(text, sessionOf("postgresql"));
  const select = async (text: string, dialect = "postgresql"): Promise<string> => {
    const result = await service.query(`${text};`, sessionOf(dialect), { signal: t.signal });
    assert(result.type === "rows");
    return (await Array.fromAsync(result.rows, ({ columns }) => `[${columns}]`)).sort().join("");
  };
  for (const [name, key, format] of [
    ["indexed", "text", "KAFKA"],
    ["plain", "text", "KAFKA"],
    ["numbers", "int", "KAFKA"],
    ["spelled", "text", "JSON"],
  ])
    await run(
      `CREATE STREAM ${name} (id ${key} KEY, n int, pad text) WITH (KAFKA_TOPIC = '${name}', KEY_FORMAT = '${format}', VALUE_FORMAT = 'JSON')`,
    );

  await t.test("the rows are the same", async () => {
    for (const [condition, rows] of [
      ["id = 'ann'", "[0][1]"],
      ["id = 'ann' AND n > 0", "[1]"],
      ["id = 'ann' OR n = 2", "[0][1][2]"],
      ["id IN ('ann', 'bo')", "[0][1][2]"],
      ["id = ''", "[3]"],
      ["id = '\ufffd'", "[4][5]"],
      ["id = 'nobody'", ""],
    ])
      for (const text of ["indexed", "plain"].map((stream) => `SELECT n FROM ${stream} WHERE ${condition}`))
        for (const dialect of dialects) assert.equal(await select(text, dialect), rows, `${dialect}: ${text}`);
    assert.equal(await select("SELECT n FROM numbers WHERE id = 5"), "[0][1]");
    assert.equal(await select("SELECT n FROM spelled WHERE id = 'ann'"), "[0][1][2]");
  });

  await t.test("the cost does not grow with the records of other keys", async () => {
    const bytesOf = async (stream: string, dialect?: string) =>
      (await withBytesRead(() => select(`SELECT n FROM ${stream} WHERE id = 'ann'`, dialect)))[1];
    await producer.send("indexed", others);
    for (const dialect of dialects) assert((await bytesOf("indexed", dialect)) < 5000, dialect);
    assert((await bytesOf("plain")) > 500_000);
  });

  await t.test("a prepared SELECT reads the key of each run, also with a parameter of a wider type", async () => {
    const rowsOf = async (text: string, values: Row): Promise<string[]> => {
      const statement = await service.prepare(text, sessionOf("postgresql"));
      const rows: string[] = [];
      for (const value of values)
        rows.push((await Array.fromAsync(statement.run([value], { signal: t.signal }))).flat(2).sort().join());
      return rows;
    };
    const byText = () => rowsOf("SELECT n FROM indexed WHERE id = $1", ["ann", "bo", null, "ann"]);
    assert.deepEqual(await byText(), ["0,1", "2", "", "0,1"]);
    assert((await withBytesRead(() => rowsOf("SELECT n FROM indexed WHERE id = $1", ["ann", "bo"])))[1] < 5000);
    assert.deepEqual(await rowsOf("SELECT n FROM numbers WHERE id = $1::bigint", [5, 2 ** 40]), ["0,1", ""]);
    assert.deepEqual(await rowsOf("SELECT n FROM numbers WHERE id = $1::float8", [6, 5.5]), ["2", ""]);
    for (const [value, rows] of Object.entries({ "5.0": "[0][1]", "5.5": "", "5000000000": "" }))
      for (const dialect of dialects)
        assert.equal(await select(`SELECT n FROM numbers WHERE id = ${value}`, dialect), rows);
  });

  await t.test("the advice for an index on a stream can be followed", async () => {
    const adviceFor = async (text: string) => JSON.stringify(await run(text));
    assert.match(await adviceFor("CREATE INDEX ON plain (id)"), /samsa configs alter topic plain samsa.key.index=on/);
    const [view = ""] = /CREATE MATERIALIZED VIEW [^,]*/.exec(await adviceFor("CREATE INDEX ON spelled (id)")) ?? [];
    await run(view.replace("…", "stored_events"));
    assert.match(await adviceFor("CREATE INDEX ON stored_events (id)"), /Index created/);
    await waitUntil(async () => (await select("SELECT n FROM stored_events WHERE id = 'ann'")) === "[0][1][2]");
  });
});
