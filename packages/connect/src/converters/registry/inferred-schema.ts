/**
 * Schemas for values that come without one. They grow with the records: all fields are optional, since others may lack
 * them, and a field is known from its first value on.
 */
import { sanitizeName } from "@samsa/registry/types";
import { isRawJsonNumber } from "@samsa/values";
import type { Schema, SchemaField } from "../../connector/index.ts";
import { logicalTypeNames, timestampSchema } from "../../connector/values/logical-names.ts";
import { isDate } from "../plain-forms.ts";
import { mapEntriesOf, namedEntriesOf } from "../value-mappers.ts";

const depthMax = 50;
const optional = true;
/** Names with an ASCII letter, numbers and dates. */
const recognizableName = /[a-z]|^\d+([-./:_ ]\d+)*$/i;

/** Returns `known` itself if the plain value fits. Throws if the value is too deep. `isSanitized`: the format replaces characters in names. */
export function widenSchema(known: Schema | undefined, value: unknown, isSanitized: boolean, depth = 0): Schema {
  if (depth > depthMax) throw new Error(`The value is nested more than ${depthMax} levels deep.`);
  if (value === null || value === undefined) return known ?? { type: "string", optional };
  if (ArrayBuffer.isView(value)) return among(known, ["bytes"], "bytes");
  if (Array.isArray(value)) {
    const items = known?.type === "array" ? known.items : undefined;
    const requested = value.reduce<Schema | undefined>(
      (schema, item) => widenSchema(schema, item, isSanitized, depth + 1),
      items,
    );
    if (known?.type === "array" && requested === items) return known;
    return { type: "array", items: requested ?? { type: "string", optional }, optional };
  }
  if (isDate(value)) return known ?? { ...timestampSchema, optional };
  if (typeof value === "object" && !isRawJsonNumber(value)) return structWith(known, value, isSanitized, depth);
  if (typeof value === "boolean") return among(known, ["boolean"], "boolean");
  if (known?.name === logicalTypeNames.decimal) return known;
  if (typeof value === "string") return among(known, ["string"], "string");
  // Readers with a float field could not read a version that has a double there.
  if (known?.type === "double" || known?.type === "float") return known;
  if (known === undefined && Object.is(value, -0)) return { type: "double", optional };
  const isInteger = typeof value === "bigint" || Number.isSafeInteger(value);
  return isInteger ? among(known, ["int64", "int32", "int16", "int8"], "int64") : { type: "double", optional };
}

function among(known: Schema | undefined, types: readonly Schema["type"][], type: Schema["type"]): Schema {
  return known !== undefined && types.includes(known.type) ? known : { type, optional };
}

function structWith(known: Schema | undefined, value: object, isSanitized: boolean, depth: number): Schema {
  if (known?.type === "map") {
    const values = mapEntriesOf(value).reduce<Schema | undefined>(
      (schema, [, each]) => widenSchema(schema, each, isSanitized, depth + 1),
      known.values,
    );
    return values === known.values ? known : { ...known, values };
  }
  const before = known?.type === "struct" ? (known.fields ?? []) : [];
  const fields = new Map<string, SchemaField>(before.map((field) => [field.field, field]));
  let hasChanged = known?.type !== "struct";
  const entries = namedEntriesOf(value);
  for (const [key, each] of entries) {
    // Null says nothing about the type.
    if (each === null || each === undefined) continue;
    const given = String(key);
    const name = isSanitized && !fields.has(given) ? knownNameOf(given, fields, entries) : given;
    const present = fields.get(name);
    // The field keeps the original name, since the writer also reads the sanitized one.
    const field = name !== given && sanitizeName(name) === given ? name : given;
    const schema = widenSchema(present, each, isSanitized, depth + 1);
    if (schema === present && name === field) continue;
    hasChanged = true;
    fields.set(name, { ...schema, field });
  }
  if (!hasChanged && known !== undefined) return known;
  return { type: "struct", ...(depth > 0 ? { optional } : {}), ...named(known), fields: [...fields.values()] };
}

/** A name and its sanitized form, which registered schemas have, are one field. The form of a name in another script could stand for any name. */
function knownNameOf(
  given: string,
  fields: ReadonlyMap<string, SchemaField>,
  entries: readonly (readonly [unknown, unknown])[],
): string {
  const sanitized = sanitizeName(given);
  const name = sanitized === given ? [...fields.keys()].find((each) => sanitizeName(each) === given) : sanitized;
  if (name === undefined || !recognizableName.test(given)) return given;
  return fields.get(name)?.field === name && !entries.some(([key]) => key === name) ? name : given;
}

function named(known: Schema | undefined): Pick<Schema, "name"> {
  return known?.type === "struct" && known.name !== undefined ? { name: known.name } : {};
}

/** Whether `widenSchema` has changed at most the spelling of names. */
export function hasSameTypes(known: Schema | undefined, widened: Schema | undefined): boolean {
  if (known === widened) return true;
  if (known?.type !== widened?.type || known?.fields?.length !== widened?.fields?.length) return false;
  return (
    hasSameTypes(known?.items, widened?.items) &&
    hasSameTypes(known?.values, widened?.values) &&
    (known?.fields ?? []).every((field, index) => {
      const other = widened?.fields?.[index];
      return sanitizeName(field.field) === sanitizeName(other?.field ?? "") && hasSameTypes(field, other);
    })
  );
}

/** Whether a schema has a name, original or sanitized, that `knownNameOf` cannot match with its other form. */
export function hasAmbiguousName({ fields = [], items, values }: Schema): boolean {
  // `_1` can stand for `1`, but also for `+1`.
  if (fields.some(({ field }) => !recognizableName.test(field))) return true;
  return [...fields, items, values].some((each) => each !== undefined && hasAmbiguousName(each));
}
