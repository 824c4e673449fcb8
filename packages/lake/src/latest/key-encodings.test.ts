/** Text keys and binary keys in one table with the latest rows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryTable, tableWarningsOf } from "../testing/memory-table.ts";

const text = "user";
const binary = Buffer.from(text, "base64");

async function keysOf(table: MemoryTable): Promise<unknown[]> {
  return (await table.rows("kafka_key")).map(({ kafka_key, n }) => [kafka_key, n]);
}

for (const [first, second, prefixed] of [
  [text, binary, "samsa.base64:user"],
  [binary, text, "samsa.text:user"],
] as const)
  for (const recordsMax of [1, 100])
    test(`a binary key and a text key that equals its base64 get separate table rows, with ${prefixed} and ${recordsMax} records per commit`, async () => {
      const table = new MemoryTable({ isLatest: true, recordsMax });
      await table.send(...[first, second, prefixed, second].map((key, n) => ({ key, value: `{"n":${n}}` })));
      const others = [
        [`samsa.text:${prefixed}`, 2],
        [prefixed, 3],
      ];
      assert.deepEqual(await keysOf(table), [[text, 0], ...others]);
      await table.send({ key: first, value: null });
      assert.deepEqual(await keysOf(table), others);
      assert.deepEqual(tableWarningsOf(await table.metadata()), []);
    });

test("an Iceberg table adds no prefix to kafka_key unless a text key equals the base64 of a binary key", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(...["users", "dXNlcg==", binary].map((key, n) => ({ key, value: `{"n":${n}}` })));
  assert.deepEqual(
    await keysOf(table),
    ["users", "dXNlcg==", text].map((key, n) => [key, n]),
  );
});

test("a latest-row table of an earlier release keeps its kafka_key values, and warns that text and binary keys can collide", async () => {
  const table = new MemoryTable({ isLatest: true, mapping: 1 });
  await table.send({ key: "abcd", value: '{"n":0}' });
  assert.deepEqual(tableWarningsOf(await table.metadata()), []);
  await table.send({ key: binary, value: '{"n":1}' });
  assert.deepEqual(await keysOf(table), [
    ["abcd", 0],
    [text, 1],
  ]);
  assert.match(tableWarningsOf(await table.metadata()).join(), /share one row/);
});
