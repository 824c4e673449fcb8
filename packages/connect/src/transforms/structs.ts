/**
 * Structs with their schemas, and objects without one, changed field by field.
 *
 * Invariant: a change of a value's fields is also made to its schema, or to its `logical` if it has no schema.
 */
import type { Type, Field as TypeField } from "@samsa/values";
import { isPlainObject, type PlainObject, setOwnField } from "@samsa/values";
import type { Data, Schema, SchemaField } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";
import { valueTypeOfConnectData, valueTypeOfConnectSchema } from "../connector/values/types.ts";
import { isClassInstance, readFromProperties, toPlainForm } from "../converters/plain-forms.ts";
import type { ReportProblem } from "./transform.ts";

export interface NamedFieldData extends Data {
  readonly name: string;
}

/** `replace.null.with.default`. Kafka's default is true, which turns NULL into the default of its column. */
export const replaceNullSetting = {
  "replace.null.with.default": {
    type: "boolean",
    default: false,
    importance: "medium",
    doc: "Whether a field that is null gets its default. Unlike in Kafka, null stays null unless this is set.",
  },
} as const;

/** Returns the value in the form in which its fields can be read and copied. It has the getters of `names`, too. */
export function plainValueOf({ schema, value }: Data, names: readonly string[] = []): unknown {
  if (schema === undefined) return toPlainForm(value, names);
  if (schema.fields === undefined || !isClassInstance(value)) return value;
  return Object.fromEntries(schema.fields.flatMap(({ field }) => (field in value ? [[field, value[field]]] : [])));
}

/** Throws if the value has no fields. `replacesNull`: fields that are null get their defaults. */
export function requireStructValue(
  data: Data,
  what: string,
  replacesNull = false,
  names?: readonly string[],
): PlainObject {
  const value = plainValueOf(data, names);
  if (!isPlainObject(value))
    throw new Error(
      `${what} needs a record with fields, and this one is ${value === null ? "null" : `a ${typeof value}`}.`,
    );
  if (!replacesNull) return value;
  const replaced = { ...value };
  for (const { field, default: defaultValue } of data.schema?.fields ?? [])
    if (defaultValue !== undefined) setOwnField(replaced, field, value[field] ?? defaultValue);
  return replaced;
}

/** For transforms that only read `names`. They get these properties even if `toJSON` omits or changes them. */
export function requireReadableValue(
  data: Data,
  names: readonly string[],
  what: string,
  replacesNull: boolean,
): PlainObject {
  if (data.schema !== undefined) return requireStructValue(data, what, replacesNull);
  if (names.every((name) => hasOwnField(data.value, name))) return data.value as PlainObject;
  const own = names.filter((name) => hasOwnField(data.value, name));
  const fields = requireStructValue(data, what, false, names);
  return { ...fields, ...Object.fromEntries(own.map((name) => [name, (data.value as PlainObject)[name]])) };
}

/** For transforms that change `names`. A `toJSON` can write such a property under another name, which stays unchanged. */
export function requireChangeableValue(
  data: Data,
  names: readonly string[],
  what: string,
  replacesNull: boolean,
  report: ReportProblem | undefined,
): PlainObject {
  // The named getters alone would hide that the other getters of the instance are lost.
  const hasOnlyGetters = isClassInstance(data.value) && Object.keys(data.value).length === 0;
  const value = requireStructValue(data, what, replacesNull, hasOnlyGetters ? [] : names);
  if (data.schema === undefined && value !== data.value)
    for (const name of names)
      if (hasOwnField(data.value, name) && !Object.hasOwn(value, name))
        report?.(
          `The transform ${what} does not find ${name} in the result of a value's toJSON. Name a field of that result.`,
        );
  return value;
}

/** For transforms that hide `names`. The rows of an ORM have getters for a property that holds all columns. */
export function reportUnhiddenGetters(
  { schema, value }: Data,
  names: readonly string[],
  what: string,
  report: ReportProblem | undefined,
): void {
  if (schema !== undefined || !isClassInstance(value)) return;
  for (const name of names) {
    if (Object.hasOwn(value, name) || readFromProperties(value, (copy) => copy[name]) === undefined) continue;
    report?.(
      `The transform ${what} cannot hide ${name}, because it is a getter and the properties that it reads are still written. Convert the instance to a plain object first, such as with its toJSON.`,
    );
  }
}

export const sameNamesProblem = (transform: string, hint: string): string =>
  `The transform ${transform} gives two fields the same name, so one of their values is lost. ${hint}`;

/** A transform must not add such a field as null, because a sink would clear its column. */
export const lacksField = (data: Data, name: string): boolean =>
  data.schema === undefined ? !(name in (data.value as object)) : schemaOfField(data.schema, name) === undefined;

