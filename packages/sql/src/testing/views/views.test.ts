/** The rules of views that PostgreSQL cannot judge: keys, errors and time. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { QueryMemory } from "../../serving/reads/query-memory.ts";
import { queryFinalRows } from "../final-rows.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import { send, viewOf } from "./case-views.ts";
import { viewCaseSources } from "./random-cases.ts";

test("a view's records have its unique key and the statement's spelling, or else a generated key", () => {
  for (const [query, key, value] of [
    ["SELECT count(*) AS rowCount, C FROM s GROUP BY c", '"x"', '{"rowCount":1,"C":"x"}'],
    ["SELECT b, max(a) FROM s GROUP BY b", "null", '{"b":null,"max":7}'],
    ["SELECT DISTINCT a, c FROM s", '{"a":7,"c":"x"}', '{"a":7,"c":"x"}'],
    ["SELECT * FROM t", "7", '{"id":7,"a":7,"b":null,"c":"x"}'],
    ["SELECT t.c FROM s JOIN t ON t.id = s.a", '"1:0"', '{"c":"x"}'],
    ["SELECT sum(a * INTERVAL '1 hour') AS spent FROM s", '"row"', '{"spent":"07:00:00"}'],
  ] as const) {
    const view = viewOf(query);
    for (const topic of ["s", "t"]) send(view, topic, 7, { a: 7, c: "x" });
    view.settle();
    assert.deepEqual(view.written, [[key, value]], query);
  }
});

test("an error in one row gives NULL and is reported, until the row is retracted", () => {
  const view = viewOf("SELECT sum(a / b) AS n, 100 / count(*) AS share FROM t");
  view.settle();
  for (const b of [0, 2]) send(view, "t", b, { a: 8, b });
  view.settle();
  assert.deepEqual(view.rows, ['{"n":4,"share":50}']);
  send(view, "t", 0, null);
  view.settle();
  assert.deepEqual(view.rows, ['{"n":4,"share":100}']);
  assert.deepEqual(
    view.problems.map(({ doing, rows }) => `${rows} ${doing.replace("evaluating ", "")}`),
    ["1 100 / count(*)", "1 a / b", "-1 100 / count(*)", "-1 a / b"],
  );
});

test("a subquery with two rows is reported until one of them is deleted", () => {
  const view = viewOf("SELECT (SELECT a FROM t) AS a");
  for (const a of [1, 2]) send(view, "t", a, { a });
  view.settle();
  send(view, "t", 1, null);
  view.settle();
  assert.deepEqual([view.rows, view.problems.map(({ rows }) => rows)], [['{"a":2}'], [1, -1]]);
});

test("the fields of a declared STRUCT are written in lower case, unless they were quoted", () => {
  const view = viewOf(
    "SELECT * FROM p",
    "CREATE STREAM p (homes ARRAY<STRUCT<city VARCHAR, `zipCode` INT>>) WITH (KAFKA_TOPIC = 'p', FORMAT = 'JSON');",
  );
  const row = { homes: [{ city: "Oslo", zipCode: 1 }] };
  send(view, "p", 0, row);
  view.settle();
  assert.deepEqual(view.rows, [JSON.stringify(row)]);
});

test("a row beyond the size of a record is reported, and the others are written", () => {
  for (const query of ["SELECT repeat(c, a) AS c FROM s", "SELECT DISTINCT repeat(c, a) AS c FROM s"]) {
    const view = viewOf(query);
    for (const a of [2_000_000, 2]) send(view, "s", 0, { a, c: "x" });
    view.settle();
    assert.deepEqual([view.rows, view.problems.length], [['{"c":"xx"}'], 1]);
  }
});

test("a sum of doubles forgets a huge value and NaN when their rows are deleted", () => {
  const view = viewOf("SELECT sum(c::float8) FROM t");
  for (const [id, c] of ["0.1", "1e300", "NaN"].entries()) send(view, "t", id, { c });
  view.settle();
  for (const id of [1, 2]) send(view, "t", id, null);
  view.settle();
  assert.deepEqual(
    view.written.map(([, value]) => value),
    ['{"sum":"NaN"}', '{"sum":0.1}'],
  );
});

test("a view over a database's table keeps an unchanged large value, and TRUNCATE empties it", () => {
  const view = viewOf(
    "SELECT * FROM d",
    "CREATE TABLE d (id INT PRIMARY KEY, a INT, c VARCHAR) WITH (KAFKA_TOPIC = 'd', FORMAT = 'JSON', ENVELOPE = 'DEBEZIUM');",
  );
  const change = (op: string, after: { id: number; a: number; c: string } | null): string[] => {
    view.send({
      topic: "d",
      partition: 0,
      key: after && `{"id":${after.id}}`,
      value: JSON.stringify({ op, before: null, after, source: {} }),
      timestamp: 1,
    });
    view.settle();
    return view.rows;
  };
  for (let id = 0; id < 9; id++) change("c", { id, a: 1, c: "long" });
  assert.equal(change("u", { id: 0, a: 2, c: "__debezium_unavailable_value" })[0], '{"id":0,"a":2,"c":"long"}');
  assert.deepEqual([change("t", null), view.problems], [[], []]);
});

test("a row is late only for a window that its own partition has closed", () => {
  const [windows, all] = [
    viewOf("SELECT count(*) FROM TUMBLE(s, ts, INTERVAL '10' SECOND) GROUP BY window_start EMIT FINAL"),
    viewOf("SELECT count(*) FROM s"),
  ];
  for (const view of [windows, all]) {
    for (const ts of [12_999, 1, 13_000, 2]) send(view, "s", 0, { ts });
    for (const partition of [1, 2]) {
      view.settle();
      for (const ts of [3, 13_000]) send(view, "s", partition, { ts });
    }
    view.settle();
  }
  assert.deepEqual([windows.written, windows.problems.length], [[['"0"', '{"count":3}']], 1]);
  assert.deepEqual([all.rows, all.problems], [['{"count":8}'], []]);
});

test("a row that is late for some of its hopping windows still counts in the others", () => {
  const view = viewOf(
    "SELECT extract(epoch FROM window_end)::int AS e, sum(a) FROM HOP(s, ts, INTERVAL '2' SECOND, INTERVAL '5' SECOND) GROUP BY window_end HAVING sum(a) > 0",
  );
  for (const [a, ts] of [
    [1, 10_000],
    [10, 11_000],
    [0, 16_000],
    [100, 10_000],
  ])
    send(view, "s", 0, { a, ts });
  view.settle();
  assert.deepEqual(view.rows, ['{"e":11,"sum":1}', '{"e":13,"sum":11}', '{"e":15,"sum":111}']);
});

test("an invalid record of a stream with a watermark is reported once, and the others are counted", () => {
  const view = viewOf("SELECT count(*), max(ROWOFFSET) FROM TUMBLE(s, ts, INTERVAL '1' HOUR) GROUP BY window_end");
  for (const b of [1, "many", 2]) send(view, "s", 0, { b, ts: 1 });
  view.settle();
  assert.deepEqual([view.rows, view.problems.map(({ code }) => code)], [['{"count":2,"max":2}'], ["records-skipped"]]);
});

test("rows that WHERE leaves out extend their session, and a session of only such rows has no result", () => {
  for (const rest of ["", "AND window_end > ts", "AND window_start <= ts"]) {
    const view = viewOf(
      `SELECT window_start AS s, window_end AS e, max(6 / a) FROM SESSION(s, ts, INTERVAL '1' SECOND) WHERE a > 0 ${rest} GROUP BY 1, 2 HAVING window_start >= '1970-01-01'`,
    );
    for (const [index, ts] of [1000, 2000, 3000, 9000].entries())
      send(view, "s", index, { a: ts === 2000 ? 2 : 0, ts });
    view.settle();
    assert.deepEqual([view.rows, view.problems], [['{"s":1000,"e":4000,"max":3}'], []]);
  }
});

test("a join by the day of a time keeps its rows for the whole day", () => {
  const view = viewOf(
    "SELECT y.a FROM s x JOIN s y ON y.ts::date + INTERVAL '1' HOUR <= x.ts WHERE x.a = 2 AND y.a = 9",
  );
  for (const a of [2, 5, 9]) {
    for (const partition of [0, 1, 2]) send(view, "s", partition, { a, ts: a * 3_600_000 });
    view.settle();
  }
  assert.equal(view.rows.length, 9);
});

test("with EMIT FINAL, a row without a match is only written when the time for one has passed", () => {
  const match = "y.a = -x.a AND y.ts BETWEEN x.ts AND x.ts + INTERVAL '10' SECOND";
  for (const rest of [
    `LEFT JOIN s y ON ${match} WHERE y.a IS NULL`,
    `WHERE NOT EXISTS (SELECT 1 FROM s y WHERE ${match})`,
  ]) {
    const view = viewOf(`SELECT x.a FROM s x ${rest} AND x.a > 0 EMIT FINAL`);
    const counts = [
      [1, 0],
      [2, 0],
      [0, 13_000],
      [-1, 10_000],
      [-2, 13_001],
    ].map(([a, ts]) => {
      for (const partition of [0, 1, 2]) send(view, "s", partition, { a: partition === 0 ? a : 0, ts });
      view.settle();
      return view.written.length;
    });
    assert.deepEqual([counts, view.rows, view.problems], [[0, 0, 0, 0, 1], ['{"a":2}'], []]);
  }
});

test("a watermark for a text closes its windows, also with a space and an offset in the text", () => {
  const view = viewOf(
    "SELECT window_start::text FROM TUMBLE(p, ts, INTERVAL '2' MINUTE) GROUP BY window_start HAVING count(*) = 2 EMIT FINAL",
    "CREATE STREAM p (ts VARCHAR, WATERMARK FOR ts AS ts) WITH (KAFKA_TOPIC = 'p', FORMAT = 'JSON');",
  );
  for (let minute = 0; minute < 6; minute++) send(view, "p", minute, { ts: `2026-05-04 09:0${minute}:00+02` });
  view.settle();
  assert.deepEqual(view.rows, ['{"window_start":"2026-05-04 07:00:00"}']);
});

test("a day in a time zone has 25 hours when summer time ends", () => {
  const view = viewOf(
    "SELECT to_char(window_start, 'DD HH24') AS day, count(*) FROM TUMBLE(s, ts, INTERVAL '1' DAY, 'Europe/Oslo') GROUP BY window_start EMIT FINAL",
  );
  // 2026-10-24T22:00:00Z.
  for (let hour = 0; hour < 29; hour++) send(view, "s", hour, { ts: 1_792_879_200_000 + hour * 3_600_000 });
  view.settle();
  assert.deepEqual(view.rows, ['{"day":"24 22","count":25}']);
});

test("what a view cannot do is refused with its name", () => {
  for (const [query, message] of [
    ["SELECT a, now() - ts FROM s", /now\(\) is not supported/],
    ["SELECT a, count(*) FROM s", /a must be in GROUP BY/],
    ["SELECT a FROM s, t", /a is ambiguous/],
    ["SELECT s.a, t.a FROM s, t", /column a twice/],
    ["SELECT a FROM s WHERE count(*) > 1", /aggregate function is only allowed/],
    ["SELECT ntile(2) OVER (ORDER BY a) FROM s", /NTILE is not supported/],
    ["SELECT (SELECT max(a) FROM t WHERE t.b < s.b) FROM s", /only be correlated by equalities/],
    ["SELECT (SELECT s.a FROM t) FROM s", /reference to the outer query/],
    ["SELECT count(*) FROM s EMIT FINAL", /EMIT FINAL needs/],
    ["SELECT unnest(ARRAY[a]), unnest(ARRAY[b]) AS b FROM s", /only one function that returns rows/],
    ["SELECT a FROM s WHERE unnest(ARRAY[a]) = 1", /UNNEST returns several rows/],
    ["SELECT 1", /must read a stream/],
    [
      `WITH w0 AS (SELECT a FROM s)${Array.from({ length: 30 }, (_, n) => `, w${n + 1} AS (SELECT x.a FROM w${n} x, w${n} y)`).join("")} SELECT a FROM w30`,
      /at most 200 tables/,
    ],
    [
      `SELECT ${Array.from({ length: 30 }, (_, n) => `max(a) OVER (PARTITION BY b + ${n}) AS m${n}`)} FROM s`,
      /more than 2000 steps/,
    ],
    ["SELECT a FROM s; INSERT INTO v VALUES (1, 'x')", /it is a materialized view/],
  ] as const)
    assert.throws(() => viewOf(query), message);
});

test("a SELECT follows the standard if it reads a view, or if ksqlDB's dialect refuses it", async () => {
  const service = openTestService();
  runStatements(
    service,
    `${viewCaseSources} INSERT INTO s (a) VALUES (1); CREATE MATERIALIZED VIEW v AS SELECT a, b FROM s;`,
  );
  const rowsOf = async (query: string) => (await queryFinalRows(service, query)).rows;
  assert.deepEqual(await rowsOf("SELECT a, b > 0 FROM s"), [[1, false]]);
  assert.deepEqual(await rowsOf("SELECT a, b > 0 FROM v"), [[1, null]]);
  assert.deepEqual(await rowsOf("SELECT lower('X'), b > 0 FROM s"), [["x", null]]);
  await assert.rejects(rowsOf("SELECT lower(c), typo FROM s"), /typo does not exist/i);
});

test("a SELECT that both dialects refuse gets the standard's error for what only that knows", async () => {
  const service = openTestService();
  runStatements(service, viewCaseSources);
  for (const [query, message] of [
    ["SELECT date_trunc('day', a) FROM s", /DATE_TRUNC does not accept/],
    ["SELECT sum(lower(c)) FROM s", /SUM does not take STRING/],
    ["SELECT latest_by_offset(a), max(ucas(c)) FROM s", /Did you mean UCASE/],
    ["SELECT 1 FROM s LEFT JOIN LATERAL (SELECT 1) x ON true", /LATERAL subquery is not supported/],
    ["SELECT 1 FROM public.s", /schema is not supported/],
    ["SELECT count(s.*) FROM s", /whole row is not supported/],
  ] as const)
    await assert.rejects(queryFinalRows(service, query), message);
});

test("a pull query that needs more memory than the limit ends with an error that names it", async () => {
  const numbers = `UNNEST(ARRAY[${[...Array(300).keys()]}])`;
  const query = `SELECT * FROM (SELECT * FROM ${numbers} a) x, (SELECT * FROM ${numbers} b) y ORDER BY a`;
  await assert.rejects(
    queryFinalRows(openTestService(), query, new QueryMemory(2 ** 21).openAccount()),
    /limit of 2 MiB/,
  );
});
