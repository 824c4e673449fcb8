/** Chapter 4 in Node: a snapshot, the later entries, and a replay from a wrong offset. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { copyChapter } from "./copy.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(copyChapter, actions);
const copied: readonly ChapterTestAction[] = [["copy"], ["append", "+3"], ["append", "×2"]];

test("copy chapter: a copy of the state includes the next offset to apply", async () => {
  const { frames, last } = await play(...copied);
  assert.deepEqual(last.state.copy, { value: 24, next: 6 });
  assert.deepEqual(last.state.new, { value: 24, next: 6 });
  assert.deepEqual(last.state.old, { value: 54, next: 8 });
  assert.deepEqual(last.done, ["copy", "append"]);
  const carried = frames.flatMap(({ messages }) => messages).filter(({ values }) => values[0] === "V = 24, next 6");
  assert.deepEqual([...new Set(carried.map(({ from, to }) => `${from} ${to}`))], ["old node-1", "node-1 new"]);
});

test("copy chapter: a copied state stays in sync with the original after it has replayed the log", async () => {
  const { last } = await play(...copied, ["replay", "0"], ["append", "−1"]);
  assert.deepEqual(last.state.new, { value: 53, next: 9 });
  assert.deepEqual(last.state.new, last.state.old);
  assert.deepEqual(last.done, ["copy", "append", "sync"]);
});

test("copy chapter: resuming one offset too late misses a record", async () => {
  const { last } = await play(...copied, ["replay", "1"]);
  assert.deepEqual([last.state.new?.value, last.state.start], [48, 7]);
  assert.match(last.explanation?.text ?? "", /never read entry 6.*48 instead of 54/);
  assert.deepEqual(last.done, ["copy", "append", "late"]);
});

test("copy chapter: resuming one offset too early applies a record twice", async () => {
  const { last } = await play(...copied, ["replay", "-1"]);
  assert.deepEqual([last.state.new?.value, last.state.start], [62, 5]);
  assert.match(last.explanation?.text ?? "", /already included entry 5/);
  assert.deepEqual(last.done, ["copy", "append", "early"]);
});

test("copy chapter: a replay with nothing to replay shows an explanation, and copying again resets the copy", async () => {
  const { last } = await play(["replay", "0"]);
  assert.match(last.explanation?.text ?? "", /Copy the old system’s V first/);
  const { last: empty } = await play(["copy"], ["replay", "0"]);
  assert.match(empty.explanation?.text ?? "", /Nothing came after the copy/);
  const { last: again } = await play(...copied, ["replay", "1"], ["copy"]);
  assert.deepEqual(again.state.new, again.state.old);
  assert.equal(again.state.start, undefined);
});
