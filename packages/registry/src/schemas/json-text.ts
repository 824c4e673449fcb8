/**
 * Parses and formats JSON schemas, with limits. Numbers keep their exact text, such as `1.0` or 2^63. Comments are
 * allowed, as in Java's Avro.
 */
import { isPlainObject, isRawJsonNumber, parseExactJson, type RawJsonNumber } from "@samsa/values";
import { InvalidSchema, type SchemaType } from "./schema.ts";

/** More than the default maximum size of a record in `_schemas`. */
const schemaCharactersMax = 1 << 20;
/** The maximum nesting depth of brackets. A record within a record takes three levels. */
const nestingMax = 500;

export type JsonValue = null | boolean | string | JsonNumber | readonly JsonValue[] | JsonObject;
export interface JsonObject {
  readonly [name: string]: JsonValue | undefined;
}
export type JsonNumber = RawJsonNumber;

export const isJsonNumber: (value: unknown) => value is JsonNumber = isRawJsonNumber;

export function isJsonObject(value: unknown): value is JsonObject {
  return isPlainObject(value);
}

/** Throws InvalidSchema. */
export function parseSchemaJson(text: string): JsonValue {
  const json = stripJsonComments(text);
  try {
    return parseExactJson(json, "text") as JsonValue;
  } catch (error) {
    throw new InvalidSchema(`the schema is not JSON: ${(error as SyntaxError).message}`);
  }
}

/** Throws InvalidSchema. */
export function checkSchemaTextSize(text: string): void {
  if (text.length > schemaCharactersMax)
    throw new InvalidSchema(`the schema has ${text.length} characters; at most ${schemaCharactersMax} are allowed`);
}

/** Converts a text whose lines end with CR. Among line feeds a CR ends no comment, or stored schemas would change. */
export function withLineFeeds(text: string): string {
  return text.trimEnd().includes("\n") ? text : text.replaceAll(/\r(?!\n)/g, "\n");
}

/** Strings and comments may lack their end. Otherwise, each of many quotes would search for it in the whole text. */
const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"?|\/\/[^\n]*|\/\*.*?(?:\*\/|$)|[[\]{}]/gs;

/**
 * Returns the text without a byte-order mark, and with spaces in place of comments. Throws InvalidSchema if it is too
 * large.
 */
export function stripJsonComments(text: string): string {
  checkSchemaTextSize(text);
  let depth = 0;
  return withLineFeeds(stripBom(text)).replace(tokens, (token) => {
    if (token.startsWith("/")) return token.replaceAll(/[^\r\n]/g, " ");
    if (token === "[" || token === "{") depth++;
    else if (token === "]" || token === "}") depth--;
    if (depth > nestingMax) throw new InvalidSchema(`the schema is nested more than ${nestingMax} levels deep`);
    return token;
  });
}

/** Returns the text of a schema file as any registry accepts it. Throws InvalidSchema if it is too large. */
export function toPortableSchemaText(schemaType: SchemaType, text: string): string {
  if (schemaType === "PROTOBUF") return stripBom(text);
  // Many write `long` for the schema "long".
  return schemaType === "AVRO" && /^[a-z]{3,7}$/.test(text) ? JSON.stringify(text) : stripJsonComments(text);
}

/** Editors of Windows begin a file with a byte-order mark. */
export function stripBom(text: string): string {
  return text.replace(/^\ufeff/, "");
}
