/**
 * Maintains the indexes of a view or stored table. An index entry is a copy of its row, so reading a range needs no
 * lookups. The entries are in the same store as the rows, and so share their undo log and their snapshots. The first
 * character of a key says what the key holds:
 *
 *     0, the row's key                               a row
 *     1, index id, indexed columns, the row's key    a copy of the row
 *     1, index id, a term, the row's key             nothing, in a search index (`search-entries.ts`)
 *     2, index id                                    an `IndexState`
 *
 * The *wanted* indexes are the indexes in the catalogue. A missing index is built, and an unwanted index is removed, a
 * part in each commit. Invariant: an index that is ready at a step has the entries of all rows of that step.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import type { DataSource, ViewIndex } from "../../../language/sources/source.ts";
import { sortAtOnce } from "../../../storage/stores/incremental-sort.ts";
import { bulkLoad, EntrySorter, type OpenTemporaryFile } from "../../../storage/stores/lsm/entry-sorter.ts";
import type { LsmStore } from "../../../storage/stores/lsm/lsm-store.ts";
import { sortKey } from "../../../storage/stores/sort-keys.ts";
import type { Work } from "../../dataflow/operators/operator.ts";
import { type BuiltIndex, entryKeyOf, IndexBuild } from "./index-build.ts";
import { type EntryChange, searchEntriesOf } from "./search-entries.ts";

export const rowsPrefix = "\0";
const statesPrefix = "\x02";
export const indexPrefix = (id: number): string => `\x01${sortKey(id)}`;

/** The rows before `firstKey` have their entries. An index with collations ends its state with their versions. */
type IndexState =
  | readonly [id: number, name: "building", firstKey: string, ...builtRows: number[]]
  | readonly [id: number, name: "ready", firstStep: number]
  | readonly [id: number, name: "dropping"];

/** Changes are sorted in runs of this size, because the store is quickest in order. */
const pendingBytesMax = 4 * 1024 * 1024;
/** What a change of a search index's entry takes in memory, besides its key. */
const termOverheadBytes = 64;
/** The most entries that one transaction removes. The view's next step waits for that transaction. */
const removedEntriesMax = 10_000;

export class ResultIndexes {
  readonly #store: LsmStore;
  readonly #change: (...change: EntryChange) => void;
  readonly #openFile: OpenTemporaryFile;
  readonly #states = new Map<number, IndexState>();
  /** By index id, the versions of the collations with which the entries were written. */
  readonly #versions = new Map<number, string>();
  /** By id, in the order in which the indexes are built. */
  readonly #wanted = new Map<number, BuiltIndex>();
  /** The indexes that have missed changes. They must be removed, even if they are wanted again. */
  readonly #outdated = new Set<number>();
  #pending: EntryChange[] = [];
  #pendingBytes = 0;
  #build: IndexBuild | undefined;

  /** `change` writes an entry through the undo log. */
  constructor(store: LsmStore, change: (...change: EntryChange) => void, openFile: OpenTemporaryFile) {
    this.#store = store;
    this.#openFile = openFile;
    this.#change = change;
    for (const [, stored] of store.scan(statesPrefix)) {
      const versions = stored.length > 3 ? stored.at(-1) : undefined;
      const state = (typeof versions === "string" ? stored.slice(0, -1) : stored) as IndexState;
      this.#states.set(state[0], state);
      if (typeof versions === "string") this.#versions.set(state[0], versions);
    }
  }

  get hasWork(): boolean {
    return this.#outdated.size > 0 || [...this.#wanted.keys()].some((id) => this.#states.get(id)?.[1] !== "ready");
  }

