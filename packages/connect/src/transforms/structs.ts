/**
 * Structs with their schemas, and objects without one, changed field by field.
 *
 * Invariant: a change of a value's fields is also made to its schema, or to its `logical` if it has no schema.
 */
// biome-ignore lint/style/noRestrictedImports: a pure function
import { isDeepStrictEqual } from "node:util";
import type { Type, Field as TypeField } from "@samsa/values";
import { isPlainObject, type PlainObject, setOwnField } from "@samsa/values";
import type { Data, Schema, SchemaField } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";
import { valueTypeOfConnectData } from "../connector/types.ts";
import { hasOwnToJson, toSchemalessForm } from "../converters/value-mappers.ts";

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

/** Such an object can have getters and `toJSON`, which a copy of its properties lacks. */
export const isClassInstance = (value: unknown): value is PlainObject =>
  isPlainObject(value) && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) !== null;

function plainValueOf({ schema, value }: Data): unknown {
  if (schema === undefined) return toSchemalessForm(value, true);
  if (schema.fields === undefined || !isClassInstance(value)) return value;
  return Object.fromEntries(schema.fields.flatMap(({ field }) => (field in value ? [[field, value[field]]] : [])));
}

/** Throws if the value has no fields. `replacesNull`: fields that are null get their defaults. */
export function requireStructValue(data: Data, what: string, replacesNull = false): PlainObject {
  const value = plainValueOf(data);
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

export function schemaOfField(schema: Schema | undefined, name: string): Schema | undefined {
  const found = schema?.fields?.find(({ field }) => field === name);
  if (found === undefined) return schema?.type === "map" ? schema.values : undefined;
  return withoutField(found);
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
  return { schema: schemaOfField(schema, name), value: found, ...(type && { logical: type }) };
}

/** A path such as `source.ts_ms`; undefined if a part of it is missing. */
export function fieldDataAtPath(data: Data, path: readonly string[]): Data | undefined {
  let found: Data = data;
  for (const name of path) {
    if (!isPlainObject(found.value) || !Object.hasOwn(found.value, name)) return undefined;
    found = getStructFieldData(found, name);
  }
  return found;
}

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
  apply({ schema, logical }: Data, value: unknown, change: SchemaTransformation): Data {
    if (schema !== undefined) return { schema: this.of(schema, () => change.schema(schema)), value };
    if (logical === undefined || change.logical === undefined) return { schema, value };
    return { schema, value, logical: this.of(logical, () => change.logical?.(logical) ?? logical) };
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

/** A copied `toJSON` may still return the old values, such as those that were masked. */
function withVisibleChanges(original: PlainObject, changed: PlainObject, isMask = false): PlainObject {
  if (!hasOwnToJson(changed)) return changed;
  const json = changed.toJSON();
  if (!isPlainObject(json)) return changed;
  const before = isMask ? changed.toJSON.call(original) : undefined;
  const isOutdated = (name: string): boolean => {
    if (json[name] === original[name]) return true;
    if (json[name] === undefined) return false;
    return !Object.hasOwn(changed, name) || (isPlainObject(before) && isDeepStrictEqual(json[name], before[name]));
  };
  const names = Object.keys({ ...original, ...changed }).filter(isOutdated);
  const hidden = names.filter((name) => changed[name] !== original[name]).map((name) => [name, changed[name]]);
  return hidden.length === 0 ? changed : { ...changed, toJSON: () => ({ ...json, ...Object.fromEntries(hidden) }) };
}

const unknownField: Schema = { type: "string", optional: true };

/** Adds fields, or replaces those with the same names, and so also their `logical`. `isMask`: the old values must not be written in any form. */
export function withFields(
  data: Data,
  added: readonly NamedFieldData[],
  schemas: TransformedSchemaCache,
  isMask = false,
): Data {
  const value = { ...(data.value as PlainObject) };
  for (const field of added) setOwnField(value, field.name, field.value);
  return schemas.apply(data, withVisibleChanges(data.value as PlainObject, value, isMask), {
    schema(schema) {
      if (schema.type !== "struct") return schema;
      const fields = new Map<string, SchemaField>((schema.fields ?? []).map((field) => [field.field, field]));
      for (const { name, schema: own = unknownField } of added) fields.set(name, { ...own, field: name });
      return structWithFields(schema, [...fields.values()]);
    },
    logical(struct) {
      const fields = new Map(structFieldsOf(struct).map((field) => [field.name, field]));
      for (const field of added) {
        const type = valueTypeOfConnectData(field);
        if (type === undefined) fields.delete(field.name);
        else fields.set(field.name, { name: field.name, type });
      }
      return { kind: "struct", fields: [...fields.values()] };
    },
  });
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
  return schemas.apply(data, withVisibleChanges(data.value as PlainObject, value), {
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
