/** The types of `@samsa/values`, with what a schema specifies beyond them. Every `Type` is an `AnnotatedType`. */
import type { Field, ListType, MapType, NestedType, StructType, Type, UnionType } from "@samsa/values";

export type AnnotatedType = (Exclude<Type, NestedType> & Annotations) | AnnotatedNestedType;
type AnnotatedNestedType = AnnotatedList | AnnotatedMap | AnnotatedStruct | AnnotatedUnion;

interface Annotations {
  readonly connect?: ConnectAnnotations | undefined;
  /** The type without the name that determines it: int64 for `MicroTimestamp`, a list for Protobuf's `…Entry`. */
  readonly base?: AnnotatedType | undefined;
  /** The scale of an invalid Avro decimal, which is read as its physical type. */
  readonly declaredScale?: number | undefined;
  /** Only for a type that is JSON because it is recursive, too large or one of several objects. Returns its structure. */
  readonly expand?: (() => AnnotatedType) | undefined;
  /** Only for a part of a JSON Schema that is JSON. Its values are objects or null. */
  readonly isObject?: boolean | undefined;
  /** SQL writes the digits of its column: to a JSON `integer` whose only alternative is a `number`, or a decimal without `type`. */
  readonly isWrittenAsNumber?: true;
  /** Only for a whole Protobuf message. It has a message that contains itself, or is nested too deeply for a type. */
  readonly isRecursive?: true;
  /** Only for a whole JSON Schema. A part of it has no keyword `type` of its own, or has several alternatives. */
  readonly lacksTypeKeywords?: boolean | undefined;
  /** Only for a whole JSON Schema. Returns the type with the encodings that any keyword has for the members of `listed`. */
  readonly withEncodings?: ((listed: Type) => AnnotatedType) | undefined;
  /** Only for a whole JSON Schema. Returns the type with `listBase64Decimals` in the parts that may need it. */
  readonly withDecimalListers?: (() => AnnotatedType) | undefined;
  /** Returns the scalars of a value that any keyword declares as a decimal in base64. */
  readonly listBase64Decimals?: ((value: unknown) => unknown[]) | undefined;
}

/** Kafka Connect's converters add these to schemas, because Connect has more types than the formats. */
export interface ConnectAnnotations {
  /** For example `io.debezium.time.MicroTimestamp`. */
  readonly name?: string | undefined;
  readonly version?: number | undefined;
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** Connect's own type, such as `int16` or `float32`. */
  readonly type?: string | undefined;
}

interface AnnotatedList extends ListType, Annotations {
  readonly items: AnnotatedType;
  readonly areItemsRequired?: boolean | undefined;
}

export interface AnnotatedMap extends MapType, Annotations {
  readonly keys: AnnotatedType;
  readonly values: AnnotatedType;
  readonly areValuesRequired?: boolean | undefined;
  /** Its entries are Avro records with the property `connect.internal.type`, and their keys are not nested. */
  readonly hasMarkedEntries?: true;
  /** It is a JSON object with empty `properties` that forbids null. Like a struct, it is written without unnamed nulls. */
  readonly omitsNulls?: true;
}

export interface AnnotatedStruct extends StructType, Annotations {
  readonly fields: readonly AnnotatedField[];
  /** The first and last number of each range that a Protobuf message reserves. */
  readonly reserved?: readonly (readonly number[])[] | undefined;
}

interface AnnotatedUnion extends UnionType, Annotations {
  readonly branches: readonly AnnotatedField[];
}

export interface AnnotatedField extends Field {
  readonly type: AnnotatedType;
  /** False if the schema forbids null. Such a field may still be omitted, unless it is required. */
  readonly isNullable?: boolean | undefined;
  /** Only for a JSON property that may be null, but not absent. */
  readonly needsExplicitNull?: true;
  /** False if a null is omitted, and then read as the default value. */
  readonly hasPresence?: boolean | undefined;
  /** The field number of Protobuf. */
  readonly number?: number | undefined;
  /** The Protobuf type of its values if their kind does not show their encoding, such as `sint32` or `enum`. */
  readonly encodedAs?: string | undefined;
  /** A plain value. */
  readonly default?: unknown;
  readonly doc?: string | undefined;
}

/** The type of values that have no other type. */
export const fallbackJsonType: AnnotatedType = { kind: "json", encoding: "inline" };

/** The fields of the entries of a map with the encoding `entries`. */
export function mapTypeToEntryStruct({ keys, values, areValuesRequired }: AnnotatedMap): AnnotatedStruct {
  return {
    kind: "struct",
    fields: [
      { name: "key", type: keys, isRequired: areValuesRequired },
      { name: "value", type: values, isRequired: areValuesRequired },
    ],
  };
}

/** The opposite of `mapTypeToEntryStruct`. Undefined if the type has other fields than `key` and `value`. */
export function entryStructToMapType(entry: AnnotatedType): AnnotatedMap | undefined {
  if (entry.kind !== "struct" || entry.fields.length !== 2) return undefined;
  const [key, value] = ["key", "value"].map((name) => entry.fields.find((field) => field.name === name));
  if (key === undefined || value === undefined) return undefined;
  return { kind: "map", keys: key.type, values: value.type, encoding: "entries", areValuesRequired: !value.isNullable };
}

/** The form in which the codec has the values, without the meaning of a Debezium name. Only marked entries are a map. */
export function withoutDebeziumLogicalType(type: AnnotatedType): AnnotatedType {
  if (type.kind === "decimal") return type;
  if (type.base || type.kind !== "map" || type.encoding !== "entries" || type.hasMarkedEntries)
    return type.base ?? type;
  const fields = [
    { name: "key", type: type.keys },
    { name: "value", type: type.values },
  ];
  return { kind: "list", items: { kind: "struct", fields } };
}

/** Connect's converters use a narrower type, which does not describe all valid values. */
export interface ConnectUse {
  /** The encoding of decimals whose schema allows both. Undefined for reading. */
  readonly writtenDecimals: "bytes" | "number" | undefined;
}
