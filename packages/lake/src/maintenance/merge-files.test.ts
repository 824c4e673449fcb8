/** Small files become large ones while rows are added; old snapshots and files go, and nothing that is needed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { Column } from "../columns/column.ts";
import { evolveColumns, initialColumns } from "../columns/schema-evolution.ts";
import { toTableRows } from "../columns/table-rows.ts";
import type { ManifestEntry } from "../files/manifest.ts";
import { appendRows } from "../table/append-rows.ts";
import { FileMetadataStore } from "../table/file-metadata-store.ts";
import { readCurrentManifests, rewritableFileFilter } from "../table/live-files.ts";
import {
  committedOffsetsOf,
  createTableMetadata,
  currentSchema,
  type Snapshot,
  type TableMetadata,
} from "../table/table-metadata.ts";
import { MemoryObjectStore } from "../testing/memory-store.ts";
import { readTableRows } from "../testing/rows-of.ts";
import { decodeJsonValue } from "../values/json-values.ts";
import { planSnapshotExpiration } from "./expire-snapshots.ts";
import { mergeDataFiles, selectFilesToMerge } from "./merge-files.ts";
import { removeOrphanFiles } from "./remove-orphans.ts";

const dayMs = 86_400_000;
const startMs = 1_700_000_000_000;

async function openTable() {
  const store = new MemoryObjectStore();
  const { warehouse } = store;
  const versions = new FileMetadataStore(warehouse, "orders");
  const { random, clock } = createSimulation({ seed: 1 }).world("writer");
  const { columns, lastId } = initialColumns;
  const owner = { uuid: "u", topic: "orders", topicId: "1", location: warehouse.locationOf("orders") };
  await versions.create(createTableMetadata({ ...owner, columns, lastColumnId: lastId, nowMs: startMs }));
  let nowMs = startMs;
  return {
    ...{ store, warehouse, versions },
    /** Adds one row, two minutes later. */
    async append(value: object) {
      nowMs += 120_000;
      const version = await versions.load();
      assert(version !== undefined);
      const { metadata } = version;
      const offset = committedOffsetsOf(metadata).get(0) ?? 0;
      const record = {
        ...{ partition: 0, offset, timestampMs: nowMs, key: null, headers: null },
        ...decodeJsonValue(Buffer.from(JSON.stringify(value))),
      };
      const grown = evolveColumns({ columns: currentSchema(metadata).fields, lastId: metadata["last-column-id"] }, [
        record,
      ]);
      const rows = {
        ...toTableRows(grown.columns, [record]),
        lastColumnId: grown.lastId,
        offsets: new Map([[0, offset + 1]]),
      };
      await appendRows({ warehouse, versions, random }, version, rows, nowMs);
    },
    merge: (exclusively = <Result>(work: () => Promise<Result>) => work()) =>
      mergeDataFiles({
        ...{ warehouse, versions, random, exclusively },
        clock: {
          ...clock,
          nowMs: () => nowMs,
          monotonicMs: () => nowMs,
          defer: (next) => next(),
          setTimer: () => ({ cancel() {} }),
        },
      }),
    async files(): Promise<readonly ManifestEntry[]> {
      const version = await versions.load();
      const manifests = version === undefined ? [] : await readCurrentManifests(warehouse, version.metadata);
      return manifests.flatMap(({ entries }) => entries);
    },
  };
}

test("small data files are merged into one, and concurrently appended rows are kept", async () => {
  const { append, merge, files, warehouse, versions } = await openTable();
  for (let n = 0; n < 15; n++) {
    if (n === 3) assert.equal(await merge(), 0);
    await append({ n, [`f${n}`]: n / 2 });
  }
  await append({ n: 15 });
  const merged = await merge(async (work) => {
    await append({ n: 16 });
    return work();
  });
  assert.equal(merged, 16);
  const sizes = (await files()).map(({ data_file }) => data_file.record_count);
  assert.deepEqual(sizes.sort(), [1, 16]);
  const rows = await readTableRows(warehouse, "orders");
  assert.deepEqual(
    rows.map(({ n }) => Number(n)).sort((a, b) => a - b),
    Array.from({ length: 17 }, (_, n) => n),
  );
  assert.equal(rows.find(({ n }) => n === 7n)?.f7, 3.5);
  const metadata = (await versions.load())?.metadata;
  assert.equal(metadata?.snapshots.at(-1)?.summary["total-records"], "17");
  assert.equal(metadata?.snapshots.at(-1)?.summary["total-data-files"], "2");
});

