/** Matches the patterns of JSON Schema in linear time, whatever the pattern. */
import { RE2JS } from "re2js";

export class NamePatterns {
  readonly #compiled = new Map<string, RE2JS | undefined>();

  /** False for patterns that RE2 does not support. */
  matches(pattern: string, name: string): boolean {
    if (!this.#compiled.has(pattern)) this.#compiled.set(pattern, linearPattern(pattern));
    return this.#compiled.get(pattern)?.test(name) === true;
  }
}

/** Matching takes time in proportion to the length of the text times this size. */
const instructionsMax = 5000;

/** Undefined for patterns that RE2 does not support, such as lookahead, and for very large ones. */
export function linearPattern(pattern: string): RE2JS | undefined {
  try {
    const compiled = RE2JS.compile(RE2JS.translateRegExp(pattern));
    return compiled.programSize() > instructionsMax ? undefined : compiled;
  } catch {
    return undefined;
  }
}
