/** Compares parts of statements without their layout, comments, quotes and the case of their keywords. */

import type { WithClauseProperty } from "../../../common/parser/tree.ts";
import { nameOfProperty } from "../../../language/sources/source-properties.ts";

const spellingKeys = new Set([
  "at",
  "token",
  "written",
  "text",
  "queryText",
  "notices",
  "isReplacing",
  "isIfNotExists",
  "restartNumber",
  "sequence",
]);

function canonicalText(tree: unknown): string {
  return JSON.stringify(tree, (key, value: unknown) => {
    if (spellingKeys.has(key) || value === false || (key === "schema" && value === "public")) return undefined;
    const part = key === "properties" ? Object.fromEntries((value as WithClauseProperty[]).map(entryOf)) : value;
    if (typeof part !== "object" || part === null || Array.isArray(part)) return part;
    return Object.fromEntries(Object.entries(part).sort(([one], [other]) => (one < other ? -1 : 1)));
  });
}

const entryOf = (property: WithClauseProperty) => [nameOfProperty(property), property.value] as const;

export const isSameSyntax = (one: unknown, other: unknown): boolean => canonicalText(one) === canonicalText(other);
