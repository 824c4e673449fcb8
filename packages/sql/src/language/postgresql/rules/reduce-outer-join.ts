/**
 * A left join is an inner join if a filter drops all its padded rows.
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
