/**
 * Divides the threads of the pool among the directories of a node (docs/internals/event-loop.md#the-pools-threads).
 * The pool has one queue without priorities, so the calls of a slow disk wait here instead.
 *
 * Invariant: in a pool of `threadsNeeded`, a call only waits for calls of the same kind in the same directory.
 */
import { ConcurrencyLimit } from "./common/concurrency-limit.ts";

/** `sync` is whatever waits for the disk's journal, also a rename or a removal. */
export type CallKind = "read" | "write" | "sync";
export type ThreadShare = Readonly<Record<CallKind, ConcurrencyLimit>>;

type Sizes = Readonly<Record<CallKind, number>>;

const logDirectorySizes: Sizes = { read: 4, write: 8, sync: 8 };
/** The metadata log and a store in a folder need few calls at a time. No share is smaller than this. */
const smallSizes: Sizes = { read: 2, write: 2, sync: 2 };
/** For compression, name lookups and files outside all shares. */
const otherThreads = 6;

const sumOf = ({ read, write, sync }: Sizes): number => read + write + sync;

export function threadsNeeded(logDirectories: number): number {
  return logDirectories * sumOf(logDirectorySizes) + 2 * sumOf(smallSizes) + otherThreads;
}

export function callKindOf(operation: string): CallKind {
  if (["read", "size", "status", "list", "space"].includes(operation)) return "read";
  return ["write", "truncate", "open", "close"].includes(operation) ? "write" : "sync";
}

export class ThreadShares {
  readonly #threads: number;
  readonly #others: ThreadShare;
  /** By path with a slash at its end, longest first. */
  #owned: [prefix: string, share: ThreadShare][] = [];

  constructor(threads: number) {
    this.#threads = threads;
    this.#others = shareOf({ read: threads / 2, write: Number.POSITIVE_INFINITY, sync: Number.POSITIVE_INFINITY });
  }

  /** The shares grow and shrink with the pool. */
  addLogDirectories(paths: readonly string[]): void {
    const scale = this.#threads / threadsNeeded(paths.length);
    const scaled = (kind: CallKind): number => Math.max(smallSizes[kind], logDirectorySizes[kind] * scale);
    for (const path of paths) this.#add(path, { read: scaled("read"), write: scaled("write"), sync: scaled("sync") });
  }

  /** For the metadata log and for a store. The folder may be inside a log directory. */
  addFolder(path: string): void {
    this.#add(path, smallSizes);
  }

  of(path: string): ThreadShare {
    const inside = `${path}/`;
    return this.#owned.find(([prefix]) => inside.startsWith(prefix))?.[1] ?? this.#others;
  }

  #add(path: string, sizes: Sizes): void {
    const owned = new Map(this.#owned).set(`${path}/`, shareOf(sizes));
    this.#owned = [...owned].sort(([one], [other]) => other.length - one.length);
  }
}

function shareOf({ read, write, sync }: Sizes): ThreadShare {
  return { read: new ConcurrencyLimit(read), write: new ConcurrencyLimit(write), sync: new ConcurrencyLimit(sync) };
}
