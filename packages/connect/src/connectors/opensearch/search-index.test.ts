/** The documents that an index gets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Type } from "@samsa/values";
import type { RowChange } from "../../connector/rows/row-change.ts";
import { planRowWrites } from "../row-names/row-writes.ts";
import { OpenSearchIndex } from "./search-index.ts";

test("unchanged large decimals are decoded once, whether they come from the index or from the same batch", async () => {
  const type: Type = { kind: "list", items: { kind: "decimal", precision: 10, scale: 0, encoding: "bytes" } };
  const api = { mapping: async () => ({ properties: { amounts: { type: "double" } } }) };
  const index = new OpenSearchIndex("orders", api as never, {} as never);
  const store = {
    ...{ isPlaceholder: (value: unknown) => value === "same", report: assert.ifError, keepsFields: false },
    read: async () => [{ amounts: ["1234"] }],
  };
  const written = async (...values: unknown[]) => {
    const changes = values.map((value) => {
      const change = { row: new Map([["amounts", { value, type }]]) } as unknown as RowChange;
      return { change, name: "1", escapedName: undefined };
    });
    const writes = await planRowWrites(changes, store);
    await index.addFields(writes);
    return index.documentOf(writes.at(-1)!)?.amounts;
  };
  assert.deepEqual(await written("same", "same"), ["1234"]);
  assert.deepEqual(await written(["Bw=="], "same"), ["7"]);
});

test("an index that is deleted while the sink runs gets the types of its fields again", async () => {
  let [properties, nowMs] = [{}, 0];
  const api = {
    mapping: async () => ({ properties }),
    setMeta: async () => {},
    addFields: async (_: string, added: object) => void Object.assign(properties, added),
  };
  const admin = () => ({ topics: { describe: async () => [{ partitions: [0] }] } });
  const context = { kafka: { admin }, clock: { monotonicMs: () => nowMs } };
  const index = new OpenSearchIndex("orders", api as never, context as never);
  const row = new Map([["price", { value: 3, type: { kind: "float64" } }]]);
  for (nowMs of [0, 60_000]) {
    properties = {};
    await index.generationOf({ originalTopic: "orders", topicId: "id" } as never);
    await index.addFields([{ change: { row }, document: { price: 3 } } as never]);
    assert.deepEqual(Object.keys(properties), ["price"]);
  }
});
