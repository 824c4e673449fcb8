/** Reports the values of JSON without types that may have another encoding than their column assumes. */
import { mayBeBase64Decimal, type Type } from "@samsa/values";
import type { SqlType } from "../values/sql-type.ts";
import type { SqlValue } from "../values/sql-value.ts";
import type { FormatReadOptions } from "./row-format.ts";
import { recordAssumedDigits, recordAssumedMilliseconds } from "./typed/changed-types.ts";
import { reportHexadecimal } from "./typed/typed-check.ts";

/** Never called with null. */
export type Reader = (json: NonNullable<unknown>) => SqlValue;

const year10000Ms = 253_402_300_800_000;

/** A connector's records from before the header `samsa.types` do not say how values are encoded. */
export function withEncodingCheck(
  read: Reader,
  type: SqlType,
  path: string,
  { written, check, report, firstMeanings, assumedEncodings }: FormatReadOptions,
): Reader {
  if (check?.hasAllFields !== true) return read;
  const { kind } = type;
  if (kind === "BYTES" && (written === undefined || written.kind === "string"))
    return (json) => {
      const value = read(json);
      reportHexadecimal(json, path, report);
      return value;
    };
  if (written !== undefined || (kind !== "TIME" && kind !== "TIMESTAMP")) return read;
  const warning = `${path} is read as milliseconds, but its record has no types, and the value may be microseconds.`;
  const warningFor = () => warning;
  return (json) => {
    const value = read(json);
    if (typeof json === "string") return value;
    if (Math.abs(Number(value)) >= year10000Ms || !recordAssumedMilliseconds(firstMeanings, path)) report?.(warning);
    else if (value !== 0) assumedEncodings?.set(path, warningFor);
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
