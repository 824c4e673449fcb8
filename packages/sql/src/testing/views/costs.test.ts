/** The state, the work and the repartitioned bytes of views. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { send, viewOf } from "./case-views.ts";
import { TestCircuit } from "./test-circuit.ts";

test("with a watermark, the state of windows and of joins by time does not grow with the input", () => {
  const tumble = "TUMBLE(s, ts, INTERVAL '5' SECOND)";
  for (const query of [
    "SELECT count(DISTINCT a) FROM HOP(s, ts, INTERVAL '5' SECOND, INTERVAL '10' SECOND) GROUP BY window_end",
    "SELECT b, count(*) FROM SESSION(s PARTITION BY b, ts, INTERVAL '2' SECOND) GROUP BY b, window_start EMIT FINAL",
    `SELECT DISTINCT ON (window_end) a FROM ${tumble} ORDER BY window_end, a`,
    "SELECT b, count(DISTINCT a) FROM SESSION(s PARTITION BY b, ts, INTERVAL '2' SECOND) GROUP BY b, window_end",
    `SELECT a, rank() OVER (PARTITION BY window_start ORDER BY a) FROM ${tumble} EMIT FINAL`,
    `SELECT a FROM ${tumble} JOIN (SELECT window_end, max(a) AS a FROM ${tumble} GROUP BY 1) m USING (window_end, a) EMIT FINAL`,
    "SELECT a FROM s x WHERE NOT EXISTS (SELECT 1 FROM s WHERE b = x.b AND ts > x.ts AND ts < x.ts + INTERVAL '2' SECOND)",
    "SELECT x.a FROM s x LEFT JOIN s y ON x.b = y.b AND y.ts BETWEEN x.ts AND x.ts + INTERVAL '2' SECOND",
  ]) {
    const view = viewOf(query);
    const sizes: number[] = [];
    for (let a = 1; a <= 300; a++) {
      send(view, "s", a, { a, b: Math.floor(a / 5), ts: 1000 * a });
      if (a % 30 === 0) view.settle();
      sizes.push(view.stateSize);
    }
    assert.ok(
      view.stateSize < 1.5 * (sizes[29] ?? 0) && view.rows.length > 50,
      `${query}: ${sizes[29]}, then ${view.stateSize}`,
    );
  }
});

test("the work for one change is the same with ten times the rows", () => {
  for (const query of [
    "SELECT c, max(a), count(DISTINCT a), avg(a) FROM t GROUP BY c",
    "SELECT t.id, s.b FROM t FULL JOIN s ON s.a = t.a",
    "SELECT x.id FROM t x, t y, s WHERE x.a = s.a AND (y.a, y.b) = (s.a, s.b)",
    "SELECT id FROM t ORDER BY a DESC LIMIT 5",
    "SELECT id, lag(a) OVER w, sum(a) OVER w, min(a) OVER () FROM t WINDOW w AS (ORDER BY a)",
    "SELECT id FROM t WHERE a > (SELECT avg(a) FROM t)",
    "SELECT id FROM t x WHERE a > (SELECT avg(a) FROM s WHERE c = x.c)",
    "SELECT id FROM t WHERE c IN (SELECT c FROM s) AND b NOT IN (SELECT a FROM s)",
    "SELECT t.id FROM t JOIN s ON s.c = t.c AND s.a BETWEEN t.a - 1 AND t.a + 1",
    "SELECT c, window_end, sum(a) FROM SESSION(s PARTITION BY c, ts, INTERVAL '1' HOUR) GROUP BY 1, 2",
    "SELECT c, window_end, count(DISTINCT a) FROM SESSION(s PARTITION BY c, ts, INTERVAL '1' HOUR) WHERE b < 0 GROUP BY 1, 2",
  ]) {
    const [small = 0, large = 0] = [40, 400].map((size) => {
      const view = viewOf(query);
      const insert = (a: number): void => {
        for (const topic of ["s", "t"]) send(view, topic, a, { a, b: -1, c: "x", ts: a });
      };
      for (let a = 0; a < size; a++) insert(a);
      view.settle();
      const before = view.work;
      send(view, "t", size - 1, null);
      view.settle();
      insert(size);
      view.settle();
      return view.work - before;
    });
    assert.ok(large < 1.3 * small, `${query}: ${small}, then ${large}`);
  }
});

test("the rows of one commit are combined, so ten times as many need no more repartitioned bytes and no more state", () => {
  for (const query of [
    "SELECT c, count(DISTINCT b), sum(a) FROM s GROUP BY c",
    "SELECT c, count(*) FROM HOP(s, ts, INTERVAL '1' MINUTE, INTERVAL '5' MINUTE) GROUP BY c, window_end",
    "SELECT c, max(a) FROM SESSION(s PARTITION BY c, ts, INTERVAL '1' HOUR) GROUP BY c, window_start",
    "SELECT DISTINCT ON (c) a FROM s ORDER BY c, a DESC",
    "SELECT a FROM s ORDER BY a DESC LIMIT 5",
  ]) {
    const [small, large] = [200, 2000].map((size) => {
      const view = viewOf(query);
      for (let a = 0; a < size; a++) send(view, "s", a, { a, b: a % 2, c: "x", ts: a });
      view.settle();
      return view;
    });
    assert.ok(Number(large?.repartitionedBytes) < 1.3 * Number(small?.repartitionedBytes), query);
    assert.equal(large?.stateSize, small?.stateSize, query);
  }
});

test("a row before the start of a long session changes one entry", () => {
  const view = viewOf("SELECT count(*) FROM SESSION(s, ts, INTERVAL '1' HOUR) GROUP BY window_start");
  for (let ts = 1; ts <= 400; ts++) send(view, "s", 0, { ts });
  view.settle();
  view.work = 0;
  send(view, "s", 1, { ts: 0 });
  view.settle();
  assert.deepEqual([view.rows, view.work < 20], [['{"count":401}'], true]);
});

test("a top-N by a stream's counts keeps only its first groups, and takes one back that has caught up", () => {
  const view = viewOf("SELECT a FROM s GROUP BY a ORDER BY count(*) DESC LIMIT 2");
  for (let a = 0; a < 100; a++) send(view, "s", a, { a });
  view.settle();
  send(view, "s", 0, { a: 99 });
  view.settle();
  assert.deepEqual([view.rows, view.stateSize], [['{"a":0}', '{"a":99}'], 102]);
});

test("hopping windows evaluate an aggregate's argument once for each row", () => {
  const view = viewOf(
    "SELECT sum(1 / a) FROM HOP(s, ts, INTERVAL '1' MINUTE, INTERVAL '5' MINUTE) GROUP BY window_end",
  );
  send(view, "s", 0, { a: 0, ts: 1 });
  view.settle();
  assert.deepEqual([view.rows.length, view.problems.map(({ rows }) => rows)], [5, [1]]);
});

test("a stream's join with a table is not repartitioned again for its result", () => {
  const view = viewOf("SELECT t.c FROM s JOIN t ON t.id = s.a");
  send(view, "t", 1, { c: "x".repeat(1000) });
  for (let id = 0; id < 20; id++) send(view, "s", id, { a: 1 });
  view.settle();
  assert.deepEqual([view.rows.length, view.repartitionedBytes < 2000], [20, true]);
});

test("a backlog stores neither the groups nor the larger side's rows that its watermark has passed", () => {
  const streams = ["s", "t"].map(
    (name) =>
      `CREATE STREAM ${name} (id int, at timestamptz, WATERMARK FOR at AS at) WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON');`,
  );
  for (const query of [
    "SELECT s.id, t.id FROM t JOIN s ON s.at BETWEEN t.at AND t.at + interval '1 second'",
    "SELECT id, window_end, count(*) FROM TUMBLE(s, at, INTERVAL '1' SECOND) GROUP BY 1, 2",
  ]) {
    const circuit = new TestCircuit(streams.join(""), query);
    circuit.write("t", [0, 0]);
    for (let id = 0; id < 100; id++) circuit.write("s", [id, id]);
    assert.equal(circuit.settle(0, 5000).length, 100);
    assert(circuit.changelogBytes < 300, `${circuit.changelogBytes} bytes for ${query}`);
  }
});

test("a UUID takes half the bytes of another text in a store, and similar texts stay different", () => {
  const uuid = "00ff1234-5678-9abc-def0-ffffffffffff";
  const run = (texts: readonly string[]): number => {
    const circuit = new TestCircuit(
      "CREATE TABLE s (id text PRIMARY KEY); CREATE TABLE t (id text PRIMARY KEY);",
      "SELECT s.id, count(*) FROM s JOIN t ON s.id = t.id GROUP BY 1",
    );
    for (const table of ["s", "t"]) {
      circuit.settle();
      for (const text of texts) circuit.write(table, [text]);
    }
    assert.deepEqual(circuit.settle(), texts.map((text) => `${text},1`).sort());
    return circuit.changelogBytes;
  };
  assert(run([uuid]) < 0.65 * run([uuid.toUpperCase()]));
  run([
    ...new Set([..."0F-gé\u0166"].flatMap((other) => [...uuid].map((_, at) => [...uuid].with(at, other).join("")))),
  ]);
});
