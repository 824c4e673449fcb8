/** Finds the values that a conversion accepts, but that would not be equal in their columns. */
import {
  createConverter,
  createDecoder,
  createValuePrinter,
  dateOfEpochDay,
  isIntegerKind,
  isMap,
  isNestedType,
  isPlainObject,
  isRawJsonNumber,
  mapTypeMembers,
  matchFieldIndexes,
  type Type,
  UnconvertibleValue,
  type Value,
} from "@samsa/values";
import { structOrUnionFieldsOf } from "./column-types.ts";

type ValueTest = (value: Value) => boolean;
export type ValuePredicate = (plain: unknown) => boolean;

const plainDecimal = /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/;

/**
 * After a field's type has changed, text such as "007" can meet a column of numbers, and bytes a column of text. Returns
 * undefined if the types have no such pair.
 */
export function createLossyConversionCheck(source: Type, target: Type): ValuePredicate | undefined {
  const isChanged = valueTest(source, target);
  if (isChanged === undefined) return undefined;
  // Bytes in JSON are text, which a column of text keeps.
  if (source.kind === "bytes") return (plain) => typeof plain !== "string";
  const decode = createDecoder(source);
  return (plain) => {
    const value = decode(plain);
    return value instanceof UnconvertibleValue || isChanged(value);
  };
}

/** Conversions accept a float that only prints like the integer, as 2^54 + 8 does for 2^54 + 6. */
export function isRoundedInteger(value: unknown, kind: "float32" | "float64"): boolean {
  if (typeof value === "number") return kind === "float32" && Number.isInteger(value) && Math.fround(value) !== value;
  const digits = isRawJsonNumber(value) ? value.rawJSON : typeof value === "object" ? "" : String(value);
  if (!/^-?\d+$/.test(digits)) return false;
  const float = kind === "float32" ? Math.fround(Number(digits)) : Number(digits);
  return !Number.isFinite(float) || BigInt(float) !== BigInt(digits);
}

function valueTest(source: Type, target: Type): ValueTest | undefined {
  if (source === target) return undefined;
  const test = isNestedType(source) ? nestedTest(source, target) : scalarTest(source, target);
  return test && ((value) => value !== null && test(value));
}

function scalarTest(source: Type, target: Type): ValueTest | undefined {
  const { kind } = target;
  const isTime = kind === "date" || "digits" in target;
  if (source.kind === "bytes") return kind === "string" ? () => true : undefined;
  // In Protobuf, the year 0 means that a date has no year.
  if (source.kind === "date" && source.encoding === "message" && kind !== "string")
    return (day) => dateOfEpochDay(Number(day)).year === 0;
  // Without a listed type, numbers have no time unit, and JSON text has no known fields.
  if (isIntegerKind(source.kind) && isTime) return () => true;
  if (isIntegerKind(kind) && (source.kind === "date" || "digits" in source) && source.encoding === "text")
    return () => true;
  const isFloat = kind === "float32" || kind === "float64";
  if (isFloat && isIntegerKind(source.kind)) return (integer) => isRoundedInteger(integer, kind);
  const isRounded = (text: string) => isFloat && isRoundedInteger(text.replace(/\.0+$/, ""), kind);
  if (source.kind === "json" && !source.encoding && !source.content) {
    if (isTime || isNestedType(target)) return () => true;
    const ofText = scalarTest({ kind: "string" }, target);
    return (json) => {
      const text = (json as string).trim();
      return text.startsWith('"') ? ofText?.(JSON.parse(text)) === true : isRounded(text);
    };
  }
  if (isFloat && ["decimal", "numeric", "json"].includes(source.kind)) {
    const print = createValuePrinter(source);
    return (number) => isRounded(print(number));
  }
  if (source.kind !== "string" || isNestedType(target) || kind === "string" || isTime) return undefined;
  if (kind === "bytes") return () => true;
  if (kind === "decimal") return (text) => !plainDecimal.test(text as string);
  const [conversion, print] = [createConverter(source, target), createValuePrinter(target)];
  return (text) => {
    const cell = conversion(text);
    return cell instanceof UnconvertibleValue || print(cell) !== text || isRounded(text as string);
  };
}

