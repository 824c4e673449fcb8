/**
 * Chapter 3 in Node: past states can be replayed, Ada and Ben agree, and non-deterministic commands make them differ.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { replayChapter } from "./replay.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(replayChapter, actions);

test("the introduction's replay chapter shows the state at every earlier offset of the log", async () => {
  const { last } = await play(["look", "3"], ["look", "4"]);
  assert.deepEqual(last.state.ada, [0, 5, 10, 7, 28, 20, 21, 42, 40]);
  assert.equal(last.state.lookedAt, 4);
  assert.match(last.explanation?.text ?? "", /After entry 3, V was 28/);
  assert.deepEqual(last.done, ["look"]);
});

test("replay chapter: a second consumer replays each record and reaches the same value", async () => {
  const { frames, last } = await play(["replay"]);
  assert.deepEqual(last.state.ben, last.state.ada);
  assert.deepEqual(last.done, ["second"]);
  const lengths = new Set(frames.map(({ state }) => state.ben?.length));
  assert.equal(lengths.size, 10, "each value is seen");
});

test("replay chapter: a random number makes consumers, and repeated replays, diverge", async () => {
  const { last } = await play(["replay"], ["append", "+luck"]);
  assert.notEqual(last.state.ben?.at(-1), last.state.ada.at(-1));
  assert.deepEqual(last.state.ben?.slice(0, -1), last.state.ada.slice(0, -1));
  assert.deepEqual(last.done, ["second", "luck"]);
  const { last: again } = await play(["replay"], ["append", "+luck"], ["replay"]);
  assert.notEqual(again.state.ben?.at(-1), last.state.ben?.at(-1));
  assert.match(again.explanation?.text ?? "", /has drawn another number/);
});

test("replay chapter: reading the clock makes consumers diverge", async () => {
  const { last } = await play(["replay"], ["append", "+clock"]);
  assert.equal((60 + (last.state.ben?.at(-1) ?? 0) - (last.state.ada.at(-1) ?? 0)) % 60, 7);
  assert.deepEqual(last.done, ["second", "clock"]);
});

test("replay chapter: an action that is not possible shows the reason", async () => {
  const { last } = await play(["append", "+luck"]);
  assert.match(last.explanation?.text ?? "", /Let Ben read the log first/);
  const { last: far } = await play(["look", "99"]);
  assert.match(far.explanation?.text ?? "", /does not go that far/);
});
