/**
 * Plays every chapter of the introduction in a browser, from the first task to the last, by mouse and by keyboard. The
 * result must be that of the engine, with the same trace as in Node.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeUserActions, type SimulationResponse, SimulationSession, tutorialChapters } from "@samsa/console/engine";
import type { Page } from "playwright-core";
import { chapterWalkthroughs } from "./chapter-walkthroughs.ts";
import { checkAccessibility } from "./check-access.ts";
import { checkPhoneLayout } from "./check-phone.ts";
import { collectTransientCaptions, shownFrame, traceHash, waitUntilIdle } from "./drive-figure.ts";
import { type ButtonPresser, inputMethods, openIntroduction } from "./introduction-under-test.ts";

/** The time that a fast reader needs for a letter. */
const letterMs = 20;
const laptop = { width: 1440, height: 780 } as const;
/** What the bars of a browser leave. */
const phone = { width: 390, height: 664 } as const;

const introduction = await openIntroduction();

for (const chapter of Object.keys(tutorialChapters)) {
  for (const way of ["pointer", "keyboard"] as const) {
    test(`the chapter ${chapter} can be completed by ${way}`, async () => {
      const { buttons, consequence } =
        chapterWalkthroughs[chapter] ?? assert.fail(`nobody has written down what a reader does in ${chapter}`);
      const page = await introduction.openPage(`#${chapter}`, { viewport: laptop });
      const words = page.locator("section:not([hidden]) details.words");
      assert.equal(await words.getAttribute("open"), null, "the conclusion comes last");
      const press = inputMethods[way];
      for (const button of buttons) await pressAndWatch(page, press, button);
      const last = await waitUntilIdle(page);
      assert(await page.getByText("You have done it all.").isVisible(), `done: ${last.done}`);
      if (consequence instanceof RegExp) assert.match(last.explanation?.text ?? "", consequence);
      else assert.partialDeepStrictEqual(last.state, consequence);
      assert.deepEqual(await playInNode(page.url()), { last, traceHash: await traceHash(page) });
      if (way === "pointer") {
        await checkSight(page);
        await checkPhoneLayout(page);
      }
      await press(page, "In Kafka’s words");
      assert((await words.locator("dt").count()) > 0 && (await words.locator("pre code").count()) > 0);
      if (way === "pointer") await checkAccessibility(page);
      await page.close();
    });
  }
}

/** Checks that each action is explained at once, and for long enough. */
async function pressAndWatch(page: Page, press: ButtonPresser, button: string): Promise<void> {
  const before = await shownFrame(page);
  await press(page, button);
  const after = await shownFrame(page);
  if (after.actions > before.actions)
    assert(after.explanationCount > before.explanationCount, `the caption says at once what “${button}” does`);
  for (const { text, shownMs } of await collectTransientCaptions(page, press))
    assert(shownMs >= text.length * letterMs, `“${text}” goes away after ${shownMs} ms`);
}

/** Checks that caption and figure are visible while the reader works on the last task. */
async function checkSight(page: Page): Promise<void> {
  for (const viewport of [laptop, phone]) {
    await page.setViewportSize(viewport);
    const figure = page.locator("section:not([hidden]) samsa-figure");
    await figure.locator(".tasks .button:visible").last().scrollIntoViewIfNeeded();
    for (const part of [".caption-bar", ...(viewport === phone ? [".scene"] : [])]) {
      const box = (await figure.locator(part).boundingBox()) ?? assert.fail(`there is no ${part}`);
      assert(box.y >= 0 && box.y + box.height <= viewport.height, `${part} is in sight, ${viewport.width} pixels wide`);
    }
  }
}

/** Repeats the run that the URL contains, until nothing moves any more. */
async function playInNode(address: string) {
  const [, chapter = "", seed, did = ""] = /#(\w+)\?seed=(\d+)&did=(.+)$/.exec(address) ?? [];
  const session = new SimulationSession();
  const actions = decodeUserActions(did);
  let response: SimulationResponse = await session.respond({
    call: "begin",
    chapter,
    seed: Number(seed),
    actions,
    untilMs: 0,
  });
  let last = response.frames.at(-1);
  while (!response.isQuiet && !response.isOver) {
    response = await session.respond({ call: "advance", untilMs: Number.POSITIVE_INFINITY, framesMax: 500 });
    last = response.frames.at(-1) ?? last;
  }
  return { last, traceHash: response.traceHash };
}
