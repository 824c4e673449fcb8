/** These tests show what a store of windows keeps, and for how long. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { windowStoreKeyType } from "../dsl/windowed-types.ts";
import { InMemoryStoreRows } from "./memory/memory-rows.ts";
import { defineWindowStore, type Windowed } from "./window-store.ts";

const window = (key: string, startMs: number): Windowed<string> => ({ key, startMs, endMs: startMs + 10 });

test("a window store expires a window once the newest window is one retention period later", () => {
  const definition = defineWindowStore({ key: windowStoreKeyType(text, 10), value: text, sizeMs: 10, retentionMs: 30 });
  const emitted: (string | null)[] = [];
  const store = definition.open({
    name: "w",
    rows: new InMemoryStoreRows(definition.groupBytes),
    writeChange: (_key, value) => emitted.push(value?.toString() ?? null),
  });
  for (const startMs of [20, 0, 10]) store.put(window("a", startMs), `a${startMs}`, startMs);
  store.put(window("b", 29), "b29", 29);
  assert.deepEqual(store.get(window("a", 0)), { value: "a0", timestamp: 0 });
  store.put(window("b", 30), "b30", 30);
  assert.equal(store.get(window("a", 0)), null);
  assert.deepEqual(store.get(window("a", 10)), { value: "a10", timestamp: 10 });
  store.put(window("a", 10), null, 31);
  assert.equal(store.get(window("a", 10)), null);
  store.put(window("a", 0), "late", 0);
  assert.equal(store.get(window("a", 0)), null);
  assert.deepEqual(emitted, ["a20", "a0", "a10", "b29", "b30", null, "late"]);
});
