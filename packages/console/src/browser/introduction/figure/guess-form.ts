/** A question that the user answers before it happens. Afterwards it says whether the answer was right. */
import { button, element, setText } from "../element.ts";
import type { Guess } from "./kind.ts";

const unknown = "I do not know";

export class GuessForm {
  readonly element: HTMLElement;
  readonly #answers: Guess["answers"];
  readonly #choices: readonly HTMLButtonElement[];
  readonly #verdict = element("p", { className: "verdict", hidden: true });
  #chosen: string | undefined;

  /** Calls `chosen` when the user has answered. */
  constructor({ question, answers }: Guess, chosen: () => void) {
    this.#answers = answers;
    this.#choices = [...Object.values(answers), unknown].map((response) => {
      const choice = button(response, () => {
        this.#choose(response);
        chosen();
      });
      choice.ariaPressed = "false";
      return choice;
    });
    const choices = element("div", { className: "choices", role: "group", ariaLabel: question }, ...this.#choices);
    this.element = element("div", { className: "guess" }, element("p", {}, question), choices, this.#verdict);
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
