/** The sizes of values, for limits in bytes, and the structs that many records share. */

/** What a number, a field or an item takes besides its content. */
const slotBytes = 16;
/** Ends the walk through a value that contains itself. */
const depthMax = 64;

export type FlatStruct = Readonly<Record<string, string | number | bigint | boolean | null>>;

const sharedStructBytes = new WeakMap<object, number>();

/** Freezes a struct that many records have, such as the `source` of a snapshot. It is then measured and encoded once. */
export function shareStruct(struct: FlatStruct): FlatStruct {
  sharedStructBytes.set(struct, estimateValueBytes(struct));
  return Object.freeze(struct);
}

export const isSharedStruct = (value: object): boolean => sharedStructBytes.has(value);

/** Estimates the memory of a value. A character counts as one byte. */
export function estimateValueBytes(value: unknown): number {
  return bytesOf(value, []);
}

function bytesOf(value: unknown, path: object[]): number {
  if (typeof value === "string") return slotBytes + value.length;
  if (typeof value !== "object" || value === null) return slotBytes;
  if (ArrayBuffer.isView(value)) return slotBytes + value.byteLength;
  const known = sharedStructBytes.get(value);
  if (known !== undefined) return known;
  if (path.length === depthMax || path.includes(value)) return slotBytes;
  path.push(value);
  let bytes = slotBytes;
  if (Array.isArray(value) || value instanceof Map) for (const item of value) bytes += bytesOf(item, path);
  else for (const name in value) bytes += name.length + bytesOf((value as Record<string, unknown>)[name], path);
  path.pop();
  return bytes;
}
