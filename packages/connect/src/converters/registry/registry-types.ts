/** Connect's schemas as the registry's types, from which the schema text is written, and the other way round. */
import { type AnnotatedField, type AnnotatedType, withoutDebeziumLogicalType } from "@samsa/registry/types";
import { type DecimalEncoding, type Type, typeOfConnectLogicalName } from "@samsa/values";
import type { Schema, SchemaType } from "../../connector/index.ts";
import { dateSchema, logicalTypeNames, timeSchema, timestampSchema } from "../../connector/values/logical-names.ts";
import { decimalScaleOf } from "../decimals.ts";

const unknownSchema: Schema = { type: "string", optional: true };
/** As in Confluent's converters. */
const defaultPrecision = 64;
const connectTimes: ReadonlySet<unknown> = new Set([
  logicalTypeNames.date,
  logicalTypeNames.time,
  logicalTypeNames.timestamp,
]);

/** Connect's Time and Protobuf's TimeOfDay allow 24:00:00, which the type `time` lacks. */
export const endOfDay = { ms: 86_400_000, message: { hours: 24, minutes: 0, seconds: 0, nanos: 0 } } as const;

/** Only Connect's own logical types have a counterpart in the formats. So do those of `logical` that `keeps` selects. */
export function connectSchemaToRegistryType(
  schema: Schema,
  decimals: DecimalEncoding,
  keeps?: (logical: Type) => boolean,
): AnnotatedType {
  if (schema.logical !== undefined && keeps?.(schema.logical)) return schema.logical;
  const { type, name, version, parameters, items = unknownSchema, values = unknownSchema } = schema;
  const connect = { name, version, parameters };
  const inner = (member: Schema): AnnotatedType => connectSchemaToRegistryType(member, decimals, keeps);
  if (name === logicalTypeNames.decimal) {
    const precision = Number(parameters?.["connect.decimal.precision"] ?? defaultPrecision);
    return { kind: "decimal", precision, scale: decimalScaleOf(schema), encoding: decimals, connect };
  }
  const time = connectTimes.has(name) ? typeOfConnectLogicalName(name) : undefined;
  if (time !== undefined) return { ...time, connect };
  switch (type) {
    case "struct": {
      const fields = (schema.fields ?? []).map((each) => ({
        name: each.field,
        type: inner(each),
        isRequired: each.optional !== true,
        default: each.default,
        doc: each.doc,
      }));
      return { kind: type, fields, connect };
    }
    case "array":
      return { kind: "list", items: inner(items), areItemsRequired: items.optional !== true, connect };
    case "map": {
      const areValuesRequired = values.optional !== true;
      return { kind: type, keys: { kind: "string" }, values: inner(values), areValuesRequired, connect };
    }
    default:
      return { kind: type === "float" ? "float32" : type === "double" ? "float64" : type, connect };
  }
}

/** Only a Connect schema makes marked entries a map. In a value without one, they stay a list. */
export function withUnmarkedEntries(type: AnnotatedType): AnnotatedType {
  const unmarked = (field: AnnotatedField): AnnotatedField => ({ ...field, type: withUnmarkedEntries(field.type) });
  if (type.kind === "struct") return { ...type, fields: type.fields.map(unmarked) };
  if (type.kind === "union") return { ...type, branches: type.branches.map(unmarked) };
  if (type.kind === "list") return { ...type, items: withUnmarkedEntries(type.items) };
  if (type.kind !== "map") return type;
  const { hasMarkedEntries: _, keys, values, ...map } = type;
  return { ...map, keys: withUnmarkedEntries(keys), values: withUnmarkedEntries(values) };
}

const schemaTypes: Readonly<Partial<Record<Type["kind"], SchemaType>>> = {
  boolean: "boolean",
  int8: "int8",
  int16: "int16",
  int32: "int32",
  int64: "int64",
  uint32: "int64",
  uint64: "int64",
  float32: "float",
  float64: "double",
  string: "string",
  bytes: "bytes",
};

/**
 * Returns undefined if the type contains one that Connect lacks: a union, a recursion, or any JSON. `isForReading`: a
 * nested free-form object is a map whose values have no schema, which no registry format could write. For writing,
 * it is a struct without fields.
 */
