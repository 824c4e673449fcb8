/** Conversions of BYTES to text and numbers, and back. */
import { normalizeInteger } from "@samsa/values";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { type SqlFunction, scalar } from "../sql-function.ts";
import { bytesToText, textToBytes } from "./bytes-encodings.ts";

export const bytesFunctions: readonly SqlFunction[] = [
  ...numberOfBytes("INT_FROM_BYTES", "INT", 4, (view, isLittle) => view.getInt32(0, isLittle)),
  ...numberOfBytes("BIGINT_FROM_BYTES", "BIGINT", 8, (view, isLittle) =>
    normalizeInteger(view.getBigInt64(0, isLittle)),
  ),
  ...numberOfBytes("DOUBLE_FROM_BYTES", "DOUBLE", 8, (view, isLittle) => view.getFloat64(0, isLittle)),
  scalar("FROM_BYTES", ["BYTES", "VARCHAR"], "VARCHAR", textOf, {
    description: "Encodes bytes as text, as hex, utf8, ascii or base64.",
  }),
  scalar("TO_BYTES", ["VARCHAR", "VARCHAR"], "BYTES", textToBytes, {
    description: "Decodes a text in the encoding hex, utf8, ascii or base64 to bytes.",
  }),
];

function numberOfBytes(
  name: string,
  type: string,
  length: number,
  read: (view: DataView, isLittle: boolean) => SqlValue,
): readonly SqlFunction[] {
  const evaluate = (bytes: Uint8Array, order = "BIG_ENDIAN") => {
    const isLittle = order.toUpperCase() === "LITTLE_ENDIAN";
    const isKnown = isLittle || order.toUpperCase() === "BIG_ENDIAN";
    if (!isKnown) reportValueLoss(`'${order}' is neither BIG_ENDIAN nor LITTLE_ENDIAN, so the result is NULL.`);
    if (bytes.length !== length || !isKnown) return null;
    return read(new DataView(bytes.buffer, bytes.byteOffset, length), isLittle);
  };
  const description = `Converts ${length} big-endian bytes to a number. NULL for any other number of bytes.`;
  return [
    scalar(name, ["BYTES"], type, evaluate, { description }),
    scalar(name, ["BYTES", "VARCHAR"], type, evaluate, {
      description: `Converts ${length} bytes to a number, in the byte order BIG_ENDIAN or LITTLE_ENDIAN.`,
    }),
  ];
}

/** Hexadecimal digits are upper case here, and lower case in ENCODE. */
function textOf(bytes: Uint8Array, encoding: string): string {
  const text = bytesToText(bytes, encoding);
  return encoding.toLowerCase() === "hex" ? text.toUpperCase() : text;
}
