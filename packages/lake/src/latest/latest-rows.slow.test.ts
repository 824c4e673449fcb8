/** Two writers of a table with only the latest row of each key, with requests that fail, merges and other engines. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { evolveColumns, initialColumns } from "../columns/schema-evolution.ts";
import { toTableRows } from "../columns/table-rows.ts";
import { LakeError } from "../lake-error.ts";
import { mergeDataFiles } from "../maintenance/merge-files.ts";
import { appendRows } from "../table/append-rows.ts";
import { FileMetadataStore } from "../table/file-metadata-store.ts";
import {
  committedOffsetsOf,
  createTableMetadata,
  currentSchema,
  currentSnapshot,
  unfitRowsProperty,
} from "../table/table-metadata.ts";
import { MemoryObjectStore } from "../testing/memory-store.ts";
import { readTableRows } from "../testing/rows-of.ts";
import { decodeJsonValue } from "../values/json-values.ts";
import { KeyIndex } from "./key-index.ts";
import { selectLatestRecordsPerKey } from "./latest-records.ts";

type Sent = readonly [key: string | null, value: string | null];

function decoded(records: readonly Sent[], partition: number, timestampMs?: number): DecodedRecord[] {
  return records.map(([key, value], offset) => ({
    ...{ partition, offset, key, headers: null, timestampMs: timestampMs ?? 1000 + offset },
    ...decodeJsonValue(value === null ? null : Buffer.from(value)),
  }));
}

async function openTable(store: MemoryObjectStore): Promise<void> {
  const { columns, lastId: lastColumnId } = initialColumns;
  const owner = { uuid: "u", topic: "customers", topicId: "1", location: "s3://lake/shop/customers", nowMs: 1 };
  await new FileMetadataStore(store.warehouse, "customers").create(
    createTableMetadata({ ...owner, columns, lastColumnId, isLatest: true }),
  );
}

function openWriter(store: MemoryObjectStore, seed: number, keysMax = 1000) {
  const { random, clock } = createSimulation({ seed }).world("writer");
  const { warehouse } = store;
  const versions = new FileMetadataStore(warehouse, "customers");
  const index = new KeyIndex(versions, () => keysMax);
  return {
    index,
    /** Writes up to `most` of the missing records. Resolves to false if there are none. */
    async write(topic: readonly (readonly DecodedRecord[])[], most: number): Promise<boolean> {
      const version = await versions.load();
      assert(version !== undefined);
      const { metadata } = version;
      await index.follow(metadata);
      const offsets = committedOffsetsOf(metadata);
      const parts = topic.map((all, partition) => {
        const from = offsets.get(partition) ?? 0;
        return all.slice(from, from + most);
      });
      if (parts.every((part) => part.length === 0)) return false;
      const { records, deleted, unfitDeleted } = selectLatestRecordsPerKey(index, metadata, parts.flat());
      const grown = evolveColumns(
        { columns: currentSchema(metadata).fields, lastId: metadata["last-column-id"] },
        records,
      );
      const rows = toTableRows(grown.columns, records);
      const next = new Map(parts.map((part, partition) => [partition, (offsets.get(partition) ?? 0) + part.length]));
      const change = { ...rows, unfitDeleted, deleted, lastColumnId: grown.lastId, offsets: next };
      await appendRows({ warehouse, versions, random }, version, change, 1);
      return true;
    },
    merge: (exclusively = <Result>(work: () => Promise<Result>) => work()) =>
      mergeDataFiles({
        ...{ warehouse, versions, random, exclusively },
        clock: { ...clock, nowMs: () => 1, defer: (next) => next() },
      }),
  };
}

