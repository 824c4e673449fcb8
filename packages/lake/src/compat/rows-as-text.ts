/** In tables of earlier releases, the row of an envelope is JSON text in one column. Its placeholders are replaced there. */
import {
  defaultUnavailablePlaceholder,
  isPlainObject,
  type PlainObject,
  parseExactJson,
  printJson,
} from "@samsa/values";
import { type DecodedValue, RawJsonText } from "../columns/decoded-record.ts";

/** The row is in `after`, or in `payload.after` if the JSON has its schema. */
const depthMax = 2;
const placeholderBytes = Buffer.from(defaultUnavailablePlaceholder);
const searched: readonly string[] = [
  defaultUnavailablePlaceholder,
  placeholderBytes.toString("base64"),
  placeholderBytes.join(),
];

/** Whether the field is a row without types that has a placeholder. */
export function hasNestedPlaceholder(record: DecodedValue, name: string): boolean {
  const [value, type] = [record.fields?.get(name), record.types?.get(name)];
  if (type !== undefined && (type.kind !== "json" || type.encoding !== "inline")) return false;
  if (value instanceof RawJsonText ? !searched.some((each) => value.text.includes(each)) : !isPlainObject(value))
    return false;
  const has = (row: unknown, depth: number): boolean =>
    depth < depthMax &&
    isPlainObject(row) &&
    Object.values(row).some((member) => record.isPlaceholder?.(member) === true || has(member, depth + 1));
  return has(rowIn(value), 0);
}

/** Placeholders whose previous values are unknown remain. */
export function fillNestedPlaceholders(record: DecodedValue, value: unknown, previous: unknown): RawJsonText {
  const completed = (member: unknown, before: unknown, depth: number): unknown => {
    if (depth > 0 && record.isPlaceholder?.(member) === true) return before ?? member;
    if (depth === depthMax || !isPlainObject(member)) return member;
    const entries = Object.entries(member);
    const row = isPlainObject(before) ? before : {};
    return new Map(entries.map(([name, each]) => [name, completed(each, row[name], depth + 1)]));
  };
  return new RawJsonText(printJson(completed(rowIn(value), rowIn(previous), 0)));
}

function rowIn(value: unknown): PlainObject | undefined {
  try {
    const text = value instanceof RawJsonText ? value.text : value;
    const row = typeof text === "string" ? parseExactJson(text) : text;
    return isPlainObject(row) ? row : undefined;
  } catch {
    return undefined;
  }
}
