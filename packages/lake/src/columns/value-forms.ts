/** Decoders accept every exact form, but JSON's "12" is no number in a table, and a number without a unit is no time. */
import {
  getOwnField,
  isIntegerKind,
  isMap,
  isNestedType,
  isPlainObject,
  isRawJsonNumber,
  type NestedType,
  type Type,
} from "@samsa/values";
import { createLossyConversionCheck, isRoundedInteger, type ValuePredicate } from "./changed-values.ts";

export const isNumericValue: ValuePredicate = (value) => typeof value === "number" || isRawJsonNumber(value);
const isNumber: ValuePredicate = (value) => isNumericValue(value) || typeof value === "bigint";
const isText: ValuePredicate = (value) => typeof value === "string";

/** `declared` is undefined for a value with one of JSON's own types. Returns undefined if each form is accepted. */
export function createValueShapeCheck(declared: Type | undefined, target: Type): ValuePredicate | undefined {
  const source =
    declared?.kind === "json" && declared.encoding === "inline" && !declared.sqlType ? undefined : declared;
  if (isNestedType(target)) return nestedFormTest(source, target);
  const { kind } = target;
  if (kind === "date" || kind.startsWith("time")) {
    const hasUnit =
      source !== undefined && !isNestedType(source) && source.encoding !== "text" && !isIntegerKind(source.kind);
    return hasUnit ? undefined : isText;
  }
  if (source !== undefined) return undefined;
  // Text is only taken for base64 if a type specifies so.
  if (kind === "bytes") return ArrayBuffer.isView;
  if (kind === "string") return isText;
  if (kind === "boolean") return (value) => typeof value === "boolean";
  if (kind === "float32" || kind === "float64") return (value) => isNumber(value) && !isRoundedInteger(value, kind);
  return isIntegerKind(kind) ? isNumber : undefined;
}

/** The decoder refuses a value that is no list, map or struct at all. */
function nestedFormTest(source: Type | undefined, target: NestedType): ValuePredicate | undefined {
  if (source !== undefined && source.kind !== target.kind) return undefined;
  if (target.kind === "list") {
    const test = memberTest(source?.kind === "list" ? source.items : undefined, target.items);
    return test && ((list) => !Array.isArray(list) || list.every(test));
  }
  if (target.kind === "map") {
    const { keys, values } = source?.kind === "map" ? source : {};
    const [ofKey, ofValue] = [keyTest(keys, target.keys), memberTest(values, target.values)];
    if (ofKey === undefined && ofValue === undefined) return undefined;
    return (map) => entriesOfMap(map).every(([key, value]) => ofKey?.(key) !== false && ofValue?.(value) !== false);
  }
  if (target.kind !== "struct") return undefined;
  const sources = source?.kind === "struct" ? new Map(source.fields.map((field) => [field.name, field])) : undefined;
  const members = target.fields.flatMap(({ name, type }) => {
    const field = sources?.get(name);
    const test = sources === undefined || field !== undefined ? memberTest(field?.type, type) : undefined;
    return test ? [{ property: field?.property ?? name, test }] : [];
  });
  if (members.length === 0) return undefined;
  return (struct) =>
    !isPlainObject(struct) || members.every(({ property, test }) => test(getOwnField(struct, property)));
}

function memberTest(source: Type | undefined, target: Type): ValuePredicate | undefined {
  const test = createValueShapeCheck(source, target);
  return test && ((value) => (value ?? null) === null || test(value));
}

/** The names of an object are text, so a key can be text if its type keeps it. Digits have no time unit. */
function keyTest(source: Type | undefined, target: Type): ValuePredicate | undefined {
  const test = memberTest(source, target);
  if (test === undefined || target.kind === "string") return test;
  const isChanged = createLossyConversionCheck({ kind: "string" }, target) ?? ((key) => /^-?\d+$/.test(`${key}`));
  return (key) => (isText(key) ? !isChanged(key) : test(key));
}

/** A map can also be a list of entries, as objects or as pairs. */
function entriesOfMap(map: unknown): readonly (readonly unknown[])[] {
  if (isPlainObject(map)) return Object.entries(map);
  if (isMap(map)) return [...map];
  return Array.isArray(map) ? map.map((entry) => (Array.isArray(entry) ? entry : [entry?.key, entry?.value])) : [];
}
