/**
 * Gives a stored table's copy the columns that its database has added, without building the copy again.
 *
 * Say that the database adds `email` to `users (id, name)`, and a deploy tells SQL an hour later. During that hour, the
 * copy has no column for the field `email` of a change event. So the row *keeps* that field in its last value, its
 * *notes*. To *fill* the row is to move the field into the new column:
 *
 *     before   [7, "Ann", offset, [the kept field email]]
 *     after    [7, "Ann", offset, "ann@example.com", null]
 *
 * A row without a kept field stays as short as it is. `row-layout.ts` has the positions. The states are:
 *
 *     complete   Readers have all columns. A further column of the table leads to `filling`.
 *     filling    New records are decoded with that column, and each call of `advance` fills some older rows.
 *     filled     No row is left to fill. `endStep` leads to `complete` once the connector has written all values.
 *
 * The task calls `advance` and then `endStep` for each *step*, the state that it publishes to readers. A step says how
 * many added columns it has, and nobody reads a further column at that step. Only this number is stored, so a restart
 * looks through the rows with kept fields again.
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
import { type KeptField, namesOf, omitsValue } from "./kept-fields.ts";
import { badPositionsOf, keptFieldsOf, layoutOf, notesOf, type RowNote, valueAt } from "./row-layout.ts";
import { TableRows } from "./table-rows.ts";

/** What one step fills. The table's readers wait for that step. Tests lower the limits. */
export const filling = { rowsMax: 10_000, bytesMax: 4 * 1024 * 1024 };
/** The name under which the number of complete added columns is stored. */
const addedKey = "added columns";
const firstKey = "";

export class ColumnFill {
  /** The table with which records are decoded. */
  decodedTable: DataSource;
  readonly #store: OperatorStore;
  readonly #positions: StoredPositions;
  /** Returns the newest definition of the table that this copy can serve. */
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
    if (this.#completeCount < addedColumnsOf(this.decodedTable).length) this.#nextKey = firstKey;
  }

  get state(): "complete" | "filling" | "filled" {
    if (this.decodedTable !== this.#widestTable() || this.#nextKey !== undefined) return "filling";
    return this.#completeCount < addedColumnsOf(this.decodedTable).length ? "filled" : "complete";
  }

  /** The store must have all records that were decoded so far, because the fill would miss their kept fields. */
  *advance(log: ProcessingLog): Work {
    if (this.state !== "filling") return;
    const table = this.#widestTable();
    if (this.decodedTable !== table) {
      this.decodedTable = table;
      this.#nextKey = firstKey;
    }
    const rows = new TableRows(this.#store, () => false);
    let count = 0;
    let bytes = 0;
    for (const key of rows.keysWithKeptFields(this.#nextKey ?? firstKey)) {
      this.#nextKey = key;
      if (count++ >= filling.rowsMax || bytes > filling.bytesMax) return;
      // A key has a version in each partition that has a record of it.
      const versions = (rows.get(key) ?? []) as readonly Version[];
      const filled = versions.map((version) => fillVersion(table, version, log));
      if (filled.some((version, at) => version !== versions[at])) rows.put(key, filled);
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

/** Returns the same version if its row has nothing to fill. */
function fillVersion(table: DataSource, version: Version, log: ProcessingLog): Version {
  const [partition, timestamp, row] = version;
  const filled = row && fillRow(table, row, log);
  return filled === row ? version : [partition, timestamp, filled];
}

/** Moves the row's kept fields into the table's added columns. Returns the same row if it keeps none for them. */
function fillRow(table: DataSource, row: Row, log: ProcessingLog): Row {
  const kept = keptFieldsOf(row);
  if (kept === undefined) return row;
  const { added, missing } = layoutOf(table);
  // A short row first gets its full length, with the default of each added column that it lacks.
  const filled = missing.map((_, position) => valueAt(row, position, missing));
  const notes = new Set<RowNote>(notesOf(row));
  for (const { position, scaleAt, read } of added)
    for (const field of kept) {
      const { value, scale, state, losses } = read(field);
      if (state === "missing") continue;
      filled[position] = value;
      if (scaleAt !== undefined) filled[scaleAt] = scale;
      notes.delete(field);
      // A note that is a number is the position of a bad value.
      if (state === "bad") notes.add(position);
      else for (const reason of losses) log({ doing: `reading a record of ${table.topic}`, reason });
    }
  return kept.every((field) => notes.has(field)) ? row : withNotes(filled, [...notes]);
}

const withNotes = (row: Row, notes: readonly RowNote[]): Row => row.with(-1, notes.length > 0 ? notes : null);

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
  const { missing } = layoutOf(table);
  const before = previous && fillRow(table, previous, () => {});
  const values = row.map((value, at) => (unchanged.includes(at) ? before && valueAt(before, at, missing) : value));
  const stillBad = (before && badPositionsOf(before)?.filter((at) => unchanged.includes(at))) ?? [];
  const earlierFields = (previous && keptFieldsOf(previous)) ?? [];
  const notes = (notesOf(row) ?? []).map((note) =>
    typeof note === "number" ? note : withUnchangedField(note, earlierFields),
  );
  return withNotes(values, [...stillBad, ...notes]);
}

/** If the event of a kept field omits its value, returns the previous row's field, which can have a former name. */
function withUnchangedField(field: KeptField, earlierFields: readonly KeptField[]): KeptField {
  if (!omitsValue(field)) return field;
  return earlierFields.find((earlier) => namesOf(field).includes(namesOf(earlier)[0] ?? "")) ?? field;
}
