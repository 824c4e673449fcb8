/**
 * Plans a one-off SELECT in standard SQL, and decides whether a SELECT runs in standard SQL or in ksqlDB's dialect. A
 * *pull* query returns the current rows and ends. A *push* query, with EMIT CHANGES, continues with their changes.
 */

import type { Token } from "../../../common/parser/lexer.ts";
import { SqlError } from "../../../common/parser/sql-error.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { isSameType } from "../../../common/values/sql-type.ts";
import { createPlanContext } from "../../../engine/catalogue/apply-statement.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { withSearchPath } from "../../../engine/catalogue/search-path.ts";
import { buildQueryDataflow } from "../../../engine/dataflow/build-dataflow.ts";
import type { RepartitionNode } from "../../../engine/dataflow/nodes.ts";
import { withSystemCatalog } from "../../../engine/system-catalog/system-catalog.ts";
import type { SystemSession } from "../../../engine/system-catalog/system-functions.ts";
import type { FunctionRegistry } from "../../../language/expressions/calls/registry.ts";
import type { SelectStatement } from "../../../language/ksqldb/parser/select.ts";
import { planPullQuery } from "../../../language/ksqldb/plan/plan-pull.ts";
import { planSelect } from "../../../language/ksqldb/plan/plan-select.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import { compileRowCount } from "../../../language/postgresql/binding/row-counts.ts";
import { planStandardQuery, type StandardPlan } from "../../../language/postgresql/plan-query.ts";
import { dialectOf, type SqlSemanticsVersion, versionOfSession } from "../../../language/settings/statement-version.ts";
import { timeZoneOf } from "../../../language/settings/time-zone.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { readAsStandardSelect, type StandardSelect } from "../../../language/statements/views.ts";

export interface PlannedStandardSelect extends StandardPlan {
  readonly statement: StandardSelect;
  readonly kind: "pull" | "push";
  /** The root's rows have the result's fields, and in a pull query then the values of ORDER BY. */
  readonly root: RepartitionNode;
  /** The number of results after which the query ends. */
  readonly limit: number | undefined;
  /** The results that a pull query skips. Offset and limit are not in `relation`, because both can be parameters. */
  readonly offset: number;
  /** Plans the same result columns over other versions of the sources. Throws StatementError if a column is missing. */
  readonly replan: (versionOf: (source: DataSource) => DataSource) => PlannedStandardSelect;
}

export interface SelectContext {
  /** What the statement was parsed from. A template has its own tokens. */
  readonly text: string;
  readonly tokens?: readonly Token[] | undefined;
  readonly properties: ReadonlyMap<string, string>;
  readonly catalogue: Catalogue;
  readonly plan: PlanContext;
  readonly principal?: string | undefined;
  readonly connection?: SystemSession["connection"];
  /** Leaves out `pg_catalog` and `information_schema`, whose rows become a part of the plan. */
  readonly omitsSystemCatalog?: true;
}

/** Plans with the time zone of a session, and by default with its version. */
export function sessionPlanContext(
  catalogue: Catalogue,
  functions: FunctionRegistry,
  properties: ReadonlyMap<string, string>,
  version: SqlSemanticsVersion = versionOfSession(properties),
): PlanContext {
  return {
    ...createPlanContext(catalogue, functions, version),
    timeZone: timeZoneOf(properties),
    hasOwnZone: properties.has("timezone"),
  };
}

/**
 * Returns the statement itself if it runs in ksqlDB's dialect. That is so if the statement is valid there, reads no
 * view, and no SET says otherwise.
 */
export function chooseDialect(
  select: SelectStatement | StandardSelect,
  context: SelectContext,
): SelectStatement | PlannedStandardSelect {
  if (select.type === "standard select") return planStandardSelect(select, context);
  const { text, tokens, catalogue, plan } = context;
  const asStandard = (): PlannedStandardSelect =>
    planStandardSelect(readAsStandardSelect(text, select.at, tokens), context);
  const tables = [select.from, ...select.joins.map(({ source }) => source)];
  if (tables.some(({ name }) => catalogue.sources.get(name.name)?.view)) return asStandard();
  try {
    if (select.emit === undefined) planPullQuery(select, plan);
    else planSelect(select, plan, undefined);
    return select;
  } catch (refusal) {
    if (!(refusal instanceof StatementError)) throw refusal;
    try {
      return asStandard();
    } catch (error) {
      throw error instanceof SqlError || (error instanceof StatementError && !cameFurther(error, refusal))
        ? refusal
        : error;
    }
  }
}

/** The dialect that understands more of the text is probably the one that was meant. */
function cameFurther(standard: StatementError, ksql: StatementError): boolean {
  const lacksFunction = ({ message }: StatementError): boolean => /^Function \S+ does not exist/.test(message);
  return (lacksFunction(ksql) && !lacksFunction(standard) ? standard.at.end : standard.at.start) > ksql.at.start;
}

export function planStandardSelect(
  statement: StandardSelect,
  selectContext: SelectContext,
  described?: StandardPlan["fields"],
): PlannedStandardSelect {
  const { text, catalogue, properties, principal, connection } = selectContext;
  const given = withSearchPath(selectContext.plan, properties, catalogue);
  const kind = statement.emit === undefined ? "pull" : "push";
  const context =
    kind === "pull" && dialectOf(given).hasSchemas && !selectContext.omitsSystemCatalog
      ? withSystemCatalog(given, catalogue, { properties, principal, connection })
      : given;
  const { limit, offset, ...unlimited } = statement.query;
  const query = kind === "pull" ? unlimited : statement.query;
  const whole = planStandardQuery({ ...statement, query, queryText: text.slice(query.at.start) }, context, kind);
  const plan = described === undefined ? whole : withDescribedFields(whole, described);
  const columns = [...plan.fields, ...(kind === "pull" ? plan.order : [])].map(({ column }) => column);
  const [limitOf, offsetOf] = [compileRowCount(limit, context), compileRowCount(offset, context)];
  return {
    ...plan,
    statement,
    kind,
    root: buildQueryDataflow(plan, columns),
    replan: (versionOf) =>
      planStandardSelect(
        statement,
        { ...selectContext, plan: { ...given, source: (name) => versionOf(given.source(name)) } },
        plan.fields,
      ),
    get limit() {
      return kind === "pull" ? limitOf() : statement.changesMax;
    },
    get offset() {
      return (kind === "pull" && offsetOf()) || 0;
    },
  };
}

/** Leaves out the columns that `*` has gained. */
function withDescribedFields(plan: StandardPlan, described: StandardPlan["fields"]): StandardPlan {
  const fields = described.map((field) => {
    const isNamesake = ({ written }: typeof field): boolean => written === field.written;
    const [before, now] = [described.filter(isNamesake), plan.fields.filter(isNamesake)];
    const found = now[before.indexOf(field)];
    if (found !== undefined && now.length === before.length && isSameType(found.type, field.type)) return found;
    throw new StatementError(plan, `The column ${field.written} has changed.`);
  });
  return { ...plan, fields };
}
