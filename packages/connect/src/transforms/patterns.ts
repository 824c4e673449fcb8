/** Java's regular expressions, in linear time: an expression from a configuration must not stop the worker. */
import { RE2JS } from "re2js";

export interface Pattern {
  matches(text: string): boolean;
  /** Returns undefined if the expression does not match the whole text. `replacement` has `$1` and `${name}`. */
  replaced(text: string, replacement: string): string | undefined;
}

/** Throws if the expression is invalid. */
export function patternOf(expression: string): Pattern {
  const compiled = RE2JS.compile(expression);
  return {
    matches: (text) => compiled.matches(text),
    replaced: (text, replacement) =>
      compiled.matches(text) ? compiled.matcher(text).replaceFirst(replacement) : undefined,
  };
}

/** For `check` of a setting. */
export function wrongPattern(expression: string): string | undefined {
  try {
    RE2JS.compile(expression);
    return undefined;
  } catch (error) {
    const reason = Error.isError(error) ? error.message : String(error);
    return `${expression} is not a regular expression of RE2, which has no lookaround and no backreferences: ${reason}`;
  }
}
