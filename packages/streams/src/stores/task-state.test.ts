/** These tests show what a task's state guarantees, wherever it is kept. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { keyValueStore } from "./key-value-store.ts";
import { createMemoryStorage } from "./memory/memory-storage.ts";
import type { StoreRows } from "./rows.ts";

const definition = keyValueStore({ key: text, value: text });

function textsOf(rows: StoreRows): string[] {
  return Array.from(rows.range(), ([key, { value }]) => `${key}=${value}`);
}

function write(rows: StoreRows, key: string, value: string | null): void {
  rows.set(Buffer.from(key), value === null ? null : { value: Buffer.from(value), timestamp: 0 });
}

test("an abort reverts a task's state stores to the last committed rows and changelog position", async () => {
  const state = await createMemoryStorage().openTask("0_0");
  const rows = state.openRows("s", definition);
  assert.equal(state.positionOf("s"), undefined);
  write(rows, "a", "1");
  write(rows, "b", "1");
  state.commit(new Map([["s", 2]]));
  write(rows, "a", "2");
  write(rows, "a", "3");
  write(rows, "b", null);
  write(rows, "c", "1");
  assert.deepEqual(textsOf(rows), ["a=3", "c=1"]);
  state.abort();
  assert.deepEqual(textsOf(rows), ["a=1", "b=1"]);
  assert.equal(state.positionOf("s"), 2);
  state.clear("s");
  assert.deepEqual(textsOf(rows), []);
  assert.equal(state.positionOf("s"), undefined);
});
