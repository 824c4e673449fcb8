/** A set of offsets as ranges, so that its memory grows with its gaps and not with its size. */

/** The end is not a part of it. */
export type OffsetRange = readonly [start: number, end: number];

export class OffsetSet {
  /** In order, and no two touch. */
  readonly #ranges: OffsetRange[] = [];

  get ranges(): readonly OffsetRange[] {
    return this.#ranges;
  }

  get size(): number {
    return this.#ranges.reduce((size, [start, end]) => size + end - start, 0);
  }

  add(start: number, end: number): void {
    if (start >= end) return;
    const ranges = this.#ranges;
    const first = this.#firstEndingFrom(start);
    let [lowest, highest, next] = [start, end, first];
    for (let range = ranges[next]; range !== undefined && range[0] <= end; range = ranges[++next])
      [lowest, highest] = [Math.min(lowest, range[0]), Math.max(highest, range[1])];
    ranges.splice(first, next - first, [lowest, highest]);
  }

  has(offset: number): boolean {
    return this.firstMissingFrom(offset) > offset;
  }

  firstMissingFrom(offset: number): number {
    const range = this.#ranges[this.#firstEndingFrom(offset)];
    return range !== undefined && range[0] <= offset ? range[1] : offset;
  }

  #firstEndingFrom(offset: number): number {
    let low = 0;
    for (let high = this.#ranges.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((this.#ranges[middle] as OffsetRange)[1] < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
