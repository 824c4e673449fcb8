/**
 * Plans a query in standard SQL: its relation, the columns of its result, and their key.
 *
 *     text ─▶ parser/ ─▶ binding/ ─▶ relations/ ─▶ rules/ ─▶ plan
 *
 * - The parser turns operators without a node of their own into calls.
 * - Each relation knows its unique keys, whether it only inserts, and which columns follow the watermark.
 * - Filters and joins are built by the rules that place their conditions, in every version. This file runs the rules
 *   for whole plans, which the version lists.
 * - With `unnestsSubqueries`, a subquery is bound with the outer query's columns in its expressions, and
 *   `unnest-lateral-join.ts` removes them. Earlier versions collect a `Correlation` from WHERE instead.
 * - Operators compare values without their types. So whatever sorts, groups or joins a value passes it through
 *   `binding/comparable.ts`.
 * - `clock/` finds the time at which an expression with `now()` changes next.
 */

import type { FunctionCall } from "../../common/parser/expression-tree.ts";
import type { Query } from "../../common/parser/query-tree.ts";
import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { identityConversion } from "../../common/values/casts.ts";
import { collatedPartOf, withoutCollation } from "../../common/values/collations/collated-types.ts";
import { plainConversion } from "../../common/values/plain-types.ts";
import { exactType, isJsonType, withZone } from "../../common/values/postgresql-types.ts";
import { shortened } from "../../common/values/readable-text.ts";
import type { Collation, SqlType } from "../../common/values/sql-type.ts";
import type { PlainView } from "../planning/plain-view.ts";
import type { PlanContext } from "../planning/plan-context.ts";
import { type DatabaseSettings, mergeSettings } from "../settings/database-settings.ts";
import { dialectOf, type RuleName, versionOf } from "../settings/statement-version.ts";
import type { DataSource } from "../sources/source.ts";
import { printedResult, scaleScalar } from "./binding/kept-scales.ts";
import { bindQuery } from "./binding/query.ts";
import type { BindContext, Field, QueryKind } from "./binding/scope.ts";
import { withDatabase } from "./binding/sources.ts";
import { possibleRowNames } from "./binding/whole-rows.ts";
import { asResult } from "./expressions/conversions.ts";
import { allNodes } from "./parser/nodes.ts";
import { withColumns } from "./relations/build.ts";
import { isUniqueKey } from "./relations/dependencies.ts";
import { closingColumn } from "./relations/facts.ts";
import type { Relation, SortColumn, UniqueKey } from "./relations/relation.ts";
import { type Column, columnScalar, isSubset, type Scalar, withoutRow } from "./relations/scalar.ts";
import { requireFewNodes } from "./relations/traverse.ts";
import { Twins } from "./relations/twins.ts";
import { orderJoins } from "./rules/order-joins.ts";
import { propagateRestrictions } from "./rules/propagate-restriction.ts";
import { splitDisjunctions } from "./rules/split-disjunction.ts";

export interface ResultField extends Pick<Field, "name" | "written" | "column" | "nestedNames"> {
  readonly type: SqlType;
  readonly isKey: boolean;
  /** Set for each `numeric` of a view that keeps scales. Its rows have these columns after the fields. */
  readonly scale?: Column;
  /** Undefined for that of the database. */
  readonly collation?: Collation;
}

export interface StandardPlan extends SyntaxNode {
  readonly relation: Relation;
  readonly fields: readonly ResultField[];
  readonly order: readonly SortColumn[];
  /** If no field `isKey`, the result does not show all of its columns. */
  readonly key: UniqueKey;
  /** The key is unique only while a database has its unique constraint. */
  readonly keyNeedsConstraint?: true;
  /** With EMIT FINAL, the column by which a row's window closes, or the time for its matches in a join ends. */
  readonly final: Column | undefined;
  /** Each row is emitted once, and never retracted. */
  readonly isAppendOnly: boolean;
  /** The view has a store, even if its rows only accumulate. */
  readonly isStored?: boolean;
  /** The view is consistent, so its twins can share their nodes. */
  readonly isOneTask?: boolean;
  /** The view runs in the task of its stored tables. */
  readonly isShared?: boolean;
  readonly twins: Twins;
  readonly sources: readonly DataSource[];
  readonly database: DatabaseSettings | undefined;
  /** The zone of the query's session or database. Undefined for UTC. */
  readonly timeZone: string | undefined;
  /** Those that it reads, also through each other. */
  readonly plainViews: readonly PlainView[];
}

