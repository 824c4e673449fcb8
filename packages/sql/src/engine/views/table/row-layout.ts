/**
 * Says where a stored table's copy has each value in its rows:
 *
 *     the first columns, the record's offset, their scales, each added column and its scale, the notes
 *
 * The *first columns* are those with which the copy was defined. An *added column* is one that the table's database has
 * got since. It moves no other value, so a view or a SELECT with fewer columns reads the same positions as before. A
 * *short row* was written before a column was added, and ends earlier. It is read with the column's *missing value*.
 *
 * A *scale* is the number of decimal places of a numeric. The *notes* are null, or list the positions of the row's bad
 * values, and the fields that it keeps for later columns (`kept-fields.ts`).
 */

import { newRow } from "../../../common/values/new-row.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { addedColumnsOf, type DataSource, scaledColumnsOf } from "../../../language/sources/source.ts";
import { createFieldReader, type FieldValue, type KeptField } from "./kept-fields.ts";

export type RowNote = number | KeptField;

/** Listed like a position if the row's bad values are all *unsupported*: no type here has them, as the numeric NaN. */
export const unsupportedMark = -1;

interface AddedColumn {
  readonly position: number;
  readonly scaleAt: number | undefined;
  readonly read: (field: KeptField) => FieldValue;
}

export interface RowLayout {
  /** In the order of the table's columns. */
  readonly positions: readonly number[];
  /** In the order of `scaledColumnsOf`. */
  readonly scalePositions: readonly number[];
  readonly offsetAt: number;
  /** No column has this position. A row lists it as bad if it has an error because its record lacks a column. */
  readonly outdatedAt: number;
  readonly added: readonly AddedColumn[];
  /** A row with the missing value of each added column, and without notes. Every full row has its length. */
  readonly missing: Row;
}

const layouts = new WeakMap<DataSource, RowLayout>();

export function layoutOf(table: DataSource): RowLayout {
  if (!layouts.has(table)) layouts.set(table, createLayout(table));
  return layouts.get(table) as RowLayout;
}

function createLayout(table: DataSource): RowLayout {
  const [columns, scaled] = [addedColumnsOf(table), scaledColumnsOf(table)];
  const offsetAt = table.columns.length - columns.length;
  const outdatedAt = offsetAt + 1;
  const firstScales = scaled.filter((column) => !columns.includes(column)).map((_, at) => offsetAt + 1 + at);
  const missing = newRow(offsetAt + 1 + firstScales.length);
  const added: AddedColumn[] = [];
  for (const column of columns) {
    const read = createFieldReader(table, column);
    // The decoder gives a record without the field the column's `missingValue`, so short rows equal those of a new copy.
    const { value, scale } = read();
    if (missing.length === outdatedAt) missing.push(null);
    const position = missing.push(value) - 1;
    added.push({ position, scaleAt: scaled.includes(column) ? missing.push(scale) - 1 : undefined, read });
  }
  return {
    positions: [...table.columns.slice(0, offsetAt).keys(), ...added.map(({ position }) => position)],
    scalePositions: [...firstScales, ...added.flatMap(({ scaleAt }) => scaleAt ?? [])],
    offsetAt,
    outdatedAt,
    added,
    missing: [...missing, null],
  };
}

/** Returns how many added columns a step must have, so that these positions can be read. */
export function countAddedColumns(table: DataSource, read: readonly number[]): number {
  return layoutOf(table).added.findLastIndex(({ position }) => read.includes(position)) + 1;
}

/** `missing` is that of the table's layout. */
export const valueAt = (row: Row, position: number, missing: Row): SqlValue =>
  (position < row.length - 1 ? row[position] : missing[position]) ?? null;

/** Returns the row's values in the order of the table's columns. */
export function columnsOfRow(table: DataSource, row: Row): Row {
  const { positions, missing } = layoutOf(table);
  return positions.map((position) => valueAt(row, position, missing));
}

export const notesOf = (row: Row): readonly RowNote[] | null => row.at(-1) as readonly RowNote[] | null;

/** Returns the positions of the row's bad values; undefined if it has no notes. */
export const badPositionsOf = (row: Row): readonly number[] | undefined =>
  notesOf(row)?.filter((note) => typeof note === "number");

/** Returns undefined if the row has no notes. */
export const keptFieldsOf = (row: Row): readonly KeptField[] | undefined =>
  notesOf(row)?.filter((note) => typeof note !== "number");
