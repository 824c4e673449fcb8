/** Decodes plain values of one type straight into another. */

import { isNestedType, type Type } from "../type.ts";
import { matchFieldIndexes } from "../types/matching-fields.ts";
import { UnconvertibleValue } from "../unconvertible-value.ts";
import type { ValueDecoder } from "./compiled.ts";
import { createConverter } from "./convert.ts";
import { decoderOfType, strictDecoderOfType } from "./decode.ts";
import { withReadableEncodings } from "./encode.ts";

export interface DecoderOptions {
  /** Whether a field that `to` lacks is unconvertible. By default it is ignored. */
  readonly isStrict?: boolean | undefined;
}

/**
 * `from` describes the plain value. Only the fields that `to` has are decoded, so the others cannot be unconvertible. A string
 * gets the text of the record where the record has text, also if that is not valid for `from`, such as "NaN".
 */
export function createDecoder(from: Type, to: Type = from, { isStrict = false }: DecoderOptions = {}): ValueDecoder {
  const source = narrowed(from, to);
  const decode = (isStrict ? strictDecoderOfType : decoderOfType)(source);
  if (source === to) return decode;
  const conversion = createConverter(source, to);
  return (plain) => {
    const value = decode(plain);
    return value instanceof UnconvertibleValue ? value : conversion(value);
  };
}

/** The part of `from` that `to` needs, with its leaves read as the target's type where that loses less. */
function narrowed(from: Type, to: Type): Type {
  if (from === to) return from;
  if (from.kind === "list" && to.kind === "list") return { ...from, items: narrowed(from.items, to.items) };
  if (from.kind === "map" && to.kind === "map")
    return { ...from, keys: narrowed(from.keys, to.keys), values: narrowed(from.values, to.values) };
  if (from.kind === "struct" && to.kind === "struct") {
    const indexes = matchFieldIndexes(from.fields, to.fields);
    const fields = to.fields.flatMap(({ name, type }, index) => {
      const field = from.fields[indexes[index] ?? -1];
      return field ? [{ name, property: field.property ?? field.name, type: narrowed(field.type, type) }] : [];
    });
    return { kind: "struct", fields };
  }
  if (isNestedType(from) || from.encoding === "wrapper") return from;
  if (from.encoding === "inline") return to.kind === "json" ? from : withReadableEncodings(to);
  if (to.kind === "string" && isText(from)) return { kind: "string" };
  if (from.kind === "float32" && to.kind === "float64") return { kind: "float64" };
  // Text and messages have no unit, so the range of `from` need not limit them.
  const hasNoUnit = from.encoding === "text" || from.encoding === "message";
  return hasNoUnit && "digits" in from && "digits" in to ? { ...from, digits: to.digits } : from;
}

function isText(type: Type): boolean {
  if (type.kind === "decimal" || type.kind === "numeric") return (type.encoding ?? "text") === "text";
  return (
    (type.kind === "uuid" && type.encoding !== "bytes") ||
    type.kind === "bytes" ||
    ("encoding" in type && type.encoding === "text")
  );
}
