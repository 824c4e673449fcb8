/** Which topics get a fault, and what its reason tells. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createProblem, type Problem } from "@samsa/health/problems";
import { findTableFaults } from "./table-faults.ts";
import { TopicRoutes } from "./topic-routes.ts";

/** The source reads `a` and `b`. */
function faultsOf(problems: readonly Problem[], everRead: readonly string[] = [], routes = new TopicRoutes({})) {
  return findTableFaults({
    connector: "shop",
    source: { topicPrefix: "db", topicOf: (table) => `db.${table}` },
    tables: { topics: ["db.a", "db.b"], faults: new Map() },
    ...{ routes, problems, everRead: new Set(everRead) },
  });
}

const kindsOf = (faults: ReturnType<typeof faultsOf>): string[] =>
  Array.from(faults, ([topic, { kind }]) => `${topic} ${kind}`);

test("a problem puts only its own table in doubt, and one without a subject all tables", () => {
  assert.deepEqual(kindsOf(faultsOf([createProblem("rows-not-deleted", "a")])), ["db.a differs"]);
  assert.deepEqual(kindsOf(faultsOf([createProblem("keys-changed", "db.b")])), ["db.b differs"]);
  assert.deepEqual(kindsOf(faultsOf([createProblem("changes-missing", "")])), ["db.a differs", "db.b differs"]);
  assert.deepEqual(
    kindsOf(faultsOf([createProblem("precision-lost", "a"), createProblem("changes-missing", "c")])),
    [],
  );
});

test("the reason of a fault has the remedy, and no detail, which could quote a record", () => {
  const { reason = "" } = faultsOf([createProblem("rows-refused", "a", "secret")]).get("db.a") ?? {};
  assert.match(reason, /rows-refused for a.*samsa connect snapshot/);
  assert.doesNotMatch(reason, /secret/);
});

test("a dropped table's topic counts as removed, unless other tables are routed to it", () => {
  const dropped = [createProblem("table-dropped", "c")];
  assert.deepEqual(kindsOf(faultsOf(dropped, ["db.a", "db.c"])), ["db.c removed"]);
  assert.deepEqual(
    kindsOf(faultsOf(dropped, ["all"], new TopicRoutes({ hasTransforms: true, routesOf: () => ["all"] }))),
    [],
  );
});
