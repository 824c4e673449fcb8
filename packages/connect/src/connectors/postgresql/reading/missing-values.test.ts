/** Which new columns get a missing value, and how long they keep it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { CatalogColumn, PostgresTableInfo } from "../catalog/table-catalog.ts";
import type { Queries } from "../connections/statements.ts";
import { type FilledTable, findMissingValues } from "./missing-values.ts";
import type { TableFingerprint } from "./table-fingerprints.ts";

const [integer, bigint] = [23, 20];
const table = { id: 1, fileId: 1, partitions: [] } as unknown as PostgresTableInfo;
const earlier: TableFingerprint = {
  ...{ id: 1, fileId: 1, entry: "", key: [1], partitions: [] },
  columns: [[1, "id", integer, -1, "1"]],
};
const filled = { position: 2, name: "c", typeId: integer, typeModifier: -1, isFilled: true } as CatalogColumn;

interface Survey extends Partial<FilledTable> {
  readonly known?: Partial<TableFingerprint>;
  readonly column?: Partial<CatalogColumn>;
  /** The missing values that the catalog has. */
  readonly texts?: readonly string[];
}

async function survey({ known, column, texts = ["7"], ...current }: Survey): Promise<string> {
  const database = { query: async () => texts.map((text) => ({ text })) } as unknown as Queries;
  const usual = { table, columns: [{ ...filled, ...column }], formerNames: [], isValue: () => true };
  return String(await findMissingValues(database, { ...earlier, ...known }, { ...usual, ...current }));
}

test("a new column gets a missing value only if that is certain", async () => {
  const partitions = [2, 3].map((id) => ({ id, fileId: id }));
  const partitioned = { ...table, isPartitioned: true, partitions } as unknown as PostgresTableInfo;
  assert.deepEqual([await survey({}), await survey({ table: partitioned, texts: ["7", "7"] })], ["2,7", "2,7"]);
  for (const [reason, doubtful] of Object.entries<Survey>({
    rewritten: { table: { ...table, fileId: 2 } },
    "rewritten after the survey": { texts: [] },
    "partitions differ": { table: partitioned, texts: ["7", "8"] },
    "a partition has none": { table: partitioned },
    excluded: { isValue: () => false },
    generated: { column: { isGenerated: true } },
    "no key": { known: { key: [] } },
    "another table": { known: { id: 2 } },
    "an unseen column": { column: { position: 3 } },
    "a former name": { known: { formerNames: [[1, ["C"]]] } },
    "in records": { isNameWritten: () => true },
    long: { texts: ["x".repeat(201)] },
    unusual: { texts: ["NaN"] },
    large: { texts: [`${"9".repeat(20)}.5`] },
    "too many decimal places": { texts: [`0.${"1".repeat(41)}`] },
  }))
    assert.equal(await survey(doubtful), "", reason);
});

test("the default of Prisma's Decimal, which has 30 decimal places, is a missing value", async () => {
  for (const text of ["0.", "-19.99"].map((start) => start.padEnd(start.indexOf(".") + 31, "0")))
    assert.equal(await survey({ texts: [text] }), `2,${text}`);
});

test("a missing value outlasts a rewrite and a followed rename, but no other type and no exclusion", async () => {
  const known: Survey["known"] = {
    columns: [...earlier.columns, [2, "c", integer, -1, null]],
    missingValues: [[2, "5"]],
  };
  assert.equal(await survey({ known, table: { ...table, fileId: 2 }, column: { isFilled: false } }), "2,5");
  assert.equal(await survey({ known, column: { name: "d" }, formerNames: [[2, ["c"]]] }), "2,5");
  for (const change of [
    { column: { name: "d" } },
    { column: { typeId: bigint } },
    { column: { typeModifier: 9 }, table: { ...table, fileId: 2 } },
    { isTypeAltered: () => true },
    { isValue: () => false },
    { columns: [] },
  ])
    assert.equal(await survey({ known, ...change }), "");
});
