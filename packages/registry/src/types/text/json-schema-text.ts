/** Writes JSON Schemas, with the annotations that Confluent's JsonSchemaConverter writes and reads. */
import { type AnnotatedStruct, type AnnotatedType, mapTypeToEntryStruct } from "../annotated-type.ts";
import { type SchemaGenerationOptions, unsupportedTypeError } from "./names.ts";

/** JSON's type, and Connect's if JSON has fewer. */
const types: Readonly<Record<string, readonly [string, string?]>> = {
  boolean: ["boolean"],
  int8: ["integer", "int8"],
  int16: ["integer", "int16"],
  int32: ["integer", "int32"],
  int64: ["integer", "int64"],
  uint32: ["integer", "int64"],
  float32: ["number", "float32"],
  float64: ["number", "float64"],
  string: ["string"],
  uuid: ["string"],
  json: ["string"],
  bytes: ["string", "bytes"],
  decimal: ["number", "bytes"],
  date: ["integer", "int32"],
  time: ["integer", "int32"],
  timestamp: ["integer", "int64"],
  timestamptz: ["integer", "int64"],
};

const connectData = "org.apache.kafka.connect.data";
const logicalNames: Readonly<Record<string, string>> = {
  decimal: `${connectData}.Decimal`,
  date: `${connectData}.Date`,
  time: `${connectData}.Time`,
  timestamp: `${connectData}.Timestamp`,
  timestamptz: `${connectData}.Timestamp`,
};

export function generateJsonSchema(type: AnnotatedType, options: SchemaGenerationOptions): string {
  return JSON.stringify(nullable(type, options.isNullable !== true, options));
}

function nullable(type: AnnotatedType, isRequired: boolean | undefined, options: SchemaGenerationOptions): object {
  const schema = schemaOf(type.base ?? type, options);
  return isRequired === true ? schema : { oneOf: [{ type: "null" }, schema] };
}

function schemaOf(type: AnnotatedType, options: SchemaGenerationOptions): object {
  const { name: title = logicalNames[type.kind], version, parameters = parametersOf(type) } = type.connect ?? {};
  const schema = bareSchemaOf(type, options);
  const first = options.dialect === "ksqldb" ? { type: schema.type, title } : {};
  return { ...first, ...schema, title, "connect.version": version, "connect.parameters": parameters };
}

function parametersOf(type: AnnotatedType): object | undefined {
  if (type.kind !== "decimal") return undefined;
  return { scale: String(type.scale), "connect.decimal.precision": String(type.precision) };
}

function bareSchemaOf(type: AnnotatedType, options: SchemaGenerationOptions): Readonly<Record<string, unknown>> {
  if (type.kind === "struct") return objectOf(type, options);
  if (type.kind === "list") return { type: "array", items: nullable(type.items, type.areItemsRequired, options) };
  if (type.kind === "map" && type.encoding === "entries")
    return { type: "array", "connect.type": "map", items: objectOf(mapTypeToEntryStruct(type), options) };
  if (type.kind === "map") {
    const additionalProperties = nullable(type.values, type.areValuesRequired, options);
    return { type: "object", "connect.type": "map", additionalProperties };
  }
  const [name, connectType] = types[type.kind] ?? [];
  // Connect's times have milliseconds.
  if (name === undefined || ("digits" in type && type.digits !== 3)) throw unsupportedTypeError("JSON Schema", type);
  return { type: type.kind === "decimal" && type.encoding === "bytes" ? "string" : name, "connect.type": connectType };
}

/** `connect.index` keeps the order of the fields, because JSON objects have none. */
function objectOf({ fields }: AnnotatedStruct, options: SchemaGenerationOptions): Readonly<Record<string, unknown>> {
  const properties = fields.map(({ name, type, isRequired }, index) => {
    const first = options.dialect === "ksqldb" ? { "connect.index": index } : {};
    return [name, { ...first, ...nullable(type, isRequired, options), "connect.index": index }];
  });
  const required = fields.filter(({ isRequired }) => isRequired === true).map(({ name }) => name);
  return {
    type: "object",
    properties: Object.fromEntries(properties),
    required: required.length === 0 ? undefined : required,
    additionalProperties: options.isClosed === true ? false : undefined,
  };
}
