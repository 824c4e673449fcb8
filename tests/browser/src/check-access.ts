/**
 * Accessibility checks for every page of the console: axe-core finds no problem, and everything can be reached by
 * keyboard.
 */
import assert from "node:assert/strict";
import axe from "axe-core";
import type { Page } from "playwright-core";

/** More than the number of focusable elements on any tested page. */
const stepsMax = 80;

/** A colour in the middle of an animation says nothing about the page's contrast. */
const stopAnimations = `{
  const sheet = new CSSStyleSheet();
  sheet.replaceSync("*, *::before, *::after { animation: none !important; transition: none !important; }");
  document.adoptedStyleSheets.push(sheet);
}`;

export async function checkAccessibility(page: Page): Promise<void> {
  await page.evaluate(axe.source);
  await page.evaluate(stopAnimations);
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    for (const width of [1280, 390]) {
      await page.setViewportSize({ width, height: 800 });
      const { violations } = await page.evaluate(() => (globalThis as unknown as { axe: typeof axe }).axe.run());
      const found = violations.map(({ id, nodes }) => [id, nodes[0]?.html, nodes[0]?.failureSummary]);
      assert.deepEqual(found, [], `${page.url()}, ${colorScheme}, ${width} pixels`);
    }
  }
  await page.setViewportSize({ width: 1280, height: 800 });
}

/**
 * Presses Tab until the element with this name has the focus. Returns the number of key presses. `Shift+Tab` goes back.
 */
export async function tabTo(page: Page, name: string, key: "Tab" | "Shift+Tab" = "Tab"): Promise<number> {
  const requested = page
    .locator(":focus")
    .and(page.getByRole("link", { name }).or(page.getByRole("button", { name })).or(page.getByLabel(name)));
  for (let step = 1; step <= stepsMax; step++) {
    await page.keyboard.press(key);
    if ((await requested.count()) > 0) return step;
  }
  return assert.fail(`the Tab key does not reach "${name}"`);
}
