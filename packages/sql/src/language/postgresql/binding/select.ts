/**
 * Binds one SELECT, which turns its syntax into a relational plan. The clauses are applied in the standard's order:
 * FROM, WHERE, GROUP BY, HAVING, window functions, the select list, DISTINCT. Each extends the plan in
 * `binder.relation`.
 *
 * A `correlation` has a subquery's conditions on the outer query. Only older versions of statements collect it here. In
 * the dialect `postgresql` it is empty, because rules decorrelate the finished plan.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import type { QueryItem, QuerySelect, SortItem } from "../../../common/parser/query-tree.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { versionOf } from "../../settings/statement-version.ts";
import { defaultColumnName } from "../expressions/column-names.ts";
import { isCaseless } from "../expressions/comparison-keys.ts";
import { parameterIndexOf } from "../parser/nodes.ts";
import { firstRows } from "../relations/build.ts";
import type { SortColumn } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  comparisonAcross,
  comparisonScalar,
  isEquality,
  isSubset,
  type Scalar,
} from "../relations/scalar.ts";
import { filter } from "../rules/push-down-filter.ts";
import { distinctRows, hasSpellings, requireComparable, withGroupingKeys } from "./comparable.ts";
import { ExpressionBinder } from "./expression-binder.ts";
import { bindFrom } from "./from.ts";
import { type GroupingSets, withSeparateColumns } from "./grouping-sets.ts";
import { bindGroups, findCalls } from "./groups.ts";
import {
  type BindContext,
  type BoundQuery,
  type BoundTable,
  type Correlation,
  correlationKeys,
  type Field,
  fieldsOfTable,
  findCurrentField,
  matchingName,
  spelling,
  unknownTableError,
} from "./scope.ts";
import { createResultExpander } from "./set-functions.ts";
import { bindWindowCalls } from "./window-calls.ts";

/** An expression, or a column that `*` stands for. */
type Value = Expression | (SyntaxNode & { readonly type: "field of all"; readonly column: Column });

interface Item extends Pick<Field, "name" | "written" | "nestedNames" | "literal"> {
  readonly value: Value;
}

export function bindSelect(
  select: QuerySelect,
  orderBy: readonly SortItem[],
  context: BindContext,
  from: BoundTable = bindFrom(select.from, context),
): BoundQuery {
  const { groupBy, groupingSets, having, distinct } = select;
  const binder = new ExpressionBinder(groupingSets ? withSeparateColumns(from) : from, context);
  let correlation = bindWhere(select, binder);
  const items = select.items.flatMap((item) => itemsOf(item, binder));
  const itemOrValueOf = (value: Expression): Value =>
    binder.hasPlainCollation(value) ? value : itemValueOf(value, items);
  const sortValues = orderBy.map(({ value }) => itemOrValueOf(value));
  const distinctValues = typeof distinct === "object" ? distinct.map(itemOrValueOf) : [];
  const results = [...items.map(({ value }) => value), ...sortValues, ...distinctValues].filter(
    (value) => value.type !== "field of all",
  );
  const expand = createResultExpander(binder, results);
  // A grouping set can make even a constant NULL.
  const grouped = new Map<Value, Column>();
  const columnOf = (value: Value): Column => {
    if (value.type === "field of all")
      return binder.add(binder.requireOwn(columnScalar(binder.spellings.get(value.column) ?? value.column), value));
    expand(value);
    return grouped.get(value) ?? binder.column(value);
  };

  const aggregates = findCalls("aggregate", having === undefined ? results : [...results, having], binder);
  if (aggregates.length > 0 || groupBy.length > 0 || groupingSets !== undefined || having !== undefined) {
    // In GROUP BY, a name is that of an input column before that of a result.
    const values = groupBy.map((value) =>
      value.type === "column" && findCurrentField([from.fields], value) ? value : itemOrValueOf(value),
    );
    const columns = values.map((value) => {
      const column = columnOf(value);
      if (groupingSets !== undefined) grouped.set(value, column);
      return column;
    });
    // These columns are grouped as they are, even if their collation equates different texts. An ENUM has only one
    // spelling of each value, and so has a primary key, which stands for its table's other columns.
    const exact = from.fields
      .flatMap(({ tableKey = [] }) => (isSubset(tableKey, columns) ? tableKey : []))
      .concat(columns.filter(({ labels }) => labels))
      .filter(({ type }) => type.collation?.isLoose);
    const [relation, keys] = groupingSets
      ? [binder.relation, columns]
      : withGroupingKeys(select, binder.relation, columns, context, exact);
    binder.relation = relation;
    requireComparable(
      select,
      keys.filter((key) => !exact.includes(key)),
    );
    const spelled = groupingSets && keys.find((key) => !exact.includes(key) && hasSpellings(key.type, context));
    if (spelled)
      throw new StatementError(
        select,
        `Grouping sets cannot have the ${spelled.type.variant} ${spelled.name}, whose equal values can differ in form. Group by a text or a number instead, such as doc->>'key' or extract(epoch FROM took).`,
        "feature_not_supported",
      );
    const written = values.flatMap((value, index) =>
      value.type === "field of all" ? [] : { value, column: columns[index] as Column },
    );
    const sets = setsOf(select, keys) ?? [[...correlationKeys(correlation, select), ...keys]];
    bindGroups(sets, aggregates, binder, written);
    if (groupBy.length === 0 && correlation.keys.length > 0) correlation = { ...correlation, hasEmptyGroup: true };
  }
  for (const condition of binder.conditions(having))
    binder.relation = filter(binder.relation, binder.requireOwn(condition, having ?? select));

  const windowCalls = findCalls("window", results, binder);
  if (windowCalls.length > 0) bindWindowCalls(windowCalls, correlationKeys(correlation, select), binder);

  const fields = items.map(({ value, ...names }): Field => ({ ...names, column: columnOf(value) }));
  const resultOf = (value: Value): Column =>
    fields[items.findIndex((item) => item.value === value)]?.column ?? columnOf(value);
  const ownOrder = orderBy.map(({ isDescending, areNullsFirst }, index) => ({
    column: resultOf(sortValues[index] as Value),
    isDescending,
    areNullsFirst,
  }));
  const bindOrder = (): SortColumn[] =>
    ownOrder.map((each, index) => ({ ...each, column: binder.sortKeyOf(orderBy[index] ?? select, each.column) }));
  const order = distinct === "rows" ? ownOrder : ownOrder.length > 0 ? bindOrder() : binder.order;
  const distinctOn = distinctValues.map(resultOf);
  const compared = distinct === "rows" ? fields.map(({ column }) => column) : distinctOn;
  requireComparable(
    select,
    compared.filter(({ type }) => !isCaseless(type)),
  );
  if (distinct === undefined || correlation.hasEmptyGroup)
    return { relation: binder.relation, fields, order, correlation };
  const outerKeys = correlationKeys(correlation, select);
  if (distinct !== "rows") {
    const [relation, keys] = withGroupingKeys(select, binder.relation, distinctOn, context);
    return { relation: firstRows(relation, [...outerKeys, ...keys], order, 1)[0], fields, order, correlation };
  }
  const columns = fields.map(({ column }) => column);
  const hidden = orderBy[order.findIndex(({ column }) => !columns.includes(column))];
  if (hidden !== undefined)
    throw new StatementError(
      hidden,
      "With SELECT DISTINCT, ORDER BY can only have columns of the result.",
      "invalid_column_reference",
    );
  binder.relation = distinctRows(select, binder.relation, columns, context, outerKeys);
  const distinctOrder = bindOrder();
  return { relation: binder.relation, fields, order: distinctOrder, correlation };
}

