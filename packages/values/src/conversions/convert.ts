/** Converts values between types. Only the precision of times may be cut; any other difference is unconvertible. */
import { parseExactJson } from "../json/parse-json.ts";
import { printJson } from "../json/print-json.ts";
import { formatDecimal } from "../scalars/decimals.ts";
import { formatFloat, toFloat32 } from "../scalars/floats.ts";
import { floorDivide, type Integer, isIntegerKind, multiplyAdd } from "../scalars/integers.ts";
import { secondsPerDay, unitsPerSecond } from "../scalars/iso-times.ts";
import { type DateType, isNestedType, type TimeType, type Type, type UnionType, type Value } from "../type.ts";
import { matchFieldIndexes } from "../types/matching-fields.ts";
import { shortTypeName } from "../types/type-text.ts";
import { UnconvertibleValue } from "../unconvertible-value.ts";
import {
  convertItemsUntilFailure,
  convertMapEntries,
  memoizeByType,
  type ScalarType,
  type ValueConverter,
} from "./compiled.ts";
import { decoderOfType, strictDecoderOfType } from "./decode.ts";
import { isValidTime } from "./decode-time.ts";
import { createEncoder, createValuePrinter, withReadableEncodings } from "./encode.ts";

/** Encodings do not matter here. Fields are matched by name; those that `to` lacks are ignored. */
export const createConverter = (from: Type, to: Type): ValueConverter => converters(from)(to);

const converters = memoizeByType((from) =>
  memoizeByType((to): ValueConverter => {
    if (from === to) return unchangedValue;
    const conversion = nonNullConverter(from, to) ?? refusal(from, to);
    return conversion === unchangedValue ? conversion : (value) => (value === null ? null : conversion(value));
  }),
);

const unchangedValue: ValueConverter = (value) => value;

function refusal(from: Type, to: Type): ValueConverter {
  const print = createValuePrinter(from);
  return (value) => new UnconvertibleValue(print(value), `is of type ${shortTypeName(from)}, not ${shortTypeName(to)}`);
}

/** Names the first member of which no value can be converted, such as `items.price: boolean is not date`. */
export function findTypeMismatch(from: Type, to: Type, path = ""): string | undefined {
  if (from === to) return undefined;
  if (nonNullConverter(from, to) === undefined)
    return `${path === "" ? "" : `${path}: `}${shortTypeName(from)} cannot be converted to ${shortTypeName(to)}`;
  if (from.kind === "list" && to.kind === "list") return findTypeMismatch(from.items, to.items, path);
  if (from.kind === "map" && to.kind === "map")
    return findTypeMismatch(from.keys, to.keys, path) ?? findTypeMismatch(from.values, to.values, path);
  if (from.kind !== "struct" || to.kind !== "struct") return undefined;
  const indexes = matchFieldIndexes(from.fields, to.fields);
  for (const [index, { name, type }] of to.fields.entries()) {
    const source = from.fields[indexes[index] ?? -1];
    const found = source && findTypeMismatch(source.type, type, path === "" ? name : `${path}.${name}`);
    if (found !== undefined) return found;
  }
  return undefined;
}

function nonNullConverter(from: Type, to: Type): ValueConverter | undefined {
  if (to.kind === "string") return from.kind === "string" ? unchangedValue : createValuePrinter(from);
  if (to.kind === "json") {
    if (from.kind === "json" || (from.kind === "string" && to.encoding !== "inline")) return unchangedValue;
    const encode = createEncoder(withReadableEncodings(from));
    return (value) => printJson(encode(value));
  }
  if (from.kind === "json") return (value) => ofJson(value as string, from.content, to);
  if (from.kind === "union") return ofUnion(from, to);
  if (to.kind === "union") return intoUnion(from, to);
  if (!isNestedType(from) && !isNestedType(to)) return scalarConverter(from, to);
  if (from.kind === "list" && to.kind === "list") {
    const convertItem = createConverter(from.items, to.items);
    return (value) => convertItemsUntilFailure(value as Value[], convertItem);
  }
  if (from.kind === "map" && to.kind === "map") {
    const [convertKey, convertValue] = [createConverter(from.keys, to.keys), createConverter(from.values, to.values)];
    return (value) => convertMapEntries(value as Map<Value, Value>, convertKey, convertValue);
  }
  if (from.kind !== "struct" || to.kind !== "struct") return undefined;
  const fields = matchFieldIndexes(from.fields, to.fields).map((index, position) => {
    const { name, type } = to.fields[position] ?? { name: "", type: to };
    return { name, index, convert: createConverter(from.fields[index]?.type ?? type, type) };
  });
  return (value) =>
    convertItemsUntilFailure(
      fields,
      (field) => field.convert((value as Value[])[field.index] ?? null),
      ({ name }) => name,
    );
}

function ofJson(text: string, content: Type | undefined, to: Type): Value | UnconvertibleValue {
  try {
    const plain = parseExactJson(text);
    if (content === undefined) return decoderOfType(withReadableEncodings(to))(plain);
    const value = strictDecoderOfType(content)(plain);
    return value instanceof UnconvertibleValue ? value : createConverter(content, to)(value);
  } catch {
    return new UnconvertibleValue(text, "is not valid JSON");
  }
}

