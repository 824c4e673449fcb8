/**
 * Plays a run. Virtual time only advances while the figure is visible, and the engine never runs ahead of what is
 * shown. So an action always happens at the time that the user sees.
 */
import type { SimulationUserAction } from "../../../engine/index.ts";
import { SimulationWorkerClient } from "../engine-client.ts";
import { SimulationRecording } from "./recording.ts";

/** Limits the step after the tab was in the background, or on a slow machine. */
const passedMsMax = 100;
const framesOfTickMax = 100;
/** Where nothing changes for longer, time passes faster and faster: twice as fast after each such step. */
const idleMs = 1500;
const speedUpMs = 500;
const speedUpMax = 32;
/** With reduced motion, each frame is shown for this long. */
const stillMs = 500;

export interface SimulationPlayerOptions {
  readonly chapter: string;
  /** Virtual milliseconds for each real second at normal speed, while messages travel. */
  readonly pace: number;
  /** The same while there is no message to watch. */
  readonly idlePace: number;
  readonly isMotionOff: () => boolean;
  /** Called when another frame or time is shown. */
  readonly changed: () => void;
  readonly failed: (error: unknown) => void;
}

export class SimulationPlayer {
  readonly course = new SimulationRecording();
  seed = 1;
  speed = 1;
  isPlaying = true;
  readonly #options: SimulationPlayerOptions;
  readonly #engine = new SimulationWorkerClient();
  /** The number of pending requests to the engine. */
  #pending = 0;
  #tickedAt = 0;
  /** How long the user has seen the same frame without a message. */
  #unchangedMs = 0;
  #timer = 0;

  constructor(options: SimulationPlayerOptions) {
    this.#options = options;
  }

  /** Starts the run, and repeats the user's actions. */
  async begin(
    seed: number,
    actions: readonly SimulationUserAction[],
    untilMs = actions.at(-1)?.atMs ?? 0,
  ): Promise<void> {
    this.seed = seed;
    await this.#request(async () => {
      const { chapter } = this.#options;
      this.course.begin(await this.#engine.send({ call: "begin", chapter, seed, actions, untilMs }));
    });
  }

  /** Starts the clock, until `rest` is called. */
  run(): void {
    this.#tickedAt = performance.now();
    cancelAnimationFrame(this.#timer);
    this.#timer = requestAnimationFrame((at) => this.#tick(at));
  }

  rest(): void {
    cancelAnimationFrame(this.#timer);
  }

  close(): void {
    this.rest();
    this.#engine.close();
  }

  /** Advances to the next frame. */
  async step(): Promise<void> {
    const { course } = this;
    if (course.index < course.frames.length - 1) course.show(course.index + 1);
    else await this.#advance(Number.MAX_SAFE_INTEGER, 1);
    this.#options.changed();
  }

  show(index: number): void {
    this.course.show(index);
    this.#options.changed();
  }

  /** In the past, this discards what came after: the run is repeated up to the shown time, and continues from there. */
  async act(name: string, argument: string): Promise<void> {
    const { course } = this;
    if (!course.isAtEnd) await this.begin(this.seed, course.actionsSoFar, course.nowMs);
    await this.#request(async () => course.goOn(await this.#engine.send({ call: "act", name, argument })));
  }

  #tick(at: number): void {
    const passedMs = Math.min(passedMsMax, at - this.#tickedAt);
    this.#timer = requestAnimationFrame((next) => this.#tick(next));
    if (this.#options.isMotionOff() && at - this.#tickedAt < stillMs) return;
    this.#tickedAt = at;
    if (this.#pending === 0) void this.pass(passedMs);
  }

  /** Advances what is shown, as after this much of the user's time. */
  async pass(ms: number): Promise<void> {
    const { course, isWaiting, isPlaying, speed } = this;
    if (!isPlaying || isWaiting || course.isPaused) return;
    const { isMotionOff, pace, idlePace, changed } = this.#options;
    if (isMotionOff()) return this.step();
    const { frame } = course;
    const isIdle = frame?.messages.every(({ isHeld }) => isHeld) === true;
    const virtualMs = (ms / 1000) * (isIdle ? idlePace * this.#speedUp : pace) * speed;
    if (course.isAtEnd) await this.#advance(course.nowMs + virtualMs, isIdle ? 1 : framesOfTickMax);
    else course.passTo(course.nowMs + virtualMs);
    this.#unchangedMs = isIdle && course.frame === frame ? this.#unchangedMs + ms : 0;
    changed();
  }

  get #speedUp(): number {
    return Math.min(speedUpMax, 2 ** Math.max(0, (this.#unchangedMs - idleMs) / speedUpMs));
  }

  /** Continues after an explanation. */
  goOn(): void {
    this.isPlaying = true;
    this.course.markRead();
    this.#options.changed();
  }

  /** Whether nothing happens until the user does something. */
  get isWaiting(): boolean {
    const { isAtEnd, isQuiet, isOver } = this.course;
    return this.#pending === 0 && isAtEnd && (isQuiet || isOver);
  }

  async #advance(untilMs: number, framesMax: number): Promise<void> {
    await this.#request(async () => this.course.goOn(await this.#engine.send({ call: "advance", untilMs, framesMax })));
  }

  async #request(send: () => Promise<void>): Promise<void> {
    this.#pending++;
    try {
      await send();
      this.#options.changed();
    } catch (error) {
      this.#options.failed(error);
    }
    this.#pending--;
  }
}
