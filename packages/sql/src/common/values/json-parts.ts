/**
 * Splits JSON without parsing the values, so that numbers keep all their digits and objects the order of their fields.
 */
import { conditionError } from "../parser/sql-state.ts";

/** Returns the trimmed text if it is valid JSON, else undefined. */
export function trimIfValidJson(text: string): string | undefined {
  try {
    JSON.parse(text);
    return text.trim();
  } catch {
    return undefined;
  }
}

/**
 * Ignores text after an object or array, as ksqlDB does when it extracts a field. Returns undefined for a blank text, and
 * throws for other invalid JSON.
 */
export function readFirstJsonValue(text: string): string | undefined {
  const trimmed = text.trim();
  if (trimmed === "") return undefined;
  return trimIfValidJson(trimmed) ?? trimIfValidJson(trimmed.slice(0, closingBracket(trimmed) + 1)) ?? refuseJson(text);
}

export function refuseJson(text: string): never {
  throw conditionError("invalid_text_representation", `'${text.slice(0, 100)}' is not valid JSON.`);
}

function closingBracket(json: string): number {
  let at = separatorFrom(json, 1);
  while (json[at] === "," || json[at] === ":") at = separatorFrom(json, at + 1);
  return at;
}

/** Returns the JSON of the items; undefined if `json` is not an array. */
export function splitJsonArray(json: string): readonly string[] | undefined {
  return json.startsWith("[") ? partsOf(json) : undefined;
}

/** Returns the JSON of the values by field name; undefined if `json` is not an object. */
export function splitJsonObject(json: string): ReadonlyMap<string, string> | undefined {
  if (!json.startsWith("{")) return undefined;
  const parts = partsOf(json);
  const fields = new Map<string, string>();
  for (let index = 0; index < parts.length; index += 2) {
    fields.set(JSON.parse(parts[index] ?? ""), parts[index + 1] ?? "");
  }
  return fields;
}

/** Returns a string unquoted and unescaped, and all other JSON without white space. */
export function jsonToUnquotedText(json: string): string {
  return json.startsWith('"') ? JSON.parse(json) : compactJson(json);
}

/** Removes white space and unnecessary escapes. */
export function compactJson(json: string): string {
  return json.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|\s+/g, (token) => {
    if (!token.startsWith('"')) return "";
    return token.includes("\\") ? JSON.stringify(JSON.parse(token)) : token;
  });
}

/** The texts between the separators of the outermost array or object. */
function partsOf(json: string): readonly string[] {
  const parts: string[] = [];
  for (let start = 1; start < json.length;) {
    const end = separatorFrom(json, start);
    const part = json.slice(start, end).trim();
    if (part !== "") parts.push(part);
    start = end + 1;
  }
  return parts;
}

/** Returns the index of the next comma, colon or closing bracket at this nesting level. */
function separatorFrom(json: string, at: number): number {
  for (let depth = 0; at < json.length; at++) {
    const character = json[at];
    if (character === '"') at = closingQuote(json, at);
    else if (character === "[" || character === "{") depth++;
    else if (depth === 0 && (character === "," || character === ":")) return at;
    else if ((character === "]" || character === "}") && depth-- === 0) return at;
  }
  return json.length;
}

function closingQuote(json: string, openingQuote: number): number {
  let at = openingQuote + 1;
  while (at < json.length && json[at] !== '"') at += json[at] === "\\" ? 2 : 1;
  return at;
}
