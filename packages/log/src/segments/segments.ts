/**
 * A partition's segments, ordered by offset.
 *
 * Invariants: never empty once loaded; base offsets strictly increase; the last one is the active segment.
 */
import assert from "node:assert";
import type { LogSegment } from "./segment.ts";

export class LogSegments {
  #all: LogSegment[] = [];
  /** The last segment, cached because each append needs it. */
  #active: LogSegment | undefined;

  get all(): readonly LogSegment[] {
    return this.#all;
  }

  get first(): LogSegment {
    const first = this.#all[0];
    assert(first !== undefined, "a partition must have at least one segment");
    return first;
  }

  get active(): LogSegment {
    assert(this.#active !== undefined, "a partition must have at least one segment");
    return this.#active;
  }

  get sizeInBytes(): number {
    let bytes = 0;
    for (const segment of this.#all) bytes += segment.sizeInBytes;
    return bytes;
  }

  add(segment: LogSegment): void {
    const last = this.#active;
    assert(last === undefined || last.baseOffset < segment.baseOffset, "segments must be added in offset order");
    this.#all.push(segment);
    this.#active = segment;
  }

  /** Returns the index of the last segment that starts at or below `offset`; -1 if there is none. */
  floorIndex(offset: number): number {
    let low = 0;
    let high = this.#all.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const segment = this.#all[middle];
      assert(segment !== undefined);
      if (segment.baseOffset <= offset) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  at(index: number): LogSegment | undefined {
    return this.#all[index];
  }

  /** Replaces adjacent segments by one. */
  replace(old: readonly LogSegment[], segment: LogSegment): void {
    const [first] = old;
    assert(
      first !== undefined && first.baseOffset === segment.baseOffset,
      "a replacement must have the base offset of the first segment it replaces",
    );
    const index = this.#all.indexOf(first);
    assert(index >= 0 && old.every((each, at) => this.#all[index + at] === each), "replaced segments must be adjacent");
    assert(index + old.length < this.#all.length, "the active segment cannot be replaced");
    this.#all.splice(index, old.length, segment);
  }

  /** Removes and returns the first `count` segments. */
  removeFirst(count: number): LogSegment[] {
    return this.#without(0, count);
  }

  /** Puts back segments that `removeFirst` returned. */
  putFirst(segments: readonly LogSegment[]): void {
    const last = segments.at(-1);
    assert(last === undefined || last.baseOffset < this.first.baseOffset, "restored segments must precede all others");
    this.#all = segments.concat(this.#all);
  }

  /** Removes and returns the segments from `index` on. */
  removeFrom(index: number): LogSegment[] {
    return this.#without(index, this.#all.length - index);
  }

  #without(index: number, count: number): LogSegment[] {
    const removed = this.#all.splice(index, count);
    this.#active = this.#all[this.#all.length - 1];
    return removed;
  }
}
