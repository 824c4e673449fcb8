/**
 * The regular expressions that JavaScript's engine runs in linear time and with RE2's results, but much faster. They
 * have no alternatives, and repeat at most one character or class, at their end or after a leading `^`.
 */

const escaped = String.raw`\\[d.?*+$|/()[\]]`;
const characterClass = String.raw`\[\^?(?:[\w !-,./;-@]|[a-z]-[a-z]|[A-Z]-[A-Z]|\d-\d|${escaped})+-?\]`;
const character = String.raw`(?:[\w !"#%&',./:;<=>@~-]|${escaped}|${characterClass})`;
const sequence = `(?:${character}|[()])*`;
const simplePattern = new RegExp(
  String.raw`^(?:\^?${sequence}\$?|${sequence}${character}[*+]\)*|\^${sequence}${character}[*+]${sequence}\$?)$`,
);
const patternLengthMax = 200;
/** A longer text could fill the engine's stack. */
const textLengthMax = 100_000;

/** The pattern must be valid in RE2. Returns undefined if it is not such a simple one. */
export function compileSimplePattern(pattern: string): RegExp | undefined {
  return pattern.length <= patternLengthMax && simplePattern.test(pattern) ? new RegExp(pattern, "s") : undefined;
}

/** Whether a simple pattern may search it. The flag `u` is no remedy for surrogates: V8 then misses `[^a]$` in "😀". */
export function isSimpleText(text: string): boolean {
  return text.length <= textLengthMax && !/[\ud800-\udfff]/.test(text);
}
