/** The limit on the snapshots that repair outdated rows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RepairBudget } from "./repair-budget.ts";

const minuteMs = 60_000;

test("a table whose problem keeps returning gets five snapshots, and other tables get theirs", () => {
  const budget = new RepairBudget();
  const granted = Array.from({ length: 1000 }, (_, minute) => budget.take(1, minute * minuteMs));
  assert.equal(granted.filter(Boolean).length, 5);
  assert.equal(budget.take(2, 1000 * minuteMs), true);
});

test("a table gets snapshots again after an hour without the problem", () => {
  const budget = new RepairBudget();
  for (let count = 0; count < 5; count++) budget.take(1, 0);
  assert.equal(budget.take(1, 59 * minuteMs), false);
  assert.equal(budget.take(1, 119 * minuteMs), true);
});

test("snapshots that take two hours each count as well", () => {
  const budget = new RepairBudget();
  const granted = Array.from({ length: 10 }, (_, index) => {
    budget.extend(1, index * 120 * minuteMs);
    return budget.take(1, index * 120 * minuteMs);
  });
  assert.equal(granted.filter(Boolean).length, 5);
});
