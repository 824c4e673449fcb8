/** The placeholder of a large list that an update has not changed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import type { Schema } from "../../../connector/index.ts";
import { logicalTypeNames } from "../../../connector/logical-names.ts";
import { PostgresRecordBuilder } from "./change-records.ts";
import type { PostgresTableMapping } from "./table-mapping.ts";

function reportsOf(placeholder: string, items: Schema, hasTypesHeader = true): string[] {
  const reports: string[] = [];
  const addDifference = (text: string): void => void reports.push(text);
  const settings = { version: "1", prefix: "shop", database: "shop", hasTombstones: true, placeholder, addDifference };
  const columns = [{ name: "prices", codec: { schema: { type: "array", items } } }];
  new PostgresRecordBuilder({ ...settings, hasTypesHeader }, () => 0).ofChange(
    { schema: "public", table: "orders", columns } as unknown as PostgresTableMapping,
    { type: "update", relationId: 1, before: undefined, after: [undefined] },
    { snapshot: "false", committedUs: 0n, transactionId: 1, lsn: 1n, lastCommitLsn: undefined },
  );
  return reports;
}

test("a custom placeholder is reported in a list of decimals, where readers cannot recognize it", () => {
  const decimal: Schema = { type: "bytes", name: logicalTypeNames.decimal };
  assert.match(reportsOf("same", decimal).join(), /list in public\.orders\.prices unchanged/);
  assert.deepEqual(reportsOf(defaultUnavailablePlaceholder, decimal), []);
  assert.deepEqual(reportsOf("same", { type: "int32" }), []);
});

test("a custom placeholder is reported if no header names it", () => {
  const text: Schema = { type: "string" };
  assert.match(reportsOf("same", text, false).join(), /SQL and tables take its placeholder/);
  assert.match(reportsOf("", text).join(), /SQL and tables take its placeholder/);
  assert.deepEqual(reportsOf(defaultUnavailablePlaceholder, text, false), []);
});
