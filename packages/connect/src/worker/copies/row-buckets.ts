/** Finds where two sets of rows differ, in any order and in constant memory. Rows are divided into buckets by their names. */
import { crc32c } from "@samsa/protocol/records";
import type { TargetRow } from "../../connector/rows/comparable.ts";

const bucketCount = 2 ** 18;

/** A CRC is linear, so the differences of several rows could cancel each other without this step of MurmurHash3. */
function hashOf(text: string): number {
  let hash = crc32c(Buffer.from(text));
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

export const bucketOf = (name: string): number => hashOf(name) % bucketCount;

export class RowBuckets {
  /** The hashes of the source's rows minus those of the target's, modulo 2^32. */
  readonly #sums = new Uint32Array(bucketCount);
  readonly #rows = new Uint32Array(bucketCount);

  add(rows: readonly TargetRow[], side: "source" | "target"): void {
    for (const { name, content } of rows) {
      const bucket = bucketOf(name);
      const hash = hashOf(`${name}\0${content}`);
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
