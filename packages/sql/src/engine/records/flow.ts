/**
 * The types of what connects two nodes in the `streams` topology of a query in ksqlDB's language: a stream or a table
 * of rows. Keys stay serialized throughout, since joins and groups only compare them for equality.
 */
import type { Stream, Table, View, Windowed } from "@samsa/streams";
import type { Row } from "../../common/values/sql-value.ts";
import type { KeyWindow } from "../../language/sources/source.ts";
import type { FormatSettings } from "../../storage/formats/format-settings.ts";
import type { FormatColumn } from "../../storage/formats/row-format.ts";

export type SerializedKey = Uint8Array | Windowed<Uint8Array>;

/** The format and the columns of serialized keys. */
export interface KeyFormatAndColumns {
  readonly format: FormatSettings;
  readonly columns: readonly FormatColumn[];
}

interface Keyed {
  readonly key: KeyFormatAndColumns;
  readonly window: KeyWindow | undefined;
  /** For joins: the topics whose producers have chosen the partitions of the rows. Undefined after repartitioning. */
  readonly partitionedLike?: readonly string[] | undefined;
}

export interface RowStream extends Keyed {
  readonly kind: "stream";
  readonly stream: Stream<SerializedKey, Row>;
  /** The row of a record without a value; only columns that derive from the key are set. */
  readonly rowOfKey: (key: SerializedKey | null) => Row;
}

export interface RowTable extends Keyed {
  readonly kind: "table";
  readonly table: Table<SerializedKey, Row>;
  /** Where the rows can be looked up. Undefined if they are not materialized yet. */
  readonly rows: MaterializedStore | undefined;
}

export type RowStreamOrTable = RowStream | RowTable;

/** The row of a record without a value. In streams the value is null, although the type does not show it. */
export const tombstoneRow: Row = null as unknown as Row;

/** A store of the topology, and the mapping from its entries to result rows. */
export interface MaterializedStore {
  readonly view: View<SerializedKey, Row>;
  /**
   * Set if the query has serialized the keys itself, so that each key is in the partition of its hash. Other programs
   * may write the same JSON key with different bytes, and so to another partition.
   */
  readonly hasOwnKeys?: boolean;
  /** All windows of a key are in the same partition, and can be found by the key. */
  readonly hasWindows?: boolean;
  /** Returns null if the result has no such row. */
  readonly rowOf: (key: SerializedKey, stored: Row) => Row | null;
}
