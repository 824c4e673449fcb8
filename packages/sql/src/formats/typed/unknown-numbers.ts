/** Finds the fields of a PROTOBUF_NOSR message that have no column. The decoder skips them. */
import type { StructField } from "../../values/sql-type.ts";

const wireTypes = { varint: 0, fixed64: 1, delimited: 2, fixed32: 5 };

/** Returns the first such number, at any depth. The decoder has accepted the bytes. */
export function findUnknownFieldNumber(bytes: Uint8Array, fields: readonly StructField[]): number | undefined {
  let at = 0;
  const readVarint = (): number => {
    for (let value = 0, factor = 1; ; factor *= 128) {
      const byte = bytes[at++] ?? 0;
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
  };
  while (at < bytes.length) {
    const tag = readVarint();
    const [number, wireType] = [tag >>> 3, tag & 7];
    const type = fields[number - 1]?.type;
    if (type === undefined) return number;
    if (wireType === wireTypes.varint) readVarint();
    else if (wireType === wireTypes.fixed64) at += 8;
    else if (wireType === wireTypes.fixed32) at += 4;
    else if (wireType === wireTypes.delimited) {
      const length = readVarint();
      const item = type.kind === "ARRAY" ? type.items : type;
      const inner =
        item.kind === "STRUCT" ? findUnknownFieldNumber(bytes.subarray(at, at + length), item.fields) : undefined;
      if (inner !== undefined) return inner;
      at += length;
    } else return number;
  }
  return undefined;
}
