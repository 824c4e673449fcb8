/**
 * Encodes the rows of a live query as JSON arrays. The client rebuilds the values that its *reader* would have
 * returned: Samsa's SQL template, or the driver of a query builder such as Drizzle.
 *
 * A value that JSON lacks becomes a text of `exactTag`, a letter and the value: `f` for a float such as NaN, `D` for a
 * date or timestamp, and `b` for bytes in base64. A real text that starts with the tag gets the tag twice.
 */

import { isInfinite } from "../../common/values/infinite-times.ts";
import { partsOf } from "../../common/values/intervals.ts";
import { isoTimestampText } from "../../common/values/microseconds.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { type DriverType, driverTypeOf, isDriverArray } from "../../common/values/type-oids.ts";
import { resultTextOf } from "../../language/postgresql/expressions/far-years.ts";
import { jsonOf, textOf } from "../../language/postgresql/expressions/texts.ts";
import { exactTag, hasExactTags } from "../../live-client/exact-json.ts";
import type { ResultColumn, SqlText } from "../../live-client/protocol.ts";

function intervalFields(interval: SqlValue): Record<string, number> {
  const { months, days, ms } = partsOf(interval);
  const fields = {
    years: Math.trunc(months / 12),
    months: months % 12,
    days,
    hours: Math.trunc(ms / 3_600_000),
    minutes: Math.trunc(ms / 60_000) % 60,
    seconds: Math.trunc(ms / 1000) % 60,
    milliseconds: Math.round((ms % 1000) * 1000) / 1000,
  };
  return Object.fromEntries(Object.entries(fields).filter(([, count]) => count !== 0));
}

type Reader = NonNullable<SqlText["exact"]>;
type Encode = (value: SqlValue) => unknown;

const unchanged = (value: SqlValue): SqlValue => value;

const escaped = (value: unknown): unknown =>
  typeof value === "string" && value[0] === exactTag ? exactTag + value : value;

const exactFloat = (value: number): unknown =>
  Number.isFinite(value) && !Object.is(value, -0) ? value : `${exactTag}f${value === 0 ? "-0" : value}`;

/** Without the zone `Z`, the client reads the text as a local time. */
function exactDate(ms: number, zone: "Z" | ""): unknown {
  // An infinite date becomes the number Infinity or -Infinity, as with `pg`.
  if (isInfinite(ms)) return exactFloat(ms);
  // JavaScript reads a year with a sign only with six digits.
  const text = isoTimestampText(ms).replace(/(?<=^[+-])\d+/, (year) => year.padStart(6, "0"));
  return `${exactTag}D${text}${zone}`;
}

function exactJson(value: SqlValue, type: SqlType): unknown {
  const text = jsonOf(value, type);
  return hasExactTags(text) ? JSON.parse(text, (_, member) => escaped(member)) : JSON.parse(text);
}

/** Drizzle turns off the parsers of `pg` for these types and their arrays. */
const textsInDrizzle: readonly string[] = ["date", "timestamp", "timestamptz", "interval", "numeric"];
/** `pg` leaves the arrays of enums and of all other opaque types as texts. */
const opaqueArraysOfPg: readonly (string | undefined)[] = [
  "cidr",
  "inet",
  "macaddr",
  "money",
  "numrange",
  "point",
  "timetz",
];

function exactEncoder(type: SqlType, reader: Reader): Encode {
  const { variant, name } = isDriverArray(type) ? type.items : type;
  const hasParser = variant !== "enum" && (variant !== "opaque" || opaqueArraysOfPg.includes(name));
  if (
    (reader !== "template" && !hasParser) ||
    (reader === "drizzle" && textsInDrizzle.includes(driverTypeOf(type).name))
  )
    return (value) => escaped(resultTextOf(value, type));
  if (!isDriverArray(type)) return exactItemEncoder(type, reader);
  const encode: Encode =
    type.items.kind === "DECIMAL" ? (item) => Number(textOf(item, type.items)) : exactItemEncoder(type.items, reader);
  return (items) => (items as Row).map((item) => (item === null ? null : encode(item)));
}

function exactItemEncoder(type: SqlType, reader: Reader): Encode {
  const zone = reader === "template" ? "Z" : "";
  const own: Partial<Record<DriverType["name"], (value: never) => unknown>> = {
    bool: unchanged,
    int2: unchanged,
    int4: unchanged,
    interval: intervalFields,
    float4: exactFloat,
    float8: exactFloat,
    json: (value) => exactJson(value, type),
    jsonb: (value) => exactJson(value, type),
    bytea: (bytes: Uint8Array) => `${exactTag}b${Buffer.from(bytes).toString("base64")}`,
    date: (days: number) => exactDate(days * 86_400_000, zone),
    timestamp: (ms: number) => exactDate(ms, zone),
    timestamptz: (ms: number) => exactDate(ms, "Z"),
  };
  if (reader !== "template" && type.variant === "opaque" && type.name === "point") return pointOf as Encode;
  if (reader !== "template" && isImportedPoint(type))
    return (point) => ({ x: (point as Row)[0], y: (point as Row)[1] });
  return (own[driverTypeOf(type).name] as Encode | undefined) ?? ((value) => escaped(textOf(value, type)));
}

/** A connector writes a `point` as Debezium's struct. */
const isImportedPoint = (type: SqlType): boolean =>
  type.kind === "STRUCT" && String(type.fields.map(({ name }) => name.toLowerCase())) === "x,y,wkb,srid";

function pointOf(text: string): { x: number; y: number } {
  const [x = 0, y = 0] = text.slice(1, -1).split(",").map(Number);
  return { x, y };
}

export function createRowEncoder(
  fields: readonly { readonly written: string; readonly type: SqlType }[],
  reader: Reader = "template",
): {
  readonly columns: readonly ResultColumn[];
  readonly encode: (row: Row) => string;
} {
  const encoders = fields.map(({ type }) => exactEncoder(type, reader));
  return {
    columns: fields.map(({ written }) => [written, "exact"]),
    encode: (row) =>
      JSON.stringify(encoders.map((encode, at) => ((row[at] ?? null) === null ? null : encode(row[at] as SqlValue)))),
  };
}
