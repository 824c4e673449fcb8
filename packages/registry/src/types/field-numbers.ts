/** Protobuf's field numbers. Generated classes find fields by number, so a number must never pass to another field. */
import {
  type AnnotatedField,
  type AnnotatedStruct,
  type AnnotatedType,
  withoutDebeziumLogicalType,
} from "./annotated-type.ts";
import { sanitizeName } from "./text/names.ts";

/** Fields keep the numbers that they have in `versions`, of which the newest is the first. Others get unused numbers. */
export function withFieldNumbers(type: AnnotatedType, versions: readonly AnnotatedType[]): AnnotatedType {
  return numbered(type, versions, versions.flatMap(structsIn));
}

function structsIn(given: AnnotatedType): AnnotatedStruct[] {
  const type = withoutDebeziumLogicalType(given);
  if (type.kind === "list") return structsIn(type.items);
  if (type.kind === "map") return structsIn(type.values);
  return type.kind === "struct" ? [type, ...type.fields.flatMap((field) => structsIn(field.type))] : [];
}

/** `versions` has the earlier types at the same path, and `all` the earlier messages at any path. */
function numbered(
  type: AnnotatedType,
  versions: readonly AnnotatedType[],
  all: readonly AnnotatedStruct[],
): AnnotatedType {
  const earlier = versions.map(withoutDebeziumLogicalType);
  if (type.kind === "list") return { ...type, items: numbered(type.items, itemsOf(earlier), all) };
  if (type.kind === "map") return { ...type, values: numbered(type.values, valuesOf(earlier), all) };
  if (type.kind !== "struct") return type;
  const messages = earlier.flatMap((each) => (each.kind === "struct" ? [each.fields] : []));
  const known = Map.groupBy(messages.flat(), ({ name }) => name);
  // Other writers may have renumbered fields. Then a version with the same fields has precedence.
  const names = namesOf(type.fields);
  const preferred = messages.find((fields) => namesOf(fields) === names) ?? [];
  // Several fields can use one message, which would be split if its numbers differed between them.
  const shared = all.filter(({ connect }) => connect?.name !== undefined && connect.name === type.connect?.name);
  const used = [preferred, ...messages, ...shared.map((each) => each.fields)].flat();
  const numbers = numbersByName(used);
  let highest = used.reduce((max, { number = 0 }) => Math.max(max, number), 0);
  const reserved = [...earlier, ...shared].flatMap((each) => (each.kind === "struct" ? (each.reserved ?? []) : []));
  const unusedAfter = (number: number): number => {
    const [, last] = reserved.find(([first = 0, last = 0]) => first <= number + 1 && number < last) ?? [];
    return last === undefined ? number + 1 : unusedAfter(last);
  };
  const fields = type.fields.map((field) => {
    const name = sanitizeName(field.name);
    const types = known.get(name)?.map((each) => each.type) ?? [];
    const number = numbers.get(name) ?? unusedAfter(highest);
    highest = Math.max(highest, number);
    return { ...field, number, type: numbered(field.type, types, all) };
  });
  return { ...type, fields };
}

const itemsOf = (types: readonly AnnotatedType[]): AnnotatedType[] =>
  types.flatMap((each) => (each.kind === "list" ? [each.items] : []));

const valuesOf = (types: readonly AnnotatedType[]): AnnotatedType[] =>
  types.flatMap((each) => (each.kind === "map" ? [each.values] : []));

const namesOf = (fields: readonly AnnotatedField[]): string => fields.map(({ name }) => sanitizeName(name)).join();

/** The first use of a name or a number counts. */
function numbersByName(fields: readonly AnnotatedField[]): Map<string, number> {
  const [numbers, used] = [new Map<string, number>(), new Set<number>()];
  for (const { name, number = 0 } of fields) {
    if (!numbers.has(name) && !used.has(number)) numbers.set(name, number);
    used.add(number);
  }
  return numbers;
}

/** Returns the path and the change of each field whose type differs from that in the first of `versions` with its number. */
export function findRetypedFields(
  given: AnnotatedType,
  versions: readonly AnnotatedType[],
  path = "",
): [string, string][] {
  const [type, earlier] = [withoutDebeziumLogicalType(given), versions.map(withoutDebeziumLogicalType)];
  const [before] = earlier;
  if (before === undefined) return [];
  if (type.kind === "list" && before.kind === "list") return findRetypedFields(type.items, itemsOf(earlier), path);
  if (type.kind === "map" && before.kind === "map")
    return [
      ...findRetypedFields(type.keys, [before.keys], path),
      ...findRetypedFields(type.values, valuesOf(earlier), path),
    ];
  if (type.kind === "struct" && before.kind === "struct") {
    const fields = earlier.flatMap((each) => (each.kind === "struct" ? each.fields : []));
    const known = Map.groupBy(fields, ({ number }) => number);
    return type.fields.flatMap((field): [string, string][] => {
      const others = known.get(field.number) ?? [];
      const [last = field] = others;
      const fieldPath = path === "" ? field.name : `${path}.${field.name}`;
      if (last.encodedAs !== field.encodedAs) return [[fieldPath, `from ${encodingOf(last)} to ${encodingOf(field)}`]];
      const types = others.map((each) => each.type);
      return findRetypedFields(field.type, types, fieldPath);
    });
  }
  // Protobuf has no smaller integers.
  const [from, to] = [before, type].map(({ kind }) => (kind === "int8" || kind === "int16" ? "int32" : kind));
  return from === to || from === "json" ? [] : [[path, `from ${from} to ${to}`]];
}

const encodingOf = ({ encodedAs, type }: AnnotatedField): string =>
  encodedAs ?? (type.kind === "list" ? type.items : type.kind === "map" ? type.values : type).kind;

/** Whether the versions have two numbers for one name, or two names for one number. */
export function hasOtherNumbers(a: AnnotatedType, b: AnnotatedType, ignoresCase = false): boolean {
  if (a.kind === "list" && b.kind === "list") return hasOtherNumbers(a.items, b.items, ignoresCase);
  if (a.kind === "map" && b.kind === "map") return hasOtherNumbers(a.values, b.values, ignoresCase);
  if (a.kind !== "struct" || b.kind !== "struct") return false;
  return a.fields.some(({ name, number, type }) =>
    b.fields.some((other) => {
      if (other.number !== number) return other.name === name;
      const isSameName = ignoresCase ? other.name.toUpperCase() === name.toUpperCase() : other.name === name;
      return !isSameName || hasOtherNumbers(type, other.type, ignoresCase);
    }),
  );
}