export interface QueryToPlan {
  /** Set if the query is that of a plain view. */
  readonly view?: PlainView | undefined;
  readonly query: Query;
  /** It begins where the query does. */
  readonly queryText: string;
  readonly emit?: "CHANGES" | "FINAL";
}

/** The table of versions says which of them run, and in which order. */
const rules: Record<RuleName, (relation: Relation, query: Query) => Relation> = {
  orderJoins,
  propagateRestrictions,
  requireFewNodes,
  splitDisjunctions,
};

/** Each use of a WITH query counts with all its tables. */
const tablesMax = 200;
/** Stored fingerprints depend on it. */
const hashedTextLengthMax = 120;
const shownTextLengthMax = 120;

/** The settings of the tables that the binder has met so far. */
interface FoundSettings {
  database: DatabaseSettings | undefined;
}

/**
 * The binding starts again at each table whose database has other settings than were assumed. FROM is bound first, so
 * little is repeated. The error that ends a try tells nothing, because the binder of a call can wrap or catch it.
 */
export function planStandardQuery(given: QueryToPlan, context: PlanContext, kind: QueryKind): StandardPlan {
  const numbering = kind === "pull" || kind === "live" ? {} : "refused";
  for (const found: FoundSettings = { database: undefined }; ;) {
    const assumed = found.database;
    try {
      const plan = planWithSettings(given, { ...withDatabase(context, assumed), numbering }, kind, found);
      if (found.database === assumed) return plan;
    } catch (error) {
      if (found.database === assumed) throw error;
    }
  }
}

function planWithSettings(given: QueryToPlan, plan: PlanContext, kind: QueryKind, found: FoundSettings): StandardPlan {
  const { query, emit } = given;
  const sources = new Set<DataSource>();
  const plainViews = new Set<PlainView>();
  const twins = new Twins();
  let tables = 0;
  const context: BindContext = {
    plan,
    kind,
    bindQuery,
    twins,
    scales: new Map(),
    commonTables: [],
    outer: [],
    outerAggregates: new Map(),
    view: given.view,
    ...contextOfText(given, plan),
    enterView(view) {
      plainViews.add(view);
      // The observer expects positions in the query's own text.
      const { observer: _, ...unobserved } = plan;
      return { ...context, ...contextOfText(view.create, plan), plan: unobserved, view };
    },
    countTable(node, source) {
      if (++tables > tablesMax)
        throw new StatementError(
          node,
          `A query can read at most ${tablesMax} tables. Make a part of it a view.`,
          "program_limit_exceeded",
        );
      if (source !== undefined) sources.add(source);
      const database = dialectOf(plan).hasCollations ? mergeSettings(plan.database, source?.database) : undefined;
      if (database === plan.database) return;
      found.database = database;
      throw new Error("The query must be planned with other settings.");
    },
  };
  const bound = bindQuery(query, context);
  if (kind !== "pull" && sources.size === 0)
    throw new StatementError(
      query,
      "A query that keeps running must read a stream, a table or a view.",
      "feature_not_supported",
    );
  // A view is read again by other queries, so it keeps its scales apart.
  const printed = bound.fields.map(({ column }) =>
    kind === "view" ? undefined : printedResult(column, context.scales),
  );
  // Clients get instants in UTC.
  const results = bound.fields.map(({ column }, index) =>
    dialectOf(plan).hasExactTypes
      ? (printed[index] ?? {
          ...columnScalar(column),
          type: withZone(withoutCollation(exactType(column.type)), undefined),
        })
      : resultScalar(column),
  );
  const keepsScales = kind === "view" && bound.fields.some(({ column }) => context.scales.has(column));
  const scaled = keepsScales ? results.filter(({ type }) => type.variant === "numeric") : [];
  const joined = versionOf(plan).rules.reduce((relation, name) => rules[name](relation, query), bound.relation);
  const { input: unscaled, columns } = withColumns(joined, results);
  const { input: relation, columns: scales } = withColumns(
    unscaled,
    scaled.map((result) => scaleScalar(result, context.scales)),
  );
  // A push query finds the row that a change replaces by its key, in which the zeros do not count.
  const compared = columns.map((column, index) =>
    kind === "push" && printed[index] ? (bound.fields[index] as Field).column : column,
  );
  // In a record's key, JSON would look like several columns, and its null like NULL.
  const isNested = (type: SqlType): boolean => ["ARRAY", "MAP", "STRUCT"].includes(type.kind) || isJsonType(type);
  const plain = compared.filter((_, index) => !isNested((results[index] as Scalar).type));
  const kept = plan.keptKey?.map((index) => columns[index] as Column);
  const isKept = kept !== undefined && isUniqueKey(kept, relation, { usesConstraints: true });
  const keys = isKept ? [kept] : relation.keys;
  const outputKey = keys.find((key) => key.length > 0 && isSubset(key, plain));
  const fields = bound.fields.map(({ name, written, nestedNames }, index): ResultField => {
    const column = columns[index] as Column;
    const own = compared[index] as Column;
    const isKey = outputKey?.includes(own) === true && compared.indexOf(own) === index;
    const scale = scales[scaled.indexOf(results[index] as Scalar)];
    const { collation, collationOrigin = "constant" } = collatedPartOf(column.type);
    const isDefault = collationOrigin === "constant" || collation?.name === plan.database?.collation;
    const { type } = results[index] as Scalar;
    return {
      name,
      written,
      nestedNames,
      column,
      type,
      isKey,
      ...(scale && { scale }),
      ...(collation && !isDefault && { collation }),
    };
  });
  const final = emit === "FINAL" ? finalColumn(relation, query, kind) : undefined;
  const isAppendOnly = relation.isAppendOnly || final !== undefined;
  return {
    at: query.at,
    relation,
    fields,
    order: bound.order,
    key: outputKey ?? relation.keys[0],
    ...(isKept && !isUniqueKey(kept, relation) && { keyNeedsConstraint: true }),
    final,
    isAppendOnly,
    twins,
    sources: [...sources],
    database: plan.database,
    timeZone: plan.timeZone,
    plainViews: [...plainViews],
  };
}

