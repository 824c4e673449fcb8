/**
 * Notices changes under names that no poll finds: a file that comes and goes between two polls, and on Linux also writes
 * to a deleted file. It depends on the notifications of the operating system, which can be missing.
 */
import type { Clock, FileSystem } from "@samsa/env";
import { fileIdOf } from "../file-glob.ts";

/** A notification can arrive a poll earlier or later than the listing that explains it. */
const pollsAround = 2;
/** The two notifications of a rename arrive within this time. */
const renameMsMax = 50;
/** Further names are ignored until the next polls. */
const changesMax = 100_000;

export interface UnseenFileWatcherOptions {
  readonly files: FileSystem;
  readonly clock: Clock;
  /** The folder as the setting has it, with its last slash. */
  readonly prefix: string;
  isOwn(filename: string): boolean;
  /** Whether a file is still read after this rename. */
  isFollowed(from: string, to: string): boolean;
}

export class UnseenFileWatcher {
  readonly #options: UnseenFileWatcherOptions;
  /** The number of polls since the last change of each name. */
  readonly #changes = new Map<string, number>();
  /** The names that the last polls have found. */
  #found: readonly ReadonlySet<string>[] = [];
  #renamed: { readonly filename: string; readonly atMs: number } | undefined;
  #watched: { readonly id: string | undefined; readonly stop: (() => void) | undefined } | undefined;

  constructor(options: UnseenFileWatcherOptions) {
    this.#options = options;
  }

  /** Call it before each poll, because the folder can be created or replaced at any time. */
  async watch(path: string): Promise<void> {
    const { files, prefix } = this.#options;
    const status = await files.status(path);
    if (status === undefined || (this.#watched !== undefined && this.#watched.id === fileIdOf(status))) return;
    this.close();
    const stop = files.watchDirectory?.(path, (name, isRenamed) => this.#changed(prefix + name, isRenamed));
    this.#watched = { id: fileIdOf(status), stop };
  }

  /** `found`: the names that a poll has listed, or whose files are open. Returns the changed names that none has found. */
  takeUnseen(found: ReadonlySet<string>): string[] {
    this.#found = [found, ...this.#found.slice(0, pollsAround)];
    const unseen: string[] = [];
    for (const [filename, polls] of this.#changes) {
      const isFound = this.#found.some((names) => names.has(filename));
      if (isFound || polls + 1 === pollsAround) this.#changes.delete(filename);
      else this.#changes.set(filename, polls + 1);
      if (!isFound && polls + 1 === pollsAround) unseen.push(filename);
    }
    return unseen;
  }

  close(): void {
    this.#watched?.stop?.();
    this.#watched = undefined;
  }

  #changed(filename: string, isRenamed: boolean): void {
    const { clock, isOwn, isFollowed } = this.#options;
    const atMs = clock.monotonicMs();
    const from = this.#renamed;
    if (isRenamed && from !== undefined && atMs - from.atMs <= renameMsMax && isFollowed(from.filename, filename))
      this.#changes.delete(from.filename);
    this.#renamed = isRenamed ? { filename, atMs } : undefined;
    if (isOwn(filename) && this.#changes.size < changesMax) this.#changes.set(filename, 0);
  }
}
