/** A consistent view computes what it uses twice only once. `runViewCase` checks the rows of random queries. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildViewDataflow, type ViewDataflow } from "../../engine/dataflow/build-dataflow.ts";
import { fingerprintOf } from "../../engine/dataflow/fingerprint.ts";
import { printDataflow, storeNames } from "../../engine/dataflow/nodes.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import { randomViewCase, runViewCase, viewCaseSources } from "./random-cases.ts";
import { TestCircuit } from "./test-circuit.ts";

const totals = "WITH w AS (SELECT t.a, max(u.b) AS b, min(t.c) AS c FROM t JOIN u ON t.b = u.id GROUP BY 1)";
const twice = `${totals} SELECT x.a, x.b, y.c FROM w x JOIN w y ON x.b = y.a`;

function dataflowOf(query: string, tasks = 1): ViewDataflow {
  const service = openTestService();
  runStatements(service, `${viewCaseSources} SET 'samsa.sql.dialect' = 'postgresql';`);
  runStatements(service, `CREATE MATERIALIZED VIEW v WITH (TASKS = ${tasks}) AS ${query};`);
  const plan = [...service.catalogue.queries.values()].at(-1)?.plan;
  assert(plan !== undefined && "relation" in plan);
  return buildViewDataflow(plan, 1);
}

const storesOf = ({ root }: ViewDataflow): string => [...storeNames(root).values()].join(" ").replace(/-\d+/g, "");

test("a consistent view shares the nodes that have the same rows, and no others", async () => {
  const long = (last: number) => `SELECT a, max(b ${"+ 0 ".repeat(35)} + ${last}) AS b, c FROM t GROUP BY a, c`;
  const windows =
    "SELECT window_end, c, max(a) AS a, min(b) AS b FROM TUMBLE(s, ts, INTERVAL '4' SECOND) GROUP BY 1, 2";
  for (const [query, stores] of [
    ["SELECT x.a, y.b, y.c FROM t x JOIN t y ON x.a = y.id WHERE y.b > 1", "table join"],
    [twice, "table table join aggregate join"],
    [`${twice} WHERE x.a > 1`, "table table join aggregate join aggregate join"],
    [
      `${totals}, z AS (SELECT DISTINCT b FROM w) SELECT a, x.b, c FROM w JOIN z x ON a = x.b JOIN z y ON w.b = y.b`,
      "table table join aggregate aggregate join join",
    ],
    [`${totals} SELECT * FROM w UNION ALL SELECT * FROM w`, "table table join aggregate"],
    [`WITH w AS (${windows}) SELECT x.a, y.b, y.c FROM w x JOIN w y USING (window_end)`, "aggregate join"],
    [
      `WITH w AS (${long(1)}) SELECT * FROM w UNION ALL (WITH w AS (${long(2)}) SELECT * FROM w)`,
      "table aggregate aggregate",
    ],
  ] as const) {
    assert.equal(storesOf(dataflowOf(query)), `${stores} result`, query);
    await runViewCase({ ...randomViewCase(1, 5, "postgresql"), query: `WITH q AS (${query}) SELECT * FROM q` });
  }
});

test("a second use of a WITH query costs neither state nor work", () => {
  const [one, two] = ["", "UNION ALL SELECT c, 0 FROM w"].map((second) => {
    const circuit = new TestCircuit(viewCaseSources, `${totals} SELECT c, b FROM w ${second}`);
    for (let id = 0; id < 50; id++) for (const table of ["t", "u"]) circuit.write(table, [id, id % 5, id, "x"]);
    return { rows: circuit.settle().length, entries: circuit.stateSize, yields: circuit.yields };
  });
  assert.deepEqual(two, { ...one, rows: 10 });
});

test("EXPLAIN and the fingerprint show a shared node, and a view in stages has none", () => {
  const [shared, staged] = [dataflowOf(twice), dataflowOf(twice, 2)];
  assert.match(printDataflow(shared.root), /\[aggregate-4 keeps .* BY a \[shares aggregate-4\]$/s);
  assert.equal(storesOf(staged), "table table join aggregate table table join aggregate join result");
  const same = "SELECT x.id FROM t x JOIN t y USING (id)";
  assert.notEqual(fingerprintOf(dataflowOf(same)), fingerprintOf(dataflowOf(same, 2)));
});
