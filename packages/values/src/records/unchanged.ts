/** Debezium's placeholder for a large value that an update has not changed, and that PostgreSQL has not sent. */
import { isMap, isPlainObject } from "../json/exact-number.ts";
import { printJson } from "../json/print-json.ts";
import { toBufferView } from "../scalars/bytes.ts";

export const defaultUnavailablePlaceholder = "__debezium_unavailable_value";

/** What Debezium derives from the default placeholder for a list of UUIDs. */
const uuid = "b68a35a7-17ad-35b3-af2a-ae46edb4545a";

/** Returns a test for the placeholder in the forms that it has in columns of each type. */
export function placeholderPredicate(placeholder: string = defaultUnavailablePlaceholder): (plain: unknown) => boolean {
  const bytes = Buffer.from(placeholder);
  const encoded = (["base64", "base64url", "hex"] as const).map((encoding) => bytes.toString(encoding));
  const texts = new Set([placeholder, ...encoded, printJson({ [placeholder]: placeholder })]);
  const lengths = new Set([...texts].map(({ length }) => length));
  const isPlaceholder = (plain: unknown): boolean => {
    if (typeof plain === "string") return lengths.has(plain.length) && texts.has(plain);
    if (typeof plain !== "object" || plain === null) return false;
    if (ArrayBuffer.isView(plain)) return bytes.equals(toBufferView(plain));
    if (isMap(plain)) return plain.get(placeholder) === placeholder;
    if (isPlainObject(plain)) return plain[placeholder] === placeholder || plain.key === placeholder;
    if (!Array.isArray(plain)) return false;
    if (plain.length === 1) return plain[0] === uuid || (!Array.isArray(plain[0]) && isPlaceholder(plain[0]));
    return plain.length === bytes.length && bytes.every((byte, index) => plain[index] === byte);
  };
  return isPlaceholder;
}
