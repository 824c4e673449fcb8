/**
 * Finds a collation of PostgreSQL or MySQL by its name, such as `en_US.utf8` or `utf8mb4_0900_ai_ci`. A collation turns
 * a text into a sort *key*, whose plain order is the collation's order. Its `version` names the format of these keys,
 * because indexes store them. ICU's weights stand in for those of glibc and of MySQL.
 */

import type { Collation } from "../sql-type.ts";
import { withoutPadding } from "../variant-values.ts";
import { asciiWeightsOf, generalWeightsOf, swedishWeightsOf, withOlderLetters } from "./mysql-weights.ts";
import { findLanguage, levelEnd, type Strength, UnicodeKeys } from "./unicode-keys.ts";
import { weightsVersion } from "./weights.ts";

type Rules = Omit<Collation, "name">;

export const codePointCollation: Collation = { name: "C", version: "C" };

const codePointNames = /^(?:C(?:\.utf-?8)?|POSIX|ucs_basic|pg_c_utf8|pg_unicode_fast|binary|\w+_(?:0900|nopad)_bin)$/i;
const nondeterministic = " nondeterministic";
/** Queries can name any number of locales. */
const knownMax = 1000;
const known = new Map<string, Collation>();
const keysByLanguage = new Map<string, UnicodeKeys>();

export const isMysqlCollation = (name: string): boolean => /_(?:ci|cs|bin|ks)$/.test(name);

/** A collation that is not supported has neither `keyOf` nor `version`. */
export function findCollation(name: string): Collation {
  if (codePointNames.test(name)) return codePointCollation;
  const isMysql = isMysqlCollation(name);
  const collation = known.get(name) ?? {
    name,
    ...((isMysql || name.endsWith(nondeterministic)) && { isLoose: true }),
    ...(isMysql ? mysqlRulesOf(name) : postgresqlRulesOf(name)),
  };
  if (known.size < knownMax) known.set(name, collation);
  return collation;
}

/** Takes ICU's names, such as `de-x-icu`, and those of the C library, such as `en_US.utf8`. */
export function localeOf(name: string): string | undefined {
  // English has the root order, while `und` would select the machine's language.
  const tag = name
    .replace(/-x-icu$|\.(?:utf-?8|iso[-\d]+)$/i, "")
    .replaceAll("_", "-")
    .replace(/^(?:und|unicode|English-.*)\b/i, "en");
  try {
    return Intl.Collator.supportedLocalesOf(tag)[0];
  } catch {
    // It is not a language tag.
    return undefined;
  }
}

function postgresqlRulesOf(name: string): Rules | undefined {
  const [locale, options = "ks-level3"] = localeOf(name.replace(nondeterministic, ""))?.split("-u-") ?? [];
  const language = locale && findLanguage(locale);
  const strength = /^ks-level([123])$/.exec(options)?.[1];
  if (!language || strength === undefined) return undefined;
  // In glibc, spaces, punctuation and symbols only break ties.
  const rules = unicodeRules(language, Number(strength) as Strength, /^[a-z]{2,3}_[A-Z]{2}(?:\.|$)/.test(name));
  if (name.endsWith(nondeterministic)) return rules;
  // PostgreSQL breaks ties by the bytes.
  return { ...rules, version: `${rules.version} bytes`, keyOf: (text) => rules.keyOf(text) + levelEnd + text };
}

function mysqlRulesOf(name: string): Rules | undefined {
  const rules = unpaddedMysqlRulesOf(name.replace("_nopad", ""));
  return rules && (/_0900_|_nopad_/.test(name) ? rules : ignoringPadding(rules));
}

/** Each character set contains all characters of the sets before it. */
const mysqlCharacterSets = [/^ascii_\w+$/, /^latin1_\w+$/, /^utf8(?:mb3)?_\w+$/, /^utf8mb4_\w+$/];

/** Of two columns, MySQL takes the collation of the larger character set, or else a binary one. Otherwise it fails. */
export function prevailingInMysql(one: Collation, other: Collation): Collation | undefined {
  const rankOf = ({ name }: Collation): number => {
    const set = mysqlCharacterSets.findIndex((pattern) => pattern.test(name));
    return set < 0 ? Number.NaN : 2 * set + Number(name.endsWith("_bin"));
  };
  const difference = rankOf(one) - rankOf(other);
  return difference > 0 ? one : difference < 0 ? other : undefined;
}

function unpaddedMysqlRulesOf(name: string): Rules | undefined {
  const byCharacter = (version: string, keyOf: (text: string) => string): Rules => ({
    version,
    keyOf,
    prefixOf: keyOf,
  });
  if (/^(?:utf8(?:mb[34])?|ascii|latin1)_bin$/.test(name)) return byCharacter("bin", (text) => text);
  if (/^utf8(?:mb[34])?_general_ci$/.test(name)) return byCharacter("general-1", generalWeightsOf);
  if (name === "ascii_general_ci") return byCharacter("ascii-1", asciiWeightsOf);
  if (name === "latin1_swedish_ci") return byCharacter("swedish-1", swedishWeightsOf);
  if (/^utf8(?:mb[34])?_unicode_ci$/.test(name)) {
    const { version, keyOf, prefixOf } = unicodeRules("und", 1);
    return {
      version: `${version} uca-4`,
      keyOf: (text) => keyOf(withOlderLetters(text)),
      prefixOf: (text) => prefixOf(withOlderLetters(text)),
    };
  }
  const levels = /^utf8(?:mb[34])?_(?:unicode_520_ci|(?:0900|uca1400)_(ai_ci|as_ci|as_cs))$/.exec(name);
  return levels ? unicodeRules("und", levels[1] === "as_cs" ? 3 : levels[1] === "as_ci" ? 2 : 1) : undefined;
}

/** The weights are loaded with the first key. */
function unicodeRules(
  language: string,
  strength: Strength,
  ignoresSymbols = false,
): Rules & Record<"keyOf" | "prefixOf", (text: string) => string> {
  const id = ignoresSymbols ? `${language} glibc` : language;
  const keys = (): UnicodeKeys => {
    const found = keysByLanguage.get(id);
    return found ?? (keysByLanguage.set(id, new UnicodeKeys(language, ignoresSymbols)).get(id) as UnicodeKeys);
  };
  return {
    version: `${weightsVersion} ${id} ${strength}`,
    keyOf: (text) => keys().keyOf(text, strength),
    prefixOf: (text) => keys().prefixOf(text),
    compareLetters: (one, other) => keys().compareLetters(one, other),
  };
}

/** Spaces at the end do not count, as for `char(n)`. */
export function ignoringPadding<Given extends Rules>(rules: Given): Given {
  const { version, keyOf, prefixOf, compareLetters } = rules;
  if (keyOf === undefined || version?.endsWith(" padded")) return rules;
  return {
    ...rules,
    version: version && `${version} padded`,
    keyOf: (text: string) => keyOf(withoutPadding(text)),
    prefixOf: prefixOf && ((text: string) => prefixOf(withoutPadding(text))),
    compareLetters:
      compareLetters && ((one: string, other: string) => compareLetters(withoutPadding(one), withoutPadding(other))),
  };
}
