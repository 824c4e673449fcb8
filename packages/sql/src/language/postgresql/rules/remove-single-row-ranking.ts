/**
 * A partition by a unique key has one row, which needs no sorted state. Query builders add LIMIT 1 to such lookups.
 *
 *     TOP 1 PARTITION BY id          EXTEND row_number = 1
 *       READ users            ─▶       READ users
 */
import { withFacts } from "../relations/facts.ts";
import type { Ordered, Relation } from "../relations/relation.ts";
import { constantScalar, isSubset } from "../relations/scalar.ts";

export function removeSingleRowRanking(node: Ordered): Relation {
  const keepsFirst = node.calls.every(({ ranking, limit = 1 }) => ranking !== undefined && limit >= 1);
  if (!keepsFirst || !node.input.keys.some((key) => isSubset(key, node.partitionBy))) return withFacts(node);
  return node.calls.reduce(
    (input, { column }) => withFacts({ type: "extend", input, column, definition: constantScalar(column.type, 1) }),
    node.input,
  );
}
