/** The functions for VARCHAR only. Those that also work on BYTES are in `text-or-bytes.ts`. */

import { createHash } from "node:crypto";
import { createSqlMap } from "../../../common/values/maps.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { type SqlFunction, scalar } from "../sql-function.ts";
import { bytesToText, formatUuid, textToBytes } from "./bytes-encodings.ts";

export const textFunctions: readonly SqlFunction[] = [
  scalar("CHR", ["INT"], "VARCHAR", characterOf, {
    description: "The character with this Unicode code point. NULL if there is none.",
  }),
  scalar("CHR", ["VARCHAR"], "VARCHAR", characterOfEscape, {
    description: "The character of a Java escape sequence: \\u004b is K. NULL for any other text.",
  }),
  scalar(
    "ENCODE",
    ["VARCHAR", "VARCHAR", "VARCHAR"],
    "VARCHAR",
    (text: string, from: string, to: string) => bytesToText(textToBytes(text, from), to),
    { description: "Converts a text from one encoding to another: hex, utf8, ascii or base64." },
  ),
  scalar("INITCAP", ["VARCHAR"], "VARCHAR", capitalizeWords, {
    description: "Converts the first letter of each word to upper case, and all others to lower case.",
  }),
  scalar("INSTR", ["VARCHAR", "VARCHAR"], "INT", positionOf, {
    description: "The position of the second text in the first. Positions start at 1, and 0 means not found.",
  }),
  scalar("INSTR", ["VARCHAR", "VARCHAR", "INT"], "INT", positionOf, {
    description: "The search starts at this position. A negative one counts from the end and searches backwards.",
  }),
  scalar("INSTR", ["VARCHAR", "VARCHAR", "INT", "INT"], "INT", positionOf, {
    description: "The last argument selects one of several occurrences.",
  }),
  scalar("LCASE", ["VARCHAR"], "VARCHAR", (text: string) => text.toLowerCase(), {
    description: "Converts to lower case.",
  }),
  scalar("MD5", ["VARCHAR"], "VARCHAR", (text: string) => createHash("md5").update(text).digest("hex"), {
    description: "The MD5 hash of the text, in hexadecimal.",
  }),
  scalar(
    "REPLACE",
    ["VARCHAR", "VARCHAR", "VARCHAR"],
    "VARCHAR",
    (text: string, old: string, replacement: string) => text.replaceAll(old, () => replacement),
    { description: "Replaces all occurrences of the second text by the third." },
  ),
  scalar("SPLIT_TO_MAP", ["VARCHAR", "VARCHAR", "VARCHAR"], "MAP<VARCHAR, VARCHAR>", splitToMap, {
    description:
      "Parses a map from a text such as a=1;b=2. The second argument separates entries, the third separates key and value.",
  }),
  scalar("TRIM", ["VARCHAR"], "VARCHAR", trim, {
    description: "Removes white space at both ends.",
  }),
  scalar("UCASE", ["VARCHAR"], "VARCHAR", (text: string) => text.toUpperCase(), {
    description: "Converts to upper case.",
  }),
  scalar("UUID", ["BYTES"], "VARCHAR", (bytes: Uint8Array) => (bytes.length === 16 ? formatUuid(bytes) : null), {
    description: "Formats 16 bytes as a UUID. NULL for any other number of bytes.",
  }),
];

function characterOf(code: number): string | null {
  return code >= 0 && code <= 0x10ffff ? String.fromCodePoint(code) : null;
}

function characterOfEscape(text: string): string | null {
  if (!/^(?:\\u[\da-f]{4}){1,2}$/i.test(text)) return null;
  const units = text.match(/[\da-f]{4}/gi) ?? [];
  const characters = String.fromCharCode(...units.map((unit) => Number.parseInt(unit, 16)));
  return [...characters].length === 1 ? characters : null;
}

function capitalizeWords(text: string): string {
  return text.toLowerCase().replaceAll(/(?<=^|\s)\S/gu, (letter) => letter.toUpperCase());
}

function positionOf(text: string, searched: string, position = 1, occurrence = 1): number {
  const isBackwards = position < 0;
  let at = isBackwards ? text.length + position : Math.max(position - 1, 0);
  if (occurrence < 1) return 0;
  for (let found = 1; ; found++) {
    if (at < 0) return 0;
    at = isBackwards ? text.lastIndexOf(searched, at) : text.indexOf(searched, at);
    if (at === -1 || found === occurrence) return at + 1;
    at += isBackwards ? -1 : 1;
    // An empty text would match at the end forever.
    if (at > text.length) return 0;
  }
}

function splitToMap(text: string, betweenEntries: string, betweenKeyAndValue: string): SqlValue {
  if (betweenEntries === "" || betweenKeyAndValue === "") return null;
  const entries: [string, string][] = [];
  for (const entry of text.split(betweenEntries)) {
    const [key = "", value, more] = entry.split(betweenKeyAndValue);
    if (value !== undefined) entries.push([key, value]);
    if (more !== undefined || (value === undefined && entry !== ""))
      reportValueLoss(
        `The entry '${entry}' needs exactly one '${betweenKeyAndValue}', so it is ${more === undefined ? "dropped" : "cut"}.`,
      );
  }
  return createSqlMap(entries);
}

/** Trims the same characters as Java's `trim`: everything up to U+0020. */
function trim(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && text.charCodeAt(start) <= 32) start++;
  while (end > start && text.charCodeAt(end - 1) <= 32) end--;
  return text.slice(start, end);
}
