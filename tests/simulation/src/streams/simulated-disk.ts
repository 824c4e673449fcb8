/**
 * The disk of an instance, which replaces LMDB because that cannot run in the simulation. As with LMDB, committed rows
 * and their offsets are written together from time to time, and a kill loses everything since the last write.
 */
import type { World } from "@samsa/env";
import {
  InMemoryTaskState,
  type StateStorage,
  type StoreDefinition,
  type StoreRows,
  type TaskState,
} from "@samsa/streams/internals";

type Row = readonly [key: Buffer, row: { readonly value: Buffer; readonly timestamp: number }];
interface KeptStore {
  readonly position: number | undefined;
  readonly rows: readonly Row[];
}
type Copy = ReadonlyMap<string, KeptStore>;

const copiesMax = 5;
/** One in this many commits is written to the disk, and one in this many waits for that. */
const commitsPerMerge = 4;
const waitMsMax = 300;

export class SimulatedDisk {
  /** Task → copies of its state, the newest last. */
  readonly #copies = new Map<string, Copy[]>();

  /** `world`: the world of the instance's current process. */
  storage(world: World): StateStorage {
    return {
      openTask: async (task) =>
        new KeptState(this.#copies.get(task)?.at(-1) ?? new Map(), world, (copy) => this.#keep(task, copy)),
      close: async () => {},
    };
  }

  /** The state was corrupt and has been set aside. */
  loseSome({ random }: World): void {
    for (const task of [...this.#copies.keys()]) if (random.integer(2) === 0) this.#copies.delete(task);
  }

  loseAll(): void {
    this.#copies.clear();
  }

  /** Someone has restored an old backup. */
  goBack({ random }: World): void {
    for (const copies of this.#copies.values()) copies.length = 1 + random.integer(copies.length);
  }

  #keep(task: string, copy: Copy): void {
    this.#copies.set(task, [...(this.#copies.get(task) ?? []), copy].slice(-copiesMax));
  }
}

class KeptState implements TaskState {
  readonly #state = new InMemoryTaskState();
  readonly #stores = new Map<string, StoreRows>();
  readonly #found: Copy;
  readonly #world: World;
  readonly #keep: (copy: Copy) => void;
  #hasChanges = false;

  constructor(found: Copy, world: World, keep: (copy: Copy) => void) {
    this.#found = found;
    this.#world = world;
    this.#keep = keep;
  }

  openRows(store: string, definition: StoreDefinition): StoreRows {
    const open = this.#stores.get(store);
    if (open !== undefined) return open;
    const rows = this.#state.openRows(store, definition);
    this.#stores.set(store, rows);
    const { position, rows: found = [] } = this.#found.get(store) ?? {};
    for (const [key, row] of found) rows.set(key, row);
    this.#state.commit(new Map(position === undefined ? [] : [[store, position]]));
    return rows;
  }

  positionOf(store: string): number | undefined {
    return this.#state.positionOf(store);
  }

  commit(positions: ReadonlyMap<string, number>): void {
    this.#state.commit(positions);
    this.#hasChanges = true;
    if (this.#world.random.integer(commitsPerMerge) === 0) this.#merge();
  }

  room(): Promise<void> | undefined {
    const { clock, random } = this.#world;
    if (!this.#hasChanges) return undefined;
    this.#hasChanges = false;
    if (random.integer(commitsPerMerge) > 0) return undefined;
    return new Promise((resolve) => void clock.setTimer(random.integer(waitMsMax), resolve));
  }

  abort(): void {
    this.#state.abort();
  }

  clear(store: string): void {
    this.#state.clear(store);
  }

  async close(): Promise<void> {
    this.#state.abort();
    this.#merge();
    await this.#state.close();
  }

  #merge(): void {
    const stores = Array.from(this.#stores, ([store, rows]) => {
      return [store, { position: this.#state.positionOf(store), rows: [...rows.range()] }] as const;
    });
    this.#keep(new Map(stores));
  }
}
