/**
 * Fuzzing of statements without a broker: valid ones are truncated, duplicated, mixed, nested and filled with
 * unexpected tokens.
 */

import type { Random } from "@samsa/env";
import { StatementError, withSqlErrors } from "../common/statement-error.ts";
import { applyStatement, createPlanContext, isCatalogueStatement } from "../engine/catalogue/apply-statement.ts";
import { type Catalogue, findSource } from "../engine/catalogue/catalogue.ts";
import { targetOfQuery } from "../engine/catalogue/view-versions.ts";
import { buildQueryTopology } from "../engine/running/query-graph.ts";
import { planPullQuery } from "../language/ksqldb/plan/plan-pull.ts";
import { planSelect } from "../language/ksqldb/plan/plan-select.ts";
import { defaultFormats, settingValueError } from "../language/settings/settings.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import type { Statement } from "../language/statements/statement.ts";
import { insertStatementToRecord } from "../serving/writes/insert-values.ts";
import { openTestService, runStatements } from "./open-test-service.ts";
import { createSourceStatements, validStatements } from "./valid-statements.ts";

const service = openTestService();
runStatements(service, createSourceStatements);
const { functions } = service.context;
const properties: ReadonlyMap<string, string> = new Map();

/** The streams and tables that the statements use. */
export const fuzzCatalogue: Catalogue = service.catalogue;

/**
 * Parses and plans a text as a service does before execution, and builds the graphs of its queries. Throws an SqlError
 * if the text is invalid.
 */
export function planStatements(text: string): void {
  const statements = parseStatements(text);
  withSqlErrors(text, () => {
    let catalogue = fuzzCatalogue;
    for (const [index, statement] of statements.entries()) catalogue = planned(statement, catalogue, index);
  });
}

function planned(statement: Statement, catalogue: Catalogue, number: number): Catalogue {
  if (isCatalogueStatement(statement)) {
    const formats = defaultFormats(properties);
    const applied = applyStatement(statement, catalogue, { functions, number, formats, properties });
    const query = applied.catalogue.queries.get(applied.queryId ?? "");
    const target = query && targetOfQuery(query, applied.catalogue);
    if (query !== undefined && target !== undefined) buildQueryTopology(query, target, () => {});
    return applied.catalogue;
  }
  const context = createPlanContext(catalogue, functions);
  if (statement.type === "select") {
    if (statement.emit === undefined) planPullQuery(statement, context);
    else planSelect(statement, context, undefined);
  }
  if (statement.type === "insert values")
    insertStatementToRecord(statement, findSource(statement.into, catalogue), context);
  if (statement.type === "set") {
    const fault = settingValueError(statement.name.value, statement.value.value);
    if (fault !== undefined) throw new StatementError(statement, fault);
  }
  return catalogue;
}

/** Words, numbers, texts, quoted names, white space, and single other characters. */
const token = /\s+|\w+|'[^']*'|`[^`]*`|./gsu;
const goodTokens = validStatements.map((text) => text.match(token) ?? []);

const foreignTokens: readonly string[] = [
  ..."' \" ` ( ) [ ] < > , ; . * - + / % = -> => := :: @ $ # \\ { } ${ ? | & ~ ^".split(" "),
  ..."-- /* */ NULL NOT IN LIKE CASE END AS TRUE __proto__ constructor toString hasOwnProperty".split(" "),
  ..."0 -1 1e999 1e-999 .5 1. 0x10 9223372036854775807 -9223372036854775808 99999999999999999999999".split(" "),
  ..."2147483648 1e400000000 DECIMAL(1000,999) DECIMAL(0,0) DECIMAL(4,9) ROWTIME WINDOWSTART ROWKEY".split(" "),
  ...["\0", "\u202e", "\ud800", "\udfff", "e\u0301", "\ufeff", "\u2028", "\u{1f600}", "ſ", "İ", "\u00a0", "\r\n"],
  ...["''", "'\ud800'", "`__proto__`", "`a``b`", "9".repeat(400), "x".repeat(5000), "'%_%_%_%\\'"],
];

const nests: readonly (readonly [string, string])[] = [
  ["(", ")"],
  ["ARRAY[", "]"],
  ["NOT ", ""],
  ["-", ""],
  ["ABS(", ")"],
  ["CASE WHEN TRUE THEN ", " END"],
  ["CAST(", " AS VARCHAR)"],
  ["STRUCT(a := ", ")"],
  ["MAP('k' := ", ")"],
  ["ARRAY<", ">"],
  ["TRANSFORM(ARRAY[1], x => ", ")"],
  ["1 + ", ""],
];
const nestingMax = 300;
const damagesMax = 2;

/** Returns another statement with each call. */
export function randomFuzzedStatement(random: Random): string {
  const tokens = [...oneOf(goodTokens, random)];
  for (let damages = 1 + random.integer(damagesMax); damages > 0; damages--) damage(tokens, random);
  const text = tokens.join("");
  return random.integer(10) === 0 ? text.slice(0, random.integer(text.length + 1)) : text;
}

function damage(tokens: string[], random: Random): void {
  const at = random.integer(tokens.length + 1);
  const few = random.integer(4);
  const other = oneOf(goodTokens, random);
  switch (random.integer(8)) {
    case 0:
      tokens.splice(at, few);
      return;
    case 1:
      tokens.splice(at, 0, ...tokens.slice(at, at + few));
      return;
    case 2:
      tokens.splice(at, 1, oneOf(foreignTokens, random));
      return;
    case 3:
      tokens.splice(at, 0, oneOf(foreignTokens, random));
      return;
    case 4:
      // A token of another statement often gives an almost valid one.
      tokens.splice(at, 1, oneOf(other, random));
      return;
    case 5: {
      const from = random.integer(other.length);
      tokens.splice(at, few, ...other.slice(from, from + 8));
      return;
    }
    case 6: {
      const [open, close] = oneOf(nests, random);
      const depth = random.integer(2) === 0 ? 1 + few : random.integer(nestingMax);
      tokens.splice(at, 1, open.repeat(depth), tokens[at] ?? "1", close.repeat(depth));
      return;
    }
    case 7: {
      const to = random.integer(tokens.length + 1);
      const [moved = ""] = tokens.splice(at, 1);
      tokens.splice(to, 0, moved);
    }
  }
}

function oneOf<Item>(items: readonly Item[], random: Random): Item {
  const item = items[random.integer(items.length)];
  if (item === undefined) throw new Error("There is nothing to choose from.");
  return item;
}
