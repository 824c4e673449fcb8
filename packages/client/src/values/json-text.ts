/**
 * JSON in which integers beyond 2^53 are bigints. `JSON.rawJSON` and a reviver's source are not used, because some
 * browsers lack them.
 */

/** A string, with its colon if it is a name, or a number. */
const token = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|-?\d[\d.eE+-]*/g;
const escapedName = /\\.[^"\\]*"\s*:/;
const firstUnsafe = 2 ** 53;
const firstUnsafeDigits = 16;
/** Stands for each number that `JSON.stringify` cannot write. */
const placeholder = Number.MAX_VALUE;
const depthMax = 1000;

export const isLargeNumber = (value: unknown): value is number =>
  typeof value === "number" && Math.abs(value) >= firstUnsafe;

export function parseJsonText(text: string): unknown {
  const value: unknown = JSON.parse(text);
  // `JSON.parse` can replace a name that has an escape by one of an earlier object, which has a backslash
  // (nodejs/node#63785).
  const mayHaveWrongName = text.includes("\\") && escapedName.test(text) && JSON.stringify(value).includes("\\\\");
  return mayHaveWrongName || (hasManyDigits(text) && hasLargeNumber(value))
    ? parseTokens(text, mayHaveWrongName)
    : value;
}

/** It skips most characters, and so is faster than an expression, and than a walk through the value. */
function hasManyDigits(text: string): boolean {
  for (let end = firstUnsafeDigits - 1; end < text.length; end += firstUnsafeDigits) {
    const first = end - firstUnsafeDigits + 1;
    while (isDigit(text.charCodeAt(end))) if (end-- === first) return true;
  }
  return false;
}

const isDigit = (code: number): boolean => code >= 48 && code <= 57;

/** The loops test numbers themselves, which is much faster than a recursive call. */
function hasLargeNumber(value: unknown): boolean {
  if (typeof value !== "object") return isLargeNumber(value);
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) {
      const item: unknown = value[index];
      if (typeof item === "object" ? hasLargeNumber(item) : isLargeNumber(item)) return true;
    }
    return false;
  }
  for (const name in value) {
    const member = (value as Readonly<Record<string, unknown>>)[name];
    if (typeof member === "object" ? hasLargeNumber(member) : isLargeNumber(member)) return true;
  }
  return false;
}

/** Parses valid JSON in which large numbers, and names on request, are replaced by their index in a list. */
function parseTokens(text: string, replacesNames: boolean): unknown {
  const originals: unknown[] = [];
  const indexed = text.replace(token, (part, string?: string, colon?: string) => {
    if (string !== undefined) return colon && replacesNames ? `"${originals.push(JSON.parse(string)) - 1}":` : part;
    const number = Number(part);
    if (!isLargeNumber(number)) return part;
    return String(firstUnsafe + 2 * (originals.push(/[.eE]/.test(part) ? number : BigInt(part)) - 1));
  });
  const restore = (value: unknown): unknown => {
    if (isLargeNumber(value)) return originals[(value - firstUnsafe) / 2];
    if (typeof value !== "object" || value === null) return value;
    const members = value as Record<string, unknown>;
    const names = Object.keys(members);
    for (const name of names) members[name] = restore(members[name]);
    if (!replacesNames || Array.isArray(value)) return value;
    return Object.fromEntries(names.map((index) => [originals[Number(index)], members[index]]));
  };
  return restore(JSON.parse(indexed));
}

/**
 * Writes like `JSON.stringify`, and bigints with their digits. Throws for a part whose content would be lost. With
 * `keepsTypes` it also throws for a Date, bytes and a small bigint, and writes large numbers with an exponent.
 */
export function printJsonText(value: unknown, keepsTypes = false): string {
  const text = checkPart(value, "", keepsTypes, 0) ? printExactNumbers(value, keepsTypes) : JSON.stringify(value);
  if (text === undefined) throw new Error(`a ${typeof value} cannot be represented in JSON`);
  return text;
}

function printExactNumbers(value: unknown, keepsTypes: boolean): string {
  const texts: string[] = [];
  const text = JSON.stringify(value, (_, part: unknown) => {
    if (typeof part !== "bigint" && !isLargeNumber(part)) return part;
    texts.push(keepsTypes && typeof part === "number" ? part.toExponential() : String(part));
    return placeholder;
  });
  const marker = String(placeholder);
  let next = 0;
  return text.replace(token, (part) => (part === marker ? (texts[next++] ?? part) : part));
}

