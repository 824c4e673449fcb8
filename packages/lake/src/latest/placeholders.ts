/** Debezium's placeholder for a large value that an update has not changed, in the forms that it has in decoded records. */
import { Unfit } from "../columns/decoded-record.ts";
import { exactText, parseExact } from "../exact-json.ts";

type Fields = Readonly<Record<string, unknown>>;

const placeholder = "__debezium_unavailable_value";
const bytes = Buffer.from(placeholder);
const base64 = bytes.toString("base64");
/** For a list of texts, a list of numbers and a map. With a schema, these are JSON text. */
const composites: readonly string[] = [[placeholder], [base64], [...bytes], { [placeholder]: placeholder }].map(
  exactText,
);
const texts: ReadonlySet<string> = new Set([placeholder, base64, ...composites]);
const textLengthMax = Math.max(...composites.map(({ length }) => length));
const searched: readonly string[] = [placeholder, base64, bytes.join()];
/** The row of an envelope is in `after`, or in `payload.after` if the JSON has its schema. */
const depthMax = 2;

function isPlaceholder(value: unknown): boolean {
  if (typeof value === "string") return value.length <= textLengthMax && texts.has(value);
  if (typeof value !== "object" || value === null) return false;
  if (ArrayBuffer.isView(value)) return bytes.equals(value as Uint8Array);
  if (!Array.isArray(value)) return (value as Fields)[placeholder] === placeholder;
  if (value.length === 1) return value[0] === placeholder || value[0] === base64;
  return value.length === bytes.length && bytes.every((byte, index) => value[index] === byte);
}

/** Whether the value of a field is the placeholder, or a row that has one. */
export function hasPlaceholder(value: unknown, depth = 0): boolean {
  if (isPlaceholder(value)) return true;
  if (depth === depthMax || (typeof value === "string" && (depth > 0 || !isRowText(value)))) return false;
  const row = rowIn(value);
  for (const name in row) if (hasPlaceholder(row[name], depth + 1)) return true;
  return false;
}

function isRowText(text: string): boolean {
  return text.startsWith("{") && searched.some((each) => text.includes(each));
}

/**
 * Returns the value of a field with the previous values in place of its placeholders. `previous` is undefined if it is
 * unknown. Then the field is unfit, and a row in it keeps its placeholders.
 */
export function withPrevious(value: unknown, previous: unknown, depth = 0): unknown {
  if (isPlaceholder(value)) {
    if (previous !== undefined && !isPlaceholder(previous)) return previous;
    return depth === 0 ? new Unfit(value) : value;
  }
  const before = rowIn(previous instanceof Unfit ? previous.value : previous);
  const entries = Object.entries(rowIn(value) ?? {}).map(([name, each]) => [
    name,
    hasPlaceholder(each, depth + 1) ? withPrevious(each, before?.[name], depth + 1) : each,
  ]);
  const row: unknown = Object.fromEntries(entries);
  return typeof value === "string" ? exactText(row) : row;
}

/** The fields of an object or of its JSON text. */
export function rowIn(value: unknown): Fields | undefined {
  try {
    const row = typeof value === "string" ? parseExact(value) : value;
    const isObject = typeof row === "object" && row !== null;
    return isObject && !Array.isArray(row) && !ArrayBuffer.isView(row) ? (row as Fields) : undefined;
  } catch {
    return undefined;
  }
}
