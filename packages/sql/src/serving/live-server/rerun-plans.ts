/**
 * Caches the plans of a user's live queries that execute their SELECT again after each relevant change. A plan is much
 * larger than a result, so queries that differ only in their values share a *template*: `WHERE id = 7` and `WHERE id =
 * 8` both use the plans of `WHERE id = $1::int`. Only the recently used templates are kept.
 */

import assert from "node:assert";
import { BoundedMap } from "@samsa/env";
import type { FunctionCall } from "../../common/parser/expression-tree.ts";
import { SqlError } from "../../common/parser/sql-error.ts";
import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError, withSqlErrors } from "../../common/statement-error.ts";
import { exactType, withZone } from "../../common/values/postgresql-types.ts";
import { intType, type SqlType, varcharType, type Zone } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { allNodes } from "../../engine/dataflow/nodes.ts";
import { QueryParameters } from "../../language/expressions/parameters.ts";
import type { PlainView } from "../../language/planning/plain-view.ts";
import { findStandardCast } from "../../language/postgresql/expressions/casts.ts";
import { withoutModifiers } from "../../language/postgresql/expressions/conversions.ts";
import { zoneOfSession } from "../../language/postgresql/expressions/times.ts";
import { isClockCall, isVolatile } from "../../language/postgresql/expressions/volatile.ts";
import { parameterIndexOf } from "../../language/postgresql/parser/nodes.ts";
import { callsOfPlan } from "../../language/postgresql/plan-query.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { ResultColumn, SqlText } from "../../live-client/protocol.ts";
import { compareKeys } from "../../storage/stores/sort-keys.ts";
import { type PlannedStandardSelect, planStandardSelect, type SelectContext } from "../reads/select/plan-select.ts";
import { createRowEncoder } from "./encode-rows.ts";
import { parseSelect } from "./parse-select.ts";
import { refusalOfSource } from "./refusals.ts";

export interface RerunPlan extends Description {
  readonly context: PlanningContext;
  /** Nothing else uses the plan until the work has ended. */
  use(work: (select: PlannedStandardSelect) => Promise<void>): Promise<void>;
}

interface Description {
  /** All sources that the query names. */
  readonly sources: readonly DataSource[];
  /** The sources that the plan scans, in the order of their names. */
  readonly scanned: readonly DataSource[];
  readonly plainViews: readonly PlainView[];
  readonly usesClock: boolean;
  readonly columns: readonly ResultColumn[];
  readonly encode: (row: Row) => string;
}

interface BoundPlan {
  readonly select: PlannedStandardSelect;
  readonly parameters: QueryParameters;
}

/** A query in which some values have become `$1`, `$2` and so on. */
interface Template {
  readonly key: string;
  readonly query: SqlText;
  readonly types: readonly SqlType[];
  /** The time zone in which the texts of parameters are parsed. */
  readonly zone: Zone | undefined;
  readonly description: Description;
  readonly context: PlanningContext;
}

export type PlanningContext = Omit<SelectContext, "text">;

const templatesMax = 200;
/** A template has a plan for each concurrent run, and for each combination of its optional filters. */
const idlePlansMax = 32;
/** Only a value after a comparison becomes a parameter. Elsewhere a literal can mean more, as in `ORDER BY 1`. */
const endsInComparison = /(?:^|[\w\s)"])(?:=|<>|!=|<=?|>=?) *$/;

export class RerunPlans {
  /** The templates by their keys, least recently used first, each with its plans that are not in use. */
  readonly #recent = new BoundedMap<string, { readonly template: Template; readonly idle: BoundPlan[] }>(templatesMax);

  /** Returns undefined unless a query like this one was planned recently. `version` names the catalogue. */
  find(query: SqlText, version: number): RerunPlan | undefined {
    const [shared, texts] = withParameters(query);
    const template = this.#recent.get(keyOf(shared, version))?.template;
    const values =
      template?.types.length === texts.length ? tryParseValues(texts, template.types, template.zone) : undefined;
    return template && values && this.#planOf(template, values);
  }

  /** Throws SqlError if the query is invalid, or cannot be live. */
  create(query: SqlText, version: number, context: PlanningContext): RerunPlan {
    const { text } = parseSelect(query);
    // Only the query as it was written has the right errors.
    const literal = plan(query, new QueryParameters([]), context);
    withSqlErrors(text, () => requireLive(literal));
    const { own, bound, values } = tryShare(query, context) ?? { own: query, bound: literal, values: [] };
    const { types } = bound.parameters;
    const template = {
      key: keyOf(own, version),
      query: own,
      types,
      zone: zoneOfSession(bound.select),
      description: describe(bound.select, query),
      context,
    };
    // A query that needs its literals is planned here for each subscription.
    if (!this.#recent.has(template.key)) this.#keep(template, bound);
    return this.#planOf(template, values);
  }

  #planOf(template: Template, values: Row): RerunPlan {
    return { ...template.description, context: template.context, use: (work) => this.#use(template, values, work) };
  }

  async #use(template: Template, values: Row, work: (select: PlannedStandardSelect) => Promise<void>): Promise<void> {
    const idle = this.#recent.get(template.key)?.idle ?? [];
    const at = idle.findLastIndex(({ parameters }) => parameters.bind(values));
    const bound =
      (at >= 0 && idle.splice(at, 1)[0]) ||
      plan(template.query, new QueryParameters(template.types, values), template.context);
    await work(bound.select);
    this.#keep(template, bound);
  }

  #keep(template: Template, bound: BoundPlan): void {
    const entry = this.#recent.get(template.key) ?? { template, idle: [] };
    if (entry.idle.push(bound) > idlePlansMax) entry.idle.shift();
    this.#recent.delete(template.key);
    this.#recent.set(template.key, entry);
  }
}

