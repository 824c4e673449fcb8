/** Chapter 8 in Node: each action and its result. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimulationFrame } from "../frame.ts";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { type SegmentsChapterState, segmentsChapter } from "./segments.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(segmentsChapter, actions);

function shown({ replicas, state }: SimulationFrame<SegmentsChapterState>) {
  const replica = replicas.find(({ topic }) => topic === state.topic);
  return {
    files: replica?.segments.map(({ baseOffset }) => baseOffset),
    words: replica?.records.map(({ value }) => value),
  };
}

test("segments chapter: a full segment is followed by a new segment", async () => {
  const { last } = await play(["write"]);
  assert.deepEqual(shown(last), { files: [0, 3], words: ["day 1", "day 2", "day 3", "day 4", "day 5"] });
  assert.deepEqual(last.done, ["segment"]);
});

test("segments chapter: the oldest segment is deleted when the log exceeds its size limit", async () => {
  const { last } = await play(["write"], ["write"], ["write"]);
  assert.deepEqual(shown(last).files, [3, 6, 9]);
  assert.deepEqual(last.done, ["segment", "retention"]);
});

test("segments chapter: a consumer that is away too long misses deleted records", async () => {
  const { last } = await play(["leave"]);
  assert.match(
    last.explanation?.text ?? "",
    /Entry 1 is deleted. So the reader has continued with entry 6, the oldest one left. It has missed 5 entries/,
  );
  assert.equal(last.state.next, 7);
  assert.deepEqual(last.done, ["leave"]);
});

test("segments chapter: compaction keeps the last record of each key", async () => {
  const { last } = await play(["compact"]);
  assert.deepEqual(shown(last).words, ["Franz: Prague", "Grete: Berlin", "Felice: Berlin", "Gregor: Prague"]);
  assert.deepEqual(last.done, ["compact"]);
});

test("segments chapter: the displayed segments match the files on disk", async () => {
  const { last } = await play(["write"], ["save"]);
  assert.deepEqual(
    last.state.files.map(({ name }) => name),
    ["00000000000000000000.log", "00000000000000000003.log"],
  );
});
