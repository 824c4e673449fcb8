/** Debezium's placeholder for a large value that an update has not changed, and that PostgreSQL has not sent. */
import { isMap, isPlainObject } from "../json/exact-number.ts";
import { printDiagnosticJson, printJson } from "../json/print-json.ts";
import { toBufferView } from "../scalars/bytes.ts";

export const defaultUnavailablePlaceholder = "__debezium_unavailable_value";

/** Marks a record that lacks large values because its row was gone when the source queried them. A later record deletes it. */
export const supersededHeaderName = "__samsa.superseded";

/** What Debezium derives from the default placeholder for a list of UUIDs. */
const uuid = "b68a35a7-17ad-35b3-af2a-ae46edb4545a";

/** Returns a test for the placeholder in the forms that it has in columns of each type. */
export function placeholderPredicate(placeholder: string = defaultUnavailablePlaceholder): (plain: unknown) => boolean {
  const bytes = Buffer.from(placeholder);
  const encoded = (["base64", "base64url", "hex"] as const).map((encoding) => bytes.toString(encoding));
  const texts = new Set([placeholder, ...encoded, printJson({ [placeholder]: placeholder })]);
  // The cast transform turns a list into its JSON text.
  if (placeholder !== "") for (const list of [[placeholder], [...bytes]]) texts.add(printJson(list));
  const lengths = new Set([...texts].map(({ length }) => length));
  const isPlaceholder = (given: unknown): boolean => {
    const plain = withoutProtobufWrapper(given);
    if (typeof plain === "string") return lengths.has(plain.length) && texts.has(plain);
    if (typeof plain !== "object" || plain === null) return false;
    if (ArrayBuffer.isView(plain)) return bytes.equals(toBufferView(plain));
    if (isMap(plain)) return plain.get(placeholder) === placeholder;
    if (isPlainObject(plain)) return plain[placeholder] === placeholder || plain.key === placeholder;
    if (!Array.isArray(plain)) return false;
    if (plain.length === 1)
      return withoutProtobufWrapper(plain[0]) === uuid || (!Array.isArray(plain[0]) && isPlaceholder(plain[0]));
    if (plain.length !== bytes.length) return false;
    if (typeof plain[0] === "number") return bytes.every((byte, index) => plain[index] === byte);
    return placeholder === defaultUnavailablePlaceholder && repeatsLikeBytes(plain, bytes);
  };
  return isPlaceholder;
}

/** With `wrapper.for.nullables`, Confluent's Protobuf converter writes text and bytes as `{ value }`. */
export function withoutProtobufWrapper(plain: unknown): unknown {
  if (!isPlainObject(plain)) return plain;
  const { value } = plain;
  return (typeof value === "string" || ArrayBuffer.isView(value)) && Object.keys(plain).length === 1 ? value : plain;
}

/**
 * In a list of decimals or times, a converter encodes each byte of the placeholder as such a value. Every encoding keeps
 * which items are equal. Random items have the repetitions of the default placeholder in fewer than 1 of 10^21 lists.
 */
function repeatsLikeBytes(items: readonly unknown[], bytes: Buffer): boolean {
  const texts: string[] = [];
  return bytes.every((byte, index) => {
    const text = printDiagnosticJson(items[index]);
    texts.push(text);
    return texts.indexOf(text) === bytes.indexOf(byte);
  });
}
