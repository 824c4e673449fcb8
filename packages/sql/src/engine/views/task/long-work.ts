/**
 * Measures the progress of a step or an index build that takes several transactions. The owner writes the result to the
 * progress topic, so every server can report it.
 */

import type { WholeTaskContext } from "@samsa/streams/internals";
import { TimeLeft } from "./time-left.ts";
import type { WholeCircuit } from "./whole-circuit.ts";

export interface LongWork {
  /** The sum of the task's offsets in all partitions. For a view over stored tables, how many of `rows` it has read. */
  readonly position: number;
  readonly rows: number;
  /** See `ResultIndexes.builtRows`. */
  readonly indexes: readonly (readonly [id: number, rows: number, ...secondsLeft: number[]])[];
  /** Set while a table or a view stores the sorted rows of its load. */
  readonly storedPercent?: number | undefined;
  /** Set only during a first step. */
  readonly secondsLeft?: number | undefined;
}

/** The approximate times to store a record of a load and to add it to one index, relative to the time to read it. */
const cost = { storing: 0.3, index: 0.25 };

export class LongWorkMeter {
  readonly #step = new TimeLeft();
  /** Each index has its own rate, which begins with its build. */
  #index: { readonly id: number; readonly timeLeft: TimeLeft } | undefined;

  measure(circuit: WholeCircuit, { inputs, kafka }: WholeTaskContext, isFirstStep: boolean): LongWork {
    const { result, tables, load, groupLoad } = circuit;
    const nowMs = kafka.cluster.world.clock.monotonicMs();
    const [position, rows] = tables?.loadedRows ?? [inputs.position, result?.size ?? 0];
    const indexes = (result?.indexes.builtRows ?? []).map(([id, built]) => {
      if (built === 0) return [id, built] as const;
      if (this.#index?.id !== id) this.#index = { id, timeLeft: new TimeLeft() };
      const seconds = this.#index.timeLeft.estimate((result?.size ?? 0) - built, nowMs);
      return seconds === undefined ? ([id, built] as const) : ([id, built, seconds] as const);
    });
    if (!isFirstStep) return { position, rows, indexes };
    const share = (load ?? groupLoad)?.storedShare ?? 1;
    const unread = tables ? rows - position : load && share > 0 && inputs.isAtEnd ? 0 : inputs.lag;
    const records = load?.isDone === false ? load.recordCount + unread : groupLoad?.isDone === false ? rows : 0;
    const unstored = records - share * (load?.recordCount ?? position);
    const ordered = (load && result?.indexes.orderedIds) ?? [];
    const building = indexes.filter(([id]) => ordered.includes(id));
    const indexesLeft =
      building.length === 0 && unstored > 0
        ? ordered.length
        : building.reduce((sum, [, built]) => sum + 1 - built / Math.max(1, rows), 0);
    const left = unread + cost.storing * Math.max(0, unstored) + cost.index * records * indexesLeft;
    const storedPercent = share > 0 && share < 1 && load?.isWriting !== false ? Math.floor(100 * share) : undefined;
    return { position, rows, indexes, storedPercent, secondsLeft: this.#step.estimate(left, nowMs) };
  }
}
