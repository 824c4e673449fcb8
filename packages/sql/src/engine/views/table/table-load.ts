/**
 * The first step of a stored table, as a bulk load. The table's records go to an external sort, and are then stored as
 * whole blocks of sorted rows. So each row is written once, in whatever order the keys arrive.
 *
 *     reading ◀─▶ storing ─▶ indexing ─▶ done
 *
 * One cycle of reading and storing is a *round*. The table stores its offsets only at the end of a round, so a restart
 * repeats that round's records. The store can have some of their rows then, which the same or later records replace.
 *
 * The load itself stores only *plain* rows: whole rows without a bad value or a kept field, whose key is in one
 * partition. All other records go to the table's usual operator. So does everything from a TRUNCATE on, and the rest of
 * a topic with many records for each key, whose sort would need far more disk than its rows.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { type Block, BlockBuilder } from "../../../storage/stores/lsm/block.ts";
import { Entry } from "../../../storage/stores/lsm/entry.ts";
import { bulkLoad, type EntrySorter, type SortedEntries } from "../../../storage/stores/lsm/entry-sorter.ts";
import { prefixHashOf } from "../../../storage/stores/lsm/key-filter.ts";
import { sortKey } from "../../../storage/stores/sort-keys.ts";
import type { Circuit } from "../../dataflow/circuit.ts";
import { type TableRecord, truncateKey, type Version } from "../../dataflow/operators/latest-rows.ts";
import { type Emit, pickColumns, type Work } from "../../dataflow/operators/operator.ts";
import { rowsPrefix } from "../task/result-indexes.ts";
import type { ResultStore } from "../task/result-store.ts";
import { notesOf } from "./row-layout.ts";
import { type TableEntry, TableRows } from "./table-rows.ts";

type LoadState =
  | { readonly name: "reading" | "indexing" | "done" }
  | { readonly name: "storing"; readonly sorted: SortedEntries; readonly isLast: boolean };

/**
 * The tag of a sorted record has its partition and its kind. A `plain` record is already a `TableEntry`, as the store
 * has it. The other kinds are a `TableRecord` for the operator, and a `partial` record needs the key's previous row.
 */
const kinds = { plain: 0, whole: 1, partial: 2 } as const;
const kindBits = 2;
const kindOf = (tag: number): number => tag & (2 ** kindBits - 1);
const entriesPerYield = 64;
/** A sort of more than `slicesMin` buffers ends early if it has more than `recordsPerKeyMax` records for each key. */
const updates = { slicesMin: 8, recordsPerKeyMax: 3 };
/** The keys whose hash begins with this many zero bits are a sample, from which the number of keys is estimated. */
const sampleBits = 10;

/** Whether a first step that has stored positions can continue in bulk. Stored blocks would bypass indexes and a TRUNCATE. */
export const canContinueLoad = (rows: ResultStore): boolean =>
  rows.size > 0 && rows.indexes.isEmpty && !rows.has(truncateKey);

export class TableLoad {
  /** The number of records that the load has read, plus the rows from before a restart. */
  recordCount = 0;
  readonly #rows: ResultStore;
  readonly #circuit: Circuit;
  /** The input of the table's operator. */
  readonly #emit: Emit;
  readonly #keyColumns: readonly number[];
  readonly #entry = new Entry();
  readonly #key = new Entry();
  readonly #sampledHashes = new Set<number>();
  #sorter: EntrySorter;
  /** The rows of the earlier rounds; undefined in the first one. */
  #earlier: TableRows | undefined;
  /** The `recordCount` at the start of this round. */
  #earlierCount = 0;
  #state: LoadState = { name: "reading" };
  #truncation: Row | undefined;
  /** Whether the operator has got a record of the next entry's key. */
  #isKeyEmitted = false;

  constructor(
    rows: ResultStore,
    sorter: EntrySorter,
    circuit: Circuit,
    keyColumns: readonly number[],
    hasPositions: boolean,
  ) {
    this.#rows = rows;
    this.#sorter = sorter;
    this.#circuit = circuit;
    this.#emit = circuit.inlets.values().next().value as Emit;
    this.#keyColumns = keyColumns;
    if (!hasPositions) return;
    this.recordCount = rows.size;
    this.#beginLaterRound();
  }

  get isDone(): boolean {
    return this.#state.name === "done";
  }

  /** Whether the load has all records of its round, and writes rows or indexes. */
  get isWriting(): boolean {
    return this.#state.name === "storing" || this.#state.name === "indexing";
  }

