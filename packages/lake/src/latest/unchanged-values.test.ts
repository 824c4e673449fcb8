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
  test(`an unchanged value of a ${type} column keeps its cell and its part of kafka_unfit`, async () => {
    const table = new MemoryTable({ isLatest: true, listedColumns: `large ${type}` });
    await table.send({ key: "1", value: JSON.stringify({ large, n: 0 }) });
    const [before] = await table.rows();
    for (const n of [1, 2]) {
      const update = { key: "1", value: JSON.stringify({ large: defaultUnavailablePlaceholder, n }) };
      await table.send(...Array.from({ length: n }, () => update));
      assert.deepEqual(await table.rows(), [{ ...before, n }]);
    }
  });
