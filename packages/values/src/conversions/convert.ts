/** Converts values between types. Only the precision of times may be cut; any other difference is a misfit. */
import { parseExactJson } from "../json/parse-json.ts";
import { printJson } from "../json/print-json.ts";
import { Misfit } from "../misfit.ts";
import { decimalText } from "../scalars/decimals.ts";
import { floatText } from "../scalars/floats.ts";
import { divide, type Integer, isIntegerKind, multiplyAdd } from "../scalars/integers.ts";
import { secondsPerDay, unitsPerSecond } from "../scalars/iso-times.ts";
import { type DateType, isNested, type TimeType, type Type, type UnionType, type Value } from "../type.ts";
import { matchingFields } from "../types/matching-fields.ts";
import { typeName } from "../types/type-text.ts";
import { type Convert, convertEach, convertEntries, oncePerType, type ScalarType } from "./compiled.ts";
import { decoderOf } from "./decode.ts";
import { isValidTime } from "./decode-time.ts";
import { encoder, textPrinter, withReadableEncodings } from "./encode.ts";

/** Encodings do not matter here. Fields are matched by name; those that `to` lacks are ignored. */
export const convert = (from: Type, to: Type): Convert => converters(from)(to);

const converters = oncePerType((from) =>
  oncePerType((to): Convert => {
    if (from === to) return unchangedValue;
    const conversion = nonNullConverter(from, to) ?? refusal(from, to);
    return conversion === unchangedValue ? conversion : (value) => (value === null ? null : conversion(value));
  }),
);

const unchangedValue: Convert = (value) => value;

function refusal(from: Type, to: Type): Convert {
  const print = textPrinter(from);
  return (value) => new Misfit(print(value), `is of type ${typeName(from)}, not ${typeName(to)}`);
}

/** Names the first member of which no value can be converted, such as `items.price: boolean is not date`. */
export function findTypeMismatch(from: Type, to: Type, path = ""): string | undefined {
  if (from === to) return undefined;
  if (nonNullConverter(from, to) === undefined)
    return `${path === "" ? "" : `${path}: `}${typeName(from)} cannot be converted to ${typeName(to)}`;
  if (from.kind === "list" && to.kind === "list") return findTypeMismatch(from.items, to.items, path);
  if (from.kind === "map" && to.kind === "map")
    return findTypeMismatch(from.keys, to.keys, path) ?? findTypeMismatch(from.values, to.values, path);
  if (from.kind !== "struct" || to.kind !== "struct") return undefined;
  const indexes = matchingFields(from.fields, to.fields);
  for (const [index, { name, type }] of to.fields.entries()) {
    const source = from.fields[indexes[index] ?? -1];
    const found = source && findTypeMismatch(source.type, type, path === "" ? name : `${path}.${name}`);
    if (found !== undefined) return found;
  }
  return undefined;
}

function nonNullConverter(from: Type, to: Type): Convert | undefined {
  if (to.kind === "string") return from.kind === "string" ? unchangedValue : textPrinter(from);
  if (to.kind === "json") {
    if (from.kind === "json" || (from.kind === "string" && to.encoding !== "inline")) return unchangedValue;
    const encode = encoder(withReadableEncodings(from));
    return (value) => printJson(encode(value));
  }
  if (from.kind === "json") return (value) => ofJson(value as string, to);
  if (from.kind === "union") return ofUnion(from, to);
  if (to.kind === "union") return intoUnion(from, to);
  if (!isNested(from) && !isNested(to)) return scalarConverter(from, to);
  if (from.kind === "list" && to.kind === "list") {
    const convertItem = convert(from.items, to.items);
    return (value) => convertEach(value as Value[], convertItem);
  }
  if (from.kind === "map" && to.kind === "map") {
    const [convertKey, convertValue] = [convert(from.keys, to.keys), convert(from.values, to.values)];
    return (value) => convertEntries(value as Map<Value, Value>, convertKey, convertValue);
  }
  if (from.kind !== "struct" || to.kind !== "struct") return undefined;
  const fields = matchingFields(from.fields, to.fields).map((index, position) => {
    const { name, type } = to.fields[position] ?? { name: "", type: to };
    return { name, index, convert: convert(from.fields[index]?.type ?? type, type) };
  });
  return (value) =>
    convertEach(
      fields,
      (field) => field.convert((value as Value[])[field.index] ?? null),
      ({ name }) => name,
    );
}

