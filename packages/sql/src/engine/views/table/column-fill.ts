/**
 * Widens a stored table's copy in place, when the table gets the columns that its database has added. Only the rows
 * that have kept a field for such a column are written again (`kept-fields.ts`). All other rows stay short.
 *
 *     complete ─▶ records are decoded with the new columns ─▶ filling: some rows in each step ─▶ filled ─▶ complete
 *
 * Meanwhile the table takes its usual steps, for the readers of its other columns. Each step says how many added
 * columns it has, and nobody reads a further column at that step. Only this number is stored, so a restart looks
 * through the rows with kept fields again.
 *
 * Invariant: in a step that has an added column, no row still keeps a field for that column.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import { addedColumnsOf, type DataSource } from "../../../language/sources/source.ts";
import type { OperatorStore } from "../../../storage/stores/operator-store.ts";
import type { Version } from "../../dataflow/operators/latest-rows.ts";
import type { Work } from "../../dataflow/operators/operator.ts";
import type { ProcessingLog } from "../../records/graph-context.ts";
import type { StoredPositions } from "../task/stored-positions.ts";
import { badPositionsOf, keptFieldsOf, layoutOf, notesOf, type RowNote, valueAt } from "./row-layout.ts";
import { TableRows } from "./table-rows.ts";

/** What one step fills. The table's readers wait for that step. Tests lower the limits. */
export const filling = { rowsMax: 10_000, bytesMax: 4 * 1024 * 1024 };
const addedKey = "added columns";

export class ColumnFill {
  /** The table with which records are decoded. */
  decodedTable: DataSource;
  readonly #store: OperatorStore;
  readonly #positions: StoredPositions;
  readonly #widestTable: () => DataSource;
  /** The number of added columns in the last step. */
  #completeCount: number;
  /** The key at which the fill continues; undefined if no row is left. */
  #nextKey: string | undefined;

  constructor(store: OperatorStore, positions: StoredPositions, widestTable: () => DataSource) {
    this.#store = store;
    this.#positions = positions;
    this.#widestTable = widestTable;
    this.decodedTable = widestTable();
    this.#completeCount = Number(positions.get(addedKey)?.[0] ?? 0);
    if (this.#completeCount < addedColumnsOf(this.decodedTable).length) this.#nextKey = "";
  }

  get state(): "complete" | "filling" | "filled" {
    if (this.decodedTable !== this.#widestTable() || this.#nextKey !== undefined) return "filling";
    return this.#completeCount < addedColumnsOf(this.decodedTable).length ? "filled" : "complete";
  }

  /** The store must have all records that were decoded so far, because the fill would miss their kept fields. */
  *advance(log: ProcessingLog): Work {
    if (this.state !== "filling") return;
    if (this.decodedTable !== this.#widestTable()) [this.decodedTable, this.#nextKey] = [this.#widestTable(), ""];
    const [rows, table] = [new TableRows(this.#store, () => false), this.decodedTable];
    let [count, bytes] = [0, 0];
    for (const key of rows.keysWithKeptFields(this.#nextKey ?? "")) {
      this.#nextKey = key;
      if (count++ >= filling.rowsMax || bytes > filling.bytesMax) return;
      const versions = (rows.get(key) ?? []) as readonly Version[];
      const filled = versions.map(
        ([partition, time, row]): Version => [partition, time, row && fillRow(table, row, log)],
      );
      if (filled.some(([, , row], at) => row !== versions[at]?.[2])) rows.put(key, filled);
      bytes += estimateBytes(filled);
      yield;
    }
    this.#nextKey = undefined;
  }

  /** Returns the number of the step's added columns. `hasValues` is false while the connector still writes them. */
  endStep(hasValues: () => boolean, timestamp: number): number {
    if (this.state === "filled" && hasValues()) {
      this.#completeCount = addedColumnsOf(this.decodedTable).length;
      this.#positions.set(addedKey, [this.#completeCount], timestamp);
    }
    return this.#completeCount;
  }
}

/** Moves the row's kept fields into the table's added columns. Returns the same row if it keeps none for them. */
function fillRow(table: DataSource, row: Row, log: ProcessingLog): Row {
  const kept = keptFieldsOf(row);
  if (kept === undefined) return row;
  const { added, missing } = layoutOf(table);
  const filled = missing.map((_, position) => valueAt(row, position, missing));
  const notes = new Set<RowNote>(notesOf(row));
  for (const { position, scaleAt, read } of added)
    for (const field of kept) {
      const { value, scale, state, losses } = read(field);
      if (state === "missing") continue;
      filled[position] = value;
      if (scaleAt !== undefined) filled[scaleAt] = scale;
      notes.delete(field);
      if (state === "bad") notes.add(position);
      else for (const reason of losses) log({ doing: `reading a record of ${table.topic}`, reason });
    }
  return kept.every((field) => notes.has(field)) ? row : filled.with(-1, notes.size > 0 ? [...notes] : null);
}

/**
 * Gives a row the large values that its change event omits. `unchanged` has their positions. The previous row can still
 * keep such a value as a field, and the new row can have to keep it too.
 */
export function withUnchangedValues(
  table: DataSource,
  row: Row,
  unchanged: readonly number[],
  previous: Row | null,
): Row {
  const [before, { missing }] = [previous && fillRow(table, previous, () => {}), layoutOf(table)];
  const notes = notesOf(row)?.map((note) => {
    if (typeof note === "number" || previous === null) return note;
    const [names, , , isUnchanged] = note;
    return (isUnchanged && keptFieldsOf(previous)?.find(([[name = ""]]) => names.includes(name))) || note;
  });
  const values = row.map((value, at) => (unchanged.includes(at) ? before && valueAt(before, at, missing) : value));
  const stillBad = (before && badPositionsOf(before)?.filter((at) => unchanged.includes(at))) ?? [];
  return values.with(-1, stillBad.length > 0 ? [...stillBad, ...(notes ?? [])] : (notes ?? null));
}
