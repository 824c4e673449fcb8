/**
 * Reports an input of `useLiveQuery` that changes with each render, such as `Date.now()`, in development. Typing and
 * dragging also change an input faster than it loads. So the check renders the component again within the same task,
 * where no event can arrive, and reports only an input that still changes.
 */
import { createElement } from "react";

/** So many inputs in a row have not loaded when the check begins. */
const changesBeforeCheck = 3;
/** Effects that measure the page can also change an input a few times within a task. */
const checkRenders = 5;
/** A test's mocked clock never advances. */
const clockReadsMax = 1_000_000;

export class InputCheck {
  readonly #render: () => void;
  /** Only React's development build freezes its elements. A page without a bundler has no `process.env`. */
  #isActive: boolean = Object.isFrozen(createElement("i"));
  #key: string | undefined;
  #changes = 0;

  constructor(render: () => void) {
    this.#render = render;
  }

  /** React drops a render that is as `loading` as the last one, and so would hide that its input has changed. */
  takeUpdate(): void {
    if (this.#isActive && this.#key !== undefined) this.#render();
  }

  /** Called in a layout effect of each render, with the query's key while it is loading. */
  commit(key: string | undefined): void {
    const before = this.#key;
    this.#key = key;
    if (!this.#isActive) return;
    if (key === undefined || before === undefined) this.#changes = 0;
    else if (key === before) {
      if (this.#changes >= changesBeforeCheck) this.#changes = 0;
    } else if (++this.#changes >= changesBeforeCheck + checkRenders) this.#report(JSON.parse(before), JSON.parse(key));
    else if (this.#changes >= changesBeforeCheck) {
      const startMs = Date.now();
      for (let reads = 0; reads < clockReadsMax && Date.now() === startMs;) reads++;
      this.#render();
    }
  }

  #report(before: unknown, after: { readonly name?: string; readonly sql?: readonly string[] }): void {
    this.#isActive = false;
    console.error(
      `The live query "${after.name ?? after.sql?.join("?")}" never loads, because each render changes its ${differenceOf(before, after, [])}. Keep that value in useState or useMemo, or use now() in the SQL.`,
    );
  }
}

/** Returns the path of the first value that differs, and both values. */
function differenceOf(before: unknown, after: unknown, path: readonly string[]): string {
  if (before instanceof Object && after instanceof Object)
    for (const [name, value] of Object.entries(after)) {
      const old: unknown = Reflect.get(before, name);
      if (JSON.stringify(old) !== JSON.stringify(value)) return differenceOf(old, value, [...path, name]);
    }
  return `${path.join(".")}, as from ${JSON.stringify(before)} to ${JSON.stringify(after)}`;
}
