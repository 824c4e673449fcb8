/** Chapter 2 in Node: each action and its result. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { diskChapter } from "./disk.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(diskChapter, actions);

test("disk chapter: writing fifty random blocks takes much longer than fifty sequential ones", async () => {
  const { last } = await play(["order"], ["random"]);
  const { inOrderMs = 0, atRandomMs = 0, written } = last.state;
  assert.equal(new Set(written).size, 50);
  assert(inOrderMs >= 25 && inOrderMs < 40, `${inOrderMs}`);
  assert(atRandomMs > 8 * inOrderMs, `${atRandomMs}`);
  assert.deepEqual(last.done, ["order", "random"]);
});

test("disk chapter: without a log, a crash leaves half an update", async () => {
  const { frames, last } = await play(["half"]);
  assert(frames.some(({ state }) => !state.isOn));
  assert.deepEqual(last.state.purses, { ada: 5, ben: 10, log: "" });
  assert.deepEqual(last.done, ["half"]);
});

test("disk chapter: with a log, an interrupted update is redone", async () => {
  const { last } = await play(["half"], ["logged"]);
  assert.deepEqual(last.state.purses, { ada: 5, ben: 15, log: '{"ada":5,"ben":15}' });
  assert.deepEqual(last.done, ["half", "logged"]);
});
