/**
 * Turns a LATERAL join, whose right input reads columns of the left input, into a plain join. The right input's nodes
 * that take one row at a time move above the join. The rest is *decorrelated*: rewritten to read no outer column.
 *
 *     JOIN LATERAL                        EXTEND a.n * b.n
 *       READ a                              JOIN ON b.x = a.x
 *       EXTEND a.n * b.n           ─▶         READ a
 *         FILTER b.x = a.x (READ b)           READ b
 */
import { hasExactlyOneRow, isSingleRow } from "../relations/build.ts";
import { crossProductsOf } from "../relations/cross-products.ts";
import { type Decorrelated, detachDomain, domainOf } from "../relations/domain.ts";
import { withFacts } from "../relations/facts.ts";
import type { Relation } from "../relations/relation.ts";
import type { Scalar } from "../relations/scalar.ts";
import { dependsOn, outerColumnsOf } from "../relations/traverse.ts";
import { joinScalarAggregate } from "./join-scalar-aggregate.ts";
import { orderJoins } from "./order-joins.ts";
import { join } from "./place-join-condition.ts";
import { pullUpCorrelation } from "./pull-up-correlation.ts";
import { pushDownDomain } from "./push-down-domain.ts";
import { filter } from "./push-down-filter.ts";

export function unnestLateralJoin(
  kind: "inner" | "left",
  left: Relation,
  right: Relation,
  conditions: readonly Scalar[] = [],
): Relation {
  if (!dependsOn(right, left)) return join(kind, left, right, conditions);
  if (kind === "inner" || (conditions.length === 0 && hasExactlyOneRow(right)))
    return conditions.reduce(filter, innerJoin(left, right));
  const plain = decorrelate(right, left);
  return join(kind, left, plain.relation, [...plain.conditions, ...conditions]);
}

/**
 * Prefers to pull the correlated conditions up into the join. The other way computes the subquery for all distinct
 * outer values (their *domain*), which needs state of its own. It is used if pulling fails, or leaves more cross
 * products.
 */
export function decorrelate(inner: Relation, outer: Relation): Decorrelated {
  const products = ({ relation }: Decorrelated): number => crossProductsOf(orderJoins(relation)).length;
  const pulled = pullUpCorrelation(inner, outer);
  if (pulled !== undefined && (pulled.conditions.length === 0 || products(pulled) === 0)) return pulled;
  const domain = domainOf(outer, outerColumnsOf(inner));
  const pushed = detachDomain(pushDownDomain(inner, domain), domain);
  return pulled !== undefined && products(pulled) <= products(pushed) ? pulled : pushed;
}

function innerJoin(left: Relation, right: Relation): Relation {
  if (isSingleRow(right)) return left;
  if (!dependsOn(right, left)) return join("inner", left, right, []);
  if (right.type === "filter") return right.conditions.reduce(filter, innerJoin(left, right.input));
  if (right.type === "extend" || right.type === "expand")
    return withFacts({ ...right, input: innerJoin(left, right.input) });
  if (right.type === "aggregate" && right.groupBy.length === 0) return joinScalarAggregate(left, right);
  const { relation, conditions } = decorrelate(right, left);
  return join("inner", left, relation, conditions);
}