  /** Whether the store lacks the effect of a record. */
  get holdsRecords(): boolean {
    const { name } = this.#state;
    if (name === "done") return false;
    if (name === "storing" || this.#truncation !== undefined) return true;
    return name === "reading" && (this.#earlier === undefined || this.#sorter.bytes > 0);
  }

  /** Whether the store has rows or is about to get them, but must not have indexes yet. */
  get defersIndexes(): boolean {
    return this.isFull || (this.#earlier !== undefined && !this.isDone);
  }

  /** Whether `advance` must be called before further records. */
  get isFull(): boolean {
    if (this.#state.name !== "reading") return !this.isDone;
    return this.#sorter.isFull || this.#sorter.isRoundOver || this.#truncation !== undefined;
  }

  /** How much of the records so far is stored, from 0 to 1. */
  get storedShare(): number {
    const state = this.#state;
    if (state.name === "indexing" || state.name === "done") return 1;
    const ofRound = state.name === "storing" ? state.sorted.passedShare * (this.recordCount - this.#earlierCount) : 0;
    return (this.#earlierCount + ofRound) / Math.max(1, this.recordCount);
  }

  /** Takes the place of the operator's input. */
  readonly add: Emit = (record, weight) => {
    if (this.isDone) return this.#emit(record, weight);
    const [values, partition, timestamp, row, unchanged] = record as TableRecord;
    if (values === null) {
      this.#truncation = record;
      return;
    }
    this.recordCount++;
    let key = rowsPrefix;
    for (let at = 0; at < values.length; at++) key += sortKey(values[at] ?? null);
    const hash = Math.imul(prefixHashOf(this.#key.setKey(key), key.length), 0x9e3779b1);
    if (hash >>> (32 - sampleBits) === 0) this.#sampledHashes.add(hash);
    const kind = unchanged.length > 0 ? kinds.partial : row === null || notesOf(row) ? kinds.whole : kinds.plain;
    const value = kind === kinds.plain ? ([timestamp, partition, null, row as Row] satisfies TableEntry) : record;
    this.#sorter.add(key, value, (partition << kindBits) | kind);
  };

  /** Does the work of one transaction. A flush of the circuit must follow. */
  *advance(hasAllRecords: boolean): Work {
    const rows = this.#rows;
    if (this.#state.name === "reading") {
      // The store can have a part of the rows from before a restart, for which no index must be built.
      if (this.#earlier === undefined && rows.size > 0) this.#clear();
      const isLast = hasAllRecords || this.#truncation !== undefined || this.#hasManyUpdates;
      if (!isLast && !this.#sorter.isRoundOver) return yield* this.#spillIfFull();
      this.#state = { name: "storing", sorted: yield* this.#sorter.finish(), isLast };
      if (this.#earlier === undefined) this.#clear();
      // Older changes in the store's memory would hide the new blocks, so they are written out first.
      else yield* rows.flush();
    }
    if (this.#state.name === "storing") {
      const { sorted, isLast } = this.#state;
      yield* this.#storeSlice(sorted);
      if (sorted.entry !== undefined) return;
      if (!isLast && !hasAllRecords) {
        yield* this.#circuit.flush();
        this.#sorter = this.#sorter.nextRound();
        return this.#beginLaterRound();
      }
      this.close();
      this.#state = { name: "indexing" };
      yield* this.#circuit.flush();
    }
    yield* rows.indexes.update(1);
    if (rows.indexes.lacksOrderedIndex) return;
    this.#state = { name: "done" };
    if (this.#truncation !== undefined) this.#emit(this.#truncation, 1);
  }

  close(): void {
    this.#sorter.close();
    this.#sampledHashes.clear();
  }

  #beginLaterRound(): void {
    this.#earlier = new TableRows(this.#rows, () => false);
    this.#earlierCount = this.recordCount;
    this.#sampledHashes.clear();
    this.#state = { name: "reading" };
  }

  *#spillIfFull(): Work {
    if (!this.#sorter.isFull) return;
    this.#sorter.countSlice();
    yield* this.#sorter.spill();
  }

  get #hasManyUpdates(): boolean {
    const keyCount = (this.#sampledHashes.size + 1) * 2 ** sampleBits;
    const isLarge = this.#sorter.bytes > updates.slicesMin * bulkLoad.sliceBytes;
    return isLarge && this.recordCount - this.#earlierCount > updates.recordsPerKeyMax * keyCount;
  }

  #clear(): void {
    this.#rows.truncate();
    this.#rows.indexes.forgetAll();
  }

  *#storeSlice(sorted: SortedEntries): Work {
    const blocks: Block[] = [];
    const builder = new BlockBuilder((block) => blocks.push(block));
    const hasRoom = (): boolean => sorted.isInSlice && !this.#circuit.isFull;
    let addedCount = 0;
    for (sorted.beginSlice(); hasRoom(); yield)
      for (let left = entriesPerYield; left > 0 && hasRoom(); left--)
        if (this.#storeNext(sorted, builder)) addedCount++;
    builder.finish();
    yield* this.#rows.load(blocks, addedCount, this.#earlier === undefined ? "first" : "later");
  }

  /** Returns whether the builder has got a row with a new key. */
  #storeNext(sorted: SortedEntries, builder: BlockBuilder): boolean {
    const { source, start, end } = sorted.entry as Entry;
    const { tag } = sorted;
    const entry = this.#entry.pointTo(source, start, end);
    sorted.advance();
    const isLast = sorted.entry?.compare(entry) !== 0;
    const isReplaced = !isLast && sorted.tag >> kindBits === tag >> kindBits && kindOf(sorted.tag) !== kinds.partial;
    if (isReplaced) return false;
    const isOnly = kindOf(tag) === kinds.plain && isLast && !this.#isKeyEmitted;
    const before = isOnly ? (this.#earlier?.get(entry.key) as readonly Version[] | undefined) : undefined;
    const isStored = isOnly && (before === undefined || isPlainRowOf(before, tag >> kindBits));
    if (isStored) builder.add(entry);
    else if (kindOf(tag) !== kinds.plain) this.#emit(entry.value, 1);
    else {
      const [timestamp, partition, , row] = entry.value as TableEntry;
      this.#emit([pickColumns(row, this.#keyColumns), partition, timestamp, row, []] satisfies TableRecord, 1);
    }
    this.#isKeyEmitted = !isLast;
    return isStored && before === undefined;
  }
}

/** Whether a later row from this partition simply replaces these versions, and changes nothing else in the store. */
function isPlainRowOf([version, ...others]: readonly Version[], partition: number): boolean {
  const [own, , row = null] = version ?? [];
  return others.length === 0 && own === partition && row !== null && notesOf(row) === null;
}
