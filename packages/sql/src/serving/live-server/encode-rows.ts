/** Rows in JSON, from which a client makes the values that the driver `pg` returns by default. */

import { partsOf } from "../../common/values/intervals.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { type DriverType, driverTypeOf, isDriverArray } from "../../common/values/type-oids.ts";
import { jsonOf, textOf } from "../../language/postgresql/expressions/texts.ts";
import type { ResultColumn, ValueForm } from "../../live-client/protocol.ts";
import { distinctNames } from "../reads/select/distinct-names.ts";

type Encoding = readonly [ValueForm, (value: never, type: SqlType) => unknown];

const unchanged: Encoding = ["plain", (value) => value];
const float: Encoding = ["float", (value: number) => (Number.isFinite(value) ? value : String(value))];
const json: Encoding = ["plain", (value, type) => JSON.parse(jsonOf(value, type))];

/** The others are texts. */
const encodings: Partial<Record<DriverType["name"], Encoding>> = {
  bool: unchanged,
  int2: unchanged,
  int4: unchanged,
  float4: float,
  float8: float,
  json,
  jsonb: json,
  bytea: ["bytes", (bytes: Uint8Array) => Buffer.from(bytes).toString("base64")],
  date: ["local", (days: number) => days * 86_400_000],
  timestamp: ["local", Math.floor],
  timestamptz: ["instant", Math.floor],
  interval: ["plain", intervalFields],
};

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

function encodingOf(type: SqlType): Encoding {
  const { name } = driverTypeOf(type);
  // `pg` returns a numeric as a text, but those of an array as numbers.
  return encodings[name] ?? [name === "numeric" && isDriverArray(type) ? "float" : "plain", textOf];
}

function encodeValue(value: SqlValue, type: SqlType, encoding: Encoding): unknown {
  if (value === null) return null;
  if (isDriverArray(type)) return (value as Row).map((item) => encodeValue(item, type.items, encoding));
  return encoding[1](value as never, type);
}

export function createRowEncoder(fields: readonly { readonly written: string; readonly type: SqlType }[]): {
  readonly columns: readonly ResultColumn[];
  readonly encode: (row: Row) => string;
} {
  const names = distinctNames(fields.map(({ written }) => written));
  const encoded = fields.map(({ type }, index) => ({ name: names[index] as string, type, encoding: encodingOf(type) }));
  return {
    columns: encoded.map(({ name, encoding: [form] }) => [name, form]),
    encode: (row) =>
      JSON.stringify(encoded.map(({ type, encoding }, index) => encodeValue(row[index] ?? null, type, encoding))),
  };
}
