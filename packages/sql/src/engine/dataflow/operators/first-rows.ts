/**
 * Two shortcuts for a top-N whose rows never move up because another row leaves, as over a stream. A row that is beyond
 * the limit once stays there, so it can be dropped. `candidatesOperator` drops such rows before the repartition, and
 * `FirstRowOperator` is the whole top-N for a limit of 1. A weight of 1 inserts a row, and -1 retracts it.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { ChangeSet } from "../../../storage/stores/change-set.ts";
import { RowMap } from "../../../storage/stores/row-map.ts";
import { compareRows } from "../../../storage/stores/sort-keys.ts";
import type { ChangeContext, ChangeOperator, Emit, Work } from "./operator.ts";
import type { OrderedOptions } from "./ordered.ts";
import { clearClosedGroups, groupPrefixFunction } from "./window-groups.ts";

interface Candidates {
  readonly row: Row;
  /** The rows of each place, the first place first. */
  places: Row[][];
}

/** Leaves out the rows that are beyond the limit even within one flush. Rows that tie in `order` share a place. */
export function candidatesOperator(
  { partitionBy, order }: Pick<OrderedOptions, "partitionBy" | "order">,
  limit: number,
  { emit, buffer }: ChangeContext,
): ChangeOperator {
  const partitions = new RowMap<Candidates>(partitionBy, (row) => ({ row, places: [] }));

  function add(row: Row): void {
    const partition = partitions.entryOf(row);
    const { places } = partition;
    let place = places.length;
    let sign = -1;
    for (; place > 0; place--) {
      sign = compareRows(row, places[place - 1]?.[0] as Row, order);
      if (sign >= 0) break;
    }
    if (sign === 0) places[place - 1]?.push(row);
    else if (place >= limit) return;
    else if (places.length === 0) partition.places = [[row]];
    else {
      if (places.length >= limit) for (const dropped of places.pop() ?? []) buffer(-bytesOf(dropped));
      places.splice(place, 0, [row]);
    }
    buffer(bytesOf(row));
  }

  return {
    inputs: [(row, weight) => (weight > 0 ? add(row) : emit(row, weight))],
    flush: () => emitCandidates(partitions.take(), emit),
  };
}

function* emitCandidates(partitions: readonly Candidates[], emit: Emit): Work {
  for (const { places } of partitions) for (const rows of places) for (const row of rows) yield emit(row, 1);
}

/** Keeps only the first row of each partition, as DISTINCT ON does. It adds no column. */
export class FirstRowOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #options: OrderedOptions;
  readonly #context: ChangeContext;
  readonly #buffered = new ChangeSet();

  constructor(options: OrderedOptions, context: ChangeContext) {
    this.#options = options;
    this.#context = context;
    this.inputs = [this.#buffered.input(context)];
  }

  *flush(): Work {
    const { partitionBy, order, closing } = this.#options;
    const { store, emit } = this.#context;
    const prefixOf = groupPrefixFunction(store, partitionBy, closing);
    for (const group of yield* this.#buffered.takeGroups(partitionBy, prefixOf)) {
      const old = store.get(group.key);
      let first = old ?? group.row;
      for (const { row } of group.changes) if (row !== first && compareRows(row, first, order) < 0) first = row;
      if (first !== old) {
        store.put(group.key, first);
        if (old !== undefined) emit(old, -1);
        emit(first, 1);
      }
      yield;
    }
  }

  *expire(watermarkMs: number): Work {
    if (this.#options.closing !== undefined) yield* clearClosedGroups(this.#context.store, watermarkMs);
  }
}

function bytesOf(row: Row): number {
  return entryBytes + estimateBytes(row);
}
