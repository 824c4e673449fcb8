/** The types of values. A value does not carry its type; the README has the JavaScript form of each. */

export type Type = SimpleType | BytesType | JsonType | DecimalType | NumericType | DateType | TimeType | NestedType;
export type NestedType = ListType | MapType | StructType | UnionType;

export type IntegerKind = "int8" | "int16" | "int32" | "int64" | "uint32" | "uint64";

/** The type of a column in a database, such as `interval` for a string. */
export interface ColumnSqlType {
  /** In PostgreSQL's words, without the brackets of an array. */
  readonly name: string;
  /** Those of an enum, in their order. Empty if they are unknown. */
  readonly labels?: readonly string[] | undefined;
}

interface OfColumn {
  /** Conversions ignore it, and `printType` omits it. */
  readonly sqlType?: ColumnSqlType | undefined;
}

export interface SimpleType extends OfColumn {
  readonly kind: "boolean" | IntegerKind | "float32" | "float64" | "string" | "uuid";
  /** `wrapper`: `{ value }`, as in Protobuf's `StringValue`. `bytes`: the 16 bytes of a UUID. */
  readonly encoding?: "wrapper" | "bytes" | undefined;
}

export interface BytesType extends OfColumn {
  readonly kind: "bytes";
  /** By default a Uint8Array, or base64 in JSON. */
  readonly encoding?: "hex" | "base64" | "base64url" | "wrapper" | undefined;
}

/** JSON text. It also stands for what has no type here, such as a recursive type from its repetition on. */
export interface JsonType extends OfColumn {
  readonly kind: "json";
  /** By default a string that contains JSON. `inline`: any value, which is printed as JSON. */
  readonly encoding?: "inline" | undefined;
  /** The type of the value in the text, if it is known. Conversions use its units, and refuse other fields. */
  readonly content?: Type | undefined;
}

/** `bytes`: the unscaled two's complement. `message`: `{ value: bytes, scale }`, as Confluent and Debezium write it. */
export type DecimalEncoding = "text" | "number" | "bytes" | "message";

export interface DecimalType extends OfColumn {
  readonly kind: "decimal";
  readonly precision: number;
  /** At least 0, except as the source of a conversion. */
  readonly scale: number;
  /** By default `text`. */
  readonly encoding?: DecimalEncoding | undefined;
  /** A `number` can also be its `bytes` in padded base64, as Confluent's JSON Schema converter writes it. */
  readonly acceptsBase64?: boolean | undefined;
  /** The number of `bytes`, if it is fixed. */
  readonly size?: number | undefined;
}

/** A decimal without a declared scale: each value has its own. */
export interface NumericType extends OfColumn {
  readonly kind: "numeric";
  /** By default `text`. `ambiguous`: only a number, because texts have several encodings. */
  readonly encoding?: Exclude<DecimalEncoding, "bytes"> | "ambiguous" | undefined;
}

/**
 * By default an integer of the type's unit. `debezium`: the same, with reserved numbers for infinity. `text`: ISO 8601.
 * `message`: Google's `Date`, `TimeOfDay` or `Timestamp`. `ambiguous`: only text, because numbers have several units.
 */
export type TimeEncoding = "debezium" | "text" | "message" | "ambiguous";

export interface DateType extends OfColumn {
  readonly kind: "date";
  readonly encoding?: TimeEncoding | undefined;
}

/** Digits of a second: milliseconds, microseconds or nanoseconds. */
export type FractionalSecondDigits = 3 | 6 | 9;

export interface TimeType extends OfColumn {
  readonly kind: "time" | "timestamp" | "timestamptz";
  readonly digits: FractionalSecondDigits;
  readonly encoding?: TimeEncoding | undefined;
}

export interface ListType {
  readonly kind: "list";
  readonly items: Type;
}

export interface MapType {
  readonly kind: "map";
  readonly keys: Type;
  readonly values: Type;
  /** By default an object or a Map. `entries`: a list of `{ key, value }`. `pairs`: a list of `[key, value]`. */
  readonly encoding?: "entries" | "pairs" | undefined;
}

export interface StructType {
  readonly kind: "struct";
  readonly fields: readonly Field[];
  /** No schema has the names of the properties, so they may have another case than the fields. */
  readonly ignoresCase?: boolean | undefined;
}

/** One of several types. A union of null and one other type is that type. */
export interface UnionType {
  readonly kind: "union";
  readonly branches: readonly Field[];
  /** By default the bare value, which belongs to the first branch that it fits. `named`: `{ [branch]: value }`. */
  readonly encoding?: "named" | undefined;
  /** Whether the JavaScript type of a bare value selects its branch, as in Avro. Bytes are not text there. */
  readonly hasDistinctForms?: boolean | undefined;
}

export interface Field {
  readonly name: string;
  readonly type: Type;
  /** The name in plain values, if it is another one. */
  readonly property?: string | undefined;
  /** Encoders refuse null. Decoders and conversions do not check it. */
  readonly isRequired?: boolean | undefined;
}

export type Value =
  null | boolean | number | bigint | string | Uint8Array | readonly Value[] | ReadonlyMap<Value, Value>;

export const isNestedType = (type: Type): type is NestedType =>
  type.kind === "list" || type.kind === "map" || type.kind === "struct" || type.kind === "union";
