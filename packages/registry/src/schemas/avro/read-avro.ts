/** Parses the text of an Avro schema. Error messages contain the position, such as `/fields/2/type`. */

import { messageOf } from "@samsa/env";
import { isJsonNumber, isJsonObject, type JsonObject, type JsonValue, parseSchemaJson } from "../json-text.ts";
import { InvalidSchema, type SchemaSource } from "../schema.ts";
import { SchemaComplexityLimiter } from "../work-budget.ts";
import {
  type AvroEnumType,
  type AvroField,
  type AvroFixedType,
  type AvroNamedType,
  type AvroRecordType,
  type AvroType,
  avroFullName,
  isAvroNamedType,
  isAvroPrimitive,
} from "./avro-type.ts";
import { isDefaultValid } from "./defaults.ts";

const knownToTypes = new Set("type name namespace doc aliases fields items values symbols size".split(" "));
const knownToFields = new Set("name type doc default order aliases".split(" "));
const nameForm = /^[A-Za-z_][A-Za-z0-9_]*$/;
const fixedSizeMax = 2 ** 31 - 1;

/** Throws InvalidSchema. Names and defaults are only checked if `isStrict` is set. */
export function readAvroType(
  { schema, dependencies }: SchemaSource,
  { isStrict }: { readonly isStrict: boolean },
): AvroType {
  const named = new Map<string, AvroNamedType>();
  for (const [name, text] of dependencies) {
    try {
      new Reader(named, { isReferred: true, isStrict: false }).read(parseSchemaJson(text), "", "");
    } catch (error) {
      throw new InvalidSchema(`in the reference ${name}: ${messageOf(error)}`);
    }
  }
  return new Reader(named, { isReferred: false, isStrict }).read(parseSchemaJson(schema), "", "");
}

interface ReaderOptions {
  readonly isReferred: boolean;
  readonly isStrict: boolean;
}

class Reader {
  readonly #named: Map<string, AvroNamedType>;
  readonly #options: ReaderOptions;
  readonly #effort = new SchemaComplexityLimiter();

  constructor(named: Map<string, AvroNamedType>, options: ReaderOptions) {
    this.#named = named;
    this.#options = options;
  }

  read(schema: JsonValue | undefined, namespace: string, path: string): AvroType {
    if (typeof schema === "string") return this.#byName(schema, namespace, path);
    if (Array.isArray(schema)) return this.#union(schema, namespace, path);
    if (!isJsonObject(schema)) throw schemaError(path, `expected a type, not ${describe(schema)}`);
    const { type } = schema;
    if (type === "record" || type === "error") return this.#record(schema, namespace, path);
    if (type === "enum") return this.#enum(schema, namespace, path);
    if (type === "fixed") return this.#fixed(schema, namespace, path);
    if (type === "array")
      return {
        kind: "array",
        items: this.read(schema.items, namespace, `${path}/items`),
        properties: rest(schema, knownToTypes),
      };
    if (type === "map")
      return {
        kind: "map",
        values: this.read(schema.values, namespace, `${path}/values`),
        properties: rest(schema, knownToTypes),
      };
    if (typeof type !== "string") return this.read(type, namespace, `${path}/type`);
    if (isAvroPrimitive(type)) return { kind: type, properties: rest(schema, knownToTypes) };
    return this.#byName(type, namespace, `${path}/type`);
  }

