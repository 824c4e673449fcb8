/**
 * A filter with an upper bound on a rank, such as `row_number()`, turns the window node that computes the rank into a
 * top-N. That node does not number the rows beyond the bound.
 *
 *     FILTER rank <= 3
 *       OVER ORDER BY votes      ─▶     TOP 3 ORDER BY votes
 */
import { withFacts } from "../relations/facts.ts";
import type { Ordered, Relation } from "../relations/relation.ts";
import { comparisonAcross, type Scalar, withoutRow } from "../relations/scalar.ts";

export function rankFilterToTopN(node: Ordered, condition: Scalar): Relation | undefined {
  const { calls } = node;
  const across = comparisonAcross(
    condition,
    calls.map(({ column }) => column),
  );
  if (across === undefined || across.left.column === undefined || calls.some(({ ranking }) => ranking === undefined))
    return undefined;
  const { operator, left, right } = across;
  const constant = withoutRow(right);
  const bound = constant.isLiteral ? constant.evaluate([]) : null;
  if (typeof bound !== "number" || operator.startsWith(">")) return undefined;
  const limit = operator === "<" ? bound - 1 : bound;
  const limited = calls.map((call) =>
    call.column === left.column ? { ...call, limit: Math.min(limit, call.limit ?? limit) } : call,
  );
  const input = withFacts({ ...node, calls: limited });
  return operator.startsWith("<") || limit === 1
    ? input
    : withFacts({ type: "filter", input, conditions: [condition] });
}
