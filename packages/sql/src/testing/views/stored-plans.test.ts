/**
 * Each line of `testdata/plans-0.9.tsv` has a number of tasks, the fingerprint of 0.9's plan, a digest of what that plan
 * stored for the input below, and the query. It is never recorded again: another plan needs a new statement version.
 */
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { send, viewOf } from "./case-views.ts";
import { SimulatedView } from "./simulated-view.ts";

const { random } = createSimulation({ seed: 1 }).world("views");
const sources = `
  CREATE STREAM s (a INT, b INT, c VARCHAR, ts TIMESTAMP, WATERMARK FOR ts AS ts - INTERVAL '3' SECOND) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
  CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT, c VARCHAR) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON');
  CREATE TABLE u (id INT PRIMARY KEY, a INT, b INT, c VARCHAR) WITH (KAFKA_TOPIC = 'u', FORMAT = 'JSON');`;

function recordOf(tasks: number, query: string): string {
  const view = new SimulatedView(`${sources} CREATE MATERIALIZED VIEW v AS ${query};`, random, tasks);
  for (const [index, topic] of ["s", "t", "u"].entries())
    for (let id = 0; id < 6; id++)
      send(view, topic, id, {
        a: (id + index) % 3,
        b: id % 5,
        c: ["x", "y", "é", null][id % 4],
        ts: 10_000 + 1500 * id,
      });
  view.settle();
  const stored = JSON.stringify(view.storedData, (_, value) => (typeof value === "bigint" ? `${value}n` : value));
  return [tasks, view.fingerprint, hash("sha256", stored).slice(0, 8), query].join("\t");
}

test("the statements of 0.9 keep their plans, the entries of their stores and the records of their topics", () => {
  const lines = readFileSync(new URL("testdata/plans-0.9.tsv", import.meta.url), "utf8")
    .trim()
    .split(/\r?\n/);
  assert(lines.length >= 300);
  for (const line of lines) {
    const [tasks, , , query = ""] = line.split("\t");
    assert.equal(recordOf(Number(tasks), query), line);
  }
});

for (const [store, query] of [
  ["join", "SELECT t.id, u.b FROM t JOIN u USING (a)"],
  ["aggregate", "SELECT a, count(*) FROM t GROUP BY a"],
  ["ordered", "SELECT id, rank() OVER (ORDER BY a) FROM t"],
  ["result", "SELECT id, a FROM t"],
] as const)
  test(`a view fails with the remedy if its store "${store}" lacks a retracted row`, () => {
    const view = viewOf(query);
    send(view, "t", 1, { a: 1 });
    view.settle();
    view.loseStores(store);
    send(view, "t", 1, null);
    assert.throws(() => view.settle(), /lacks a row that a change retracts.*REFRESH/);
  });
