/**
 * An operator's state in *pages*, which are changed in place. A page has the entries of one range of keys, and is one
 * row of the task's store. This store serves views in stages, one-off queries, and small or ascending state. The pages
 * in use are kept in memory until `save`, so an idle view keeps none.
 */

import type { Row } from "../../common/values/sql-value.ts";
import { decodeRowBytes } from "../formats/read-row.ts";
import { encodeRowBytes } from "../formats/write-row.ts";
import { keyBytes, type OperatorStore, type PageStorage, type StoreEntry } from "./operator-store.ts";
import { Page } from "./page.ts";
import { afterAllKeys } from "./sort-keys.ts";
import { plainLayout, type StoreLayout } from "./store-layout.ts";

/** The key under which `size` is stored. The keys of pages begin with a zero byte. */
const sizeKey = keyBytes("\xff");
const pageEntriesMax = 128;
/** The pages are saved and dropped when they have this size. */
const cacheBytesMax = 1024 * 1024;
/** What a page and a change count at least. The buffer of the operator's input limits the size of changed rows. */
const overheadBytes = 128;

export class PagedStore implements OperatorStore {
  timestamp = 0;
  readonly layout: StoreLayout = plainLayout;
  readonly #context: PageStorage;
  /** In the order of their keys. */
  #pages: Page[] = [];
  #cachedBytes = 0;
  #unsavedGrowth = 0;
  /** The result of the last `#seek`, because most writes follow a read of their key. */
  #key: string | undefined;
  #pageIndex = 0;
  #index = 0;

  constructor(context: PageStorage) {
    this.#context = context;
  }

  get size(): number {
    const saved = this.#context.rows.get(sizeKey);
    return (saved === undefined ? 0 : Number(decodeRowBytes(saved.value)[0])) + this.#unsavedGrowth;
  }

  get(key: string): Row | undefined {
    const page = this.#seek(key);
    return page.keys[this.#index] === key ? page.valueAt(this.#index) : undefined;
  }

  put(key: string, value: Row | undefined): void {
    const growth = this.write(key, value);
    this.#unsavedGrowth += growth;
  }

  /** Returns the change of the number of entries. */
  write(key: string, value: Row | undefined): number {
    const page = this.#seek(key);
    const exists = page.keys[this.#index] === key;
    if (value === undefined) page.remove(this.#index, Number(exists));
    else if (exists) page.replace(this.#index, value);
    else page.insert(this.#index, key, value);
    this.#cachedBytes += overheadBytes;
    if (page.keys.length > pageEntriesMax) {
      this.#pages.splice(this.#pageIndex, 0, page.split());
      this.#key = undefined;
    }
    return Number(value !== undefined) - Number(exists);
  }

  *scan(first: string, last: string = first): Generator<StoreEntry, void, undefined> {
    const end = last + afterAllKeys;
    for (let page = this.#seek(first); ;) {
      const key = page.keys[this.#index];
      if ((key ?? page.upTo) >= end) return;
      if (key === undefined) page = this.#seek(`${page.upTo}\0`);
      else {
        this.#key = key;
        yield [key, page.valueAt(this.#index)];
        page = this.#seek(key);
        if (page.keys[this.#index] === key) this.#index++;
        this.#key = undefined;
      }
    }
  }

  lastBefore(prefix: string, end: string): StoreEntry | undefined {
    let page = this.#seek(end);
    let index = this.#index - 1;
    for (; index < 0 && page.after >= prefix; index = page.keys.length - 1) page = this.#seek(page.after);
    const key = index < 0 ? "" : (page.keys[index] as string);
    return key >= prefix ? [key, page.valueAt(index)] : undefined;
  }

  *clear(first: string, last: string = first): Generator<void, void, undefined> {
    const end = last + afterAllKeys;
    for (let page = this.#seek(first); ; page = this.#seek(`${page.upTo}\0`)) {
      const count = page.indexOf(end) - this.#index;
      page.remove(this.#index, count);
      this.#unsavedGrowth -= count;
      if (page.upTo >= end) return;
      yield;
    }
  }

  save(): void {
    for (const page of this.#pages) page.save(this.#set);
    if (this.#unsavedGrowth !== 0) this.#set(sizeKey, encodeRowBytes([this.size]) as Buffer);
    this.#pages = [];
    this.#cachedBytes = 0;
    this.#unsavedGrowth = 0;
    this.#key = undefined;
  }

  readonly #set = (key: Buffer, value: Buffer | null): void => {
    const { timestamp } = this;
    this.#context.writeChange(key, value, timestamp);
    this.#context.rows.set(key, value && { value, timestamp });
  };

  /** Returns the page of the key, and sets `#index` to its position there. */
  #seek(key: string): Page {
    if (key === this.#key) return this.#pages[this.#pageIndex] as Page;
    if (this.#cachedBytes > cacheBytesMax) this.save();
    let page = this.#pages[this.#pageIndex];
    if (page === undefined || key > page.upTo || key <= page.after) page = this.#turnTo(key);
    this.#key = key;
    this.#index = page.indexOf(key);
    return page;
  }

  #turnTo(key: string): Page {
    const pages = this.#pages;
    let low = 0;
    for (let high = pages.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((pages[middle] as Page).upTo < key) low = middle + 1;
      else high = middle;
    }
    this.#pageIndex = low;
    const next = pages[low];
    if (next !== undefined && next.after < key) return next;
    const page = Page.read(this.#context.rows, key);
    pages.splice(low, 0, page);
    this.#cachedBytes += overheadBytes + page.storedBytes;
    return page;
  }
}
