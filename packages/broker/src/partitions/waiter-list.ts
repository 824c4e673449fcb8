/**
 * A list of waiters, made for many that come and go: it has no order, and each is removed by its entry.
 *
 * A Set would do the same, but would retain memory. It rebuilds its table every few changes, and the old table points
 * to the new one. Once an old table is in the old generation, all later ones, and what they reference, survive until
 * the next full garbage collection.
 */
export interface WaiterListEntry<T> {
  readonly waiter: T;
  /** The index in the list; -1 if removed. */
  at: number;
}

export class WaiterList<T> {
  readonly #entries: WaiterListEntry<T>[] = [];

  get size(): number {
    return this.#entries.length;
  }

  add(waiter: T): WaiterListEntry<T> {
    const entry = { waiter, at: this.#entries.length };
    this.#entries.push(entry);
    return entry;
  }

  /** Idempotent. */
  remove(entry: WaiterListEntry<T>): void {
    if (entry.at < 0) return;
    const last = this.#entries.pop();
    if (last !== undefined && last !== entry) {
      this.#entries[entry.at] = last;
      last.at = entry.at;
    }
    entry.at = -1;
  }

  /** Calls `notify` for each current waiter; `notify` may remove any of them. */
  notifyEach(notify: (waiter: T) => void): void {
    if (this.#entries.length === 1) notify((this.#entries[0] as WaiterListEntry<T>).waiter);
    else for (const { waiter } of [...this.#entries]) notify(waiter);
  }
}
