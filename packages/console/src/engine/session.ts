/** The engine's side of a figure: one run at a time, which is restarted when the user goes back in time. */
import { chapters } from "./chapters/index.ts";
import type { Frame } from "./frame.ts";
import type { ReaderAction } from "./reader-action.ts";
import { Run } from "./run.ts";

export type EngineRequest =
  /** Restarts the run, repeats these actions, and advances to `untilMs`. */
  | {
      readonly call: "begin";
      readonly chapter: string;
      readonly seed: number;
      readonly actions: readonly ReaderAction[];
      readonly untilMs: number;
    }
  /** Ends early at an explanation that the user has to read. */
  | { readonly call: "advance"; readonly untilMs: number; readonly framesMax: number }
  | { readonly call: "act"; readonly name: string; readonly argument: string };

export interface EngineResponse {
  /** The new frames; after `begin` all of them. */
  readonly frames: readonly Frame[];
  readonly nowMs: number;
  readonly actions: readonly ReaderAction[];
  readonly isQuiet: boolean;
  readonly isOver: boolean;
  readonly traceHash: string;
}

export class Session {
  #run: Run | undefined;

  async answer(asked: EngineRequest): Promise<EngineResponse> {
    const frames = asked.call === "begin" ? await this.#begin(asked) : await this.#goOn(asked);
    const run = this.#running;
    const { nowMs, isQuiet, isOver, traceHash } = run;
    return { frames, nowMs, actions: [...run.actions], isQuiet, isOver, traceHash };
  }

  get #running(): Run {
    if (this.#run === undefined) throw new Error("No run has begun.");
    return this.#run;
  }

  async #begin({ chapter, seed, actions, untilMs }: EngineRequest & { call: "begin" }): Promise<Frame[]> {
    const wanted = chapters[chapter];
    if (wanted === undefined) throw new Error(`There is no chapter ${chapter}.`);
    const run = await Run.begin(wanted, seed);
    this.#run = run;
    const frames = await run.advance(run.nowMs);
    for (const { name, argument, atMs } of actions) frames.push(...(await run.act(name, argument, atMs)));
    frames.push(...(await run.advance(untilMs)));
    return frames;
  }

  #goOn(asked: Exclude<EngineRequest, { call: "begin" }>): Promise<Frame[]> {
    const run = this.#running;
    return asked.call === "act"
      ? run.act(asked.name, asked.argument)
      : run.advance(asked.untilMs, { framesMax: asked.framesMax, isPausing: true });
  }
}
