/**
 * PostgreSQL's LIKE and regular expressions. RE2 runs the latter in linear time, without backreferences and lookaround.
 * `prepared(names, parameters, compile)` defines a function that gets its compiled arguments once. A `strict`
 * expression is NULL if an argument is. A *loose* collation takes different texts as equal.
 */

import { messageOf } from "@samsa/env";
import { RE2JS } from "re2js";
import { conditionError } from "../../../../common/parser/sql-state.ts";
import { withCollationOf } from "../../../../common/values/collations/collated-types.ts";
import { checkTextLength, checkValueSize } from "../../../../common/values/limits.ts";
import type { SqlType } from "../../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../../common/values/sql-value.ts";
import type { Overload } from "../../../expressions/calls/overload.ts";
import { type CompiledExpression, compiledLiteral } from "../../../expressions/compiled.ts";
import { likeMatcher } from "../../../expressions/like.ts";
import { constantOf, prepareOnce, strict } from "../evaluation.ts";
import { byDatabaseSettings, onlyPostgresql, prepared, unlessUserDefined } from "../overloads.ts";
import { caseRulesOf } from "../texts.ts";
import { types } from "../types.ts";
import { foldingIn, mysqlCollationOf } from "./loose-searches.ts";
import { compileSimplePattern, isSimpleText } from "./simple-patterns.ts";

export function like(
  operator: string,
  value: CompiledExpression,
  pattern: CompiledExpression,
  escapeSign = "\\",
  caseRules?: string,
): CompiledExpression {
  if ([...escapeSign].length > 1) throw conditionError("invalid_escape_sequence", "ESCAPE requires one character.");
  const { collation } = withCollationOf([value, pattern], types.text);
  const inCase = operator === "ILIKE" ? caseRulesOf(caseRules).lower : (text: string) => text;
  const inCollation = collation?.isLoose ? foldingIn(collation, `%_${escapeSign}`) : undefined;
  const fold = inCollation ? (text: string) => inCollation(inCase(text)) : inCase;
  const matcherOf = prepareOnce(pattern, (text) => {
    if (escapeSign !== "" && text.replaceAll(escapeSign + escapeSign, "\0").endsWith(escapeSign))
      throw conditionError("invalid_escape_sequence", "The pattern of LIKE cannot end with its escape character.");
    return likeMatcher(fold(text), fold(escapeSign));
  });
  return strict(types.boolean, [value, pattern], (text: string, searched: string) => matcherOf(searched)(fold(text)));
}

/** PostgreSQL's escapes that RE2 spells differently, or limits to ASCII. */
const escapes: Readonly<Record<string, string>> = {
  y: "\\b",
  Y: "\\B",
  b: "\\x08",
  B: "\\\\",
  Z: "\\z",
  w: "[\\pL\\d_]",
  W: "[^\\pL\\d_]",
};

function compilePattern(pattern: string, flags: string): RE2JS {
  let isInClass = false;
  const translated = pattern.replaceAll(/\\(.)|\[:\w+:\]|\[\^?\]?|\]/gs, (token, letter?: string) => {
    if (letter === undefined) {
      isInClass = token !== "]";
      return token;
    }
    return isInClass ? token.replace("\\w", "\\pL\\d_") : (escapes[letter] ?? token);
  });
  // PostgreSQL takes the longest of several alternatives, unless the pattern asks for short matches.
  const length = /(?<!\\)[*+?}]\?/.test(pattern) ? 0 : RE2JS.LONGEST_MATCH;
  try {
    return RE2JS.compile(
      translated,
      length |
        (flags.includes("i") ? RE2JS.CASE_INSENSITIVE : 0) |
        (flags.includes("n") ? RE2JS.MULTILINE : RE2JS.DOTALL),
    );
  } catch (cause) {
    throw conditionError(
      "invalid_regular_expression",
      `The regular expression is invalid or not supported: ${messageOf(cause)}`,
      { cause },
    );
  }
}

interface Search {
  readonly general: RE2JS;
  readonly simple: RegExp | undefined;
  readonly text: string;
  readonly flags: string;
}

