/** Partitions keys by their hashes, so that work on more keys than fit in memory takes one pass for each range. */

const hashCount = 2 ** 32;

export class HashRange {
  /** The memory for the keys of one pass. */
  readonly bytesMax: number;
  #start = 0;
  #width = hashCount;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  has(key: string): boolean {
    if (this.#width === hashCount) return true;
    const hash = hashOf(key);
    return hash >= this.#start && hash < this.#start + this.#width;
  }

  /** Leaves a quarter of the keys to later passes. */
  narrow(): void {
    this.#width = Math.ceil(this.#width * 0.75);
  }

  /** Moves to the keys of the next pass. Returns false if none are left. */
  advance(): boolean {
    this.#start += this.#width;
    return this.#start < hashCount;
  }
}

/** FNV-1a, with a final mix because the ranges depend on the high bits. */
function hashOf(key: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
  return Math.imul(hash ^ (hash >>> 15), 0x85ebca6b) >>> 0;
}
