/** Which updates need DELETE permission. None can take back the numbers that a table has assigned. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Column, ColumnType } from "../columns/column.ts";
import { createTableMetadata } from "../table/table-metadata.ts";
import { applyMetadataUpdates, type MetadataUpdate } from "../table/updates.ts";
import { mayChangeRemoveRows } from "./removes-rows.ts";

const owner = { uuid: "u", topic: "orders", topicId: "1", nowMs: 1, location: "s3://lake/orders" };
const add = (id: number, sequenceNumber: number): MetadataUpdate => ({
  action: "add-snapshot",
  snapshot: {
    ...{ "snapshot-id": id, "sequence-number": sequenceNumber, "timestamp-ms": 1, "manifest-list": "list" },
    summary: { operation: "append" },
  },
});
const metadata = applyMetadataUpdates(
  createTableMetadata({ ...owner, columns: [], lastColumnId: 0 }),
  [add(1, 1), add(2, 2)],
  2,
);

test("committing an Iceberg snapshot with an old sequence number or id is a conflict", () => {
  for (const update of [add(9, 0), add(9, 2), add(1, 3)])
    assert.throws(() => applyMetadataUpdates(metadata, [update], 3), { problem: "conflict" });
});

test("an Iceberg commit that adds a snapshot and removes it again needs DELETE permission", () => {
  const after = applyMetadataUpdates(metadata, [add(9, 99), { action: "remove-snapshots", "snapshot-ids": [9] }], 3);
  assert.equal(mayChangeRemoveRows(metadata, after), true);
});

test("adding an Iceberg schema raises last-column-id to the schema's highest field id", () => {
  const schema = {
    type: "struct",
    "schema-id": 1,
    fields: [{ id: 9, name: "a", required: false, type: "int" }],
  } as const;
  assert.equal(
    applyMetadataUpdates(metadata, [{ action: "add-schema", schema, "last-column-id": 1 }], 3)["last-column-id"],
    9,
  );
});

test("a new tag needs no DELETE permission, and moving or removing one does", () => {
  const tag = (id: number): MetadataUpdate => ({
    action: "set-snapshot-ref",
    "ref-name": "v1",
    type: "tag",
    "snapshot-id": id,
  });
  const tagged = applyMetadataUpdates(metadata, [tag(1)], 3);
  assert.equal(mayChangeRemoveRows(metadata, tagged), false);
  for (const update of [tag(2), { action: "remove-snapshot-ref", "ref-name": "v1" } as const])
    assert.equal(mayChangeRemoveRows(tagged, applyMetadataUpdates(tagged, [update], 4)), true);
});

test("a schema change needs DELETE permission only if a column or a nested field loses its values", () => {
  const field = (id: number, name: string, type: ColumnType): Column => ({ id, name, required: false, type });
  const struct = (...fields: Column[]) => field(7, "address", { type: "struct", fields });
  const tableOf = (...columns: Column[]) => createTableMetadata({ ...owner, columns, lastColumnId: 9 });
  const zip = field(8, "zip", "int");
  const needsDelete = (...columns: Column[]) => mayChangeRemoveRows(tableOf(struct(zip)), tableOf(...columns));
  // Engines write the members of a field in their own order.
  assert.equal(needsDelete(struct({ type: "int", required: false, name: "zip", id: 8 })), false);
  assert.equal(needsDelete(struct(field(9, "city", "string"), field(8, "code", "long"))), false);
  assert.equal(needsDelete(struct(field(9, "zip", "int"))), true);
  assert.equal(needsDelete(struct(field(8, "zip", "date"))), true);
  assert.equal(needsDelete(struct(), zip), true);
  assert.equal(needsDelete(), true);
});
