/** The type of a field in an index, by the SQL type or the schema of its column. */
import type { Value } from "../row-changes/row-change.ts";
import type { Fields } from "../row-names/row-writes.ts";

/** The server adds this to each text that it maps itself, so queries for FIELD.keyword work for all of them. */
const keyword = { keyword: { type: "keyword", ignore_above: 256 } } as const;

const text = { type: "text", fields: keyword } as const;
/** NaN, infinity and years before 1 stay in the document, but cannot be searched. */
const double = { type: "double", ignore_malformed: true } as const;
const date = { type: "date", ignore_malformed: true } as const;

const floatTypes = /^(?:real|double precision|float|double)/;
const decimalTypes = /^(?:numeric|decimal|money)|\.(?:VariableScale)?Decimal$/;
const dateTypes = /^(?:date|timestamp)(?!range|multirange)|\.(?:Iso)?Date$|Timestamp$/;

/** `value`: as in the document. Returns undefined if the server's guess is right, or if nothing better is known. */
export function fieldType(name: string, { schema, sourceType }: Value, value: unknown): Fields | undefined {
  const own = schema?.items ?? schema;
  const type = sourceType ?? own?.name ?? own?.type;
  // The server gives dots and some names with an underscore a meaning. JSON can have any type.
  if (type === undefined || /^_|^$|\./.test(name) || /^json|\.Json$/.test(type)) return undefined;
  if (floatTypes.test(type)) return double;
  if (decimalTypes.test(type)) return { ...double, fields: keyword };
  const first = Array.isArray(value) ? value.flat(Number.POSITIVE_INFINITY).find((item) => item !== null) : value;
  if (typeof first !== "string" && first !== undefined) return undefined;
  if (first === undefined && !/^(?:text|character|string)/.test(type)) return undefined;
  return dateTypes.test(type) ? date : text;
}
