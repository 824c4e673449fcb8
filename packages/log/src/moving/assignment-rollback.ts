/**
 * Corrects the controller after a failed or cancelled move: the replica's new directory was already reported, so the
 * old one is reported again, whatever its state. Otherwise, if the node starts without the old directory, it would
 * mistake the incomplete copy for the whole log.
 *
 * Invariants: the report is repeated until the controller accepts it or `stop` is called; once `stop` has resolved, no
 * report is in flight that could overtake the next one.
 */
import type { World } from "@samsa/env";
import { errorWithStack } from "../files/storage-error.ts";
import { InterruptibleWait } from "../long-work/interruptible-wait.ts";
import type { AssignDirectory } from "./replica-move.ts";

const retryMs = 1000;

export class DirectoryAssignmentRollback {
  readonly #world: World;
  readonly #pauses: InterruptibleWait;
  #isStopped = false;
  readonly ended: Promise<void>;

  constructor(world: World, assign: AssignDirectory, directoryId: string) {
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

  async #run(assign: AssignDirectory, directoryId: string): Promise<void> {
    while (!this.#isStopped) {
      if (await this.#isTaken(assign, directoryId)) return;
      if (!this.#isStopped) await this.#pauses.wait(retryMs);
    }
  }

  async #isTaken(assign: AssignDirectory, directoryId: string): Promise<boolean> {
    try {
      return await assign(directoryId);
    } catch (error) {
      this.#world.logger.warn("the controller could not be notified of a cancelled replica move", {
        problem: errorWithStack(error),
      });
      return false;
    }
  }
}
