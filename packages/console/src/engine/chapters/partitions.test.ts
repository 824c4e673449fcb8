/** Chapter 9 in Node: each action and its result. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimulationFrame } from "../frame.ts";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { type PartitionsChapterState, partitionsChapter } from "./partitions.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(partitionsChapter, actions);

function words({ replicas }: SimulationFrame<PartitionsChapterState>): string[] {
  return replicas.map(({ records }) => records.map(({ value }) => value).join(", "));
}

test("partitions chapter: records with the same key go to the same partition", async () => {
  const { last } = await play(["switch", "hall"], ["switch", "hall"]);
  assert.deepEqual(words(last), ["bed on, bed off, desk on", "hall on, kitchen on, hall off, hall on"]);
  assert.deepEqual(last.done, ["same"]);
});

test("partitions chapter: reading partitions in another order gives the same state per key", async () => {
  const { last } = await play(["switch", "hall"], ["read"]);
  assert.deepEqual(
    last.state.read.map(({ partition }) => partition),
    [0, 0, 0, 1, 1, 1],
  );
  assert(last.state.lamps.every(({ isOn, seemsOn }) => seemsOn === isOn));
  assert.deepEqual(last.done, ["same", "order"]);
});

test("partitions chapter: adding a partition moves a key and breaks its order", async () => {
  const { last } = await play(["grow"], ["switch", "hall"], ["read"]);
  assert.deepEqual(words(last), ["bed on, bed off, desk on, hall off", "hall on, kitchen on", ""]);
  assert.deepEqual(
    last.state.lamps.filter(({ isOn, seemsOn }) => seemsOn !== isOn),
    [{ name: "hall", isOn: false, seemsOn: true }],
  );
  assert.deepEqual(last.done, ["grow"]);
});

test("partitions chapter: a record that is produced during a read is applied after that read", async () => {
  const { run } = await play();
  await run.act("read", "");
  await run.act("switch", "hall");
  const last = (await run.advance(run.nowMs + 60_000)).at(-1);
  assert.deepEqual(last?.done, ["order", "same"]);
});

test("partitions chapter: the ordering exercise starts with two partitions, even if the user has added a third", async () => {
  const { last } = await play(["grow"], ["switch", "hall"], ["switch", "hall"], ["read"], ["read", "two"]);
  assert.deepEqual(words(last), ["bed on, bed off, desk on", "hall on, kitchen on"]);
  assert.deepEqual(last.outcomes, { order: "right" });
});

test("partitions chapter: a lamp whose key has moved is never said to have all its entries in one partition", async () => {
  const { last } = await play(["grow"], ["switch", "hall"], ["switch", "hall"]);
  assert.match(last.explanation?.text ?? "", /went to partition 0. This lamp also has older entries in partition 1/);
});
