/** A format encodes some columns of a row as the bytes of a key or a value, and decodes them. */
import type { RecordOrigin } from "@samsa/client";
import type { Type } from "@samsa/values";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { FieldMeanings } from "./typed/changed-types.ts";
import type { FieldMismatchOptions } from "./typed/unread-fields.ts";

export interface FormatColumn {
  readonly name: string;
  readonly type: SqlType;
  /** Set if the column's field in JSON has another name, as after RENAME COLUMN. */
  readonly field?: { readonly name: string; readonly written: string } | undefined;
  /** The names that a database's column had before, as the database spells them. Older records have these. */
  readonly formerNames?: readonly string[] | undefined;
  /** Set if a database's column was renamed after this version of its table. */
  readonly currentName?: string | undefined;
  /** The column's value if a JSON object lacks its field; NULL by default. */
  readonly missingValue?: SqlValue | undefined;
  /** Gets the field of each row in a change event, as it was written. */
  readonly observe?: ((plain: unknown) => void) | undefined;
}

export const fieldNameOf = ({ name, field }: Pick<FormatColumn, "name" | "field">): string => field?.name ?? name;

export const hadName = ({ formerNames }: Pick<FormatColumn, "formerNames">, name: string): boolean =>
  formerNames?.some((former) => former.toUpperCase() === name.toUpperCase()) === true;

export function observing<Value>(
  { observe }: Pick<FormatColumn, "observe"> = {},
  read: (plain: unknown) => Value,
): (plain: unknown) => Value {
  if (observe === undefined) return read;
  return (plain) => {
    observe(plain);
    return read(plain);
  };
}

export interface RowFormat {
  /**
   * Writes the column values into `row`, starting at index `from`. Throws an Error with the reason if the bytes are
   * invalid.
   */
  decode(bytes: Buffer, row: SqlValue[], from: number, origin?: RecordOrigin): void;
  /** Returns null if there is no key or value. `report` gets the values that readers will not get back. */
  encode(row: Row, from: number, report?: (loss: string) => void): string | Uint8Array | null;
}

export interface FormatReadOptions {
  /** The type that the writer has declared in the record header `samsa.types`. */
  readonly written?: Type | undefined;
  /** Gets a message for each value that is read, as in ksqlDB, although something of it is lost. */
  readonly report?: ((loss: string) => void) | undefined;
  /** How each field was first read, such as its unit. The readers of one source share it, and report a change. */
  readonly firstMeanings?: FieldMeanings | undefined;
  /** Reports renamed fields, and what a primary key loses. */
  readonly check?: FieldMismatchOptions | undefined;
  /** An empty string, as in a cell of a CSV file, is NULL in a column whose type has no such value. */
  readonly readsEmptyAsNull?: boolean | undefined;
  /** The positions of the columns that nobody reads. An invalid value is an error there too. */
  readonly unused?: ReadonlySet<number> | undefined;
}

/** Formats whose schemas are in a registry. */
export type RegistryFormatName = "AVRO" | "JSON_SR" | "PROTOBUF";
export type FormatName = "JSON" | "DELIMITED" | "KAFKA" | "NONE" | "PROTOBUF_NOSR" | RegistryFormatName;
