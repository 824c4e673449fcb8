/** The limits of a query's result, also for a page that takes no states for a while. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ConsoleContext } from "../context.ts";
import type { SqlServer } from "../sql-server.ts";
import { collectFeedStates } from "../testing/follow-feed.ts";
import { runSql, type SqlRunState } from "./run-sql.ts";

/** Returns the state that a page gets after all batches of 3,000 rows. */
async function resultOf(isPush: boolean, batches: number, padding = "", error?: Error): Promise<SqlRunState> {
  const run: SqlServer["run"] = async function* () {
    yield { kind: "columns", names: ["N", "PADDING"], isPush };
    for (let batch = 0; batch < batches; batch++) {
      const values = Array.from({ length: 3000 }, (_, index) => [String(batch * 3000 + index), padding]);
      yield { kind: "rows", rows: values.map((each) => ({ values: each, isDeletion: false })) };
    }
    if (error !== undefined) throw error;
  };
  const context = { sql: { run }, isReadOnly: false } as ConsoleContext;
  const states = await collectFeedStates(runSql, context, { statements: "", fromBeginning: true });
  return states.reduce((older, newer) => runSql.join?.(older, newer) ?? newer);
}

const extentOf = ({ status, rowCount, rows }: SqlRunState) => [
  status,
  rowCount,
  rows.length,
  rows[0]?.values[0],
  rows.at(-1)?.values[0],
];

test("in the console, a pull query stops at 10,000 rows and reports the limit", async () => {
  assert.deepEqual(extentOf(await resultOf(false, 3)), ["done", 9000, 9000, "0", "8999"]);
  assert.deepEqual(extentOf(await resultOf(false, 5)), ["limit", 10_000, 10_000, "0", "9999"]);
});

test("in the console, a push query keeps its newest 10,000 rows, or fewer if the rows are long", async () => {
  assert.deepEqual(extentOf(await resultOf(true, 5)), ["done", 15_000, 10_000, "5000", "14999"]);
  assert.deepEqual(extentOf(await resultOf(true, 1, "x".repeat(1_000_000))), ["done", 3000, 8, "2992", "2999"]);
});

test("the console keeps the rows that a SQL query returned before it failed", async () => {
  const result = await resultOf(false, 1, "", new Error("The server has stopped."));
  assert.deepEqual([...extentOf(result), result.error], ["failed", 3000, 3000, "0", "2999", "The server has stopped."]);
});
