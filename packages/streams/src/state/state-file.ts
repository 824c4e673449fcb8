/**
 * Checks an LMDB file for corruption. LMDB trusts its pages, so a corrupted one can crash the process or hide rows.
 *
 * All pages that lead to rows are checked, in about the order of the file: their format, the order of their keys, and
 * the checksums of rows. The layouts are those of `mdb.c`.
 */
import type { File, FileSystem } from "@samsa/env";
import { verifyAndStripRowChecksum } from "./row-bytes.ts";

const headerBytes = 24;
const nodeHeaderBytes = 8;
const treeBytes = 48;
const metaBytes = 168;
const magic = 0xbeef_c0de;
const kinds = { branch: 1, leaf: 2, overflow: 4 };
/** Flags of an entry: its value has its own pages, or is the root of another tree. */
const isLarge = 1;
const isTree = 2;
const noPage = 2n ** 64n - 1n;
/** The maximum number of leaf pages in memory. They are sorted by their position in the file and then checked. */
const leavesMax = 16_384;
const noKey = Buffer.alloc(0);

interface Tree {
  readonly root: number;
  readonly depth: number;
  readonly isOfRows: boolean;
  /** False for trees whose keys are numbers. */
  readonly isInOrder: boolean;
}

interface PageRange {
  readonly page: number;
  /** All keys on the page are at or after `first` and before `end`. */
  readonly first: Buffer;
  readonly end: Buffer | undefined;
}

export interface StateFileOptions {
  readonly files: FileSystem;
  /** Called after each page. If it returns a promise, it must be awaited before the next page. */
  readonly turn: (bytes: number) => Promise<void> | undefined;
}

/** Returns true if the file is not corrupted, or does not exist. */
export async function isStateFileValid(path: string, { files, turn }: StateFileOptions): Promise<boolean> {
  if ((await files.status(path)) === undefined) return true;
  const file = await files.open(path, "read");
  try {
    const pages = Pages.of(file, await file.size());
    return pages !== undefined && (await pages.areValid(turn));
  } catch (error) {
    // A corrupted length or position points outside of its page.
    if (Error.isError(error) && error.name === "RangeError") return false;
    throw error;
  } finally {
    await file.close();
  }
}

class Pages {
  readonly #file: File;
  readonly #pageBytes: number;
  readonly #lastPage: number;
  readonly #transaction: bigint;
  readonly #trees: Tree[];

  private constructor(file: File, meta: Buffer, pageBytes: number) {
    this.#file = file;
    this.#pageBytes = pageBytes;
    this.#lastPage = Number(meta.readBigUInt64LE(headerBytes + 120));
    this.#transaction = meta.readBigUInt64LE(headerBytes + 128);
    const free = treeAt(meta, headerBytes + 24, { isOfRows: false, isInOrder: false });
    this.#trees = [...free, ...treeAt(meta, headerBytes + 24 + treeBytes, { isOfRows: false, isInOrder: true })];
  }

