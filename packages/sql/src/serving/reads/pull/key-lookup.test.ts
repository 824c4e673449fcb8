/** Which WHERE conditions restrict a query to certain keys. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { bigintType, intType, varcharType } from "../../../common/values/sql-type.ts";
import { createPlanContext } from "../../../engine/catalogue/apply-statement.ts";
import { emptyCatalogue } from "../../../engine/catalogue/catalogue.ts";
import { FunctionRegistry } from "../../../language/expressions/calls/registry.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { parseStatements } from "../../../language/statements/read-statements.ts";
import { lookupKeysOf, requireKeyLookup } from "./key-lookup.ts";

const source: DataSource = {
  name: "T",
  kind: "TABLE",
  isReadOnly: false,
  topic: "t",
  keyFormat: { name: "JSON" },
  valueFormat: { name: "JSON" },
  columns: [
    { name: "A", type: intType, role: "key" },
    { name: "B", type: varcharType, role: "key" },
    { name: "V", type: bigintType, role: "value" },
  ],
};
const catalogue = { ...emptyCatalogue, sources: new Map([["T", source]]) };
const context = createPlanContext(catalogue, new FunctionRegistry([], []));

function keysIn(where: string): string[] | undefined {
  const [select] = parseStatements(`SELECT * FROM t AS x WHERE ${where};`);
  assert(select?.type === "select");
  return lookupKeysOf(select, context)?.map(({ condition }) => condition);
}

test("a pull query looks up keys for = and IN, also when WHERE has other conditions", () => {
  assert.deepEqual(keysIn("a = 1 AND b = 'x' AND v > 5"), ["A = 1 AND B = 'x'"]);
  assert.deepEqual(keysIn("'x' = x.b AND x.a IN (1, -2, NULL, 1)"), ["A = 1 AND B = 'x'", "A = -2 AND B = 'x'"]);
  assert.deepEqual(keysIn("a = 7 AND b = 'it''s'"), ["A = 7 AND B = 'it''s'"]);
});

test("a key lookup matches no row if the literal is outside the range of the key's type", () => {
  assert.deepEqual(keysIn("a = 5.5 AND b = 'x'"), []);
  assert.deepEqual(keysIn("a IN (5.5, 6) AND b = 'x'"), ["A = 6 AND B = 'x'"]);
});

test("a pull query scans the table if WHERE does not restrict the key", () => {
  for (const where of ["a = 1", "a = 1 AND b > 'x'", "(a = 1 AND b = 'x') OR v = 1", "a = v AND b = 'x'", "NOT a = 1"])
    assert.equal(keysIn(where), undefined, where);
  const many = Array.from({ length: 1001 }, (_, index) => index).join();
  assert.equal(keysIn(`b = 'x' AND a IN (${many})`), undefined);
});

test("with table scans disabled, a range of the key is allowed and a range of another column is rejected", () => {
  const single = { ...source, columns: source.columns.filter(({ name }) => name !== "B") };
  const check = (where: string) => {
    const [select] = parseStatements(`SELECT * FROM t WHERE ${where};`);
    assert(select?.type === "select");
    requireKeyLookup(select, { ...context, source: () => single });
  };
  for (const where of ["a <= 10", "10 > a AND v = 1", "a < 1 OR a = 5"]) check(where);
  for (const where of ["v <= 10", "a < 1 OR v = 5", "a <> 1", "a < v"])
    assert.throws(() => check(where), /reads all rows of T/, where);
});