export function registryTypeToConnectSchema(
  given: AnnotatedType,
  isForReading = false,
  optional = false,
): Schema | undefined {
  const type = withoutDebeziumLogicalType(given);
  const inner = (member: AnnotatedType, optional: boolean): Schema | undefined => {
    if (!member.isObject) return registryTypeToConnectSchema(member, isForReading, optional);
    return isForReading
      ? { type: "map", optional, keys: { type: "string" }, logical: { kind: "json", encoding: "inline" } }
      : { type: "struct", optional, fields: [] };
  };
  const { name, version, parameters } = type.connect ?? {};
  const named = { optional, ...(name && { name }), ...(version && { version }), ...(parameters && { parameters }) };
  switch (type.kind) {
    case "struct": {
      const fields = type.fields.flatMap(({ name: field, type, isRequired }) => {
        const schema = inner(type, isRequired !== true);
        return schema === undefined ? [] : [{ ...schema, field }];
      });
      return fields.length < type.fields.length ? undefined : { type: "struct", ...named, fields };
    }
    case "list": {
      const items = inner(type.items, true);
      return items && { type: "array", ...named, items };
    }
    case "map": {
      const [keys, values] = [inner(type.keys, false), inner(type.values, true)];
      return keys && values && { type: "map", ...named, keys, values };
    }
    case "union":
    case "json":
      return undefined;
    default:
      return { ...named, ...scalarSchemaOf(type) };
  }
}

type ScalarType = Exclude<Type, { readonly kind: "struct" | "list" | "map" | "union" | "json" }>;

/** Debezium's names for the microseconds that Connect's own types lack. */
const microsecondNames = { time: "io.debezium.time.MicroTime", timestamptz: "io.debezium.time.MicroTimestamp" };

function scalarSchemaOf(type: ScalarType): Schema {
  const logical = typeOfDecodedValues(type);
  if (type.kind === "decimal" || type.kind === "numeric") {
    const { precision, scale } = type.kind === "decimal" ? type : { precision: 38, scale: 0 };
    const parameters = { scale: String(scale), "connect.decimal.precision": String(precision) };
    const schema = { type: "bytes", name: logicalTypeNames.decimal, version: 1, parameters } as const;
    return type.kind === "decimal" ? schema : { ...schema, logical };
  }
  if (type.encoding === "text") return { type: "string", logical };
  if (type.kind === "date") return dateSchema;
  if ("digits" in logical) {
    const { kind, digits } = logical;
    if (kind === "timestamp" || digits === 9) return { type: "int64", logical };
    if (digits === 6) return { type: "int64", name: microsecondNames[kind], version: 1, logical };
    return kind === "time" ? timeSchema : timestampSchema;
  }
  const schemaType = schemaTypes[type.kind] ?? (type.encoding === "bytes" ? "bytes" : "string");
  if (type.encoding === "wrapper")
    return { type: "struct", fields: [{ type: schemaType, optional: true, field: "value" }], logical };
  return /^u/.test(type.kind) ? { type: schemaType, logical } : { type: schemaType };
}

/** The type of the values that `registryValueReader` returns. */
export function typeOfDecodedValues(type: AnnotatedType): Type {
  switch (type.kind) {
    case "struct":
      return {
        kind: "struct",
        fields: type.fields.map(({ name, type }) => ({ name, type: typeOfDecodedValues(type) })),
      };
    case "list":
      return { kind: "list", items: typeOfDecodedValues(type.items) };
    case "map":
      return type.encoding === "entries" && !type.hasMarkedEntries
        ? typeOfDecodedValues(withoutDebeziumLogicalType(type))
        : {
            kind: "map",
            keys: typeOfDecodedValues(type.keys),
            values: typeOfDecodedValues(type.values),
          };
    case "union": {
      const branches = type.branches.map((each) =>
        each.type.kind === "decimal" && each.type.encoding === "number"
          ? each
          : { ...each, type: typeOfDecodedValues(each.type) },
      );
      // Beside a string, the text of a decimal is only text. Otherwise the string 007 would be read as a number.
      const hasString = type.encoding !== "named" && branches.some((each) => each.type.kind === "string");
      const isText = (branch: Type): boolean => branch.kind === "decimal" && branch.encoding === "text";
      return { ...type, branches: branches.filter((each) => !hasString || !isText(each.type)) };
    }
    case "decimal":
      return { kind: "decimal", precision: type.precision, scale: type.scale, encoding: "text" };
    case "numeric":
      return type.base ? type : { kind: "numeric", encoding: "text" };
    default:
      if (type.encoding !== "message") return type;
      // Connect's times have milliseconds.
      return "digits" in type ? { kind: type.kind, digits: 3 } : { kind: type.kind };
  }
}