test("columns with types that only other engines write keep their values through commits and merges", async () => {
  const { append, merge, files, warehouse, versions } = await openTable();
  await append({ n: 0 });
  const version = await versions.load();
  assert(version !== undefined);
  const list = { type: "list", "element-id": 10, element: "string", "element-required": false };
  const added = [
    { id: 8, name: "score", required: false, type: "fixed[4]" },
    { id: 9, name: "labels", required: false, type: list },
  ] as unknown as Column[];
  const before = currentSchema(version.metadata);
  const renamed = before.fields.map((column) => (column.name === "kafka_offset" ? { ...column, name: "at" } : column));
  const updates = [
    { action: "add-schema", schema: { ...before, fields: [...renamed, ...added] }, "last-column-id": 10 },
    { action: "set-current-schema", "schema-id": -1 },
  ] as const;
  const { metadata } = await versions.commit(version, { updates, nowMs: startMs });
  for (let n = 1; n < 4; n++) await append({ n, score: 0.5 });
  assert.equal(await merge(), 4);
  const rows = await readTableRows(warehouse, "orders");
  assert.deepEqual(
    rows.map(({ at, kafka_unfit }) => [at, kafka_unfit]),
    [0n, 1n, 2n, 3n].map((offset) => [offset, offset === 0n ? null : '{"score":0.5}']),
  );
  const [own] = await files();
  assert(own !== undefined);
  const ofSpark = { ...own, data_file: { ...own.data_file, file_path: "s3://lake/shop/orders/data/00000-1.parquet" } };
  assert.deepEqual([ofSpark].filter(rewritableFileFilter(metadata)), []);
  assert.deepEqual([ofSpark].filter(rewritableFileFilter(version.metadata)), [ofSpark]);
});

test("a data file is merged only when the smaller files together reach its size", () => {
  const entry = (bytes: number, rows = 1) =>
    ({ data_file: { file_size_in_bytes: bytes, record_count: rows } }) as ManifestEntry;
  const small = Array.from({ length: 16 }, () => entry(1000));
  assert.equal(selectFilesToMerge([...small, entry(10_000_000)]).length, 16);
  assert.equal(selectFilesToMerge([...small.slice(13), entry(10_000_000)]).length, 0);
  assert.equal(selectFilesToMerge([1, 1, 1, 3, 13].map((megabytes) => entry(megabytes * 1e6))).length, 4);
  assert.equal(selectFilesToMerge(Array.from({ length: 50 }, () => entry(40_000_000))).length, 0);
  assert.equal(selectFilesToMerge(Array.from({ length: 50 }, () => entry(4_000_000, 2_000_000))).length, 0);
  assert.equal(selectFilesToMerge(Array.from({ length: 16 }, () => entry(12_000_000))).length, 5);
});

test("a large data file is rewritten when most of its rows are deleted, unless the file is too large to read", () => {
  const entry = (path: string, bytes: number) =>
    ({ data_file: { file_path: path, file_size_in_bytes: bytes, record_count: 4 } }) as ManifestEntry;
  const small = Array.from({ length: 16 }, (_, index) => entry(`small${index}`, 1000));
  const rows = (count: number) => new Set(Array.from({ length: count }, (_, row) => row));
  const files = [entry("a", 50_000_000), entry("b", 2_000_000), entry("c", 600_000_000)];
  const chosen = (deleted: readonly (readonly [string, number])[], of = files) =>
    selectFilesToMerge(of, new Map(deleted.map(([path, count]) => [path, rows(count)]))).map(
      (each) => each.data_file.file_path,
    );
  assert.deepEqual(
    chosen([
      ["a", 2],
      ["b", 2],
      ["c", 4],
    ]),
    [],
  );
  assert.deepEqual(
    chosen([
      ["a", 3],
      ["b", 3],
      ["c", 4],
    ]),
    ["a", "b"],
  );
  assert.equal(
    chosen(
      [
        ["a", 3],
        ["c", 4],
      ],
      [...files, ...small],
    ).length,
    17,
  );
});

