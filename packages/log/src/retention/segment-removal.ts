/**
 * Removes segments: their files are renamed to `.deleted` at once and removed after `file.delete.delay.ms`. If the node
 * stops before that, the next load removes them.
 *
 * Invariants: when `markDeleted` has resolved, the next start ignores the segment, and its files are closed except for
 * operations in progress; reads with several steps restart. A file is closed before its last name is removed, because
 * closing it afterwards would free its blocks on the event loop's thread.
 */
import type { Timer } from "@samsa/env";
import type { CachedFileHandle } from "../files/file-cache.ts";
import { deletedSuffix, offsetFileName, snapshotSuffix } from "../files/file-names.ts";
import { asFileSystemError } from "../files/storage-error.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { LogSegment } from "../segments/segment.ts";

export class SegmentRemover {
  readonly #state: PartitionLogState;
  /** The files that each timer will remove. */
  readonly #waiting = new Map<Timer, readonly CachedFileHandle[]>();
  #removing: Promise<void> = Promise.resolve();
  /** Removals are not paced while somebody waits for them. */
  #waiters = 0;

  constructor(state: PartitionLogState) {
    this.#state = state;
  }

  /** The segments must already be removed from the partition's list. Rejects with `FileSystemError`. */
  async markDeleted(
    segments: readonly LogSegment[],
    options: { readonly keepSnapshotAt?: number } = {},
  ): Promise<void> {
    const marked: CachedFileHandle[] = [];
    for (const segment of segments) {
      for (const index of segment.indexes) index.unload();
      for (const file of segment.files) if (await this.#mark(file)) marked.push(file);
      if (segment.baseOffset !== options.keepSnapshotAt) await this.#markSnapshot(segment.baseOffset, marked);
    }
    this.#state.directoryChanged = true;
    // Close the files only when all are marked: if a full disk prevents that, they remain in use.
    for (const file of marked) void file.close();
    this.#removeLater(marked);
  }

  /**
   * Returns false if the file does not exist. Returns true if an earlier attempt, aborted by a full disk, has already
   * marked it.
   */
  async #mark(file: CachedFileHandle): Promise<boolean> {
    if (file.path.endsWith(deletedSuffix)) return true;
    if ((await this.#state.context.world.files.status(file.path)) === undefined) return false;
    await file.rename(file.path + deletedSuffix);
    return true;
  }

  /** Also removes the snapshot from the list, because a flush would otherwise recreate it as an empty file. */
  async #markSnapshot(endOffset: number, marked: CachedFileHandle[]): Promise<void> {
    const { context, directory, snapshots } = this.#state;
    if (!snapshots.delete(endOffset)) return;
    const { files } = context.world;
    const file = context.fileCache.file(directory, offsetFileName(endOffset, snapshotSuffix));
    try {
      if ((await files.status(file.path)) === undefined) return;
      await files.rename(file.path, file.path + deletedSuffix);
    } catch (error) {
      snapshots.add(endOffset);
      throw error;
    }
    file.moved(file.path + deletedSuffix);
    marked.push(file);
  }

  #removeLater(marked: readonly CachedFileHandle[]): void {
    const { clock } = this.#state.context.world;
    const due = (): void => {
      this.#waiting.delete(timer);
      this.#removing = this.#removing.then(() => this.#remove(marked));
    };
    const timer = clock.setTimer(this.#state.config.fileDeleteDelayMs, due, { background: true });
    this.#waiting.set(timer, marked);
  }

  async #remove(marked: readonly CachedFileHandle[]): Promise<void> {
    try {
      for (const file of marked) {
        await file.close();
        await this.#removeOne(file.path);
      }
    } catch (error) {
      this.#state.fail(asFileSystemError(error));
    }
  }

  /** A later segment with the same name may have overwritten the marked file, which is then already removed. */
  async #removeOne(path: string): Promise<void> {
    try {
      await this.#state.context.remover.remove(path, () => this.#waiters > 0);
    } catch (error) {
      const failure = asFileSystemError(error);
      if (failure.code !== "ENOENT") throw failure;
    }
  }

  /** Files that are still marked are left for the next load. Resolves when no removal is in progress. */
  async stop(): Promise<void> {
    for (const timer of this.#waiting.keys()) timer.cancel();
    this.#waiting.clear();
    this.#waiters++;
    await this.#removing;
    this.#waiters--;
  }

  /** Removes all marked files now, because no reader needs them. */
  async removeAllNow(): Promise<void> {
    const marked = [...this.#waiting.values()].flat();
    await this.stop();
    this.#removing = this.#remove(marked);
    await this.stop();
  }
}
