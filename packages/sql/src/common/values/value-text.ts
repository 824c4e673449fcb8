/** Values as text for CAST AS VARCHAR, in Java's format as in ksqlDB. */

import { formatDecimal, formatIsoDate } from "@samsa/values";
import { canBeInfinite, infinityText, isInfinite } from "./infinite-times.ts";
import type { SqlType } from "./sql-type.ts";
import type { Row, SqlValue } from "./sql-value.ts";
import { formatTime, formatTimestamp } from "./time-text.ts";
import { variantText } from "./variant-values.ts";

export function formatSqlValue(value: SqlValue, type: SqlType): string {
  if (value === null) return "null";
  if (isInfinite(value) && canBeInfinite(type)) return infinityText(value as number);
  const text = variantText(value, type);
  if (text !== undefined) return text;
  switch (type.kind) {
    case "DOUBLE":
      return formatDouble(value as number);
    case "DECIMAL":
      return formatDecimal(value as bigint, type.scale);
    case "DATE":
      return formatIsoDate(value as number);
    case "TIME":
      return formatTime(value as number);
    case "TIMESTAMP":
      return formatTimestamp(value as number);
    case "BYTES":
      return Buffer.from(value as Uint8Array).toString("base64");
    case "ARRAY":
      return `[${(value as Row).map((item) => formatSqlValue(item, type.items)).join(", ")}]`;
    case "MAP": {
      const entries = [...(value as ReadonlyMap<SqlValue, SqlValue>)];
      return `{${entries.map(([key, item]) => `${formatSqlValue(key, type.keys)}=${formatSqlValue(item, type.values)}`).join(", ")}}`;
    }
    case "STRUCT": {
      const fields = type.fields.flatMap((field, index) => {
        const item = (value as Row)[index] ?? null;
        return item === null ? [] : [`${field.name}=${formatSqlValue(item, field.type)}`];
      });
      return `Struct{${fields.join(",")}}`;
    }
    default:
      return String(value);
  }
}

/** `1.0`, `1.0E10` and `1.5E-5`, where JavaScript has `1`, `10000000000` and `0.000015`. */
export function formatDouble(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  if (value === 0) return Object.is(value, -0) ? "-0.0" : "0.0";
  const size = Math.abs(value);
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value);
  const shortest = value.toExponential();
  // Java prints at least two significant digits: the smallest DOUBLE is 4.9E-324, not 5.0E-324.
  const [digits, exponent] = (shortest.includes(".") ? shortest : value.toExponential(1)).split("e");
  return `${digits}E${Number(exponent)}`;
}
