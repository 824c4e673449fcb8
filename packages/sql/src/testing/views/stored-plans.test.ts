/** The plans of releases are never recorded again: another plan needs a new statement version. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { buildViewDataflow } from "../../engine/dataflow/build-dataflow.ts";
import { fingerprintOf } from "../../engine/dataflow/fingerprint.ts";
import { printDataflow } from "../../engine/dataflow/nodes.ts";
import { runStatements } from "../open-test-service.ts";
import { send, viewOf } from "./case-views.ts";
import { openStoredPlanService, parseStoredPlans, recordPlan } from "./stored-plans.ts";
import { planOfView, planView } from "./view-plans.ts";

const service = openStoredPlanService("postgresql");
runStatements(
  service,
  `CREATE STREAM timed (a int, ms bigint) WITH (KAFKA_TOPIC = 'timed', FORMAT = 'JSON', TIMESTAMP = 'ms');`,
);

/** Released fingerprints with texts that the planner makes up, and that no other quick test has. */
const rarePlans = [
  ["91a6a0526a923742", "SELECT t.id, u.b FROM t JOIN u ON t.a = u.a OR t.b = u.b"],
  ["7da6fa50f7b77400", "SELECT t.id, u.b FROM t JOIN u USING (a) WHERE t.a IN (1, 2, 3, 4, 5, 6)"],
  ["78d38ab3811b88cd", "SELECT a, max(rowtime) FROM timed GROUP BY a"],
  ["3e4af6074f98373e", "SELECT id FROM w WHERE at > now() AND due > CURRENT_DATE AND at::timestamp < LOCALTIMESTAMP"],
] as const;

/** Gives each column and each expression of a plan a new label. */
function relabel(part: unknown, visited = new Set<unknown>()): void {
  if (typeof part !== "object" || part === null || visited.has(part)) return;
  visited.add(part);
  if ("compile" in part || ("name" in part && "type" in part && !("role" in part))) Object.assign(part, { label: "¤" });
  for (const [name, each] of Object.entries(part)) if (!/^(sources?|fields|type)$/.test(name)) relabel(each, visited);
}

test("a new label changes EXPLAIN, and leaves the fingerprint of 0.10", () => {
  const lines = parseStoredPlans(readFileSync(new URL("testdata/plans-0.10.tsv", import.meta.url), "utf8")).filter(
    ([dialect, tasks]) => dialect === "postgresql" && tasks === "consistent",
  );
  const sample = lines.filter((_, index) => index % 4 === 0).map(([, , fingerprint, , query]) => [fingerprint, query]);
  for (const [fingerprint, query = ""] of [...sample, ...rarePlans]) {
    const plan = { ...planView(service, query), isOneTask: true };
    relabel(plan.relation);
    const dataflow = buildViewDataflow(plan, 1);
    assert.equal(fingerprintOf(dataflow), fingerprint, query);
    for (const node of printDataflow(dataflow.root).split("\n"))
      if (/^ *(FILTER|CLOCK|AGGREGATE|DISTINCT|RESULT BY)/.test(node)) assert.match(node, /¤|SESSION/, query);
  }
});

test("EXPLAIN shows all of a short condition that has a deep indentation", () => {
  const { nodes } = planOfView(service, `SELECT id FROM t WHERE a = 1 OR${" ".repeat(200)}b = 2`);
  assert(nodes.includes("FILTER a = 1 OR b = 2"), nodes.join("\n"));
});

test("the statements of 0.9 keep their plans, the entries of their stores and the records of their topics", async () => {
  const lines = parseStoredPlans(readFileSync(new URL("testdata/plans-0.9.tsv", import.meta.url), "utf8"));
  assert(lines.length >= 300);
  for (const line of lines) {
    const [tasks = "", , , query = ""] = line;
    assert.deepEqual([tasks, ...(await recordPlan("ksqldb", Number(tasks), query)), query], line);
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
