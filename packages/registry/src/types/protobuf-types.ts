/** The type of a Protobuf message. */
import type { SimpleType } from "@samsa/values";
import type { Field, MapField, ReflectionObject, Type } from "protobufjs";
import { protoFieldNameOf } from "../schemas/protobuf/index.ts";
import {
  type AnnotatedField,
  type AnnotatedType,
  type ConnectAnnotations,
  entryStructToMapType,
  fallbackJsonType,
} from "./annotated-type.ts";
import {
  applyConnectAnnotations,
  readConnectAnnotations,
  toDecimalType,
  toSafeInteger,
} from "./connect-annotations.ts";
import { SchemaTypeCache, typeDepthMax } from "./type-graph.ts";

type Graph = SchemaTypeCache<Type>;

const kinds: Readonly<Record<string, SimpleType["kind"] | "bytes">> = {
  bool: "boolean",
  int32: "int32",
  sint32: "int32",
  sfixed32: "int32",
  uint32: "uint32",
  fixed32: "uint32",
  int64: "int64",
  sint64: "int64",
  sfixed64: "int64",
  uint64: "uint64",
  fixed64: "uint64",
  float: "float32",
  double: "float64",
  string: "string",
  bytes: "bytes",
};

const jsonMessageType = (...names: string[]): AnnotatedType => ({
  ...fallbackJsonType,
  expand: () => ({ kind: "struct", fields: names.map((name) => ({ name, type: fallbackJsonType })) }),
});

/** Messages that represent a single value. */
const wellKnown: Readonly<Record<string, AnnotatedType>> = {
  ".google.protobuf.Timestamp": { kind: "timestamptz", digits: 9, encoding: "message" },
  ".google.type.Date": { kind: "date", encoding: "message" },
  ".google.type.TimeOfDay": { kind: "time", digits: 9, encoding: "message" },
  ".google.protobuf.BoolValue": { kind: "boolean", encoding: "wrapper" },
  ".google.protobuf.Int32Value": { kind: "int32", encoding: "wrapper" },
  ".google.protobuf.UInt32Value": { kind: "uint32", encoding: "wrapper" },
  ".google.protobuf.Int64Value": { kind: "int64", encoding: "wrapper" },
  ".google.protobuf.UInt64Value": { kind: "uint64", encoding: "wrapper" },
  ".google.protobuf.FloatValue": { kind: "float32", encoding: "wrapper" },
  ".google.protobuf.DoubleValue": { kind: "float64", encoding: "wrapper" },
  ".google.protobuf.StringValue": { kind: "string", encoding: "wrapper" },
  ".google.protobuf.BytesValue": { kind: "bytes", encoding: "wrapper" },
  ".google.protobuf.Struct": jsonMessageType("fields"),
  ".google.protobuf.Value": jsonMessageType(
    "nullValue",
    "numberValue",
    "stringValue",
    "boolValue",
    "structValue",
    "listValue",
  ),
  ".google.protobuf.ListValue": jsonMessageType("values"),
};

/** The message name that Connect's converters use if the schema has none. */
const namelessMessage = /^ConnectDefault\d*$/;

export function protobufToAnnotatedType(message: Type, cache: Graph = new SchemaTypeCache()): AnnotatedType {
  return cache.expandableTypeOf(message, (graph) => {
    const connect = annotationsOf(metaOf(message, "message_meta"));
    const name = connect.name ?? (namelessMessage.test(message.name) ? undefined : message.fullName.slice(1));
    const fields = graph.limited(message.fieldsArray.map((field) => fieldOf(field.resolve(), graph)));
    const reserved = message.reserved?.filter((each) => typeof each !== "string");
    return applyConnectAnnotations({ kind: "struct", fields, ...(reserved && { reserved }) }, { ...connect, name });
  });
}

/** A message that is nested too deeply for a type counts as recursive. */
export function isRecursiveMessage(message: Type, finite = new Set<Type>(), depth = 0): boolean {
  if (finite.has(message)) return false;
  if (depth > typeDepthMax) return true;
  for (const field of message.fieldsArray) {
    const type = field.resolve().resolvedType;
    if (type !== null && "fieldsArray" in type && isRecursiveMessage(type, finite, depth + 1)) return true;
  }
  finite.add(message);
  return false;
}

function fieldOf(field: Field, graph: Graph): AnnotatedField {
  const isMessage = field.resolvedType !== null && "fieldsArray" in field.resolvedType;
  const hasPresence = !field.repeated && !field.map && (isMessage || field.hasPresence);
  const declared = field.resolvedType === null ? field.type : "enum";
  return {
    name: protoFieldNameOf(field),
    property: field.name,
    number: field.id,
    ...(!isMessage && /^(enum|sint|s?fixed)/.test(declared) ? { encodedAs: declared } : {}),
    type: typeOfField(field, graph),
    isRequired: field.required,
    isNullable: !field.required,
    ...(hasPresence ? {} : { hasPresence: false }),
  };
}

function typeOfField(field: Field, graph: Graph): AnnotatedType {
  const single = singleTypeOf(field, graph);
  if (field.map) {
    const keys: AnnotatedType = { kind: kinds[(field as unknown as MapField).keyType] ?? "string" };
    return { kind: "map", keys, values: single, areValuesRequired: true };
  }
  if (!field.repeated) return single;
  const map = field.resolvedType?.name.endsWith("Entry") ? entryStructToMapType(single) : undefined;
  const list: AnnotatedType = { kind: "list", items: single, areItemsRequired: true };
  return map === undefined ? list : { ...map, base: list };
}

function singleTypeOf(field: Field, graph: Graph): AnnotatedType {
  const { type, resolvedType } = field;
  const meta = metaOf(field, "field_meta");
  if (resolvedType === null || !("fieldsArray" in resolvedType))
    return applyConnectAnnotations(
      { kind: resolvedType === null ? (kinds[type] ?? "string") : "string" },
      annotationsOf(meta),
    );
  if (resolvedType.fullName === ".confluent.type.Decimal") {
    const scale = toSafeInteger(meta.scale);
    const decimal = toDecimalType(
      toSafeInteger(meta.precision) ?? (scale === undefined ? undefined : defaultPrecision),
      scale,
    );
    return { ...(decimal ?? { kind: "numeric" }), encoding: "message" };
  }
  const known = wellKnown[resolvedType.fullName];
  return known === undefined
    ? protobufToAnnotatedType(resolvedType, graph)
    : applyConnectAnnotations(known, annotationsOf(meta));
}

const defaultPrecision = 38;

type Parameters = Readonly<Record<string, string>>;

/** The parameters in Confluent's option of a message or field. */
function metaOf({ parsedOptions }: ReflectionObject, option: "message_meta" | "field_meta"): Parameters {
  const options = [parsedOptions ?? []].flat() as readonly Readonly<Record<string, { params?: unknown } | undefined>>[];
  const entries = options
    .flatMap((each) => each[`(confluent.${option})`] ?? each[`(.confluent.${option})`] ?? [])
    .flatMap((meta) => meta.params ?? []) as readonly { readonly key?: unknown; readonly value?: unknown }[];
  return Object.fromEntries(entries.map(({ key, value = "" }) => [String(key), String(value)]));
}

function annotationsOf(meta: Parameters): ConnectAnnotations {
  const others = Object.entries(meta).filter(([key]) => !/^connect\.(name|version|type)$/.test(key));
  return { ...readConnectAnnotations(meta), parameters: others.length === 0 ? undefined : Object.fromEntries(others) };
}
