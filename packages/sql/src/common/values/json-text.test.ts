/** Rows as JSON keep every value exactly, with any field name. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { rowToJson } from "./json-text.ts";
import { bigintType, booleanType, doubleType, intType, type SqlType, timestampType, varcharType } from "./sql-type.ts";
import type { SqlValue } from "./sql-value.ts";

const decimal: SqlType = { kind: "DECIMAL", precision: 20, scale: 2 };

test("a result row is serialized as a JSON array, without losing digits", () => {
  const cases: readonly (readonly [SqlType, SqlValue, string])[] = [
    [intType, -7, "-7"],
    [bigintType, 9007199254740993n, "9007199254740993"],
    [decimal, 110n, "1.10"],
    [decimal, -123456789012345678n, "-1234567890123456.78"],
    [doubleType, 0.1, "0.1"],
    [doubleType, 1e300, "1.0E300"],
    [doubleType, Number.NaN, '"NaN"'],
    [doubleType, Number.NEGATIVE_INFINITY, '"-Infinity"'],
    [booleanType, true, "true"],
    [varcharType, 'a "b"\n', '"a \\"b\\"\\n"'],
    [{ kind: "BYTES" }, new Uint8Array([1, 2, 255]), '"AQL/"'],
    [{ kind: "DATE" }, 1, '"1970-01-02"'],
    [{ kind: "TIME" }, 1000, '"00:00:01"'],
    [timestampType, 0, '"1970-01-01T00:00:00.000"'],
    [varcharType, null, "null"],
  ];
  const text = rowToJson(
    cases.map(([, value]) => value),
    cases.map(([type]) => type),
  );
  assert.equal(text, `[${cases.map(([, , expected]) => expected).join(",")}]`);
  assert.equal((JSON.parse(text) as unknown[]).length, cases.length);
});

test("nested values are serialized to JSON, also with field names from Object.prototype", () => {
  const struct: SqlType = { kind: "STRUCT", fields: [{ name: "__proto__", type: bigintType }] };
  const map: SqlType = { kind: "MAP", keys: varcharType, values: { kind: "ARRAY", items: struct } };
  const value = new Map([["__proto__", [[9007199254740993n], null, [null]]]]);
  assert.equal(
    rowToJson([value], [map, intType]),
    '[{"__proto__":[{"__proto__":9007199254740993},null,{"__proto__":null}]},null]',
  );
});
