/** Long statements are parsed, planned and run incrementally. The clock of these tests ends a time slice at each yield. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { runAtOnce } from "../../common/parser/incremental-work.ts";
import type { WriteRows } from "../../language/statements/postgresql/write-rows.ts";
import { parseStatements, parseStatementsInSlices } from "../../language/statements/read-statements.ts";
import { openTestService, runStatements } from "../../testing/open-test-service.ts";
import { planWrite } from "../writes/plan-write.ts";

const options = { dialect: "postgresql" };
const listOf = (length: number, item: (index: number) => string = String): string =>
  Array.from({ length }, (_, index) => item(index)).join(", ");

async function countPauses(text: string): Promise<number> {
  let [nowMs, pauses] = [0, 0];
  const clock = {
    monotonicMs: () => 100 * nowMs++,
    defer(resume: () => void) {
      pauses++;
      resume();
    },
  };
  await parseStatementsInSlices(text, clock as Clock, options);
  return pauses;
}

for (const [kind, text] of Object.entries({
  "the rows of an INSERT": `INSERT INTO t VALUES ${listOf(2600, (index) => `(${index})`)}`,
  "the rows of VALUES": `VALUES ${listOf(2600, (index) => `(${index})`)}`,
  "an IN list": `SELECT 1 WHERE 1 IN (${listOf(5200)})`,
  "an array": `SELECT ARRAY[${listOf(5200)}]`,
}))
  test(`the lexer and the parser each pause after 2,000 tokens of ${kind}`, async () => {
    assert.equal(await countPauses(text), 10);
  });

test("a short statement is parsed without a pause, and a text pauses between its statements", async () => {
  assert.equal(await countPauses("SELECT 1"), 0);
  assert.equal(await countPauses("SELECT 1; SELECT 2; SELECT 3"), 2);
});

test("long lists inside a long list keep all their items, in order", () => {
  const rows = listOf(1500, (index) => (index % 700 === 0 ? `(ARRAY[${listOf(1500)}])` : `(${index})`));
  const text = `INSERT INTO t VALUES ${rows}`;
  const [{ action }] = parseStatements(text, options) as [WriteRows];
  assert(action.command === "INSERT" && !("body" in action.rows));
  const printed = action.rows.map(([value]) => {
    assert(typeof value === "object");
    const textOf = ({ at }: typeof value): string => text.slice(at.start, at.end);
    return value.type === "array" ? `(ARRAY[${value.items.map(textOf).join(", ")}])` : `(${textOf(value)})`;
  });
  assert.equal(printed.join(", "), rows);
});

test("a long list has the errors and limits of a short one", () => {
  const errorOf = (length: number): unknown => {
    try {
      return parseStatements(`SELECT 1 WHERE 1 IN (${listOf(length)} 7)`, options);
    } catch (error) {
      return /expected.*/.exec(String(error))?.[0] ?? assert.fail(String(error));
    }
  };
  for (const length of [1001, 2500]) assert.equal(errorOf(length), errorOf(2));
  const chained = `SELECT ARRAY[${listOf(2001, () => "1 + 1 + 1")}]`;
  assert.throws(() => parseStatements(chained, options), /at most 2000 operators/);
});

test("an INSERT yields while it plans and computes its rows", () => {
  const service = openTestService();
  service.set("samsa.sql.dialect", "postgresql");
  runStatements(service, "CREATE TABLE t (id int PRIMARY KEY)");
  const text = `INSERT INTO t VALUES ${listOf(320, (index) => `(${index})`)}`;
  const [statement] = parseStatements(text, options) as [WriteRows];
  const { catalogue, properties, context: plan } = service;
  const planning = () => planWrite(statement, { text, catalogue, properties, plan });
  assert([...planning()].length >= 20);
  const work = runAtOnce(planning()).run();
  let [count, next] = [0, work.next()];
  for (; !next.done; next = work.next([])) count++;
  assert(count >= 20);
  assert.equal(next.value.length, 320);
});
