/**
 * Drives the clock of a figure in the introduction, without waiting for it, and notes what a reader sees meanwhile.
 *   const frame = await quiet(page);
 */
import type { SimulationFrame } from "@samsa/console/engine";
import type { Page } from "playwright-core";
import { type ButtonPresser, inputMethods } from "./introduction-under-test.ts";

interface ShownFigure {
  readonly frame: SimulationFrame;
  readonly isQuiet: boolean;
  readonly isPaused: boolean;
  readonly traceHash: string;
  pass(ms: number): Promise<void>;
}

/** A caption that disappeared without an action of the reader. */
export interface TransientCaption {
  readonly text: string;
  /** How long it was visible, in the figure's time. */
  readonly shownMs: number;
}

const openFigure = "section:not([hidden]) samsa-figure";

/** The engine's state when nothing moves any more. Ends each pause with `press`. */
export async function waitUntilIdle<State = unknown>(
  page: Page,
  press: ButtonPresser = inputMethods.pointer,
): Promise<SimulationFrame<State>> {
  await collectTransientCaptions(page, press);
  return shownFrame(page);
}

/** Like `waitUntilIdle`, but returns the captions that disappeared by themselves. */
export async function collectTransientCaptions(
  page: Page,
  press: ButtonPresser = inputMethods.pointer,
): Promise<TransientCaption[]> {
  const captions: TransientCaption[] = [];
  for (;;) {
    const { isPaused, passing } = await passUntilPause(page);
    captions.push(...passing);
    if (!isPaused) return captions;
    await press(page, "Go on");
  }
}

function passUntilPause(page: Page): Promise<{ readonly isPaused: boolean; readonly passing: TransientCaption[] }> {
  return page.locator(openFigure).evaluate(async (element: unknown) => {
    const figure = element as ShownFigure;
    const stepMs = 100;
    const captions: { text: string; shownMs: number }[] = [];
    while (!figure.isQuiet && !figure.isPaused) {
      const { text = "", isPause = false } = figure.frame.explanation ?? {};
      const last = captions.at(-1);
      if (last?.text === text) last.shownMs += stepMs;
      // Captions of a pause stay until the reader continues.
      else if (!isPause) captions.push({ text, shownMs: stepMs });
      await figure.pass(stepMs);
    }
    const { text } = figure.frame.explanation ?? {};
    return { isPaused: figure.isPaused, passing: captions.filter((caption) => caption.text !== text) };
  });
}

/** Returns the current frame, after the last press has taken effect. */
export async function shownFrame<State = unknown>(page: Page): Promise<SimulationFrame<State>> {
  return page.locator(openFigure).evaluate(async (element: unknown) => {
    const figure = element as ShownFigure;
    await figure.pass(0);
    return figure.frame as never;
  });
}

/** Lets this much of the reader's time pass, at most up to a pause. */
export async function advanceTime(page: Page, ms: number): Promise<void> {
  await page.locator(openFigure).evaluate(async (element: unknown, passedMs) => {
    for (let at = 0; at < passedMs; at += 100) await (element as ShownFigure).pass(100);
  }, ms);
}

/** Equal in all engines for the same seed and actions. */
export function traceHash(page: Page): Promise<string> {
  return page.locator(openFigure).evaluate((figure: unknown) => (figure as ShownFigure).traceHash);
}
