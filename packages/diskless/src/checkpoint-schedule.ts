/**
 * Decides when a checkpoint is due, and runs its steps.
 *
 * Invariants: one checkpoint or deletion runs at a time; nothing is deleted until a journal object names the checkpoint
 * that replaces it.
 */
import { messageOf, readableSize, type World } from "@samsa/env";
import { checkpointPackBytesMax, deleteObjectsBeforeCheckpoint, writeCheckpoint } from "./checkpoint.ts";
import type { JournalResumePosition } from "./download.ts";
import type { JournalStore } from "./journal-store.ts";
import type { JournalWriter } from "./journal-writer.ts";
import { deleteOldProbeObjects } from "./store-probe.ts";
import { type CheckpointHeader, packObjectName } from "./stored-format.ts";

const journalBytesMax = 256_000_000;
const retryDelayMs = 10_000;

export interface CheckpointSchedulerOptions {
  readonly store: JournalStore;
  readonly writer: JournalWriter;
  readonly directory: string;
  readonly position: JournalResumePosition;
  readonly fence: number;
  readonly checkpointObjects: number;
}

export class CheckpointScheduler {
  /** The journal objects after the checkpoint. */
  objects: number;
  journalBytes: number;
  packBytes = 0;
  readonly #world: World;
  readonly #options: CheckpointSchedulerOptions;
  #checkpoint: CheckpointHeader | undefined;
  /** What the running checkpoint will replace. */
  #replaced = { number: 0, objects: 0, bytes: 0 };
  #sequence = 0;
  #isBusy = false;
  #notBeforeMs = Number.NEGATIVE_INFINITY;

  constructor(world: World, options: CheckpointSchedulerOptions) {
    const { position } = options;
    this.#world = world;
    this.#options = options;
    this.objects = position.objects;
    this.journalBytes = position.bytes;
    this.#use(position.checkpoint);
  }

  #use(checkpoint: CheckpointHeader | undefined): void {
    this.#checkpoint = checkpoint;
    this.packBytes = Object.values(checkpoint?.packs ?? {}).reduce((sum, size) => sum + size, 0);
  }

  /** Deletes what the predecessor has left behind, in the background. */
  begin(): void {
    void this.#runAlone(() => this.#deleteReplaced());
  }

  /** Called after each stored journal object. */
  stored(number: number, sizeInBytes: number): void {
    this.objects++;
    this.journalBytes += sizeInBytes;
    if (number > this.#replaced.number) {
      this.#startIfDue();
      return;
    }
    this.#replaced.objects++;
    this.#replaced.bytes += sizeInBytes;
  }

  #startIfDue(): void {
    const { position, checkpointObjects, writer } = this.#options;
    if (this.#isBusy || writer.hasEnded || this.#world.clock.monotonicMs() < this.#notBeforeMs) return;
    const hasShrunk = this.packBytes > 2 * position.tree.sizeInBytes + checkpointPackBytesMax;
    if (this.objects < checkpointObjects && this.journalBytes < journalBytesMax && !hasShrunk) return;
    void this.#runAlone(async () => {
      try {
        await this.write();
      } finally {
        // This includes the packs of a failed checkpoint. After the end, an object that names it may have been stored.
        if (!writer.hasEnded) await this.#deleteReplaced();
      }
    });
  }

  async #runAlone(work: () => Promise<void>): Promise<void> {
    const { clock, logger } = this.#world;
    this.#isBusy = true;
    try {
      await work();
    } catch (error) {
      if (!this.#options.writer.hasEnded)
        logger.error("A checkpoint of the diskless journal could not be written", { error });
      this.#notBeforeMs = clock.monotonicMs() + retryDelayMs;
    }
    this.#isBusy = false;
  }

  /** Resolves when a journal object names the new checkpoint. `progress` gets the bytes that are uploaded so far. */
  async write(progress?: (bytes: number) => void): Promise<void> {
    const { writer, directory, position, fence } = this.#options;
    const number = writer.seal();
    this.#replaced = { number, objects: this.objects, bytes: this.journalBytes };
    let uploaded = 0;
    const checkpoint = await writeCheckpoint({
      files: this.#world.files,
      directory,
      tree: position.tree,
      number,
      previous: this.#checkpoint,
      nextName: () => packObjectName(fence, ++this.#sequence),
      async put(key, content) {
        await writer.put(key, content);
        uploaded += content.length;
        progress?.(uploaded);
      },
    });
    await writer.nameCheckpoint(checkpoint.name);
    this.#use(checkpoint);
    this.objects -= this.#replaced.objects;
    this.journalBytes -= this.#replaced.bytes;
    this.#world.logger.debug("Checkpoint written", { number, uploaded: readableSize(uploaded) });
  }

  /** After a failure, the next checkpoint deletes the rest. */
  async #deleteReplaced(): Promise<void> {
    const { store, fence, position } = this.#options;
    try {
      await deleteObjectsBeforeCheckpoint(store, this.#checkpoint, { fence, previousFence: position.last.fence });
      await deleteOldProbeObjects(this.#world, store);
    } catch (error) {
      this.#world.logger.warn(`Obsolete journal objects in ${store.locationOf()} could not be deleted`, {
        problem: messageOf(error),
      });
    }
  }
}
