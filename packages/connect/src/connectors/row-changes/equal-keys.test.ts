/** Which keys have a number that is equal to one with another text. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Type } from "@samsa/values";
import { hasUnnormalizedNumberKey } from "./equal-keys.ts";
import type { RowChange } from "./row-change.ts";

test("a key with -0 or trailing zeros is unnormalized, also in a list or in JSON, and without an envelope", () => {
  const float: Type = { kind: "float64" };
  const cases: readonly (readonly [Type, normalized: unknown, unnormalized: unknown])[] = [
    [float, 0, -0],
    [
      { kind: "numeric", encoding: "message" },
      { scale: 0, value: "Cg==" },
      { scale: 1, value: "Cg==" },
    ],
    [{ kind: "list", items: float }, [1, null], [1, -0]],
    [{ kind: "json" }, '{"v1.0": [10, 1.05]}', '{"v": 1.50}'],
  ];
  for (const [type, ...values] of cases) {
    const changes = values.map((value) => ({ key: new Map([["id", { value, type }]]), record: { key: {} } }));
    assert.deepEqual((changes as unknown as RowChange[]).map(hasUnnormalizedNumberKey), [false, true], type.kind);
  }
});
