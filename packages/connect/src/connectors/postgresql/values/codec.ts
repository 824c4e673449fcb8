/** How the values of one column are read: their Connect schema, and the function that makes them from PostgreSQL's text. */
import { normalizeInteger, type Type } from "@samsa/values";
import type { Schema } from "../../../connector/index.ts";

export interface PostgresCodec {
  /** Without `optional` and `default`, which belong to the column. */
  readonly schema: Schema;
  /** Returns null for values that have no counterpart in the schema, such as numeric NaN. */
  read(text: string): unknown;
  /** Continues "The column NAME has" if the value has no counterpart in the schema. */
  errorOf?(text: string): string | undefined;
  /** Continues "Values of COLUMN" if the result of `read` cannot be turned into this text again. */
  lossOf?(text: string): string | undefined;
}

/** The settings that decide how values are written. All but the last two are Debezium's. */
export interface ValueHandlingModes {
  readonly "decimal.handling.mode": "precise" | "double" | "string";
  readonly "time.precision.mode":
    | "adaptive"
    | "adaptive_time_microseconds"
    | "connect"
    | "isostring"
    | "microseconds"
    | "nanoseconds";
  readonly "interval.handling.mode": "numeric" | "string";
  readonly "binary.handling.mode": "bytes" | "base64" | "base64-url-safe" | "hex";
  readonly "hstore.handling.mode": "json" | "map";
  readonly "varbit.handling.mode"?: "bytes" | "string";
  /** The decimal places of money with the database's `lc_monetary`. */
  readonly moneyScale?: number;
}

const plain = (type: Schema["type"], read: PostgresCodec["read"]): PostgresCodec => ({ schema: { type }, read });

/** The same codec with the column's type, where the schema alone does not specify it. */
export const withLogicalType = (codec: PostgresCodec, logical: Type): PostgresCodec => ({
  ...codec,
  schema: { ...codec.schema, logical },
});

/** A string with the name of a semantic type. */
export const semanticStringCodec = (name: string, read: PostgresCodec["read"] = (text) => text): PostgresCodec => ({
  schema: { type: "string", name, version: 1 },
  read,
});

export const stringCodec: PostgresCodec = plain("string", (text) => text);
export const booleanCodec: PostgresCodec = plain("boolean", (text) => text === "t" || text === "true");
export const doubleCodec: PostgresCodec = plain("double", Number);
export const floatCodec: PostgresCodec = plain("float", Number);
export const intCodec = (type: "int16" | "int32"): PostgresCodec => plain(type, Number);

const safeDigits = 15;
export const longCodec: PostgresCodec = plain("int64", (text) =>
  text.length <= safeDigits ? Number(text) : normalizeInteger(BigInt(text)),
);
