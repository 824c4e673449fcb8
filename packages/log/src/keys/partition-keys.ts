/** What a partition's log offers for keys, and the lifetime of its index, which follows `samsa.key.index`. */
import type { AppendQueue } from "../appending/append-queue.ts";
import type { PartitionLogState } from "../partition-state.ts";
import { hashKey } from "./key-hash.ts";
import { KeyIndex } from "./key-index.ts";
import { KeySearch, type KeySearchRequest, type KeySearchResult } from "./key-search.ts";
import type { KeyWatch } from "./key-watches.ts";
import { loadRuns } from "./load-runs.ts";
import { type ReadLog, StoredRecords } from "./stored-records.ts";

export class PartitionKeys {
  readonly #state: PartitionLogState;
  readonly #queue: AppendQueue;
  readonly #stored: StoredRecords;
  /** Settles when no earlier index uses the directory. */
  #closed: Promise<void> = Promise.resolve();
  #isPaused = false;

  constructor(state: PartitionLogState, queue: AppendQueue, read: ReadLog) {
    this.#state = state;
    this.#queue = queue;
    this.#stored = new StoredRecords(state, read);
  }

  /** Records below this offset are indexed; -1 while the index is being opened, and if there is none. */
  get indexedEndOffset(): number {
    const index = this.#state.keyIndex;
    return index?.isOpen === true ? index.toOffset : -1;
  }

  /** Finds the records of a key, except aborted ones. Those above the high watermark count, too. */
  search(request: KeySearchRequest): Promise<KeySearchResult> {
    return new KeySearch(this.#state, this.#stored, request).run();
  }

  /** For a conditional append (key-watches.ts). Returns undefined if the index is not open. */
  watch(key: Buffer): KeyWatch | undefined {
    const index = this.#state.keyIndex;
    return index?.isOpen === true ? index.watches.add(hashKey(index.seed, key, 0, key.length)) : undefined;
  }

  /** Resolves when the batches that are queued now are written, or have failed. A watch only sees later ones. */
  whenQueuedAreWritten(): Promise<void> {
    return this.#queue.whenQueuedAreWritten();
  }

  /** Opens the index, or deletes it, as the configuration says. */
  update(): void {
    const state = this.#state;
    if (this.#isPaused || state.isClosed || !state.isConfigKnown) return;
    if (state.config.keyIndex !== "off") {
      state.hasKeyRuns = true;
      state.keyIndex ??= new KeyIndex(state, this.#stored, this.#closed);
    } else if (state.hasKeyRuns) {
      state.hasKeyRuns = false;
      // No run fits a log that ends at 0. After an error, the next start removes the files.
      const remove = (): Promise<unknown> => loadRuns(state, 0).catch(() => {});
      this.#closed = this.#closeIndex().then(async () => void (await remove()));
    }
  }

  /** Resolves when the index no longer uses the directory. */
  pause(): Promise<void> {
    this.#isPaused = true;
    return this.#closeIndex();
  }

  /** Opens the index in the directory that the log has now. */
  resume(): void {
    this.#isPaused = false;
    this.update();
  }

  #closeIndex(): Promise<void> {
    const closing = this.#state.keyIndex?.close();
    this.#state.keyIndex = undefined;
    this.#closed = this.#closed.then(() => closing);
    return this.#closed;
  }
}
