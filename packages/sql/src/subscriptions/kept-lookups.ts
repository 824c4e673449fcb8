/**
 * The entries that a run has looked up by the keys of a join. Most steps touch one source of a query, and its next run
 * looks up nearly the same keys in the others. Each would cost a block of the store.
 */
import { toBufferView } from "@samsa/values";
import { decodeRowBytes } from "../formats/read-row.ts";
import { encodeRowBytes } from "../formats/write-row.ts";
import type { StoreEntry } from "../storage/operator-store.ts";
import { estimateBytes } from "../values/value-bytes.ts";
import type { RangeRequest } from "../views/task/result-snapshot.ts";

type Lookup = readonly [first: string, end: string, entries: readonly StoreEntry[]];
type Read = (request: RangeRequest) => Iterable<readonly StoreEntry[]>;

/** As objects. Between two runs they are a text, which for narrow rows has about a fifth of that. */
const keptBytesMax = 64 * 1024;
const batchLength = 500;

export const isLookup = ({ ranges, count, isBackward }: RangeRequest): boolean =>
  ranges.length > 1 && count === undefined && !isBackward;

/** Those of one run in one source. */
export class KeptLookups {
  /** By their first keys. */
  readonly #earlier = new Map<string, Lookup>();
  readonly #kept: Lookup[] = [];
  #bytes = 0;

  /** `earlier` is from `encode`. No key of its ranges may have changed since. */
  constructor(earlier: string | undefined) {
    const lookups = earlier === undefined ? [] : (decodeRowBytes(Buffer.from(earlier, "latin1")) as readonly Lookup[]);
    for (const lookup of lookups) this.#earlier.set(lookup[0], lookup);
  }

  *read(request: RangeRequest, read: Read): Generator<readonly StoreEntry[], void, undefined> {
    const found: Lookup[] = [];
    let batch: StoreEntry[] = [];
    for (const [at, range] of request.ranges.entries()) {
      const [first, end] = range;
      const known = this.#earlier.get(first);
      const entries: StoreEntry[] = [];
      this.#bytes += estimateBytes(range);
      for (const part of known?.[1] === end ? [known[2]] : read({ ...request, ranges: [range] })) {
        if (this.#bytes <= keptBytesMax) this.#bytes += estimateBytes(part);
        if (this.#bytes <= keptBytesMax) entries.push(...part);
        if (batch.push(...part) < batchLength) continue;
        yield batch;
        batch = [];
      }
      if (this.#bytes <= keptBytesMax) found.push([first, end, entries]);
      // Empty ranges take time too.
      if ((at + 1) % batchLength === 0) yield batch.splice(0);
    }
    yield batch;
    // The read set has all of a request only if the run has read it to its end.
    this.#kept.push(...found);
  }

  encode(): string | undefined {
    return this.#kept.length === 0 ? undefined : toBufferView(encodeRowBytes(this.#kept)).toString("latin1");
  }
}