type Name = string | number;

/** Most parts are such, and get no recursive call. */
const needsNoCheck = (part: unknown): boolean =>
  typeof part === "string" || (typeof part === "number" && Math.abs(part) < firstUnsafe);

/** Returns whether the part has a number for `printExactNumbers`. */
function checkPart(part: unknown, name: Name, keepsTypes: boolean, depth: number): boolean {
  if (typeof part === "number") {
    if (!Number.isFinite(part)) refuse(name, `${part}, which JSON would write as null; use null or a string`);
    return keepsTypes && isLargeNumber(part);
  }
  if (typeof part === "object") return part !== null && checkObject(part, name, keepsTypes, depth + 1);
  if (typeof part !== "bigint") return false;
  if (keepsTypes && !isLargeNumber(Number(part)))
    refuse(name, "a bigint below 2^53, which would come back as a number; use a number, or json(schema)");
  return true;
}

function checkObject(part: object, name: Name, keepsTypes: boolean, depth: number): boolean {
  if (depth > depthMax) refuse(name, `circular, or nested in more than ${depthMax} levels`);
  let hasExactNumber = false;
  if (Array.isArray(part)) {
    for (let index = 0; index < part.length; index++) {
      const item: unknown = part[index];
      if (!needsNoCheck(item) && checkPart(item, index, keepsTypes, depth)) hasExactNumber = true;
    }
    return hasExactNumber;
  }
  const members = part as Readonly<Record<string, unknown>>;
  if (part.constructor !== Object && checkInstance(part, name, keepsTypes)) return false;
  if (typeof members.toJSON === "function") {
    const json: unknown = members.toJSON(String(name));
    if (json !== part) return checkPart(json, name, keepsTypes, depth);
  }
  for (const key in members) {
    const member = members[key];
    if (!needsNoCheck(member) && checkPart(member, key, keepsTypes, depth)) hasExactNumber = true;
  }
  return hasExactNumber;
}

/** Returns true for a Date and for bytes, which have no parts to check. */
function checkInstance(part: object, name: Name, keepsTypes: boolean): boolean {
  // biome-ignore lint/style/noRestrictedGlobals: this reads no clock, and is much faster than the tag.
  const kind = part instanceof Date ? "[object Date]" : Object.prototype.toString.call(part);
  if (kind === "[object Date]") {
    if (Number.isNaN((part as { getTime(): number }).getTime()))
      refuse(name, `${part}, which JSON would write as null`);
    if (keepsTypes)
      refuse(name, "a Date, which would come back as a string; use toISOString(), or json(schema) with a date");
    return true;
  }
  if (kind === "[object Uint8Array]") {
    if (keepsTypes) refuse(name, "bytes, which would come back as a plain object; use base64");
    return true;
  }
  if (keepsTypes && ArrayBuffer.isView(part))
    refuse(name, "a typed array, which would come back as a plain object; use Array.from");
  const isLost = kind === "[object Error]" ? !Object.keys(part).includes("message") : hasHiddenContent(part, kind);
  if (isLost && !("toJSON" in part))
    refuse(
      name,
      `an object of the class ${part.constructor?.name}, which cannot be represented in JSON; use an array, a plain object or a string`,
    );
  return false;
}

/** `JSON.stringify` writes a Map, a Set and similar objects as `{}`. */
function hasHiddenContent(value: object, kind: string): boolean {
  const { size, byteLength } = value as { readonly size?: unknown; readonly byteLength?: unknown };
  const hasContent = Symbol.iterator in value || "then" in value || "arrayBuffer" in value || byteLength !== undefined;
  if (!hasContent) return kind === "[object RegExp]";
  return Object.keys(value).length === 0 && (size ?? byteLength) !== 0 && !isEmptyCollection(value);
}

/** An iterator can be read only once. */
const isEmptyCollection = (value: object): boolean =>
  Symbol.iterator in value &&
  !("next" in value) &&
  (value as Iterable<unknown>)[Symbol.iterator]().next().done === true;

function refuse(name: Name, description: string): never {
  throw new Error(`${name === "" ? "the value" : name} is ${description}`);
}
