/** What a table reports if its primary key differs from the key of the records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TransactionSql } from "postgres";
import type { SinkRecord } from "../../connector/index.ts";
import { rowChangeOf } from "../row-changes/row-change.ts";
import { TargetTable } from "./target-table.ts";

async function reported(
  primaryKey: readonly string[],
  key: unknown,
  value: unknown = { id: 1, v: 2 },
): Promise<string> {
  const columns = ["id", "v"].map((column) => ({
    ...{ column, name: "int4", typeText: "integer", length: null },
    ...{ isGenerated: false, isKey: primaryKey.includes(column) },
  }));
  const sql = { unsafe: async (text: string) => (text.includes("pg_attribute") ? columns : []) };
  const problems: string[] = [];
  const table = new TargetTable(
    { schema: "public", table: "items" },
    {
      ...{ isPlaceholder: () => false, decodesKeys: true, isCompacted: async () => false, isEvolving: true },
      report: (problem) => problems.push(problem),
    },
  );
  const record = { topic: "items", key: { value: key }, value: { value }, headers: [] } as unknown as SinkRecord;
  await table.apply(sql as unknown as TransactionSql, [rowChangeOf(record, true)!]);
  return problems.join();
}

test("the PostgreSQL sink warns if an unwrapped row's record key has other columns than the primary key", async () => {
  assert.match(await reported(["id"], { v: 2 }), /lacks the column id of the primary key/);
  assert.match(await reported(["id"], { id: 1, v: 2 }), /lacks the column v of the records' key/);
  assert.match(await reported([], { id: 1 }), /has no primary key/);
});

test("the PostgreSQL sink does not warn if the record key is the primary key, or is not a struct of the row's fields", async () => {
  assert.equal(await reported(["id", "v"], { v: 2, id: 1 }), "");
  for (const key of [null, "Oslo", { tenant: 7 }]) assert.equal(await reported(["id"], key), "");
  assert.equal(await reported([], { id: 1 }, { v: 2 }), "");
  assert.equal(await reported([], { id: 1 }, { op: "c", source: {}, before: null, after: { id: 1, v: 2 } }), "");
});
