/** How far a step or an index is that takes several transactions. All servers get it from the progress topic. */

import type { WholeTaskContext } from "@samsa/streams/internals";
import { TimeLeft } from "./time-left.ts";
import type { WholeCircuit } from "./whole-circuit.ts";

export interface LongWork {
  /** The sum of its offsets in all partitions. A view that shares its task has the rows that it has read of `rows`. */
  readonly position: number;
  readonly rows: number;
  /** See `ResultIndexes.builtRows`. */
  readonly indexes: readonly (readonly [id: number, rows: number, ...secondsLeft: number[]])[];
  /** Set while a table stores the sorted rows of its load. */
  readonly storedPercent?: number | undefined;
  /** Only of a first step. */
  readonly secondsLeft?: number | undefined;
}

/** About the time to store a record of a load, relative to reading it. */
const storingCost = 0.4;

export class LongWorkMeter {
  readonly #step = new TimeLeft();
  readonly #index = new TimeLeft();

  measure(circuit: WholeCircuit, { inputs, kafka }: WholeTaskContext, isFirstStep: boolean): LongWork {
    const { result, tables, load } = circuit;
    const nowMs = kafka.cluster.world.clock.monotonicMs();
    const [position, rows] = tables?.loadedRows ?? [inputs.position, result?.size ?? 0];
    const indexes = (result?.indexes.builtRows ?? []).map(([id, built]) => {
      const seconds = built > 0 ? this.#index.estimate((result?.size ?? 0) - built, nowMs) : undefined;
      return seconds === undefined ? ([id, built] as const) : ([id, built, seconds] as const);
    });
    if (!isFirstStep) return { position, rows, indexes };
    const share = load?.storedShare ?? 1;
    const unread = tables ? rows - position : load && share > 0 && inputs.isAtEnd ? 0 : inputs.lag;
    const left = unread + storingCost * (1 - share) * ((load?.recordCount ?? 0) + unread);
    const storedPercent = share > 0 && share < 1 ? Math.floor(100 * share) : undefined;
    return { position, rows, indexes, storedPercent, secondsLeft: this.#step.estimate(left, nowMs) };
  }
}
