/** Prints a key or value that has a schema. Decimals are numbers; all else is as `samsa consume` shows it. */
import type { AnnotatedType } from "@samsa/registry/types";
import {
  createDecoder,
  createEncoder,
  isPlainObject,
  printJson,
  UnconvertibleValue,
  withReadableEncodings,
} from "@samsa/values";
import type { DecodedDocument } from "../../storage/formats/documents.ts";

export function printDocument({ plain, type, isJson }: DecodedDocument): string {
  return printJson(isJson ? plain : withDecimalNumbers(plain, type));
}

function withDecimalNumbers(plain: unknown, type: AnnotatedType | undefined): unknown {
  if (typeof plain !== "object" || plain === null || type === undefined) return plain;
  if (type.expand !== undefined) return withDecimalNumbers(plain, type.expand());
  if (type.kind === "decimal" || type.kind === "numeric") {
    const value = createDecoder(type)(plain);
    return value instanceof UnconvertibleValue ? plain : createEncoder(withReadableEncodings(type))(value);
  }
  if (type.kind === "list" && Array.isArray(plain)) return plain.map((item) => withDecimalNumbers(item, type.items));
  if (type.kind === "map" && Array.isArray(plain))
    return plain.map(({ key, value }) => ({
      key: withDecimalNumbers(key, type.keys),
      value: withDecimalNumbers(value, type.values),
    }));
  if (type.kind === "union" && type.encoding !== "named") {
    const value = createDecoder(type)(plain);
    return Array.isArray(value) ? withDecimalNumbers(plain, type.branches[value[0] as number]?.type) : plain;
  }
  if (!isPlainObject(plain)) return plain;
  const members = type.kind === "struct" ? type.fields : type.kind === "union" ? type.branches : [];
  const typeOf = (key: string) =>
    type.kind === "map" ? type.values : members.find(({ name, property = name }) => property === key)?.type;
  return new Map(Object.entries(plain).map(([key, member]) => [key, withDecimalNumbers(member, typeOf(key))]));
}