  #byName(name: string, namespace: string, path: string): AvroType {
    if (isAvroPrimitive(name)) return { kind: name, properties: {} };
    const inNamespace = name.includes(".") || namespace === "" ? undefined : this.#named.get(`${namespace}.${name}`);
    const found = inNamespace ?? this.#named.get(name);
    if (found === undefined) throw schemaError(path, `the type ${quoted(name)} is not defined`);
    return found;
  }

  #union(branches: readonly JsonValue[], namespace: string, path: string): AvroType {
    const types = branches.map((branch, index) => this.read(branch, namespace, `${path}/${index}`));
    const seen = new Set<string>();
    for (const [index, type] of types.entries()) {
      if (type.kind === "union") throw schemaError(`${path}/${index}`, "a union cannot be directly in another union");
      const name = isAvroNamedType(type) ? avroFullName(type) : type.kind;
      if (seen.has(name)) throw schemaError(`${path}/${index}`, `the union has ${quoted(name)} twice`);
      seen.add(name);
    }
    return { kind: "union", branches: types };
  }

  #record(schema: JsonObject, outer: string, path: string): AvroRecordType {
    const fields: AvroField[] = [];
    const { type } = schema;
    const record: AvroRecordType = {
      ...this.#names(schema, outer, path),
      kind: "record",
      isError: type === "error",
      fields,
    };
    // Defined before its fields are parsed, because they may refer to it.
    this.#define(record, path);
    if (!Array.isArray(schema.fields))
      throw schemaError(path, `the record ${quoted(record.name)} needs a list of fields`);
    const seen = new Set<string>();
    for (const [index, each] of (schema.fields as readonly JsonValue[]).entries()) {
      const field = this.#field(each, record.namespace, `${path}/fields/${index}`);
      if (seen.has(field.name))
        throw schemaError(`${path}/fields/${index}`, `the field ${quoted(field.name)} exists already`);
      seen.add(field.name);
      fields.push(field);
    }
    return record;
  }

  #field(schema: JsonValue, namespace: string, path: string): AvroField {
    if (!isJsonObject(schema)) throw schemaError(path, `expected a field, not ${describe(schema)}`);
    const name = textOf(schema.name);
    if (name === undefined) throw schemaError(path, "a field needs a name");
    this.#checkName(name, `${path}/name`);
    if (schema.type === undefined) throw schemaError(path, `the field ${quoted(name)} needs a type`);
    const type = this.read(schema.type, namespace, `${path}/type`);
    const { default: value, order } = schema;
    if (this.#options.isStrict && value !== undefined && !isDefaultValid(type, value, this.#effort))
      throw schemaError(
        `${path}/default`,
        `${JSON.stringify(value)} is not a value of the type of the field ${quoted(name)}`,
      );
    return {
      name,
      type,
      doc: textOf(schema.doc),
      default: value,
      order: typeof order === "string" && order.toLowerCase() !== "ascending" ? order.toLowerCase() : undefined,
      aliases: textsOf(schema.aliases, `${path}/aliases`),
      properties: rest(schema, knownToFields),
    };
  }

  #enum(schema: JsonObject, outer: string, path: string): AvroEnumType {
    const symbols = textsOf(schema.symbols, `${path}/symbols`);
    if (schema.symbols === undefined) throw schemaError(path, "an enum needs a list of symbols");
    const seen = new Set<string>();
    for (const [index, symbol] of symbols.entries()) {
      this.#checkName(symbol, `${path}/symbols/${index}`);
      if (seen.has(symbol)) throw schemaError(`${path}/symbols/${index}`, `${quoted(symbol)} exists already`);
      seen.add(symbol);
    }
    const value = textOf(schema.default);
    if (value !== undefined && !symbols.includes(value))
      throw schemaError(`${path}/default`, `${quoted(value)} is not one of the enum's symbols`);
    const { default: _default, ...properties } = rest(schema, knownToTypes);
    const type: AvroEnumType = {
      ...this.#names(schema, outer, path),
      kind: "enum",
      symbols,
      default: value,
      properties,
    };
    this.#define(type, path);
    return type;
  }

  #fixed(schema: JsonObject, outer: string, path: string): AvroFixedType {
    const size = isJsonNumber(schema.size) ? Number(schema.size.rawJSON) : Number.NaN;
    if (!Number.isInteger(size) || size < 0 || size > fixedSizeMax)
      throw schemaError(`${path}/size`, "a fixed type needs a size in bytes");
    const type: AvroFixedType = { ...this.#names(schema, outer, path), kind: "fixed", size };
    this.#define(type, path);
    return type;
  }

  #names(schema: JsonObject, outer: string, path: string) {
    const given = textOf(schema.name);
    if (given === undefined) throw schemaError(path, `a type of the kind ${quoted(String(schema.type))} needs a name`);
    const dot = given.lastIndexOf(".");
    const name = given.slice(dot + 1);
    const namespace = dot >= 0 ? given.slice(0, dot) : (textOf(schema.namespace) ?? outer);
    this.#checkName(name, `${path}/name`);
    if (this.#options.isStrict && namespace !== "" && !namespace.split(".").every((part) => nameForm.test(part)))
      throw schemaError(`${path}/${dot >= 0 ? "name" : "namespace"}`, `${quoted(namespace)} is not a valid namespace`);
    const aliases = textsOf(schema.aliases, `${path}/aliases`).map((alias) =>
      alias.includes(".") ? alias : avroFullName({ name: alias, namespace }),
    );
    return {
      name,
      namespace,
      aliases,
      doc: textOf(schema.doc),
      isReferred: this.#options.isReferred,
      properties: rest(schema, knownToTypes),
    };
  }

  #checkName(name: string, path: string): void {
    if (this.#options.isStrict && !nameForm.test(name)) throw schemaError(path, `${quoted(name)} is not a valid name`);
  }

  #define(type: AvroNamedType, path: string): void {
    const name = avroFullName(type);
    if (isAvroPrimitive(name)) throw schemaError(`${path}/name`, `${quoted(name)} is reserved for an Avro type`);
    if (this.#named.has(name)) throw schemaError(`${path}/name`, `the type ${quoted(name)} exists already`);
    this.#named.set(name, type);
  }
}

function textOf(value: JsonValue | undefined): string | undefined {
  return typeof value === "string" ? value : undefined;
}

function textsOf(value: JsonValue | undefined, path: string): readonly string[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value) || !value.every((each) => typeof each === "string"))
    throw schemaError(path, "a list of names is expected");
  return value;
}

function rest(schema: JsonObject, known: ReadonlySet<string>): JsonObject {
  return Object.fromEntries(Object.entries(schema).filter(([name]) => !known.has(name)));
}

function describe(value: JsonValue | undefined): string {
  return value === undefined ? "nothing" : JSON.stringify(value).slice(0, 100);
}

function quoted(name: string): string {
  return JSON.stringify(name.length > 100 ? `${name.slice(0, 100)}…` : name);
}

function schemaError(path: string, message: string): InvalidSchema {
  return new InvalidSchema(path === "" ? message : `${path}: ${message}`);
}
