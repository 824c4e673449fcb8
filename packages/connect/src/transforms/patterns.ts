/** Java's regular expressions, in linear time: an expression from a configuration must not stop the worker. */
import { checkedRe2Pattern, messageOf } from "@samsa/env";
import { RE2JS } from "re2js";

export interface CompiledRegex {
  matches(text: string): boolean;
  isFoundIn(text: string): boolean;
  /**
   * Returns undefined if the expression does not match the whole text. `replacement` has Java's syntax: `$0`, `$1`,
   * `${name}` and `\$`. Throws if it names a group that does not exist.
   */
  replaced(text: string, replacement: string): string | undefined;
}

/** Throws if the expression is invalid. */
export function compileRegex(expression: string): CompiledRegex {
  const compiled = RE2JS.compile(checkedRe2Pattern(expression));
  return {
    matches: (text) => compiled.matches(text),
    isFoundIn: (text) => compiled.matcher(text).find(),
    replaced(text, replacement) {
      const matcher = compiled.matcher(text);
      // As in Kafka, the first match is replaced, which a lazy expression ends before the end of the text.
      if (!compiled.matches(text) || !matcher.find()) return undefined;
      const expanded = expand(replacement, text, compiled, (index) => matcher.group(index) ?? "");
      return text.slice(0, matcher.start()) + expanded + text.slice(matcher.end());
    },
  };
}

function expand(replacement: string, text: string, compiled: RE2JS, group: (index: number) => string): string {
  const names = compiled.namedGroups();
  const count = compiled.groupCount();
  // Java refuses forms such as `$<name>` and `$&`, which the first release read as JavaScript does.
  return replacement.replaceAll(
    /\\(.)|\$(\{\w+\}|<\w+>)|\$(\d+)|\$[&$`']?|\\/gs,
    (whole, escaped, named, digits = "") => {
      if (escaped !== undefined) return escaped;
      if (whole === "$&") return group(0);
      if (whole === "$$") return "$";
      // The whole text matches, so the first match is at its start.
      if (whole === "$`") return "";
      if (whole === "$'") return text.slice(group(0).length);
      const name = named?.slice(1, -1);
      if (name !== undefined && Object.hasOwn(names, name)) return group(names[name] ?? 0);
      // With two groups, `$21` is the second group and the digit 1.
      for (let length = digits.length; length > 0; length--) {
        const index = Number(digits.slice(0, length));
        if (index <= count) return group(index) + digits.slice(length);
      }
      throw new Error(`${whole} in the replacement ${replacement} is not a group of the regular expression.`);
    },
  );
}

/** For `check` of a setting. */
export function regexSyntaxError(expression: string): string | undefined {
  try {
    RE2JS.compile(checkedRe2Pattern(expression));
    return undefined;
  } catch (error) {
    const reason = messageOf(error);
    return `${expression} is not a regular expression of RE2, which has no lookaround and no backreferences: ${reason}`;
  }
}
