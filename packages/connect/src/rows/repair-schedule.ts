/** When a copy reads a table again that differs from its topic. A cause that keeps returning gets longer pauses. */

/** Each repair writes the whole table to its topic. */
const pauseMs = { first: 5000, factor: 4, max: 86_400_000 };
/** After so long without a difference, the next one is repaired at once again. */
const quietMs = 60_000;

interface LastRepair {
  readonly pauseMs: number;
  /** It moves while the snapshot runs. */
  endedMs: number;
}

export class RepairSchedule {
  readonly #last = new Map<string, LastRepair>();

  get isEmpty(): boolean {
    return this.#last.size === 0;
  }

  /** Returns the tables to read now. `idle`: those that wait for no snapshot. Call it every second. */
  takeDue(idle: ReadonlySet<string>, differs: (table: string) => boolean, nowMs: number): string[] {
    for (const [table, last] of this.#last) {
      if (!idle.has(table)) last.endedMs = nowMs;
      else if (nowMs - last.endedMs >= quietMs && !differs(table)) this.#last.delete(table);
    }
    const due: string[] = [];
    for (const table of idle) {
      const last = this.#last.get(table);
      if (!differs(table) || (last !== undefined && nowMs < last.endedMs + last.pauseMs)) continue;
      const next = last === undefined ? pauseMs.first : Math.min(last.pauseMs * pauseMs.factor, pauseMs.max);
      this.#last.set(table, { pauseMs: next, endedMs: nowMs });
      due.push(table);
    }
    return due;
  }
}
