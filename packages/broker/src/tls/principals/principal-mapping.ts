/**
 * `ssl.principal.mapping.rules`: how the subject of a certificate becomes the name of a user.
 *
 * Patterns are user input. RE2 matches them in linear time; look-arounds and back references, which Java has, are
 * refused by name.
 */
import { checkedRe2Pattern, messageOf } from "@samsa/env";
import { ConfigurationError } from "@samsa/metadata/configuration";
import { RE2JS } from "re2js";

/** Returns undefined if no rule matches: the client is refused. */
export type PrincipalMapping = (subject: string) => string | undefined;

interface Rule {
  readonly pattern: RE2JS;
  readonly replacement: string;
  readonly letters: string;
}

const rule = String.raw`(DEFAULT)|RULE:((?:\\.|[^\\/])*)/((?:\\.|[^\\/])*)/([LU]?).*?|(.*?)`;
const splitter = new RegExp(String.raw`\s*(${rule})\s*(?:,\s*|$)`, "g");
const whole = new RegExp(`^(?:${rule})`);

/** Throws `ConfigurationError` if the rules are invalid. */
export function parsePrincipalMappingRules(rules: string): PrincipalMapping {
  const texts = [...rules.trim().matchAll(splitter)].map(([, text = ""]) => text).filter((text) => text !== "");
  const read = texts.map(ruleOf);
  return (subject) => {
    for (const each of read) {
      const name = each === "DEFAULT" ? subject : apply(each, subject);
      if (name !== undefined) return name;
    }
    return undefined;
  };
}

function ruleOf(text: string): Rule | "DEFAULT" {
  const [matched = "", isDefault, pattern, replacement = "", letters = ""] = whole.exec(text) ?? [];
  if (matched.length !== text.length || (isDefault === undefined && pattern === undefined))
    throw new ConfigurationError(
      `ssl.principal.mapping.rules: ${text} is not a rule; expected DEFAULT or RULE:pattern/replacement/[LU]`,
    );
  if (pattern === undefined) return "DEFAULT";
  try {
    const compiled = RE2JS.compile(checkedRe2Pattern(pattern));
    return { pattern: compiled, replacement: literalReferences(replacement, compiled.groupCount()), letters };
  } catch (error) {
    const reason = messageOf(error);
    throw new ConfigurationError(`ssl.principal.mapping.rules: invalid pattern ${pattern}: ${reason}`);
  }
}

function apply({ pattern, replacement, letters }: Rule, subject: string): string | undefined {
  if (!pattern.matches(subject)) return undefined;
  const name = pattern.matcher(subject).replaceAll(replacement, true);
  if (letters === "L") return name.toLowerCase();
  return letters === "U" ? name.toUpperCase() : name;
}

/** As in Kafka, `$4` in a rule with three groups is literal text. */
function literalReferences(replacement: string, groups: number): string {
  return replacement.replace(/\\.|\$(\d)/g, (text, digit: string | undefined) =>
    digit !== undefined && Number(digit) > groups ? `\\${text}` : text,
  );
}
