/** The type of a JSON Schema. Keywords that only restrict values are ignored. */
import {
  isJsonSchemaObject,
  type JsonSchemaObject,
  type JsonSchemaRefResolver,
} from "../schemas/json/json-documents.ts";
import {
  type AnnotatedField,
  type AnnotatedType,
  type ConnectUse,
  entryStructToMapType,
  fallbackJsonType,
} from "./annotated-type.ts";
import {
  applyConnectAnnotations,
  readConnectAnnotations,
  toDecimalType,
  toSafeInteger,
} from "./connect-annotations.ts";
import { SchemaTypeCache } from "./type-graph.ts";

const formats: ReadonlyMap<unknown, AnnotatedType> = new Map<string, AnnotatedType>([
  ["date", { kind: "date", encoding: "text" }],
  ["date-time", { kind: "timestamptz", digits: 6, encoding: "text" }],
  ["uuid", { kind: "uuid" }],
]);

export const connectDecimalTitle = "org.apache.kafka.connect.data.Decimal";
const hasConnectTitle = ({ title }: JsonSchemaObject): boolean =>
  typeof title === "string" && /^org\.apache\.kafka\.connect\.data\.(Decimal|Date|Time|Timestamp)$/.test(title);
/** As in Confluent's converters. */
const defaultPrecision = 64;

/** `allOf` and `oneOf` copy the fields of other types. Beyond this number, such types are JSON. */
const copiedFieldsMax = 100_000;

export class JsonSchemaTypeMapper {
  #copiedFields = 0;
  readonly #documents: JsonSchemaRefResolver;
  readonly #graph = new SchemaTypeCache<JsonSchemaObject>();
  /** The schemas that forbid null. */
  readonly #notNull = new Set<unknown>();
  /** The schemas that allow nothing but null. */
  readonly #onlyNull = new Set<unknown>([false]);
  /** The schemas that allow nothing but objects and null. */
  readonly #onlyObjects = new Set<unknown>();

  /** Whether several alternative objects become one struct instead of JSON. */
  readonly #isExpanding: boolean;
  readonly #use: ConnectUse | undefined;

  constructor(documents: JsonSchemaRefResolver, isExpanding = false, use?: ConnectUse) {
    this.#use = use;
    this.#isExpanding = isExpanding;
    this.#documents = documents;
  }

