/** Finding and sorting in long lists. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sortedBy, wordFilter } from "./list-view.ts";

test("a list filter matches only if all words occur, in any order and case", () => {
  const texts = ["billing.eu", "billing.us", "reports.EU"];
  assert.deepEqual(texts.filter(wordFilter("eu bill")), ["billing.eu"]);
  assert.deepEqual(texts.filter(wordFilter("EU")), ["billing.eu", "reports.EU"]);
  assert.deepEqual(texts.filter(wordFilter("  ")), texts);
});

test("the console's lists sort unknown values last in both directions", () => {
  const rows = [3, null, 1, undefined, 2];
  assert.deepEqual(
    sortedBy(rows, (row) => row, false),
    [1, 2, 3, null, undefined],
  );
  assert.deepEqual(
    sortedBy(rows, (row) => row, true),
    [3, 2, 1, null, undefined],
  );
});
