/** The columns of a schema's fields, and the form of their values there. Lists, maps and records are JSON text. */
import type { DataShape } from "@samsa/registry/shapes";
import { textOfValue } from "@samsa/registry/value-text";
import type { Cell, ColumnType } from "../columns/column.ts";

export interface ShapeColumn {
  readonly type: ColumnType;
  /** Never called with null. */
  readonly cellOf: (value: unknown) => Cell;
}

const precisionMax = 38;
const same = (value: unknown): Cell => value as Cell;

export function columnOfShape(shape: DataShape): ShapeColumn {
  switch (shape.kind) {
    case "boolean":
    case "int":
    case "double":
    case "string":
      return { type: shape.kind, cellOf: same };
    case "long":
      return { type: "long", cellOf: (value) => BigInt(value as number) };
    case "bytes":
      return { type: "binary", cellOf: same };
    case "date":
      return { type: "date", cellOf: shape.isMessage ? dayOfMessage : Number };
    case "time":
      return { type: "time", cellOf: shape.isMessage ? timeOfMessage : microsOf(shape.unitsPerMs) };
    case "timestamp":
      return { type: "timestamptz", cellOf: shape.isMessage ? timestampOfMessage : microsOf(shape.unitsPerMs) };
    case "decimal":
      if (!isIcebergDecimal(shape) || shape.isMessage) return { type: "string", cellOf: textOfValue };
      return { type: `decimal(${shape.precision}, ${shape.scale})`, cellOf: (value) => integerIn(value as Uint8Array) };
    default:
      return { type: "string", cellOf: textOfValue };
  }
}

function isIcebergDecimal({ precision, scale }: { readonly precision: number; readonly scale: number }): boolean {
  const areIntegers = Number.isInteger(precision) && Number.isInteger(scale);
  return areIntegers && precision >= 1 && precision <= precisionMax && scale >= 0 && scale <= precision;
}

const microsPerMs = 1000;

function microsOf(unitsPerMs: number): (value: unknown) => bigint {
  const factor = BigInt(microsPerMs / unitsPerMs);
  return (value) => BigInt(value as number) * factor;
}

interface Parts {
  readonly seconds?: number | bigint;
  readonly nanos?: number;
  readonly hours?: number;
  readonly minutes?: number;
  readonly year?: number;
  readonly month?: number;
  readonly day?: number;
}

function timestampOfMessage(value: unknown): bigint {
  const { seconds = 0, nanos = 0 } = value as Parts;
  return BigInt(seconds) * 1_000_000n + BigInt(Math.floor(nanos / 1000));
}

function timeOfMessage(value: unknown): bigint {
  const { hours = 0, minutes = 0, seconds = 0, nanos = 0 } = value as Parts;
  return BigInt(hours * 60 + minutes) * 60_000_000n + timestampOfMessage({ seconds, nanos });
}

/** Days since 1970 in the Gregorian calendar. Years begin in March here, so that leap days are at their end. */
function dayOfMessage(value: unknown): number {
  const { year = 1970, month = 1, day = 1 } = value as Parts;
  const [ofYear, ofMonth] = month > 2 ? [year, month - 3] : [year - 1, month + 9];
  const leapDays = Math.floor(ofYear / 4) - Math.floor(ofYear / 100) + Math.floor(ofYear / 400);
  return 365 * ofYear + leapDays + Math.floor((153 * ofMonth + 2) / 5) + day - 1 - 719_468;
}

/** Two's complement, the highest byte first. */
function integerIn(bytes: Uint8Array): bigint {
  if (bytes.length === 0) return 0n;
  return BigInt.asIntN(bytes.length * 8, BigInt(`0x${Buffer.from(bytes).toString("hex")}`));
}
