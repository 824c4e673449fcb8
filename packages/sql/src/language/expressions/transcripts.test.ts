/**
 * Expressions and their results: `testdata/*.txt` has an expression on each line, and indented below it the type and
 * the value, or the error message. `SAMSA_RECORD=1` rewrites the results.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { SqlError } from "../../common/parser/sql-error.ts";
import { evaluateSqlWithType } from "../../testing/evaluate-sql.ts";

const directory = join(import.meta.dirname, "testdata");

for (const name of readdirSync(directory)) {
  test(`expressions give the results and errors recorded in testdata/${name}`, () => {
    const path = join(directory, name);
    const recorded = readFileSync(path, "utf8");
    const given = recorded.split("\n").filter((line) => !line.startsWith("  "));
    const actual = given.flatMap((line) => (line === "" || line.startsWith("#") ? [line] : [line, ...outcomeOf(line)]));
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, actual.join("\n"));
    else assert.equal(actual.join("\n"), recorded);
  });
}

function outcomeOf(expression: string): string[] {
  try {
    const { type, value } = evaluateSqlWithType(expression);
    return [`  ${type}: ${value}`];
  } catch (error) {
    if (error instanceof SqlError) return error.reason.split("\n").map((line) => `  ${line.trim()}`);
    throw error;
  }
}
