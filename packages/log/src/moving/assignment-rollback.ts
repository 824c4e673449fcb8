/**
 * Corrects the controller after a failed or cancelled move: the replica's new directory was already reported, so the
 * old one is reported again, whatever its state. Otherwise, if the node starts without the old directory, it would
 * mistake the incomplete copy for the whole log.
 *
 * Invariants: the report is repeated until the controller accepts it or `stop` is called; once `stop` has resolved, no
 * report is in flight that could overtake the next one.
 */
import type { World } from "@samsa/env";
import { formatErrorWithStack } from "../files/storage-error.ts";
import { InterruptibleWait } from "../long-work/interruptible-wait.ts";
import type { DirectoryAssigner } from "./replica-move.ts";

const retryMs = 1000;

export class DirectoryAssignmentRollback {
  readonly #world: World;
  readonly #pauses: InterruptibleWait;
  #isStopped = false;
  readonly ended: Promise<void>;

  constructor(world: World, assign: DirectoryAssigner, directoryId: string) {
    this.#world = world;
    this.#pauses = new InterruptibleWait(world.clock);
    this.ended = this.#run(assign, directoryId);
  }

  /** Resolves when the controller has responded to the last report. */
  stop(): Promise<void> {
    this.#isStopped = true;
    this.#pauses.wake();
    return this.ended;
  }

  async #run(assign: DirectoryAssigner, directoryId: string): Promise<void> {
    while (!this.#isStopped) {
      if (await this.#isTaken(assign, directoryId)) return;
      if (!this.#isStopped) await this.#pauses.wait(retryMs);
    }
  }

  async #isTaken(assign: DirectoryAssigner, directoryId: string): Promise<boolean> {
    try {
      return await assign(directoryId);
    } catch (error) {
      this.#world.logger.warn("the controller could not be notified of a cancelled replica move", {
        problem: formatErrorWithStack(error),
      });
      return false;
    }
  }
}
