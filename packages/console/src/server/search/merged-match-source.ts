/**
 * The matches of all partitions, the newest first. A match comes when the others have been searched as far back in time,
 * and the order of a partition never changes.
 */
import type { PartitionPosition } from "../records/to-record-dto.ts";
import type { BackwardSearchMatchSource, SearchMatch } from "./backward-match-source.ts";

export class MergedSearchMatchSource<Kept extends SearchMatch> {
  readonly #partitions: readonly BackwardSearchMatchSource<Kept>[];

  constructor(partitions: readonly BackwardSearchMatchSource<Kept>[]) {
    this.#partitions = partitions;
    for (const each of partitions) each.prefetch();
  }

  /** The number of offsets before `positions`. */
  get left(): number {
    return this.#partitions.reduce((sum, { left, position, searched }) => sum + left + position - searched, 0);
  }

  /** Whether everything was searched, and all matches were taken. */
  get isOver(): boolean {
    return this.#partitions.every(({ head, left }) => head === undefined && left === 0);
  }

  /** All newer matches were found; undefined if the search has not begun or is complete. */
  get time(): number | undefined {
    const time = Math.max(...this.#partitions.filter(({ left }) => left > 0).map((each) => each.time));
    return Number.isFinite(time) ? time : undefined;
  }

  /** A search before these positions finds all matches that were not taken. */
  get positions(): PartitionPosition[] {
    return this.#partitions.map(({ partition, position }) => ({ partition, offset: position }));
  }

  /** Takes the matches whose order is known. */
  take(countMax: number): Kept[] {
    const taken: Kept[] = [];
    while (taken.length < countMax) {
      const newest = this.#newest();
      if (newest?.head === undefined || this.#behind(newest.headTime) !== undefined) break;
      taken.push(newest.head);
      newest.take();
    }
    return taken;
  }

  /** Searches one more response, of the partition where the next match may be. */
  async search(): Promise<void> {
    await this.#behind(this.#newest()?.headTime ?? Number.NEGATIVE_INFINITY)?.search();
  }

  #newest(): BackwardSearchMatchSource<Kept> | undefined {
    let newest: BackwardSearchMatchSource<Kept> | undefined;
    for (const each of this.#partitions)
      if (each.head !== undefined && each.headTime >= (newest?.headTime ?? Number.NEGATIVE_INFINITY)) newest = each;
    return newest;
  }

  /** Returns the partition that has to be searched first, because it may have a later match. */
  #behind(timestamp: number): BackwardSearchMatchSource<Kept> | undefined {
    let behind: BackwardSearchMatchSource<Kept> | undefined;
    for (const each of this.#partitions) {
      const mayHaveLater = each.head === undefined && each.left > 0 && each.time > timestamp;
      if (mayHaveLater && (behind === undefined || each.time > behind.time)) behind = each;
    }
    return behind;
  }
}
