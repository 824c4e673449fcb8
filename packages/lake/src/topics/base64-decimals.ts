/**
 * In a record without types, "1234" is read as a number, but it is also a decimal in base64. Only the column's other
 * values, or the types of later records, can show that.
 */
import {
  getOwnField,
  isNestedType,
  isNonNumericBase64,
  isPlainObject,
  mayBeBase64Decimal,
  type Type,
} from "@samsa/values";
import { type DecodedRecord, type FieldTypes, RawJsonText } from "../columns/decoded-record.ts";

/** The paths of the numeric fields that had a text in base64. */
interface Base64Paths {
  /** The text was also a number. */
  readonly ambiguous: Set<string>;
  readonly base64: Set<string>;
}

type ValueCheck = (value: unknown) => void;

export function addBase64Paths(records: readonly DecodedRecord[], paths: Base64Paths): void {
  const compiled = new Map<FieldTypes, ReturnType<typeof fieldChecks>>();
  for (const { fields, types, isUntyped } of records) {
    if (isUntyped !== true || types === undefined) continue;
    if (!compiled.has(types)) compiled.set(types, fieldChecks([...types], "", paths));
    for (const { name, check } of compiled.get(types) ?? []) {
      const value = fields?.get(name);
      if (!(value instanceof RawJsonText)) check(value);
      else if (quotedBase64.test(value.text)) check(JSON.parse(value.text));
    }
  }
}

/** JSON without such a value is not parsed. */
const quotedBase64 = /"(?:[\w+/=]{4}){1,32}"(?!:)/;

function fieldChecks(
  fields: readonly (readonly [string, Type])[],
  prefix: string,
  paths: Base64Paths,
): readonly { readonly name: string; readonly check: ValueCheck }[] {
  return fields.flatMap(([name, type]) => {
    const check = valueCheck(type, prefix + name, paths);
    return check ? [{ name, check }] : [];
  });
}

/** Undefined if the type has no number that is read from its digits. */
function valueCheck(type: Type, path: string, paths: Base64Paths): ValueCheck | undefined {
  if (type.kind === "list" || type.kind === "map") {
    const check = valueCheck(type.kind === "list" ? type.items : type.values, path, paths);
    if (check === undefined) return undefined;
    return (value) => {
      if (Array.isArray(value) || isPlainObject(value)) for (const item of Object.values(value)) check(item);
    };
  }
  if (type.kind === "struct") {
    const checks = fieldChecks(
      type.fields.map((field) => [field.name, field.type] as const),
      `${path}.`,
      paths,
    );
    if (checks.length === 0) return undefined;
    return (value) => {
      if (isPlainObject(value)) for (const { name, check } of checks) check(getOwnField(value, name));
    };
  }
  if (isNestedType(type) || type.encoding === "bytes" || !/int|float|decimal|numeric/.test(type.kind)) return undefined;
  return (value) => {
    if (mayBeBase64Decimal(value)) paths.ambiguous.add(path);
    else if (isNonNumericBase64(value)) paths.base64.add(path);
  };
}
