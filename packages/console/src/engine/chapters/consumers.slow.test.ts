/** Chapter 7 in Node: committed offsets, and the effect of a crash before and after the commit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { consumersChapter } from "./consumers.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(consumersChapter, actions);

test("consumers chapter: a consumer processes an order and commits its offset", async () => {
  const { frames, last } = await play(["work"], ["work"]);
  assert.equal(last.state.committed, 2);
  assert.deepEqual(last.state.made.slice(0, 3), [1, 1, 0]);
  assert.deepEqual(last.done, ["work"]);
  assert(frames.some(({ state }) => state.inHand?.value === "rice"));
  assert(frames.some(({ messages }) => messages.some(({ api }) => api === "OffsetCommit")));
});

test("consumers chapter: a second consumer has its own offset", async () => {
  const { last } = await play(["work"], ["book"], ["book"]);
  assert.deepEqual([last.state.booked, last.state.committed], [6, 1]);
  assert.deepEqual(last.done, ["work", "book"]);
  assert.match(last.explanation?.text ?? "", /has read all orders already/);
});

test("consumers chapter: a crash after the commit loses and repeats nothing", async () => {
  const { frames, last } = await play(["crashAfterCommit"], ["work"], ["crashAfterCommit"]);
  assert.match(
    frames.find(({ explanationCount }) => explanationCount === 2)?.explanation?.text ?? "",
    /make an order first/,
  );
  assert(frames.some(({ state }) => !state.isAdaRunning));
  assert.deepEqual(last.state.made.slice(0, 3), [1, 1, 0]);
  assert.deepEqual(last.done, ["work", "crash"]);
});

test("consumers chapter: a record processed but not committed is processed again after a crash", async () => {
  const { last } = await play(["work"], ["crashBeforeCommit"]);
  assert.deepEqual(last.state.made.slice(0, 3), [1, 2, 0]);
  assert.equal(last.state.committed, 2);
  assert.deepEqual(last.done, ["work", "twice"]);
});

test("consumers chapter: a record committed before processing is lost in a crash", async () => {
  const { last } = await play(["crashBeforeWork"]);
  assert.deepEqual(last.state.made.slice(0, 3), [0, 1, 0]);
  assert.equal(last.state.committed, 2);
  assert.deepEqual(last.done, ["never"]);
});

test("consumers chapter: nine quick clicks on the consumer process and commit nine records", async () => {
  const { run } = await play();
  for (let each = 0; each < 9; each++) await run.act("work", "");
  const frames = await run.advance(run.nowMs + 100_000, { framesMax: Number.POSITIVE_INFINITY });
  assert.equal(frames.at(-1)?.state.committed, 9);
  assert.equal(frames.at(-1)?.state.made.length, 12);
});

test("consumers chapter: the first consumer still has lag after the second consumer has read the whole log", async () => {
  const { last } = await play(...Array.from({ length: 6 }, () => ["work"] as const), ["book"]);
  assert.deepEqual(last.outcomes, { book: "all" });
});
