/** The plans of releases are never recorded again: another plan needs a new statement version. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { parseStoredPlans, recordPlan } from "./stored-plans.ts";

test("the statements of 0.10 keep their fingerprints, the entries of their stores and the records of their topics", async () => {
  const lines = parseStoredPlans(readFileSync(new URL("testdata/plans-0.10.tsv", import.meta.url), "utf8"));
  assert(lines.length >= 400);
  for (const line of lines) {
    const [dialect = "", tasks = "", , , query = ""] = line;
    const runtime = tasks === "consistent" ? tasks : Number(tasks);
    assert.deepEqual([dialect, tasks, ...(await recordPlan(dialect, runtime, query)), query], line);
  }
});
