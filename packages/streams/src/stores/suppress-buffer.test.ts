/** The memory of changes that are buffered for a long time. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { bytes, text } from "@samsa/client";
import { InMemoryStoreRows } from "./memory/memory-rows.ts";
import { defineSuppressBuffer } from "./suppress-buffer.ts";

test("a key in the suppress buffer is unchanged when the fetch buffer that it came from is overwritten", () => {
  const definition = defineSuppressBuffer({ key: bytes, value: text });
  const held = definition.open({ name: "s", rows: new InMemoryStoreRows(definition.groupBytes), writeChange() {} });
  const response = Buffer.from("..key..");
  const context = { timestamp: 1, topic: "in", partition: 0, offset: 0, headers: [] };
  held.hold({ key: response.subarray(2, 5), change: { value: "a", old: null }, context }, 1);
  response.fill(0);
  const emitted: string[] = [];
  held.release(({ key, change }) => void emitted.push(`${key}: ${change.value}`));
  assert.deepEqual(emitted, ["key: a"]);
});
