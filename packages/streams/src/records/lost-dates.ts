/**
 * Finds a Date that its type reads back as a string, as `json()` does without a schema. The Date is not revived: the
 * rows and inputs of a running application have strings, and a comparison of a Date with one is always false.
 */
import type { ValueType } from "@samsa/client";
import type { Logger } from "@samsa/env";

/** The first values are all checked, and later one in this many. */
const sampleSize = 100;
const depthMax = 8;

/** The returned function warns at most once. `place` is a store or a topic. */
export function createLostDateCheck(
  type: ValueType<unknown>,
  place: string,
  logger: Logger | undefined,
): (value: unknown, bytes: Buffer | null) => void {
  let count = 0;
  let hasWarned = false;
  return (value, bytes) => {
    if (hasWarned || (++count > sampleSize && count % sampleSize !== 0) || !bytes?.includes('Z"')) return;
    const path = findLostDate(value, decodedOrNull(type, bytes), []);
    if (path === undefined) return;
    hasWarned = true;
    logger?.warn(
      `${path.length === 0 ? "The value" : `The field ${path.join(".")}`} is a Date, but comes back from ${place} as a string, so comparisons with a Date are false. Use milliseconds, or a schema with a date: json(z.object({ ${path.at(-1) ?? "at"}: z.date() }))`,
    );
  };
}

/** The reader of the value reports the error. */
function decodedOrNull(type: ValueType<unknown>, bytes: Buffer): unknown {
  try {
    return type.decode(bytes);
  } catch {
    return null;
  }
}

function findLostDate(written: unknown, read: unknown, path: readonly string[]): readonly string[] | undefined {
  if (typeof read === "string") return Object.prototype.toString.call(written) === "[object Date]" ? path : undefined;
  if (typeof read !== "object" || read === null || ArrayBuffer.isView(read) || path.length === depthMax)
    return undefined;
  for (const [name, part] of Object.entries(read)) {
    const found = findLostDate(Object(written)[name], part, [...path, name]);
    if (found !== undefined) return found;
  }
  return undefined;
}