test("snapshot expiry keeps the last 100 snapshots, and thins out older ones to one per minute or hour", async () => {
  const { warehouse } = await openTable();
  const nowMs = startMs;
  const snapshot = (id: number, ageMs: number) => ({ "snapshot-id": id, "timestamp-ms": nowMs - ageMs }) as Snapshot;
  // One in each second of two hours, the newest last.
  const snapshots = Array.from({ length: 7200 }, (_, index) => snapshot(index, (7199 - index) * 1000));
  const metadata = { refs: { old: { type: "tag", "snapshot-id": 5 } }, snapshots } as unknown as TableMetadata;
  const [update] = await planSnapshotExpiration(warehouse, metadata, nowMs);
  assert(update?.action === "remove-snapshots");
  const expired = new Set(update["snapshot-ids"]);
  const kept = snapshots.filter(({ "snapshot-id": id }) => !expired.has(id));
  assert(kept.length > 155 && kept.length < 170, String(kept.length));
  assert(kept.some((each) => each["snapshot-id"] === 5));
  assert.deepEqual(kept.slice(-100), snapshots.slice(-100));
  assert.deepEqual(await planSnapshotExpiration(warehouse, { ...metadata, snapshots: kept }, nowMs), []);
});

test("orphan removal deletes files that no snapshot references, but never recent files", async () => {
  const { append, merge, store, warehouse, versions } = await openTable();
  for (let n = 0; n < 64; n++) {
    await append({ n });
    if (n % 16 === 15) await merge();
  }
  const before = await versions.load();
  assert(before !== undefined);
  const nowMs = before.metadata["last-updated-ms"];
  const ids = before.metadata.snapshots.slice(0, -1).map((each) => each["snapshot-id"]);
  await versions.commit(before, { updates: [{ action: "remove-snapshots", "snapshot-ids": ids }], nowMs });
  // Nothing is old enough, then everything is that no snapshot needs.
  assert.equal(await removeOrphanFiles(warehouse, versions, nowMs), 0);
  store.objects.set("shop/orders/data/of-another-engine.parquet", Buffer.of());
  const filesBefore = store.objects.size;
  assert((await removeOrphanFiles(warehouse, versions, nowMs + 2 * dayMs)) > 150);
  assert(store.objects.size < filesBefore - 150);
  assert(store.objects.has("shop/orders/data/of-another-engine.parquet"));
  assert.equal((await readTableRows(warehouse, "orders")).length, 64);
  assert.equal((await new FileMetadataStore(warehouse, "orders").load())?.number, (await versions.load())?.number);
});

for (const [place, folder, metadataName] of [
  ["a subfolder", "shop/orders/eu", "v1"],
  ["the subfolder data", "shop/orders/data", "v1"],
  ["the same folder, with another catalog", "shop/orders", "00001-5f3a"],
] as const)
  test(`orphan removal keeps the files of another table in ${place}`, async () => {
    const { append, store, warehouse, versions } = await openTable();
    await append({ n: 1 });
    const name = `000000000001-${"0".repeat(20)}`;
    const files = [`data/${name}_other.v2.parquet`, `metadata/${name}_other-snap.avro`];
    if (metadataName === "v1") files.push(`data/${name}.parquet`);
    for (const file of [...files, `metadata/${metadataName}.metadata.json`])
      store.objects.set(`${folder}/${file}`, Buffer.of());
    assert.equal(await removeOrphanFiles(warehouse, versions, startMs + 2 * dayMs), 0);
  });

test("orphan removal in a copy of a table keeps the newer files of the original", async () => {
  const { append, store, warehouse } = await openTable();
  await append({ n: 1 });
  for (const [key, bytes] of [...store.objects]) store.objects.set(key.replace("/orders/", "/copy/"), bytes);
  await append({ n: 2 });
  assert.equal(await removeOrphanFiles(warehouse, new FileMetadataStore(warehouse, "copy"), startMs + 2 * dayMs), 0);
});
