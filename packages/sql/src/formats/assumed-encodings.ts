/** Reports the values of JSON without types that may have another encoding than their column assumes. */
import { mayBeBase64Decimal, type Type } from "@samsa/values";
import type { SqlType } from "../values/sql-type.ts";
import type { SqlValue } from "../values/sql-value.ts";
import type { AssumedEncodings, FormatReadOptions } from "./row-format.ts";
import { recordAssumedDigits, recordAssumedMilliseconds } from "./typed/changed-types.ts";
import { reportHexadecimal } from "./typed/typed-check.ts";

/** Never called with null. */
export type Reader = (json: NonNullable<unknown>) => SqlValue;

const year10000Ms = 253_402_300_800_000;

const microsecondsWarning = (path: string): string =>
  `${path} is read as milliseconds, but its record has no types, and the value may be microseconds.`;

/** A connector's records from before the header `samsa.types` do not say how values are encoded. */
export function withEncodingCheck(
  read: Reader,
  type: SqlType,
  path: string,
  { written, check, report, firstMeanings, assumedEncodings }: FormatReadOptions,
): Reader {
  if (check?.hasAllFields !== true)
    return assumedEncodings === undefined ? read : withDeferredCheck(read, type, path, assumedEncodings);
  const { kind } = type;
  if (kind === "BYTES" && (written === undefined || written.kind === "string"))
    return (json) => {
      const value = read(json);
      reportHexadecimal(json, path, report);
      return value;
    };
  if (written !== undefined || (kind !== "TIME" && kind !== "TIMESTAMP")) return read;
  const warning = microsecondsWarning(path);
  const warningFor = () => warning;
  return (json) => {
    const value = read(json);
    if (typeof json === "string") return value;
    if (Math.abs(Number(value)) >= year10000Ms || !recordAssumedMilliseconds(firstMeanings, path)) report?.(warning);
    else if (value !== 0) assumedEncodings?.set(path, warningFor);
    return value;
  };
}

/** Without an ENVELOPE, only `source.columns` shows that a connector has written the record. */
function withDeferredCheck(read: Reader, { kind }: SqlType, path: string, assumed: AssumedEncodings): Reader {
  if (kind !== "BYTES" && kind !== "TIMESTAMP") return read;
  const defer = (warning: string): void =>
    void assumed.set(path, (source) => (source?.kind === "string" ? undefined : warning));
  return (json) => {
    const value = read(json);
    if (kind === "BYTES") reportHexadecimal(json, path, defer);
    else if (typeof json !== "string" && Math.abs(Number(value)) >= year10000Ms) defer(microsecondsWarning(path));
    return value;
  };
}

/** The returned function gets the texts of a column of numbers. Undefined if their encoding is known. */
export function createBase64DecimalCheck(
  type: SqlType,
  path: string,
  { written, report, firstMeanings, assumedEncodings }: FormatReadOptions,
): ((json: unknown) => void) | undefined {
  if (written !== undefined || firstMeanings === undefined) return undefined;
  const warningFor = (source: Type | undefined): string | undefined => {
    // As text, a decimal with a scale has its fraction. Money and domains have the type `json`.
    const known = source === undefined || source.kind === "json" ? type : source;
    if ((known.kind !== "decimal" && known.kind !== "DECIMAL") || known.scale <= 0) return undefined;
    return `${path} is read as digits, but its record has no types, and the value may be base64.`;
  };
  let changes: readonly string[] | undefined;
  return (json) => {
    if (!mayBeBase64Decimal(json)) return;
    assumedEncodings?.set(path, warningFor);
    changes ??= recordAssumedDigits(firstMeanings, path);
    for (const change of changes) report?.(change);
  };
}
