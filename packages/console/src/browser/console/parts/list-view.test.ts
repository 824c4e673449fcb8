/** Finding and sorting in long lists. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createWordFilter, sortRows } from "./list-view.ts";

test("a list filter matches only if all words occur, in any order and case", () => {
  const texts = ["billing.eu", "billing.us", "reports.EU"];
  assert.deepEqual(texts.filter(createWordFilter("eu bill")), ["billing.eu"]);
  assert.deepEqual(texts.filter(createWordFilter("EU")), ["billing.eu", "reports.EU"]);
  assert.deepEqual(texts.filter(createWordFilter("  ")), texts);
});

test("the console's lists sort unknown values last in both directions", () => {
  const rows = [3, null, 1, undefined, 2];
  assert.deepEqual(
    sortRows(rows, (row) => row, false),
    [1, 2, 3, null, undefined],
  );
  assert.deepEqual(
    sortRows(rows, (row) => row, true),
    [3, 2, 1, null, undefined],
  );
});
