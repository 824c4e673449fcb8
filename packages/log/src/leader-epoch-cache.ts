/**
 * The start offset of each leader epoch (`leader-epoch-checkpoint`).
 *
 * Invariants: epochs and start offsets both strictly increase; all entries start below the end of the log, except that
 * the newest may start at the end (a leader that has not appended yet).
 */
import assert from "node:assert";
import type { EpochEntry } from "./files/checkpoint-file.ts";
import type { EpochEndOffset } from "./partition-log-api.ts";

const unknownEndOffset: EpochEndOffset = { epoch: -1, endOffset: -1 };

export class LeaderEpochCache {
  #entries: EpochEntry[] = [];
  /** The epoch of the last entry, cached because each append reads it. */
  #latestEpoch = -1;

  constructor(entries: readonly EpochEntry[]) {
    for (const entry of entries) this.assign(entry.epoch, entry.startOffset);
  }

  get entries(): readonly EpochEntry[] {
    return this.#entries;
  }

  /** -1 if there is none. */
  get latestEpoch(): number {
    return this.#latestEpoch;
  }

  #become(entries: EpochEntry[]): void {
    this.#entries = entries;
    this.#latestEpoch = entries[entries.length - 1]?.epoch ?? -1;
  }

  /**
   * Adds an entry and removes those that contradict it (same or later epoch, same or later start). Returns whether
   * anything changed.
   */
  assign(epoch: number, startOffset: number): boolean {
    assert(epoch >= 0, `invalid leader epoch ${epoch}`);
    assert(startOffset >= 0, `invalid start offset ${startOffset} of leader epoch ${epoch}`);
    const latest = this.#entries[this.#entries.length - 1];
    if (latest !== undefined && latest.epoch === epoch && startOffset >= latest.startOffset) return false;
    const kept = this.#entries.filter((entry) => entry.epoch < epoch && entry.startOffset < startOffset);
    kept.push({ epoch, startOffset });
    this.#become(kept);
    return true;
  }

  /** Returns the end offset of `epoch`: the start of the next one, or the end of the log for the latest. */
  endOffsetFor(epoch: number, logEndOffset: number): EpochEndOffset {
    if (epoch < 0) return unknownEndOffset;
    if (epoch === this.latestEpoch) return { epoch, endOffset: logEndOffset };
    const next = this.#entries.find((entry) => entry.epoch > epoch);
    if (next === undefined) return unknownEndOffset;
    const floor = this.#entries.findLast((entry) => entry.epoch <= epoch);
    // The epoch is older than all known ones; the log's remaining records start with `next`.
    return { epoch: floor?.epoch ?? epoch, endOffset: next.startOffset };
  }

  /** Returns -1 if the epoch is unknown. */
  epochOfOffset(offset: number): number {
    return this.#entries.findLast((entry) => entry.startOffset <= offset)?.epoch ?? -1;
  }

  /** Removes epochs that start at or above `endOffset`. Returns whether anything changed. */
  truncateFromEnd(endOffset: number): boolean {
    const kept = this.#entries.filter((entry) => entry.startOffset < endOffset);
    if (kept.length === this.#entries.length) return false;
    this.#become(kept);
    return true;
  }

  /**
   * Moves the start of the epoch that contains `startOffset` to there and removes earlier ones. Returns whether
   * anything changed.
   */
  truncateFromStart(startOffset: number): boolean {
    const inForce = this.#entries.findLastIndex((entry) => entry.startOffset <= startOffset);
    const first = this.#entries[inForce];
    if (first === undefined || (inForce === 0 && first.startOffset === startOffset)) return false;
    this.#become([{ epoch: first.epoch, startOffset }, ...this.#entries.slice(inForce + 1)]);
    return true;
  }

  clear(): boolean {
    return this.replace([]);
  }

  /** Returns whether anything may have changed. */
  replace(entries: readonly EpochEntry[]): boolean {
    const changed = this.#entries.length + entries.length > 0;
    this.#become([]);
    for (const { epoch, startOffset } of entries) this.assign(epoch, startOffset);
    return changed;
  }
}
