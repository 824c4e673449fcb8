/** The values of a query's rows as JSON text. Results have ksqlDB's forms of bytes and floats, also in PostgreSQL's dialect. */
import assert from "node:assert/strict";
import { type SqlValue, textFormatOf, typeOfOid } from "@samsa/sql/wire-formats";
import { printJson } from "@samsa/values";

type Printer = (value: unknown) => string;

function postgresqlText(oid: number): (value: SqlValue) => string {
  const type = typeOfOid(oid);
  assert(type !== undefined);
  const { encode } = textFormatOf(type);
  return (value) => String(encode(value));
}

const [byteaText, realText, doubleText] = [postgresqlText(17), postgresqlText(700), postgresqlText(701)];

/** NaN and the infinities arrive as strings, and stay so. */
const printerOfFloat =
  (textOf: (value: number) => string): Printer =>
  (value) =>
    typeof value === "string" ? printJson(value) : textOf(Number(printJson(value)));

const printers: ReadonlyMap<string, Printer> = new Map([
  ["bytea", (value) => printJson(byteaText(Buffer.from(String(value), "base64")))],
  ["real", printerOfFloat(realText)],
  ["double precision", printerOfFloat(doubleText)],
]);

/** `postgresqlType` is undefined in ksqlDB's dialect. */
export function printResultValue(value: unknown, postgresqlType: string | undefined): string {
  const print = printers.get(postgresqlType?.replace(/(\[\])+$/, "") ?? "");
  if (print === undefined || value === null) return printJson(value);
  return Array.isArray(value)
    ? `[${value.map((item) => printResultValue(item, postgresqlType)).join()}]`
    : print(value);
}
