/** The counts and bounds of a data file's columns, by which engines skip files. */
import type { Cell, Column, ColumnType } from "../columns/column.ts";

/** Avro's form of a map with numbers as keys. */
export type ByFieldId<Value> = readonly { readonly key: number; readonly value: Value }[];

export interface ColumnMetrics {
  /** The bytes in the file. */
  readonly column_sizes: ByFieldId<number>;
  readonly value_counts: ByFieldId<number>;
  readonly null_value_counts: ByFieldId<number>;
  readonly lower_bounds: ByFieldId<Buffer>;
  readonly upper_bounds: ByFieldId<Buffer>;
}

type Encode = (value: never) => Buffer;

const int = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
};
const long = (value: bigint): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(value);
  return bytes;
};
const double = (value: number): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(value);
  return bytes;
};

/** Iceberg's encoding of single values. Texts are compared by code units here, so only ASCII has bounds. */
const encoders: Partial<Record<ColumnType, Encode>> = {
  int,
  date: int,
  long,
  time: long,
  timestamptz: long,
  double,
  string: (value: string) => Buffer.from(value),
};
/** An upper bound must not be truncated downwards, so longer texts have none. */
const boundLengthMax = 32;
const ascii = /^[\x20-\x7e]*$/;

/** The values of a column so far. */
interface Seen {
  readonly column: Column;
  lowest: Cell;
  highest: Cell;
  values: number;
  nulls: number;
  isBounded: boolean;
}

/** Collects the metrics of a file whose rows are written in several parts. */
export class MetricsCollector {
  readonly #seen: readonly Seen[];

  constructor(columns: readonly Column[]) {
    this.#seen = columns.map((column) => {
      return {
        column,
        lowest: null,
        highest: null,
        values: 0,
        nulls: 0,
        isBounded: encoders[column.type] !== undefined,
      };
    });
  }

  /** `cells`: in the order of the columns. */
  add(cells: readonly (readonly Cell[])[]): void {
    for (const [index, seen] of this.#seen.entries()) addTo(seen, cells[index] ?? []);
  }

  get metrics(): Omit<ColumnMetrics, "column_sizes"> {
    const bounded = this.#seen.filter(({ isBounded, lowest }) => isBounded && lowest !== null);
    const bounds = (of: "lowest" | "highest") =>
      bounded.map(({ column: { id, type }, [of]: value }) => ({
        key: id,
        value: encoders[type]?.(value as never) ?? Buffer.alloc(0),
      }));
    return {
      value_counts: this.#seen.map(({ column, values }) => ({ key: column.id, value: values })),
      null_value_counts: this.#seen.map(({ column, nulls }) => ({ key: column.id, value: nulls })),
      lower_bounds: bounds("lowest"),
      upper_bounds: bounds("highest"),
    };
  }
}

function addTo(seen: Seen, cells: readonly Cell[]): void {
  const isText = seen.column.type === "string";
  seen.values += cells.length;
  for (const value of cells) {
    if (value === null) {
      seen.nulls++;
      continue;
    }
    if (!seen.isBounded) continue;
    if (Number.isNaN(value) || (isText && !isShortAscii(value as string))) seen.isBounded = false;
    if (seen.lowest === null || value < seen.lowest) seen.lowest = value;
    if (seen.highest === null || value > seen.highest) seen.highest = value;
  }
}

function isShortAscii(text: string): boolean {
  return text.length <= boundLengthMax && ascii.test(text);
}
