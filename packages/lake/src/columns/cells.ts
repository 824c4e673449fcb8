/** Which values fit into which columns, and their form there. */
import { exactText } from "../exact-json.ts";
import { type Cell, type ColumnType, decimalIn } from "./column.ts";

const longMax = 2n ** 63n - 1n;
const longMin = -(2n ** 63n);
const intMax = 2 ** 31 - 1;
const microsPerDay = 86_400_000_000n;

/** The type of a new column for a value of JSON. Undefined if no column can hold it. */
export function typeOfJson(value: unknown): ColumnType | undefined {
  switch (typeof value) {
    case "string":
    case "object":
      return "string";
    case "boolean":
      return "boolean";
    case "number":
      return Number.isSafeInteger(value) ? "long" : "double";
    case "bigint":
      return isLong(value) ? "long" : undefined;
    default:
      return undefined;
  }
}

/** Returns undefined if the value does not fit. Objects and lists become JSON text. */
export function cellOfJson(type: ColumnType, value: unknown): Cell | undefined {
  switch (type) {
    case "string":
      // UTF-8 has no form for half of a surrogate pair, which JSON can escape.
      if (typeof value === "string") return value.isWellFormed() ? value : undefined;
      return typeof value === "object" ? exactText(value) : undefined;
    case "boolean":
      return typeof value === "boolean" ? value : undefined;
    case "double":
      return typeof value === "number" ? value : undefined;
    case "int":
      return isCellOf(type, value) ? (value as number) : undefined;
    case "long":
      if (typeof value === "number") return Number.isSafeInteger(value) ? BigInt(value) : undefined;
      return typeof value === "bigint" && isLong(value) ? value : undefined;
    default:
      return undefined;
  }
}

/** `declared`: the type that the record's schema gives to the value. Returns undefined if it does not fit. */
export function cellOfDeclared(type: ColumnType, declared: ColumnType, value: unknown): Cell | undefined {
  if (!isCellOf(declared, value)) return undefined;
  if (type === declared) return value;
  if (type === "long" && declared === "int") return BigInt(value as number);
  if (type === "double" && declared === "int") return value;
  return undefined;
}

/** Whether a column of this type can store the value. Any other would fail the whole data file, or change in it. */
export function isCellOf(type: ColumnType, value: unknown): value is NonNullable<Cell> {
  switch (type) {
    case "boolean":
      return typeof value === "boolean";
    case "int":
    case "date":
      return typeof value === "number" && Number.isInteger(value) && value <= intMax && value >= -intMax - 1;
    case "double":
      return typeof value === "number";
    case "string":
      return typeof value === "string" && value.isWellFormed();
    case "binary":
      return ArrayBuffer.isView(value);
    case "long":
    case "timestamptz":
      return typeof value === "bigint" && isLong(value);
    case "time":
      return typeof value === "bigint" && value >= 0n && value < microsPerDay;
    default:
      return (
        typeof value === "bigint" && String(value < 0n ? -value : value).length <= (decimalIn(type)?.precision ?? 0)
      );
  }
}

function isLong(value: bigint): boolean {
  return value <= longMax && value >= longMin;
}
