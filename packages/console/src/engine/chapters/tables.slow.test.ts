/** Chapter 12 in Node: each action and its result. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimulationFrame } from "../frame.ts";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { type TablesChapterState, tablesChapter } from "./tables.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(tablesChapter, actions);

/** The entries of a topic, as `Ada kitchen`. */
function stream({ replicas }: SimulationFrame<TablesChapterState>, topic: string): string[] {
  return replicas.find((each) => each.topic === topic)?.records.map(({ key, value }) => `${key} ${value}`) ?? [];
}

const begun = {
  isThere: true,
  where: [
    ["Ada", "kitchen"],
    ["Ben", "garden"],
    ["Cleo", "kitchen"],
  ],
};

test("tables chapter: one event updates rows of two tables, and these updates form a stream", async () => {
  const { frames, last } = await play(["move", "Ada garden"]);
  assert.deepEqual(frames[0]?.state, {
    ...begun,
    people: [
      ["garden", 1],
      ["kitchen", 2],
    ],
  });
  assert.deepEqual(last.state.where, [
    ["Ada", "garden"],
    ["Ben", "garden"],
    ["Cleo", "kitchen"],
  ]);
  assert.deepEqual(last.state.people, [
    ["garden", 2],
    ["kitchen", 1],
  ]);
  assert.deepEqual(stream(last, "moves"), ["Ada kitchen", "Ben garden", "Cleo kitchen", "Ada garden"]);
  const changes = stream(last, "house-people-changelog");
  assert.deepEqual(changes.slice(0, 3), ["kitchen 1", "garden 1", "kitchen 2"]);
  assert.deepEqual(changes.slice(3).sort(), ["garden 2", "kitchen 1"]);
  assert.deepEqual(last.done, ["move"]);
});

test("tables chapter: a deleted key leaves the table but stays in the stream", async () => {
  const { last } = await play(["leave", "Ben"]);
  assert.deepEqual(last.state.where, [
    ["Ada", "kitchen"],
    ["Cleo", "kitchen"],
  ]);
  assert.deepEqual(stream(last, "moves").slice(1), ["Ben garden", "Cleo kitchen", "Ben null"]);
  assert.deepEqual(last.done, ["leave"]);
});

test("tables chapter: lost tables are rebuilt from the log, including events that were written after the loss", async () => {
  const { frames, last } = await play(["lose"], ["move", "Ben library"], ["start"]);
  const lost = frames.findLast(({ state }) => !state.isThere);
  assert.deepEqual(lost?.state, { isThere: false, where: [], people: [] });
  assert.deepEqual(last.state.where, [
    ["Ada", "kitchen"],
    ["Ben", "library"],
    ["Cleo", "kitchen"],
  ]);
  assert.deepEqual(last.state.people, [
    ["garden", 0],
    ["kitchen", 2],
    ["library", 1],
  ]);
  assert.match(last.explanation?.text ?? "", /The tables are back.*read the latest moves/);
  assert.deepEqual(last.done, ["lose", "move"]);
});

test("tables chapter: an action that is not possible shows the reason", async () => {
  assert.equal((await play(["start"])).last.explanation?.text, "The application is running. Let it crash first.");
  const { last } = await play(["move", "Ada kitchen"]);
  assert.equal(last.explanation?.text, "Ada is in the kitchen already. Choose another room.");
});
