/**
 * Finds the expressions of a view's query that depend on a time zone, such as `date_trunc('day', at)`, or on the order
 * of texts, such as `max(name)`. It plans the query again with an observer that sees the type of each expression. The
 * caller warns of them if the source database has another zone or collation.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { printTextLiteral } from "../../../common/parser/names.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { isInstant } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { CompiledExpression } from "../../../language/expressions/compiled.ts";
import type { CreatePlainView, PlainView } from "../../../language/planning/plain-view.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import { constantOf } from "../../../language/postgresql/expressions/evaluation.ts";
import { unitName } from "../../../language/postgresql/expressions/functions/time-fields.ts";
import { usesZone } from "../../../language/postgresql/expressions/stored-zone.ts";
import { typeName } from "../../../language/postgresql/expressions/types.ts";
import { isClockCall } from "../../../language/postgresql/expressions/volatile.ts";
import { allNodes, nameOfNode } from "../../../language/postgresql/parser/nodes.ts";
import { planStandardQuery } from "../../../language/postgresql/plan-query.ts";
import type { CreateView } from "../../../language/statements/views.ts";

export interface ZoneUse {
  readonly written: string;
  /** It only differs in a zone whose offset is no whole hour. */
  readonly isHourly: boolean;
  /** A cast has the zone of the session that has created the view. */
  readonly isCast: boolean;
  /** The expression for that zone, whatever the session has. */
  readonly rewrite: (zone: string) => string;
}

export interface LocaleUses {
  readonly zone: readonly ZoneUse[];
  /** The texts that are sorted or compared, as they are written. */
  readonly order: readonly string[];
}

type Operands = ReadonlyMap<Expression, CompiledExpression>;

const orderingNames = /^(?:[<>]=?|between|MIN|MAX|GREATEST|LEAST)$/;
const isText = (type: SqlType | null | undefined): boolean =>
  typeName(type ?? null) === "text" && type?.variant !== "uuid";

/** Includes those in the plain views that it reads. */
export function findLocaleUses(create: CreateView, views: readonly PlainView[], context: PlanContext): LocaleUses {
  const all = [usesIn(create, context), ...views.map((view) => usesIn(view.create, context, view))];
  return { zone: all.flatMap(({ zone }) => zone), order: all.flatMap(({ order }) => order) };
}

function usesIn(create: CreateView | CreatePlainView, context: PlanContext, view?: PlainView): LocaleUses {
  const { query, queryText } = create;
  const slice = (start: number, end?: number): string =>
    queryText.slice(start - query.at.start, end && end - query.at.start);
  const zone = new Map<string, ZoneUse>();
  const order = new Set<string>();
  const typesByRange = new Map<string, SqlType | null>();
  const keyOf = ({ at }: SyntaxNode): string => `${at.start} ${at.end}`;
  // The parser drops COLLATE "C", by which a query asks for code points in the database too.
  const noteOrder = ({ at }: SyntaxNode): void => {
    if (!/^\s*COLLATE\b/i.test(slice(at.end)) && !/\bCOLLATE\b/i.test(slice(at.start, at.end)))
      order.add(slice(at.start, at.end));
  };
  const noteZone = (node: Expression, operands: Operands, type: SqlType | null): void => {
    const values = [...operands.values()];
    if (!usesZone(node, values, type)) return;
    const written = slice(node.at.start, node.at.end);
    const unit = unitName(String(constantOf(values[0])));
    const isHourly = /^(?:minute|.*second)$/.test(unit) || (unit === "hour" && nameOfNode(node) === "DATE_TRUNC");
    zone.set(written, {
      written,
      isHourly,
      isCast: node.type === "cast",
      rewrite: (name) => inZone(node, { written, operands, type }, name),
    });
  };
  const isTopSorted = query.limit !== undefined || query.offset !== undefined;
  const observer: PlanContext["observer"] = {
    expression(node, operands, { type }) {
      typesByRange.set(keyOf(node), type);
      if (orderingNames.test(nameOfNode(node)) && [...operands.values()].every((each) => isText(each.type)))
        noteOrder(node);
      noteZone(node, operands, type);
    },
    slot(node, type) {
      typesByRange.set(keyOf(node), type);
      if (node.type === "call" && isClockCall(node)) noteZone(node, new Map(), type);
    },
    sort(node, type) {
      // The order of a view's own rows is not stored.
      if (isText(type) && (isTopSorted || !query.orderBy.some((item) => item.at === node.at))) noteOrder(node);
    },
  };
  planStandardQuery({ ...create, view }, { ...context, observer }, view ? "pull" : "view");
  for (const node of allNodes(query)) {
    if (node.type !== "call") continue;
    const sorted = [...(node.orderBy ?? []), ...(node.withinGroup ?? [])].map(({ value }) => value);
    if (orderingNames.test(node.name.name) && node.arguments !== "*") sorted.push(...node.arguments.slice(0, 1));
    if (sorted.some((each) => isText(typesByRange.get(keyOf(each))))) noteOrder(node);
  }
  return { zone: [...zone.values()], order: [...order] };
}

/** Computes with local times, and makes the result an instant again if it was one. */
function inZone(
  node: Expression,
  { written, operands, type }: { readonly written: string; readonly operands: Operands; readonly type: SqlType | null },
  zone: string,
): string {
  const at = `AT TIME ZONE ${printTextLiteral(zone)}`;
  if (nameOfNode(node) === "LOCALTIMESTAMP") return `(now() ${at})`;
  if (nameOfNode(node) === "CURRENT_DATE")
    return written.includes("(") ? written.replace("(", `((now() ${at})::date, `) : `(now() ${at})::date`;
  // A date before AT TIME ZONE is midnight in the session's zone.
  const isDate = nameOfNode(node) === "TIMEZONE";
  const times = [...operands].filter(([, value]) => (isDate ? value.type?.kind === "DATE" : isInstant(value.type)));
  if (times.length === 0) return `((${written})::timestamp ${at})`;
  let local = written;
  for (const [part] of times.toSorted(([one], [other]) => other.at.start - one.at.start)) {
    const [start, end] = [part.at.start - node.at.start, part.at.end - node.at.start];
    const own = part.type === "infix" ? `(${local.slice(start, end)})` : local.slice(start, end);
    local = `${local.slice(0, start)}(${own}${isDate ? "::timestamp" : ""} ${at})${local.slice(end)}`;
  }
  return isInstant(type) ? `((${local}) ${at})` : local;
}
