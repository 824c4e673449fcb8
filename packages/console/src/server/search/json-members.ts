/**
 * Searches for JSON by its contents: `{"a":1,"b":2}` finds every record with an object that has these members, whatever
 * their order, and whatever else the object has.
 */
import { parseJsonWithBigints } from "../records/record-value.ts";

export interface JsonMemberPattern {
  /** Names and texts that a record must contain somewhere. */
  readonly texts: readonly string[];
  /** Whether the JSON value has the members, at any depth. */
  isIn(json: unknown): boolean;
}

/** More texts would not sort out more records. */
const textsMax = 8;

/** Returns undefined if the text is neither a JSON object nor several members of one. */
export function compileJsonMemberPattern(text: string, matchCase: boolean): JsonMemberPattern | undefined {
  const whole = parseJsonWithBigints(text);
  const expected = isObject(whole) ? whole : parseJsonWithBigints(`{${text}}`);
  if (!isObject(expected) || Object.keys(expected).length < (expected === whole ? 1 : 2)) return undefined;
  const comparable = (value: string): string => (matchCase ? value : value.toLowerCase());
  const has = (value: unknown, part: unknown): boolean => {
    if (typeof value === "string" && typeof part === "string") return comparable(value) === comparable(part);
    if (Array.isArray(part))
      return Array.isArray(value) && value.length === part.length && part.every((each, at) => has(value[at], each));
    if (!isObject(part)) return value === part;
    if (!isObject(value)) return false;
    const members = matchCase ? value : withComparableNames(value);
    return Object.entries(part).every(([name, each]) => {
      const own = comparable(name);
      return Object.hasOwn(members, own) && has(members[own], each);
    });
  };
  return {
    texts: textsIn(expected).slice(0, textsMax),
    isIn: (json) => isSomewhereIn(json, (value) => has(value, expected)),
  };
}

/** Without recursion, since JSON may be nested deeper than the stack. */
function isSomewhereIn(json: unknown, isRequested: (value: unknown) => boolean): boolean {
  const left = [json];
  while (left.length > 0) {
    const value = left.pop();
    if (typeof value !== "object" || value === null) continue;
    if (isRequested(value)) return true;
    for (const each of Object.values(value)) left.push(each);
  }
  return false;
}

type JsonObject = Readonly<Record<string, unknown>>;

function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function withComparableNames(value: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name.toLowerCase(), each]));
}

/** Other characters may be escaped, such as `"\u00c5lesund"` by Python. */
export function needsNoJsonEscape(text: string): boolean {
  return /^[\w .,:@-]+$/.test(text);
}

/** The longest first, since they are the rarest. */
function textsIn(expected: unknown): string[] {
  const texts = new Set<string>();
  const collect = (value: unknown): void => {
    if (typeof value === "string") texts.add(value);
    if (typeof value !== "object" || value === null) return;
    if (!Array.isArray(value)) for (const name of Object.keys(value)) texts.add(name);
    for (const each of Object.values(value)) collect(each);
  };
  collect(expected);
  return [...texts].filter(needsNoJsonEscape).toSorted((a, b) => b.length - a.length);
}
