/** Chapter 10 in Node: each action and its result. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimulationFrame } from "../frame.ts";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { type GroupsChapterState, groupsChapter } from "./groups.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(groupsChapter, actions);

/** Which cook made each order, as `partition-offset host`. */
function made({ state }: SimulationFrame<GroupsChapterState>): string[] {
  return state.finished.map(({ partition, offset, host }) => `${partition}-${offset} ${host}`).sort();
}

function partitionsOf({ state }: SimulationFrame<GroupsChapterState>): Record<string, readonly number[]> {
  return Object.fromEntries(state.staff.map(({ host, partitions }) => [host, partitions]));
}

test("groups chapter: each record goes to one member of the group", async () => {
  const { frames, last } = await play(["order"], ["order"]);
  assert.equal(last.state.finished.length, 6);
  assert.equal(new Set(last.state.finished.map(({ host }) => host)).size, 3);
  assert.deepEqual(last.done, ["order"]);
  assert(frames.some(({ state }) => state.staff.some(({ inHand }) => inHand === "soup")));
});

test("groups chapter: a second group receives every record too", async () => {
  const { last } = await play(["order"], ["again"], ["order"]);
  assert.equal(last.state.finished.filter(({ host }) => host === "dora").length, 6);
  assert.deepEqual(last.done, ["order", "again"]);
});

test("groups chapter: a dead member's partition and its unfinished record move to another member", async () => {
  const { last } = await play(["kill"]);
  assert.equal(last.state.finished.length, 3);
  assert.deepEqual(partitionsOf(last).ada, []);
  assert.match(
    last.explanation?.text ?? "",
    /After 1.5 seconds without a heartbeat from Ada, the broker gave her partition to (Ben|Cleo)/,
  );
  assert.deepEqual(last.done, ["kill"]);
});

test("groups chapter: a member that rejoins is assigned a partition again", async () => {
  const { last } = await play(["kill"], ["revive"], ["order"]);
  assert.deepEqual(
    Object.values(partitionsOf(last)).map(({ length }) => length),
    [1, 1, 1, 0],
  );
  assert.equal(last.state.finished.length, 6);
});

test("groups chapter: a frozen member that resumes processes a record twice, and its commit is rejected", async () => {
  const { last } = await play(["freeze"]);
  assert.equal(made(last).length, 4);
  assert.equal(new Set(made(last).map((each) => each.split(" ")[0])).size, 3);
  assert.match(last.explanation?.text ?? "", /made twice/);
  assert.deepEqual(last.done, ["freeze"]);
});

test("groups chapter: an action that is not possible shows the reason", async () => {
  const { last } = await play(["revive"]);
  assert.equal(last.explanation?.text, "Ada is here.");
});
