/** A query with very many invalid rows reports them without filling the log or the memory. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { QueryErrorLog, recordedErrorsMax } from "./query-error-log.ts";

function setUp() {
  const lines: string[] = [];
  const time = { ms: 5000 };
  const clock = { nowMs: () => time.ms, monotonicMs: () => time.ms };
  const problems = new QueryErrorLog("Q", { clock, logger: { warn: (line) => void lines.push(line) } });
  return { problems, lines, time };
}

test("a query logs each kind of processing error at most once a minute, with the number of suppressed ones", () => {
  const { problems, lines, time } = setUp();
  for (let row = 0; row < 10_000; row++) problems.note({ doing: "reading", reason: `row ${row}` });
  problems.note({ doing: "writing", reason: "no key" });
  assert.deepEqual(lines, ["Q, reading: row 0", "Q, writing: no key"]);
  time.ms += 60_000;
  problems.note({ doing: "reading", reason: "again" });
  assert.equal(lines[2], "Q, reading: again (9999 more since the last such line)");
  assert.equal(problems.count, 10_002);
  assert.equal(problems.last.length, recordedErrorsMax);
  assert.equal(problems.last.at(-1)?.reason, "again");
});

test("a query's processing errors are deduplicated, truncated and free of control characters", () => {
  const { problems, lines, time } = setUp();
  const problem = { doing: "reading", reason: `\u001b[31m${"x".repeat(10_000)}` };
  problems.note(problem);
  time.ms = 6000;
  problems.note(problem);
  const [kept, ...others] = problems.last;
  assert.deepEqual([kept?.times, kept?.timeMs, others.length], [2, 6000, 0]);
  assert.match(kept?.reason ?? "", /^\\u001b\[31mx{495}…$/);
  assert(!lines.join("").includes("\u001b"));
});

test("a problem ends when all its rows are retracted, unless it is of an earlier run", () => {
  const [{ problems }, { problems: restarted }] = [setUp(), setUp()];
  const error = { doing: "evaluating a / b", reason: "Division by zero." };
  for (const rows of [3, -2]) problems.note({ ...error, rows });
  assert.equal(problems.count, 1);
  restarted.restore(problems.unacknowledged, () => {});
  for (const each of [problems, restarted]) each.note({ ...error, rows: -1 });
  assert.deepEqual([problems.summary, problems.last, problems.unacknowledged], [undefined, [], []]);
  assert.equal(restarted.unacknowledged.length, 1);
});
