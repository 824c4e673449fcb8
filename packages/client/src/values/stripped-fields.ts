/**
 * Removes the fields that a schema strips from its input. The output cannot be written instead, because readers would
 * transform it again, and because its order of fields would change the bytes of keys.
 *
 * A field that the output lacks may have been renamed by a transform. So it is stripped only if the schema does not read
 * it, or has the same output whatever the field is.
 */
import { printJsonText } from "./json-text.ts";

type Fields = Record<string, unknown>;
type Read = (holder: Fields, name: string) => unknown;
/** `path` has no indexes, so it is the same for all items of a list. */
type IsStripped = (holder: Fields, name: string, path: string) => boolean;

/** Returns `input` itself if nothing is stripped. `parse` returns the schema's output, or throws. */
export function withoutStrippedFields(input: unknown, output: unknown, parse: (input: unknown) => unknown): unknown {
  let isStripped: IsStripped | undefined;
  const prune = (given: unknown, kept: unknown, path: string): unknown => {
    if (given === kept || typeof given !== "object") return given;
    const results: Fields = Object(kept);
    if (Array.isArray(given)) {
      const items = given.map((item, index) => prune(item, results[index], path));
      return items.every((item, index) => item === given[index]) ? given : items;
    }
    if (!hasFields(given)) return given;
    // The document of a database library has its fields in getters, and returns them from `toJSON`.
    const json: unknown = typeof given.toJSON === "function" ? given.toJSON() : given;
    if (!hasFields(json)) return given;
    let copy: Fields | undefined;
    for (const name of Object.keys(json)) {
      const member = json[name];
      const isKept = Object.hasOwn(results, name);
      if (member === undefined || (isKept && typeof member !== "object")) continue;
      const memberPath = `${path}.${name}`;
      if (!isKept) isStripped ??= createFieldTest(input, parse);
      const pruned =
        !isKept && isStripped?.(given, name, memberPath) ? undefined : prune(member, results[name], memberPath);
      if (pruned === member) continue;
      copy ??= { ...json };
      if (pruned === undefined) delete copy[name];
      else copy[name] = pruned;
    }
    return copy ?? given;
  };
  return prune(input, output, "");
}

function createFieldTest(input: unknown, parse: (input: unknown) => unknown): IsStripped {
  /** Undefined if the schema fails. Printing also reads the parts that the output has taken over unchanged. */
  const outputWith = (read: Read): string | undefined => {
    try {
      return printJsonText([parse(viewOf(input, read))]);
    } catch {
      return undefined;
    }
  };
  const readNames = new Map<Fields, Set<string>>();
  const output = outputWith((holder, name) => {
    if (name in holder) readNames.set(holder, (readNames.get(holder) ?? new Set<string>()).add(name));
    return holder[name];
  });
  const isIgnored = new Map<string, boolean>();
  return (holder, name, path) => {
    if (output === undefined) return false;
    if (readNames.get(holder)?.has(name) === false) return true;
    // Some libraries copy all fields before they strip them.
    const verdict =
      isIgnored.get(path) ??
      [Symbol(), undefined].every(
        (other) => outputWith((each, key) => (each === holder && key === name ? other : each[key])) === output,
      );
    isIgnored.set(path, verdict);
    return verdict;
  };
}

/** A copy whose fields come from `read`. A proxy of a frozen original could not return other values. */
function viewOf(value: unknown, read: Read): unknown {
  if (Array.isArray(value)) return value.map((item) => viewOf(item, read));
  if (!hasFields(value)) return value;
  return new Proxy(Object.setPrototypeOf({ ...value }, Object.getPrototypeOf(value)), {
    get: (_, name) => viewOf(read(value, name as string), read),
  });
}

const hasFields = (value: unknown): value is Fields => Object.prototype.toString.call(value) === "[object Object]";
