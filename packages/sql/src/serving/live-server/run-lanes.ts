/**
 * Paces the runs of a group's live queries by their cost. Each lane has its own queue, so a query waits only behind those
 * of its own kind:
 *
 *     first      cheap, and without rows yet     no pause
 *     touched    cheap                           no pause
 *     clock      cheap, and due only to now()    ┐ after a round, a pause of four times its length,
 *     1, 2, …    each four times as costly       ┘ for this lane in all groups of the server
 *
 * A lane works in rounds. The runs of a round read the same cut, so that the queries of a page have states at one epoch.
 */
import { type Clock, foregroundSliceMs, sleep, TimeSlice } from "@samsa/env";
import { RunMeter } from "./run-meter.ts";

export interface PacedRun<Cut> {
  /** The expected cost of its next run. */
  readonly costMs: number;
  /** Never rejects. */
  run(cut: Cut, meter: RunMeter): Promise<void>;
  /** Its run is not over, but has this cost at least. */
  noteCost(costMs: number): void;
}

export type RunReason = "first" | "touched" | "clock";
type LaneName = RunReason | number;

interface Lane<Cut> {
  readonly queue: Map<PacedRun<Cut>, RunReason>;
  isWorking: boolean;
}

interface LaneHost<Cut> {
  readonly cut: Cut | undefined;
  readonly isLocal: boolean;
}

const cheapRunMs = 50;
const pauseFactor = 4;
const roundMsMax = 1000;
const remoteRunsMax = 8;

/** For each server, by the monotonic clock: when the pause of each lane ends. */
const pauseEnds = new WeakMap<Clock, Map<LaneName, number>>();

const classOf = (costMs: number): number => Math.max(0, Math.ceil(Math.log2(costMs / cheapRunMs) / 2));
const laneOf = ({ costMs }: PacedRun<never>, reason: RunReason): LaneName => classOf(costMs) || reason;

export class RunLanes<Cut> {
  readonly #host: LaneHost<Cut>;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #slice: TimeSlice;
  readonly #lanes = new Map<LaneName, Lane<Cut>>();
  readonly #pauseEnds: Map<LaneName, number>;

  constructor(host: LaneHost<Cut>, clock: Clock, signal: AbortSignal) {
    this.#host = host;
    this.#clock = clock;
    this.#signal = signal;
    this.#slice = new TimeSlice(clock, foregroundSliceMs);
    this.#pauseEnds = pauseEnds.get(clock) ?? new Map();
    pauseEnds.set(clock, this.#pauseEnds);
  }

  /** A query that waits in that lane already keeps its place. */
  add(query: PacedRun<Cut>, reason: RunReason): void {
    const name = laneOf(query, reason);
    const lane = this.#lanes.get(name) ?? { queue: new Map(), isWorking: false };
    if (lane.queue.has(query)) return;
    this.delete(query);
    lane.queue.set(query, reason);
    this.#lanes.set(name, lane);
    this.start();
  }

  delete(query: PacedRun<Cut>): void {
    for (const { queue } of this.#lanes.values()) queue.delete(query);
  }

  /** Called when the host has its first cut. */
  start(): void {
    if (this.#host.cut === undefined) return;
    for (const [name, lane] of this.#lanes) if (!lane.isWorking && lane.queue.size > 0) void this.#work(name, lane);
  }

  async #work(name: LaneName, lane: Lane<Cut>): Promise<void> {
    const signal = this.#signal;
    lane.isWorking = true;
    while (lane.queue.size > 0 && !signal.aborted) {
      const pauseMs = (this.#pauseEnds.get(name) ?? 0) - this.#clock.monotonicMs();
      // Even without a pause it waits, because the step may touch further queries.
      await (pauseMs > 0 ? sleep(this.#clock, Math.ceil(pauseMs), { signal }) : undefined);
      await this.#runRound(name, lane);
    }
    lane.isWorking = false;
  }

  async #runRound(name: LaneName, { queue }: Lane<Cut>): Promise<void> {
    const { cut, isLocal } = this.#host;
    const due = [...queue].values();
    const endMs = this.#clock.monotonicMs() + roundMsMax;
    let spentMs = 0;
    const runSome = async (): Promise<void> => {
      for (const [query, reason] of due) {
        // A run on the local store waits for nothing, so thousands would block the event loop.
        if (this.#slice.isOver) await this.#slice.pause();
        if (this.#signal.aborted || !queue.delete(query)) continue;
        // The cost of a first run is estimated from the last runs of its statement.
        if (laneOf(query, reason) !== name) this.add(query, reason);
        else spentMs += await this.#run(query, cut as Cut, name);
        if (spentMs > roundMsMax || this.#clock.monotonicMs() > endMs) return;
      }
    };
    await Promise.all(Array.from({ length: isLocal || typeof name === "number" ? 1 : remoteRunsMax }, runSome));
  }

  /** The lane does not wait for a run that turns out to be too costly for it. */
  #run(query: PacedRun<Cut>, cut: Cut, name: LaneName): Promise<number> {
    const clock = this.#clock;
    const { promise, resolve } = Promise.withResolvers<number>();
    const costMsMax = cheapRunMs * 4 ** (typeof name === "number" ? name : 0);
    const meter = new RunMeter(clock, costMsMax, () => {
      query.noteCost(2 * costMsMax);
      resolve(costMsMax);
    });
    void query.run(cut, meter).then(() => {
      const { costMs, durationMs } = meter;
      const isPaced = typeof name === "number" || name === "clock";
      const paused = classOf(costMs) || (name === "clock" ? name : undefined);
      // In a lane without pauses, a long time is more likely a stall of the process.
      const pauseMs = pauseFactor * (isPaced ? Math.max(costMs, durationMs) : costMs);
      if (paused !== undefined)
        this.#pauseEnds.set(paused, Math.max(this.#pauseEnds.get(paused) ?? 0, clock.monotonicMs()) + pauseMs);
      meter.end();
      resolve(costMs);
    });
    return promise;
  }
}
