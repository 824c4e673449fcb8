/**
 * Logs what a view in a shared task writes for a commit. If the view fails, its writes are undone, so that the other
 * members can still commit.
 */

import type { PageStorage } from "../../../storage/stores/operator-store.ts";

type StoreRow = ReturnType<PageStorage["rows"]["get"]>;

export class UndoableWrites {
  readonly store: PageStorage;
  readonly #outer: PageStorage;
  #replaced: (readonly [key: Buffer, row: StoreRow])[] = [];
  #actions: (() => void)[] = [];

  constructor(outer: PageStorage) {
    this.#outer = outer;
    const set: PageStorage["rows"]["set"] = (key, row) => {
      this.#replaced.push([key, outer.rows.get(key)]);
      return outer.rows.set(key, row);
    };
    this.store = { writeChange: outer.writeChange, rows: { ...outer.rows, set } };
  }

  /** For what cannot be undone, such as sending a record. */
  readonly defer = (action: () => void): void => void this.#actions.push(action);

  apply(): void {
    this.#replaced = [];
    for (const action of this.#actions.splice(0)) action();
  }

  undo(timestamp: number): void {
    this.#actions = [];
    for (const [key, row] of this.#replaced.splice(0).reverse()) {
      this.#outer.writeChange(key, row?.value ?? null, timestamp);
      this.#outer.rows.set(key, row ?? null);
    }
  }
}
