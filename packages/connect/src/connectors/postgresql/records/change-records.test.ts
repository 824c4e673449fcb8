/** What records have for values that PostgreSQL does not send. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Problem } from "@samsa/health/problems";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import type { Schema } from "../../../connector/index.ts";
import { logicalTypeNames } from "../../../connector/values/logical-names.ts";
import { toJsonValue } from "../../../converters/json-values.ts";
import type { CatalogColumn } from "../catalog/table-catalog.ts";
import { fitsPlaceholder, PostgresRecordBuilder } from "./change-records.ts";
import { buildPostgresTableMapping, type PostgresTableMapping, type TableMappingSettings } from "./table-mapping.ts";

const origin = { snapshot: "false", committedUs: 0n, transactionId: 1, lsn: 1n, lastCommitLsn: undefined } as const;

function reportsOf(placeholder: string, items: Schema, hasTypesHeader = true, sent?: string): string[] {
  const reports: string[] = [];
  const raise = ({ details }: Problem): void => void reports.push(...details);
  const settings = { version: "1", prefix: "shop", database: "shop", hasTombstones: true, placeholder, raise };
  const columns = [{ name: "prices", codec: { schema: { type: "array", items }, read: (text: string) => [text] } }];
  new PostgresRecordBuilder({ ...settings, hasTypesHeader }, () => 0).ofChange(
    { schema: "public", table: "orders", columns } as unknown as PostgresTableMapping,
    { type: "update", relationId: 1, before: undefined, after: [sent] },
    origin,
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

test("a value that PostgreSQL has sent is reported if it equals the placeholder", () => {
  assert.match(reportsOf("same", { type: "string" }, true, "same").join(), /orders\.prices equal the placeholder/);
  assert.deepEqual(reportsOf("same", { type: "string" }, true, "other"), []);
});

test("an unchanged list is reported if it was not queried and its items cannot hold the placeholder", () => {
  const parameters = { scale: "2", "connect.decimal.precision": "4" };
  const narrow: Schema = { type: "bytes", name: logicalTypeNames.decimal, parameters };
  for (const items of [{ type: "struct" }, { type: "boolean" }, { type: "bytes" }, narrow] as const)
    assert.match(reportsOf(defaultUnavailablePlaceholder, items).join(), /orders\.prices .* has null instead/);
});

test("a numeric that is written as a double cannot hold the placeholder", () => {
  assert.deepEqual([fitsPlaceholder({ type: "double" }), fitsPlaceholder({ type: "string" })], [false, true]);
});

/** A table with one column that is NOT NULL and outside the replica identity. */
function mappingOf(
  name: string,
  defaultText: string | null = null,
  typeModifier = -1,
  key?: Pick<CatalogColumn, "isPrimaryKey">,
): PostgresTableMapping {
  const current = { isNotNull: true, typeId: 1, defaultText, ...key } as CatalogColumn;
  const column = { name: "v", typeId: 1, typeModifier, current, isInOldRow: false, isReselected: false };
  const modes = { "decimal.handling.mode": "precise" };
  return buildPostgresTableMapping(
    { schema: "public", table: "orders", tableId: 1 },
    { columns: [column], key: key ? ["v"] : [], identity: [], isOldRowWhole: false },
    { byId: new Map([[1, { name, domainModifier: undefined, labels: undefined, element: undefined }]]), texts: [] },
    {
      modes,
      isIncluded: () => true,
      formerNamesOf: () => [],
      missingValueOf: () => undefined,
      keyColumnsOf: () => undefined,
    } as unknown as TableMappingSettings,
  );
}

for (const name of ["numeric", "point"])
  test(`a deletion fits its schema if the table has a ${name} that is NOT NULL`, () => {
    const settings = { version: "1", prefix: "shop", database: "shop", placeholder: "", raise: assert.ifError };
    const builder = new PostgresRecordBuilder({ ...settings, hasTombstones: true, hasTypesHeader: true }, () => 0);
    const [record] = builder.ofChange(mappingOf(name), { type: "delete", relationId: 1, before: [null] }, origin);
    assert.doesNotThrow(() => toJsonValue(record?.value.schema, record?.value.value, "BASE64"));
  });

test("a schema has no default if PostgreSQL rounds the column's default", () => {
  const defaultOf = (...column: Parameters<typeof mappingOf>): unknown =>
    mappingOf(...column).envelope.fields?.[0]?.fields?.[0]?.default;
  const twoPlaces = (10 << 16) + 2 + 4;
  assert.deepEqual([defaultOf("int2", "1.5"), defaultOf("numeric", "1.234", twoPlaces)], [undefined, undefined]);
  assert.deepEqual([defaultOf("int2", "1.0"), defaultOf("numeric", "1.230", twoPlaces)], [1, "1.230"]);
});
