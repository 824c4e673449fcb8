/**
 * The states of a share partition's records between its start and its end offset, as runs: adjacent records with the
 * same state form one run. There are no gaps between the runs.
 */

/**
 * Kafka's values of `ShareRecordState`. `acknowledged` and `archived` are final; `archiving` records are being copied to the
 * dead letter topic.
 */
export const shareRecordState = { available: 0, acquired: 1, acknowledged: 2, archiving: 3, archived: 4 } as const;
export type ShareRecordState = (typeof shareRecordState)[keyof typeof shareRecordState];

export interface OffsetRange {
  readonly first: number;
  readonly last: number;
}

export interface RecordStateRange extends OffsetRange {
  readonly state: ShareRecordState;
  readonly deliveries: number;
  /** The number of records in the first delivery of these records; the largest one if the run has several. */
  readonly originalLength: number;
  /** The member that has acquired the records; "" unless acquired. */
  readonly member: string;
  /** When the acquisition lock expires; 0 unless acquired. */
  readonly lockEndsMs: number;
  /** The new state while it is being stored. Until then no other member may acquire or acknowledge the records. */
  readonly next: ShareRecordState | undefined;
}

export const isFinalRecordState = (state: ShareRecordState): boolean =>
  state === shareRecordState.acknowledged || state === shareRecordState.archived;

export const offsetRangeLength = ({ first, last }: OffsetRange): number => last - first + 1;

/** `deliveries`: how often the records were delivered. */
export const newAvailableRecordRange = (range: OffsetRange, deliveries = 0): RecordStateRange => ({
  first: range.first,
  last: range.last,
  state: shareRecordState.available,
  deliveries,
  originalLength: offsetRangeLength(range),
  member: "",
  lockEndsMs: 0,
  next: undefined,
});

const isAlike = (one: RecordStateRange, other: RecordStateRange): boolean =>
  one.state === other.state &&
  one.deliveries === other.deliveries &&
  one.member === other.member &&
  one.lockEndsMs === other.lockEndsMs &&
  one.next === other.next;

export class RecordStateRanges {
  #runs: RecordStateRange[] = [];

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }

  clear(): void {
    this.#runs = [];
  }

  /** `run` must begin right after the last one. */
  append(run: RecordStateRange): void {
    this.#join(this.#runs.length, this.#runs.length, [run]);
  }

  /** The runs in the range, truncated to it. */
  *within({ first, last }: OffsetRange): Generator<RecordStateRange> {
    if (last < first) return;
    for (let at = this.#indexOf(first); at < this.#runs.length; at++) {
      const run = this.#runs[at] as RecordStateRange;
      if (run.first > last) return;
      yield run.first >= first && run.last <= last ? run : cut(run, { first, last });
    }
  }

  all(): readonly RecordStateRange[] {
    return this.#runs;
  }

  /** Changes the runs in the range; a run that extends beyond it is split. */
  update({ first, last }: OffsetRange, changed: (run: RecordStateRange) => RecordStateRange): void {
    if (last < first) return;
    const from = this.#indexOf(first);
    const pieces: RecordStateRange[] = [];
    let to = from;
    for (; to < this.#runs.length; to++) {
      const run = this.#runs[to] as RecordStateRange;
      if (run.first > last) break;
      if (run.first < first) pieces.push(cut(run, { first: run.first, last: first - 1 }));
      pieces.push(changed(cut(run, { first, last })));
      if (run.last > last) pieces.push(cut(run, { first: last + 1, last: run.last }));
    }
    this.#join(from, to, pieces);
  }

  dropBefore(offset: number): void {
    const at = this.#indexOf(offset);
    this.#runs = this.#runs.slice(at);
    const [first] = this.#runs;
    if (first !== undefined && first.first < offset) this.#runs[0] = cut(first, { first: offset, last: first.last });
  }

  /** Replaces the runs `from` to `to` with `pieces`, and merges equal neighbours. */
  #join(from: number, to: number, pieces: readonly RecordStateRange[]): void {
    const start = Math.max(0, from - 1);
    const joined: RecordStateRange[] = [];
    for (const run of [...this.#runs.slice(start, from), ...pieces, ...this.#runs.slice(to, to + 1)]) {
      const before = joined.at(-1);
      if (before !== undefined && isAlike(before, run)) joined[joined.length - 1] = merge(before, run);
      else joined.push(run);
    }
    this.#runs.splice(start, Math.min(this.#runs.length, to + 1) - start, ...joined);
  }

  /** The index of the run with the offset, or of the first one after it. */
  #indexOf(offset: number): number {
    let [low, high] = [0, this.#runs.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#runs[middle] as RecordStateRange).last < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function merge(before: RecordStateRange, run: RecordStateRange): RecordStateRange {
  return { ...before, last: run.last, originalLength: Math.max(before.originalLength, run.originalLength) };
}

function cut(run: RecordStateRange, { first, last }: OffsetRange): RecordStateRange {
  if (run.first >= first && run.last <= last) return run;
  return { ...run, first: Math.max(run.first, first), last: Math.min(run.last, last) };
}
