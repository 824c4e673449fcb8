/** A question that the user answers before it happens. Afterwards it reports whether the answer was right. */
import { createButton, createElement, setText } from "../element.ts";
import type { QuizQuestion } from "./kind.ts";

const unknown = "I do not know";

export class QuizForm {
  readonly element: HTMLElement;
  readonly #answers: QuizQuestion["answers"];
  readonly #choices: readonly HTMLButtonElement[];
  readonly #verdict = createElement("p", { className: "verdict", hidden: true });
  #chosen: string | undefined;

  /** Calls `chosen` when the user has answered. */
  constructor({ question, answers }: QuizQuestion, chosen: () => void) {
    this.#answers = answers;
    this.#choices = [...Object.values(answers), unknown].map((response) => {
      const choice = createButton(response, () => {
        this.#choose(response);
        chosen();
      });
      choice.ariaPressed = "false";
      return choice;
    });
    const choices = createElement(
      "div",
      { className: "choices", role: "group", ariaLabel: question },
      ...this.#choices,
    );
    this.element = createElement(
      "div",
      { className: "guess" },
      createElement("p", {}, question),
      choices,
      this.#verdict,
    );
  }

  #choose(response: string): void {
    this.#chosen = response;
    for (const choice of this.#choices) choice.ariaPressed = String(choice.textContent === response);
  }

  /** `outcome` is undefined while it has not happened. */
  show(outcome: string | undefined): void {
    const response = outcome === undefined ? undefined : this.#answers[outcome];
    this.#verdict.hidden = response === undefined;
    for (const choice of this.#choices) choice.disabled = response !== undefined;
    if (response === undefined) return;
    this.#verdict.classList.toggle("right", this.#chosen === response);
    setText(this.#verdict, verdictOn(response, this.#chosen));
  }
}

function verdictOn(response: string, chosen: string | undefined): string {
  return chosen === response ? "You guessed right." : `The answer: ${response}`;
}
