/** Chapter 1 in Node: each action and its result. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimulationFrame } from "../frame.ts";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { type LogChapterState, logChapter } from "./log.ts";

const play = (...actions: readonly ChapterTestAction[]) => playChapter(logChapter, actions);

function words(frame: SimulationFrame<LogChapterState>, topic = "words"): (string | null)[] {
  return frame.replicas.find((replica) => replica.topic === topic)?.records.map(({ value }) => value) ?? [];
}

test("log chapter: a record is sent to the broker and appended at the next offset", async () => {
  const { frames, last } = await play(["append", "time"]);
  assert.deepEqual(words(last), ["once", "upon", "a", "time"]);
  assert.match(last.explanation?.text ?? "", /“time” is entry 3/);
  assert.deepEqual(last.done, ["append"]);
  const travelling = frames.flatMap(({ messages }) => messages).find(({ api }) => api === "Produce");
  assert.deepEqual([travelling?.from, travelling?.to, travelling?.values], ["you", "node-1", ["time"]]);
});

test("log chapter: the consumer applies the commands in the log", async () => {
  const { last } = await play(["append", "+2"], ["append", "×3"], ["append", "+2"], ["append", "-1"]);
  assert.equal(last.state.value, 7);
  assert.deepEqual(last.done, ["append", "value"]);
});

test("log chapter: no request can change a record", async () => {
  const { last } = await play(["change", "3"]);
  assert.match(last.explanation?.text ?? "", /^It supports \d\d kinds of requests, and none of them changes an entry/);
  assert.deepEqual(last.outcomes, { change: "impossible" });
});

test("log chapter: after a bit flip, recovery truncates the log at the corrupt record", async () => {
  const { frames, last } = await play(["append", "time"], ["flip", "2"], ["restart"]);
  assert(frames.some(({ replicas }) => replicas[0]?.records[2]?.isDamaged));
  assert.deepEqual(words(last), ["once", "upon"]);
  assert.match(last.explanation?.text ?? "", /Entry 2 did not match its checksum. So the broker has deleted it/);
  assert(last.done.includes("flip"));
});

test("log chapter: new records can be appended after recovery has truncated the log", async () => {
  const { last } = await play(["append", "time"], ["flip", "2"], ["restart"], ["append", "again"]);
  assert.deepEqual(words(last), ["once", "upon", "again"]);
});

test("log chapter: the same commands in another order give a different final state", async () => {
  const { last } = await play(["append", "+2"], ["append", "×3"], ["swap"]);
  assert.equal(last.state.value, 6);
  assert.equal(last.state.copied?.value, 2);
  assert.deepEqual(words(last, "copy-1"), ["once", "upon", "a", "×3", "+2"]);
});

test("log chapter: the exercise that reorders commands still works after the log was truncated", async () => {
  const { last } = await play(
    ["append", "time"],
    ["append", "+2"],
    ["append", "×3"],
    ["flip", "3"],
    ["restart"],
    ["swap"],
  );
  assert.deepEqual(words(last, "copy-1"), ["once", "upon", "a", "×3", "+2"]);
  assert(last.done.includes("swap"));
});

test("log chapter: actions in quick succession run one after the other", async () => {
  const { run } = await play();
  await run.act("append", "time");
  await run.act("restart", "");
  const last = (await run.advance(run.nowMs + 60_000, { framesMax: Number.POSITIVE_INFINITY })).at(-1);
  assert(last !== undefined && !run.isActing);
  assert.deepEqual(words(last), ["once", "upon", "a", "time"]);
  assert.match(last.explanation?.text ?? "", /All entries match their checksums/);
});
