/** Sessions outside UTC. `testdata/in-oslo.txt` has the results that PostgreSQL gave. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { postgresqlTypes } from "../../../common/values/postgresql-types.ts";
import { textFormatOf } from "../../../serving/wire-formats/text-format.ts";
import { queryFinalRows } from "../../../testing/final-rows.ts";
import { openTestService, runStatements } from "../../../testing/open-test-service.ts";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";
import { openZoneSample } from "../../../testing/zone-sample.ts";
import { normalizeTimeZone, storedTimeZoneOf, timeZoneOf } from "../../settings/time-zone.ts";

test("a SELECT in Europe/Oslo has PostgreSQL's results across the changes of the clocks", async () => {
  const evaluate = openZoneSample("Europe/Oslo");
  const recorded = readFileSync(new URL("testdata/in-oslo.txt", import.meta.url), "utf8")
    .trim()
    .split("\n");
  const actual: string[] = [];
  for (const [text = ""] of recorded.map((line) => line.split(" → "))) actual.push(`${text} → ${await evaluate(text)}`);
  assert.deepEqual(actual, recorded);
});

test("a number as the time zone is east of Greenwich, except in a statement that 0.10 has stored", async () => {
  assert.deepEqual(["+02", "-8", "5.5", "INTERVAL '-03:30'", "+02:00", "0"].map(normalizeTimeZone), [
    "<+02>-02",
    "<-08>+08",
    "<+05:30>-05:30",
    "<-03:30>+03:30",
    "+02:00",
    "<+00>-00",
  ]);
  assert.equal(await openZoneSample("+02")("at"), '"2026-03-29 01:30:15.25+02"');
  assert.equal(await openZoneSample("+02:00")("at"), '"2026-03-28 21:30:15.25-02"');
  const properties = new Map(Object.entries({ "samsa.sql.dialect": "postgresql", timezone: "+02" }));
  assert.deepEqual([timeZoneOf(properties), storedTimeZoneOf(properties)], ["UTC-02", "+02"]);
});

test("a parameter without an offset is in the session's zone, also in an array", () => {
  const { decode } = textFormatOf({ kind: "ARRAY", items: postgresqlTypes.timestamptz });
  const bytes = Buffer.from('{"2026-07-01 12:00","2026-07-01 12:00Z"}');
  const [ten, noon] = [Date.UTC(2026, 6, 1, 10), Date.UTC(2026, 6, 1, 12)];
  assert.deepEqual(
    [decode(bytes, "Europe/Oslo"), decode(bytes)],
    [
      [ten, noon],
      [noon, noon],
    ],
  );
});

test("a condition that depends on the zone reads an index, and finds the rows of a scan", async () => {
  const startMs = Date.UTC(2026, 2, 25);
  const rows = Array.from({ length: 400 }, (_, id) => {
    const ms = startMs + id * 1_800_000;
    return { id, at: ms, ts: ms, dt: Math.floor(startMs / 86_400_000) + id - 200 };
  });
  const stores = new MemoryStores(
    `CREATE TABLE t (id int PRIMARY KEY, at timestamptz, ts timestamp, dt date);
    CREATE MATERIALIZED VIEW v WITH (TASKS = 1) AS SELECT * FROM t;
    CREATE INDEX ON v (at); CREATE INDEX ON v (ts); CREATE INDEX ON v (dt); SET TIME ZONE 'Europe/Oslo'`,
    { v: rows },
  );
  for (const [condition, count] of [
    ["at >= '2026-03-29' AND at < date '2026-03-30'", 46],
    ["at = ANY ('{2026-03-29,2026-03-30}')", 2],
    ["ts = timestamptz '2026-03-29 01:30Z'", 2],
    ["ts > timestamptz '2026-03-29 00:30Z' AND ts < timestamptz '2026-03-29 02:00Z'", 4],
    ["dt BETWEEN timestamptz '2026-03-28 23:00Z' AND timestamptz '2026-03-29 22:00Z'", 2],
  ] as const) {
    const text = `SELECT id FROM v WHERE ${condition} ORDER BY id + 0`;
    const found = await stores.select(text);
    assert.deepEqual(found.rows, (await stores.select(text, false)).rows, condition);
    assert.equal(found.rows.length, count, condition);
    assert(found.rowsRead <= count + 6, `${condition} reads ${found.rowsRead} rows`);
  }
});

test("a view of a session outside UTC has only its casts in that zone, as in 0.10, and refuses the rest", async () => {
  const service = openTestService();
  runStatements(
    service,
    `SET 'samsa.sql.dialect' = 'postgresql'; SET TIME ZONE 'Asia/Tokyo';
    CREATE TABLE t (id int PRIMARY KEY, at timestamptz, day date DEFAULT current_date);
    CREATE MATERIALIZED VIEW v AS SELECT at::date::text AS day, at::text FROM t;
    INSERT INTO t VALUES (1, '2026-01-02 08:00')`,
  );
  assert.deepEqual((await queryFinalRows(service, "SELECT * FROM v")).rows, [["2026-01-02", "2026-01-01 23:00:00+00"]]);
  assert.throws(
    () => runStatements(service, "CREATE MATERIALIZED VIEW w AS SELECT date_trunc('day', at) FROM t"),
    /are in UTC.*AT TIME ZONE 'Asia\/Tokyo'/,
  );
});
