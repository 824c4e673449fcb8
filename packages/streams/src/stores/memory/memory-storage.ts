/** Keeps the state in memory. After a restart it is restored from the changelogs. */

import type { StoreRows } from "../rows.ts";
import type { StoreDefinition } from "../store-definition.ts";
import type { StateStorage, TaskState } from "../task-state.ts";
import { InMemoryStoreRows } from "./memory-rows.ts";

export function createMemoryStorage(): StateStorage {
  return {
    openTask: async () => new InMemoryTaskState(),
    close: async () => {},
  };
}

export class InMemoryTaskState implements TaskState {
  readonly #stores = new Map<string, InMemoryStoreRows>();
  readonly #positions = new Map<string, number>();

  has(store: string): boolean {
    return this.#stores.has(store);
  }

  openRows(store: string, { groupBytes }: StoreDefinition): StoreRows {
    const open = this.#stores.get(store);
    if (open !== undefined) return open;
    const rows = new InMemoryStoreRows(groupBytes);
    this.#stores.set(store, rows);
    return rows;
  }

  positionOf(store: string): number | undefined {
    return this.#positions.get(store);
  }

  commit(positions: ReadonlyMap<string, number>): void {
    for (const rows of this.#stores.values()) rows.commit();
    for (const [store, position] of positions) this.#positions.set(store, position);
  }

  room(): undefined {}

  abort(): void {
    for (const rows of this.#stores.values()) rows.revert();
  }

  clear(store: string): void {
    this.#stores.get(store)?.clear();
    this.#positions.delete(store);
  }

  async close(): Promise<void> {
    this.#stores.clear();
    this.#positions.clear();
  }
}
