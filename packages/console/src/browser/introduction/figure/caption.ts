/** What is happening, in words. In the middle of an action, the user decides when to go on. */
import type { SimulationFrame } from "../../../engine/index.ts";
import { createButton, createElement, setText } from "../element.ts";
import type { SimulationPlayer } from "./player.ts";

export class FigureCaption {
  readonly element: HTMLElement;
  readonly #text = createElement("p", { className: "explanation", role: "status" });
  readonly #goOn: HTMLButtonElement;
  /** What had the focus before the button got it. */
  #before: Element | null = null;

  constructor(player: SimulationPlayer) {
    this.#goOn = createButton("Go on", () => player.goOn(), "button main go-on-button");
    this.#goOn.hidden = true;
    this.element = createElement("div", { className: "caption-bar" }, this.#text, this.#goOn);
  }

  show({ explanation }: SimulationFrame, isPaused: boolean): void {
    setText(this.#text, explanation?.text ?? "");
    if (this.#goOn.hidden !== isPaused) return;
    if (isPaused) this.#takeFocus();
    else this.#giveFocusBack();
  }

  /** The Enter key that began the action also goes on. Text fields keep the focus. */
  #takeFocus(): void {
    this.#goOn.hidden = false;
    this.#before = document.activeElement;
    if (this.#before instanceof HTMLButtonElement) this.#goOn.focus({ preventScroll: true });
  }

  #giveFocusBack(): void {
    const hadFocus = document.activeElement === this.#goOn;
    this.#goOn.hidden = true;
    if (hadFocus && this.#before instanceof HTMLElement) this.#before.focus({ preventScroll: true });
  }
}
