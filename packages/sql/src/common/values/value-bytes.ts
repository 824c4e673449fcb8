/** Estimates how many bytes of the heap a value takes, so that queries can limit their memory. */
import type { Row, SqlValue } from "./sql-value.ts";

/** The approximate memory of an entry in a map, and of an object without its fields. */
export const entryBytes = 64;
const slotBytes = 16;

export function estimateBytes(value: SqlValue): number {
  if (typeof value === "string") return 2 * slotBytes + value.length;
  if (typeof value !== "object" || value === null) return slotBytes;
  if (ArrayBuffer.isView(value)) return 2 * entryBytes + value.byteLength;
  // The items of a map are pairs.
  const items = (Array.isArray(value) ? value : [...value]) as Row;
  let bytes = entryBytes;
  for (let index = 0; index < items.length; index++) {
    const item = items[index] ?? null;
    // The engine does not inline a recursive call.
    if (typeof item === "string") bytes += 2 * slotBytes + item.length;
    else bytes += typeof item === "object" && item !== null ? estimateBytes(item) : slotBytes;
  }
  return bytes;
}
