/** The engine's side of a figure: one run at a time, which is restarted when the user goes back in time. */
import { tutorialChapters } from "./chapters/index.ts";
import type { SimulationFrame } from "./frame.ts";
import type { SimulationUserAction } from "./reader-action.ts";
import { ChapterSimulation } from "./run.ts";

export type SimulationRequest =
  /** Restarts the run, repeats these actions, and advances to `untilMs`. */
  | {
      readonly call: "begin";
      readonly chapter: string;
      readonly seed: number;
      readonly actions: readonly SimulationUserAction[];
      readonly untilMs: number;
    }
  /** Ends early at an explanation that the user has to read. */
  | { readonly call: "advance"; readonly untilMs: number; readonly framesMax: number }
  | { readonly call: "act"; readonly name: string; readonly argument: string };

export interface SimulationResponse {
  /** The new frames; after `begin` all of them. */
  readonly frames: readonly SimulationFrame[];
  readonly nowMs: number;
  readonly actions: readonly SimulationUserAction[];
  readonly isQuiet: boolean;
  readonly isOver: boolean;
  readonly traceHash: string;
}

export class SimulationSession {
  #run: ChapterSimulation | undefined;

  async respond(request: SimulationRequest): Promise<SimulationResponse> {
    const frames = request.call === "begin" ? await this.#begin(request) : await this.#goOn(request);
    const run = this.#running;
    const { nowMs, isQuiet, isOver, traceHash } = run;
    return { frames, nowMs, actions: [...run.actions], isQuiet, isOver, traceHash };
  }

  get #running(): ChapterSimulation {
    if (this.#run === undefined) throw new Error("No chapter has been started yet.");
    return this.#run;
  }

  async #begin({ chapter, seed, actions, untilMs }: SimulationRequest & { call: "begin" }): Promise<SimulationFrame[]> {
    const requested = tutorialChapters[chapter];
    if (requested === undefined) throw new Error(`There is no chapter ${chapter}.`);
    const run = await ChapterSimulation.begin(requested, seed);
    this.#run = run;
    const frames = await run.advance(run.nowMs);
    for (const { name, argument, atMs } of actions) frames.push(...(await run.act(name, argument, atMs)));
    frames.push(...(await run.advance(untilMs)));
    return frames;
  }

  #goOn(request: Exclude<SimulationRequest, { call: "begin" }>): Promise<SimulationFrame[]> {
    const run = this.#running;
    return request.call === "act"
      ? run.act(request.name, request.argument)
      : run.advance(request.untilMs, { framesMax: request.framesMax, isPausing: true });
  }
}