function nestedTest(source: Type, target: Type): ValueTest | undefined {
  if (source.kind === "list" && target.kind === "list") {
    const test = valueTest(source.items, target.items);
    return test && ((list) => (list as Value[]).some(test));
  }
  if (source.kind === "map" && target.kind === "map") {
    const [ofKey, ofValue] = [valueTest(source.keys, target.keys), valueTest(source.values, target.values)];
    if (ofKey === undefined && ofValue === undefined) return undefined;
    return (map) => [...(map as Map<Value, Value>)].some(([key, value]) => ofKey?.(key) || ofValue?.(value));
  }
  const [members, fields] = [structOrUnionFieldsOf(source) ?? [], structOrUnionFieldsOf(target) ?? []];
  const tests = matchFieldIndexes(fields, members).map((position, index) => {
    const type = fields[position]?.type ?? (source.kind === "union" ? target : undefined);
    if (type === undefined && target.kind === "struct") return (value: Value) => value !== null;
    return type && valueTest(members[index]?.type ?? type, type);
  });
  if (tests.every((test) => test === undefined)) return undefined;
  if (source.kind === "struct") return (struct) => tests.some((test, at) => test?.((struct as Value[])[at] ?? null));
  return (union) => {
    const [branch, value] = union as [number, Value];
    return tests[branch]?.(value) === true;
  };
}

/**
 * A time in text can have more digits than its type. Returns undefined if no times are converted, or if the source has
 * nanoseconds, because `samsa tables` names such columns.
 */
export function createTimeTruncationCheck(source: Type, target: Type): ValuePredicate | undefined {
  const declared = convertedTimeDigits(source, target);
  if (declared.length + listTimeDigits(target).length === 0) return undefined;
  const digits = declared.length === 0 ? 6 : Math.min(...declared);
  if (digits === 9) return undefined;
  const pattern = new RegExp(String.raw`\d\d:\d\d[.,]\d{${digits}}0*[1-9]`);
  const isCut: ValuePredicate = (plain) => {
    if (typeof plain === "string") return pattern.test(plain);
    if (Array.isArray(plain)) return plain.some(isCut);
    return isMap(plain) ? [...plain].some(isCut) : isPlainObject(plain) && Object.entries(plain).some(isCut);
  };
  return isCut;
}

/** The digits of the times that are converted for `target`. Text that stays as it is does not count. */
function convertedTimeDigits(type: Type, target: Type): readonly number[] {
  if (type.kind === "list" && target.kind === "list") return convertedTimeDigits(type.items, target.items);
  if (type.kind === "map" && target.kind === "map")
    return [...convertedTimeDigits(type.keys, target.keys), ...convertedTimeDigits(type.values, target.values)];
  if (type.kind === "struct" && target.kind === "struct")
    return matchFieldIndexes(type.fields, target.fields).flatMap((index, position) => {
      const [field, column] = [type.fields[index], target.fields[position]];
      return field && column ? convertedTimeDigits(field.type, column.type) : [];
    });
  return !isNestedType(type) && type.encoding === "text" && target.kind === "string" ? [] : listTimeDigits(type);
}

/** The fractional digits of the times at any depth of the type. */
export function listTimeDigits(type: Type, seen = new Set<Type>()): readonly number[] {
  if (seen.has(type)) return [];
  seen.add(type);
  if (type.kind === "json" && type.content) return listTimeDigits(type.content, seen);
  if (!isNestedType(type)) return "digits" in type ? [type.digits] : [];
  const digits = new Set<number>();
  mapTypeMembers(type, (member) => {
    for (const each of listTimeDigits(member, seen)) digits.add(each);
    return member;
  });
  return [...digits];
}
