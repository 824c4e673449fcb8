/** Every expression is either refused with its position, or returns values of its declared type. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { Arbitrary } from "fast-check";
import * as fc from "fast-check";
import { StatementError } from "../../common/statement-error.ts";
import { resolveType } from "../../common/values/resolve-type.ts";
import { formatSqlType, type SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { takeValueLosses } from "../../common/values/value-losses.ts";
import { builtInFunctions } from "../functions/built-in.ts";
import { parseStatements } from "../statements/read-statements.ts";
import { FunctionRegistry } from "./calls/registry.ts";
import { compileExpression } from "./compile.ts";
import type { ColumnScope } from "./scope.ts";

const functions = new FunctionRegistry(builtInFunctions(createSimulation({ seed: 1 }).world("sql")));

/** A column of each type, with a value. */
const columns: readonly { readonly name: string; readonly type: SqlType; readonly value: SqlValue }[] = [
  { name: "I", type: { kind: "INT" }, value: -2_147_483_648 },
  { name: "B", type: { kind: "BIGINT" }, value: 9_007_199_254_740_993n },
  { name: "D", type: { kind: "DOUBLE" }, value: 0.1 },
  { name: "C", type: { kind: "DECIMAL", precision: 4, scale: 2 }, value: 110n },
  { name: "S", type: { kind: "VARCHAR" }, value: "2021-03-17" },
  { name: "F", type: { kind: "BOOLEAN" }, value: true },
  { name: "Y", type: { kind: "BYTES" }, value: Buffer.from("value") },
  { name: "DT", type: { kind: "DATE" }, value: -1 },
  { name: "TM", type: { kind: "TIME" }, value: 86_399_999 },
  { name: "TS", type: { kind: "TIMESTAMP" }, value: -1 },
  { name: "A", type: { kind: "ARRAY", items: { kind: "INT" } }, value: [2, null, 1] },
  { name: "M", type: { kind: "MAP", keys: { kind: "VARCHAR" }, values: { kind: "INT" } }, value: new Map([["a", 1]]) },
  { name: "ST", type: { kind: "STRUCT", fields: [{ name: "X", type: { kind: "INT" } }] }, value: [7] },
];

const scope: ColumnScope = {
  known: () => undefined,
  column: (node) => {
    const index = columns.findIndex(({ name }) => name === node.name.name);
    const column = columns[index];
    if (column === undefined) throw new StatementError(node, "There is no such column.");
    return { index, type: column.type };
  },
};

const leaves = [
  ...columns.map(({ name }) => name),
  "0",
  "-1",
  "3",
  "2.50",
  "1e0",
  "''",
  "'UTC'",
  "'5'",
  "TRUE",
  "NULL",
];
const operators = ["+", "-", "*", "/", "%", "=", "<>", "<", ">=", "AND", "OR", "LIKE", "IS DISTINCT FROM"];
const types = ["INT", "BIGINT", "DOUBLE", "DECIMAL(6, 3)", "VARCHAR", "BOOLEAN", "DATE", "TIMESTAMP", "ARRAY<DOUBLE>"];

function joined(parts: readonly (Arbitrary<string> | string)[]): Arbitrary<string> {
  return fc
    .tuple(...parts.map((part) => (typeof part === "string" ? fc.constant(part) : part)))
    .map((all) => all.join(""));
}

/** One argument for each parameter, usually of a matching type. */
function callsOf(inner: Arbitrary<string>): Arbitrary<string> {
  const scalars = functions.names().flatMap((name) => functions.find(name).filter(({ kind }) => kind === "scalar"));
  return fc.constantFrom(...scalars).chain(({ name, parameters }) => {
    const given = parameters.map((parameter) => {
      if (parameter === "UNIT") return fc.constantFrom("DAYS", "SECOND");
      if (parameter.includes("=>"))
        return joined([`${["x", "(x, y)", "(x, y, z)"][parameter.split(",").length - 1]} => `, inner]);
      const fitting = columns.filter(({ type }) =>
        parameter.replace("VARCHAR", "STRING").startsWith(formatSqlType(type).slice(0, 3)),
      );
      return fitting.length === 0
        ? inner
        : fc.oneof(inner, { arbitrary: fc.constantFrom(...fitting.map((column) => column.name)), weight: 6 });
    });
    return joined([`${name}(`, ...given.flatMap((one, index) => (index === 0 ? [one] : [", ", one])), ")"]);
  });
}

const { any: anyExpression } = fc.letrec<{ any: string }>((tie) => {
  const inner = tie("any");
  return {
    any: fc.oneof(
      { depthSize: "small" },
      fc.constantFrom(...leaves),
      joined(["(", inner, " ", fc.constantFrom(...operators), " ", inner, ")"]),
      joined(["CAST(", inner, " AS ", fc.constantFrom(...types), ")"]),
      joined(["CASE WHEN ", inner, " THEN ", inner, " ELSE ", inner, " END"]),
      joined(["(", inner, " IN (", inner, ", ", inner, "))"]),
      joined(["(", inner, " BETWEEN ", inner, " AND ", inner, ")"]),
      joined(["ARRAY[", inner, ", ", inner, "]"]),
      joined(["MAP(", inner, " := ", inner, ")"]),
      joined(["STRUCT(x := ", inner, ")"]),
      joined([inner, "[", inner, "]"]),
      joined([inner, "->x"]),
      { arbitrary: callsOf(inner), weight: 6 },
    ),
  };
});

function isOfType(value: SqlValue, type: SqlType): boolean {
  if (value === null) return true;
  switch (type.kind) {
    case "BOOLEAN":
      return typeof value === "boolean";
    case "VARCHAR":
      return typeof value === "string";
    case "DECIMAL":
      return typeof value === "bigint";
    case "BYTES":
      return ArrayBuffer.isView(value);
    case "INT":
      return Object.is(value, (value as number) | 0);
    case "BIGINT":
      if (typeof value === "bigint") return BigInt.asIntN(64, value) === value && !Number.isSafeInteger(Number(value));
      return Number.isSafeInteger(value) && !Object.is(value, -0);
    case "ARRAY":
      return (value as Row).every((item) => isOfType(item, type.items));
    case "MAP":
      return [...(value as ReadonlyMap<SqlValue, SqlValue>)].every(
        ([key, item]) => isOfType(key, type.keys) && isOfType(item, type.values),
      );
    case "STRUCT":
      return type.fields.every((field, index) => isOfType((value as Row)[index] ?? null, field.type));
    default:
      return typeof value === "number";
  }
}

test("a random expression either fails to compile or evaluates to values of its declared type", async () => {
  const rows = [columns.map(({ value }) => value), columns.map(() => null)];
  let compiled = 0;
  const context = {
    functions,
    resolveType: (dataType: Parameters<typeof resolveType>[0]) => resolveType(dataType, new Map()),
  };
  const property = fc.property(anyExpression, (text) => {
    const [select] = parseStatements(`SELECT ${text} FROM t`);
    assert(select?.type === "select" && select.items[0]?.type === "value");
    try {
      const { type, evaluate } = compileExpression(select.items[0].value, scope, context);
      compiled++;
      for (const row of rows) assert(type === null || isOfType(evaluate(row), type), text);
      assert.doesNotMatch(takeValueLosses().join(), /TypeError/, text);
    } catch (error) {
      // Operators throw a plain Error for values that they cannot calculate.
      if (!(error instanceof StatementError) && (error as Error).name !== "Error") throw error;
    }
  });
  await fc.assert(property, { numRuns: 2_000 });
  assert(compiled > 400, `${compiled} of them can be compiled`);
});
