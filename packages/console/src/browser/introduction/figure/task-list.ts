/**
 * The tasks of a chapter, one open at a time. The engine marks them as done. The next one opens when the user says so,
 * so that no button moves away while the user aims for it.
 */
import type { SimulationFrame } from "../../../engine/index.ts";
import { drawBeetle } from "../drawing/beetle.ts";
import { createButton, createElement } from "../element.ts";
import { QuizForm } from "./guess-form.ts";
import type { TutorialExercise } from "./kind.ts";

interface Item {
  readonly details: HTMLDetailsElement;
  readonly summary: HTMLElement;
  readonly state: HTMLElement;
  readonly controls: HTMLElement;
  readonly guess: QuizForm | undefined;
  readonly next: HTMLElement;
}

export class ExerciseList {
  readonly element: HTMLElement;
  readonly #items: ReadonlyMap<string, Item>;
  readonly #finished: HTMLElement;
  #done: SimulationFrame["done"] | undefined;

  /** Calls `conclude` when the user wants to read the conclusion. */
  constructor(tasks: readonly TutorialExercise[], conclude: () => void) {
    this.#items = new Map(tasks.map((task) => [task.name, itemOf(task, () => this.#openNext())]));
    const items = [...this.#items.values()].map(({ details }) => createElement("li", {}, details));
    const conclusion = createButton("In Kafka’s words", conclude, "button main");
    this.#finished = createElement("li", { className: "finished" }, drawBeetle(), "You have done it all.", conclusion);
    this.element = createElement("ol", { className: "tasks" }, ...items, this.#finished);
  }

  show({ done, outcomes }: SimulationFrame): void {
    const isFirst = this.#done === undefined;
    if (!isFirst && String(done) === String(this.#done)) return;
    this.#done = done;
    const isAllDone = this.#next === undefined;
    for (const [name, { details, state, controls, guess, next }] of this.#items) {
      const isDone = done.includes(name);
      details.classList.toggle("done", isDone);
      state.hidden = !isDone;
      next.hidden = !isDone || isAllDone;
      guess?.show(outcomes[name]);
      if (isDone) controls.hidden = false;
    }
    this.#finished.hidden = !isAllDone;
    if (isFirst && this.#next !== undefined) this.#next.details.open = true;
  }

  /** The first task that is not done. */
  get #next(): Item | undefined {
    return [...this.#items].find(([name]) => this.#done?.includes(name) !== true)?.[1];
  }

  #openNext(): void {
    const next = this.#next;
    if (next === undefined) return;
    next.details.open = true;
    next.summary.focus({ preventScroll: true });
    next.details.scrollIntoView({ block: "nearest" });
  }
}

function itemOf({ title, text, isBreak = false, guess, controls }: TutorialExercise, openNext: () => void): Item {
  const state = createElement("span", { className: "state", role: "img", ariaLabel: "Done", hidden: true }, "✓");
  const kind = isBreak ? [createElement("span", { className: "kind" }, "Break it")] : [];
  const summary = createElement(
    "summary",
    {},
    ...kind,
    createElement("span", { className: "task-title" }, title),
    state,
  );
  const acting = createElement("div", { className: "task-controls", hidden: guess !== undefined }, ...controls);
  const form = guess && new QuizForm(guess, () => (acting.hidden = false));
  const next = createButton("Next", openNext, "button main next-task");
  next.hidden = true;
  const body = createElement(
    "div",
    { className: "task-body" },
    ...(text === undefined ? [] : [createElement("p", {}, text)]),
    ...(form ? [form.element] : []),
    acting,
    next,
  );
  const details = createElement("details", { name: "task" }, summary, body);
  return { details, summary, state, controls: acting, guess: form, next };
}
