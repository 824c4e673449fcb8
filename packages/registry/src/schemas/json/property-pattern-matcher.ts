/** Matches the patterns of JSON Schema in linear time, whatever the pattern. */
import { RE2JS } from "re2js";

export class PropertyPatternMatcher {
  readonly #compiled = new Map<string, RE2JS | undefined>();

  /** False for patterns that RE2 does not support. */
  matches(pattern: string, name: string): boolean {
    if (!this.#compiled.has(pattern)) this.#compiled.set(pattern, compileRe2Pattern(pattern));
    return this.#compiled.get(pattern)?.test(name) === true;
  }
}

/** Matching takes time in proportion to the length of the text times this size. */
const instructionsMax = 5000;

/** Undefined for patterns that RE2 does not support, such as lookahead, and for very large ones. */
export function compileRe2Pattern(pattern: string): RE2JS | undefined {
  try {
    const compiled = RE2JS.compile(RE2JS.translateRegExp(withJavaScriptClasses(pattern)));
    return compiled.programSize() > instructionsMax ? undefined : compiled;
  } catch {
    return undefined;
  }
}

const spaces = String.raw`\t-\r \u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000\ufeff`;
const others = String.raw`\x00-\x08\x0e-\x1f!-\u009f\u00a1-\u167f\u1681-\u1fff\u200b-\u2027\u202a-\u202e\u2030-\u205e\u2060-\u2fff\u3001-\ufefe\uff00-\u{10ffff}`;
const inClass: Readonly<Record<string, string>> = { "\\s": spaces, "\\S": others, "[": "\\[" };
const outsideClass: Readonly<Record<string, string>> = {
  "\\s": `[${spaces}]`,
  "\\S": `[${others}]`,
  ".": String.raw`[^\n\r\u2028\u2029]`,
  "[]": `[^${spaces}${others}]`,
  "[^]": `[${spaces}${others}]`,
};

/** Spells out the classes that have another meaning in RE2. */
function withJavaScriptClasses(pattern: string): string {
  return pattern.replaceAll(/\\.|\.|\[(?:\\.|[^\\\]])*]?/gs, (token) => {
    if (!token.startsWith("[") || token in outsideClass) return outsideClass[token] ?? token;
    return `[${token.slice(1).replaceAll(/\\.|\[/gs, (inner) => inClass[inner] ?? inner)}`;
  });
}
