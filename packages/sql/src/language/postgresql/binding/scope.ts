/**
 * Resolves the names in a query. *Binding* turns syntax into a relation, whose columns have identities but no names. A
 * `Field` gives such a column the name by which a part of the query can use it. This file has the types that all
 * binders share, the lookup of a name among fields, and the errors for unknown and ambiguous names.
 */
import type { ColumnReference } from "../../../common/parser/expression-tree.ts";
import { findClosestName } from "../../../common/parser/nearest-name.ts";
import type { CommonTable, Query, TableAlias } from "../../../common/parser/query-tree.ts";
import type { Identifier, SyntaxNode } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { PlainView } from "../../planning/plain-view.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import type { DataSource } from "../../sources/source.ts";
import type { Relation, SortColumn } from "../relations/relation.ts";
import type { Column, Scalar } from "../relations/scalar.ts";
import type { Twins } from "../relations/twins.ts";

export interface Field {
  /** In upper case, unless it was quoted. */
  readonly name: string;
  readonly written: string;
  readonly column: Column;
  readonly table?: string | undefined;
  /** For a table in a schema other than `public`: its name without the schema. */
  readonly unqualifiedTable?: string | undefined;
  /** A pseudocolumn is not part of `*`. A column in USING is only reached through its table. */
  readonly visibility?: "pseudo" | "qualified";
  /** Set for a result column that is just NULL or a text literal, so its use still decides its type. */
  readonly literal?: Scalar | undefined;
  /** The primary key of the field's table. */
  readonly tableKey?: readonly Column[] | undefined;
  /** Set for a hidden field that holds the scale (the number of decimals) of the given `numeric` column. */
  readonly scaleOf?: Column | undefined;
  /** The earlier names of a column that was renamed in its database. */
  readonly formerNames?: readonly string[] | undefined;
  /** The spelling of the fields inside a STRUCT, such as `address.city`. */
  readonly nestedNames?: readonly string[] | undefined;
}

export interface BoundTable {
  readonly relation: Relation;
  readonly fields: readonly Field[];
  /** The ORDER BY of a subquery. As in PostgreSQL, it holds in a query that reads only this table and has no other. */
  readonly order?: readonly SortColumn[];
}

export interface BoundQuery extends BoundTable {
  readonly order: readonly SortColumn[];
  readonly correlation: Correlation;
}

/** How a subquery depends on the query around it. In the dialect `postgresql`, rules find that in the bound plan. */
export interface Correlation {
  /** The conditions of the join between the two. */
  readonly conditions: readonly Scalar[];
  /** The subquery's columns that equal outer values. It is evaluated for each of their combinations. */
  readonly keys: readonly Column[];
  /** The subquery has aggregates but no GROUP BY, so it has a row also for outer values that match nothing. */
  readonly hasEmptyGroup?: true;
}

export const uncorrelated: Correlation = { conditions: [], keys: [] };

/**
 * A view and a push query follow the changes of their sources. A pull query reads their current rows. `live` is a pull
 * query that is kept as a temporary view.
 */
export type QueryKind = "view" | "push" | "pull" | "live";

export interface BindContext {
  readonly plan: PlanContext;
  readonly kind: QueryKind;
  /** Returns the beginning of a node's text. Plan fingerprints hash that text, so its form must never change. */
  readonly textOf: (node: SyntaxNode) => string;
  /** Returns a node's text as EXPLAIN shows it. */
  readonly labelOf: (node: SyntaxNode) => string;
  /** Is called for each table in FROM, with its source if it is one. */
  readonly countTable: (node: SyntaxNode, source?: DataSource) => void;
  /** Returns the context of the view's query. */
  readonly enterView: (view: PlainView) => BindContext;
  /** The innermost view that is being bound. */
  readonly view?: PlainView | undefined;
  readonly bindQuery: (query: Query, context: BindContext) => BoundQuery;
  /** Tracks the relations that have the same rows, so that a view keeps their state once. */
  readonly twins: Twins;
  /** By the column with a `numeric` value, the hidden column with the scale of that value. */
  readonly scales: Map<Column, Column>;
  /** The upper-case names that may stand for a whole row, as in `to_json(t)`. Only those tables get a row column. */
  readonly rowNames: ReadonlySet<string>;
  /** The WITH queries that are visible here, the innermost first. */
  readonly commonTables: readonly (CommonTable & { readonly name: string; readonly context: BindContext })[];
  /** The results of the calls that enclosing queries have aggregated, by their positions. */
  readonly outerAggregates: ReadonlyMap<SyntaxNode["at"], Column>;
  /** The fields of the enclosing queries, the innermost first. */
  readonly outer: readonly (readonly Field[])[];
}

