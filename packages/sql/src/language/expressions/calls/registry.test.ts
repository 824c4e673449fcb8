/** Which overload a call resolves to, and the error if none matches. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { withSqlErrors } from "../../../common/statement-error.ts";
import { aggregate, type SqlFunction, scalar } from "../../functions/sql-function.ts";
import { parseStatements } from "../../statements/read-statements.ts";
import { compileExpression } from "../compile.ts";
import { FunctionRegistry } from "./registry.ts";

/** A function that returns which of its overloads was called. */
function named(name: string, parameters: readonly string[]): SqlFunction {
  return scalar(name, parameters, "VARCHAR", () => parameters.join(), { takesNull: true });
}

const registry = new FunctionRegistry(
  [named("pick", ["DOUBLE"]), named("PICK", ["BIGINT"]), named("PICK", ["VARCHAR"]), named("PICK", ["ARRAY<T>", "T"])],
  [
    named("PICK", ["INT..."]),
    named("PICK", ["VARCHAR", "(INT) => BOOLEAN"]),
    named("PICK", ["VARCHAR", "INT..."]),
    aggregate("TOTAL", [], "INT", {
      initial: () => 0,
      add: (total: number) => total + 1,
      merge: (one: number, other: number) => one + other,
      result: (total: number) => total,
    }),
  ],
);

function called(expression: string): unknown {
  const text = `SELECT ${expression} FROM t;`;
  const [select] = parseStatements(text);
  assert(select?.type === "select" && select.items[0]?.type === "value");
  const { value } = select.items[0];
  const scope = { known: () => undefined, column: () => assert.fail("there are no columns") };
  const resolveType = () => assert.fail("there are no types");
  return withSqlErrors(text, () => compileExpression(value, scope, { functions: registry, resolveType })).evaluate([]);
}

test("a function call selects the overload with the closest types, and a variadic overload last", () => {
  assert.equal(called("pick(1e0)"), "DOUBLE");
  assert.equal(called("pick(1)"), "BIGINT", "though INT... is the same type");
  assert.equal(called("pick(1.5)"), "DOUBLE");
  assert.equal(called("pick('a')"), "VARCHAR");
  assert.equal(called("pick(NULL)"), "DOUBLE", "NULL fits all, so the first");
  assert.equal(called("pick(1, 2)"), "INT...");
  assert.equal(called("pick(ARRAY[1], 2.5)"), "ARRAY<T>,T");
  assert.equal(called("pick('a', x => x > 1)"), "VARCHAR,(INT) => BOOLEAN");
  assert.equal(called("pick('a', 1, 2)"), "VARCHAR,INT...");
});

test("a call that matches no overload is rejected with a list of the overloads", () => {
  assert.throws(() => called("pikc(1)"), /Function PIKC does not exist\. Did you mean PICK\?/);
  assert.throws(
    () => called("pick(TRUE)"),
    /PICK does not accept \(BOOLEAN\)\. It accepts\n {2}PICK\(DOUBLE\) => STRING\n/,
  );
  assert.throws(() => called("pick()"), /PICK does not accept \(\)/);
  assert.throws(() => called("pick('a', (x, y) => x)"), /PICK does not accept \(STRING, a lambda with 2 parameters\)/);
  assert.throws(() => called("total()"), /TOTAL aggregates several rows/);
});

test("the SQL function registry lists its functions", () => {
  assert.deepEqual(registry.names(), ["PICK", "TOTAL"]);
  assert.deepEqual(
    ["TOTAL", "PICK", "X"].map((name) => registry.find(name)[0]?.kind),
    ["aggregate", "scalar", undefined],
  );
  assert.equal(registry.find("PICK").length, 7);
});

test("a function definition with an invalid type signature is rejected when it is registered", () => {
  assert.throws(
    () => new FunctionRegistry([named("F", ["ARRAY<"])]),
    /'ARRAY<' is not a valid type .*: unexpected end/,
  );
  assert.throws(
    () => new FunctionRegistry([named("F", ["NUMBER"])]),
    /'NUMBER' is not a valid type .*: unexpected NUMBER/,
  );
});