  /** The first two pages are alternating headers; the one with the higher transaction id is valid. */
  static of(file: File, size: number): Pages | undefined {
    const first = metaAt(0, file);
    const pageBytes = first?.readUInt32LE(headerBytes + 24) ?? 0;
    const second = first && metaAt(pageBytes, file);
    if (first === undefined || second === undefined) return undefined;
    const [one, other] = [new Pages(file, first, pageBytes), new Pages(file, second, pageBytes)];
    // Reading past the end of the mapped file would crash the process.
    if (size < (Math.max(one.#lastPage, other.#lastPage) + 1) * pageBytes) return undefined;
    return one.#transaction > other.#transaction ? one : other;
  }

  async areValid(turn: StateFileOptions["turn"]): Promise<boolean> {
    // The list grows during the iteration, because a leaf can refer to other trees.
    for (const tree of this.#trees) {
      const leaves = this.#leavesOf(tree, { page: tree.root, first: noKey, end: undefined }, 1);
      for (let some = upTo(leavesMax, leaves); some.length > 0; some = upTo(leavesMax, leaves)) {
        for (const location of some.sort((one, other) => one.page - other.page)) {
          if (!this.#isLeafValid(tree, location)) return false;
          const pause = turn(this.#pageBytes);
          if (pause !== undefined) await pause;
        }
      }
    }
    return true;
  }

  *#leavesOf(tree: Tree, location: PageRange, depth: number): Generator<PageRange, void, undefined> {
    if (depth === tree.depth) {
      yield location;
      return;
    }
    const page = this.#read(location.page, kinds.branch);
    const entries = Array.from(entriesOf(page), (at) => ({
      // The first key of a branch page is empty.
      key: page.subarray(at + nodeHeaderBytes, keyEnd(page, at)),
      page: page.readUInt32LE(at) + page.readUInt16LE(at + 4) * 2 ** 32,
    }));
    for (const [number, entry] of entries.entries()) {
      const first = number === 0 ? location.first : entry.key;
      const end = entries[number + 1]?.key ?? location.end;
      if (tree.isInOrder && end !== undefined && first.compare(end) >= 0) throw new RangeError("keys are not sorted");
      yield* this.#leavesOf(tree, { page: entry.page, first, end }, depth + 1);
    }
  }

  #isLeafValid(tree: Tree, { page: number, first, end }: PageRange): boolean {
    const page = this.#read(number, kinds.leaf);
    let before: Buffer | undefined;
    for (const at of entriesOf(page)) {
      const valueStart = keyEnd(page, at);
      const key = page.subarray(at + nodeHeaderBytes, valueStart);
      if (tree.isInOrder) {
        if (before === undefined ? key.compare(first) < 0 : key.compare(before) <= 0) return false;
        before = key;
      }
      const flags = page.readUInt16LE(at + 4);
      const length = page.readUInt32LE(at);
      const value = flags & isLarge ? this.#largeValue(page, valueStart, length) : slice(page, valueStart, length);
      if (flags & isTree) this.#trees.push(...treeAt(value, 0, { isOfRows: isOfRows(key), isInOrder: true }));
      else if (tree.isOfRows && verifyAndStripRowChecksum(key, value) === undefined) return false;
    }
    return before === undefined || end === undefined || before.compare(end) < 0;
  }

  #largeValue(page: Buffer, at: number, length: number): Buffer {
    const first = Number(page.readBigUInt64LE(at));
    const count = Math.ceil((headerBytes + length) / this.#pageBytes);
    const pages = this.#read(first, kinds.overflow, count);
    if (pages.readUInt32LE(20) !== count) throw new RangeError("a value has the wrong length");
    return slice(pages, headerBytes, length);
  }

  #read(number: number, kind: number, count = 1): Buffer {
    if (number + count - 1 > this.#lastPage) throw new RangeError("a page number is beyond the last page");
    const bytes = Buffer.allocUnsafe(count * this.#pageBytes);
    const isAll = this.#file.readNow(bytes, number * this.#pageBytes) === bytes.length;
    const isRight = Number(bytes.readBigUInt64LE(0)) === number && bytes.readUInt16LE(18) === kind;
    if (!isAll || !isRight || bytes.readBigUInt64LE(8) > this.#transaction)
      throw new RangeError("a page has the wrong number");
    return bytes;
  }
}

function metaAt(position: number, file: File): Buffer | undefined {
  const bytes = Buffer.alloc(metaBytes);
  return file.readNow(bytes, position) < metaBytes || bytes.readUInt32LE(headerBytes) !== magic ? undefined : bytes;
}

/** Returns an empty list if the tree is empty. */
function treeAt(bytes: Buffer, at: number, kind: Pick<Tree, "isOfRows" | "isInOrder">): Tree[] {
  const root = bytes.readBigUInt64LE(at + 40);
  return root === noPage ? [] : [{ root: Number(root), depth: bytes.readUInt16LE(at + 6), ...kind }];
}

function isOfRows(name: Buffer): boolean {
  return name.toString("latin1").startsWith("rows of ");
}

/** Yields the positions of a page's entries, in the order of their keys. */
function* entriesOf(page: Buffer): Generator<number, void, undefined> {
  const [pointersEnd, entriesStart] = [page.readUInt16LE(20), page.readUInt16LE(22)];
  if (pointersEnd > entriesStart) throw new RangeError("a page has an invalid end");
  for (let location = 0; location < pointersEnd; location += 2) {
    const start = page.readUInt16LE(headerBytes + location);
    if (start < entriesStart) throw new RangeError("an entry is in free space");
    yield headerBytes + start;
  }
}

function keyEnd(page: Buffer, at: number): number {
  return at + nodeHeaderBytes + page.readUInt16LE(at + 6);
}

function upTo<Item>(countMax: number, items: Iterator<Item, void>): Item[] {
  const taken: Item[] = [];
  while (taken.length < countMax) {
    const next = items.next();
    if (next.done === true) break;
    taken.push(next.value);
  }
  return taken;
}

function slice(bytes: Buffer, start: number, length: number): Buffer {
  if (start + length > bytes.length) throw new RangeError("a value is longer than its page");
  return bytes.subarray(start, start + length);
}