  /** The ids of the wanted indexes that are no search indexes. */
  get orderedIds(): number[] {
    return [...this.#wanted.values()].filter(({ search }) => search === undefined).map(({ id }) => id);
  }

  /** Whether no index has entries. */
  get isEmpty(): boolean {
    return this.#states.size === 0;
  }

  /** A load waits only for ordered indexes, because a search index can take many times as long as the rows. */
  get lacksOrderedIndex(): boolean {
    return this.orderedIds.some((id) => this.#states.get(id)?.[1] !== "ready");
  }

  /** Must be called before the first change. Another version of the view can lack the columns of an index. */
  want(
    indexes: readonly ViewIndex[],
    view: Pick<DataSource, "columns">,
    rowReaderOf?: (index: ViewIndex) => BuiltIndex["rowOf"],
  ): void {
    this.#wanted.clear();
    for (const index of indexes.toSorted((one, other) => Number(!!one.search) - Number(!!other.search))) {
      const { id, columns } = index;
      const prefix = indexPrefix(id);
      const rowOf = rowReaderOf?.(index);
      const search = searchEntriesOf(index, view, prefix, rowOf);
      if (search === undefined && index.search !== undefined) continue;
      const order = columns.map((each) => ({
        ...each,
        index: view.columns.findIndex(({ name }) => name === each.name),
      }));
      if (order.every(({ index }) => index >= 0)) this.#wanted.set(id, { id, prefix, order, search, rowOf });
    }
    for (const [id, name] of this.#states.values())
      if (name === "dropping" || this.#wantedVersions(id) !== (this.#versions.get(id) ?? "")) this.#outdated.add(id);
  }

  /** The ids of the indexes that have all rows of the step. */
  readyAt(step: number): number[] {
    const ids: number[] = [];
    for (const state of this.#states.values())
      if (state[1] === "ready" && state[2] <= step && !this.#outdated.has(state[0])) ids.push(state[0]);
    return ids;
  }

  /** The id of each index that is being built, and about how many rows it contains. */
  get builtRows(): (readonly [id: number, rows: number])[] {
    const built = (id: number): number => (this.#build?.index.id === id ? this.#build.builtRows : 0);
    return [...this.#states.values()].flatMap((state) =>
      state[1] === "building" ? [[state[0], (state[3] ?? 0) + built(state[0])] as const] : [],
    );
  }

  /** Called before the row is written. */
  rowChanges(key: string, after: Row | undefined): void {
    if (this.#states.size === 0) return;
    const before = this.#store.get(key);
    for (const id of this.#states.keys()) {
      const index = this.#wanted.get(id);
      if (index === undefined || this.#outdated.has(id)) continue;
      if (index.search !== undefined) {
        this.#pendingBytes += appendEntries(this.#pending, index.search(key.slice(1), before, after));
        continue;
      }
      const [oldKey, newKey] = [
        before && entryKeyOf(index, key.slice(1), before),
        after && entryKeyOf(index, key.slice(1), after),
      ];
      if (oldKey !== undefined && oldKey !== newKey) this.#pending.push([oldKey, undefined, before]);
      if (newKey !== undefined) this.#pending.push([newKey, after, oldKey === newKey ? before : undefined]);
      this.#pendingBytes += estimateBytes(after ?? before ?? null);
    }
    if (this.#pendingBytes > pendingBytesMax) for (const change of this.#takePending()) this.#change(...change);
  }

  /** Must be called before each commit. Writes the pending entries, and builds or removes a part of an index. */
  *update(step: number): Work {
    for (const change of this.#takePending()) yield this.#change(...change);
    for (const id of [...this.#outdated]) yield* this.#remove(id);
    yield* this.#buildSome(step);
    yield* this.#store.saveIncrementally();
  }

  /** For a store that was truncated. The wanted indexes are built again. */
  forgetAll(): void {
    this.close();
    for (const ids of [this.#states, this.#outdated]) ids.clear();
  }

  /** Ends the current build. */
  close(): void {
    this.#build?.close();
    this.#build = undefined;
  }

  #takePending(): EntryChange[] {
    const build = this.#build;
    if (build !== undefined)
      for (const [key] of this.#pending) if (key.startsWith(build.index.prefix)) build.entryChanges(key);
    this.#pendingBytes = 0;
    return sortedByKey(this.#pending.splice(0));
  }

  /** Indexes are built one after the other. Small indexes share a transaction. */
  *#buildSome(step: number): Work {
    for (const id of this.#wanted.keys()) if (!this.#states.has(id)) this.#setState(id, [id, "building", rowsPrefix]);
    // Views and statements wait for ordered indexes, so a search index begins its round again after them.
    if (this.#build?.index.search !== undefined && this.lacksOrderedIndex) this.close();
    for (let bytes = 0; bytes < bulkLoad.sliceBytes;) {
      this.#build ??= this.#nextBuild();
      const build = this.#build;
      if (build === undefined) return;
      yield* build.advance();
      if (!build.isComplete) return;
      const { id } = build.index;
      if (build.restKey !== undefined) {
        this.#setState(id, [id, "building", build.restKey, new Map(this.builtRows).get(id) ?? 0]);
        this.#build = build.nextRound(build.restKey);
        return;
      }
      this.close();
      this.#setState(id, this.#outdated.has(id) ? [id, "dropping"] : [id, "ready", step]);
      bytes += build.scannedBytes;
    }
  }

  #nextBuild(): IndexBuild | undefined {
    for (const [id, index] of this.#wanted) {
      const state = this.#states.get(id);
      if (state?.[1] !== "building" || this.#outdated.has(id)) continue;
      return new IndexBuild(index, this.#store, new EntrySorter(this.#openFile), state[2]);
    }
    return undefined;
  }

  *#remove(id: number): Work {
    let left = removedEntriesMax;
    if (this.#build?.index.id === id) this.close();
    for (const [key] of this.#store.scan(indexPrefix(id))) {
      if (left-- === 0) return this.#setState(id, [id, "dropping"]);
      yield void this.#store.write(key, undefined);
    }
    this.#outdated.delete(id);
    this.#setState(id, undefined);
  }

  /** Undefined unless the index is wanted. */
  #wantedVersions(id: number): string | undefined {
    return this.#wanted
      .get(id)
      ?.order.flatMap(({ collation }) => collation?.version ?? [])
      .join();
  }

  #setState(id: number, state: IndexState | undefined): void {
    const versions = (state?.[1] !== "dropping" && this.#wantedVersions(id)) || "";
    this.#versions.set(id, versions);
    this.#store.write(statesPrefix + sortKey(id), state && versions ? [...state, versions] : state);
    if (state === undefined) this.#states.delete(id);
    else this.#states.set(id, state);
  }
}

/** Returns the estimated size of the added entries. */
function appendEntries(all: EntryChange[], added: readonly EntryChange[]): number {
  for (const change of added) all.push(change);
  return added.reduce((bytes, [key]) => bytes + key.length + termOverheadBytes, 0);
}

function sortedByKey(changes: EntryChange[]): EntryChange[] {
  return sortAtOnce(changes, (change) => ({ key: change[0], change })).map(({ change }) => change);
}
