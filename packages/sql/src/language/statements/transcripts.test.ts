/**
 * Statements and their syntax trees: `testdata/*.txt` has a statement, and indented below it the printed form and the
 * tree, or the error message. `SAMSA_RECORD=1` rewrites the results.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { SqlError } from "../../common/parser/sql-error.ts";
import { printSyntaxTreeOutline } from "../../testing/compact-tree.ts";
import { printStatement } from "./print-statement.ts";
import { parseStatements } from "./read-statements.ts";

const directory = join(import.meta.dirname, "testdata");

for (const name of readdirSync(directory)) {
  test(`the parser gives the syntax trees and errors recorded in testdata/${name}`, () => {
    const path = join(directory, name);
    const recorded = readFileSync(path, "utf8");
    const actual = transcriptOf(recorded);
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, actual);
    else assert.equal(actual, recorded);
  });
}

/** Blank lines separate the statements, which may span several lines. Comments on the whole file start with #. */
function transcriptOf(text: string): string {
  const given = text.split("\n").filter((line) => !line.startsWith("  "));
  const blocks = given
    .join("\n")
    .trim()
    .split(/\n{2,}/);
  return `${blocks.map((block) => (block.startsWith("#") ? block : [block, ...outcomeOf(block)].join("\n"))).join("\n\n")}\n`;
}

function outcomeOf(text: string): string[] {
  return resultLines(text)
    .flatMap((line) => line.split("\n"))
    .map((line) => `  ${line}`);
}

function resultLines(text: string): string[] {
  try {
    return parseStatements(text).flatMap((statement) => [
      printStatement(statement),
      ...printSyntaxTreeOutline(statement),
    ]);
  } catch (error) {
    if (error instanceof SqlError) return [error.message];
    throw error;
  }
}
