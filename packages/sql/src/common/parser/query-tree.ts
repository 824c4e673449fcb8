/** The syntax tree of a query in standard SQL: WITH, SELECT, FROM, joins, set operations and windows. */
import type { Expression, FunctionCall } from "./expression-tree.ts";
import type { Identifier, SyntaxNode } from "./tree.ts";

/** `[WITH …] body [ORDER BY …] [LIMIT n] [OFFSET n]`. */
export interface Query extends SyntaxNode {
  readonly type: "query";
  readonly with: readonly CommonTable[];
  readonly body: QueryBody;
  readonly orderBy: readonly SortItem[];
  readonly limit?: number | Expression;
  readonly offset?: number | Expression;
}

/** A whole `Query` is one in parentheses. */
export type QueryBody = QuerySelect | SetOperation | ValuesList | Query;

export interface CommonTable extends SyntaxNode {
  readonly alias: TableAlias;
  readonly query: Query;
}

/** `name [(column, …)]`. */
export interface TableAlias {
  readonly name: Identifier;
  readonly columns: readonly Identifier[];
}

export interface SortItem extends SyntaxNode {
  readonly value: Expression;
  readonly isDescending: boolean;
  /** By default NULL is the greatest value. */
  readonly areNullsFirst: boolean;
}

export interface SetOperation extends SyntaxNode {
  readonly type: "set operation";
  readonly operator: "UNION" | "INTERSECT" | "EXCEPT";
  readonly isAll: boolean;
  readonly left: QueryBody;
  readonly right: QueryBody;
}

export interface ValuesList extends SyntaxNode {
  readonly type: "values";
  readonly rows: readonly (readonly Expression[])[];
}

export interface QuerySelect extends SyntaxNode {
  readonly type: "select";
  /** `DISTINCT`, or the expressions of `DISTINCT ON (…)`. */
  readonly distinct?: "rows" | readonly Expression[];
  readonly items: readonly QueryItem[];
  /** A comma is a CROSS join. */
  readonly from?: FromItem;
  readonly where?: Expression;
  readonly groupBy: readonly Expression[];
  /** What ROLLUP, CUBE and GROUPING SETS stand for. The sets have the nodes of `groupBy`. */
  readonly groupingSets?: { readonly sets: readonly (readonly Expression[])[]; readonly isDistinct: boolean };
  readonly having?: Expression;
  /** The definitions after WINDOW, which the parser has already put into the calls. */
  readonly windows?: ReadonlyMap<string, OverClause>;
}

export type QueryItem =
  | (SyntaxNode & { readonly type: "all"; readonly source?: Identifier })
  | (SyntaxNode & { readonly type: "value"; readonly value: Expression; readonly alias?: Identifier });

export type FromItem = NamedTable | DerivedTable | WindowTable | FunctionTable | JoinedTable;

export interface NamedTable extends SyntaxNode {
  readonly type: "named";
  /** `public` or a system schema. Any other is a part of the name. `public.name` is never a WITH query. */
  readonly schema?: string;
  readonly name: Identifier;
  /** Without the rows of the tables that inherit from it. */
  readonly isOnly?: true;
  readonly alias?: TableAlias;
}

export interface DerivedTable extends SyntaxNode {
  readonly type: "derived";
  /** The query can use the columns to its left. */
  readonly isLateral?: true;
  readonly query: Query;
  readonly alias?: TableAlias;
}

/**
 * `TUMBLE(source, time, size [, zone])`, `HOP(source, time, slide, size [, zone])` and
 * `SESSION(source [PARTITION BY key | (key, …)], time, gap)`.
 */
export interface WindowTable extends SyntaxNode {
  readonly type: "window";
  readonly kind: "TUMBLE" | "HOP" | "SESSION";
  readonly source: NamedTable | DerivedTable;
  readonly partitionBy: readonly Expression[];
  readonly time: Expression;
  /** The arguments after the time. */
  readonly arguments: readonly Expression[];
  readonly alias?: TableAlias;
}

/** `[LATERAL] UNNEST(array)` or another function that returns rows. It can use the columns to its left. */
export interface FunctionTable extends SyntaxNode {
  readonly type: "function";
  readonly call: FunctionCall;
  readonly hasOrdinality?: true;
  readonly alias?: TableAlias;
}

export interface JoinedTable extends SyntaxNode {
  readonly type: "join";
  readonly kind: "INNER" | "LEFT" | "RIGHT" | "FULL" | "CROSS";
  readonly left: FromItem;
  readonly right: FromItem;
  readonly on?: Expression;
  readonly using?: readonly Identifier[] | "natural";
}

/** `(query)`, `EXISTS (query)`, `ARRAY(query)`, and `value IN (query)` or `(value, …) IN (query)`. NOT IN is a NOT around it. */
export interface SubqueryExpression extends SyntaxNode {
  readonly type: "subquery";
  readonly kind: "scalar" | "exists" | "in" | "array" | "any";
  /** The comparisons of `value > ANY (query)`, of which one must hold. `<>` has two. */
  readonly anyOf?: readonly ("<" | "<=" | ">" | ">=")[];
  /** In `(a, b) < (query)`, the query is a row of such nodes, one for each of its `width` columns. */
  readonly item?: { readonly index: number; readonly width: number };
  /** The left side of IN or ANY. */
  readonly values: readonly Expression[];
  readonly query: Query;
}

/** What only calls of aggregate and window functions have. */
export interface CallClauses {
  readonly isDistinct?: true;
  /** `ORDER BY` among the arguments. */
  readonly orderBy?: readonly SortItem[];
  readonly withinGroup?: readonly SortItem[];
  readonly filter?: Expression;
  /** The parser replaces the name of a window by its definition. */
  readonly over?: OverClause;
}

export interface OverClause extends SyntaxNode {
  /** The name of a window, until the parser has read its definition. */
  readonly base?: Identifier;
  readonly partitionBy: readonly Expression[];
  readonly orderBy: readonly SortItem[];
  readonly frame?: { readonly unit: "ROWS" | "RANGE"; readonly start: FrameBound; readonly end: FrameBound };
}

export type FrameBound =
  | { readonly kind: "unbounded" | "current" }
  | { readonly kind: "preceding" | "following"; readonly distance: Expression };