/** Case only decides between otherwise equal names, because PostgreSQL folds to lower case and ksqlDB to upper. */
export function matchingName<Item extends { readonly name: string }>(
  items: readonly Item[],
  { name, written, token }: Omit<Identifier, "at">,
): Item[] {
  const asSpelled = token === undefined ? [] : items.filter((item) => item.name === written);
  if (asSpelled.length > 0) return asSpelled;
  const exact = items.filter((item) => item.name === name);
  return exact.length > 0 ? exact : items.filter((item) => item.name.toUpperCase() === name.toUpperCase());
}

export function fieldsOfTable(fields: readonly Field[], table: Identifier | undefined): Field[] {
  if (table === undefined) return fields.filter(({ visibility }) => visibility !== "qualified");
  const name = table.name.toUpperCase();
  return fields.filter(
    (field) =>
      field.table?.toUpperCase() === name ||
      (table.schema === undefined && field.unqualifiedTable?.toUpperCase() === name),
  );
}

/**
 * Throws StatementError if the name is ambiguous. A name that no column has finds the column that had it, so that the
 * pages of an application's last release work until it is restarted.
 */
export function findField(levels: readonly (readonly Field[])[], node: ColumnReference): Field | undefined {
  const underFormerNames = (field: Field): Field[] =>
    (field.formerNames ?? []).map((written) => ({ ...field, name: written.toUpperCase(), written }));
  return (
    findCurrentField(levels, node) ??
    findCurrentField(
      levels.map((fields) => [...fields, ...fields.flatMap(underFormerNames)]),
      node,
    )
  );
}

/** Throws StatementError if no field has the name. */
export function requireField(fields: readonly Field[], node: ColumnReference): Field {
  const field = findField([fields], node);
  if (field === undefined) throw unknownColumnError(fields, node);
  return field;
}

/** Ignores former names. Use it where a name can also mean something else, which a former name must not hide. */
export function findCurrentField(levels: readonly (readonly Field[])[], node: ColumnReference): Field | undefined {
  for (const fields of levels) {
    const candidates = fieldsOfTable(fields, node.source);
    const [field, ...others] = matchingName(candidates, node.name);
    if (others.some(({ column }) => column !== field?.column))
      throw new StatementError(
        node,
        `The column ${spelling(node.name).written} is ambiguous. Add the name of its ${node.source && candidates.some((each) => each.unqualifiedTable) ? "schema" : "table"}.`,
        "ambiguous_column",
      );
    if (field !== undefined || (node.source !== undefined && candidates.length > 0)) return field;
  }
  return undefined;
}

export function unknownColumnError(fields: readonly Field[], node: ColumnReference): StatementError {
  const candidates = fieldsOfTable(fields, node.source);
  if (node.source !== undefined && candidates.length === 0) return unknownTableError(node.source);
  const nearest = findClosestName(
    node.name.name,
    candidates.map(({ name }) => name),
  );
  const hint =
    nearest === undefined ? "" : ` Did you mean ${candidates.find(({ name }) => name === nearest)?.written}?`;
  return new StatementError(
    node,
    `The column ${spelling(node.name).written} does not exist.${hint}`,
    "undefined_column",
  );
}

export function unknownTableError(table: Identifier): StatementError {
  return new StatementError(table, `FROM has no table ${spelling(table).written}.`, "undefined_table");
}

export function spelling({
  name,
  written = name,
}: Pick<Identifier, "name" | "written">): Pick<Field, "name" | "written"> {
  return { name, written };
}

export function fieldOfColumn(column: Column, written: string = column.name): Field {
  return { name: written.toUpperCase(), written, column };
}

export function withAlias({ relation, fields, order = [] }: BoundTable, alias: TableAlias | undefined): BoundTable {
  if (alias === undefined) return { relation, fields, order };
  const visible = fields.filter(({ visibility }) => visibility === undefined);
  const surplus = alias.columns[visible.length];
  if (surplus !== undefined)
    throw new StatementError(
      surplus,
      `${spelling(alias.name).written} has only ${visible.length} columns.`,
      "invalid_column_reference",
    );
  const renamed = (field: Field): Field => ({
    ...field,
    table: alias.name.name,
    unqualifiedTable: undefined,
    ...spelling(alias.columns[visible.indexOf(field)] ?? field),
  });
  return { relation, fields: fields.map(renamed), order };
}

export function requireUncorrelated(bound: BoundQuery, node: SyntaxNode, where: string): BoundQuery {
  if (bound.correlation.conditions.length === 0) return bound;
  throw new StatementError(
    node,
    `A reference to the outer query is not supported in ${where}.`,
    "feature_not_supported",
  );
}

/** Returns the keys by which a node that works on several rows must be partitioned in a correlated subquery. */
export function correlationKeys({ conditions, keys }: Correlation, node: SyntaxNode): readonly Column[] {
  if (conditions.length === keys.length) return keys;
  throw new StatementError(
    node,
    "A subquery that groups, ranks or limits its rows, or returns one value, can only be correlated by equalities. Use a join.",
    "feature_not_supported",
  );
}
