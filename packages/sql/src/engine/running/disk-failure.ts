/**
 * Remembers that the state disk has failed a query, and reports that as a problem. A restart succeeds also on a full
 * disk, and the application fails only at its next write. So the problem outlasts the restarts.
 */
import { FileSystemError, messageOf, type World } from "@samsa/env";
import { createProblem, type Problem } from "@samsa/health/problems";

/** The longest delay of a restart after such a failure, so that it soon finds new room. */
const restartMsMax = 15_000;
/** How long a failure is reported. This time covers the delay of the restart, and the next write of the state. */
export const diskFailureMs = 45_000;
/** A disk with less is full. */
const usableBytesMin = 1024 * 1024;

export class DiskFailure {
  readonly #world: Pick<World, "clock" | "files">;
  readonly #directory: string;
  #last: { readonly reason: string; readonly timeMs: number } | undefined;

  constructor(world: Pick<World, "clock" | "files">, directory: string) {
    this.#world = world;
    this.#directory = directory;
  }

  /** Takes any failure, and returns the longest delay of its restart. */
  note(error: unknown): number {
    const cause = findDiskError(error);
    if (cause === undefined) return Number.POSITIVE_INFINITY;
    this.#last = { reason: messageOf(cause), timeMs: this.#world.clock.monotonicMs() };
    return restartMsMax;
  }

  async listProblems(): Promise<Problem[]> {
    if (this.#last === undefined) return [];
    const space = await this.#world.files.space(this.#directory).catch(() => undefined);
    const isFull = space !== undefined && space.usableBytes < usableBytesMin;
    const last = this.#last;
    if (last === undefined || (!isFull && this.#world.clock.monotonicMs() - last.timeMs > diskFailureMs)) {
      this.#last = undefined;
      return [];
    }
    const fact = isFull ? "is full." : `has failed: ${last.reason}`;
    return [createProblem("state-disk-failed", "", `The disk of the state directory ${this.#directory} ${fact}`)];
  }
}

/** LMDB passes on an error of the system with its positive number. A broker's storage error has no such cause. */
function findDiskError(error: unknown): Error | undefined {
  for (let cause = error; Error.isError(cause); cause = cause.cause)
    if (cause instanceof FileSystemError || ("code" in cause && typeof cause.code === "number" && cause.code > 0))
      return cause;
  return undefined;
}