async function stateOf(store: MemoryObjectStore): Promise<Record<string, unknown>> {
  const rows = await readTableRows(store.warehouse, "customers");
  const keys = rows.map(({ kafka_key }) => kafka_key);
  assert.equal(new Set(keys).size, keys.length, "a key has several rows");
  const metadata = (await new FileMetadataStore(store.warehouse, "customers").load())?.metadata;
  const summary = (metadata && currentSnapshot(metadata)?.summary) ?? {};
  assert.equal(Number(summary["total-records"]) - Number(summary["total-position-deletes"]), rows.length);
  assert.equal(Number(metadata?.properties[unfitRowsProperty]), rows.filter(({ kafka_unfit }) => kafka_unfit).length);
  return Object.fromEntries(
    rows.map((row) => [String(row.kafka_key), Number(row.n ?? JSON.parse(String(row.kafka_unfit)))]),
  );
}

function expectedOf(records: readonly Sent[]): Record<string, unknown> {
  const expected = new Map<string, number>();
  for (const [key, value] of records) {
    if (value === null) expected.delete(String(key));
    else expected.set(String(key), Number(/\d+/.exec(value)?.[0]));
  }
  return Object.fromEntries(expected);
}

test("an Iceberg table in latest-row mode has one current row per key despite failures, two concurrent writers and file merges", async () => {
  const seen = { conflicts: 0, faults: 0, merged: 0 };
  for (const seed of seedsOf(2)) {
    const store = new MemoryObjectStore();
    const { random } = createSimulation({ seed }).world("faults");
    await openTable(store);
    const sent = [0, 1].map((partition) =>
      Array.from({ length: 80 }, (_, n): Sent => {
        const kind = random.integer(10);
        return [`${partition}-${random.integer(30)}`, kind === 0 ? null : kind === 1 ? String(n) : `{"n":${n}}`];
      }),
    );
    const topic = sent.map((records, partition) => decoded(records, partition));
    store.fault = () => {
      if (random.integer(150) > 0) return undefined;
      seen.faults++;
      return random.integer(2) === 0 ? "refused" : "lost response";
    };
    // Merging takes more requests than a write, and would lose each race.
    let merging: Promise<unknown> = Promise.resolve();
    const merge = (writer: ReturnType<typeof openWriter>): Promise<number> => {
      const merged = writer.merge((replace) => {
        merging = merged.catch(() => {});
        return replace();
      });
      return merged;
    };
    const work = async (writer: ReturnType<typeof openWriter>) => {
      for (let round = 0; ; round++) {
        try {
          if (round % 8 === 7) seen.merged += await merge(writer);
          await merging;
          if (!(await writer.write(topic, 1 + random.integer(3)))) return;
        } catch (error) {
          if (error instanceof LakeError && error.problem === "conflict") seen.conflicts++;
          else if (!Error.isError(error) || error.name !== "ObjectStoreError") throw error;
        }
      }
    };
    await Promise.all([work(openWriter(store, seed)), work(openWriter(store, seed + 100))]);
    store.fault = () => undefined;
    assert.deepEqual(await stateOf(store), { ...expectedOf(sent[0] ?? []), ...expectedOf(sent[1] ?? []) });
  }
  assert(seen.conflicts > 5 && seen.faults > 10 && seen.merged > 30, JSON.stringify(seen));
});

test("rows that are replaced during a file merge do not reappear", async () => {
  const store = new MemoryObjectStore();
  await openTable(store);
  const writer = openWriter(store, 1);
  const sent = Array.from({ length: 24 }, (_, n): Sent => [`k${n % 20}`, n === 23 ? null : `{"n":${n}}`]);
  const topic = [decoded(sent, 0)];
  for (let n = 0; n < 18; n++) await writer.write(topic, 1);
  const merged = await writer.merge(async (work) => {
    while (await writer.write(topic, 1));
    return work();
  });
  assert.equal(merged, 18);
  assert.deepEqual(await stateOf(store), expectedOf(sent));
  // A new writer knows the same rows.
  const other = openWriter(store, 2);
  const more: Sent[] = [...sent, ["k0", '{"n":100}'], ["k19", null], ["k22", null]];
  while (await other.write([decoded(more, 0)], 1));
  assert.deepEqual(await stateOf(store), expectedOf(more));
});

