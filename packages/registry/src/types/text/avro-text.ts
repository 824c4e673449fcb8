/** Writes Avro schemas, with the annotations that Confluent's AvroConverter writes and reads. */
import {
  type AnnotatedField,
  type AnnotatedStruct,
  type AnnotatedType,
  mapTypeToEntryStruct,
} from "../annotated-type.ts";
import {
  DeclaredTypeNames,
  type SchemaGenerationOptions,
  sanitizeFullName,
  splitFullName,
  toValidFieldName,
  unsupportedTypeError,
} from "./names.ts";

const defaultNames = {
  connect: "io.confluent.connect.avro.ConnectDefault",
  ksqldb: "io.confluent.ksql.avro_schemas.KsqlDataSourceSchema",
};
const primitives: Readonly<Record<string, string>> = {
  boolean: "boolean",
  int32: "int",
  int64: "long",
  uint32: "long",
  float32: "float",
  float64: "double",
  string: "string",
  json: "string",
  bytes: "bytes",
};
const units = { 3: "millis", 6: "micros", 9: "nanos" };
const mapEntry = { "connect.internal.type": "MapEntry" };

export function generateAvroSchema(type: AnnotatedType, options: SchemaGenerationOptions): string {
  const path = sanitizeFullName(options.fullName ?? defaultNames[options.dialect]);
  return JSON.stringify(new AvroWriter(options).nullable(type, path, options.isNullable !== true));
}

/** `path` is the full name of a record without its own name at that position. */
class AvroWriter {
  readonly #options: SchemaGenerationOptions;
  readonly #names = new DeclaredTypeNames();

  constructor(options: SchemaGenerationOptions) {
    this.#options = options;
  }

  nullable(type: AnnotatedType, path: string, isRequired = false, hasDefault = false): unknown {
    const schema = this.#schema(type.base ?? type, path);
    // The type of the default comes first.
    return isRequired ? schema : hasDefault ? [schema, "null"] : ["null", schema];
  }

  #schema(type: AnnotatedType, path: string): unknown {
    const annotations = annotationsOf(type);
    if (type.kind === "struct") return this.#record(type, path, annotations);
    if (type.kind === "list")
      return { type: "array", items: this.nullable(type.items, path, type.areItemsRequired), ...annotations };
    if (type.kind === "map" && type.encoding === "entries")
      return {
        type: "array",
        items: this.#record(mapTypeToEntryStruct(type), path, mapEntry),
        ...mapEntry,
        ...annotations,
      };
    if (type.kind === "map")
      return { type: "map", values: this.nullable(type.values, path, type.areValuesRequired), ...annotations };
    const [primitive, logical] = this.#primitive(type);
    const properties = { ...annotations, ...logical };
    return Object.keys(properties).length === 0 ? primitive : { type: primitive, ...properties };
  }

  #primitive(type: AnnotatedType): readonly [string, object?] {
    switch (type.kind) {
      case "int8":
      case "int16":
        return ["int", { "connect.type": type.kind }];
      case "uuid":
        return ["string", { logicalType: "uuid" }];
      case "decimal": {
        const { precision, scale } = type;
        const parameters = this.#options.dialect === "connect" ? { scale, precision } : { precision, scale };
        return ["bytes", { logicalType: "decimal", ...parameters }];
      }
      case "date":
        return ["int", { logicalType: "date" }];
      case "time":
        return [type.digits === 3 ? "int" : "long", { logicalType: `time-${units[type.digits]}` }];
      case "timestamp":
      case "timestamptz": {
        // The timestamps of ksqlDB, and Connect's named one, are written as instants.
        const isLocal = type.kind === "timestamp" && this.#options.dialect === "connect" && !type.connect?.name;
        return ["long", { logicalType: `${isLocal ? "local-" : ""}timestamp-${units[type.digits]}` }];
      }
    }
    const primitive = primitives[type.kind];
    if (primitive === undefined) throw unsupportedTypeError("AVRO", type);
    return [primitive];
  }

  #record({ fields, connect }: AnnotatedStruct, path: string, annotations: object): unknown {
    const preferred = connect?.name === undefined ? path : sanitizeFullName(connect.name);
    const { name: fullName, isNew } = this.#names.declare(preferred, fields);
    if (!isNew) return fullName;
    const { name, namespace } = splitFullName(fullName);
    return { type: "record", name, namespace, fields: fields.map((field) => this.#field(field, path)), ...annotations };
  }

  #field(field: AnnotatedField, path: string): object {
    const name = toValidFieldName(field.name, "AVRO", this.#options);
    const value = defaultOf(field);
    return {
      name,
      type: this.nullable(field.type, `${path}_${name}`, field.isRequired, value !== undefined),
      default: field.isRequired === true ? value : (value ?? null),
      doc: field.doc,
    };
  }
}

/** Defaults of nested and logical types are omitted. */
function defaultOf({ default: value, type }: AnnotatedField): unknown {
  const isPrimitive = typeof value === "string" || typeof value === "boolean" || typeof value === "number";
  return isPrimitive && !/^(bytes|decimal|date|time)/.test((type.base ?? type).kind) ? value : undefined;
}

function annotationsOf({ connect: { name, version, parameters } = {} }: AnnotatedType): object {
  return {
    ...(name === undefined ? {} : { "connect.name": name }),
    ...(version === undefined ? {} : { "connect.version": version }),
    ...(parameters === undefined ? {} : { "connect.parameters": parameters }),
  };
}
