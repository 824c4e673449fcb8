/** A record can become readable after newer ones of other partitions, for example behind an open transaction. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type partitionerNames, resolvePartitioner } from "@samsa/client/internals";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import { MemoryTable, type SentRecord, tableWarningsOf } from "../testing/memory-table.ts";

function row(partition: number, timestamp: number, key: string | Buffer, text: string | null = "text"): SentRecord {
  return { partition, timestamp, key, value: text === null ? null : JSON.stringify({ text }) };
}

const keysOf = async (table: MemoryTable) => (await table.rows("kafka_key")).map(({ kafka_key }) => kafka_key);
const warningsOf = async (table: MemoryTable) => tableWarningsOf(await table.metadata()).join();

test("a latest-row table skips a record if another partition has a newer tombstone for its key", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(0, 1, "a"), row(0, 1, "b"));
  await table.send(...["a", "b", "never a row"].map((key) => row(1, 5, key, null)));
  await table.send(row(0, 2, "a"), row(0, 3, "never a row"), row(0, 3, "new"), row(0, 4, "b"), row(0, 6, "b"));
  assert.deepEqual(await keysOf(table), ["new", "b"]);
  assert.equal(await warningsOf(table), "");
});

test("a latest-row table applies a record that follows its key's tombstone in one partition, even with an older timestamp", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(0, 5, "a", null), row(1, 5, "b", null));
  await table.send(row(0, 2, "a"), row(1, 2, "b"));
  assert.deepEqual(await keysOf(table), ["a", "b"]);
});

test("a tombstone for a binary key does not hide an older record whose text key is that key's base64", async () => {
  const table = new MemoryTable({ isLatest: true });
  const binary = Buffer.from("user", "base64");
  await table.send(row(0, 1, "user"), row(0, 1, "user", null), row(1, 5, binary, null));
  await table.send(row(0, 2, "user"), row(0, 2, binary));
  assert.deepEqual(await keysOf(table), ["user"]);
});

/** Returns a key that the partitioner puts into this one of two partitions. */
function keyIn(partition: number, name: (typeof partitionerNames)[number], start: string | Buffer): Buffer {
  for (let key = Buffer.from(start); ; key = Buffer.concat([key, Buffer.from([48 + key.length])]))
    if (resolvePartitioner(name)?.({ topic: "", key, value: null, partitionCount: 2 }) === partition) return key;
}

for (const name of ["murmur2_random", "consistent_random"] as const)
  test(`a record older than the searched tombstones causes a warning only if the partitioner ${name} would place it elsewhere`, async () => {
    const table = new MemoryTable({ isLatest: true, recordsMax: 2 });
    const starts = Array.from({ length: 40 }, (_, index) =>
      index % 2 === 0 ? `k${index}-` : Buffer.from([255, index]),
    );
    await table.send(...starts.map((start) => row(1, 5, keyIn(1, name, start), null)));
    await table.send(...starts.map((start) => row(0, 2, keyIn(0, name, start))));
    assert.deepEqual([(await keysOf(table)).length, await warningsOf(table)], [40, ""]);
    await table.send(row(0, 2, keyIn(1, name, "k38-")));
    assert.match(await warningsOf(table), /deleted keys.*samsa tables rebuild/);
  });

test("a record older than the searched tombstones causes a warning if a tombstone was in an unexpected partition", async () => {
  const table = new MemoryTable({ isLatest: true, recordsMax: 2 });
  const key = keyIn(0, "murmur2_random", "a");
  await table.send(row(1, 3, "b"), row(1, 4, "b"), row(1, 5, key, null));
  await table.send(row(0, 2, key));
  assert.match(await warningsOf(table), /deleted keys/);
});

test("a latest-row table skips a late record without a warning if it finds the key's newer tombstone", async () => {
  const table = new MemoryTable({ isLatest: true, recordsMax: 2 });
  await table.send(row(0, 1, "a"));
  await table.send(row(1, 3, "a", null), row(1, 4, "b"), row(1, 5, "b"));
  await table.send(row(0, 2, "a"));
  assert.deepEqual([await keysOf(table), await warningsOf(table)], [["b"], ""]);
});

test("a latest-row table warns of outdated TOAST values if an update arrives after a newer one that left them unchanged", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(0, 1, "a", "first"));
  await table.send(row(1, 5, "a", defaultUnavailablePlaceholder));
  await table.send(row(0, 2, "b"), row(1, 2, "c"));
  assert.equal(await warningsOf(table), "");
  await table.send(row(0, 3, "a", "second"));
  assert.match(await warningsOf(table), /outdated large values/);
});

test("a latest-row table warns of outdated TOAST values if an update arrives after its row's key has changed", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(0, 1, "a", "first"));
  await table.send(
    { ...row(1, 5, "a", null), headers: { "__debezium.newkey": "b" } },
    { ...row(1, 5, "b", defaultUnavailablePlaceholder), headers: { "__debezium.oldkey": "a" } },
  );
  await table.send(row(0, 3, "a", "second"));
  assert.deepEqual(await table.rows("kafka_key"), [{ kafka_key: "b", text: "first" }]);
  assert.match(await warningsOf(table), /outdated large values/);
});

test("a latest-row table keeps the record that it reads last if a key has negative timestamps in two partitions", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(0, -100, "a", "first"));
  await table.send(row(1, -50, "a", "second"));
  assert.deepEqual(
    (await table.rows()).map(({ text }) => text),
    ["second"],
  );
});

for (const text of ["second", null])
  test(`${text === null ? "a deletion" : "an update"} with an earlier timestamp in a row's partition applies, also in one commit with a record of another partition`, async () => {
    const table = new MemoryTable({ isLatest: true });
    await table.send(row(0, 10, "a", "first"));
    await table.send(row(0, 4, "a", text), row(1, 6, "a", "third"));
    assert.deepEqual(await table.rows(), [{ text: "third" }]);
  });

test("a late record replaces an earlier one of its partition that is newer than the deletion", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(1, 5, "a", null));
  await table.send(row(0, 6, "a", "first"), row(0, 2, "a", "second"));
  assert.deepEqual(await table.rows(), [{ text: "second" }]);
});

test("a late record is a row if the newer record of its key in another partition is no deletion", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(0, 15, "a"), row(1, 12, "a"), row(1, 12, "b", null));
  await table.send(row(0, 3, "a", null));
  await table.send(row(0, 5, "a"));
  assert.deepEqual(await keysOf(table), ["a"]);
});
