/**
 * Schedules the live queries that must run their SELECT again. Each class of cost has its own queue, so a query waits
 * only behind queries of its own class. A query is *touched* when a step has changed rows that it has read.
 *
 *     first      cheap, and without rows yet     no pause
 *     touched    cheap                           no pause
 *     clock      cheap, and due only to now()    ┐ after a round, a pause of four times its measured time,
 *     1, 2, …    each four times as costly       ┘ for this queue in all groups of the server
 *
 * A queue works in rounds. All runs of a round read the same *read point* (the steps of the group's views at one
 * epoch), so that the queries of a web page have results at one epoch.
 */
import { type Clock, foregroundSliceMs, sleep, TimeSlice } from "@samsa/env";
import { RunMeter } from "./run-meter.ts";

export interface PacedRun<Point> {
  /** The expected cost of its next run. */
  readonly costMs: number;
  /** Never rejects. */
  run(readPoint: Point, meter: RunMeter): Promise<void>;
  /** Called when the query's run is not over yet, but is known to cost at least this much. */
  noteCost(costMs: number): void;
}

export type RunReason = "first" | "touched" | "clock";
type QueueName = RunReason | number;

interface RunQueue<Point> {
  readonly runs: Map<PacedRun<Point>, RunReason>;
  isWorking: boolean;
}

interface QueueHost<Point> {
  readonly readPoint: Point | undefined;
  readonly isLocal: boolean;
  /** Called with the cost of each run that a step has caused, unless its queue has pauses. */
  charge?(workMs: number): void;
}

/** About what it takes to send a subscriber a small change. */
export const updateMs = 0.1;
const cheapRunMs = 50;
const pauseFactor = 4;
const roundMsMax = 1000;
const remoteRunsMax = 8;

/** For each server, by the monotonic clock: when the pause of each queue ends. */
const pauseEnds = new WeakMap<Clock, Map<QueueName, number>>();

const classOf = (costMs: number): number => Math.max(0, Math.ceil(Math.log2(costMs / cheapRunMs) / 2));
const queueOf = ({ costMs }: PacedRun<never>, reason: RunReason): QueueName => classOf(costMs) || reason;

export class RunQueues<Point> {
  readonly #host: QueueHost<Point>;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #slice: TimeSlice;
  readonly #queues = new Map<QueueName, RunQueue<Point>>();
  readonly #pauseEnds: Map<QueueName, number>;

  constructor(host: QueueHost<Point>, clock: Clock, signal: AbortSignal) {
    this.#host = host;
    this.#clock = clock;
    this.#signal = signal;
    this.#slice = new TimeSlice(clock, foregroundSliceMs);
    this.#pauseEnds = pauseEnds.get(clock) ?? new Map();
    pauseEnds.set(clock, this.#pauseEnds);
  }

  /** A query that waits in that queue already keeps its place. */
  add(query: PacedRun<Point>, reason: RunReason): void {
    const name = queueOf(query, reason);
    const queue = this.#queues.get(name) ?? { runs: new Map(), isWorking: false };
    if (queue.runs.has(query)) return;
    this.delete(query);
    queue.runs.set(query, reason);
    this.#queues.set(name, queue);
    this.start();
  }

  delete(query: PacedRun<Point>): void {
    for (const { runs } of this.#queues.values()) runs.delete(query);
  }

  /** Called when the host has its first read point. */
  start(): void {
    if (this.#host.readPoint === undefined) return;
    for (const [name, queue] of this.#queues) if (!queue.isWorking && queue.runs.size > 0) void this.#work(name, queue);
  }

  async #work(name: QueueName, queue: RunQueue<Point>): Promise<void> {
    const signal = this.#signal;
    if (![...this.#queues.values()].some(({ isWorking }) => isWorking)) this.#slice.begin();
    queue.isWorking = true;
    while (queue.runs.size > 0 && !signal.aborted) {
      const pauseMs = (this.#pauseEnds.get(name) ?? 0) - this.#clock.monotonicMs();
      // The loop yields even without a pause, because the same step may touch further queries.
      await (pauseMs > 0 ? sleep(this.#clock, Math.ceil(pauseMs), { signal }) : undefined);
      await this.#runRound(name, queue);
    }
    queue.isWorking = false;
  }

  async #runRound(name: QueueName, { runs }: RunQueue<Point>): Promise<void> {
    const { readPoint, isLocal } = this.#host;
    const due = [...runs].values();
    const endMs = this.#clock.monotonicMs() + roundMsMax;
    let spentMs = 0;
    const runSome = async (): Promise<void> => {
      for (const [query, reason] of due) {
        // A run on the local store waits for nothing, so thousands would block the event loop.
        if (this.#slice.isOver) await this.#slice.pause();
        if (this.#signal.aborted || !runs.delete(query)) continue;
        // The cost of a first run is estimated from the last runs of its statement.
        if (queueOf(query, reason) !== name) this.add(query, reason);
        else spentMs += await this.#run(query, readPoint as Point, name);
        if (spentMs > roundMsMax || this.#clock.monotonicMs() > endMs) return;
      }
    };
    await Promise.all(Array.from({ length: isLocal || typeof name === "number" ? 1 : remoteRunsMax }, runSome));
  }

  /** The queue does not wait for a run that turns out to be too costly for it. */
  #run(query: PacedRun<Point>, readPoint: Point, name: QueueName): Promise<number> {
    const clock = this.#clock;
    const { promise, resolve } = Promise.withResolvers<number>();
    const costMsMax = cheapRunMs * 4 ** (typeof name === "number" ? name : 0);
    const meter = new RunMeter(clock, costMsMax, () => {
      query.noteCost(2 * costMsMax);
      resolve(costMsMax);
    });
    void query.run(readPoint, meter).then(() => {
      const { costMs, durationMs } = meter;
      const isPaced = typeof name === "number" || name === "clock";
      const paused = classOf(costMs) || (name === "clock" ? name : undefined);
      // The cost can be far above the real time. In a queue without pauses, a long time is more likely a stall of the
      // process.
      const workMs = isPaced ? durationMs : Math.min(costMs, durationMs);
      if (paused !== undefined) {
        const [nowMs, endMs] = [clock.monotonicMs(), this.#pauseEnds.get(paused) ?? 0];
        // Only the queue's own runs add to its pause. Runs of other queues do not wait for it, and could add without
        // limit.
        const startMs = paused === name ? Math.max(endMs, nowMs) : nowMs;
        this.#pauseEnds.set(paused, Math.max(endMs, startMs + pauseFactor * workMs));
      }
      if (name === "touched") this.#host.charge?.(costMs + updateMs);
      meter.end();
      resolve(costMs);
    });
    return promise;
  }
}
