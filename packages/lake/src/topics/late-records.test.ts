/** A record can become readable after newer ones of other partitions, for example behind an open transaction. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import { MemoryTable, type SentRecord } from "../testing/memory-table.ts";
import { tableWarningsOf } from "./commit-warnings.ts";

function row(partition: number, timestamp: number, key: string | Buffer, text: string | null = "text"): SentRecord {
  return { partition, timestamp, key, value: text === null ? null : JSON.stringify({ text }) };
}

const keysOf = async (table: MemoryTable) => (await table.rows("kafka_key")).map(({ kafka_key }) => kafka_key);
const warningsOf = async (table: MemoryTable) => tableWarningsOf(await table.metadata()).join();

test("a late record is skipped if its key was deleted later in another partition, and is written otherwise", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(0, 1, "a"), row(0, 1, "b"));
  await table.send(...["a", "b", "never a row"].map((key) => row(1, 5, key, null)));
  await table.send(row(0, 2, "a"), row(0, 3, "never a row"), row(0, 3, "new"), row(0, 4, "b"), row(0, 6, "b"));
  assert.deepEqual(await keysOf(table), ["new", "b"]);
  assert.equal(await warningsOf(table), "");
});

test("a record with an earlier timestamp is a row if it follows the deletion in the same partition", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(0, 5, "a", null), row(1, 5, "b", null));
  await table.send(row(0, 2, "a"), row(1, 2, "b"));
  assert.deepEqual(await keysOf(table), ["a", "b"]);
});

test("the deletion of a binary key does not apply to a late record with the text of its base64", async () => {
  const table = new MemoryTable({ isLatest: true });
  const binary = Buffer.from("user", "base64");
  await table.send(row(0, 1, "user"), row(0, 1, "user", null), row(1, 5, binary, null));
  await table.send(row(0, 2, "user"), row(0, 2, binary));
  assert.deepEqual(await keysOf(table), ["user"]);
});

for (const hasAddedPartition of [true, false])
  test(`a record that is too late for a search of its deletion is ${hasAddedPartition ? "reported after partitions were added" : "not reported if no partition was added"}`, async () => {
    const table = new MemoryTable({ isLatest: true, recordsMax: 2 });
    await table.send(row(0, 1, "a"), row(hasAddedPartition ? 0 : 1, 1, "b"));
    await table.send(row(1, 3, "b"), row(1, 4, "b"), row(1, 5, "c", null));
    assert.equal(await warningsOf(table), "");
    await table.send(row(0, 2, "d"));
    assert.deepEqual(await keysOf(table), ["a", "d", "b"]);
    assert.match(await warningsOf(table), hasAddedPartition ? /deleted keys.*samsa tables rebuild/ : /^$/);
  });

for (const isOneCommit of [true, false])
  test(`a record that is too late for a search is reported if a key was in two partitions in ${isOneCommit ? "one commit" : "two commits"}`, async () => {
    const table = new MemoryTable({ isLatest: true, recordsMax: 2 });
    await table.send(row(0, 1, "a"), row(1, 2, isOneCommit ? "a" : "b"));
    await table.send(row(1, 3, isOneCommit ? "b" : "a"), row(1, 4, "b"), row(1, 5, "c", null));
    assert.equal(await warningsOf(table), "");
    await table.send(row(0, 2, "c"));
    assert.match(await warningsOf(table), /deleted keys/);
  });

test("a late record is not reported if an incomplete search finds its deletion", async () => {
  const table = new MemoryTable({ isLatest: true, recordsMax: 2 });
  await table.send(row(0, 1, "a"));
  await table.send(row(1, 3, "a", null), row(1, 4, "b"), row(1, 5, "b"));
  await table.send(row(0, 2, "a"));
  assert.deepEqual([await keysOf(table), await warningsOf(table)], [["b"], ""]);
});

test("a late record is reported if a newer row of its key may have kept an earlier large value", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(row(0, 1, "a", "first"));
  await table.send(row(1, 5, "a", defaultUnavailablePlaceholder));
  await table.send(row(0, 2, "b"), row(1, 2, "c"));
  assert.equal(await warningsOf(table), "");
  await table.send(row(0, 3, "a", "second"));
  assert.match(await warningsOf(table), /outdated large values/);
});

test("a late record is reported if its row has got a new key and may have kept an earlier large value", async () => {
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
