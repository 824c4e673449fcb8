/**
 * Each line of `testdata/*.txt` has an expression and its result; `SAMSA_RECORD=1` rewrites the results. The suite
 * `sql-expressions` compares those of `postgres.txt` with PostgreSQL.
 */

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import * as fc from "fast-check";
import { RE2JS } from "re2js";
import { chainedOperatorsMax } from "../../../common/parser/limits.ts";
import { resolveType } from "../../../common/values/resolve-type.ts";
import { evaluateStandard, parseStandardExpression } from "../../../testing/evaluate-standard.ts";
import { FunctionRegistry } from "../../expressions/calls/registry.ts";
import type { CompilerContext } from "../../expressions/compiler.ts";
import { scalar } from "../../functions/sql-function.ts";
import { printStatement } from "../../statements/print-statement.ts";
import { parseStatements } from "../../statements/read-statements.ts";
import { parseSqlTemplate } from "../../statements/template.ts";
import { defaultColumnName } from "./column-names.ts";
import { constantInterval } from "./compile.ts";
import { compileSimplePattern, isSimpleText } from "./functions/simple-patterns.ts";

for (const name of ["postgres.txt", "own.txt"])
  test(`standard expressions have the results recorded in testdata/${name}`, () => {
    const path = join(import.meta.dirname, "testdata", name);
    const recorded = readFileSync(path, "utf8");
    const actual = recorded.replaceAll(
      /^([^#\n].*?)(?: → .*)?$/gm,
      (_, text: string) => `${text} → ${evaluateStandard(text)}`,
    );
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, actual);
    else assert.equal(actual, recorded);
  });

function countingContext(): CompilerContext {
  let count = 0;
  const functions = [
    scalar("UNIX_TIMESTAMP", [], "BIGINT", () => ++count, { description: "Counts its calls." }),
    scalar("LOWER", ["INT"], "INT", (value: number) => value - 1, { description: "One less." }),
  ];
  return { functions: new FunctionRegistry([], functions), resolveType: (type) => resolveType(type, new Map()) };
}

test("now() has one value in a query, and a later one in the next", () => {
  const context = countingContext();
  const results = [context, context, { ...context }].map((each) => evaluateStandard("to_char(now(), 'MS')", each));
  assert.deepEqual(results, ['text: "001"', 'text: "001"', 'text: "002"']);
});

test("BETWEEN, IN, CASE and nullif evaluate their operand once", () => {
  for (const text of [
    "@ BETWEEN 1 AND 1",
    "@ IN (i, 1)",
    "CASE @ WHEN 0 THEN false WHEN 1 THEN true END",
    "nullif(@, 2) = 1",
  ])
    assert.equal(evaluateStandard(text.replace("@", "unix_timestamp()"), countingContext()), 'boolean: "t"', text);
});

test("a user's function with a name of PostgreSQL takes the other types, also when it is nested deeply", () => {
  assert.equal(
    evaluateStandard(`lower('A') || ${"lower(".repeat(50)}i${")".repeat(50)}`, countingContext()),
    'text: "a-43"',
  );
});

test("the longest chains of operators are evaluated, and deeper queries are refused", () => {
  assert.equal(evaluateStandard(`i${" + 0".repeat(chainedOperatorsMax)}`), 'integer: "7"');
  assert.equal(evaluateStandard(`i${"::int".repeat(201)}`), "error: more than 200 nested expressions");
  for (const part of [" CROSS JOIN t", ", t", " UNION SELECT 1", ", (SELECT 1 FROM t"])
    assert.throws(() => parseStatements(`SELECT 1 FROM t${part.repeat(201)}`), /at most 200 joins/);
});

test("the printed text of a standard query has the parameters of its template as literals", () => {
  const { statements } = parseSqlTemplate(["SELECT '$1', 1 -", ", ", "::text"], [-2, "it's"]);
  assert.deepEqual(statements.map(printStatement), ["SELECT '$1', 1 - (  -  2  ) ,  'it''s' ::text"]);
});

test("only constant intervals have parts", () => {
  const parts = ["2 * interval '1 mon 2 days 3 s'", "'1 hour'", "i * interval '1 day'", "s", "5", "NULL"]
    .map(parseStandardExpression)
    .map(constantInterval);
  assert.deepEqual(parts, [{ months: 2, days: 4, ms: 6000 }, { months: 0, days: 0, ms: 3_600_000 }, ...Array(4)]);
});

test("columns without an alias have PostgreSQL's names", () => {
  const texts = ["t.Id::text", "COUNT(*)", "j->>'a'", "1::int", "trim(s)", "(SELECT max(a))", "CASE WHEN a THEN 1 END"];
  assert.equal(
    texts.map(parseStandardExpression).map(defaultColumnName).join(" "),
    "Id count ?column? int4 btrim max case",
  );
});

test("a simple pattern has the matches of RE2, and no pattern that backtracks far is simple", async () => {
  const tokens = String.raw`a b - . \d \. [^a] [a-b1-] [\d&?] [^\]] a* .* [^b]+ (a) (.+) ([^&]*) () ^ $ | b?`.split(
    " ",
  );
  const patterns = fc.string({ unit: fc.constantFrom(...tokens), maxLength: 4 });
  const texts = fc.array(fc.string({ unit: fc.constantFrom(..."aab1&-.]\né😀") }));
  await fc.assert(
    fc.property(patterns, texts, (pattern, all) => {
      const simple = compileSimplePattern(pattern);
      fc.pre(simple !== undefined);
      const general = RE2JS.compile(pattern, RE2JS.LONGEST_MATCH | RE2JS.DOTALL);
      for (const text of all.filter(isSimpleText)) {
        const matcher = general.matcher(text);
        const length = matcher.find() ? matcher.groupCount() + 1 : 0;
        assert.deepEqual(
          [...(simple.exec(text) ?? [])],
          Array.from({ length }, (_, index) => matcher.group(index)),
        );
      }
    }),
    { numRuns: 1000 },
  );
  for (const slow of ["a*b", "a*$", "^(a+)+$", "^a*a*b", "(a|a)*"]) assert.equal(compileSimplePattern(slow), undefined);
});
