/**
 * A left join becomes an inner join if a filter drops all rows that the join pads with NULLs. A condition does that if
 * it is *strict* in a right column: NULL in that column makes the condition NULL.
 *
 *     FILTER b.n > 0                       FILTER b.n > 0
 *       LEFT JOIN ON a.x = b.x      ─▶       JOIN ON a.x = b.x
 */
import type { Join } from "../relations/relation.ts";
import type { Scalar } from "../relations/scalar.ts";

export function reduceOuterJoin(node: Join, { strictIn = [] }: Scalar): Join {
  const rejectsPadding = node.kind === "left" && strictIn.some((column) => node.right.columns.includes(column));
  return rejectsPadding ? { ...node, kind: "inner" } : node;
}
