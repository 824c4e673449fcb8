/** Debezium's envelope: a change of a row, with the row before and after it. */
import { isPlainObject, type PlainObject } from "../json/exact-number.ts";
import type { Field, StructType, Type } from "../type.ts";
import { parseType } from "../types/type-text.ts";
import { withoutProtobufWrapper } from "./unchanged.ts";

/** `r` is a row of a snapshot, `c`, `u` and `d` create, update and delete, and `t` truncates the table. */
export type ChangeOperation = "r" | "c" | "u" | "d" | "t";

const operations: ReadonlySet<unknown> = new Set(["r", "c", "u", "d", "t"]);

export const isChangeOperation = (op: unknown): op is ChangeOperation => operations.has(op);

/** MongoDB's envelope has an optional `op`, so Protobuf can have it in a wrapper. */
export const envelopeOperationOf = ({ op, source }: PlainObject): unknown =>
  isPlainObject(source) && source.connector === "mongodb" ? withoutProtobufWrapper(op) : op;

/** Codecs may omit `before` or `after` if it is null, and a truncate record has neither. */
export function isDebeziumEnvelope(plain: unknown): plain is PlainObject {
  if (!isPlainObject(plain) || typeof envelopeOperationOf(plain) !== "string" || !("source" in plain)) return false;
  return "after" in plain || "before" in plain || (plain.op === "t" && isPlainObject(plain.source));
}

/** The type of the rows, if this is the type of an envelope. */
export function rowTypeOfEnvelope(type: Type): StructType | undefined {
  if (type.kind !== "struct") return undefined;
  const typeOf = (name: string): Type | undefined => type.fields.find((field) => field.name === name)?.type;
  const after = typeOf("after");
  return after?.kind === "struct" && typeOf("op") !== undefined && typeOf("source") !== undefined ? after : undefined;
}

/** The type of an envelope without a schema. Its other fields, such as `source`, are plain JSON. */
export function debeziumEnvelopeType(row: Type): StructType {
  const rows = ["before", "after"].map((name) => ({ name, type: row }));
  return { kind: "struct", fields: [...rows, { name: "op", type: { kind: "string" } }] };
}

/**
 * The row type of an envelope without the header `samsa.types`. Its `source.columns` lists the database's types by
 * position, so it is ignored if a transform has changed the number of fields, or if JavaScript has moved a name such as
 * `2024` to the front. That name is `_2024` in Avro and Protobuf.
 */
export function rowTypeOfSourceColumns(envelope: PlainObject): StructType | undefined {
  const fields = sourceColumnsOf(envelope)?.map(([name, sqlType]): Field => ({ name, type: columnType(sqlType) }));
  return fields && { kind: "struct", fields };
}

/** The name and the SQL type of each column, if `source.columns` matches the row. */
export function sourceColumnsOf(envelope: PlainObject): (readonly [name: string, sqlType: string])[] | undefined {
  const columns = isPlainObject(envelope.source) ? envelope.source.columns : undefined;
  const row = envelope.after ?? envelope.before;
  if (typeof columns !== "string" || !isPlainObject(row)) return undefined;
  const [names, types] = [Object.keys(row), columns.split("|")];
  if (names.length !== types.length || names.some((name) => /^_?\d+$/.test(name))) return undefined;
  return names.map((name, index) => [name, types[index] ?? ""]);
}

/** Whether the text of a number is valid base64 too: in JsonConverter's form, "1234" is -26588.24 with the scale 2. */
export const mayBeBase64Decimal = (plain: unknown): boolean =>
  typeof plain === "string" && plain.length % 4 === 0 && /^\+?\d+(?:e\+?\d+)?$/i.test(plain);

/** Whether a text is base64, and neither a number nor a word such as "Infinity" or "NULL". */
export const isNonNumericBase64 = (plain: unknown): boolean =>
  typeof plain === "string" &&
  plain.length % 4 === 0 &&
  /^(?!NULL$|\+?[A-Z]?[a-z]+$)[A-Za-z\d+/]+={0,2}$/.test(plain) &&
  !mayBeBase64Decimal(plain);

/** These records have the encodings that were the defaults of Samsa's connectors. */
const columnTypes: readonly (readonly [RegExp, string])[] = [
  [/^boolean$/, "boolean"],
  [/^smallint$/, "int16"],
  [/^integer$/, "int32"],
  [/^bigint$/, "int64"],
  [/^real$/, "float32"],
  [/^double precision$/, "float64"],
  [/^numeric(\([1-9]\d{0,3}(?:,-?\d{1,4})?\))?$/, "decimal$1 as text"],
  [/^date$/, "date as text"],
  [/^time(?:\(\d\))?(?: without time zone)?$/, "time as text"],
  [/^timestamp(?:\(\d\))?(?: without time zone)?$/, "timestamp as text"],
  [/^timestamp(?:tz|(?:\(\d\))? with time zone)$/, "timestamptz as text"],
  [/^uuid$/, "uuid"],
  [/^jsonb?$/, "json"],
  [/^(?:text|(?:character varying|character|varchar)(?:\(\d+\))?)$/, "string"],
];

function columnType(name: string): Type {
  const item = name.endsWith("[]") ? name.slice(0, -2) : name;
  const [pattern, text] = columnTypes.find(([each]) => each.test(item)) ?? [];
  if (pattern === undefined || text === undefined) return { kind: "json", encoding: "inline" };
  const type = parseType(item.replace(pattern, text));
  return item === name ? type : { kind: "list", items: type };
}
