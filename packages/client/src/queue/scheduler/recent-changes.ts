/**
 * What a worker remembers of the log, to judge a pass as the job's fold does. It has no jobs, only the latest entries
 * that void a pass or replace a value, so its size does not depend on the queue's.
 */
import type { JobEvent, LogEntry } from "./job-events.ts";
import { voidsBelow } from "./job-state.ts";

/** At least so many ids are remembered, and at most twice as many. */
const rememberedIdsMin = 20_000;

interface Change {
  readonly voidBelow: number;
  /** The offset of the last add that replaces the value; -1 without one. */
  readonly replacedAt: number;
}

interface Generation {
  readonly from: number;
  readonly changes: Map<string, Change>;
}

export class RecentChanges {
  readonly #idsMin: number;
  #older: Generation;
  #newer: Generation;

  /** All entries from the offset `from` on must be applied. */
  constructor(from: number, idsMin: number = rememberedIdsMin) {
    this.#idsMin = idsMin;
    this.#older = { from, changes: new Map() };
    this.#newer = { from, changes: new Map() };
  }

  apply(entry: LogEntry<JobEvent>): void {
    const { key, event, offset } = entry;
    const voidBelow = voidsBelow(entry);
    const isReplace = event.kind === "add" && event.replace === true;
    if (voidBelow === 0 && !isReplace) return;
    if (this.#newer.changes.size >= this.#idsMin)
      [this.#older, this.#newer] = [this.#newer, { from: offset, changes: new Map() }];
    const known = this.#changeOf(key);
    this.#newer.changes.set(key, {
      voidBelow: Math.max(voidBelow, known?.voidBelow ?? 0),
      replacedAt: isReplace ? offset : (known?.replacedAt ?? -1),
    });
  }

  /** Whether a start with this pass would count now. False also if the pass is older than what is remembered. */
  mayStart(id: string, pass: number): boolean {
    return pass >= this.#older.from && pass >= (this.#changeOf(id)?.voidBelow ?? 0);
  }

  /** The offset of the job's value, if the value was replaced after the pass. */
  findReplacement(id: string, pass: number): number | undefined {
    const replacedAt = this.#changeOf(id)?.replacedAt ?? -1;
    return replacedAt >= pass ? replacedAt : undefined;
  }

  #changeOf(id: string): Change | undefined {
    return this.#newer.changes.get(id) ?? this.#older.changes.get(id);
  }
}
