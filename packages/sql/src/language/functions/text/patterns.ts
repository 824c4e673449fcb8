/**
 * The functions with regular expressions. RE2 runs them in linear time. It has no backreferences and no lookaround, and
 * throws an error that states so.
 */

import { checkedRe2Pattern } from "@samsa/env";
import { RE2JS } from "re2js";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { memoizeLast } from "../collections/memoize-last.ts";
import { type ScalarFunction, type SqlFunction, typedScalar } from "../sql-function.ts";

export const regexpFunctions: readonly SqlFunction[] = [
  ...extracting("REGEXP_EXTRACT", "VARCHAR", firstMatch, "the first match"),
  ...extracting("REGEXP_EXTRACT_ALL", "ARRAY<VARCHAR>", allMatches, "all matches"),
  typedScalar("REGEXP_REPLACE", ["VARCHAR", "VARCHAR", "VARCHAR"], "VARCHAR", compiling(replace), {
    description: "Replaces all matches of the regular expression by the third argument, where $1 is the first group.",
  }),
  typedScalar("REGEXP_SPLIT_TO_ARRAY", ["VARCHAR", "VARCHAR"], "ARRAY<VARCHAR>", compiling(split), {
    description:
      "Splits the text at the matches of the regular expression. An empty one splits between all characters.",
  }),
];

type Compile = (pattern: string) => RE2JS;
type Search = (compile: Compile, ...values: never[]) => SqlValue;

/** Each call in a statement keeps the pattern that it has compiled last. */
function compiling(search: Search): ScalarFunction["create"] {
  const compile: Compile = (pattern) => RE2JS.compile(checkedRe2Pattern(pattern));
  return () => search.bind(undefined, memoizeLast(compile));
}

function extracting(name: string, result: string, search: Search, found: string): readonly SqlFunction[] {
  const description = `Returns ${found} of the regular expression, which is the first argument, in the second argument.`;
  return [
    typedScalar(name, ["VARCHAR", "VARCHAR"], result, compiling(search), { description }),
    typedScalar(name, ["VARCHAR", "VARCHAR", "INT"], result, compiling(search), {
      description: `${description} The third argument selects a group.`,
    }),
  ];
}

function firstMatch(compile: Compile, pattern: string, text: string, group = 0): string | null {
  const matcher = compile(pattern).matcher(text);
  return matcher.find() && group <= matcher.groupCount() ? matcher.group(group) : null;
}

function allMatches(compile: Compile, pattern: string, text: string, group = 0): (string | null)[] | null {
  const matcher = compile(pattern).matcher(text);
  if (group > matcher.groupCount()) return null;
  const found: (string | null)[] = [];
  while (matcher.find()) found.push(matcher.group(group));
  return found;
}

function replace(compile: Compile, text: string, pattern: string, replacement: string): string {
  return compile(pattern).matcher(text).replaceAll(replacement, true);
}

function split(compile: Compile, text: string, pattern: string): string[] {
  return pattern === "" && text !== "" ? [...text] : compile(pattern).split(text, -1);
}
