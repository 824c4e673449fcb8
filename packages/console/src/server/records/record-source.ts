/**
 * Iterates over the records of a partition in one direction, with a position from which another source can continue.
 *
 * Invariant: all records between the start of the source and `position` were taken, and none beyond it.
 */
import type { RawRecord } from "@samsa/client/internals";

export interface RecordSource {
  readonly partition: number;
  /** The next record; undefined before `fill` and at the end. */
  readonly head: RawRecord | undefined;
  /** The record after the head, if the source reads ahead. */
  readonly following?: RawRecord | undefined;
  readonly position: number;
  /** Whether there are no more records. */
  readonly isOver: boolean;
  /** Resolves when `head` is set, or when the source is over. */
  fill(): Promise<void>;
  /** Advances past the head. */
  take(): void;
}
