/** The scopes of failed rows survive restarts, their limits, and the counts of 0.13. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Row } from "../../common/values/sql-value.ts";
import type { ErrorScopes } from "./error-scopes.ts";
import { partsMax } from "./failure-parts.ts";
import { failuresName, RowFailures } from "./row-failures.ts";

const [doing, cause] = ["evaluating a / b", new Error("division by zero")];
const scopes = {
  describe: () => "",
  ofRow: ({ row: [id, shop] }) => ({ of: "v", where: { ID: String(id), SHOP: String(shop) } }),
} satisfies Partial<ErrorScopes> as unknown as ErrorScopes;

/** Each change starts from the store, as after a restart. Returns the scopes that remain. */
function change(store: Map<string, Row | undefined>, rows: readonly Row[], weight: number): unknown[] | undefined {
  const failures = new RowFailures(() => {}, undefined, store, scopes);
  for (const row of rows) failures.countRow(doing, weight, cause, { subject: undefined as never, layout: [], row });
  failures.note({ doing, reason: "", cause, rows: weight * rows.length });
  failures.save();
  return failures.current?.map(({ scope }) => scope?.where);
}

test("too many failed rows keep the column that they share, and end with their last retraction", () => {
  const store = new Map();
  const [first = [], ...others] = Array.from({ length: 3 * partsMax }, (_, id) => [id, "south"]);
  assert.deepEqual(change(store, [first], 1), [{ ID: "0", SHOP: "south" }]);
  assert.deepEqual(change(store, [...others, [-1, "west"]], 1), [{ SHOP: "south" }, { SHOP: "west" }]);
  assert.deepEqual(change(store, others, -1), [{ SHOP: "south" }, { SHOP: "west" }]);
  assert.deepEqual(change(store, [first], -1), [{ SHOP: "west" }]);
  assert.equal(change(store, [[-1, "west"]], -1), undefined);
});

test("a failure that 0.13 has stored affects all rows until it ends", () => {
  const stored = { doing, reason: "division by zero", condition: "division_by_zero", raisedMs: 5, rows: 1 };
  const store = new Map<string, Row | undefined>([[failuresName, [JSON.stringify([stored])]]]);
  assert.deepEqual(change(store, [[2, "west"]], 1), [undefined]);
  assert.deepEqual(change(store, [[1, "south"]], -1), [undefined]);
  assert.equal(change(store, [[2, "west"]], -1), undefined);
  assert.deepEqual(change(store, [[3, "west"]], 1), [{ ID: "3", SHOP: "west" }]);
});