/** The first arguments are the text and the pattern. An optional one has the flags. */
function searching(
  names: string,
  parameters: string,
  result: SqlType,
  call: (search: Search, third: string) => SqlValue,
): Overload {
  return prepared(names, parameters, (...values) => {
    const given = constantOf(
      values[parameters.split(" ").indexOf("text?")] ?? compiledLiteral(types.text, names === "~*" ? "i" : ""),
    );
    if (typeof given !== "string" || /[^gin]/.test(given))
      throw conditionError("feature_not_supported", "The flags must be a constant with the letters g, i and n.");
    // MySQL's regular expressions ignore case in such a collation, but never accents.
    const isCaseless = mysqlCollationOf("A regular expression", values.slice(0, 2))?.name.endsWith("_ci");
    const flags = isCaseless ? `${given}i` : given;
    const compile = prepareOnce(values[1] as CompiledExpression, (pattern) => ({
      general: compilePattern(pattern, flags),
      simple: flags === "" && values[1]?.isLiteral ? compileSimplePattern(pattern) : undefined,
    }));
    return strict(result, values, (text: string, pattern: string, third: string) => {
      const { general, simple } = compile(pattern);
      return call({ general, simple: simple && isSimpleText(text) ? simple : undefined, text, flags }, third);
    });
  });
}

/** The groups of the first match, or the whole match if the pattern has none. */
function firstMatch({ general, simple, text }: Search): (string | null)[] | null {
  if (simple !== undefined) {
    const match = simple.exec(text);
    return match?.slice(match.length > 1 ? 1 : 0) ?? null;
  }
  const matcher = general.matcher(text);
  return matcher.find() ? groupsOf(matcher) : null;
}

function allMatches({ general, text, flags }: Search): (string | null)[][] {
  const matcher = general.matcher(text);
  const matches: (string | null)[][] = [];
  while ((matches.length === 0 || flags.includes("g")) && matcher.find()) {
    matches.push(groupsOf(matcher));
    checkValueSize(matches);
  }
  return matches;
}

function groupsOf(matcher: ReturnType<RE2JS["matcher"]>): (string | null)[] {
  const length = matcher.groupCount();
  return length === 0 ? [matcher.group(0)] : Array.from({ length }, (_, index) => matcher.group(index + 1));
}

function replace({ general, text, flags }: Search, replacement: string): string {
  const matcher = general.matcher(text);
  const expand = (_: string, sign: string): string => {
    const group = sign === "&" ? 0 : Number(sign);
    return sign === "\\" ? sign : (group <= matcher.groupCount() && matcher.group(group)) || "";
  };
  let [result, copied] = ["", 0];
  while (matcher.find()) {
    result += text.slice(copied, matcher.start()) + replacement.replaceAll(/\\([1-9&\\])/g, expand);
    checkTextLength(result.length);
    copied = matcher.end();
    if (!flags.includes("g")) break;
  }
  return result + text.slice(copied);
}

function splitAtMatches({ general, text }: Search): string[] {
  const matcher = general.matcher(text);
  const parts: string[] = [];
  let copied = 0;
  while (matcher.find()) {
    if (matcher.end() === copied || matcher.start() === text.length) continue;
    parts.push(text.slice(copied, matcher.start()));
    copied = matcher.end();
  }
  return [...parts, text.slice(copied)];
}

export const patternFunctions: readonly Overload[] = [
  ...byDatabaseSettings(({ text_case: rules }) => [
    // The padding of a char(n) counts here.
    ...onlyPostgresql(
      ["LIKE", "ILIKE"].map((name) =>
        prepared(name, "char text", (value, pattern) => like(name, value, pattern, undefined, rules)),
      ),
    ),
    ...["LIKE", "ILIKE"].map((name) =>
      prepared(name, "text text text?", (value, pattern, sign) =>
        like(name, value, pattern, constantOf(sign)?.toString(), rules),
      ),
    ),
  ]),
  ...["~,regexp_like", "~*"].map((names) =>
    searching(
      names,
      "text text text?",
      types.boolean,
      ({ general, simple, text }) => simple?.test(text) ?? general.matcher(text).find(),
    ),
  ),
  ...unlessUserDefined([
    searching("SETOF regexp_matches", "text text text?", { kind: "ARRAY", items: types["text[]"] }, allMatches),
    searching("SETOF regexp_split_to_table", "text text text?", types["text[]"], splitAtMatches),
  ]),
  searching("regexp_match", "text text text?", types["text[]"], firstMatch),
  searching("substring", "text text", types.text, (search) => firstMatch(search)?.[0] ?? null),
  searching("regexp_substr", "text text", types.text, ({ general, text }) => {
    const matcher = general.matcher(text);
    return matcher.find() ? matcher.group(0) : null;
  }),
  searching("regexp_replace", "text text text text?", types.text, replace),
  searching("regexp_split_to_array", "text text text?", types["text[]"], splitAtMatches),
  searching("regexp_count", "text text", types.integer, ({ general, text }) => {
    const matcher = general.matcher(text);
    let count = 0;
    while (matcher.find()) count++;
    return count;
  }),
];
