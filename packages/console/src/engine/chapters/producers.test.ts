/** Chapter 6 in Node: batches, acknowledgements, and retries after a lost response. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimulationFrame } from "../frame.ts";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { type ProducersChapterState, producersChapter } from "./producers.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(producersChapter, actions);
const values = ({ replicas }: SimulationFrame<ProducersChapterState>) => replicas[0]?.records.map(({ value }) => value);

test("producers chapter: several records are sent and acknowledged as one batch", async () => {
  const { frames, last } = await play(["send"], ["sendMany"]);
  assert.deepEqual(values(last), ["tea", "soup", "rice", "cake", "stew", "bread"]);
  assert.deepEqual(
    last.replicas[0]?.records.map(({ batch }) => batch),
    [0, 1, 2, 2, 2, 2],
  );
  const ways = new Set(frames.flatMap(({ messages }) => messages).map(({ id }) => id));
  assert.equal(ways.size, 4, "two requests, two answers");
  assert.deepEqual(last.done, ["send", "batch"]);
});

test("producers chapter: a lost response causes a duplicate without idempotence", async () => {
  const { frames, last } = await play(["lose", "plain"]);
  assert(frames.some(({ state, messages }) => state.isCut && messages.some(({ isHeld }) => isHeld)));
  assert.deepEqual(values(last), ["tea", "soup", "soup"]);
  assert.deepEqual(last.state, { doubles: [2], isCut: false });
  assert.deepEqual(last.done, ["double"]);
});

test("producers chapter: the broker deduplicates a batch with a sequence number", async () => {
  const { frames, last } = await play(["lose", "numbered"]);
  const requests = frames.flatMap(({ messages }) => messages.filter(({ isRequest }) => isRequest));
  assert.equal(new Set(requests.map(({ id }) => id)).size, 2, "it was sent twice");
  assert.deepEqual(values(last), ["tea", "soup"]);
  assert.deepEqual(last.state.doubles, []);
  assert.deepEqual(last.done, ["once"]);
});

test("producers chapter: producing continues after lost responses", async () => {
  const { last } = await play(["lose", "plain"], ["lose", "numbered"], ["lose", "plain"], ["send"]);
  assert.deepEqual(values(last), ["tea", "soup", "soup", "rice", "cake", "cake", "stew"]);
});
