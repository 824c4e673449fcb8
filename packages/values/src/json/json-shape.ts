/**
 * Compares a value with the newest ones of a topic without a schema. Typed consumers stop at a record of another
 * shape, so the tools that write test records ask first. Web pages import this file, so it imports nothing.
 */

/** Of the newest records that the tools compare with. */
export const shapeSample = { partitionsMax: 20, records: 5 };
/** A field that fewer records have may well be optional. */
const recordsForRequiredField = 3;

type Fields = ReadonlyMap<string, string>;

/** Returns a sentence about the first difference. Undefined if there is none, or the topic has no JSON objects. */
export function findShapeDifference(newest: readonly string[], text: string): string | undefined {
  if (newest.length === 0 || !newest.every((value) => value.startsWith("{"))) return undefined;
  const fields = fieldsOf(text);
  if (fields === undefined) return "The newest values of the topic are JSON objects, but this one is not.";
  const objects = newest.flatMap((value) => fieldsOf(value) ?? []);
  const common = [...(objects[0] ?? [])].filter(([name, type]) => objects.every((each) => each.get(name) === type));
  const areRequired = objects.length >= recordsForRequiredField || !common.some(([name]) => fields.has(name));
  for (const [name, type] of common) {
    const own = fields.get(name);
    const known = `The newest values of the topic have ${type} in ${JSON.stringify(name)}`;
    if (type === "null" || own === "null" || own === type) continue;
    if (own !== undefined) return `${known}, but this one has ${own}.`;
    if (areRequired) return `${known}, but this one lacks the field.`;
  }
  return undefined;
}

function fieldsOf(text: string): Fields | undefined {
  try {
    const json: object = JSON.parse(text);
    if (typeOf(json) !== "an object") return undefined;
    return new Map(Object.entries(json).map(([name, value]) => [name, typeOf(value)]));
  } catch {
    return undefined;
  }
}

function typeOf(value: unknown): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return "an array";
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}
