/** Which columns are null in the rows whose records lack them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findNullColumns, type NullColumnChecks } from "./null-columns.ts";
import type { StoredColumns } from "./renamed-columns.ts";

interface Survey extends Partial<NullColumnChecks<unknown>> {
  readonly known?: Partial<StoredColumns>;
  readonly name?: string;
  readonly isValue?: () => boolean;
}

function survey({ known, name = "note", isValue = () => true, ...checks }: Survey): number[] {
  const earlier: StoredColumns = { id: 1, key: [1], columns: [[1, "id"]], ...known };
  const table = { name: "t", id: 1, columns: [{ position: 2, name }], isValue };
  return findNullColumns(earlier, table, {
    formerNames: [],
    isAddedAsNull: () => true,
    isNotNull: () => false,
    ...checks,
  });
}

test("a new column is a null column only if the existing rows have got null", () => {
  assert.deepEqual(survey({}), [2]);
  for (const other of [{ isAddedAsNull: () => false }, { isValue: () => false }, { known: { id: 2 } }])
    assert.deepEqual(survey(other), []);
  assert.deepEqual(survey({ known: { columns: [[2, "note"]] } }), []);
});

test("a null column outlasts a followed rename, but no other rename and no NOT NULL", () => {
  const known: Survey["known"] = { columns: [[2, "note"]], nullColumns: [2] };
  assert.deepEqual(survey({ known, isAddedAsNull: () => false }), [2]);
  assert.deepEqual(survey({ known, name: "remark", formerNames: [[2, ["note"]]] }), [2]);
  assert.deepEqual(survey({ known, name: "remark" }), []);
  assert.deepEqual(survey({ known, isNotNull: () => true }), []);
});
