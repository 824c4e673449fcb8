/** The options of a table, and the rules for them. */
import {
  abortSignalRule,
  anyOfRule,
  booleanRule,
  checkOptions,
  functionRule,
  minimumRule,
  type OptionRules,
  objectRule,
  oneOfRule,
} from "../check-options.ts";
import type { BadRecord } from "../consumer/consumer-options.ts";
import { KafkaError } from "../kafka-error.ts";
import type { ValueType } from "../values/value-type.ts";

/** The options of `kafka.table`. */
export interface TableOptions<Key, Value, Row = NonNullable<Value>, RowKey = Key> {
  /** The type of the keys; `text` by default. */
  readonly key?: ValueType<Key>;
  /** The type of the values, such as `json()`. By default they are bytes. */
  readonly value?: ValueType<Value>;
  /** Returns a row before its first record. It is required with `evolve`. */
  readonly initial?: () => Row;
  /** Returns the row after a record, or null to delete it. By default a row is the last value of its key. */
  readonly evolve?: (row: Row, value: NonNullable<Value>) => NoInfer<Row> | null;
  /** Returns the key of the record's row, or null to skip the record. By default it is the record's key. */
  readonly by?: (value: NonNullable<Value>, key: Key) => RowKey | null | undefined;
  /**
   * Each key stops at its first record after this time, in milliseconds since 1970. By default the table applies all
   * records.
   */
  readonly asOfMs?: number;
  /**
   * What to do with a record that cannot be deserialized, or for which `by` or `evolve` throws. With `stop` (the
   * default) the table fails, except that a table without `by` or `evolve` loads if a later record of the same key is
   * good. A function skips the record, unless it throws; it is not awaited.
   */
  readonly onBadRecord?: "stop" | "skip" | ((record: BadRecord) => unknown);
  /**
   * Accepts a topic that loses records which the rows need, as for a cache of recent values. By default the table
   * removes the cluster's retention from a topic that has had no record, and refuses any other topic with a retention.
   * With `evolve` it also refuses one that is compacted or has lost its first records.
   */
  readonly allowExpiry?: boolean;
  /** The table fails when the estimated memory of its rows exceeds this; 256 MiB by default. */
  readonly bytesMax?: number;
  /** The time limit for loading the table. By default only the first requests have one, that of the client. */
  readonly timeoutMs?: number;
  /** Aborts the loading. It has no effect on a loaded table. */
  readonly signal?: AbortSignal;
}

const rules: OptionRules<TableOptions<never, never>> = {
  key: objectRule,
  value: objectRule,
  initial: functionRule,
  evolve: functionRule,
  by: functionRule,
  asOfMs: minimumRule(0),
  onBadRecord: anyOfRule('"stop", "skip" or a function', oneOfRule("stop", "skip"), functionRule),
  allowExpiry: booleanRule,
  bytesMax: minimumRule(1),
  timeoutMs: minimumRule(0),
  signal: abortSignalRule,
};

export function checkTableOptions<Row, Key>(options: TableOptions<unknown, unknown, Row, Key>): void {
  checkOptions<typeof options>("kafka.table", options, rules);
  if (!options.initial !== !options.evolve)
    throw new KafkaError("BAD_OPTION", "kafka.table needs both `initial` and `evolve`, or neither");
}
