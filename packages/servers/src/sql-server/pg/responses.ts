/** The responses that have more than a few fields. */
import { messageOf } from "@samsa/env";
import { ChangedColumnsError, type PreparedStatement, SqlError, sqlStateOf, violationOf } from "@samsa/sql";
import { driverTypeOf, isDriverArray, modifierOfType, oidOfType } from "@samsa/sql/wire-formats";
import { type MessageWriter, responseTypes } from "./message-writer.ts";
import { PgError } from "./pg-error.ts";

/** The text of a client's message, and where the current statement begins in it. */
export interface StatementSource {
  readonly text: string;
  readonly start: number;
}

/** A message may quote a parameter of many megabytes. */
const messageLengthMax = 10_000;

export function writeError(
  output: MessageWriter,
  severity: "ERROR" | "FATAL",
  error: unknown,
  source?: StatementSource,
): void {
  const code = error instanceof PgError ? error.code : sqlStateOf(error);
  const message = error instanceof SqlError ? error.reason : messageOf(error);
  const violation = violationOf(error) ?? {};
  writeReport(output.begin(responseTypes.error), severity, code, violation.message ?? message);
  const { detail, table, column, dataType, constraint } = violation;
  const fields = { D: detail, s: (table ?? dataType) && "public", t: table, c: column, d: dataType, n: constraint };
  for (const [type, text] of Object.entries(fields)) if (text) output.string(type + text.slice(0, messageLengthMax));
  // Drivers prepare a statement again if the error names one of these routines of PostgreSQL.
  if (error instanceof ChangedColumnsError) output.string("RRevalidateCachedQuery");
  if (error instanceof PgError && error.condition === "invalid_sql_statement_name")
    output.string("RFetchPreparedStatement");
  if (error instanceof SqlError && source !== undefined) output.string(`P${positionOf(error, source)}`);
  output.string("").end();
}

export function writeWarning(output: MessageWriter, message: string): void {
  writeReport(output.begin(responseTypes.notice), "WARNING", "01000", message);
  output.string("").end();
}

function writeReport(output: MessageWriter, severity: string, code: string, message: string): void {
  output
    .string(`S${severity}`)
    .string(`V${severity}`)
    .string(`C${code}`)
    .string(`M${message.slice(0, messageLengthMax)}`);
}

/** In code points, from 1. */
function positionOf({ line, column }: SqlError, { text, start }: StatementSource): number {
  const lineEnd = /\r\n?|\n/g;
  lineEnd.lastIndex = start;
  for (let left = line - 1; left > 0; left--) lineEnd.test(text);
  return text.slice(0, lineEnd.lastIndex + column - 1).replaceAll(/[\udc00-\udfff]/g, "").length + 1;
}

/** Whether the value is binary. One format code applies to all values, and none means text. */
export const isBinaryAt = (codes: readonly number[], index: number): boolean => (codes[index] ?? codes[0]) === 1;

interface Field {
  readonly name: string;
  readonly oid: number;
  readonly sizeBytes: number;
  readonly modifier: number;
}

/** Undefined for a statement that returns no rows. */
export type RowDescription = readonly Field[] | undefined;

export function describeRows({ columns }: PreparedStatement): RowDescription {
  return columns?.map(({ name, type }) => ({
    name,
    oid: oidOfType(type),
    sizeBytes: isDriverArray(type) ? -1 : driverTypeOf(type).sizeBytes,
    modifier: modifierOfType(type),
  }));
}

export function writeRowDescription(
  output: MessageWriter,
  fields: RowDescription,
  formatCodes: readonly number[],
): void {
  if (fields === undefined) output.begin(responseTypes.noData);
  else output.begin(responseTypes.rowDescription).int16(fields.length);
  fields?.forEach(({ name, oid, sizeBytes, modifier }, index) => {
    // The zeros stand for a column of no table.
    output.string(name).int32(0).int16(0);
    output
      .int32(oid)
      .int16(sizeBytes)
      .int32(modifier)
      .int16(Number(isBinaryAt(formatCodes, index)));
  });
  output.end();
}
