/**
 * Curious readers do the tasks in another order, or some of them twice. Whatever they have done, each task can still be
 * done, with the outcome that its chapter explains.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { type ChapterTestAction, playChapter } from "../played-chapter.ts";
import { tutorialChapters } from "./index.ts";

/** What the buttons do, task by task. */
const courses: Readonly<Record<string, readonly (readonly ChapterTestAction[])[]>> = {
  log: [
    [["append", "time"]],
    [
      ["append", "×0"],
      ["append", "+2"],
      ["append", "×3"],
      ["append", "+2"],
      ["append", "−1"],
    ],
    [["change", "3"]],
    [["swap"]],
    [["flip", "3"], ["restart"]],
  ],
  disk: [[["order"]], [["random"]], [["half"]], [["logged"]]],
  replay: [[["look", "4"]], [["replay"]], [["append", "+luck"], ["replay"]], [["append", "+clock"]]],
  copy: [
    [["copy"]],
    [
      ["append", "+3"],
      ["append", "×2"],
    ],
    [["replay", "0"]],
    [["replay", "1"]],
    [["replay", "-1"]],
  ],
  clocks: [[["talk"]], [["setAhead"]], [["find"]]],
  producers: [[["send"]], [["sendMany"]], [["lose", "plain"]], [["lose", "numbered"]]],
  consumers: [[["work"]], [["book"]], [["crashAfterCommit"]], [["crashBeforeCommit"]], [["crashBeforeWork"]]],
  segments: [[["write"]], [["write"], ["write"]], [["compact"]], [["leave"]], [["save"]]],
  partitions: [[["switch", "hall"]], [["read", "two"]], [["grow"], ["switch", "hall"], ["read"]]],
  groups: [[["order"]], [["again"]], [["kill"], ["revive"]], [["freeze"]]],
  replicas: [
    [["write", "Grete"]],
    [
      ["stop", "two"],
      ["stop", "two"],
      ["write", "still"],
    ],
    [["stop"], ["write", "hello?"], ["start"]],
    [["mute"]],
    [["lose"], ["elect"]],
  ],
  tables: [[["move", "Ada garden"]], [["leave", "Ben"]], [["lose"], ["start"]]],
};

for (const name of Object.keys(tutorialChapters)) {
  test(`the tasks of the introduction's chapter “${name}” can be done in any order`, async () => {
    const chapter = tutorialChapters[name] ?? assert.fail();
    const tasks = courses[name] ?? assert.fail(`nobody has written down what the tasks of ${name} do`);
    const course = tasks.flat();
    const { last } = await playChapter(chapter, course);
    for (const before of [tasks.toReversed().flat(), shuffled(course)]) {
      const again = await playChapter(chapter, [...before, ...course]);
      assert.deepEqual(again.last.outcomes, last.outcomes, `after ${before.join(" ")}`);
      assert.deepEqual(again.last.done.toSorted(), last.done.toSorted(), `after ${before.join(" ")}`);
    }
  });
}

function shuffled(course: readonly ChapterTestAction[]): ChapterTestAction[] {
  const { random } = createSimulation({ seed: 1 }).world("reader");
  const left = [...course];
  return course.flatMap(() => left.splice(random.integer(left.length), 1));
}