export const hasOwnField = (value: unknown, name: string): boolean =>
  isPlainObject(value) && Object.hasOwn(value, name);

export function schemaOfField(schema: Schema | undefined, name: string): Schema | undefined {
  const found = schema?.fields?.find(({ field }) => field === name);
  if (found === undefined) return schema?.type === "map" ? schema.values : undefined;
  return withoutField(found);
}

/** The schema of a free-form object names no fields, so transforms would take its properties for missing. */
export function withoutFreeFormSchema(data: Data): Data {
  const { schema, value } = data;
  return schema?.type === "map" && schema.logical?.kind === "json" ? { value } : data;
}

const bare = new WeakMap<SchemaField, Schema>();

/** The schema of a field alone. It is the same object each time, since converters keep what they make of it. */
function withoutField(field: SchemaField): Schema {
  const known = bare.get(field);
  if (known !== undefined) return known;
  const { field: _, ...schema } = field;
  bare.set(field, schema);
  return schema;
}

/** The value is null if the field is missing. */
export function getStructFieldData({ schema, logical, value }: Data, name: string): Data {
  const found = isPlainObject(value) && Object.hasOwn(value, name) ? (value[name] ?? null) : null;
  const type = logical?.kind === "struct" ? logical.fields.find((field) => field.name === name)?.type : undefined;
  const own = type && isInterimType(logical) ? toInterimType(type) : type;
  return { schema: schemaOfField(schema, name), value: found, ...(own && { logical: own }) };
}

/** The content of a Protobuf wrapper such as `StringValue`, for transforms that read a value. Other data stays. */
export function withoutWrapper(data: Data): Data {
  const type = typeof data.value === "object" && valueTypeOfConnectData(data);
  return type && "encoding" in type && type.encoding === "wrapper" ? getStructFieldData(data, "value") : data;
}

/** A path such as `source.ts_ms`; undefined if a part of it is missing. */
export function fieldDataAtPath(data: Data, path: readonly string[]): Data | undefined {
  let found: Data = data;
  for (const name of path) {
    if (!hasOwnField(found.value, name)) {
      found = { ...found, value: plainValueOf(found, [name]) };
      if (!hasOwnField(found.value, name)) return undefined;
    }
    found = getStructFieldData(found, name);
  }
  return found;
}

const convertedSchemas = new WeakMap<Type, Schema | undefined>();

/** The type of a result that Kafka recognizes by its Java class, such as Date or Float, also without a schema. */
export function createConvertedType(schema: Schema): Type {
  const type = { ...valueTypeOfConnectSchema(schema) };
  convertedSchemas.set(type, schema);
  return type;
}

export const convertedSchemaOf = ({ logical }: Data): Schema | undefined => logical && convertedSchemas.get(logical);

const interimTypes = new WeakSet<Type>();

export const isInterimType = (type: Type | undefined): boolean => type !== undefined && interimTypes.has(type);

/**
 * Returns a copy of the type that only later transforms get. They need the unit of a time in a map or in a value that came
 * without a type, but readers of `samsa.types` would take the fields of such a type for all that the value has.
 */
export function toInterimType(type: Type): Type {
  const copy = { ...type };
  interimTypes.add(copy);
  if (convertedSchemas.has(type)) convertedSchemas.set(copy, convertedSchemas.get(type));
  return copy;
}

export const withoutInterimType = (data: Data): Data =>
  isInterimType(data.logical) ? { ...(data.schema && { schema: data.schema }), value: data.value } : data;

export interface SchemaTransformation {
  schema(schema: Schema): Schema;
  /** For values without a schema. */
  logical?(type: Type): Type;
}

/** Returns the same schema for the same one, for transforms whose change depends on the schema alone. */
export class TransformedSchemaCache {
  readonly #changed = new WeakMap<object, object>();

