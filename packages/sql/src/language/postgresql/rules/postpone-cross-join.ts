/**
 * Two tables that an equality links are joined first, so that a later condition can spare the product with a third.
 *
 *     JOIN ON a.x = c.x               JOIN ON TRUE
 *       JOIN ON TRUE (a, b)    ─▶       JOIN ON a.x = c.x (a, c)
 *       c                               b
 */
import type { Join } from "../relations/relation.ts";
import { isSubset, type Scalar } from "../relations/scalar.ts";
import { join } from "./place-join-condition.ts";

export function postponeCrossJoin(node: Join, condition: Scalar): Join | undefined {
  const { left, right } = node;
  const isCross = ({ kind, comparisons }: Join): boolean => kind === "inner" && comparisons.length === 0;
  if (left.type !== "join" || !isCross(node) || !isCross(left)) return undefined;
  const linked = [left.left, left.right].find(({ columns }) =>
    isSubset(condition.inputs, [...columns, ...right.columns]),
  );
  return (
    linked && {
      ...node,
      left: join("inner", linked, right, [condition]),
      right: linked === left.left ? left.right : left.left,
      conditions: [...left.conditions, ...node.conditions],
    }
  );
}