/** What depends on the text of a query. */
function contextOfText(
  { query, queryText }: QueryToPlan,
  plan: PlanContext,
): Pick<BindContext, "rowNames" | "textOf" | "labelOf"> {
  const writtenAs = ({ at }: SyntaxNode): string => queryText.slice(at.start - query.at.start, at.end - query.at.start);
  return {
    rowNames: dialectOf(plan).hasWholeRowReferences ? possibleRowNames(query) : new Set(),
    textOf: (node) => shortened(writtenAs(node), hashedTextLengthMax).replace(/\s+/g, " "),
    // Indentation does not count. The first cut bounds the work for the parts of a long expression.
    labelOf: (node) => shortened(shortened(writtenAs(node), 1000).replace(/\s+/g, " "), shownTextLengthMax),
  };
}

/** The calls in a query and in its plain views. */
export function callsOfPlan(query: Query, { plainViews }: StandardPlan): FunctionCall[] {
  const queries = [query, ...plainViews.map(({ create }) => create.query)];
  return queries.flatMap(allNodes).filter((node) => node.type === "call");
}

/** The results in ksqlDB's dialect have only ksqlDB's types. */
function resultScalar(column: Column): Scalar {
  const given = columnScalar(column);
  const type = asResult(withoutRow(given)).type ?? column.type;
  if (plainConversion(column.type) === identityConversion) return { ...given, type };
  return { text: column.name, type, inputs: [column], compile: (indexOf) => asResult(given.compile(indexOf)) };
}

function finalColumn(relation: Relation, node: SyntaxNode, kind: QueryKind): Column {
  if (kind !== "view")
    throw new StatementError(
      node,
      "In standard SQL only a materialized view can have EMIT FINAL. Follow that view with EMIT CHANGES.",
      "feature_not_supported",
    );
  const column =
    closingColumn(relation, relation.columns) ??
    [...relation.times.keys()].find((each) => relation.columns.includes(each));
  if (column !== undefined) return column;
  throw new StatementError(
    node,
    "EMIT FINAL needs rows that close with a window: TUMBLE, HOP or SESSION by the WATERMARK column of a stream, and window_start or window_end in each GROUP BY and PARTITION BY. An inner or LEFT join of streams that bounds their times closes too. Put other joins and OVER into a second view.",
    "feature_not_supported",
  );
}
