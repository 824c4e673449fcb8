/** Finds the joins that compare all pairs of their rows, so that rules can avoid them and CREATE can warn. */
import type { Join, Relation } from "./relation.ts";
import { isSubset } from "./scalar.ts";
import { inputsOf } from "./traverse.ts";

export function crossProductsOf(node: Relation): Join[] {
  return [...inputsOf(node).flatMap(crossProductsOf), ...(node.type === "join" && isCrossProduct(node) ? [node] : [])];
}

/** A join by an inequality is none, as it reads only a range. Nor is an EXISTS (a mark join) without conditions. */
export function isCrossProduct({ kind, left, right, comparisons, conditions }: Join): boolean {
  if (comparisons.length > 0 || (kind === "mark" && conditions.length === 0)) return false;
  return !isBounded(left) && !isBounded(right);
}

/** Whether the query's text bounds the rows: as with a total, VALUES, LIMIT or a lookup by key. */
function isBounded(node: Relation): boolean {
  if (node.type === "scan") return false;
  const fixed = node.type === "filter" ? node.conditions.flatMap(({ restriction }) => restriction?.column ?? []) : [];
  if (node.keys.some((key) => isSubset(key, fixed))) return true;
  if (node.type === "ordered" && node.partitionBy.length === 0 && node.calls.some(({ limit }) => limit !== undefined))
    return true;
  return inputsOf(node).every(isBounded);
}

export function crossProductWarnings(plan: Relation): string[] {
  const sourcesOf = (node: Relation): string[] =>
    node.type === "scan" ? [node.source.name] : [...new Set(inputsOf(node).flatMap(sourcesOf))];
  const warnings = crossProductsOf(plan).map(
    ({ left, right }) =>
      `The join of ${sourcesOf(left).join(", ")} with ${sourcesOf(right).join(", ")} is a cross product: one task pairs each row with all rows of the other side. If both can be large, add an equality between them.`,
  );
  return [...new Set(warnings)];
}
