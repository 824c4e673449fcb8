/** The acknowledgements of a share consumer, as ranges of offsets like in the requests. */

/** Kafka's codes. A gap is an offset without a record for the application. */
export const acknowledgeTypeCodes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const;

export interface OffsetRange {
  readonly first: number;
  readonly last: number;
}

export interface AcknowledgedRange extends OffsetRange {
  readonly type: number;
}

/** The acknowledgements of one partition. */
export class Acknowledgements {
  readonly #ranges: AcknowledgedRange[] = [];

  /** Records are mostly acknowledged in order, so a range usually continues the previous one. */
  add(range: AcknowledgedRange): void {
    const before = this.#ranges.at(-1);
    if (before === undefined || before.type !== range.type || before.last + 1 !== range.first) this.#ranges.push(range);
    else this.#ranges[this.#ranges.length - 1] = { ...range, first: before.first };
  }

  /** The smallest number of ranges, ordered by offset, because the broker rejects any other order. */
  get ranges(): readonly AcknowledgedRange[] {
    const inOrder = new Acknowledgements();
    for (const range of this.#ranges.toSorted((a, b) => a.first - b.first)) inOrder.add(range);
    return inOrder.#ranges;
  }
}
