/** Parses request bodies: JSON objects with statements and session settings. */
import { messageOf } from "@samsa/env";
import type { Session } from "@samsa/sql";
import { isPlainObject, isRawJsonNumber, parseExactJson, parseLosslessJson } from "@samsa/values";
import { RequestRefused } from "./request-refused.ts";

export type JsonBody = Readonly<Record<string, unknown>>;

/** Throws a 400 if the text is not a JSON object. `what`: the name of the text in error messages. */
export function parseJsonObject(text: string, what: string): JsonBody {
  return checkedObject(what, text, () => parseLosslessJson(text));
}

/** Returns the values of a row by column name. Numbers keep all their digits. */
export function parseInsertRow(text: string): JsonBody {
  return checkedObject("The row", text, () => parseExactJson(text));
}

const utf8 = new TextDecoder("utf-8", { fatal: true });

/** Throws a 400 if the line is not UTF-8. A byte-order mark is removed. */
export function decodeLine(line: Uint8Array | undefined, what: string): string {
  try {
    return utf8.decode(line);
  } catch {
    throw new RequestRefused(400, `${what} is not valid UTF-8.`);
  }
}

function checkedObject(what: string, text: string, parse: () => unknown): JsonBody {
  let value: unknown;
  try {
    value = parse();
  } catch (error) {
    const reason = messageOf(error);
    throw new RequestRefused(400, text.trim() === "" ? `${what} is empty.` : `${what} is not valid JSON: ${reason}`);
  }
  if (isPlainObject(value)) return value;
  throw new RequestRefused(400, `${what} must be a JSON object such as {"name": "value"}.`);
}

/** Throws a 400 if the field is missing. */
export function requireStringField(body: JsonBody, name: string): string {
  const value = body[name];
  if (typeof value === "string") return value;
  throw new RequestRefused(400, `The body must have the string field "${name}".`);
}

function objectField(body: JsonBody, name: string): JsonBody {
  const value = body[name] ?? {};
  if (isPlainObject(value)) return value;
  throw new RequestRefused(400, `"${name}" must be a JSON object such as {"name": "value"}.`);
}

/** Some clients send the settings of a query in the field that `/ksql` uses. */
export function sessionFromRequestBody(body: JsonBody): Session {
  const properties = { ...objectField(body, "streamsProperties"), ...objectField(body, "properties") };
  const variables = Object.entries(objectField(body, "sessionVariables"));
  return {
    properties: new Map(Object.entries(properties).map(([name, value]) => [name, valueText(name, value)])),
    variables: new Map(variables.map(([name, value]) => [name.toUpperCase(), valueText(name, value)])),
  };
}

function valueText(name: string, value: unknown): string {
  if (typeof value !== "object") return String(value);
  if (isRawJsonNumber(value)) return value.rawJSON;
  throw new RequestRefused(400, `"${name}" must be a string, a number, true or false.`);
}
