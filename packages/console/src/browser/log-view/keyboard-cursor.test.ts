/** Every record of a view can be reached by keyboard. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type HoveredRecord, moveCursorByKeyboard } from "./keyboard-cursor.ts";
import type { PartitionLogViewModel } from "./shown-log.ts";

const logOf = (id: string, start: number, end: number): PartitionLogViewModel => ({
  id,
  name: id,
  start,
  end,
  sentence: "",
});
const logs = [logOf("a", 0, 100), logOf("empty", 5, 5), logOf("b", 1000, 1010)];

function press(...keys: string[]): (string | number)[] {
  let pointed: HoveredRecord | undefined;
  for (const key of keys)
    pointed =
      moveCursorByKeyboard(logs, pointed, { key: key.replace("+", ""), shiftKey: key.startsWith("+") }, 200) ?? pointed;
  return pointed === undefined ? [] : [pointed.log.id, pointed.offset];
}

test("arrow keys move the log view's selection along a log and stop at its ends", () => {
  assert.deepEqual(press("ArrowLeft"), ["a", 99]);
  assert.deepEqual(press("ArrowLeft", "ArrowLeft"), ["a", 97]);
  assert.deepEqual(press("ArrowLeft", "+ArrowLeft", "ArrowRight"), ["a", 81]);
  assert.deepEqual(press("End", "Home", "ArrowLeft"), ["a", 0]);
  assert.deepEqual(press("Home", "End"), ["a", 99]);
  assert.deepEqual(press("x"), []);
});

test("moving the log view's selection to the next partition keeps its distance from the log end, and skips empty partitions", () => {
  assert.deepEqual(press("ArrowDown", "ArrowLeft", "ArrowDown"), ["b", 1007]);
  assert.deepEqual(press("ArrowDown", "Home", "ArrowDown"), ["b", 1000]);
  assert.deepEqual(press("ArrowDown", "ArrowDown", "ArrowDown", "ArrowUp"), ["a", 99]);
});
