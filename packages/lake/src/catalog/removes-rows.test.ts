/** Updates cannot take back the numbers that a table has assigned. */
import assert from "node:assert/strict";
import { test } from "node:test";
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
