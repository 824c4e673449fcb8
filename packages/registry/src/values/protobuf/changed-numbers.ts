/** Finds the numbers that Protobuf would change without an error. */
import protobuf from "protobufjs";
import { floatRoundingOf } from "../codec.ts";

type Values = { readonly [name: string]: unknown };

const itemsOf = (field: protobuf.Field, value: unknown): readonly unknown[] =>
  value === undefined ? [] : field.repeated || field.map ? Object.values(value as object) : [value];

/** `message` is a result of `toProtobufMessage`. */
export function requireExactFloats(type: protobuf.Type, message: Values, path: string): void {
  for (const field of type.fieldsArray) {
    const { name, resolvedType } = field;
    if (resolvedType instanceof protobuf.Type)
      for (const item of itemsOf(field, message[name]))
        requireExactFloats(resolvedType, item as Values, `${path}${name}.`);
    else if (field.type === "float")
      for (const item of itemsOf(field, message[name])) {
        const rounding = floatRoundingOf(item as number);
        if (rounding !== undefined) throw new Error(`${path}${name} is ${rounding}`);
      }
  }
}

const isInteger = ({ type }: protobuf.Field): boolean => /^([us]?int|s?fixed)(32|64)$|^bool$/.test(type);

function commonFields(reader: protobuf.Type, writer: protobuf.Type): (readonly [protobuf.Field, protobuf.Field])[] {
  return reader.fieldsArray.flatMap((field) => {
    const written = writer.fieldsById[field.id];
    return written === undefined ? [] : [[field.resolve(), written.resolve()] as const];
  });
}

/**
 * A field may change its type of integers, and its reader then keeps only the low bits. The check compares a value
 * with the one that the writer's type reads. Undefined if no such field has changed.
 */
export function createNarrowingCheck(
  reader: protobuf.Type,
  writer: protobuf.Type,
): ((read: Values, written: Values) => void) | undefined {
  if (!hasChangedInteger(reader, writer, new Set())) return undefined;
  return (read, written) => requireSameIntegers([reader, writer], read, written, "");
}

function hasChangedInteger(reader: protobuf.Type, writer: protobuf.Type, seen: Set<string>): boolean {
  if (seen.size === seen.add(`${reader.fullName} ${writer.fullName}`).size) return false;
  return commonFields(reader, writer).some(([field, other]) =>
    field.resolvedType instanceof protobuf.Type && other.resolvedType instanceof protobuf.Type
      ? hasChangedInteger(field.resolvedType, other.resolvedType, seen)
      : isInteger(field) && isInteger(other) && field.type !== other.type,
  );
}

function requireSameIntegers(
  types: readonly [protobuf.Type, protobuf.Type],
  read: Values,
  written: Values,
  path: string,
): void {
  for (const [field, other] of commonFields(...types)) {
    const [items, originals] = [itemsOf(field, read[field.name]), itemsOf(other, written[other.name])];
    // A field that has become a list, or has ceased to be one, has no items to pair.
    if (items.length !== originals.length) continue;
    for (const [index, item] of items.entries()) {
      const original = originals[index];
      if (field.resolvedType instanceof protobuf.Type && other.resolvedType instanceof protobuf.Type) {
        const inner = [field.resolvedType, other.resolvedType] as const;
        requireSameIntegers(inner, item as Values, original as Values, `${path}${field.name}.`);
      } else if (isInteger(field) && isInteger(other) && BigInt(item as number) !== BigInt(original as number))
        throw new Error(
          `${path}${field.name} is ${original}, which this reader's ${field.type} would change; read it with a schema that has ${other.type} there`,
        );
    }
  }
}
