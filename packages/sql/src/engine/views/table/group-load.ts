/**
 * The load of a view that groups the rows of stored tables. Each slice of it would update most groups again, in random
 * order. So the partial results go to a sorter, and in the end each group and its row are written once, in order.
 *
 *     reading ─▶ storing ─▶ done
 *
 * Until it is done the view stores no passage, so a restart repeats it. Its stores write only their blocks meanwhile, and
 * the rows that list those follow in the last transaction. So after a restart they are empty, and reuse the blocks' ids.
 *
 * If the first slice has few groups, they are stored at once, and the view continues without this.
 */

import { bulkLoad, type EntrySorter, type SortedEntries } from "../../../storage/stores/lsm/entry-sorter.ts";
import { rowKinds } from "../../../storage/stores/lsm/lsm-rows.ts";
import { groupPrefix, type PageStorage } from "../../../storage/stores/operator-store.ts";
import { keyOfColumns } from "../../../storage/stores/sort-keys.ts";
import { packedLayout } from "../../../storage/stores/store-layout.ts";
import type { Circuit } from "../../dataflow/circuit.ts";
import { allNodes, type DataflowNode, type OperatorNode } from "../../dataflow/nodes.ts";
import type { Emit, Work } from "../../dataflow/operators/operator.ts";

type LoadState = { readonly name: "reading" | "done" } | { readonly name: "storing"; readonly sorted: SortedEntries };

/** Of `bulkLoad.sliceBytes`, which makes about 2,000 groups. */
const fewGroupsShare = 1 / 64;
/** The same for a run. Many views load in turns, and each keeps its unsorted results in memory. */
const runShare = 1 / 4;

/** Returns the aggregate of a view with a result, if that is its only other operator with a store. */
export function onlyAggregateOf(root: DataflowNode): OperatorNode | undefined {
  const [first, ...others] = allNodes(root).filter((node) => node.type === "operator" && node.state !== undefined);
  return first?.type === "operator" && first.groupColumns !== undefined && others.length === 1 ? first : undefined;
}

export class GroupLoad {
  readonly aggregate: OperatorNode;
  readonly #sorter: EntrySorter;
  /** The last write of each held row, for each store. */
  readonly #held: Map<string, () => void>[] = [];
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

  /** Returns what takes the place of an `LsmStore`'s storage. That reads only blocks after it was opened. */
  wrapStorage({ rows, writeChange }: PageStorage): PageStorage {
    const held = new Map<string, () => void>();
    const run = (kind: string, key: Buffer, write: () => void): void => {
      if (!this.isStoring || key[0] === rowKinds.block) write();
      else held.set(kind + key.toString("latin1"), write);
    };
    this.#held.push(held);
    return {
      writeChange: (key, value, timestamp) => run("change", key, () => writeChange(key, value, timestamp)),
      rows: { ...rows, set: (key, row) => run("row", key, () => rows.set(key, row)) },
    };
  }

  /** Does the work of one transaction, after a flush of the circuit. */
  *advance(circuit: Circuit, hasAllRows: boolean): Work {
    const sorter = this.#sorter;
    if (this.#state.name === "reading") {
      if (!hasAllRows && sorter.bytes > fewGroupsShare * bulkLoad.sliceBytes)
        return sorter.bufferedBytes > runShare * bulkLoad.sliceBytes ? yield* sorter.spill() : undefined;
      this.#state = { name: "storing", sorted: yield* sorter.finish() };
    }
    if (this.#state.name !== "storing") return;
    const { sorted } = this.#state;
    for (sorted.beginSlice(); sorted.isInSlice && !circuit.isFull; sorted.advance())
      yield this.#emit?.(sorted.entry?.value ?? [], sorted.tag);
    yield* circuit.flush();
    if (sorted.entry !== undefined) return;
    this.end();
    for (const held of this.#held.splice(0)) {
      for (const write of held.values()) yield write();
      held.clear();
    }
  }

  /** Before the first row, it lets the view load without this. */
  end(): void {
    this.#state = { name: "done" };
    this.close();
  }

  close(): void {
    this.#sorter.close();
  }
}