function ofJson(text: string, to: Type): Value | Misfit {
  try {
    return decoderOf(withReadableEncodings(to))(parseExactJson(text));
  } catch {
    return new Misfit(text, "is not valid JSON");
  }
}

/** A union becomes a struct with a field for each branch, another union, or the type of its value. */
function ofUnion(from: UnionType, to: Type): Convert {
  const targets = to.kind === "struct" ? to.fields : to.kind === "union" ? to.branches : [];
  const indexes = matchingFields(targets, from.branches);
  const branches = from.branches.map(({ name, type }, branch): Convert => {
    const index = indexes[branch] ?? -1;
    const target = targets[index];
    if (target === undefined) {
      // A branch that was added to the schema must not become a struct of nulls.
      if (to.kind === "struct" && indexes.some((each) => each >= 0)) return refusal(type, to);
      return convert(type, to);
    }
    const convertBranch = convert(type, target.type);
    return (item) => {
      const value = convertBranch(item);
      if (value instanceof Misfit) return value.within(name);
      return to.kind === "union" ? [index, value] : targets.map((_, each) => (each === index ? value : null));
    };
  });
  return (union) => {
    const [branch, item] = union as [number, Value];
    return (branches[branch] ?? refusal(from, to))(item);
  };
}

/** A struct of branches has at most one of them set. Any other value takes the first branch of its kind that it fits. */
function intoUnion(from: Type, to: UnionType): Convert | undefined {
  const indexes = from.kind === "struct" ? matchingFields(to.branches, from.fields) : [-1];
  if (from.kind === "struct" && !indexes.includes(-1)) {
    return (struct) => {
      const [position, ...others] = (struct as Value[]).flatMap((item, index) => (item === null ? [] : [index]));
      if (position === undefined) return null;
      if (others.length > 0) return new Misfit(textPrinter(from)(struct), "sets several branches of the union");
      const index = indexes[position] ?? 0;
      const [source, target] = [from.fields[position]?.type ?? from, to.branches[index]?.type ?? to];
      const value = convert(source, target)((struct as Value[])[position] ?? null);
      return value instanceof Misfit ? value : [index, value];
    };
  }
  const candidates = to.branches
    .map(({ type }, index) => ({ type, index }))
    .filter(({ type }) => type.kind === from.kind || (isNumber(type) && isNumber(from)));
  if (candidates.length === 0) return undefined;
  return (item) => {
    for (const { type, index } of candidates) {
      const value = convert(from, type)(item);
      if (!(value instanceof Misfit)) return [index, value];
    }
    return new Misfit(textPrinter(from)(item), "fits no branch of the union");
  };
}

const isNumber = ({ kind }: Type): boolean =>
  isIntegerKind(kind) || ["float32", "float64", "decimal", "numeric"].includes(kind);
const isTime = (type: Type): type is DateType | TimeType => type.kind === "date" || "digits" in type;

function scalarConverter(from: ScalarType, to: ScalarType): Convert | undefined {
  if (typeName(from) === typeName(to)) return unchangedValue;
  if (isTime(from) && isTime(to)) return timeConverter(from, to);
  const decode = decoderOf(withReadableEncodings(to));
  if (from.kind === "string") return decode;
  // A time is the number of its own units.
  if ((isTime(from) && isIntegerKind(to.kind)) || (isIntegerKind(from.kind) && isTime(to))) return decode;
  if (!isNumber(from) || !isNumber(to)) return undefined;
  if (from.kind === "decimal") return (value) => decode(decimalText(value as bigint, from.scale));
  if (from.kind === "float32" && (to.kind === "decimal" || to.kind === "numeric"))
    return (value) => decode(floatText(value as number, "float32"));
  return decode;
}

const unitsPerDay = (type: DateType | TimeType): number =>
  type.kind === "date" ? 1 : secondsPerDay * unitsPerSecond[type.digits];

function timeConverter(from: DateType | TimeType, to: DateType | TimeType): Convert | undefined {
  if ((from.kind === "time") !== (to.kind === "time")) return undefined;
  const [source, target] = [unitsPerDay(from), unitsPerDay(to)];
  const misfit = (value: Value, reason: string): Misfit => new Misfit(textPrinter(from)(value), reason);
  return (value) => {
    const [result, rest] =
      source > target
        ? divide(value as Integer, source / target)
        : [multiplyAdd(value as Integer, target / source, 0), 0];
    if (to.kind === "date" && rest !== 0) return misfit(value, "is not a date");
    return isValidTime(result, to) ? result : misfit(value, `is outside the range of ${typeName(to)}`);
  };
}