const keyOf = (query: SqlText, version: number): string =>
  version + JSON.stringify([query.sql, query.values, query.timeZone, query.exact]);

function plan(query: SqlText, parameters: QueryParameters, context: PlanningContext): BoundPlan {
  const { statement, text } = parseSelect(query);
  const own = { ...context, text, plan: { ...context.plan, parameters }, omitsSystemCatalog: true } as const;
  return { select: withSqlErrors(text, () => planStandardSelect(statement, own)), parameters };
}

function callsOf(select: PlannedStandardSelect): FunctionCall[] {
  return callsOfPlan(select.statement.query, select);
}

function requireLive({ select }: BoundPlan): void {
  const refuse = (reason: string, node: SyntaxNode = select.statement.query): never => {
    throw new StatementError(node, reason);
  };
  for (const call of callsOf(select)) {
    const name = call.name.name.toLowerCase();
    if (parameterIndexOf(call) !== undefined) refuse(`There is no parameter ${name}.`, call);
    if (isVolatile(call) && !isClockCall(call))
      refuse(
        `A live query cannot call ${name}(), because its value differs in each run. Pass a value instead.`,
        select.plainViews.length > 0 ? undefined : call,
      );
  }
  for (const reason of select.sources.map(refusalOfSource)) if (reason !== undefined) refuse(reason);
  if (!allNodes(select.root).some(({ type }) => type === "scan")) refuse("A live query must read a table or a view.");
}

function describe(select: PlannedStandardSelect, { exact }: SqlText): Description {
  const scanned = new Set(allNodes(select.root).flatMap((node) => (node.type === "scan" ? [node.source] : [])));
  return {
    sources: select.sources,
    scanned: [...scanned].sort((one, other) => compareKeys(one.name, other.name)),
    plainViews: select.plainViews,
    usesClock: callsOf(select).some(isClockCall),
    ...createRowEncoder(select.fields, exact),
  };
}

/** Turns the texts and integers that are compared with something into parameters, and returns their values. */
function withParameters({ sql, values, timeZone, exact }: SqlText): [SqlText, (string | number)[]] {
  const [pieces, kept, taken] = [sql.slice(0, 1), [] as unknown[], [] as (string | number)[]];
  for (const [at, piece] of sql.slice(1).entries()) {
    const value = values[at];
    const isInteger = typeof value === "number" && Math.abs(value) < 2 ** 31 && Number.isInteger(value);
    if ((isInteger || typeof value === "string") && endsInComparison.test(sql[at] as string))
      pieces.push(`${pieces.pop()} $${taken.push(value)}${isInteger ? "::int" : ""} ${piece}`);
    else {
      pieces.push(piece);
      kept.push(value);
    }
  }
  return [{ sql: pieces, values: kept, timeZone, exact }, taken];
}

/** Returns undefined if the query needs its literals, as for an expression that GROUP BY repeats. */
function tryShare(
  query: SqlText,
  context: PlanningContext,
): { own: SqlText; bound: BoundPlan; values: Row } | undefined {
  const [own, given] = withParameters(query);
  if (given.length === 0) return undefined;
  try {
    const known = given.map((value) => (typeof value === "number" ? intType : undefined));
    const { parameters, select } = plan(own, new QueryParameters(known), context);
    const { types } = parameters;
    const values = tryParseValues(given, types, zoneOfSession(select));
    return values && { own, values, bound: plan(own, new QueryParameters(types, values), context) };
  } catch (error) {
    if (error instanceof SqlError) return undefined;
    throw error;
  }
}

/**
 * Returns undefined if a text is not valid for its type. The query is then planned with literals, which gives the
 * error.
 */
function tryParseValues(
  given: readonly (string | number)[],
  types: readonly SqlType[],
  zone: Zone | undefined,
): Row | undefined {
  try {
    return given.map((value, at): SqlValue => {
      if (typeof value === "number") return value;
      const parse = findStandardCast(varcharType, withZone(withoutModifiers(exactType(types[at] as SqlType)), zone));
      return (parse ?? assert.fail("The type has no literals."))(value);
    });
  } catch {
    return undefined;
  }
}
