/** Lets the jobs of a worker wait until the queue's rate limit permits their start. One request is in flight at a time. */
import type { Timer } from "@samsa/env";
import type { Deadline } from "../../cluster/deadline.ts";
import type { DelayMoverContext } from "../delay-mover.ts";
import type { Permit } from "../job-runner.ts";
import { isPermitEntry, type LogEntry, type PermitEvent, permitsKey, recordOfEvent } from "./job-events.ts";
import type { LogFollower, LogListener } from "./log-follower.ts";
import { RateWindow } from "./rate-window.ts";
import type { JobRate } from "./schedule.ts";
import { marginMsOf, StartMargin } from "./start-margin.ts";

/** The broker's clock may be behind by so much. */
const clockSkewMsMax = 300_000;
/** Workers ask at slightly different times, so that each gets a share. */
const jitterMsMax = 10;
const retryMs = 1000;

export class RatePermits implements LogListener {
  readonly #context: DelayMoverContext;
  readonly #rate: JobRate;
  readonly #follower: LogFollower;
  readonly #margin: StartMargin;
  readonly #waiting: ((permit: Permit | false) => void)[] = [];
  #window: RateWindow | undefined;
  /** The request that is in flight. */
  #request: { readonly worker: string; readonly isLate: () => boolean } | undefined;
  #timer: Timer | undefined;
  /** By how much the broker's clock is ahead of the monotonic one. */
  #brokerAheadMs: number;

  constructor(context: DelayMoverContext, rate: JobRate, follower: LogFollower) {
    const { clock } = context.world;
    this.#context = context;
    this.#rate = rate;
    this.#follower = follower;
    this.#margin = new StartMargin(clock, marginMsOf(rate));
    this.#brokerAheadMs = clock.nowMs() - clock.monotonicMs();
    follower.listenToKey(permitsKey, this);
  }

  /** The jobs that the worker should fetch now. A job that waits here is locked for all other workers. */
  get jobsWanted(): number {
    if (this.#window === undefined) return 0;
    return Math.max(0, Math.max(1, this.#window.roomAt(this.#brokerMs).jobs) - this.#waiting.length);
  }

  /** Reads the requests of the last period, before the follower continues at the offset `to`. */
  async load(to: number, deadline: Deadline): Promise<void> {
    const { reader } = this.#follower;
    const window = new RateWindow(this.#rate);
    const from = (await reader.offsetAt(this.#context.world.clock.nowMs() - this.#rate.perMs - clockSkewMsMax)) ?? to;
    if (from < to)
      for await (const entry of reader.key(permitsKey, { from, to }, deadline))
        if (isPermitEntry(entry)) window.apply(entry);
    this.#window = window;
    this.#ask();
  }

  /** Resolves with false after `refuseAll`. */
  take(): Promise<Permit | false> {
    // The jobs of one response share a request.
    if (this.#waiting.length === 0) this.#askAfter(0);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  refuseAll(): void {
    this.#timer?.cancel();
    for (const resolve of this.#waiting.splice(0)) resolve(false);
  }

  receive(entry: LogEntry): void {
    if (!isPermitEntry(entry) || this.#window === undefined) return;
    const { event, offset, timestamp } = entry;
    const granted = this.#window.apply(entry);
    if (event.kind === "request" && event.worker === this.#request?.worker) {
      const { isLate } = this.#request;
      // Without the retraction the queue is only slower for one period.
      const retract = (jobs: number): void =>
        void this.#write({ kind: "retract", request: offset, jobs }).catch(() => {});
      this.#request = undefined;
      this.#brokerAheadMs = timestamp - this.#context.world.clock.monotonicMs();
      const starting = this.#waiting.splice(0, granted);
      for (const resolve of starting) resolve({ isLate, giveBack: () => retract(1) });
      if (starting.length < event.jobs) retract(event.jobs - starting.length);
    }
    this.#ask();
  }

  ended(): void {
    this.#window = undefined;
    this.#request = undefined;
  }

  get #brokerMs(): number {
    return this.#context.world.clock.monotonicMs() + this.#brokerAheadMs;
  }

  #ask(): void {
    if (this.#request !== undefined || this.#waiting.length === 0 || this.#window === undefined) return;
    const { world, logger, queue } = this.#context;
    const brokerMs = this.#brokerMs;
    const { jobs, moreAtMs } = this.#window.roomAt(brokerMs);
    if (jobs <= 0) {
      const jitterMs = world.random.integer(1 + Math.min(jitterMsMax, Math.floor(this.#rate.perMs / 100)));
      this.#askAfter(Math.min(this.#rate.perMs, Math.ceil(moreAtMs - brokerMs)) + jitterMs);
      return;
    }
    const worker = world.random.bytes(9).toString("base64url");
    this.#request = { worker, isLate: this.#margin.begin() };
    this.#write({ kind: "request", worker, jobs: Math.min(jobs, this.#waiting.length) }).catch((error: unknown) => {
      if (this.#request?.worker !== worker) return;
      this.#request = undefined;
      if (this.#waiting.length === 0) return;
      logger.warn("Jobs wait, because the queue's rate could not be checked", { queue, error });
      this.#askAfter(retryMs);
    });
  }

  #askAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#context.world.clock.setTimer(delayMs, () => this.#ask());
  }

  #write(event: PermitEvent): Promise<unknown> {
    return this.#context.writer.writeEvent(recordOfEvent(this.#context.queue, permitsKey, event));
  }
}