/** A union becomes a struct with a field for each branch, another union, or the type of its value. */
function ofUnion(from: UnionType, to: Type): ValueConverter {
  const targets = to.kind === "struct" ? to.fields : to.kind === "union" ? to.branches : [];
  const indexes = matchFieldIndexes(targets, from.branches);
  const branches = from.branches.map(({ name, type }, branch): ValueConverter => {
    const index = indexes[branch] ?? -1;
    const target = targets[index];
    if (target === undefined) {
      // A branch that was added to the schema must not become a struct of nulls.
      if (to.kind === "struct" && indexes.some((each) => each >= 0)) return refusal(type, to);
      return createConverter(type, to);
    }
    const convertBranch = createConverter(type, target.type);
    return (item) => {
      const value = convertBranch(item);
      if (value instanceof UnconvertibleValue) return value.within(name);
      return to.kind === "union" ? [index, value] : targets.map((_, each) => (each === index ? value : null));
    };
  });
  return (union) => {
    const [branch, item] = union as [number, Value];
    return (branches[branch] ?? refusal(from, to))(item);
  };
}

/** A struct of branches has at most one of them set. Any other value takes the first branch that it fits, of its own kind if possible. */
function intoUnion(from: Type, to: UnionType): ValueConverter | undefined {
  const indexes = from.kind === "struct" ? matchFieldIndexes(to.branches, from.fields) : [-1];
  if (from.kind === "struct" && !indexes.includes(-1)) {
    return (struct) => {
      const [position, ...others] = (struct as Value[]).flatMap((item, index) => (item === null ? [] : [index]));
      if (position === undefined) return null;
      if (others.length > 0)
        return new UnconvertibleValue(createValuePrinter(from)(struct), "sets several branches of the union");
      const index = indexes[position] ?? 0;
      const [source, target] = [from.fields[position]?.type ?? from, to.branches[index]?.type ?? to];
      const value = createConverter(source, target)((struct as Value[])[position] ?? null);
      return value instanceof UnconvertibleValue ? value : [index, value];
    };
  }
  const candidates = to.branches
    .map(({ type }, index) => ({ type, index }))
    .filter(({ type }) => type.kind === from.kind || (isNumber(type) && isNumber(from)))
    .sort((one, other) => Number(other.type.kind === from.kind) - Number(one.type.kind === from.kind));
  if (candidates.length === 0) return undefined;
  return (item) => {
    for (const { type, index } of candidates) {
      const value = createConverter(from, type)(item);
      if (!(value instanceof UnconvertibleValue)) return [index, value];
    }
    return new UnconvertibleValue(createValuePrinter(from)(item), "fits no branch of the union");
  };
}

const isNumber = ({ kind }: Type): boolean =>
  isIntegerKind(kind) || ["float32", "float64", "decimal", "numeric"].includes(kind);
const isTime = (type: Type): type is DateType | TimeType => type.kind === "date" || "digits" in type;

function scalarConverter(from: ScalarType, to: ScalarType): ValueConverter | undefined {
  // A message has a wider range than a number of its unit.
  const narrowsRange = from.encoding === "message" && isTime(to) && (to.encoding ?? "debezium") === "debezium";
  if (shortTypeName(from) === shortTypeName(to) && !narrowsRange) return unchangedValue;
  if (isTime(from) && isTime(to)) return timeConverter(from, to);
  const decode = decoderOfType(withReadableEncodings(to));
  if (from.kind === "string") return decode;
  // A time is the number of its own units.
  if ((isTime(from) && isIntegerKind(to.kind)) || (isIntegerKind(from.kind) && isTime(to))) return decode;
  if (!isNumber(from) || !isNumber(to)) return undefined;
  // A float can print with the digits of an integer that it has rounded.
  if (isIntegerKind(from.kind) && (to.kind === "float32" || to.kind === "float64"))
    return (value) => {
      const float = to.kind === "float32" ? toFloat32(Number(value)) : Number(value);
      const isExact = typeof value === "bigint" ? BigInt(float) === value : float === value;
      return isExact ? float : new UnconvertibleValue(value, `does not fit ${to.kind} exactly`);
    };
  if (from.kind === "decimal") return (value) => decode(formatDecimal(value as bigint, from.scale));
  if (from.kind === "float32" && (to.kind === "decimal" || to.kind === "numeric"))
    return (value) => decode(formatFloat(value as number, "float32"));
  return decode;
}

const unitsPerDay = (type: DateType | TimeType): number =>
  type.kind === "date" ? 1 : secondsPerDay * unitsPerSecond[type.digits];

function timeConverter(from: DateType | TimeType, to: DateType | TimeType): ValueConverter | undefined {
  if ((from.kind === "time") !== (to.kind === "time")) return undefined;
  const [source, target] = [unitsPerDay(from), unitsPerDay(to)];
  const unconvertible = (value: Value, reason: string): UnconvertibleValue =>
    new UnconvertibleValue(createValuePrinter(from)(value), reason);
  return (value) => {
    const [result, rest] =
      source > target
        ? floorDivide(value as Integer, source / target)
        : [multiplyAdd(value as Integer, target / source, 0), 0];
    if (to.kind === "date" && rest !== 0) return unconvertible(value, "is not a date");
    return isValidTime(result, to) ? result : unconvertible(value, `is outside the range of ${shortTypeName(to)}`);
  };
}