  #typeOf(schema: unknown): AnnotatedType {
    if (!isJsonSchemaObject(schema)) return fallbackJsonType;
    return this.#graph.typeOf(schema, () => this.#narrowedByTitle(schema, this.#build(schema)));
  }

  /** Connect's title decides the type if the other keywords leave it open. */
  #narrowedByTitle(schema: JsonSchemaObject, type: AnnotatedType): AnnotatedType {
    if (!hasConnectTitle(schema)) return type;
    const [isForConnect, decimals] = [this.#use !== undefined, this.#use?.writtenDecimals];
    const isOpen = type === fallbackJsonType || (type.kind === "union" && isForConnect);
    const isForSink = isForConnect && decimals === undefined;
    const isNumber = /^(int|float)/.test(type.kind) && (schema.type === undefined || isForSink);
    if (schema.title !== connectDecimalTitle) return isOpen || isNumber ? this.#ofNames(schema, ["integer"]) : type;
    if (type.kind === "string" || type.kind === "bytes" || (isOpen && decimals === "bytes"))
      return this.#ofNames(schema, ["string"]);
    return isOpen || isNumber ? { ...this.#ofNames(schema, ["number"]), isWrittenAsNumber: true } : type;
  }

  /** Like `#typeOf`, whose JSON is compared by identity, but a type that becomes JSON can be expanded. */
  expandableTypeOf(schema: unknown): AnnotatedType {
    const type = this.#typeOf(schema);
    if (type !== fallbackJsonType) return type;
    const expand = (): AnnotatedType => new JsonSchemaTypeMapper(this.#documents, true).#typeOf(schema);
    return { ...type, expand, isObject: this.#onlyObjects.has(schema) };
  }

  #build(schema: JsonSchemaObject): AnnotatedType {
    const { $ref, allOf, oneOf, anyOf } = schema;
    const target = typeof $ref === "string" ? [this.#documents.resolve(schema, $ref)] : [];
    const parts = [...target, ...listOf(allOf)];
    const names = typeNamesOf(schema);
    const own = this.#ofNames(schema, names);
    const types = [own, ...parts.map((part) => this.#typeOf(part))];
    if ((names.length > 0 && !names.includes("null")) || parts.some((part) => this.#notNull.has(part)))
      this.#notNull.add(schema);
    if (names.join() === "null" || parts.some((part) => this.#onlyNull.has(part))) this.#onlyNull.add(schema);
    if (names.filter((name) => name !== "null").join() === "object") this.#onlyObjects.add(schema);
    const alternatives = listOf(oneOf ?? anyOf);
    if (alternatives.length === 0) return this.#intersection(types);
    const union = this.#ofAlternatives(alternatives);
    if (alternatives.every((each) => this.#notNull.has(each))) this.#notNull.add(schema);
    if (alternatives.every((each) => this.#onlyObjects.has(each) || this.#onlyNull.has(each)))
      this.#onlyObjects.add(schema);
    if (own.kind.startsWith("int") && union.kind.startsWith("float") && hasTypeKeywords(schema))
      return this.#use?.writtenDecimals === undefined ? { ...own, isWrittenAsNumber: true } : union;
    // A struct would lose the properties that only some alternatives have.
    const hasMore = alternatives.filter((each) => this.#typeOf(each).kind === "struct").length > 1;
    const areObjects = alternatives.every((each) => this.#onlyNull.has(each) || this.#typeOf(each).kind === "struct");
    const isMerged = this.#isExpanding && hasMore && areObjects;
    const type = this.#intersection([...types, isMerged ? { kind: "struct", fields: [] } : union]);
    return hasMore && type.kind === "struct" ? this.#withProperties(type.fields, alternatives, type) : type;
  }

  #withProperties(
    fields: readonly AnnotatedField[],
    alternatives: readonly unknown[],
    type: AnnotatedType,
  ): AnnotatedType {
    if (!this.#mayCopy([type, ...alternatives.map((each) => this.#typeOf(each))])) return fallbackJsonType;
    const all = new Map(fields.map((field) => [field.name, field]));
    const others = alternatives
      .map((each) => this.#typeOf(each))
      .flatMap((each) => ("fields" in each ? each.fields : []));
    for (const [name, same] of Map.groupBy(others, (field) => field.name))
      if (!all.has(name))
        all.set(name, { name, type: { ...fallbackJsonType, expand: () => commonTypeOf(same) }, isNullable: false });
    return { kind: "struct", fields: [...all.values()], connect: type.connect };
  }

  /** A value matches all the types, so any of them describes it. Structs contribute their fields. */
  #intersection(types: readonly AnnotatedType[]): AnnotatedType {
    const typed = types.filter((type) => type !== fallbackJsonType);
    const structs = typed.filter((type) => type.kind === "struct");
    if (structs.length < 2) return structs[0] ?? typed[0] ?? fallbackJsonType;
    if (!this.#mayCopy(structs)) return fallbackJsonType;
    const fields = new Map<string, AnnotatedField>();
    for (const field of structs.flatMap((struct) => struct.fields))
      if (isInline(fields.get(field.name)?.type ?? fallbackJsonType)) fields.set(field.name, field);
    return { kind: "struct", fields: this.#graph.limited([...fields.values()]), connect: structs[0]?.connect };
  }

  #mayCopy(types: readonly AnnotatedType[]): boolean {
    for (const type of types) this.#copiedFields += type.kind === "struct" ? type.fields.length : 0;
    return this.#copiedFields <= copiedFieldsMax;
  }

  #ofAlternatives(alternatives: readonly unknown[]): AnnotatedType {
    const types = alternatives.map((each) => this.#typeOf(each));
    return this.#union(types.filter((_, index) => !this.#onlyNull.has(alternatives[index])));
  }

  #ofNames(schema: JsonSchemaObject, names: readonly string[]): AnnotatedType {
    const connect = readConnectAnnotations({ ...schema, "connect.name": schema.title });
    const types = names.filter((name) => name !== "null").map((name) => this.#ofName(schema, name));
    return this.#union(
      types.map((type) => (type === fallbackJsonType ? type : applyConnectAnnotations(type, connect))),
    );
  }

  /** Branches must differ in JSON's own types, because a value does not name its branch. */
  #union(types: readonly AnnotatedType[]): AnnotatedType {
    const [first] = types;
    if (first === undefined || types.includes(fallbackJsonType)) return fallbackJsonType;
    if (types.length === 1) return first;
    const byName = Map.groupBy(
      types.flatMap((type) => (type.kind === "union" ? type.branches.map((branch) => branch.type) : [type])),
      jsonNameOf,
    );
    const branches = Array.from(byName, ([name, [type = fallbackJsonType, ...more]]) => ({
      name,
      type: more.length === 0 ? type : (widestTypes[name] ?? fallbackJsonType),
    }));
    if (branches.some(({ type }) => type === fallbackJsonType)) return fallbackJsonType;
    if (branches.length === 1) return branches[0]?.type ?? fallbackJsonType;
    // An integer also fits a number.
    const isNumber = ({ name }: AnnotatedField) => Number(name === "number" && byName.has("integer"));
    return { kind: "union", branches: this.#graph.limited(branches.toSorted((a, b) => isNumber(a) - isNumber(b))) };
  }

  #ofName(schema: JsonSchemaObject, name: string): AnnotatedType {
    const connectType = schema["connect.type"];
    if (schema.title === connectDecimalTitle && (name === "number" || name === "string"))
      return decimalTypeOfJsonSchema(schema, name);
    switch (name) {
      case "boolean":
        return { kind: "boolean" };
      case "integer":
        return {
          kind: connectType === "int8" || connectType === "int16" || connectType === "int32" ? "int32" : "int64",
        };
      case "number":
        return { kind: connectType === "float32" ? "float32" : "float64" };
      case "string":
        if (connectType === "bytes") return { kind: "bytes", encoding: "base64" };
        return formats.get(schema.format) ?? { kind: "string" };
      case "array":
        return this.#ofArray(schema);
      case "object":
        return this.#ofObject(schema);
      default:
        return fallbackJsonType;
    }
  }

  #ofArray(schema: JsonSchemaObject): AnnotatedType {
    if (Array.isArray(schema.items) || schema.prefixItems !== undefined) return fallbackJsonType;
    const items = this.expandableTypeOf(schema.items);
    const map = schema["connect.type"] === "map" ? entryStructToMapType(items) : undefined;
    return map ?? { kind: "list", items, areItemsRequired: this.#notNull.has(schema.items) };
  }

  #ofObject(schema: JsonSchemaObject): AnnotatedType {
    const { properties, additionalProperties, patternProperties, required } = schema;
    const entries = Object.entries(isJsonSchemaObject(properties) ? properties : {});
    const isForWriter = this.#use?.writtenDecimals !== undefined;
    if (entries.length === 0 && patternProperties !== undefined) {
      if (!isForWriter) return fallbackJsonType;
      if (!hasTypeKeywords(additionalProperties)) return { kind: "struct", fields: [] };
    }
    if (entries.length === 0 && additionalProperties !== false) {
      if (!isJsonSchemaObject(additionalProperties)) return fallbackJsonType;
      const values = this.expandableTypeOf(additionalProperties);
      const areValuesRequired = this.#notNull.has(additionalProperties);
      const map = { kind: "map", keys: { kind: "string" }, values, areValuesRequired } as const;
      return isForWriter && areValuesRequired && properties !== undefined ? { ...map, omitsNulls: true } : map;
    }
    const requiredNames = new Set(listOf(required));
    const fields = entries.toSorted(byConnectIndex).map(([name, property]): AnnotatedField => {
      const type = this.expandableTypeOf(property);
      const isNullable = !this.#notNull.has(property);
      const { default: value, description } = isJsonSchemaObject(property) ? property : ({} as JsonSchemaObject);
      return {
        name,
        type,
        isRequired: requiredNames.has(name) && !isNullable,
        // Nothing may be known of a recursive type yet, so null is only written if the property is required.
        isNullable: isNullable && (!isInline(type) || requiredNames.has(name)),
        ...(isNullable && requiredNames.has(name) ? { needsExplicitNull: true } : {}),
        default: value,
        doc: typeof description === "string" ? description : undefined,
      };
    });
    return { kind: "struct", fields: this.#graph.limited(fields) };
  }
}

const isInline = (type: AnnotatedType): boolean => type.kind === "json" && type.encoding === "inline";

/** The type of a property on which all its alternatives agree; otherwise JSON. */
function commonTypeOf(fields: readonly AnnotatedField[]): AnnotatedType {
  const types = fields.map(({ type }) => type.expand?.() ?? type);
  return (new Set(types.map((type) => JSON.stringify(type))).size === 1 ? types[0] : undefined) ?? fallbackJsonType;
}

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** The names in `type`, or those that other keywords imply. */
function typeNamesOf(schema: JsonSchemaObject): readonly string[] {
  if (schema.type !== undefined) return [schema.type].flat().map(String);
  if (schema.properties !== undefined) return ["object"];
  const values = "const" in schema ? [schema.const] : listOf(schema.enum);
  const nameOf = (value: unknown) =>
    value === null ? "null" : Array.isArray(value) ? "array" : Number.isInteger(value) ? "integer" : typeof value;
  return [...new Set(values.map(nameOf))];
}

/** The type of several alternatives that are the same in JSON. */
const widestTypes: Readonly<Record<string, AnnotatedType>> = {
  boolean: { kind: "boolean" },
  integer: { kind: "int64" },
  number: { kind: "float64" },
  string: { kind: "string" },
};

function jsonNameOf(type: AnnotatedType): string {
  const physical = type.base ?? type;
  if (physical.kind === "boolean") return "boolean";
  if (physical.kind.startsWith("int")) return "integer";
  if (physical.kind.startsWith("float") || (physical.kind === "decimal" && physical.encoding === "number"))
    return "number";
  if (physical.kind === "list" || (physical.kind === "map" && physical.encoding === "entries")) return "array";
  return physical.kind === "struct" || physical.kind === "map" ? "object" : "string";
}

export function decimalTypeOfJsonSchema(schema: JsonSchemaObject, name: "number" | "string"): AnnotatedType {
  const { parameters = {} } = readConnectAnnotations(schema);
  const precision = toSafeInteger(parameters["connect.decimal.precision"]) || defaultPrecision;
  const decimal = toDecimalType(precision, toSafeInteger(parameters.scale));
  if (decimal === undefined) return fallbackJsonType;
  return name === "number" ? { ...decimal, encoding: name, acceptsBase64: true } : { ...decimal, encoding: "bytes" };
}

/** Restores the order of the fields in Connect, because not all programs keep the order of JSON properties. */
function byConnectIndex([, one]: [string, unknown], [, other]: [string, unknown]): number {
  const indexOf = (schema: unknown) => (isJsonSchemaObject(schema) ? (toSafeInteger(schema["connect.index"]) ?? 0) : 0);
  return indexOf(one) - indexOf(other);
}

/** Whether all parts of a JSON Schema name their type themselves, without `$ref`, `allOf` or alternatives other than null. */
export function hasTypeKeywords(schema: unknown): boolean {
  if (!isJsonSchemaObject(schema)) return false;
  if (hasConnectTitle(schema)) return true;
  const { type, oneOf, anyOf, properties, additionalProperties, items } = schema;
  const branches = oneOf ?? anyOf;
  if (Array.isArray(branches))
    return branches.every(hasTypeKeywords) && branches.filter((each) => each.type !== "null").length < 2;
  const members = isJsonSchemaObject(properties) ? Object.values(properties) : [items, additionalProperties];
  return type !== undefined && members.filter(isJsonSchemaObject).every(hasTypeKeywords);
}
