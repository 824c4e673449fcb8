/**
 * The recorded frames of a run, and the position of the figure in them. Before the last frame it replays the recording;
 * only at the end does the run continue.
 */
import type { SimulationFrame, SimulationResponse, SimulationUserAction } from "../../../engine/index.ts";

/** The oldest moments are dropped beyond this many. */
const framesKeptMax = 4000;

export class SimulationRecording {
  frames: readonly SimulationFrame[] = [];
  actions: readonly SimulationUserAction[] = [];
  /** The virtual time that is shown, between the first frame and `endMs`. */
  nowMs = 0;
  endMs = 0;
  /** The run is idle until the user does something. */
  isQuiet = false;
  isOver = false;
  /** The engine's hash of everything that has happened. */
  traceHash = "";
  /** The index of the shown frame. */
  index = 0;
  /** The number of explanations that the user has read. */
  #read = 0;

  get frame(): SimulationFrame | undefined {
    return this.frames[this.index];
  }

  /** Whether the shown frame has an explanation that the user has to read before time goes on. */
  get isPaused(): boolean {
    const { explanation, explanationCount = 0 } = this.frame ?? {};
    return explanation?.isPause === true && explanationCount > this.#read;
  }

  /** Ends the pause. */
  markRead(): void {
    this.#read = this.frame?.explanationCount ?? 0;
  }

  get isAtEnd(): boolean {
    return this.index >= this.frames.length - 1 && this.nowMs >= this.endMs;
  }

  /** The user's actions up to the shown frame. */
  get actionsSoFar(): readonly SimulationUserAction[] {
    return this.actions.slice(0, this.frame?.actions ?? 0);
  }

  begin(response: SimulationResponse): void {
    this.frames = [];
    this.index = 0;
    this.#read = 0;
    this.goOn(response);
  }

  /** Appends the new frames, and shows the last one. */
  goOn({ frames, nowMs, actions, isQuiet, isOver, traceHash }: SimulationResponse): void {
    this.frames = [...this.frames, ...frames].slice(-framesKeptMax);
    Object.assign(this, { actions, isQuiet, isOver, traceHash, endMs: nowMs, nowMs });
    this.index = Math.max(0, this.frames.length - 1);
  }

  show(index: number): void {
    this.index = Math.min(Math.max(0, index), this.frames.length - 1);
    this.nowMs = this.frame?.atMs ?? 0;
    const { explanationCount = 0 } = this.frame ?? {};
    const isNew = explanationCount > (this.frames[this.index - 1]?.explanationCount ?? 0);
    // Later explanations pause the recording again.
    this.#read = isNew ? explanationCount - 1 : explanationCount;
  }

  /** Replays the recording up to that time, but at most to the next frame. */
  passTo(ms: number): void {
    const next = this.frames[this.index + 1];
    this.nowMs = Math.min(ms, next?.atMs ?? this.endMs);
    if (next !== undefined && next.atMs <= ms) this.index++;
  }
}
