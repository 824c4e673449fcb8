/**
 * Decorrelates any subquery by computing it for its whole *domain* at once. The domain is the distinct values of the
 * outer columns that the subquery reads. It is joined below the nodes that read these columns, and partitions the nodes
 * above. This is the general unnesting of Neumann and Kemper.
 *
 *     TOP 1 ORDER BY r.day DESC          TOP 1 PARTITION BY o.day ORDER BY r.day DESC
 *       FILTER r.day <= o.day     ─▶       JOIN ON r.day <= o.day
 *         READ rates r                       DISTINCT o.day (READ orders o)
 *                                            READ rates r
 */
import { extend, isSingleRow } from "../relations/build.ts";
import { detachDomain } from "../relations/domain.ts";
import { withFacts } from "../relations/facts.ts";
import type { Aggregate, Join, Relation, Union } from "../relations/relation.ts";
import { type Column, columnScalar, computedScalar, type Scalar, tupleScalar, tupleType } from "../relations/scalar.ts";
import { dependsOn, mapInputs } from "../relations/traverse.ts";
import { joinScalarAggregate } from "./join-scalar-aggregate.ts";
import { join, placeJoinCondition } from "./place-join-condition.ts";
import { filter } from "./push-down-filter.ts";

/** The result has the columns of the node and of the domain. */
export function pushDownDomain(node: Relation, domain: Relation): Relation {
  if (isSingleRow(node)) return domain;
  if (!dependsOn(node, domain)) return join("inner", domain, node, []);
  switch (node.type) {
    case "filter":
      return node.conditions.reduce(filter, pushDownDomain(node.input, domain));
    case "aggregate":
      return node.groupBy.length === 0 ? joinScalarAggregate(domain, node) : intoAggregate(node, domain);
    case "ordered":
      return withFacts({
        ...node,
        input: pushDownDomain(node.input, domain),
        partitionBy: [...domain.columns, ...node.partitionBy],
      });
    case "union":
      return intoUnion(node, domain);
    case "join":
      return node.kind === "full" ? intoFullJoin(node, domain) : intoJoin(node, domain);
    default:
      return mapInputs(node, (input) => pushDownDomain(input, domain));
  }
}

function intoAggregate(node: Aggregate, domain: Relation): Relation {
  const input = pushDownDomain(node.input, domain);
  const calls = input.isAppendOnly
    ? node.calls
    : node.calls.map((call) => ({ ...call, accumulator: call.withRetractions ?? call.accumulator }));
  return withFacts({ ...node, input, calls, groupBy: [...domain.columns, ...node.groupBy] });
}

function intoUnion(node: Union, domain: Relation): Relation {
  const branches = node.branches.map((branch) => {
    const unique = tupleScalar([...branch.columns.slice(-1), ...domain.columns].map(columnScalar));
    const [input, key] = extend(pushDownDomain(branch.input, domain), unique);
    return { input, columns: [...branch.columns, ...domain.columns, key] };
  });
  return withFacts({
    ...node,
    branches,
    columns: [...node.columns, ...domain.columns, { name: "row", type: tupleType }],
  });
}

function intoJoin(node: Join, domain: Relation): Relation {
  if (!dependsOn(node.right, domain)) return rejoin(node, pushDownDomain(node.left, domain), node.right);
  const right = pushDownDomain(node.right, domain);
  if (node.kind === "inner" && !dependsOn(node.left, domain)) return rejoin(node, node.left, right);
  const { relation, conditions } = detachDomain(right, domain);
  return rejoin(node, pushDownDomain(node.left, domain), relation, conditions);
}

/** Either side can be padded with NULLs, so the outer values come from the side that has a row. */
function intoFullJoin(node: Join, domain: Relation): Relation {
  const right = detachDomain(pushDownDomain(node.right, domain), domain);
  const joined = detachDomain(
    rejoin(node, pushDownDomain(node.left, domain), right.relation, right.conditions),
    domain,
  );
  return domain.columns.reduce((input, column, index) => {
    const sides = [joined, right].map(({ copies }) => columnScalar(copies[index] as Column));
    const definition = computedScalar(column.name, column.type, sides, ([one, other]) => one ?? other ?? null);
    return withFacts({ type: "extend", input, column, definition });
  }, joined.relation);
}

/** The conditions are placed again, because the outer columns are the join's own now. */
function rejoin(node: Join, left: Relation, right: Relation, added: readonly Scalar[] = []): Relation {
  return withFacts([...added, ...node.conditions].reduce(placeJoinCondition, { ...node, left, right, conditions: [] }));
}
