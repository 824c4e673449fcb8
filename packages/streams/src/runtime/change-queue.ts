/** A queue for the changes of stores that a caller watches. */
import { KafkaError } from "@samsa/client";
import type { StoreChange, StoreWatchers } from "../stores/watchers.ts";

/** The maximum number of waiting changes. */
const changesMax = 10_000;

interface WatchedStore<Key, Value> {
  readonly watchers: StoreWatchers<Key, Value>;
}

export interface StoreChangeQueueOptions<Key, Value> {
  /** The name of the watched store. */
  readonly name: string;
  /** Returns the store of each open task. */
  readonly stores: () => readonly WatchedStore<Key, Value>[];
  /** Called when the queue no longer watches any store. */
  readonly ended: () => void;
}

export class StoreChangeQueue<Key, Value> {
  readonly #options: StoreChangeQueueOptions<Key, Value>;
  #stores: readonly WatchedStore<Key, Value>[] = [];
  #waiting: StoreChange<Key, Value>[] = [];
  #wake = (): void => {};
  /** The reason why no more changes are added; undefined while the queue is open. */
  #end: "too slow" | "closed" | undefined;

  constructor(options: StoreChangeQueueOptions<Key, Value>) {
    this.#options = options;
    this.refresh();
  }

  /** Must be called when stores were opened or closed. */
  refresh(): void {
    this.#watch(this.#options.stores());
  }

  #watch(stores: readonly WatchedStore<Key, Value>[]): void {
    for (const { watchers } of this.#stores) watchers.remove(this.#add);
    for (const { watchers } of stores) watchers.add(this.#add);
    this.#stores = stores;
  }

  close(): void {
    this.#finish("closed");
  }

  async *take(): AsyncGenerator<StoreChange<Key, Value>, void, undefined> {
    try {
      for (;;) {
        const changes = this.#waiting;
        this.#waiting = [];
        yield* changes;
        if (this.#waiting.length > 0) continue;
        if (this.#end === "closed") return;
        if (this.#end === "too slow")
          throw new KafkaError(
            "CLOSED",
            `changes of the store ${this.#options.name} were read too slowly: ${changesMax} were queued, and later ones are lost`,
          );
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    } finally {
      this.#finish("closed");
    }
  }

  #finish(end: "too slow" | "closed"): void {
    this.#end ??= end;
    this.#watch([]);
    this.#options.ended();
    this.#wake();
  }

  readonly #add = (change: StoreChange<Key, Value>): void => {
    if (this.#waiting.length === changesMax) this.#finish("too slow");
    else this.#waiting.push(change);
    this.#wake();
  };
}
