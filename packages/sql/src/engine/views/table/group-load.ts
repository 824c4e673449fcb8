/**
 * Speeds up the first load of a view that groups the rows of stored tables. A load takes many transactions, and each
 * would update most groups again, in random order. So the aggregate's input, which is partial results, goes to an
 * external sort instead. Each group and its result row are then written once, in the order of their keys.
 *
 *     reading ◀─▶ storing ─▶ done
 *
 * One cycle of reading and storing is a *round*. The view stores its position in the tables (its *passage*) only at the
 * end of a round, so a restart repeats that round. For this to be right, the stores must then be as before the round.
 * So while storing, they write only new blocks of entries, which nothing refers to yet and whose ids a restart reuses.
 * All their other writes are *held* until the round's last transaction.
 *
 * If the first transaction finds few groups, they are stored at once, and the view loads in the usual way.
 */

import { bulkLoad, type EntrySorter, type SortedEntries } from "../../../storage/stores/lsm/entry-sorter.ts";
import { rowKinds } from "../../../storage/stores/lsm/lsm-rows.ts";
import { groupPrefix, type PageStorage } from "../../../storage/stores/operator-store.ts";
import { keyOfColumns } from "../../../storage/stores/sort-keys.ts";
import { packedLayout } from "../../../storage/stores/store-layout.ts";
import type { Circuit } from "../../dataflow/circuit.ts";
import { allNodes, type DataflowNode, type OperatorNode } from "../../dataflow/nodes.ts";
import type { Emit, Work } from "../../dataflow/operators/operator.ts";

type LoadState =
  | { readonly name: "reading" | "done" }
  | { readonly name: "storing"; readonly sorted: SortedEntries; readonly isLast: boolean };

/** What a store has done in this round. */
interface HeldWrites {
  /** The last write of each held row. */
  readonly writes: Map<string, () => void>;
  /** The key of the round's first block. Blocks with lower keys belong to earlier rounds. */
  firstBlockKey: Buffer | undefined;
}

/**
 * Groups are few if their partial results fill at most this share of the sorter's buffer, which is about 2,000 groups.
 */
const fewGroupsShare = 1 / 64;
/**
 * The share of the sorter's buffer at which it is spilled to disk. Many views load in turns, and each keeps its
 * unsorted results in memory. A view's turn also counts only this share towards the end of its round.
 */
const runShare = 1 / 4;

/** Returns the view's aggregate, if that and the view's result are its only operators with a store. */
export function onlyAggregateOf(root: DataflowNode): OperatorNode | undefined {
  const [first, ...others] = allNodes(root).filter((node) => node.type === "operator" && node.state !== undefined);
  return first?.type === "operator" && first.groupColumns !== undefined && others.length === 1 ? first : undefined;
}

export class GroupLoad {
  readonly aggregate: OperatorNode;
  readonly #held: HeldWrites[] = [];
  #sorter: EntrySorter;
  #isFirstSlice = true;
  #state: LoadState = { name: "reading" };
  #emit: Emit | undefined;

  constructor(aggregate: OperatorNode, sorter: EntrySorter) {
    this.aggregate = aggregate;
    this.#sorter = sorter;
  }

  get isDone(): boolean {
    return this.#state.name === "done";
  }

  get isStoring(): boolean {
    return this.#state.name === "storing";
  }

  /** Whether the stores lack the effect of a row. No passage may be stored then. */
  get holdsRows(): boolean {
    return !this.isDone && this.#sorter.bytes > 0;
  }

  /** How much of the sorted results is stored, from 0 to 1. */
  get storedShare(): number {
    return this.#state.name === "storing" ? this.#state.sorted.passedShare : Number(this.isDone);
  }

  /** Returns what takes the place of the aggregate's input. */
  wrapInput(emit: Emit): Emit {
    const columns = this.aggregate.groupColumns ?? [];
    this.#emit = emit;
    return (partial, weight) => {
      if (this.isDone) emit(partial, weight);
      else this.#sorter.add(groupPrefix(keyOfColumns(partial, columns, packedLayout.keyOf)), partial, weight);
    };
  }

  /**
   * Wraps the storage of an `LsmStore` to hold writes back. Once open, that store reads only blocks, so it misses none.
   */
  wrapStorage({ rows, writeChange }: PageStorage): PageStorage {
    const held: HeldWrites = { writes: new Map(), firstBlockKey: undefined };
    const run = (kind: string, key: Buffer, isDeletion: boolean, write: () => void): void => {
      const isBlock = key[0] === rowKinds.block;
      if (this.isStoring && isBlock && !isDeletion) held.firstBlockKey ??= key;
      const isNewBlock = isBlock && held.firstBlockKey !== undefined && key.compare(held.firstBlockKey) >= 0;
      if (!this.isStoring || isNewBlock) write();
      else held.writes.set(kind + key.toString("latin1"), write);
    };
    this.#held.push(held);
    return {
      writeChange: (key, value, timestamp) =>
        run("change", key, value === null, () => writeChange(key, value, timestamp)),
      rows: { ...rows, set: (key, row) => run("row", key, row === null, () => rows.set(key, row)) },
    };
  }

  /** Does the work of one transaction, after a flush of the circuit. */
  *advance(circuit: Circuit, hasAllRows: boolean): Work {
    const sorter = this.#sorter;
    if (this.#state.name === "reading") {
      const isLast = hasAllRows || (this.#isFirstSlice && sorter.bytes <= fewGroupsShare * bulkLoad.sliceBytes);
      this.#isFirstSlice = false;
      sorter.countSlice(runShare);
      if (!isLast && !sorter.isRoundOver)
        return sorter.bufferedBytes > runShare * bulkLoad.sliceBytes ? yield* sorter.spill() : undefined;
      this.#state = { name: "storing", sorted: yield* sorter.finish(), isLast };
    }
    if (this.#state.name !== "storing") return;
    const { sorted, isLast } = this.#state;
    for (sorted.beginSlice(); sorted.isInSlice && !circuit.isFull; sorted.advance())
      yield this.#emit?.(sorted.entry?.value ?? [], sorted.tag);
    yield* circuit.flush();
    if (sorted.entry !== undefined) return;
    this.#sorter = sorter.nextRound();
    this.#state = { name: isLast ? "done" : "reading" };
    for (const held of this.#held) {
      for (const write of held.writes.values()) yield write();
      held.writes.clear();
      held.firstBlockKey = undefined;
    }
  }

  /** Lets the view load in the usual way. It may only be called before the first row. */
  end(): void {
    this.#state = { name: "done" };
    this.close();
  }

  close(): void {
    this.#sorter.close();
  }
}
