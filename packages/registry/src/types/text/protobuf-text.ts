/** Writes Protobuf files, with the messages and options that Confluent's ProtobufConverter writes and reads. */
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
  sanitizeName,
  splitFullName,
  toValidFieldName,
} from "./names.ts";

/** The scalar type, and its wrapper. */
const scalars: Readonly<Record<string, readonly [string, string]>> = {
  boolean: ["bool", "BoolValue"],
  int8: ["int32", "Int32Value"],
  int16: ["int32", "Int32Value"],
  int32: ["int32", "Int32Value"],
  int64: ["int64", "Int64Value"],
  uint32: ["uint32", "UInt32Value"],
  uint64: ["uint64", "UInt64Value"],
  float32: ["float", "FloatValue"],
  float64: ["double", "DoubleValue"],
  string: ["string", "StringValue"],
  uuid: ["string", "StringValue"],
  json: ["string", "StringValue"],
  bytes: ["bytes", "BytesValue"],
};

type ImportedMessage = readonly [name: string, file: string];

const logicalMessages: Readonly<Record<string, ImportedMessage>> = {
  decimal: ["confluent.type.Decimal", "confluent/type/decimal.proto"],
  numeric: ["confluent.type.Decimal", "confluent/type/decimal.proto"],
  date: ["google.type.Date", "google/type/date.proto"],
  time: ["google.type.TimeOfDay", "google/type/timeofday.proto"],
  timestamp: ["google.protobuf.Timestamp", "google/protobuf/timestamp.proto"],
  timestamptz: ["google.protobuf.Timestamp", "google/protobuf/timestamp.proto"],
};

type Parameters = Readonly<Record<string, string | undefined>>;

export function generateProtobufSchema(type: AnnotatedType, options: SchemaGenerationOptions): string {
  const root = type.base ?? type;
  if (root.kind !== "struct") throw new Error(`Protobuf requires a struct at the top level, not ${root.kind}.`);
  const fullName = options.fullName ?? root.connect?.name;
  const { namespace, name } = fullName === undefined ? {} : splitFullName(sanitizeFullName(fullName));
  const file = new ProtobufFile(options);
  const messages: string[] = [];
  file.message(root, name ?? file.generatedName(), messages);
  const head = [
    'syntax = "proto3";',
    ...(namespace === undefined ? [] : [`package ${namespace};`]),
    ...Array.from(file.imports, (each) => `import "${each}";`),
  ];
  return `${head.join("\n")}${options.dialect === "connect" ? "\n\n" : "\n"}${messages.join("\n")}`;
}

/** `scope` collects the texts of messages. Connect's are all at the top level, and ksqlDB's are nested. */
class ProtobufFile {
  readonly imports = new Set<string>();
  readonly #options: SchemaGenerationOptions;
  readonly #names = new DeclaredTypeNames();
  #generated = 0;

  constructor(options: SchemaGenerationOptions) {
    this.#options = options;
  }

  generatedName(): string {
    return `ConnectDefault${++this.#generated}`;
  }

  /** Returns the name that the message gets. */
  message({ fields, connect }: AnnotatedStruct, preferred: string, scope: string[]): string {
    const { name, isNew } = this.#names.declare(preferred, fields);
    if (!isNew) return name;
    const position = scope.push("") - 1;
    const nested: string[] = [];
    const inner = this.#options.dialect === "connect" ? scope : nested;
    const lines = fields.map((field, index) => `${this.#field(field, field.number ?? index + 1, inner)}\n`);
    const meta = this.#meta({ "connect.name": connect?.name });
    const body = [meta === "" ? "" : `option (confluent.message_meta) = ${meta};\n`, ...lines, ...nested].join("");
    scope[position] = `message ${name} {\n${body.replaceAll(/[^\n]+/g, "  $&")}}\n`;
    return name;
  }

  #field(field: AnnotatedField, number: number, scope: string[]): string {
    const name = toValidFieldName(field.name, "PROTOBUF", this.#options);
    const type = field.type.base ?? field.type;
    const declared = this.#declaredType(type, field, scope);
    const element = type.kind === "list" ? type.items : type.kind === "map" && !type.encoding ? type.values : type;
    const meta = this.#meta(parametersOf(this.#options.dialect === "connect" ? type : element));
    return `${declared} ${name} = ${number}${meta === "" ? "" : ` [(confluent.field_meta) = ${meta}]`};`;
  }

  #declaredType(type: AnnotatedType, { name, isRequired }: AnnotatedField, scope: string[]): string {
    const single = (inner: AnnotatedType) => this.#singleType(inner.base ?? inner, name, scope);
    if (type.kind === "list") return `repeated ${single(type.items)}`;
    if (type.kind === "map" && type.encoding === "entries")
      return `repeated ${this.message(mapTypeToEntryStruct(type), `${this.#nameFor(name)}Entry`, scope)}`;
    if (type.kind === "map") return `map<${single(type.keys)}, ${single(type.values)}>`;
    const isScalar = type.kind !== "struct" && importedMessageOf(type) === undefined;
    return `${isScalar && isRequired !== true ? "optional " : ""}${single(type)}`;
  }

  #singleType(type: AnnotatedType, field: string, scope: string[]): string {
    if (type.kind === "struct") {
      const own = this.#options.dialect === "connect" ? type.connect?.name : undefined;
      return this.message(
        type,
        own === undefined ? this.#nameFor(field) : sanitizeName(splitFullName(own).name),
        scope,
      );
    }
    const [message, file] = importedMessageOf(type) ?? [];
    if (file !== undefined) this.imports.add(file);
    const name = message ?? scalars[type.kind]?.[0];
    if (name === undefined) throw new Error(`Protobuf cannot represent the ${type.kind} within the field ${field}.`);
    return name;
  }

  #nameFor(field: string): string {
    return this.#options.dialect === "connect" ? sanitizeName(`${field}_Message`) : this.generatedName();
  }

  #meta(parameters: Parameters): string {
    const given = Object.entries(parameters).filter(([, value]) => value !== undefined);
    if (given.length === 0) return "";
    this.imports.add("confluent/meta.proto");
    const entries = given.map(([key, value]) => `{ key: ${JSON.stringify(key)}, value: ${JSON.stringify(value)} }`);
    return `{ params: [${entries.join(", ")}] }`;
  }
}

function importedMessageOf(type: AnnotatedType): ImportedMessage | undefined {
  const wrapper = "encoding" in type && type.encoding === "wrapper" ? scalars[type.kind]?.[1] : undefined;
  return wrapper === undefined
    ? logicalMessages[type.kind]
    : [`google.protobuf.${wrapper}`, "google/protobuf/wrappers.proto"];
}

/** What Protobuf's types do not express. */
function parametersOf(type: AnnotatedType): Parameters {
  if (type.kind === "decimal") return { precision: String(type.precision), scale: String(type.scale) };
  if (scalars[type.kind] === undefined) return {};
  const { name, version, parameters } = type.connect ?? {};
  return {
    "connect.type": type.kind === "int8" || type.kind === "int16" ? type.kind : undefined,
    "connect.name": name,
    "connect.version": version === undefined ? undefined : String(version),
    ...parameters,
  };
}
