/**
 * Builds the *domain* of a correlated subquery: the distinct values of the outer columns that the subquery reads. The
 * subquery is then computed for all these values at once, and joined back to the outer rows. For example, the domain of
 * `(SELECT … WHERE r.day <= o.day)` is `SELECT DISTINCT o.day FROM orders o`.
 */

import { aggregate, rename } from "./build.ts";
import { withFacts } from "./facts.ts";
import { completeSides } from "./join-facts.ts";
import type { Relation } from "./relation.ts";
import { type Column, columnComparison, isSubset, type Scalar } from "./scalar.ts";

/** A subquery's plan without outer references, and the conditions that join it with the outer rows. */
export interface Decorrelated {
  readonly relation: Relation;
  readonly conditions: readonly Scalar[];
}

/** Returns the distinct values of the wanted columns that the relation has. It may include values that a join drops. */
export function domainOf(relation: Relation, wanted: readonly Column[]): Relation {
  const columns = relation.columns.filter((column) => wanted.includes(column));
  const source = sourceOf(relation, columns);
  return isSubset(source.columns, columns) ? source : aggregate(source, columns);
}

/** Leaves out the joins that the columns do not come from, because each use of a node can need its own state. */
function sourceOf(node: Relation, columns: readonly Column[]): Relation {
  if (node.type === "filter") {
    const input = sourceOf(node.input, columns);
    const conditions = node.conditions.filter(({ inputs }) => isSubset(inputs, input.columns));
    return conditions.length === 0 ? input : withFacts({ type: "filter", input, conditions });
  }
  const unpadded = node.type === "join" ? [node.left, node.right].slice(0, completeSides[node.kind]) : [];
  const inputs = node.type === "extend" || node.type === "expand" ? [node.input] : unpadded;
  const input = inputs.find((each) => isSubset(columns, each.columns));
  return input === undefined ? node : sourceOf(input, columns);
}

/** Replaces the domain's columns by copies, so that the plan can be joined with one that has the originals. */
export function detachDomain(input: Relation, domain: Relation): Decorrelated & { readonly copies: readonly Column[] } {
  const copies = new Map(domain.columns.map((column) => [column, { name: column.name, type: column.type }]));
  return {
    relation: rename(input, copies),
    copies: [...copies.values()],
    conditions: [...copies].map(([left, right]) => columnComparison({ operator: "IS NOT DISTINCT FROM", left, right })),
  };
}
