/**
 * Properties of every statement: it survives printing and parsing, errors have a position, and limits are reported.
 *
 * Parsing a statement of 226 characters with a join, a window and a condition takes 45 µs (average of 5,000).
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { countCalls } from "@samsa/env/count-calls";
import { assertGrowth } from "@samsa/env/simulated";
import * as fc from "fast-check";
import {
  chainedOperatorsMax,
  nestingDepthMax,
  sqlTextLengthMax,
  statementsPerTextMax,
} from "../../common/parser/limits.ts";
import { SqlError } from "../../common/parser/sql-error.ts";
import { arbitraryStatement } from "../../testing/random-trees.ts";
import { printStatement } from "./print-statement.ts";
import { parseStatements } from "./read-statements.ts";
import type { Statement } from "./statement.ts";

function parseOne(text: string): Statement {
  const [statement, ...others] = parseStatements(text);
  assert(statement !== undefined && others.length === 0, text);
  return statement;
}

function withoutRanges(tree: object): unknown {
  return JSON.parse(JSON.stringify(tree, (key, value) => (key === "at" ? undefined : value)));
}

/** The error if the text is refused. Any other exception is rethrown. */
function errorOf(text: string): SqlError | undefined {
  try {
    parseStatements(text);
    return undefined;
  } catch (error) {
    if (error instanceof SqlError) return error;
    throw error;
  }
}

test("a random syntax tree round-trips through printing and parsing", async () => {
  const property = fc.property(arbitraryStatement, (tree) => {
    const printed = printStatement(tree);
    const read = parseOne(printed);
    assert.deepEqual(withoutRanges(read), withoutRanges(tree), printed);
    assert.equal(printStatement(read), printed);
  });
  await fc.assert(property, { numRuns: 2_000 });
});

test("a corrupted SQL statement either parses or fails with a position in its text", async () => {
  const pieces = fc.constantFrom(
    "",
    "'",
    "`",
    "/*",
    "--",
    "(",
    ")",
    ",",
    ";",
    "->",
    "NOT",
    " SELECT ",
    "1",
    "\n",
    "\0",
    "ä",
  );
  const fraction = fc.noBias(fc.nat(1000)).map((n) => n / 1000);
  const damages = fc.array(fc.tuple(fraction, fc.nat(9), pieces), {
    minLength: 1,
    maxLength: 4,
  });
  const property = fc.property(arbitraryStatement, damages, (tree, changes) => {
    let text = printStatement(tree);
    for (const [where, length, piece] of changes) {
      const start = Math.floor(where * text.length);
      text = text.slice(0, start) + piece + text.slice(start + length);
    }
    const error = errorOf(text);
    if (error === undefined) return;
    const line = text.split("\n")[error.line - 1];
    assert(line !== undefined && error.column >= 1 && error.column <= line.length + 1, error.message);
  });
  await fc.assert(property, { numRuns: 2_000 });
});

test("each syntax tree node has its position in the statement text", () => {
  const text = "SELECT (a + b) * c FROM t; DROP STREAM t;";
  const [select, drop] = parseStatements(text);
  assert(select?.type === "select" && drop !== undefined);
  const shown = ({ at }: { at: { start: number; end: number } }) => text.slice(at.start, at.end);
  const product = select.items[0];
  assert(product?.type === "value" && product.value.type === "infix");
  assert.deepEqual([select, product.value, product.value.left, product.value.right, select.from, drop].map(shown), [
    "SELECT (a + b) * c FROM t",
    "(a + b) * c",
    "a + b",
    "c",
    "t",
    "DROP STREAM t",
  ]);
});

test("SQL statements at the length and depth limits are parsed and printed, and those beyond are rejected", () => {
  const chain = (operators: number) => `SELECT a${" + a".repeat(operators)} FROM t`;
  // The first operator of an expression does not count as chained.
  assert.equal(printStatement(parseOne(chain(chainedOperatorsMax + 1))).length, chain(chainedOperatorsMax + 1).length);
  assert.match(errorOf(chain(chainedOperatorsMax + 2))?.reason ?? "", /chain at most 2000 operators/);

  const nest = (depth: number) => `SELECT ${"f(".repeat(depth)}a${")".repeat(depth)} FROM t`;
  assert.equal(printStatement(parseOne(nest(nestingDepthMax - 1))).length, nest(nestingDepthMax - 1).length);
  assert.match(errorOf(nest(nestingDepthMax))?.reason ?? "", /more than 200 nested/);
  assert.match(errorOf(`CREATE TYPE t AS ${"ARRAY<".repeat(100_000)}`)?.reason ?? "", /more than 200 nested/);

  assert.equal(parseStatements("SHOW TYPES;".repeat(statementsPerTextMax)).length, statementsPerTextMax);
  assert.match(errorOf("SHOW TYPES;".repeat(statementsPerTextMax + 1))?.reason ?? "", /at most 10000 statements/);

  assert.deepEqual(parseStatements(" ".repeat(sqlTextLengthMax)), []);
  assert.match(errorOf(" ".repeat(sqlTextLengthMax + 1))?.reason ?? "", /at most 4194304 characters/);
});

test("long inputs of brackets, quotes and comments are parsed in linear time", async () => {
  const parseAll = (size: number): void => {
    for (const piece of ["(", "((a,", "''", "--\n", "/**/", "/*", "a.", "NOT ", "- ", "(a, "]) {
      errorOf(`SELECT ${piece.repeat(size)}`);
      errorOf(`SELECT a FROM t GROUP BY ${piece.repeat(size)}`);
    }
  };
  const count = async (size: number) => ({ calls: await countCalls("/packages/sql/src/", () => parseAll(size)) });
  await assertGrowth(400, count, { calls: "linear" });
  // The counts lack the work of regular expressions. Their backtracking would exceed the test's timeout at this size.
  parseAll(64 * 1024);
});
