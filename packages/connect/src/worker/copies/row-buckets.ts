/** Finds where two sets of rows differ, in any order and in constant memory. Rows are divided into buckets by their names. */

export interface RowDigest {
  readonly name: string;
  /** One for each column. */
  readonly hashes: readonly number[];
}

const bucketCount = 2 ** 18;

/** It is not linear, so the differences of several values or rows do not cancel each other. */
function mix(hash: number, input: number): number {
  const mixed = Math.imul(hash ^ input, 0x85ebca6b);
  const spread = Math.imul(mixed ^ (mixed >>> 15), 0xc2b2ae35);
  return spread ^ (spread >>> 16);
}

/** A call of a native hash would take longer than this does for a usual value. */
export function hashOf(text: string | null): number {
  if (text === null) return 0;
  let hash = mix(-1, text.length);
  for (let at = 0; at < text.length; at++) hash = mix(hash, text.charCodeAt(at));
  return hash;
}

export const bucketOf = (name: string): number => hashOf(name) & (bucketCount - 1);

export class RowBuckets {
  /** The hashes of the source's rows minus those of the target's, modulo 2^32. */
  readonly #sums = new Uint32Array(bucketCount);
  readonly #rows = new Uint32Array(bucketCount);

  add(rows: readonly RowDigest[], side: "source" | "target"): void {
    for (const { name, hashes } of rows) {
      const bucket = bucketOf(name);
      const hash = hashes.reduce(mix, mix(hashOf(name), 1));
      this.#sums[bucket] = (this.#sums[bucket] ?? 0) + (side === "source" ? hash : -hash);
      this.#rows[bucket] = (this.#rows[bucket] ?? 0) + 1;
    }
  }

  /** Yields the buckets that differ, in groups with about `rowsMax` rows of both sides. */
  *differing(rowsMax: number): Generator<ReadonlySet<number>> {
    let [group, rows] = [new Set<number>(), 0];
    for (let bucket = 0; bucket < bucketCount; bucket++) {
      if (this.#sums[bucket] === 0) continue;
      group.add(bucket);
      rows += this.#rows[bucket] ?? 0;
      if (rows < rowsMax) continue;
      yield group;
      [group, rows] = [new Set(), 0];
    }
    if (group.size > 0) yield group;
  }
}
