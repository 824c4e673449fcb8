/** Large values that a database's update left unchanged, and so did not send. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import { MemoryTable } from "../testing/memory-table.ts";

for (const [type, large] of [
  ["struct<title string, pages int>", { title: "Ulysses", pages: "many", year: 1922 }],
  ["list<timestamptz>", ["2024-01-01T00:00:00.123456789Z"]],
  ["list<int>", ["many"]],
  ["map<string, struct<n int>>", { a: { n: 1 } }],
] as const)
  test(`an update with Debezium's placeholder in a ${type} column keeps the previous value, also in kafka_unfit`, async () => {
    const table = new MemoryTable({ isLatest: true, listedColumns: `large ${type}` });
    await table.send({ key: "1", value: JSON.stringify({ large, n: 0 }) });
    const [before] = await table.rows();
    for (const n of [1, 2]) {
      const update = { key: "1", value: JSON.stringify({ large: defaultUnavailablePlaceholder, n }) };
      await table.send(...Array.from({ length: n }, () => update));
      assert.deepEqual(await table.rows(), [{ ...before, n }]);
    }
  });

for (const [name, removal] of [
  ["a tombstone", { key: "1", value: null }],
  ["a deletion", { key: "1", value: '{"op":"d","source":{},"before":{},"after":null}' }],
  ["a truncate record", { value: null, headers: { "__samsa.truncate": "true" } }],
] as const)
  test(`a re-inserted row does not inherit the TOAST value of the row that ${name} has removed`, async () => {
    const table = new MemoryTable({ isLatest: true });
    const rowWith = (large: string) => ({ key: "1", value: JSON.stringify({ large }) });
    const [stored, unchanged] = [rowWith("removed"), rowWith(defaultUnavailablePlaceholder)];
    await table.send(stored);
    for (const before of [[], [stored]]) {
      await table.send(...before, removal, unchanged, unchanged);
      assert.deepEqual(await table.rows(), [{ kafka_unfit: unchanged.value }]);
    }
    await table.send(removal, rowWith("new"), unchanged);
    assert.deepEqual(await table.rows(), [{ large: "new" }]);
  });

test("a key change takes no TOAST value from the rewritten deletion of its old key", async () => {
  const stored = { key: "1", value: '{"large":"text"}' };
  const deletion = { key: "1", value: '{"large":""}', headers: { "__debezium.newkey": "2" } };
  const value = JSON.stringify({ large: defaultUnavailablePlaceholder });
  const creation = { key: "2", value, headers: { "__debezium.oldkey": "1" } };
  for (const [commits, expected] of [
    [[[stored], [deletion, creation]], { large: "text" }],
    [[[stored, deletion], [creation]], { kafka_unfit: value }],
    // Debezium repeats records after a restart.
    [
      [
        [stored, deletion, creation],
        [deletion, creation],
      ],
      { kafka_unfit: value },
    ],
    [[[stored, deletion, creation, deletion, creation]], { kafka_unfit: value }],
  ] as const) {
    const table = new MemoryTable({ isLatest: true });
    for (const records of commits) await table.send(...records);
    assert.deepEqual(await table.rows(), [{ large: "" }, expected]);
  }
});

test("a repeated key change takes no TOAST value from a later row with its old key", async () => {
  const value = JSON.stringify({ large: defaultUnavailablePlaceholder });
  const changes = [
    { key: "1", value: null, headers: { "__debezium.newkey": "2" } },
    { key: "2", value, headers: { "__debezium.oldkey": "1" } },
    { key: "1", value: '{"large":"later"}' },
  ];
  for (const commits of [[changes, changes], [[...changes, ...changes]]]) {
    const table = new MemoryTable({ isLatest: true });
    await table.send({ key: "1", value: '{"large":"first"}' });
    for (const records of commits) await table.send(...records);
    assert.deepEqual(await table.rows(), [{ kafka_unfit: value }, { large: "later" }]);
  }
});
