/** The play and step buttons, the speed, and a timeline that can be dragged back. */
import { createButton, createElement, setText } from "../element.ts";
import type { SimulationPlayer } from "./player.ts";

const speeds = [0.25, 0.5, 1, 2, 4];

export class PlaybackControls {
  readonly element: HTMLElement;
  readonly #player: SimulationPlayer;
  readonly #play: HTMLButtonElement;
  readonly #axis = createElement("input", { type: "range", className: "axis", min: "0", step: "1", ariaLabel: "Time" });
  readonly #moment = createElement("span", { className: "moment quiet" });

  constructor(player: SimulationPlayer, startOver: () => void) {
    this.#player = player;
    this.#play = createButton("Pause", () => this.#toggle(), "button play");
    const step = createButton("One step", () => {
      player.isPlaying = false;
      void player.step();
    });
    const speed = createElement(
      "select",
      { className: "field", ariaLabel: "Speed" },
      ...speeds.map((each) => createElement("option", { value: String(each), selected: each === 1 }, `${each} ×`)),
    );
    speed.addEventListener("change", () => {
      player.speed = Number(speed.value);
    });
    this.#axis.addEventListener("input", () => {
      player.isPlaying = false;
      player.show(Number(this.#axis.value));
    });
    this.element = createElement(
      "div",
      { className: "player", role: "group", ariaLabel: "Time" },
      this.#play,
      step,
      this.#axis,
      this.#moment,
      speed,
      createButton("Start over", startOver),
    );
  }

  #toggle(): void {
    if (this.#player.course.isPaused) this.#player.goOn();
    else this.#player.isPlaying = !this.#player.isPlaying;
    this.show();
  }

  show(): void {
    const { course, isPlaying } = this.#player;
    setText(this.#play, isPlaying && !course.isPaused ? "Pause" : "Play");
    const last = Math.max(0, course.frames.length - 1);
    this.#axis.max = String(last);
    this.#axis.value = String(course.index);
    const back = last - course.index;
    const moment = back === 0 ? "now" : `${back} ${back === 1 ? "step" : "steps"} back`;
    if (this.#moment.textContent === moment) return;
    this.#moment.textContent = moment;
    this.#axis.setAttribute("aria-valuetext", `${moment}. ${course.frame?.explanation?.text ?? ""}`);
  }
}
