/**
 * Counts the steps of a daily task: a click, a key, or a text that is typed is one step.
 *   const steps = new Steps(page);
 *   await steps.press("/");
 *   await steps.type("ORD-012345");
 *   steps.assertAtMost(2);
 */
import assert from "node:assert/strict";
import type { Locator, Page } from "playwright-core";
import { tabTo } from "./check-access.ts";

export class ConsoleDriver {
  taken = 0;
  readonly #page: Page;

  constructor(page: Page) {
    this.#page = page;
  }

  async click(target: Locator): Promise<void> {
    await target.click();
    this.taken++;
  }

  /** Chooses an option of a select by its text. */
  async choose(target: Locator, option: string): Promise<void> {
    await target.selectOption(option);
    this.taken++;
  }

  async press(key: string): Promise<void> {
    await this.#page.keyboard.press(key);
    this.taken++;
  }

  /** Types the text into what has the focus. */
  async type(text: string): Promise<void> {
    await this.#page.keyboard.type(text);
    this.taken++;
  }

  /** Each press of the Tab key is a step. `Shift+Tab` goes back. */
  async tabTo(name: string, key?: "Tab" | "Shift+Tab"): Promise<void> {
    this.taken += await tabTo(this.#page, name, key);
  }

  assertAtMost(count: number): void {
    assert.ok(this.taken <= count, `${this.taken} steps, and not ${count} at most`);
  }
}
