/** For the tests of chapters: runs the user's actions one after the other. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { TutorialChapter } from "./chapter.ts";
import type { EventExplanation, SimulationFrame } from "./frame.ts";
import { ChapterSimulation } from "./run.ts";

/** The simulated time for the effects of one action. */
const actionMsMax = 120_000;

/** Four lines on a phone, with and without the button that ends a pause. */
const charactersMax = 140;
const pauseCharactersMax = 90;
const root = join(import.meta.dirname, "../../../..");

export interface ChapterTestRun<State> {
  readonly run: ChapterSimulation<State>;
  readonly frames: readonly SimulationFrame<State>[];
  readonly last: SimulationFrame<State>;
}

export type ChapterTestAction = readonly [name: string, argument?: string];

/** Fails if an action does not finish, or if a function that the chapter names is not in the given file. */
export async function playChapter<State>(
  chapter: TutorialChapter<State>,
  actions: readonly ChapterTestAction[],
  { seed = 1 }: { readonly seed?: number } = {},
): Promise<ChapterTestRun<State>> {
  const run = await ChapterSimulation.begin(chapter, seed);
  const frames = await run.advance(run.nowMs);
  for (const [name, argument = ""] of actions) {
    frames.push(...(await run.act(name, argument)));
    frames.push(...(await run.advance(run.nowMs + actionMsMax, { framesMax: Number.POSITIVE_INFINITY })));
    assert(!run.isActing, `${name} comes to an end`);
  }
  const last = frames.at(-1);
  assert(last !== undefined);
  for (const { explanation } of frames) if (explanation !== undefined) checkExplanation(explanation);
  return { run, frames, last };
}

function checkExplanation({ text, isPause = false, code }: EventExplanation): void {
  assert(text.length <= (isPause ? pauseCharactersMax : charactersMax), `too long for a phone: ${text}`);
  if (code !== undefined) checkCode(code);
}

function checkCode({ file, name }: { readonly file: string; readonly name: string }): void {
  const text = readFileSync(join(root, file), "utf8");
  assert(new RegExp(`\\b${name}\\b`).test(text), `${file} has no ${name}`);
}
