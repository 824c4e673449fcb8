/**
 * Keys ordered by their bytes, as latin1 strings, which compare like their bytes. Adding and finding keys stays fast
 * with many keys.
 */

export interface Latin1KeyRange {
  readonly from?: string | undefined;
  /** The last key (inclusive). */
  readonly to?: string | undefined;
  readonly isReversed?: boolean | undefined;
}

const blockKeysMax = 512;

export class SortedKeys {
  /** The keys in each block are sorted, and so are the blocks. Only the first one can be empty. */
  readonly #blocks: string[][] = [[]];

  get isEmpty(): boolean {
    return this.#blocks.length === 1 && this.#blocks[0]?.length === 0;
  }

  /** The key must not exist yet. */
  add(id: string): void {
    const at = this.#blockOf(id);
    const block = this.#blocks[at] as string[];
    const isLast = block.length === 0 || id > (block.at(-1) as string);
    if (block.length < blockKeysMax) {
      if (isLast) block.push(id);
      else block.splice(lowerBound(id, block), 0, id);
    } else if (isLast) {
      // Keys that are added in order leave full blocks behind.
      this.#blocks.splice(at + 1, 0, [id]);
    } else {
      this.#blocks.splice(at + 1, 0, block.splice(blockKeysMax / 2));
      this.add(id);
    }
  }

  delete(id: string): void {
    const at = this.#blockOf(id);
    const block = this.#blocks[at] as string[];
    const index = lowerBound(id, block);
    if (block[index] !== id) return;
    block.splice(index, 1);
    if (block.length === 0 && this.#blocks.length > 1) this.#blocks.splice(at, 1);
  }

  /** Returns at most `countMax` keys from `first` to `last`, both included. */
  between(first: string, last: string, countMax: number): string[] {
    const keys: string[] = [];
    for (let at = this.#blockOf(first); at < this.#blocks.length; at++) {
      const block = this.#blocks[at] as string[];
      for (let index = lowerBound(first, block); index < block.length; index++) {
        const id = block[index] as string;
        if (id > last || keys.push(id) === countMax) return keys;
      }
    }
    return keys;
  }

  /** Keys may be added or removed during the iteration. A removed key may still be returned. */
  *range({ from = "", to, isReversed = false }: Latin1KeyRange = {}): Generator<string, void, undefined> {
    let [first, end] = [from, to === undefined ? undefined : keyBehind(to)];
    for (;;) {
      const keys = isReversed ? this.#lastBefore(first, end) : this.#firstFrom(first, end);
      const last = keys.at(-1);
      if (last === undefined) return;
      yield* keys;
      if (isReversed) end = last;
      else first = keyBehind(last);
    }
  }

  /**
   * Returns some of the keys from `first` up to `end`, which is excluded, in order. The list is empty if there are no
   * more.
   */
  #firstFrom(first: string, end: string | undefined): string[] {
    let at = this.#blockOf(first);
    // All keys of the block may be before `first`.
    if (((this.#blocks[at] as string[]).at(-1) ?? "") < first) at++;
    const block = this.#blocks[at] ?? [];
    return block.slice(lowerBound(first, block), end === undefined ? block.length : lowerBound(end, block));
  }

  /** Like `#firstFrom`, but in reverse. */
  #lastBefore(first: string, end: string | undefined): string[] {
    let at = end === undefined ? this.#blocks.length - 1 : this.#blockOf(end);
    if (end !== undefined && at > 0 && this.#blocks[at]?.[0] === end) at--;
    const block = this.#blocks[at] as string[];
    return block.slice(lowerBound(first, block), end === undefined ? block.length : lowerBound(end, block)).reverse();
  }

  /** Returns the index of the last block that begins at or before the key, or 0. */
  #blockOf(id: string): number {
    let from = 0;
    let to = this.#blocks.length - 1;
    while (from < to) {
      const middle = (from + to + 1) >>> 1;
      if ((this.#blocks[middle]?.[0] as string) <= id) from = middle;
      else to = middle - 1;
    }
    return from;
  }
}

/** Returns the next possible string after `id`. */
function keyBehind(id: string): string {
  return `${id}\0`;
}

/** Returns the index of the first key that is not before `id`. */
function lowerBound(id: string, keys: readonly string[]): number {
  let from = 0;
  let to = keys.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if ((keys[middle] as string) < id) from = middle + 1;
    else to = middle;
  }
  return from;
}
