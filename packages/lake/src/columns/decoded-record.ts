/** A record whose value is decoded, on its way into a row. */
import type { ColumnType } from "./column.ts";

/** The value of a field that belongs in `kafka_unfit`, whatever the field's column is. */
export class Unfit {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }
}

export interface DecodedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: string | null;
  /** JSON; null if the record has no headers. */
  readonly headers: string | null;
  /** The values by field name; undefined if the record's value is no object. */
  readonly fields: Readonly<Record<string, unknown>> | undefined;
  /** The types of the fields if the record has a schema. Their values are cells already. */
  readonly types?: ReadonlyMap<string, ColumnType> | undefined;
  /** The types of new columns for fields that are values of JSON. */
  readonly expected?: ReadonlyMap<string, ColumnType> | undefined;
  /** Whether it was decoded with a schema from a registry. */
  readonly hasSchema?: boolean;
  /** Whether its value is null. */
  readonly isTombstone?: boolean;
  /** The whole value as text, for records without fields; null for a tombstone. */
  readonly text: () => unknown;
}
