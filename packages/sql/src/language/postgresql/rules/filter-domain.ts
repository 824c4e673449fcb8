/**
 * A LATERAL subquery is computed for its *domain*: the distinct values of the outer columns that it reads. A condition
 * over these columns also filters the domain. So `o.n <> 0` can guard a division by `o.n` in the subquery.
 *
 *     FILTER o.n <> 0                           FILTER o.n <> 0
 *       JOIN                                      JOIN
 *         READ orders o                  ─▶         READ orders o
 *         subquery (DISTINCT o.n)                   subquery (FILTER o.n <> 0 (DISTINCT o.n))
 */
import type { Join } from "../relations/relation.ts";
import type { Scalar } from "../relations/scalar.ts";
import { mapInputs } from "../relations/traverse.ts";
import { filter } from "./push-down-filter.ts";

export function filterDomain(node: Join, condition: Scalar): Join {
  const { right } = node;
  const { inputs } = condition;
  // Only `detachDomain` renames columns that the other input has too.
  const hasDomain = right.type === "rename" && inputs.length > 0 && inputs.every((column) => right.renamed.has(column));
  return hasDomain ? { ...node, right: mapInputs(right, (input) => filter(input, condition)) } : node;
}
