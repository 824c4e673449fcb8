/** What the introduction has to stand on a phone: fingers hit every control, texts are legible, and nothing is cut. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";

const targetPixelsMin = 44;
/** Labels in a picture, code, and everything else. */
const textPixelsMin = { label: 13, code: 14, text: 16 } as const;

/** As browsers have it. */
interface ShownElement {
  readonly textContent: string;
  readonly childNodes: Iterable<{ readonly nodeType: number; readonly textContent: string }>;
  closest(selector: string): ShownElement | null;
  checkVisibility(): boolean;
  getBoundingClientRect(): { readonly left: number; readonly right: number; readonly height: number };
}
declare const getComputedStyle: (element: ShownElement) => { readonly fontSize: string };
declare const innerWidth: number;

export async function checkPhoneLayout(page: Page): Promise<void> {
  const controls = page.locator("header a, header button, section :is(a, button, input, select, summary)");
  const small = await controls.evaluateAll((elements: unknown[], pixels) => {
    const shown = (elements as ShownElement[]).filter((element) => element.checkVisibility());
    return shown
      .filter((element) => element.closest(".log, p, .written") === null)
      .filter((element) => element.getBoundingClientRect().height < pixels)
      .map(({ textContent }) => textContent);
  }, targetPixelsMin);
  assert.deepEqual(small, [], "controls that a finger misses");
  const faults = await page.locator("header *, section:not([hidden]) *").evaluateAll((elements: unknown[], pixels) => {
    const found: string[] = [];
    for (const element of elements as ShownElement[]) {
      const text = [...element.childNodes].filter(({ nodeType }) => nodeType === 3).map((node) => node.textContent);
      if (text.join("").trim() === "" || !element.checkVisibility() || element.closest(".hidden-text") !== null)
        continue;
      const kind = element.closest(".scene") !== null ? "label" : element.closest("code, .downloads") ? "code" : "text";
      const size = Number.parseFloat(getComputedStyle(element).fontSize);
      if (size < pixels[kind]) found.push(`${size} pixels: ${text.join("")}`);
      const { left, right } = element.getBoundingClientRect();
      if (left < 0 || right > innerWidth) found.push(`cut: ${text.join("")}`);
    }
    return found;
  }, textPixelsMin);
  assert.deepEqual(faults, [], "texts that cannot be read");
}
