/**
 * Fixes the meaning of time literals when a view without stored rows is created. In PostgreSQL, `at > '2026-03-01'` is
 * the midnight of the view's author, in any reader's zone. So the query is planned once to see which literals are read
 * as a `timestamptz`, and these get an offset from UTC.
 */

import type { Expression } from "../../common/parser/expression-tree.ts";
import type { Query } from "../../common/parser/query-tree.ts";
import { postgresqlTypes } from "../../common/values/postgresql-types.ts";
import type { CompiledExpression } from "../expressions/compiled.ts";
import type { PlanObserver } from "../expressions/compiler.ts";
import type { CreatePlainView } from "../planning/plain-view.ts";
import type { PlanContext } from "../planning/plan-context.ts";
import { isComparison } from "./expressions/comparisons.ts";
import { cast, isUntyped } from "./expressions/conversions.ts";
import { hasInstants, lacksZone, shiftedFor } from "./expressions/stored-zone.ts";
import { allNodes, nameOfNode } from "./parser/nodes.ts";
import { planStandardQuery } from "./plan-query.ts";

/** Like a comparison, these give a literal the type of their other operands. */
const unifyingNames = ["between", "in", "is distinct", "-", "COALESCE", "GREATEST", "LEAST", "NULLIF"];

const isLocalLiteral = (node: ReturnType<typeof allNodes>[number]): boolean =>
  node.type === "text" && lacksZone(node.value);

/** Returns the view's query with an offset in each such literal. `context` has the zone of the author's session. */
export function withLiteralOffsets(create: CreatePlainView, context: PlanContext): Query {
  if (!allNodes(create.query).some(isLocalLiteral)) return create.query;
  const query = structuredClone(create.query);
  /** By their positions, because the binder copies nodes. */
  const literals = new Map<number, CompiledExpression>();
  const observer: PlanObserver = {
    expression(node, operands, result) {
      if (!readsInstants(node, [...operands.values()], result)) return;
      for (const [operand, value] of operands) if (isLocalLiteral(operand)) literals.set(operand.at.start, value);
    },
    slot() {},
    sort() {},
  };
  const { timeZone = "UTC" } = planStandardQuery({ ...create, query }, { ...context, observer }, "pull");
  const { timestamptz, text } = postgresqlTypes;
  for (const literal of allNodes(query).filter(isLocalLiteral)) {
    const given = literals.get(literal.at.start);
    if (given === undefined) continue;
    Object.assign(literal, { value: cast(shiftedFor(given, timestamptz, timeZone), text).evaluate([]) });
  }
  return query;
}

function readsInstants(node: Expression, operands: readonly CompiledExpression[], result: CompiledExpression): boolean {
  const name = nameOfNode(node);
  if (name === "cast") return result.type?.kind === "TIMESTAMP" && hasInstants(result.type);
  if (!unifyingNames.includes(name) && !isComparison(name)) return false;
  const typed = operands.filter((each) => !isUntyped(each));
  return typed.length > 0 && typed.every(({ type }) => hasInstants(type));
}
