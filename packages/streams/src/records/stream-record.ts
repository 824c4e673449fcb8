/** A record between the steps, and the types of its key and value. */
import type { ValueType } from "@samsa/client";
import type { HeaderToWrite } from "@samsa/protocol/records";

/** A missing key or value is null, whatever its type is. */
export interface StreamRecord<Key = unknown, Value = unknown> {
  readonly key: Key;
  readonly value: Value;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  readonly headers: readonly HeaderToWrite[];
}

/** The value of a table's record: the change of a row. */
export interface RowChange<Value = unknown> {
  /** The new value; null if the row was deleted. */
  readonly value: Value | null;
  /** The old value; also null if the table does not know it. */
  readonly old: Value | null;
  /** True if a versioned table already has a later version of the row. Joins and aggregations ignore such changes. */
  readonly isLate?: true;
}

export interface RecordTypes<Key = unknown, Value = unknown> {
  readonly key: ValueType<Key>;
  readonly value: ValueType<Value>;
}
