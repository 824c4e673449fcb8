/** Who may see and acknowledge the problems of a query. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { QueryErrorLog } from "../../../engine/running/query-error-log.ts";
import { createQueryProblemSource, findViewErrors } from "./query-problems.ts";

const clock = { nowMs: () => 0, monotonicMs: () => 0 };
const operationBits = { READ: 1 << 3, WRITE: 1 << 4 };

function problemsFor(principal: string, operations: readonly (keyof typeof operationBits)[]) {
  const problems = new QueryErrorLog("Q", { clock, logger: silentLogger });
  problems.note({ doing: "evaluating N", reason: "4111 is too large" });
  const query = { id: "Q", author: { principal: "User:ann" } };
  const diskFailure = { listProblems: async () => [] };
  const running = {
    query,
    problems,
    diskFailure,
    target: { topic: "out" },
    listProblems: () => problems.unacknowledged,
  };
  const state = {
    catalogue: { queries: new Map([["Q", query]]) },
    queries: new Map([["Q", running]]),
    mayReadInputOf: () => operations.includes("READ"),
  };
  const topicAuthorizedOperations = operations.reduce((bits, name) => bits | operationBits[name], 0);
  const cluster = {
    world: { clock },
    persist: async () => ({ topics: [{ name: "out", errorCode: 0, topicAuthorizedOperations }] }),
  };
  return createQueryProblemSource(async () => state as never, { principal, kafka: { cluster } } as never);
}

test("the details of a query's problem are shown only to users who may read its input", async () => {
  assert.match(JSON.stringify(await problemsFor("User:bob", ["READ"]).list()), /row-errors.*4111/);
  assert.match(JSON.stringify(await problemsFor("User:bob", []).list()), /row-errors(?!.*4111)/);
});

test("a query's problem can be acknowledged by its author, or with WRITE on its topic", async () => {
  await assert.rejects(problemsFor("User:bob", ["READ"]).acknowledge("Q", {}), /no permission to WRITE/);
  for (const source of [problemsFor("User:ann", []), problemsFor("User:bob", ["WRITE"])]) {
    assert.equal((await source.acknowledge("q", {})).length, 1);
    assert.deepEqual(await source.list(), []);
  }
});

test("a user who may see only a view is warned of errors in its rows and its inputs, without their details", () => {
  const viewOf = (into: string, read: string) => {
    const problems = new QueryErrorLog(into, { clock, logger: silentLogger });
    problems.note({ doing: "evaluating N", reason: "4111 is too large" });
    return [into, { query: { id: into, into, reads: [read], plan: { relation: {}, sources: [] } }, problems }] as const;
  };
  const view = { name: "TOTALS", view: {} };
  const state = {
    catalogue: { sources: new Map([["TOTALS", view]]), queries: new Map() },
    queries: new Map([viewOf("TOTALS", "CARDS"), viewOf("CARDS", "PAYMENTS")]),
    mayReadInputOf: () => false,
  };
  const errors = findViewErrors([view as never], state as never);
  assert.deepEqual(
    errors.map(({ doing }) => doing),
    ["reading the view totals", "reading an input"],
  );
  assert.doesNotMatch(JSON.stringify(errors), /4111|cards/i);
});
