/** Queries with far more results than input. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { Row } from "../../common/values/sql-value.ts";
import { CommitWork } from "../../engine/views/commit-work.ts";
import { sortIncrementally } from "../../storage/stores/incremental-sort.ts";
import { compareKeys } from "../../storage/stores/sort-keys.ts";
import { TestCircuit } from "./test-circuit.ts";

const tables = ["s", "t"].map((name) => `CREATE TABLE ${name} (id int PRIMARY KEY, a int, pad text);`).join("");

test("a flush that is cut into transactions, with restarts between them, has the result of a whole one", () => {
  const { random } = createSimulation({ seed: 1 }).world("rows");
  for (const query of [
    "SELECT s.a, t.id FROM s, t",
    "SELECT s.id, t.a FROM s FULL JOIN t ON s.a < t.a",
    "SELECT s.id, length(s.pad || t.a) FROM s LEFT JOIN t ON s.a = t.a",
    "SELECT s.a, count(u.id) FROM s LEFT JOIN t ON s.a = t.a LEFT JOIN s u ON u.a > t.a + 2 GROUP BY 1",
    "SELECT id FROM s WHERE a > (SELECT avg(a) FROM t) AND NOT EXISTS (SELECT 1 FROM t WHERE t.a > s.id)",
    "SELECT max(z), count(*) FROM s, generate_series(1, 2) x, generate_series(1, 1) y, generate_series(1, a) z",
  ]) {
    const [whole, cut] = [new TestCircuit(tables, query), new TestCircuit(tables, query, 5)];
    for (let round = 0; round < 4; round++) {
      for (let count = 0; count < 16; count++) {
        const row: Row = [random.integer(10), random.integer(6), count % 8 === 0 ? "x".repeat(70_000) : ""];
        for (const each of [whole, cut]) each.write(count % 2 === 0 ? "s" : "t", row, count % 7 === 6);
      }
      assert.deepEqual(cut.settle(), whole.settle(), query);
    }
    assert(cut.transactions > whole.transactions, query);
  }
});

test("window functions and lists that are cut into transactions, with restarts between them, have the results of whole ones", () => {
  const { random } = createSimulation({ seed: 1 }).world("rows");
  const over = (call: string, window: string): string => `SELECT id, ${call} OVER (${window}) FROM s`;
  for (const query of [
    ...["rank()", "dense_rank()", "percent_rank()", "cume_dist()", "ntile(3)", "sum(id)"].map((call) =>
      over(call, "ORDER BY a"),
    ),
    ...["lag(a, 3)", "lead(a, 3)", "row_number()"].map((call) => over(call, "PARTITION BY a % 2 ORDER BY a, id")),
    ...["2 PRECEDING AND 3 FOLLOWING", "5 PRECEDING AND 3 PRECEDING", "CURRENT ROW AND UNBOUNDED FOLLOWING"].map(
      (frame) => over("sum(a)", `ORDER BY a, id ROWS BETWEEN ${frame}`),
    ),
    "SELECT s.a % 4, array_agg(t.id ORDER BY t.id), percentile_disc(0.5) WITHIN GROUP (ORDER BY s.id) FROM s, t GROUP BY 1",
    "SELECT id, a FROM s ORDER BY a, id LIMIT 12 OFFSET 5",
    "SELECT s.id, t.id, percent_rank() OVER (PARTITION BY t.a % 2 ORDER BY s.a, t.id) FROM s JOIN t ON s.a = t.a",
    "SELECT id, sum(place) OVER (ORDER BY id) FROM (SELECT id, rank() OVER (ORDER BY a) AS place FROM s) ranked",
  ]) {
    const [whole, cut] = [new TestCircuit(tables, query), new TestCircuit(tables, query, 3)];
    for (const size of [40, 1, 2, 20, 1, 5]) {
      for (let count = 0; count < size; count++) {
        const [row, isDeletion] = [[random.integer(40), random.integer(12), ""], random.integer(4) === 0];
        for (const each of [whole, cut]) each.write(count % 4 === 3 ? "t" : "s", row, isDeletion);
      }
      assert.deepEqual(cut.settle(), whole.settle(), query);
    }
    assert(cut.transactions > whole.transactions, query);
  }
});

test("one change that renumbers a partition takes many transactions, and no more work than in one", () => {
  const query = "SELECT id, rank() OVER (ORDER BY a) FROM s";
  const [whole, cut] = [new TestCircuit(tables, query), new TestCircuit(tables, query, 100)];
  for (const circuit of [whole, cut]) {
    for (let id = 0; id < 2000; id++) circuit.write("s", [id, id, ""]);
    circuit.settle();
    circuit.transactions = circuit.yields = 0;
    circuit.write("s", [1999, -1, ""]);
  }
  assert.deepEqual(cut.settle(), whole.settle());
  assert(cut.transactions >= 20 && cut.yields < 1.2 * whole.yields, `${cut.transactions}, ${cut.yields}`);
});

test("changes of many groups with a percentile take many transactions", () => {
  const circuit = new TestCircuit(
    tables,
    "SELECT a, percentile_disc(0) WITHIN GROUP (ORDER BY id) FROM s GROUP BY a",
    20,
  );
  for (let id = 0; id < 3200; id++) circuit.write("s", [id, id % 10, ""]);
  circuit.settle();
  circuit.transactions = 0;
  for (let id = 0; id < 10; id++) circuit.write("s", [-1 - id, id, ""]);
  assert.deepEqual(
    circuit.settle(),
    Array.from({ length: 10 }, (_, a) => `${a},${-1 - a}`),
  );
  assert(circuit.transactions >= 10, `${circuit.transactions}`);
});

test("a cross join and nested series have few results between two pauses, and a bounded number in a transaction", () => {
  for (const [query, size] of [
    ["SELECT s.id, t.id FROM s, t WHERE t.id < 10", 500],
    ["SELECT id, x, y FROM s, generate_series(1, 50) x, generate_series(1, 50) y", 2],
  ] as const) {
    const circuit = new TestCircuit(tables, query, 1000);
    for (let id = 0; id < size; id++) for (const name of ["s", "t"]) circuit.write(name, [id, 0, ""]);
    assert.equal(circuit.settle().length, 5000);
    assert(circuit.resultsInStepMax <= 32, query);
    assert(circuit.transactions >= 5, query);
  }
});

test("the watermark releases the state of a join only after its deferred changes", () => {
  const stream =
    "CREATE STREAM s (id int, at timestamptz, WATERMARK FOR at AS at) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');";
  const circuit = new TestCircuit(
    stream,
    "SELECT a.id, b.id FROM s a JOIN s b ON b.at BETWEEN a.at AND a.at + interval '1 second'",
    5,
  );
  for (let id = 0; id < 10; id++) circuit.write("s", [id, id]);
  assert.equal(circuit.settle(0, 5000).length, 55);
  assert.equal(circuit.stateSize, 0);
});

test("an incremental sort is stable and yields, with any length of keys and of their shared beginnings", () => {
  const { random } = createSimulation({ seed: 1 }).world("keys");
  const part = (): string => ["", "\0", "\xff", "aaaaa", "a".repeat(5 * random.integer(30))][random.integer(5)] ?? "";
  for (const length of [16, 17, 300, 3000, 66_000]) {
    const items = Array.from({ length }, (_, index) => ({
      key: length > 3000 ? `${index % 7}` : part() + part() + part(),
    }));
    const sorting = sortIncrementally(items, (item) => item);
    let [step, count] = [sorting.next(), 0];
    for (; !step.done; count++) step = sorting.next();
    const expected = items.toSorted((one, other) => compareKeys(one.key, other.key));
    assert(step.value.length === length && step.value.every((item, index) => item === expected[index]));
    assert(count >= Math.floor(length / 200));
  }
});

test("long work ends when its view closes, is reported at the transaction's timeout, and fails if it has written", async () => {
  const run = async (closing: AbortSignal | undefined, writes: boolean): Promise<string> => {
    let nowMs = 0;
    const events: string[] = [];
    const work = new CommitWork({
      clock: { monotonicMs: () => nowMs, defer: queueMicrotask } as never,
      outputRoom: () => (writes ? Promise.resolve() : undefined),
      log: () => void events.push("reported"),
      closing,
    });
    try {
      for (; nowMs < 70_000; nowMs += 50) await work.afterYield();
    } catch {
      events.push(`failed at ${Math.floor(nowMs / 1000)} s`);
    }
    return events.join();
  };
  assert.equal(await run(AbortSignal.abort(), false), "failed at 0 s");
  assert.equal(await run(undefined, false), "reported");
  assert.equal(await run(undefined, true), "reported,failed at 61 s");
});
