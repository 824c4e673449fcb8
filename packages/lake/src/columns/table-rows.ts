/**
 * Turns records into the rows of a data file.
 *
 * Invariant: each record becomes one row. What does not fit into the columns is in the row's `kafka_unfit`.
 */
import { multiplyAdd, printJson, type Type } from "@samsa/values";
import { type CellConverter, createCellConverter, UnconvertibleCellValue } from "./cells.ts";
import { type Cell, type Column, isKafkaMetadataColumn, isSupportedColumn, kafkaMetadataColumns } from "./column.ts";
import {
  CarriedOverFieldValue,
  type DecodedRecord,
  isUnchangedPlaceholder,
  UnconvertibleFieldValue,
} from "./decoded-record.ts";

/** The last millisecond whose microseconds fit into 64 bits, rounded down to a value that a number has exactly. */
const timestampMsMax = 9_223_372_036_854_774;

export interface TableRow {
  /** In the order of the supported columns. */
  readonly cells: readonly Cell[];
  /** Whether it has something in `kafka_unfit`. */
  readonly isUnfit: boolean;
}

export interface TableRows {
  readonly columns: readonly Column[];
  /** Each row is made when it is needed, because a small record can have thousands of cells. */
  readonly rows: Iterable<TableRow>;
}

export function toTableRows(columns: readonly Column[], records: readonly DecodedRecord[]): TableRows {
  const maker = new RowMaker(columns.filter(isSupportedColumn));
  function* rows(): Generator<TableRow> {
    for (const record of records) yield maker.rowOf(record);
  }
  return { columns, rows: { [Symbol.iterator]: rows } };
}

/** The positions of the columns that every table has, by their ids, because engines can rename them. -1 if dropped. */
export function kafkaMetadataColumnIndexes(columns: readonly Column[]): readonly number[] {
  return kafkaMetadataColumns.map(({ id }) => columns.findIndex((column) => column.id === id));
}

export function timestampCell(timestampMs: number): Cell {
  return timestampMs < 0 || timestampMs > timestampMsMax ? null : multiplyAdd(timestampMs, 1000, 0);
}

/** Whether the timestamp belongs in `kafka_unfit`. -1 stands for none. */
export function isUnfitTimestamp(timestampMs: number): boolean {
  return timestampMs < -1 || timestampMs > timestampMsMax;
}

interface Target {
  readonly index: number;
  readonly column: Column;
  readonly converters: Map<Type | undefined, CellConverter>;
}

class RowMaker {
  readonly #width: number;
  readonly #recordIndexes: readonly number[];
  /** By exact name: of fields whose names differ in case only, one has the column. */
  readonly #targets: ReadonlyMap<string, Target>;

  constructor(columns: readonly Column[]) {
    this.#width = columns.length;
    this.#recordIndexes = kafkaMetadataColumnIndexes(columns);
    this.#targets = new Map(
      columns.flatMap((column, index) =>
        isKafkaMetadataColumn(column) ? [] : [[column.name, { index, column, converters: new Map() }] as const],
      ),
    );
  }

  rowOf(record: DecodedRecord): TableRow {
    const cells = new Array<Cell>(this.#width).fill(null);
    const unfit = this.#unfitText(cells, record);
    const { partition, offset, timestampMs, key, headers } = record;
    const own = [partition, offset, timestampCell(timestampMs), key, headers, unfit];
    for (let position = 0; position < own.length; position++) {
      const index = this.#recordIndexes[position] ?? -1;
      if (index >= 0) cells[index] = own[position] ?? null;
    }
    return { cells, isUnfit: unfit !== null };
  }

  #unfitText(cells: Cell[], record: DecodedRecord): string | null {
    try {
      const rest = record.fields === undefined ? record.text() : this.#fill(cells, record);
      if (!isUnfitTimestamp(record.timestampMs)) return rest === null ? null : printJson(rest);
      const others = record.fields === undefined ? [["value", rest]] : ((rest as Map<string, unknown> | null) ?? []);
      return printJson(new Map([["kafka_timestamp", record.timestampMs], ...(others as [string, unknown][])]));
    } catch {
      // Values can be nested deeper than they can be converted or printed.
      return wholeText(record);
    }
  }

  /** Returns the fields that do not fit; null if all do. */
  #fill(cells: Cell[], record: DecodedRecord): ReadonlyMap<string, unknown> | null {
    let rest: Map<string, unknown> | null = null;
    for (const [name, value] of record.fields ?? []) {
      if (value === null) continue;
      const target = this.#targets.get(name);
      // The fields of a tombstone are those of its key, which is also in `kafka_key`.
      if (target === undefined && record.isTombstone === true) continue;
      const cell = cellIn(target, record, value, record.types?.get(name));
      if (target !== undefined) cells[target.index] = cell instanceof UnconvertibleCellValue ? cell.cell : cell;
      if (!(cell instanceof UnconvertibleCellValue)) continue;
      rest ??= new Map();
      rest.set(name, cell.original);
    }
    return rest;
  }
}

function cellIn(
  target: Target | undefined,
  record: DecodedRecord,
  value: unknown,
  type?: Type,
): Cell | UnconvertibleCellValue {
  if (value instanceof CarriedOverFieldValue) return cellIn(target, record, value.plain, value.type);
  if (value instanceof UnconvertibleFieldValue) {
    const cell = value.fitting === undefined ? null : cellIn(target, record, value.fitting);
    return new UnconvertibleCellValue(value.value, cell instanceof UnconvertibleCellValue ? cell.cell : cell);
  }
  if (target === undefined || isUnchangedPlaceholder(record, value)) return new UnconvertibleCellValue(value);
  const cellOf = target.converters.getOrInsertComputed(type, () => createCellConverter(type, target.column.type));
  return cellOf(value, record);
}

function wholeText(record: DecodedRecord): string {
  try {
    return printJson(record.text());
  } catch (error) {
    // A compressed value can be longer than the longest string.
    return JSON.stringify({ error: String(error) });
  }
}
