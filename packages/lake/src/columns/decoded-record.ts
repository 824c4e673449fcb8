/** A record whose value is decoded, on its way into a row. */
import { parseExactJson, type Type } from "@samsa/values";
import type { PrimitiveType } from "./column.ts";

/** An object or a list inside a JSON record, as it is written. */
export class RawJsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  /** The plain value. */
  toJSON(): unknown {
    return parseExactJson(this.text);
  }
}

/** The value of a field that belongs in `kafka_unfit`, whatever the field's column is. */
export class UnconvertibleFieldValue {
  readonly value: unknown;
  /** What an earlier row has in the column nevertheless, such as the other fields of a struct. */
  readonly fitting: CarriedOverFieldValue | undefined;

  constructor(value: unknown, fitting?: CarriedOverFieldValue) {
    this.value = value;
    this.fitting = fitting;
  }
}

/** The value of a field that is taken from an earlier record or row, whose type may be another one. */
export class CarriedOverFieldValue {
  readonly type: Type;
  readonly plain: unknown;

  constructor(type: Type, plain: unknown) {
    this.type = type;
    this.plain = plain;
  }
}

/** Plain values by name. */
export type FieldValues = ReadonlyMap<string, unknown>;
export type FieldTypes = ReadonlyMap<string, Type>;

export interface DecodedValue {
  /** Undefined if the record's value is no object. */
  readonly fields: FieldValues | undefined;
  /** Records with the same types share this map. The other fields have JSON's own types. */
  readonly types?: FieldTypes | undefined;
  /** The types of new columns for fields that have JSON's own types. */
  readonly expected?: ReadonlyMap<string, PrimitiveType> | undefined;
  /** Recognizes Debezium's placeholder, if the record can have one. */
  readonly isPlaceholder?: ((plain: unknown) => boolean) | undefined;
  /** Whether its value or the fields of its key were decoded with a schema from a registry. */
  readonly hasSchema?: boolean;
  /** Whether it deletes the row of its key. */
  readonly isTombstone?: boolean;
  /** Whether it deletes all earlier rows of a table with the latest rows. */
  readonly isTruncation?: boolean;
  /** Whether it would do so, but its table is of an earlier release. */
  readonly isIgnoredTruncation?: boolean;
  /** Whether it truncates only one of several tables in its topic. It deletes nothing, and is no row. */
  readonly isMergedTruncation?: boolean;
  /** Whether it updates or deletes a row that has no key. */
  readonly isUnapplied?: boolean;
  /** For rows of a database or of SQL in a table with the latest rows. See `keyForm`. */
  readonly keyForm?: string | undefined;
  /** The whole value, for records without fields; null for a tombstone. */
  readonly text: () => unknown;
}

export interface DecodedRecord extends DecodedValue {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: string | null;
  /** Whether `key` is the base64 of bytes that are no text. */
  readonly hasBinaryKey?: boolean;
  /** JSON; null if the record has no headers. */
  readonly headers: string | null;
}

export function plainValueOf(value: unknown): unknown {
  return value instanceof RawJsonText ? value.toJSON() : value;
}

/** A list of the placeholder's bytes, with white space, is shorter. */
const placeholderLengthMax = 2000;

/** Whether the value of one of the record's fields stands for the key's previous value. */
export function isUnchangedPlaceholder({ isPlaceholder }: DecodedValue, value: unknown): boolean {
  if (isPlaceholder === undefined) return false;
  if (!(value instanceof RawJsonText)) return isPlaceholder(value);
  return value.text.length <= placeholderLengthMax && isPlaceholder(JSON.parse(value.text));
}
