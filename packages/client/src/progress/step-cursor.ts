/**
 * Reads a partition up to the end of one step after another.
 *
 * Compaction may have removed a record before that end because of one after it. So the cursor reads on as far as the
 * cleaner can have looked. If `takenBefore` is then beyond the end, the reader must extend its step to a later one.
 */
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import type { ConsumedPartitionState } from "../consumer/reading/partition-state.ts";

export class StepCursor {
  readonly state: ConsumedPartitionState;
  end = 0;
  /** The offset after the last record that was taken. */
  takenBefore = 0;
  readonly #wakeReader: () => void;
  #head: RawRecord | undefined;
  /** A seek replaces the state's. */
  #progress: ConsumedPartitionState["progress"];

  constructor(state: ConsumedPartitionState, wakeReader: () => void) {
    this.state = state;
    this.#wakeReader = wakeReader;
    this.#progress = state.progress;
    state.compactedBefore = 0;
  }

  /** The next record, also beyond the end; undefined if it has not arrived. */
  get head(): RawRecord | undefined {
    const { state } = this;
    if (this.#progress !== state.progress) this.#followSeek();
    while (this.#head === undefined && state.hasReady) {
      this.#head = state.take();
      if (this.#head === undefined) this.#wakeReader();
    }
    return this.#head;
  }

  /** Where reading continues, after any transaction markers and aborted records. */
  get position(): number {
    return this.head?.offset ?? this.state.progress.doneOffset;
  }

  get isAtEnd(): boolean {
    return this.position >= Math.max(this.end, this.state.compactedBefore ?? 0);
  }

  /** Returns undefined at the end, or if the next record has not arrived. */
  take(): RawRecord | undefined {
    const record = this.isAtEnd ? undefined : this.#head;
    if (record === undefined) return undefined;
    this.#head = undefined;
    this.takenBefore = record.offset + 1;
    return record;
  }

  /** Drops the fetched records of a topic that was deleted. */
  drop(): void {
    this.#head = undefined;
    this.state.drop();
    this.#wakeReader();
  }

  #followSeek(): void {
    this.#progress = this.state.progress;
    this.#head = undefined;
    this.takenBefore = Math.min(this.takenBefore, this.#progress.doneOffset);
  }
}
