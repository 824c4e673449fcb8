/** Chapter 5 in Node: the order of the log, and the effect of a wrong clock. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimulationFrame } from "../frame.ts";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { type ClocksChapterState, clocksChapter } from "./clocks.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(clocksChapter, actions);
const records = ({ replicas }: SimulationFrame<ClocksChapterState>) => replicas[0]?.records ?? [];
const byTime = (frame: SimulationFrame<ClocksChapterState>) =>
  records(frame)
    .toSorted((one, other) => one.timestampMs - other.timestampMs)
    .map(({ value }) => value);

test("clocks chapter: with correct clocks, timestamps and offsets give the same order", async () => {
  const { last } = await play(["talk"]);
  assert.deepEqual(byTime(last), ["Tea?", "Yes!", "Milk?", "No."]);
  assert.deepEqual(
    records(last).map(({ value }) => value),
    byTime(last),
  );
  assert.deepEqual(last.done, ["talk"]);
});

test("clocks chapter: with a clock one hour ahead, only offsets give the right order", async () => {
  const { last } = await play(["setAhead"]);
  assert.deepEqual(
    records(last).map(({ value }) => value),
    ["Tea?", "Yes!", "Milk?", "No.", "Sugar?", "Two."],
  );
  assert.deepEqual(byTime(last), ["Tea?", "Yes!", "Milk?", "Sugar?", "No.", "Two."]);
  assert.deepEqual(last.done, ["ahead"]);
});

test("clocks chapter: a search by time finds a record with a future timestamp", async () => {
  const { last } = await play(["find"]);
  assert.match(last.explanation?.text ?? "", /finds nothing/);
  assert.deepEqual(last.done, []);
  const { last: ahead } = await play(["setAhead"], ["find"]);
  assert.match(ahead.explanation?.text ?? "", /finds entry 3/);
  assert.deepEqual(ahead.done, ["ahead", "find"]);
});
