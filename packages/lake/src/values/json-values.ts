/** Records whose values are JSON, or whatever else a topic without schemas contains. */
import type { RawRecord } from "@samsa/client/internals";
import { JsonScanner, typesHeaderName } from "@samsa/values";
import { type DecodedValue, RawJsonText } from "../columns/decoded-record.ts";
import { printedAgain } from "../compat/legacy-mapping.ts";
import type { TypeMappingVersion } from "../table/table-metadata.ts";

const replacement = "\ufffd";
const scanner = new JsonScanner();
/** The names of recent objects by position, each also as JSON. Most records have the same, which saves decoding them. */
const recentNames: { readonly name: string; readonly quoted: Buffer }[] = [];
let misses = 0;
const recentNamesMax = 500;
const recentNameLengthMax = 200;

/** Text as it is; other bytes as `{ "base64": … }`. */
export function toTextOrBase64(bytes: Buffer): string | { readonly base64: string } {
  const text = bytes.toString();
  return text.includes(replacement) && !Buffer.from(text).equals(bytes) ? { base64: bytes.toString("base64") } : text;
}

export function decodeJsonValue(value: Buffer | null, mapping: TypeMappingVersion = 2): DecodedValue {
  if (value === null) return { fields: undefined, isTombstone: true, text: () => null };
  return { fields: parseJsonFields(value, mapping), text: () => toTextOrBase64(value) };
}

/** Returns undefined if the bytes are no JSON object. No number is rounded. Of two equal names, the last one counts. */
export function parseJsonFields(value: Buffer, mapping: TypeMappingVersion = 2): Map<string, unknown> | undefined {
  const openingBrace = 0x7b;
  // Most topics without JSON are recognized by their first byte.
  if (value[0] !== openingBrace && !/^\s/.test(value.toString("latin1", 0, 1))) return undefined;
  const fields = new Map<string, unknown>();
  try {
    for (let more = scanner.reset(value).enterObject(), position = 0; more; more = scanner.nextMember(), position++) {
      const name = readName(position);
      const kind = scanner.nextKind();
      if (kind !== "object" && kind !== "array") fields.set(name, scanner.readValue("exact"));
      else fields.set(name, new RawJsonText(mapping === 1 ? printedAgain(scanner.readText()) : scanner.readText()));
    }
    scanner.finish();
    return fields;
  } catch {
    return undefined;
  }
}

function readName(position: number): string {
  const recent = recentNames[position];
  if (recent !== undefined && scanner.skipName(recent.quoted)) return recent.name;
  const name = scanner.readName();
  // Envelopes and their rows alternate, so a name is not replaced at once.
  if (position < recentNamesMax && name.length <= recentNameLengthMax && (recent === undefined || ++misses % 64 === 0))
    recentNames[position] = { name, quoted: Buffer.from(JSON.stringify(name)) };
  return name;
}

/** Keys that are no text are in base64. */
export function keyToText(key: Buffer | null): string | null {
  if (key === null) return null;
  const text = toTextOrBase64(key);
  return typeof text === "string" ? text : text.base64;
}

/** A JSON object; a name that occurs several times has a list. */
export function headersToJson({ headers }: RawRecord): string | null {
  if (headers === undefined) return null;
  const byName = new Map<string, unknown[]>();
  for (const { key, value } of headers.headers) {
    if (key === typesHeaderName) continue;
    const values = byName.get(key) ?? [];
    values.push(value === null ? null : toTextOrBase64(value));
    byName.set(key, values);
  }
  if (byName.size === 0) return null;
  return JSON.stringify(
    Object.fromEntries(Array.from(byName, ([name, values]) => [name, values.length === 1 ? values[0] : values])),
  );
}

/** The last header with this name. */
export function lastHeaderValue({ headers }: RawRecord, name: string): Buffer | null | undefined {
  return headers?.headers.findLast(({ key }) => key === name)?.value;
}
