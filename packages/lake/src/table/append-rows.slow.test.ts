/** Several writers of one table, with failed requests and lost responses: each record is one row. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { evolveColumns, initialColumns } from "../columns/schema-evolution.ts";
import { toTableRows } from "../columns/table-rows.ts";
import { LakeError } from "../lake-error.ts";
import { MemoryObjectStore } from "../testing/memory-store.ts";
import { readTableRows } from "../testing/rows-of.ts";
import { decodeJsonValue } from "../values/json-values.ts";
import { appendRows } from "./append-rows.ts";
import { FileMetadataStore } from "./file-metadata-store.ts";
import { committedOffsetsOf, createTableMetadata, currentSchema } from "./table-metadata.ts";
import type { TableVersion } from "./table-versions.ts";

const table = { uuid: "u", topic: "orders", topicId: "1", nowMs: 1, location: "s3://lake/shop/orders" };
const recordsMax = 60;

async function newTable(store: MemoryObjectStore): Promise<TableVersion> {
  const { columns, lastId } = initialColumns;
  return new FileMetadataStore(store.warehouse, "orders").create(
    createTableMetadata({ ...table, columns, lastColumnId: lastId }),
  );
}

/** Writes a few of the missing records of a partition, as the real writer does. Returns false if there are none. */
async function writeSome(store: MemoryObjectStore, random: ReturnType<typeof worldOf>["random"], partition: number) {
  const versions = new FileMetadataStore(store.warehouse, "orders");
  const version = await versions.load();
  assert(version !== undefined);
  const from = committedOffsetsOf(version.metadata).get(partition) ?? 0;
  if (from === recordsMax) return false;
  const count = 1 + random.integer(Math.min(9, recordsMax - from));
  const records = Array.from({ length: count }, (_, index) => ({
    ...{ partition, offset: from + index, timestampMs: 0, key: null, headers: null },
    ...decodeJsonValue(Buffer.from(JSON.stringify({ n: from + index, [`column${(from + index) >> 4}`]: true }))),
  }));
  const { metadata } = version;
  const current = { columns: currentSchema(metadata).fields, lastId: metadata["last-column-id"] };
  const grown = evolveColumns(current, records);
  const offsets = new Map([[partition, from + count]]);
  const rows = { ...toTableRows(grown.columns, records), lastColumnId: grown.lastId, offsets };
  await appendRows({ warehouse: store.warehouse, versions, random }, version, rows, 1);
  return true;
}

function worldOf(seed: number) {
  return createSimulation({ seed }).world("writer");
}

test("each record becomes exactly one Iceberg row despite failed requests and lost responses", async () => {
  const seen = { conflicts: 0, faults: 0 };
  for (const seed of seedsOf(5)) {
    const store = new MemoryObjectStore();
    const { random } = worldOf(seed);
    await newTable(store);
    store.fault = () => {
      if (random.integer(12) > 0) return undefined;
      seen.faults++;
      return random.integer(2) === 0 ? "refused" : "lost response";
    };
    const write = async (partition: number) => {
      for (;;) {
        try {
          if (!(await writeSome(store, random, partition))) return;
        } catch (error) {
          if (error instanceof LakeError && error.problem === "conflict") seen.conflicts++;
        }
      }
    };
    await Promise.all([0, 0, 1].map(write));
    store.fault = () => undefined;
    const rows = await readTableRows(store.warehouse, "orders");
    const positions = rows.map((row) => `${row.kafka_partition}-${row.kafka_offset}`).sort();
    assert.equal(new Set(positions).size, 2 * recordsMax);
    assert.equal(positions.length, 2 * recordsMax);
    for (const row of rows) {
      assert.equal(row.n, row.kafka_offset);
      assert.equal(row[`column${Number(row.n) >> 4}`], true);
    }
  }
  assert(seen.conflicts > 5 && seen.faults > 50, JSON.stringify(seen));
});

test("an Iceberg table's latest commit is found even if its version hint file is stale, missing or wrong", async () => {
  const store = new MemoryObjectStore();
  const { random } = worldOf(1);
  await newTable(store);
  while (await writeSome(store, random, 0));
  const hint = "shop/orders/metadata/version-hint.text";
  const last = (await new FileMetadataStore(store.warehouse, "orders").load())?.number;
  assert(last !== undefined && last > 5);
  for (const text of ["2", "", "999", "no number"]) {
    store.objects.set(hint, Buffer.from(text));
    assert.equal((await new FileMetadataStore(store.warehouse, "orders").load())?.number, last, text);
    assert.equal(store.objects.get(hint)?.toString(), String(last), text);
  }
  // Old versions are deleted.
  for (let version = 1; version < last; version++)
    store.objects.delete(`shop/orders/metadata/v${version}.metadata.json`);
  for (const text of ["2", "", undefined]) {
    if (text === undefined) store.objects.delete(hint);
    else store.objects.set(hint, Buffer.from(text));
    assert.equal((await new FileMetadataStore(store.warehouse, "orders").load())?.number, last, String(text));
  }
});

test("a table whose files were deleted no longer exists, even for a reader that has already loaded the table", async () => {
  const store = new MemoryObjectStore();
  const { random } = worldOf(1);
  await newTable(store);
  await writeSome(store, random, 0);
  const versions = new FileMetadataStore(store.warehouse, "orders");
  const { number } = (await versions.load()) ?? {};
  store.objects.delete("shop/orders/metadata/version-hint.text");
  assert.equal((await versions.load())?.number, number);
  store.objects.clear();
  assert.equal(await versions.load(), undefined);
});

for (const commits of [0, 2, 3])
  test(`a writer that knows a deleted table's third version loads its successor after ${commits} commits`, async () => {
    const store = new MemoryObjectStore();
    const { random } = worldOf(1);
    const { metadata } = await newTable(store);
    for (let commit = 0; commit < 2; commit++) await writeSome(store, random, 0);
    const versions = new FileMetadataStore(store.warehouse, "orders");
    await versions.load();
    store.objects.clear();
    await new FileMetadataStore(store.warehouse, "orders").create({ ...metadata, "table-uuid": "successor" });
    for (let commit = 0; commit < commits; commit++) await writeSome(store, random, 0);
    const version = await versions.load();
    assert.deepEqual([version?.metadata["table-uuid"], version?.number], ["successor", commits + 1]);
  });
