/** JSON objects as Connect's topics have them. What other workers have written is checked. */
import { parseRoundedJson } from "@samsa/values";

export type JsonObject = Readonly<Record<string, unknown>>;

/** Returns an empty object for anything that is not a JSON object. */
export function asJsonObject(value: unknown): JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as JsonObject) : {};
}

/** Throws SyntaxError. */
export function parseJsonObject(text: string): JsonObject {
  return asJsonObject(parseRoundedJson(text));
}

/** The settings of a connector are texts, also if a number was posted. Null stands for a missing setting. */
export function toStringMap(value: unknown): Record<string, string> {
  const texts: Record<string, string> = {};
  for (const [name, each] of Object.entries(asJsonObject(value)))
    if (each !== null && each !== undefined)
      texts[name] = typeof each === "object" ? JSON.stringify(each) : String(each);
  return texts;
}

/** The same text for the same object, whatever the order of its names. */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) =>
    typeof each === "object" && each !== null && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : each,
  );
}
