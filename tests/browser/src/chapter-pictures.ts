/**
 * Takes pictures of the introduction while a reader does the tasks, so that developers can look at them: each chapter,
 * on three screens, the end of each task also in the dark theme.
 *   node tools/run.mjs --bin node --test tests/browser/src/chapter-pictures.ts
 *
 * `PICTURES` is the directory. `CHAPTERS` and `WIDTHS` choose some, separated by commas.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { chapterWalkthroughs } from "./chapter-walkthroughs.ts";
import { advanceTime, shownFrame, waitUntilIdle } from "./drive-figure.ts";
import { inputMethods, openIntroduction } from "./introduction-under-test.ts";

const heights: Readonly<Record<string, number>> = { 1440: 780, 1024: 768, 390: 844 };
const { PICTURES: directory = "pictures", CHAPTERS: chapters, WIDTHS: widths } = process.env;
/** Half of the way of a message. */
const travelMs = 600;

mkdirSync(directory, { recursive: true });
const introduction = await openIntroduction();
for (const chapter of chapters?.split(",") ?? Object.keys(chapterWalkthroughs)) {
  for (const width of widths?.split(",") ?? Object.keys(heights)) {
    test(`screenshots of the chapter ${chapter} are taken at ${width} pixels`, async () => {
      const viewport = { width: Number(width), height: heights[width] ?? 800 };
      const page = await introduction.openPage(`#${chapter}`, { viewport });
      await takeAll(page, join(directory, `${chapter}-${width}`));
      await page.close();
    });
  }
}

async function takeAll(page: Page, name: string): Promise<void> {
  let count = 0;
  const take = async (colorSchemes: readonly ("light" | "dark")[]): Promise<void> => {
    const number = String(count++).padStart(2, "0");
    for (const colorScheme of colorSchemes) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: `${name}-${colorScheme}-${number}.png`, animations: "disabled" });
    }
  };
  await take(["light", "dark"]);
  const chapter = /#(\w+)/.exec(page.url())?.[1] ?? "";
  for (const button of chapterWalkthroughs[chapter]?.buttons ?? []) {
    const { actions } = await shownFrame(page);
    await inputMethods.pointer(page, button);
    if ((await shownFrame(page)).actions === actions) continue;
    await advanceTime(page, travelMs);
    await take(["light"]);
    await waitUntilIdle(page);
    const isDone = await page.getByRole("button", { name: "Next", exact: true }).isVisible();
    await take(isDone ? ["light", "dark"] : ["light"]);
  }
  await inputMethods.pointer(page, "In Kafka’s words");
  await take(["light", "dark"]);
}
