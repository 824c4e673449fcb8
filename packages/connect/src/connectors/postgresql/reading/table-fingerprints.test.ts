/** Which stored fingerprints still apply after a start without a position. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { CatalogColumn, PostgresTableInfo } from "../catalog/table-catalog.ts";
import { fingerprintAfterReset, type TableFingerprint } from "./table-fingerprints.ts";

const stored: TableFingerprint = {
  ...{ id: 1, fileId: 1, entry: "", key: [1], partitions: [], database: "7/5" },
  columns: ["id", "amount"].map((name, index) => [index + 1, name, 23, -1, "1"]),
  formerNames: [[2, ["total"]]],
};

function afterReset(database: string | undefined, id: number, ...names: string[]): TableFingerprint | undefined {
  const columns = names.map((name, index) => ({ name, position: index + 1 }) as CatalogColumn);
  return fingerprintAfterReset(stored, { table: { id } as PostgresTableInfo, columns }, database);
}

test("only the same columns of the same table and database keep their former names", () => {
  assert.deepEqual(afterReset("7/5", 1, "id", "amount", "added"), stored);
  assert.equal(afterReset("7/6", 1, "id", "amount"), undefined);
  assert.equal(afterReset(undefined, 1, "id", "amount"), undefined);
  assert.equal(afterReset("7/5", 2, "id", "amount"), undefined);
  assert.equal(afterReset("7/5", 1, "id", "other"), undefined);
  assert.deepEqual(afterReset("7/5", 1, "id"), { ...stored, columns: stored.columns.slice(0, 1), formerNames: [] });
});
