/**
 * The progress in processing a partition. All records below `doneOffset` are finished, in whatever order that happened.
 *
 * Invariant: `doneOffset` never passes an unfinished record that was started.
 */

interface Begun {
  readonly offset: number;
  readonly leaderEpoch: number;
  isDone: boolean;
  /** True if nobody waits for the record any longer. */
  isLetGo: boolean;
}

/** Where the next member would continue. */
export type ProcessedPosition = Pick<PartitionProgress, "doneOffset" | "leaderEpoch">;

/** Marks the records of an explicit commit as finished. */
type Claim = (progress: PartitionProgress) => void;

export class PartitionProgress {
  /** The offset at which the next member would continue. */
  doneOffset: number;
  /** The leader epoch of the record before that offset; -1 when it is unknown. */
  leaderEpoch: number;
  /** The number of open transactions that commit offsets of this partition. */
  transactions = 0;
  /** The position of the application's own commits; undefined before the first one. */
  byHand: (ProcessedPosition & { readonly metadata?: string | undefined }) | undefined;
  #begun: Begun[] = [];
  readonly #claims = new Set<Claim>();
  #waiting: (() => void)[] = [];

  constructor(offset: number, leaderEpoch = -1) {
    this.doneOffset = offset;
    this.leaderEpoch = leaderEpoch;
  }

  get isIdle(): boolean {
    return this.#begun.length === 0;
  }

  /** Must be called in the order of offsets. */
  begin(offset: number, leaderEpoch = -1): void {
    this.#begun.push({ offset, leaderEpoch, isDone: false, isLetGo: false });
  }

  /**
   * Joins the records that were started last into one unit of work. The last of them then stands for all, and for the
   * skipped offsets between them.
   */
  join(count: number): void {
    const joined = this.#begun.filter(({ isDone }) => !isDone).slice(-count);
    const [first, last] = [joined[0], joined.at(-1)];
    if (first === undefined || last === undefined) return;
    const start = this.#begun.indexOf(first);
    this.#begun.splice(start, this.#begun.indexOf(last) - start);
  }

  finish(offset: number, leaderEpoch: number): void {
    const found = this.#findUnfinished(offset);
    if (found !== undefined) found.isDone = true;
    else if (offset >= this.doneOffset && offset < (this.#begun[0]?.offset ?? Number.POSITIVE_INFINITY)) {
      // This record is one of several that were joined.
      this.doneOffset = offset + 1;
      this.leaderEpoch = leaderEpoch;
    }
    this.#moveOn();
  }

  /** Marks every record below the offset as finished, even one that was never started here. */
  finishBefore(offset: number, leaderEpoch: number): void {
    for (const each of this.#begun) if (each.offset < offset) each.isDone = true;
    this.#moveOn();
    if (offset <= this.doneOffset || offset > (this.#begun[0]?.offset ?? Number.POSITIVE_INFINITY)) return;
    this.doneOffset = offset;
    this.leaderEpoch = leaderEpoch;
  }

  /** Marks a record that the application commits itself. That does not revert its commit of a later one. */
  commit(offset: number, leaderEpoch: number): void {
    this.finish(offset, leaderEpoch);
    if (offset >= (this.byHand?.doneOffset ?? 0)) this.byHand = { doneOffset: offset + 1, leaderEpoch };
  }

  /** Sets exactly this offset as committed by the application. */
  commitBefore(offset: number, leaderEpoch: number, metadata?: string): void {
    this.finishBefore(offset, leaderEpoch);
    this.byHand = { doneOffset: offset, leaderEpoch, metadata };
  }

  #moveOn(): void {
    while (this.#begun[0]?.isDone === true) {
      const { offset, leaderEpoch } = this.#begun.shift() as Begun;
      if (offset < this.doneOffset) continue;
      this.doneOffset = offset + 1;
      this.leaderEpoch = leaderEpoch;
    }
    this.#notify();
  }

  /** Stops waiting for this record and all after it, which cannot be committed without it. */
  letGo(offset: number): void {
    for (const each of this.#begun) if (each.offset >= offset) each.isLetGo = true;
    this.#notify();
  }

  /** Stops waiting for this record alone. */
  letGoOnly(offset: number): void {
    const found = this.#findUnfinished(offset);
    if (found !== undefined) found.isLetGo = true;
    this.#notify();
  }

  /** A binary search, because any number of finished records can follow a slow one. */
  #findUnfinished(offset: number): Begun | undefined {
    let low = 0;
    for (let high = this.#begun.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((this.#begun[middle] as Begun).offset < offset) low = middle + 1;
      else high = middle;
    }
    while (this.#begun[low]?.offset === offset && this.#begun[low]?.isDone) low++;
    return this.#begun[low]?.offset === offset ? this.#begun[low] : undefined;
  }

  get #isAwaited(): boolean {
    return this.#begun.some(({ isDone, isLetGo }) => !isDone && !isLetGo);
  }

  #notify(): void {
    if (this.#waiting.length > 0 && !this.#isAwaited) for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /**
   * Treats the records of an explicit commit as finished for every other commit in the meantime. The caller reports at
   * the end whether it has succeeded.
   */
  claim(claim: Claim): (isCommitted: boolean) => void {
    this.#claims.add(claim);
    return (isCommitted) => {
      this.#claims.delete(claim);
      if (isCommitted) claim(this);
    };
  }

  /** The progress after all pending explicit commits. */
  get withClaims(): ProcessedPosition & Pick<PartitionProgress, "byHand"> {
    if (this.#claims.size === 0) return this;
    const later = new PartitionProgress(this.doneOffset, this.leaderEpoch);
    later.byHand = this.byHand;
    later.#begun = this.#begun.map((each) => ({ ...each }));
    for (const claim of this.#claims) claim(later);
    return later;
  }

  /** The position of the application's own commits, up to the first record that is still being processed. */
  get doneByHand(): ProcessedPosition | undefined {
    const done = this.withClaims;
    return done.byHand !== undefined && done.byHand.doneOffset > done.doneOffset ? done : done.byHand;
  }

  /**
   * Skips records that nobody processes; `leaderEpoch` is that of the last one. They count as finished when all records
   * before them are.
   */
  skipTo(offset: number, leaderEpoch: number): void {
    this.#begun.push({ offset: offset - 1, leaderEpoch, isDone: true, isLetGo: false });
    this.#moveOn();
  }

  /** Drops all records that were started. They are delivered again. */
  abandon(): void {
    this.#begun.length = 0;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /** Resolves when there is no unfinished record that somebody waits for. */
  async idle(): Promise<void> {
    if (this.#isAwaited) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }
}
