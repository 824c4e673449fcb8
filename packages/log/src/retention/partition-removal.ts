/**
 * Removes whole partition directories. A directory is first renamed to `-delete`, so that the next start ignores it,
 * and its files are removed after `file.delete.delay.ms`. If the node stops before that, the next start removes them.
 */

import type { Timer, World } from "@samsa/env";
import { deletedDirectoryName, logSuffix, parentDirectoryOf } from "../files/file-names.ts";
import type { PacedFileRemover } from "../pacing/paced-removal.ts";
import type { PartitionLog } from "../partition-log.ts";

/** Returns the path to which a deleted partition's directory is renamed, in the log directory `parent`. */
export function deletedPartitionPath({ random }: World, parent: string, { topic, partition }: PartitionLog): string {
  return `${parent}/${deletedDirectoryName(topic, partition, random.bytes(16).toString("hex"))}`;
}

/** Marks a closed log as deleted, durably. Resolves to its new path. Rejects with `FileSystemError`. */
export async function markLogDeleted(world: World, log: PartitionLog): Promise<string> {
  const removed = await renameLogAsDeleted(world, log);
  await world.files.syncDirectory(parentDirectoryOf(log.directory));
  return removed;
}

/** Like `markLogDeleted`, but durable only after the next `syncDirectory` of the log directory. */
export async function renameLogAsDeleted(world: World, log: PartitionLog): Promise<string> {
  const removed = deletedPartitionPath(world, parentDirectoryOf(log.directory), log);
  await world.files.rename(log.directory, removed);
  return removed;
}

export class PartitionRemover {
  readonly #world: World;
  readonly #removers: ReadonlyMap<string, PacedFileRemover>;
  readonly #timers = new Set<Timer>();
  /** Directories are removed one at a time, so that many of them do not occupy the whole thread pool. */
  #removing: Promise<void> = Promise.resolve();
  #isStopped = false;

  /** `removers`: by log directory. */
  constructor(world: World, removers: ReadonlyMap<string, PacedFileRemover>) {
    this.#removers = removers;
    this.#world = world;
  }

  /** Closes the log and marks it as deleted. Rejects with `FileSystemError`. */
  async remove(log: PartitionLog): Promise<void> {
    await log.abandon();
    this.removeLater(await markLogDeleted(this.#world, log), log.config.fileDeleteDelayMs);
  }

  /** `directory` must already have its `-delete` name. */
  removeLater(directory: string, delayMs: number): void {
    if (this.#isStopped) return;
    const due = (): void => {
      this.#timers.delete(timer);
      this.#removing = this.#removing.then(() => this.#removeNow(directory));
    };
    const timer = this.#world.clock.setTimer(delayMs, due, { background: true });
    this.#timers.add(timer);
  }

  async #removeNow(directory: string): Promise<void> {
    if (this.#isStopped) return;
    try {
      const remover = this.#removers.get(parentDirectoryOf(directory));
      for (const name of await this.#world.files.list(directory))
        if (name.includes(logSuffix)) await remover?.remove(`${directory}/${name}`, () => this.#isStopped);
      await this.#world.files.removeTree(directory);
    } catch (error) {
      this.#world.logger.warn("the directory of a deleted partition could not be removed", {
        directory,
        problem: String(error),
      });
    }
  }

  /** Directories that are not removed yet are left for the next start. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    await this.#removing;
  }
}