  of<Described extends Schema | Type>(given: Described, change: () => Described): Described {
    return memoize(this.#changed, given, change) as Described;
  }

  /** Returns `value` with the changed schema or type of `data`. */
  apply({ schema: given, logical }: Data, value: unknown, change: SchemaTransformation): Data {
    const schema = given && this.of(given, () => change.schema(given));
    if (schema !== undefined && !isInterimType(logical)) return { schema, value };
    if (logical === undefined || change.logical === undefined) return { schema, value };
    const changed = this.of(logical, () => {
      const type = change.logical?.(logical) ?? logical;
      return isInterimType(logical) ? toInterimType(type) : type;
    });
    return { schema, value, logical: changed };
  }
}

/** A struct with other fields no longer has the meaning of the original, such as a decimal. */
export function structWithFields({ logical: _, ...schema }: Schema, fields: readonly SchemaField[]): Schema {
  const names = new Set<string>();
  for (const { field } of fields) {
    if (names.has(field)) throw new Error(`The record would have two fields named ${field}.`);
    names.add(field);
  }
  return { ...schema, fields };
}

export const structFieldsOf = (type: Type): readonly TypeField[] => (type.kind === "struct" ? type.fields : []);

const unknownField: Schema = { type: "string", optional: true };

/** All values of a map have one type, so readers would take added seconds for its milliseconds, or text for its bytes. */
function withoutMisleadingMapSchema(data: Data, added: readonly NamedFieldData[]): Data {
  const values = data.schema?.values;
  if (values === undefined) return data;
  const type = valueTypeOfConnectSchema(values);
  const isTime = values.type.startsWith("int") && (type.kind === "date" || "digits" in type);
  const isMisread = ({ schema, value }: Data): boolean =>
    values.type === "bytes"
      ? schema?.type === "string" && value !== null
      : isTime && schema !== values && /number|bigint/.test(typeof value) && (schema?.name ?? "") !== values.name;
  if (!added.some(isMisread)) return data;
  const fields = Object.keys(data.value as PlainObject).map((name) => ({ name, type }));
  return { value: data.value, logical: { kind: "struct", fields } };
}

const interimStruct = toInterimType({ kind: "struct", fields: [] });

/** Adds fields, or replaces those with the same names, and so also their `logical`. */
export function withFields(data: Data, added: readonly NamedFieldData[], schemas: TransformedSchemaCache): Data {
  const value = { ...(data.value as PlainObject) };
  for (const field of added) setOwnField(value, field.name, field.value);
  const kept = withoutMisleadingMapSchema(data, added);
  const hasFieldTypes = kept.schema?.type === "struct" || kept.logical !== undefined;
  const needsType =
    !hasFieldTypes && added.some(({ schema }) => schema?.name !== undefined || schema?.type === "float");
  const given = needsType ? { ...kept, logical: interimStruct } : kept;
  return schemas.apply(given, value, {
    schema(schema) {
      if (schema.type !== "struct") return schema;
      const fields = new Map<string, SchemaField>((schema.fields ?? []).map((field) => [field.field, field]));
      for (const { name, schema: own = unknownField } of added) fields.set(name, { ...own, field: name });
      return structWithFields(schema, [...fields.values()]);
    },
    logical(struct) {
      const fields = new Map(structFieldsOf(struct).map((field) => [field.name, field]));
      for (const field of added) {
        const type = convertedSchemaOf(field) ? field.logical : valueTypeOfConnectData(field);
        if (type === undefined) fields.delete(field.name);
        else fields.set(field.name, { name: field.name, type });
      }
      return { kind: "struct", fields: [...fields.values()] };
    },
  });
}

/** An interim type lacks most fields, so only the value shows that a renamed field replaces one that it has. */
function withoutReplacedTypes(data: Data, rename: (name: string) => string | undefined): Data {
  const { logical, value } = data;
  if (logical?.kind !== "struct" || !isInterimType(logical)) return data;
  const newNames = Object.keys(value as PlainObject)
    .filter((name) => rename(name) !== name)
    .map(rename);
  const fields = logical.fields.filter(({ name }) => rename(name) !== name || !newNames.includes(name));
  return fields.length === logical.fields.length
    ? data
    : { ...data, logical: toInterimType({ kind: "struct", fields }) };
}

/** Keeps the fields for which `rename` returns a name. */
export function withRenamedFields(
  data: Data,
  rename: (name: string) => string | undefined,
  schemas: TransformedSchemaCache,
): Data {
  const value: Record<string, unknown> = {};
  for (const [name, each] of Object.entries(data.value as PlainObject)) {
    const renamed = rename(name);
    // Without a schema, a renamed field replaces the one that has its new name.
    if (renamed !== undefined && (renamed !== name || !Object.hasOwn(value, name))) setOwnField(value, renamed, each);
  }
  const kept = <Each>(name: string, renamed: (name: string) => Each): Each[] => {
    const found = rename(name);
    return found === undefined ? [] : [renamed(found)];
  };
  return schemas.apply(withoutReplacedTypes(data, rename), value, {
    schema(schema) {
      const fields = schema.fields?.flatMap((each) => kept(each.field, (field) => ({ ...each, field })));
      return fields === undefined ? schema : structWithFields(schema, fields);
    },
    logical(struct) {
      const given = structFieldsOf(struct);
      const newNames = new Set(given.map(({ name }) => (rename(name) === name ? undefined : rename(name))));
      const remaining = given.filter(({ name }) => rename(name) !== name || !newNames.has(name));
      return { kind: "struct", fields: remaining.flatMap((each) => kept(each.name, (name) => ({ ...each, name }))) };
    },
  });
}