test("an Iceberg table's key index recovers after it failed to read a data file that a merge then replaced", async () => {
  const store = new MemoryObjectStore();
  await openTable(store);
  const writer = openWriter(store, 1);
  const sent = Array.from({ length: 16 }, (_, n): Sent => [`k${n}`, "{}"]);
  while (await writer.write([decoded(sent, 0)], 1));
  const versions = new FileMetadataStore(store.warehouse, "customers");
  const index = new KeyIndex(versions, () => 1000);
  const follow = async () => index.follow((await versions.load())?.metadata ?? assert.fail());
  const old = [...store.objects.keys()].filter((key) => key.includes("/data/"));
  store.fault = (_, key) => (key === old.at(-1) ? "refused" : undefined);
  await assert.rejects(follow());
  store.fault = () => undefined;
  assert.equal(await writer.merge(), 16);
  for (const key of old) store.objects.delete(key);
  await follow();
  assert.equal(index.size, 16);
});

test("merging a table whose keys are all deleted leaves no files", async () => {
  const store = new MemoryObjectStore();
  await openTable(store);
  const writer = openWriter(store, 1);
  const sent = Array.from({ length: 40 }, (_, n): Sent => [`k${n % 20}`, n < 20 ? '{"n":1}' : null]);
  while (await writer.write([decoded(sent, 0)], 1));
  assert.equal(await writer.merge(), 20);
  assert.deepEqual(await stateOf(store), {});
  const metadata = (await new FileMetadataStore(store.warehouse, "customers").load())?.metadata;
  assert.equal(metadata && currentSnapshot(metadata)?.summary["total-data-files"], "0");
  assert.equal(metadata && currentSnapshot(metadata)?.summary["total-delete-files"], "0");
});

test("a latest-row table keeps the row with the later timestamp if a key moves to another partition, and keeps all keyless records", async () => {
  const store = new MemoryObjectStore();
  await openTable(store);
  const writer = openWriter(store, 1);
  const topic = [decoded([["a", '{"n":1}']], 0, 2000), decoded([["a", '{"n":2}']], 1, 1000)];
  await writer.write(topic, 1);
  assert.deepEqual(await stateOf(store), { a: 1 });
  topic[1]?.push(...decoded([["a", '{"n":3}']], 1, 1500), ...decoded([["a", '{"n":4}']], 1, 3000));
  while (await writer.write(topic, 1));
  assert.deepEqual(await stateOf(store), { a: 4 });
  topic[0]?.push(
    ...decoded(
      [
        [null, '{"n":5}'],
        [null, '{"n":6}'],
      ],
      0,
    ),
  );
  while (await writer.write(topic, 1));
  assert.equal((await readTableRows(store.warehouse, "customers")).length, 3);
});

test("a latest-row table above the key limit fails with a hint until keys are deleted", async () => {
  const store = new MemoryObjectStore();
  await openTable(store);
  const writer = openWriter(store, 1, 3);
  const sent: Sent[] = [
    ["a", "{}"],
    ["b", "{}"],
    ["c", "{}"],
    ["a", null],
    ["d", "{}"],
    ["e", "{}"],
  ];
  const topic = [decoded(sent, 0)];
  for (let n = 0; n < 5; n++) assert(await writer.write(topic, 1));
  for (let attempt = 0; attempt < 2; attempt++)
    await assert.rejects(
      writer.write(topic, 1),
      /The table customers has too many keys: .* samsa tables rebuild customers\.$/,
    );
  const keys = (await readTableRows(store.warehouse, "customers")).map(({ kafka_key }) => kafka_key);
  assert.deepEqual(keys.sort(), ["b", "c", "d"]);
  // A node that has less room for the table leaves it to other tables.
  let keysMax = 2;
  const index = new KeyIndex(new FileMetadataStore(store.warehouse, "customers"), () => keysMax);
  const metadata = (await new FileMetadataStore(store.warehouse, "customers").load())?.metadata;
  assert(metadata !== undefined);
  for (let attempt = 0; attempt < 2; attempt++) await assert.rejects(index.follow(metadata), /too many keys/);
  assert.equal(index.size, 0);
  keysMax = 3;
  await index.follow(metadata);
  assert.equal(index.size, 3);
});
