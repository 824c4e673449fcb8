/**
 * Turns records into the columns of a data file.
 *
 * Invariant: each record becomes one row. What does not fit into the columns stands in the row's `kafka_unfit`.
 */
import { exactText } from "../exact-json.ts";
import { cellOfDeclared, cellOfJson } from "./cells.ts";
import { type Cell, type Column, isRecordColumn, nameKey, recordColumns } from "./column.ts";
import { type DecodedRecord, Unfit } from "./decoded-record.ts";

/** The last millisecond whose microseconds fit into 64 bits, rounded down to a value that a number has exactly. */
const timestampMsMax = 9_223_372_036_854_774;

export interface TableRows {
  readonly columns: readonly Column[];
  /** The values of each column, in the order of `columns`. */
  readonly cells: readonly (readonly Cell[])[];
  readonly rowCount: number;
  /** The number of rows with something in `kafka_unfit`. */
  readonly unfitCount: number;
}

export function tableRows(columns: readonly Column[], records: readonly DecodedRecord[]): TableRows {
  const cells = columns.map(() => new Array<Cell>(records.length).fill(null));
  const places = new Map(columns.map(({ name }, index) => [nameKey(name), index]));
  // By their ids, because engines can rename them.
  const [partitions = [], offsets = [], timestamps = [], keys = [], headers = [], unfit = []] = recordColumns.map(
    ({ id }) => cells[columns.findIndex((column) => column.id === id)],
  );
  const fill = new RowFiller(columns, cells, places);
  let unfitCount = 0;
  for (const [row, record] of records.entries()) {
    partitions[row] = record.partition;
    offsets[row] = BigInt(record.offset);
    timestamps[row] =
      record.timestampMs < 0 || record.timestampMs > timestampMsMax ? null : BigInt(record.timestampMs) * 1000n;
    keys[row] = record.key;
    headers[row] = record.headers;
    const rest = unfitText(fill, row, record);
    if (rest === null) continue;
    unfit[row] = rest;
    unfitCount++;
  }
  return { columns, cells, rowCount: records.length, unfitCount };
}

function unfitText(fill: RowFiller, row: number, record: DecodedRecord): string | null {
  try {
    const rest = record.fields === undefined ? record.text() : fill.fill(row, record);
    if (record.timestampMs <= timestampMsMax) return rest === null ? null : exactText(rest);
    const others = record.fields === undefined ? { value: rest } : (rest as object | null);
    return exactText({ kafka_timestamp: record.timestampMs, ...others });
  } catch {
    // Values can be nested deeper than JSON can be written.
    return wholeText(record);
  }
}

function wholeText(record: DecodedRecord): string {
  try {
    return JSON.stringify(record.text());
  } catch (error) {
    // A compressed value can be longer than the longest string.
    return JSON.stringify({ error: String(error) });
  }
}

class RowFiller {
  readonly #columns: readonly Column[];
  readonly #cells: readonly Cell[][];
  readonly #places: ReadonlyMap<string, number>;
  /** The columns by the exact name of a field, since most records have the same. */
  readonly #byField = new Map<string, number | undefined>();

  constructor(columns: readonly Column[], cells: readonly Cell[][], places: ReadonlyMap<string, number>) {
    this.#columns = columns;
    this.#cells = cells;
    this.#places = places;
  }

  /** Returns the fields that do not fit; null if all do. */
  fill(row: number, { fields, types }: DecodedRecord): Readonly<Record<string, unknown>> | null {
    let rest: Record<string, unknown> | null = null;
    for (const name in fields) {
      const value = fields[name];
      if (value === null || value === undefined) continue;
      const place = this.#placeOf(name);
      const column = place === undefined ? undefined : this.#columns[place];
      const declared = types?.get(name);
      const cell =
        column === undefined || value instanceof Unfit
          ? undefined
          : declared === undefined
            ? cellOfJson(column.type, value)
            : cellOfDeclared(column.type, declared, value);
      const target = place === undefined ? undefined : this.#cells[place];
      if (cell !== undefined && target !== undefined) {
        target[row] = cell;
        continue;
      }
      // Without a prototype, a field can be called __proto__.
      rest ??= Object.create(null) as Record<string, unknown>;
      rest[name] = value instanceof Unfit ? value.value : value;
    }
    return rest;
  }

  /** Fields whose names differ in case only would overwrite each other, so only one of them has the column. */
  #placeOf(name: string): number | undefined {
    if (this.#byField.has(name)) return this.#byField.get(name);
    const place = this.#places.get(nameKey(name));
    const column = place === undefined ? undefined : this.#columns[place];
    const own = column?.name === name && !isRecordColumn(column) ? place : undefined;
    this.#byField.set(name, own);
    return own;
  }
}
