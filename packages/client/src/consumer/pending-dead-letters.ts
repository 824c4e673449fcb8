/**
 * The dead letters of a loop that are not stored yet, so that bad records share requests.
 *
 * Invariant: the loop waits for them before it yields a record. So no commit of the application, whether by hand, in a
 * transaction or in its own database, can pass a record whose dead letter is missing.
 */
import { type RecordInProgress, rawRecordSize } from "./reading/fetched-record-iterator.ts";

const pendingMax = { letters: 500, bytes: 8_388_608 };

export interface RefusedDeadLetter {
  readonly taken: RecordInProgress;
  readonly error: unknown;
}

export class PendingDeadLetters {
  readonly #onRefused: () => void;
  readonly #onStored: ((taken: RecordInProgress) => void) | undefined;
  /** In the order of their records. They never reject. */
  #writes: Promise<RefusedDeadLetter | undefined>[] = [];
  #bytes = 0;
  #hasRefusal = false;

  constructor(onRefused: () => void, onStored?: (taken: RecordInProgress) => void) {
    this.#onRefused = onRefused;
    this.#onStored = onStored;
  }

  /** Whether no letter was added since `settle`. */
  get isEmpty(): boolean {
    return this.#writes.length === 0;
  }

  /** Whether the loop must call `settle` before it takes another record. */
  readonly mustSettle = (): boolean =>
    this.#hasRefusal || this.#writes.length >= pendingMax.letters || this.#bytes >= pendingMax.bytes;

  add(taken: RecordInProgress, writing: Promise<void>): void {
    const refused = (error: unknown): RefusedDeadLetter => {
      this.#hasRefusal = true;
      this.#onRefused();
      return { taken, error };
    };
    this.#bytes += rawRecordSize(taken.raw);
    this.#writes.push(writing.then(() => void this.#onStored?.(taken), refused));
  }

  /** Like `settle`, but rejects with the error. */
  async stored(): Promise<void> {
    const refused = await this.settle();
    if (refused !== undefined) throw refused.error;
  }

  /** Waits for all letters, and resolves with the first one that was refused. */
  async settle(): Promise<RefusedDeadLetter | undefined> {
    const outcomes = await Promise.all(this.#writes);
    this.#writes = [];
    this.#bytes = 0;
    this.#hasRefusal = false;
    return outcomes.find((outcome) => outcome !== undefined);
  }
}
