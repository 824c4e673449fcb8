/**
 * Lets scans skip rows that are deleted in memory, but still on disk. Otherwise each scan near a closed window would
 * read all of it again, until the next merge.
 *
 * Invariant: memory has a change for each row of a run, so a scan also finds one that was set again.
 */
import type { StoreRow } from "../stores/rows.ts";
import type { CountedRange, LmdbStoreTable } from "./disk-table.ts";

/** Fewer rows cost less than a new read. */
const runRowsMin = 8;

/** `isDeleted` is set if the scan has looked it up. */
export type ScannedRow = readonly [...StoreRow, isDeleted?: boolean];

export class DeletedRuns {
  readonly #disk: LmdbStoreTable;
  readonly #isDeleted: (key: Buffer) => boolean;
  /** The last key of each run, by the direction of the scan and its first key. */
  readonly #ends = new Map<string, Buffer>();

  constructor(disk: LmdbStoreTable, isDeleted: (key: Buffer) => boolean) {
    this.#disk = disk;
    this.#isDeleted = isDeleted;
  }

  /** Must be called when changes leave the memory. */
  forget(): void {
    this.#ends.clear();
  }

  /** Yields the rows on disk, without those inside of known runs. Nothing may change meanwhile. */
  *scan(range: CountedRange): Generator<ScannedRow, void, undefined> {
    const start = range.isReversed ? "to" : "from";
    let run: { readonly id: string; rows: number } | undefined;
    let rows = this.#disk.range(range);
    for (let next = rows.next(); !next.done; next = rows.next()) {
      const [key, row] = next.value;
      const isDeleted = this.#isDeleted(key);
      if (isDeleted) {
        const id = start + key.toString("latin1");
        const end = this.#ends.get(id);
        run ??= { id, rows: 0 };
        if (++run.rows >= runRowsMin || end !== undefined) this.#ends.set(run.id, end ?? Buffer.from(key));
        if (end !== undefined) rows = this.#disk.range({ ...range, [start]: end });
      } else run = undefined;
      yield [key, row, isDeleted];
    }
  }
}
