/**
 * Runs changes of a partition's segments one after another: truncation, raising the log start offset, compaction,
 * closing.
 *
 * Invariant: one change at a time; during `alone`, no append is being written.
 */
import type { AppendQueue } from "../appending/append-queue.ts";
import type { PartitionLogAppender } from "../appending/partition-appends.ts";
import { asFileSystemError, closedFileError, isDiskFull } from "../files/storage-error.ts";
import type { PartitionLogState } from "../partition-state.ts";

export class SegmentChangeQueue {
  readonly #state: PartitionLogState;
  readonly #appends: PartitionLogAppender;
  readonly #queue: AppendQueue;
  #last: Promise<unknown> = Promise.resolve();
  /** The partition's files are closed. Its directory may have been renamed, or belong to another log. */
  isClosed = false;

  constructor(state: PartitionLogState, appends: PartitionLogAppender, queue: AppendQueue) {
    this.#state = state;
    this.#appends = appends;
    this.#queue = queue;
  }

  /** Runs `change` after all earlier ones. Appends to the active segment continue. */
  inTurn(change: () => Promise<void>): Promise<void> {
    const result = this.#last.then(change);
    this.#last = result.catch(() => {});
    return result;
  }

  /** Runs `change` after all earlier ones, while no append is being written. */
  alone(change: () => Promise<void>, options: { keepsAppends?: boolean } = {}): Promise<void> {
    const run = async (): Promise<void> => {
      if (this.isClosed) throw closedFileError("change", this.#state.directory);
      await this.#queue.hold();
      try {
        await change();
        if (options.keepsAppends !== true) {
          this.#appends.refuseWaiting();
          this.#queue.restart();
        }
      } catch (error) {
        const failure = asFileSystemError(error);
        // On a full disk, a change can be retried later, unless it closes the log or is a half-done truncation. A copy can
        // always be restarted.
        const { isClosed, isTruncating, context } = this.#state;
        const maybeLater = options.keepsAppends === true || !(isClosed || isTruncating) || context.isOfCopy === true;
        if (!maybeLater || !isDiskFull(failure)) this.#state.fail(failure);
        throw error;
      } finally {
        this.#queue.release();
      }
    };
    return this.inTurn(run);
  }
}
