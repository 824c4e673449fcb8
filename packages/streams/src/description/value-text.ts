/** Keys and values as text, for tools that do not have the program's types. */
import { bigint64, float32, float64, int16, int32, int64, text, uuid, type ValueType } from "@samsa/client";

const builtInTypes = new Map<string, ValueType<unknown>>(
  Object.entries({ text, uuid, int16, int32, int64, bigint64, float32, float64 }),
);

export function builtInTypeName(type: ValueType<unknown>): string | undefined {
  return [...builtInTypes.keys()].find((name) => builtInTypes.get(name) === type);
}

/** Without a type, 4 or 8 bytes that begin with 0 are an integer. Other bytes that are no text are in hexadecimal. */
export function bytesToText(bytes: Buffer, typeName: string | undefined): string {
  const name = typeName ?? (bytes[0] === 0 ? { 4: "int32", 8: "int64" }[bytes.length] : undefined);
  const type = builtInTypes.get(name === "int64" ? "bigint64" : (name ?? ""));
  try {
    if (type !== undefined) return String(type.decode(bytes));
  } catch {
    // An earlier version of the program may have had another type.
  }
  const decoded = bytes.toString();
  return !decoded.includes("\ufffd") && !bytes.includes(0) ? decoded : `0x${bytes.toString("hex")}`;
}
