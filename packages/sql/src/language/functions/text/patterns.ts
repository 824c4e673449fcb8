/**
 * The functions with regular expressions. RE2 runs them in linear time. It has no backreferences and no lookaround, and
 * throws an error that states so.
 */
import { checkedRe2Pattern } from "@samsa/env";
import { RE2JS } from "re2js";
import { memoizeLast } from "../collections/memoize-last.ts";
import { type FunctionImplementation, type SqlFunction, typedScalar } from "../sql-function.ts";

export const regexpFunctions: readonly SqlFunction[] = [
  ...extracting("REGEXP_EXTRACT", "VARCHAR", "the first match", (compile) => {
    return (pattern: string, text: string, group = 0) => {
      const matcher = compile(pattern).matcher(text);
      return matcher.find() && group <= matcher.groupCount() ? matcher.group(group) : null;
    };
  }),
  ...extracting("REGEXP_EXTRACT_ALL", "ARRAY<VARCHAR>", "all matches", (compile) => {
    return (pattern: string, text: string, group = 0) => {
      const matcher = compile(pattern).matcher(text);
      if (group > matcher.groupCount()) return null;
      const found: (string | null)[] = [];
      while (matcher.find()) found.push(matcher.group(group));
      return found;
    };
  }),
  withPattern(
    "REGEXP_REPLACE",
    ["VARCHAR", "VARCHAR", "VARCHAR"],
    "VARCHAR",
    "Replaces all matches of the regular expression by the third argument, where $1 is the first group.",
    (compile) => (text: string, pattern: string, replacement: string) => {
      return compile(pattern).matcher(text).replaceAll(replacement, true);
    },
  ),
  withPattern(
    "REGEXP_SPLIT_TO_ARRAY",
    ["VARCHAR", "VARCHAR"],
    "ARRAY<VARCHAR>",
    "Splits the text at the matches of the regular expression. An empty one splits between all characters.",
    (compile) => (text: string, pattern: string) => {
      return pattern === "" && text !== "" ? [...text] : compile(pattern).split(text, -1);
    },
  ),
];

function extracting(
  name: string,
  result: string,
  found: string,
  create: (compile: (pattern: string) => RE2JS) => FunctionImplementation,
): readonly SqlFunction[] {
  const description = `Returns ${found} of the regular expression, which is the first argument, in the second argument.`;
  return [
    withPattern(name, ["VARCHAR", "VARCHAR"], result, description, create),
    withPattern(
      name,
      ["VARCHAR", "VARCHAR", "INT"],
      result,
      `${description} The third argument selects a group.`,
      create,
    ),
  ];
}

function withPattern(
  name: string,
  parameters: readonly string[],
  result: string,
  description: string,
  create: (compile: (pattern: string) => RE2JS) => FunctionImplementation,
): SqlFunction {
  const prepare = () => create(memoizeLast((pattern) => RE2JS.compile(checkedRe2Pattern(pattern))));
  return typedScalar(name, parameters, result, prepare, { description });
}
