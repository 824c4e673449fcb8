/**
 * Caches a live query's join lookups from one run (one execution of its SELECT) to the next. Most steps change one
 * source, and the next run looks up nearly the same keys in the other sources. Each lookup would otherwise read a block
 * of the store.
 */

import { entryBytes } from "../../common/values/value-bytes.ts";
import type { RangeRequest } from "../../engine/views/task/result-snapshot.ts";
import { ValueReader } from "../../storage/formats/read-row.ts";
import { rowBytesVersion } from "../../storage/formats/row-bytes-form.ts";
import type { KeyRange } from "../../storage/stores/key-ranges.ts";
import { lowerBound } from "../../storage/stores/lsm/layer.ts";
import type { StoreEntry } from "../../storage/stores/operator-store.ts";
import { compareKeys, rowText } from "../../storage/stores/sort-keys.ts";

/** The entries that a run found in the key range from `first` to `end`. The next run can reuse them. */
export interface Lookup {
  readonly first: string;
  readonly end: string;
  /** The batches of entries, serialized with `rowText` and concatenated. Objects would take five times the memory. */
  readonly batches: string;
}

type Read = (request: RangeRequest) => Iterable<readonly StoreEntry[]>;

const keptBytesMax = 16 * 1024;
const batchLength = 500;
const reader = new ValueReader(Buffer.alloc(1 + keptBytesMax, rowBytesVersion), true);

export const isLookup = ({ ranges, count, isBackward }: RangeRequest): boolean =>
  ranges.length > 1 && count === undefined && !isBackward;

export const bytesOfLookup = ({ first, end, batches }: Lookup): number =>
  entryBytes + first.length + end.length + batches.length;

/** The lookups of one run in one source. */
export class KeptLookups {
  readonly #earlier: readonly Lookup[];
  readonly #earlierFirsts: readonly string[];
  readonly #kept: Lookup[] = [];
  #bytes = 0;
  #lastFoundAt = 0;

  /** `earlier` is what `sorted` returned for the previous run. No key in its ranges may have changed since. */
  constructor(earlier: readonly Lookup[] = []) {
    this.#earlier = earlier;
    this.#earlierFirsts = earlier.map(({ first }) => first);
  }

  *read(request: RangeRequest, read: Read): Generator<readonly StoreEntry[], void, undefined> {
    const found: Lookup[] = [];
    let batch: StoreEntry[] = [];
    for (let at = 0; at < request.ranges.length; at++) {
      const range = request.ranges[at] as KeyRange;
      let lookup = this.#findEarlier(range);
      if (lookup !== undefined) appendEntries(lookup, batch);
      else {
        let batches = "";
        for (const part of read({ ...request, ranges: [range] })) {
          if (this.#bytes + batches.length <= keptBytesMax) batches += rowText(part);
          if (batch.push(...part) < batchLength) continue;
          yield batch;
          batch = [];
        }
        lookup = { first: range[0], end: range[1], batches };
      }
      this.#bytes += bytesOfLookup(lookup);
      if (this.#bytes <= keptBytesMax) found.push(lookup);
      // Ranges without entries take time too, so the caller regains control even if the batch is empty.
      if ((at + 1) % batchLength === 0) yield batch.splice(0);
    }
    yield batch;
    // The group watches all ranges of a request only if the run has read to its end, so only then are they kept.
    this.#kept.push(...found);
  }

  sorted(): Lookup[] {
    return this.#kept.toSorted((one, other) => compareKeys(one.first, other.first));
  }

  #findEarlier(range: KeyRange): Lookup | undefined {
    this.#lastFoundAt = lowerBound(this.#earlierFirsts, range[0], this.#lastFoundAt);
    const lookup = this.#earlier[this.#lastFoundAt];
    return lookup?.first === range[0] && lookup.end === range[1] ? lookup : undefined;
  }
}

function appendEntries({ batches }: Lookup, entries: StoreEntry[]): void {
  const end = batches === "" ? 0 : 1 + reader.bytes.latin1Write(batches, 1, batches.length);
  for (reader.at = 1; reader.at < end;) entries.push(...(reader.value() as readonly StoreEntry[]));
}
