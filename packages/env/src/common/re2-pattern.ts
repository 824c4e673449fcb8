/** Finds the character classes of Java's regular expressions that RE2 accepts with another meaning. */

/** Quoted text, an escape, a POSIX class, the start of a class with a literal `]`, an intersection, or one character. */
const tokens = /\\Q.*?(?:\\E|$)|\\.|\[:\^?[a-z]+:\]|\[\^?\]?|&&(?![&\]])|./gs;

/** Returns the pattern. Throws if it has a nested class or an intersection, such as `[a-z&&[^s]]`. */
export function checkedRe2Pattern(pattern: string): string {
  let depth = 0;
  let start = 0;
  let contentStart = 0;
  let isJavaOnly = false;
  let hasEscapedBracket = false;
  let isSurelyNested = false;
  for (const { 0: token, index } of pattern.matchAll(tokens)) {
    if (token.startsWith("[") && !token.startsWith("[:")) {
      isJavaOnly = ++depth > 1;
      const end = index + token.length;
      if (depth === 1) [start, contentStart] = [index, end];
      const startsWithRange = /\w-\w/.test(pattern.slice(end, end + 3));
      isSurelyNested = pattern.endsWith("&&", index) || (startsWithRange && !hasEscapedBracket);
    } else if (token === "\\[") hasEscapedBracket = true;
    else if (token === "&&") isJavaOnly ||= index > contentStart;
    else if (token === "]" && depth > 0) {
      // Before a quantifier or the end of a group, an inner `[` is probably a literal, as in `\[([^[,]*)]`.
      if (depth > 1 && !isSurelyNested && /[*+?{)]/.test(pattern.charAt(index + 1))) depth = 0;
      else if (--depth === 0 && isJavaOnly)
        throw new Error(
          `nested classes and && are not supported: ${pattern.slice(start, index + 1)}. List the characters, and escape a literal [ or &.`,
        );
    }
  }
  return pattern;
}
