/** When a table gets one row again. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MigrationRows, type RowsState } from "./migration-rows.ts";

function openTable() {
  let nowMs = 0;
  const rows = new MigrationRows({ monotonicMs: () => nowMs });
  return {
    write: (...values: unknown[]) => rows.noteWritten(values.map((value) => ({ topic: "t", value: { value } }))),
    survey(state: RowsState, afterMinutes = 0): boolean {
      nowMs += afterMinutes * 60_000;
      rows.noteSurvey("t", state);
      return rows.takeDue("t");
    },
  };
}

const [row, deletion, tombstone] = [{ after: {} }, { after: null }, null];

test("a migration needs one row, and so does a table that stays quiet after a deletion", () => {
  const { write, survey } = openTable();
  assert.deepEqual([survey("migrated"), survey("older", 600)], [true, false]);
  write(deletion, tombstone, row);
  assert.equal(survey("older", 600), false);
  write(row, deletion, tombstone);
  assert.deepEqual([survey("older", 59), survey("older", 1), survey("older", 600)], [false, true, false]);
});

test("a restart assumes a deletion, and a table without older rows needs nothing", () => {
  const { write, survey } = openTable();
  assert.deepEqual([survey("older"), survey("older", 60), survey("current")], [false, true, false]);
  write(deletion);
  assert.equal(survey("current", 600), false);
});
