/** The sizes of values, for limits in bytes. */

/** What a number, a field or an item takes besides its content. */
const slotBytes = 16;
/** Ends the walk through a value that contains itself. */
const depthMax = 64;

/** Estimates the memory of a value. A character counts as one byte. */
export function estimateValueBytes(value: unknown): number {
  const path: object[] = [];
  const bytesOf = (each: unknown): number => {
    if (typeof each === "string") return slotBytes + each.length;
    if (typeof each !== "object" || each === null) return slotBytes;
    if (ArrayBuffer.isView(each)) return slotBytes + each.byteLength;
    if (path.length === depthMax || path.includes(each)) return slotBytes;
    path.push(each);
    let bytes = slotBytes;
    if (Array.isArray(each) || each instanceof Map) for (const item of each) bytes += bytesOf(item);
    else for (const name in each) bytes += name.length + bytesOf((each as Record<string, unknown>)[name]);
    path.pop();
    return bytes;
  };
  return bytesOf(value);
}
