/** The type of an Avro schema. */
import type { TimeDigits } from "@samsa/values";
import { type AvroType, type Field, fullName, isNamed, type UnionType } from "../schemas/avro/avro-type.ts";
import { branchName, defaultValue, isUnionWrapped } from "../schemas/avro/plain-values.ts";
import { type AnnotatedField, type AnnotatedType, inlineJson, mapOfEntries } from "./annotated-type.ts";
import { applyAnnotations, connectAnnotationsIn, decimalOf, toSafeInteger } from "./connect-annotations.ts";
import { TypeGraph } from "./type-graph.ts";

type Graph = TypeGraph<AvroType>;
type SingleType = Exclude<AvroType, UnionType>;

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

export function typeOfAvro(type: AvroType, graph: Graph = new TypeGraph()): AnnotatedType {
  if (type.kind === "union") return unionOf(type, graph);
  return graph.typeOf(type, () => {
    const connect = connectAnnotationsIn(type.properties);
    const recordName = type.kind === "record" && !namelessRecord.test(fullName(type)) ? fullName(type) : undefined;
    return applyAnnotations(logicalTypeOf(type) ?? physicalTypeOf(type, graph), {
      ...connect,
      name: connect.name ?? recordName,
      type: connect.type ?? (type.kind === "float" ? "float32" : undefined),
    });
  });
}

function physicalTypeOf(type: SingleType, graph: Graph): AnnotatedType {
  switch (type.kind) {
    case "null":
      return inlineJson;
    case "array": {
      const items = typeOfAvro(type.items, graph);
      const map = isMapEntry(type.items) ? mapOfEntries(items) : undefined;
      return map ?? { kind: "list", items, areItemsRequired: !isNullable(type.items) };
    }
    case "map": {
      const values = typeOfAvro(type.values, graph);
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
  if (type.kind !== "record") return false;
  return (
    type.properties["connect.internal.type"] === "MapEntry" || fullName(type) === "io.confluent.connect.avro.MapEntry"
  );
}

function fieldOf(field: Field, graph: Graph): AnnotatedField {
  const value = defaultValue(field);
  return {
    name: field.name,
    type: typeOfAvro(field.type, graph),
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

function unionOf(union: UnionType, graph: Graph): AnnotatedType {
  const types = union.branches.filter(({ kind }) => kind !== "null");
  const [first, second] = types;
  if (first === undefined) return inlineJson;
  if (second === undefined) return typeOfAvro(first, graph);
  const shortNames = types.map((type) => (isNamed(type) ? type.name : type.kind));
  const areUnique = new Set(shortNames).size === types.length;
  const branches = graph.limited(
    types.map((type, index) => ({
      name: (areUnique ? shortNames[index] : undefined) ?? branchName(type),
      property: branchName(type),
      type: typeOfAvro(type, graph),
    })),
  );
  return { kind: "union", branches, encoding: isUnionWrapped(union) ? "named" : undefined };
}

const digitsByUnit: Readonly<Record<string, TimeDigits>> = { millis: 3, micros: 6, nanos: 9 };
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
    const decimal = decimalOf(toSafeInteger(type.properties.precision), toSafeInteger(type.properties.scale));
    return decimal && { ...decimal, encoding: "bytes", ...(size === undefined ? {} : { size }) };
  }
  if (type.kind !== "int" && type.kind !== "long") return undefined;
  if (logicalType === "date") return { kind: "date" };
  const [, name, unit = ""] = /^(time|timestamp|local-timestamp)-(millis|micros|nanos)$/.exec(logicalType) ?? [];
  const digits = digitsByUnit[unit];
  return digits && { kind: timeKinds[name as keyof typeof timeKinds], digits };
}