/** `keys` are the columns of `groupBy`. */
function setsOf({ groupBy, groupingSets }: QuerySelect, keys: readonly Column[]): GroupingSets | undefined {
  const sets = groupingSets?.sets.map((set) => set.map((value) => keys[groupBy.indexOf(value)] as Column));
  if (!groupingSets?.isDistinct) return sets;
  return [...new Map(sets?.map((set) => [keys.map((key) => set.includes(key)).join(), set])).values()];
}

/** Applies the conditions. Before the dialect `postgresql`, it returns those that refer to the outer query instead. */
function bindWhere({ where }: QuerySelect, binder: ExpressionBinder): Correlation {
  const conditions: Scalar[] = [];
  const keys: Column[] = [];
  for (const condition of binder.conditions(where)) {
    const { relation } = binder;
    const across = comparisonAcross(condition, relation.columns);
    if (versionOf(binder.context.plan).unnestsSubqueries || isSubset(condition.inputs, relation.columns))
      binder.relation = filter(relation, condition);
    else if (across === undefined || !isEquality(across)) conditions.push(condition);
    else {
      const key = binder.add(across.left);
      keys.push(key);
      conditions.push(comparisonScalar({ ...across, left: columnScalar(key) }));
    }
  }
  return { conditions, keys };
}

function itemsOf(item: QueryItem, binder: ExpressionBinder): Item[] {
  if (item.type === "all") {
    const fields = fieldsOfTable(binder.fields, item.source).filter(({ visibility }) => visibility !== "pseudo");
    if (fields.length === 0)
      throw item.source
        ? unknownTableError(item.source)
        : new StatementError(item, "SELECT * needs FROM.", "syntax_error");
    return fields.map(({ name, written, nestedNames, column }) => ({
      name,
      written,
      nestedNames,
      value: { type: "field of all", column, at: item.at },
    }));
  }
  const { value, alias } = item;
  if (value.type === "column") {
    const field = binder.fieldOf(value);
    // In the dialect `postgresql` a column keeps its name, however the query spells it.
    const named = alias ?? (value.name.token === undefined ? undefined : field) ?? value.name;
    return [{ ...spelling(named), nestedNames: field?.nestedNames, value }];
  }
  const written = defaultColumnName(value);
  const literal =
    value.type === "null" || value.type === "text" || parameterIndexOf(value) !== undefined
      ? binder.bind(value)
      : undefined;
  return [{ ...spelling(alias ?? { name: written.toUpperCase(), written }), literal, value }];
}

/** A number is the position of a result column, and a bare name may be its name. */
function itemValueOf(value: Expression, items: readonly Item[]): Value {
  if (value.type === "column" && value.source === undefined) return matchingName(items, value.name)[0]?.value ?? value;
  if (value.type !== "number") return value;
  const item = items[Number(value.digits) - 1];
  if (item === undefined)
    throw new StatementError(
      value,
      `The result has ${items.length} columns, so there is no column ${value.digits}.`,
      "invalid_column_reference",
    );
  return item.value;
}
