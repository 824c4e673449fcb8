/** Estimates the memory of a value, with roughly the sizes that V8 uses. */
const slotBytes = 8;
const headerBytes = 24;
const viewBytes = 200;

export function estimateBytes(root: unknown): number {
  if (typeof root !== "object" || root === null) return ownBytes(root);
  let bytes = 0;
  // The loop also visits the objects that it adds, each once.
  const objects = new Set<object>().add(root);
  for (const object of objects) {
    if (ArrayBuffer.isView(object)) {
      bytes += viewBytes + object.byteLength;
      continue;
    }
    bytes += headerBytes;
    for (const part of Symbol.iterator in object ? (object as Iterable<unknown>) : Object.values(object)) {
      bytes += ownBytes(part);
      if (typeof part === "object" && part !== null) objects.add(part);
    }
  }
  return bytes;
}

function ownBytes(value: unknown): number {
  return typeof value === "string" ? headerBytes + value.length : slotBytes;
}
