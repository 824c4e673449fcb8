/**
 * Limits the memory of the index pages that were read from disk. The oldest page is evicted first, but one that was
 * used meanwhile gets a second chance.
 *
 * Invariant: only data that can be read again is evicted; unwritten index entries are not in the cache.
 */

/** The objects of a page, so that the limit also holds for many tiny indexes. */
const pageOverheadBytes = 400;

export interface IndexPage {
  /** The cached pages of its index, by number. Only the cache changes this map. */
  readonly pages: Map<number, IndexPage>;
  readonly number: number;
  readonly bytes: Buffer;
  /** Set by each search that reads the page. */
  isUsed: boolean;
}

export class IndexCache {
  readonly #bytesMax: number;
  /** Oldest first. */
  readonly #pages = new Set<IndexPage>();
  #sizeInBytes = 0;

  constructor(options: { readonly bytesMax: number }) {
    this.#bytesMax = options.bytesMax;
  }

  get sizeInBytes(): number {
    return this.#sizeInBytes;
  }

  /** Replaces an older page with the same number. The new one is never evicted at once. */
  add(page: IndexPage): void {
    const replaced = page.pages.get(page.number);
    if (replaced !== undefined) this.remove(replaced);
    this.#sizeInBytes += page.bytes.length + pageOverheadBytes;
    if (this.#sizeInBytes > this.#bytesMax) this.#evict();
    this.#pages.add(page);
    page.pages.set(page.number, page);
  }

  #evict(): void {
    for (const oldest of this.#pages) {
      if (this.#sizeInBytes <= this.#bytesMax) return;
      if (!oldest.isUsed) {
        this.remove(oldest);
        continue;
      }
      oldest.isUsed = false;
      this.#pages.delete(oldest);
      this.#pages.add(oldest);
    }
  }

  remove(page: IndexPage): void {
    this.#pages.delete(page);
    page.pages.delete(page.number);
    this.#sizeInBytes -= page.bytes.length + pageOverheadBytes;
  }
}
