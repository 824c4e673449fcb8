/**
 * One run of a chapter. It is determined by a seed and the user's actions with their times, so any moment can be
 * reproduced.
 *
 * Invariant: only one call is in progress at a time.
 */
import { messageOf } from "@samsa/env";
import type { ChapterScenario, TutorialChapter } from "./chapter.ts";
import type { SimulationFrame } from "./frame.ts";
import { MessagesInFlight } from "./messages-in-flight.ts";
import { type SimulationUserAction, userActionsMax } from "./reader-action.ts";
import { ReplicaSnapshots } from "./replica-snapshots.ts";
import { SimulationEnvironment } from "./stage.ts";

/** The maximum virtual time of a run. */
const runMsMax = 600_000;
/** Frames that one call returns at most, so that the page gets a response soon. */
const framesOfCallMax = 500;
const eventsOfStartMax = 1_000_000;
const eventsOfMomentMax = 100_000;

export interface SimulationAdvanceOptions {
  readonly framesMax?: number;
  readonly isPausing?: boolean;
}

export class ChapterSimulation<State = unknown> {
  readonly #chapter: TutorialChapter<State>;
  readonly #stage: SimulationEnvironment;
  readonly #messages: MessagesInFlight;
  readonly #replicas: ReplicaSnapshots;
  readonly actions: SimulationUserAction[] = [];
  #play: ChapterScenario<State> | undefined;
  #actionsUnderWay = 0;
  #isEndExplained = false;
  #last = "";

  private constructor(chapter: TutorialChapter<State>, seed: number) {
    this.#chapter = chapter;
    this.#stage = new SimulationEnvironment(seed, chapter.cluster);
    this.#messages = new MessagesInFlight(() => this.#stage.simulation.nowMs);
    this.#replicas = new ReplicaSnapshots(this.#stage.cluster);
  }

  /** Resolves when the chapter is set up. */
  static async begin<State>(chapter: TutorialChapter<State>, seed: number): Promise<ChapterSimulation<State>> {
    const run = new ChapterSimulation(chapter, seed);
    const { simulation, cluster } = run.#stage;
    simulation.network.observe(run.#messages);
    const begun = cluster.start().then(() => chapter.begin(run.#stage));
    run.#play = await simulation.settle(begun, { eventsMax: eventsOfStartMax });
    await simulation.run({ untilMs: Math.ceil(simulation.nowMs), eventsMax: eventsOfStartMax });
    return run;
  }

  get nowMs(): number {
    return this.#stage.simulation.nowMs;
  }

  /** Equal for two runs with the same seed and actions, in every engine. */
  get traceHash(): string {
    return this.#stage.simulation.traceHash();
  }

  get isOver(): boolean {
    return this.nowMs >= runMsMax;
  }

  /** Whether an action of the user is in progress. */
  get isActing(): boolean {
    return this.#actionsUnderWay > 0;
  }

  /** Whether nothing visible is going on, so that time can stop until the user does something. */
  get isQuiet(): boolean {
    return !this.isActing && this.#shownMessages.length === 0 && this.#play?.isBusy?.() !== true;
  }

  /**
   * Advances the time up to `untilMs`, or until the run is quiet. Returns a frame for each visible change. With
   * `isPausing`, the last frame is the first one with an explanation that the user has to read.
   */
  async advance(
    untilMs: number,
    { framesMax = framesOfCallMax, isPausing = false }: SimulationAdvanceOptions = {},
  ): Promise<SimulationFrame<State>[]> {
    const frames = this.#changed();
    const count = this.#stage.explanationCount;
    const isPaused = (): boolean =>
      isPausing && this.#stage.explanationCount > count && this.#stage.explanation?.isPause === true;
    while (!this.isQuiet && !isPaused() && frames.length < framesMax && (await this.#takeMoment(untilMs)))
      frames.push(...this.#changed());
    if (this.isOver && !this.#isEndExplained) {
      this.#isEndExplained = true;
      this.#stage.explain("This run has come to its end. Start over to see more.");
      frames.push(...this.#changed());
    }
    return frames;
  }

  /**
   * Runs an action at that time, which is the next whole millisecond by default. Earlier events are processed first.
   */
  async act(name: string, argument: string, atMs = Math.ceil(this.nowMs)): Promise<SimulationFrame<State>[]> {
    const frames = this.#changed();
    while (!this.isQuiet && (await this.#takeMoment(atMs))) frames.push(...this.#changed());
    // Time does not pass while the run is quiet, whatever times a manipulated URL contains.
    const beginsAtMs = this.isQuiet ? Math.min(atMs, Math.ceil(this.nowMs)) : atMs;
    while (await this.#takeMoment(beginsAtMs)) frames.push(...this.#changed());
    this.#begin({ atMs: beginsAtMs, name, argument });
    await this.#endMoment();
    frames.push(...this.#changed());
    return frames;
  }

  /** Processes all events of the next time at which there are any. Returns false if there are none up to `untilMs`. */
  async #takeMoment(untilMs: number): Promise<boolean> {
    // `until` is called before the first event, and again after it.
    let calls = 0;
    const until = (): boolean => ++calls > 1;
    const options = { untilMs: Math.min(untilMs, runMsMax), eventsMax: 1, until };
    const end = await this.#stage.simulation.run(options);
    if (end !== "until") return false;
    await this.#endMoment();
    return true;
  }

  /** Events at the same virtual time belong to one frame. */
  async #endMoment(): Promise<void> {
    await this.#stage.simulation.run({ untilMs: this.nowMs, eventsMax: eventsOfMomentMax });
  }

  #begin(action: SimulationUserAction): void {
    const work = this.#play?.actions[action.name];
    if (work === undefined) return;
    if (this.actions.length >= userActionsMax) {
      this.#stage.explain(`After ${userActionsMax} actions this run is full. Start over.`);
      return;
    }
    this.actions.push(action);
    this.#actionsUnderWay++;
    work(action.argument)
      .catch((error: unknown) => this.#stage.explain(messageOf(error)))
      .finally(() => this.#actionsUnderWay--);
  }

  get #shownMessages(): SimulationFrame["messages"] {
    const { shows = () => true } = this.#chapter;
    return this.#messages.all.filter(shows);
  }

  /** Returns the current frame, if it differs from the last one. */
  #changed(): SimulationFrame<State>[] {
    const { explanation, explanationCount, done, outcomes } = this.#stage;
    const play = this.#play;
    if (play === undefined) return [];
    const view = {
      nodes: this.#replicas.nodes(),
      replicas: this.#replicas.all(),
      messages: this.#shownMessages,
      explanation,
      explanationCount,
      actions: this.actions.length,
      done: [...done],
      outcomes: { ...outcomes },
      state: play.state(),
    };
    const text = JSON.stringify(view);
    if (text === this.#last) return [];
    this.#last = text;
    return [{ atMs: this.nowMs, ...view }];
  }
}
