/** Estimates the memory of a value, with roughly the sizes that V8 uses. */
const slotBytes = 8;
const headerBytes = 24;
const viewBytes = 200;

export function estimateBytes(root: unknown): number {
  if (typeof root !== "object" || root === null) return ownBytes(root);
  const inner: object[] = [];
  let bytes = shallowBytes(root, inner);
  if (inner.length === 0) return bytes;
  const seen = new Set<object>().add(root);
  // The loop also visits the objects that it adds.
  for (const object of inner) {
    if (!seen.has(object)) bytes += shallowBytes(object, inner);
    seen.add(object);
  }
  return bytes;
}

/** Adds the objects within to `inner`. */
function shallowBytes(object: object, inner: object[]): number {
  if (ArrayBuffer.isView(object)) return viewBytes + object.byteLength;
  let bytes = headerBytes;
  const add = (part: unknown): void => {
    bytes += ownBytes(part);
    if (typeof part === "object" && part !== null) inner.push(part);
  };
  if (Symbol.iterator in object) for (const part of object as Iterable<unknown>) add(part);
  else for (const name in object) add((object as Record<string, unknown>)[name]);
  return bytes;
}

function ownBytes(value: unknown): number {
  return typeof value === "string" ? headerBytes + value.length : slotBytes;
}
