/**
 * `<samsa-figure chapter="log">`: a chapter's simulated cluster, with all its controls. It is paused while it is not
 * visible.
 */
import type { SimulationFrame } from "../../../engine/index.ts";
import { decodeUserActions, encodeUserActions } from "../../../engine/reader-action.ts";
import { readSimulationUrl, updateSimulationUrl } from "../address.ts";
import { chapterFigures } from "../chapters/index.ts";
import { drawBeetle } from "../drawing/beetle.ts";
import { createButton, createElement } from "../element.ts";
import { areAnimationsOff } from "../motion.ts";
import { FigureCaption } from "./caption.ts";
import type { TutorialFigureControls } from "./kind.ts";
import { SimulationPlayer } from "./player.ts";
import { PlaybackControls } from "./player-bar.ts";
import { SourceCodeReferenceView } from "./source-reference.ts";
import { ExerciseList } from "./task-list.ts";

/** On narrow screens the scene and its caption are sticky, unless they take more than this share of the height. */
const stayingHeightMax = 0.8;
const defaultPace = 45;
const defaultIdlePace = 200;

type Show = (frame: SimulationFrame<never>, nowMs: number) => void;

export class TutorialFigureElement extends HTMLElement implements TutorialFigureControls<never> {
  readonly #shows: Show[] = [];
  readonly #sight = new IntersectionObserver((entries) => this.#seen(entries.at(-1)?.isIntersecting === true));
  readonly #size = new ResizeObserver(([entry]) => {
    const height = entry?.borderBoxSize[0]?.blockSize ?? 0;
    this.classList.toggle("stays", height < innerHeight * stayingHeightMax);
    this.style.setProperty("--view-height", `${height}px`);
  });
  #player: SimulationPlayer | undefined;

  get chapter(): string {
    return this.getAttribute("chapter") ?? "";
  }

  /** For tests: the shown frame. */
  get frame(): SimulationFrame | undefined {
    return this.#player?.course.frame;
  }

  /** For tests: equal in every engine for the same seed and actions. */
  get traceHash(): string | undefined {
    return this.#player?.course.traceHash;
  }

  /** Whether the last frame is shown, and nothing happens until the user does something. */
  get isQuiet(): boolean {
    return this.#player?.isWaiting ?? false;
  }

  /** Whether an explanation has to be read before time goes on. */
  get isPaused(): boolean {
    return this.#player?.course.isPaused ?? false;
  }

  /** For tests, which do not wait for a clock: as if this much of the user's time had passed. */
  async pass(ms: number): Promise<void> {
    await this.#player?.pass(ms);
  }

  /** Starts the run that the URL describes. */
  open(): void {
    if (this.#player !== undefined) return;
    const kind = chapterFigures[this.chapter];
    if (kind === undefined) return;
    const player = new SimulationPlayer({
      chapter: this.chapter,
      pace: kind.pace ?? defaultPace,
      idlePace: kind.idlePace ?? defaultIdlePace,
      isMotionOff: areAnimationsOff,
      changed: () => this.#show(),
      failed: (error) => this.#fail(error),
    });
    this.#player = player;
    const bar = new PlaybackControls(player, () => void player.begin(player.seed, []).then(() => this.#remember()));
    const tasks = new ExerciseList(kind.tasks(this), () => this.#conclude());
    const caption = new FigureCaption(player);
    const ran = new SourceCodeReferenceView();
    this.#shows.push(
      (frame) => caption.show(frame, player.course.isPaused),
      (frame) => ran.show(frame),
      (frame) => tasks.show(frame),
      () => bar.show(),
    );
    const scene = createElement("div", { className: "scene" }, kind.scene(this));
    const view = createElement("div", { className: "view" }, caption.element, scene);
    this.replaceChildren(
      createElement("div", { className: "starting" }, drawBeetle(), "A broker is starting in your browser …"),
    );
    const { seed, did } = readSimulationUrl();
    void player.begin(seed, decodeUserActions(did)).then(() => {
      if (player.course.frame === undefined) return;
      this.replaceChildren(view, tasks.element, ran.element, bar.element);
      this.#sight.observe(this);
      this.#size.observe(view);
      this.#show();
    });
  }

  close(): void {
    this.#sight.disconnect();
    this.#size.disconnect();
    this.#player?.close();
    this.#player = undefined;
    this.#shows.length = 0;
    this.replaceChildren();
  }

  act(name: string, argument = ""): void {
    const player = this.#player;
    if (player === undefined) return;
    player.isPlaying = true;
    void player.act(name, argument).then(() => this.#remember());
  }

  whenShown(show: Show): void {
    this.#shows.push(show);
  }

  #seen(isInSight: boolean): void {
    if (isInSight) this.#player?.run();
    else this.#player?.rest();
  }

  #show(): void {
    const course = this.#player?.course;
    if (course?.frame === undefined) return;
    for (const show of this.#shows) show(course.frame as SimulationFrame<never>, course.nowMs);
  }

  /** Opens the words below the figure, which would give the answers away before the tasks are done. */
  #conclude(): void {
    const words = this.closest("section")?.querySelector<HTMLDetailsElement>(".words");
    if (words == null) return;
    words.open = true;
    words.querySelector("summary")?.focus({ preventScroll: true });
    words.scrollIntoView({ block: "start" });
  }

  #remember(): void {
    const player = this.#player;
    if (player !== undefined) updateSimulationUrl(this.chapter, player.seed, encodeUserActions(player.course.actions));
  }

  #fail(error: unknown): void {
    const text = Error.isError(error) ? error.message : String(error);
    const startOver = createButton("Start over", () => {
      updateSimulationUrl(this.chapter, 1, "");
      this.open();
    });
    this.close();
    this.replaceChildren(createElement("div", { className: "starting", role: "alert" }, text, startOver));
  }
}
