/**
 * A join that adds columns to each row moves above a top-N that does not read them. So the subqueries of a select list
 * are computed only for the rows of the result. This rule is for one-off SELECTs: a view would store both inputs
 * anyway.
 *
 *     TOP 50 ORDER BY i.modified              LEFT JOIN ON c.issue = i.id
 *       LEFT JOIN ON c.issue = i.id    ─▶       TOP 50 ORDER BY i.modified
 *         READ issues i                           READ issues i
 *         AGGREGATE count(*) BY c.issue         AGGREGATE count(*) BY c.issue
 */
import { withFacts } from "../relations/facts.ts";
import type { Extend, Filter, Join, Relation } from "../relations/relation.ts";
import { isSubset } from "../relations/scalar.ts";
import { columnsReadBy, inputsOf, mapInputs } from "../relations/traverse.ts";

type Movable = (Extend | Filter | Join) & Relation;

export function postponeSubqueries(plan: Relation): Relation {
  const node = mapInputs(plan, postponeSubqueries);
  if (node.type !== "ordered" || node.session || node.calls.every(({ limit }) => limit === undefined)) return node;
  const sorted = [...node.partitionBy, ...node.order.map(({ column }) => column)];
  const needed = new Set([...sorted, ...node.calls.flatMap(({ inputs }) => inputs)]);
  const [kept, postponed]: [Movable[], Movable[]] = [[], []];
  let base = node.input;
  while (isMovable(base)) {
    const current = base;
    const input = inputsOf(current)[0] as Relation;
    const isNeeded =
      current.type === "filter" || current.columns.some((each) => needed.has(each) && !input.columns.includes(each));
    (isNeeded ? kept : postponed).unshift(current);
    const compared = current.type === "join" ? current.comparisons.map(({ left }) => left) : [];
    if (isNeeded) for (const column of [...compared, ...columnsReadBy(current)]) needed.add(column);
    base = input;
  }
  if (!postponed.some(({ type }) => type === "join")) return node;
  return postponed.reduce(attach, withFacts({ ...node, input: kept.reduce(attach, base) }));
}

/** Whether the node returns each row of its first input exactly once, or is a filter. */
function isMovable(node: Relation): node is Movable {
  if (node.type !== "join") return node.type === "extend" || node.type === "filter";
  return node.kind === "mark" || (node.kind === "left" && node.keys.some((key) => isSubset(key, node.left.columns)));
}

function attach(input: Relation, current: Movable): Relation {
  return withFacts(current.type === "join" ? { ...current, left: input } : { ...current, input });
}
