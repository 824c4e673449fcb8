/** The type of an Avro schema. */
import { type FractionalSecondDigits, isNestedType } from "@samsa/values";
import {
  type AvroField,
  type AvroType,
  type AvroUnionType,
  avroFullName,
  isAvroNamedType,
} from "../schemas/avro/avro-type.ts";
import { avroFieldDefaultValue, isUnionWrapped, unionBranchName } from "../schemas/avro/plain-values.ts";
import { type AnnotatedField, type AnnotatedType, entryStructToMapType, fallbackJsonType } from "./annotated-type.ts";
import {
  applyConnectAnnotations,
  readConnectAnnotations,
  toDecimalType,
  toSafeInteger,
} from "./connect-annotations.ts";
import { SchemaTypeCache } from "./type-graph.ts";

type Graph = SchemaTypeCache<AvroType>;
type SingleType = Exclude<AvroType, AvroUnionType>;

const kinds = {
  boolean: "boolean",
  int: "int32",
  long: "int64",
  float: "float32",
  double: "float64",
  string: "string",
  enum: "string",
  bytes: "bytes",
  fixed: "bytes",
} as const;

/** The record name that Connect uses if its schema has none. */
const namelessRecord = /^io\.confluent\.connect\.avro\.ConnectDefault/;

export function avroToAnnotatedType(type: AvroType, cache: Graph = new SchemaTypeCache()): AnnotatedType {
  if (type.kind === "union") return unionOf(type, cache);
  return cache.expandableTypeOf(type, (graph) => {
    const connect = readConnectAnnotations(type.properties);
    const recordName =
      type.kind === "record" && !namelessRecord.test(avroFullName(type)) ? avroFullName(type) : undefined;
    const logical = logicalTypeOf(type);
    const annotated = applyConnectAnnotations(logical ?? physicalTypeOf(type, graph), {
      ...connect,
      name: connect.name ?? recordName,
      type: connect.type ?? (type.kind === "float" ? "float32" : undefined),
    });
    if (logical !== undefined || type.properties.logicalType !== "decimal") return annotated;
    return {
      ...annotated,
      declaredScale: toSafeInteger(type.properties.scale) ?? ("scale" in annotated ? annotated.scale : 0),
    };
  });
}

function physicalTypeOf(type: SingleType, graph: Graph): AnnotatedType {
  switch (type.kind) {
    case "null":
      return fallbackJsonType;
    case "array": {
      const items = avroToAnnotatedType(type.items, graph);
      const map = isMapEntry(type.items) ? entryStructToMapType(items) : undefined;
      if (map !== undefined && isMarkedEntry(type.items) && !isNestedType(map.keys))
        return { ...map, hasMarkedEntries: true };
      return map ?? { kind: "list", items, areItemsRequired: !isNullable(type.items) };
    }
    case "map": {
      const values = avroToAnnotatedType(type.values, graph);
      return { kind: "map", keys: { kind: "string" }, values, areValuesRequired: !isNullable(type.values) };
    }
    case "record":
      return { kind: "struct", fields: graph.limited(type.fields.map((field) => fieldOf(field, graph))) };
    default:
      return { kind: kinds[type.kind] };
  }
}

/** Kafka Connect's representation of a map whose keys are nullable or not strings. */
function isMapEntry(type: AvroType): boolean {
  return isMarkedEntry(type) || (type.kind === "record" && avroFullName(type) === "io.confluent.connect.avro.MapEntry");
}

function isMarkedEntry(type: AvroType): boolean {
  return type.kind === "record" && type.properties["connect.internal.type"] === "MapEntry";
}

function fieldOf(field: AvroField, graph: Graph): AnnotatedField {
  const value = avroFieldDefaultValue(field);
  return {
    name: field.name,
    type: avroToAnnotatedType(field.type, graph),
    isRequired: value === undefined && !isNullable(field.type),
    isNullable: isNullable(field.type),
    ...(value === undefined || isNullable(field.type) ? {} : { hasPresence: false }),
    default: value,
    doc: field.doc,
  };
}

function isNullable(type: AvroType): boolean {
  return type.kind === "null" || (type.kind === "union" && type.branches.some(isNullable));
}

function unionOf(union: AvroUnionType, graph: Graph): AnnotatedType {
  const types = union.branches.filter(({ kind }) => kind !== "null");
  const [first, second] = types;
  if (first === undefined) return fallbackJsonType;
  if (second === undefined) return avroToAnnotatedType(first, graph);
  const shortNames = types.map((type) => (isAvroNamedType(type) ? type.name : type.kind));
  const areUnique = new Set(shortNames).size === types.length;
  const branches = graph.limited(
    types.map((type, index) => ({
      name: (areUnique ? shortNames[index] : undefined) ?? unionBranchName(type),
      property: unionBranchName(type),
      type: avroToAnnotatedType(type, graph),
    })),
  );
  return { kind: "union", branches, ...(isUnionWrapped(union) ? { encoding: "named" } : { hasDistinctForms: true }) };
}

const digitsByUnit: Readonly<Record<string, FractionalSecondDigits>> = { millis: 3, micros: 6, nanos: 9 };
const timeKinds = { time: "time", timestamp: "timestamptz", "local-timestamp": "timestamp" } as const;
const uuidBytes = 16;

/** Unknown and invalid logical types are ignored, as the specification requires. */
function logicalTypeOf(type: SingleType): AnnotatedType | undefined {
  const { logicalType } = type.properties;
  if (typeof logicalType !== "string") return undefined;
  const size = type.kind === "fixed" ? type.size : undefined;
  if (logicalType === "uuid" && type.kind === "string") return { kind: "uuid" };
  if (logicalType === "uuid" && size === uuidBytes) return { kind: "uuid", encoding: "bytes" };
  if (logicalType === "decimal" && (type.kind === "bytes" || type.kind === "fixed")) {
    const decimal = toDecimalType(toSafeInteger(type.properties.precision), toSafeInteger(type.properties.scale));
    return decimal && { ...decimal, encoding: "bytes", ...(size === undefined ? {} : { size }) };
  }
  if (type.kind !== "int" && type.kind !== "long") return undefined;
  if (logicalType === "date") return { kind: "date" };
  const [, name, unit = ""] = /^(time|timestamp|local-timestamp)-(millis|micros|nanos)$/.exec(logicalType) ?? [];
  const digits = digitsByUnit[unit];
  return digits && { kind: timeKinds[name as keyof typeof timeKinds], digits };
}
