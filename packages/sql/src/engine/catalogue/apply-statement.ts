/**
 * The entry to this folder: applies a statement to the *catalogue*, the immutable set of a service's streams, tables,
 * views, types and queries. This has no side effects: the outcome has the next catalogue, and the caller creates topics
 * and starts queries. Servers replay the same log of statements, and so have the same catalogue.
 */

import { StatementError } from "../../common/statement-error.ts";
import { cutTimes, hasCutTimes, withCutTimes } from "../../common/values/cut-times.ts";
import { printPostgresqlType } from "../../common/values/postgresql-types.ts";
import { resolveType } from "../../common/values/resolve-type.ts";
import { formatSqlType } from "../../common/values/sql-type.ts";
import type { FunctionRegistry } from "../../language/expressions/calls/registry.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { spelling } from "../../language/postgresql/binding/scope.ts";
import { compileDomain } from "../../language/postgresql/constraints/row-rules.ts";
import {
  defaultSqlSemanticsVersion,
  dialectOf,
  postgresqlVersion,
  type SqlSemanticsVersion,
  versionOf,
  withQueryDefaults,
} from "../../language/settings/statement-version.ts";
import { storedTimeZoneOf, timeZoneOf } from "../../language/settings/time-zone.ts";
import type { CreateType, DropType } from "../../language/statements/custom-types.ts";
import type { InsertSelect } from "../../language/statements/insert.ts";
import { printStatement } from "../../language/statements/print-statement.ts";
import type { QueryControlStatement } from "../../language/statements/running-queries.ts";
import type { Statement } from "../../language/statements/statement.ts";
import { withAddedDefaults } from "./added-columns.ts";
import { alterTable } from "./alter-table.ts";
import { alterType, sourcesDeclaredWith } from "./alter-type.ts";
import {
  type Catalogue,
  findColumnEnum,
  findImportedTable,
  findQuery,
  findSource,
  withMapEntry,
  withoutMapEntry,
} from "./catalogue.ts";
import {
  type ApplyStatementOptions,
  type CatalogueStatement,
  type StatementOutcome,
  type StatementScope,
  withChangedSources,
} from "./catalogue-statement.ts";
import { alterSource } from "./change-source.ts";
import { withChangedConstraints } from "./constraints/change-constraints.ts";
import { withDomain } from "./constraints/domains.ts";
import { withEnforcedConstraints } from "./constraints/enforced-constraints.ts";
import { renameIndex, requireIndexes } from "./constraints/index-names.ts";
import { createUniqueIndex, dropAnyIndex } from "./constraints/unique-indexes.ts";
import { createSource } from "./create-source.ts";
import { createView } from "./create-view.ts";
import { planInsert } from "./derive-source.ts";
import { createIndex } from "./indexes.ts";
import { withKeptFields } from "./migrate-table.ts";
import { withNewQuery } from "./new-query.ts";
import { createPlainView, dropWithViews, withValidPlainViews } from "./plain-views.ts";
import { replaceView } from "./replace-view.ts";
import { requireReadColumns } from "./replacement-checks.ts";
import { withCounters, withIdentitiesByDefault } from "./sequences.ts";
import { requireStorable, withDefaultStorage, withTableCopies } from "./stored-tables.ts";
import { withoutQueries } from "./view-versions.ts";

const types: ReadonlySet<string> = new Set<CatalogueStatement["type"]>([
  "create source",
  "create view",
  "create plain view",
  "refresh view",
  "alter source",
  "alter table",
  "alter type",
  "create index",
  "drop index",
  "alter index",
  "drop source",
  "create type",
  "drop type",
  "insert select",
  "control query",
]);

export function isCatalogueStatement(statement: Statement): statement is CatalogueStatement {
  return types.has(statement.type);
}

export function createPlanContext(
  catalogue: Catalogue,
  functions: FunctionRegistry,
  version: SqlSemanticsVersion = defaultSqlSemanticsVersion,
): PlanContext {
  return {
    functions,
    version,
    source: (name) => findSource(name, catalogue),
    findPlainView: ({ name }) => (dialectOf({ version }).hasPlainViews ? catalogue.plainViews?.get(name) : undefined),
    findImportedTable: (topic) => findImportedTable(topic, catalogue),
    resolveType: (type) => resolveType(type, catalogue.types),
    findColumnEnum: (name) => (dialectOf({ version }).hasExactTypes ? findColumnEnum(name, catalogue) : undefined),
    findDomainCheck({ name }) {
      const [domain, type] = [catalogue.domains?.get(name), catalogue.types.get(name)];
      // Without this domain, a replaced one that names itself cannot recur.
      const others = domain && { ...catalogue, domains: withoutMapEntry(catalogue.domains ?? new Map(), name) };
      return domain && type && others && compileDomain(domain, type, createPlanContext(others, functions, version));
    },
  };
}

/** Throws StatementError if the statement is invalid; the catalogue is unchanged then. */
export function applyStatement(
  given: CatalogueStatement,
  catalogue: Catalogue,
  options: ApplyStatementOptions,
): StatementOutcome {
  const meant = versionOf(options).enforcesConstraints ? given : withIdentitiesByDefault(given);
  const statement =
    meant.type === "create source" ? withDefaultStorage(meant, catalogue.sources.get(meant.name.name), options) : meant;
  if (statement.type === "create source") requireStorable(statement, options);
  if (
    (statement.type === "create source" || statement.type === "create view") &&
    catalogue.plainViews?.has(statement.name.name)
  )
    throw new StatementError(
      statement.name,
      `The view ${spelling(statement.name).written} already exists.`,
      "duplicate_table",
    );
  const scope = { ...options, catalogue, context: contextOfStatement(catalogue, options) };
  // Each further stage compares the outcome with `catalogue`, and updates what depends on the changed tables.
  let outcome = withKeptScales(withCutColumns(applyByType(statement, scope), scope), scope);
  const context = contextOfStatement(outcome.catalogue, options);
  outcome = withChangedConstraints(outcome, catalogue, statement, context, options);
  outcome = withKeptFields(outcome, catalogue);
  outcome = withAddedDefaults(outcome, catalogue, statement, options.missingFields, () => ({
    ...contextOfPlainViews(catalogue, options),
    timeZone: timeZoneOf(options.properties),
  }));
  outcome = withCounters(outcome, catalogue, statement, options.number);
  outcome = withTableCopies(outcome, statement, scope);
  outcome = withEnforcedConstraints(outcome, catalogue, statement, options.number, context);
  requireReadColumns(outcome.catalogue, statement);
  return withValidPlainViews(outcome, catalogue, statement, (each) => contextOfPlainViews(each, options));
}

/**
 * Decides which tables and streams in JSON keep the scales of their numbers, so that 1.50 is not printed as 1.5. The
 * statement that creates a table decides for good, so that a table of an earlier release keeps its copy.
 */
function withKeptScales(outcome: StatementOutcome, scope: StatementScope): StatementOutcome {
  return withChangedSources(outcome, scope.catalogue, (source, old) => {
    // A connector's table has KEEP_SCALES instead.
    if (source.keepsScales || source.declaration === undefined || source.envelope) return undefined;
    const hasFields = source.valueFormat.name === "JSON" && source.valueFormat.isWrapped !== false;
    return hasFields && (old ?? versionOf(scope)).keepsScales ? { ...source, keepsScales: true } : undefined;
  });
}

/** A table that cuts its far times keeps doing so after a migration, which keeps its rows. A view is computed anew. */
function withCutColumns(outcome: StatementOutcome, scope: StatementScope): StatementOutcome {
  return withChangedSources(outcome, scope.catalogue, (source, old) => {
    const wasCut = old?.declaration !== undefined && old.columns.some(({ type }) => hasCutTimes(type));
    if (!(scope.keepsInexactValues || wasCut) || source.columns.every(({ type }) => withCutTimes(type) === type))
      return undefined;
    const columns = source.columns.map(({ missingValue, ...column }) => ({
      ...column,
      type: withCutTimes(column.type),
      ...(missingValue !== undefined && { missingValue: cutTimes(missingValue) }),
    }));
    return { ...source, columns };
  });
}

const contextOfPlainViews = (catalogue: Catalogue, { functions }: ApplyStatementOptions): PlanContext =>
  createPlanContext(catalogue, functions, postgresqlVersion);

function contextOfStatement(
  catalogue: Catalogue,
  { functions, version, properties, foldsDefaultNames, keepsInexactValues }: ApplyStatementOptions,
): PlanContext {
  return {
    ...createPlanContext(catalogue, functions, version),
    castZone: storedTimeZoneOf(properties),
    hasOwnZone: properties.has("timezone"),
    keepsFunctions: true,
    foldsDefaultNames,
    keepsInexactValues,
  };
}

function applyByType(statement: CatalogueStatement, scope: StatementScope): StatementOutcome {
  const { catalogue, context } = scope;
  const ofQuery = { ...scope, properties: withQueryDefaults(scope.properties, scope) };
  switch (statement.type) {
    case "create source":
      return createSource(statement, ofQuery);
    case "create view":
      return statement.isReplacing && catalogue.sources.has(statement.name.name)
        ? replaceView(statement, catalogue, scope, contextOfStatement)
        : createView(statement, scope);
    case "create plain view":
      return createPlainView(statement, { ...scope, context: contextOfPlainViews(catalogue, scope) });
    case "refresh view":
      return replaceView(statement, catalogue, scope, contextOfStatement);
    case "alter source":
      return alterSource(statement, scope);
    case "alter table":
      return alterTable(statement, scope);
    case "create index":
      return statement.isUnique && versionOf(context).enforcesConstraints
        ? createUniqueIndex(statement, catalogue, context, scope)
        : createIndex(statement, catalogue, scope);
    case "drop index":
      if (!statement.isIfExists && !scope.isReplayed) requireIndexes(statement.names, catalogue);
      return dropAnyIndex(statement, catalogue);
    case "alter index":
      return renameIndex(statement, catalogue);
    case "alter type":
      return alterType(statement, scope);
    case "drop source":
      return dropWithViews(statement, catalogue, context);
    case "insert select":
      return insertSelect(statement, ofQuery);
    case "create type":
      return createType(statement, catalogue, context);
    case "drop type":
      return dropType(statement, catalogue);
    case "control query":
      return applyQueryControl(statement, catalogue);
  }
}

/** `number`: the offset of the statement in the service's log. */
export function idOfInsertIntoQuery(number: number): string {
  return `INSERTQUERY_${number}`;
}

function insertSelect(insert: InsertSelect, scope: StatementScope): StatementOutcome {
  const target = findSource(insert.into, scope.catalogue);
  const plan = planInsert(insert, target, scope.context);
  const id = idOfInsertIntoQuery(scope.number);
  return withNewQuery(scope, { id, statement: printStatement(insert), plan, into: target.name, starts: scope.starts });
}

function createType(create: CreateType, catalogue: Catalogue, context: PlanContext): StatementOutcome {
  const { name, dataType, isIfNotExists, isReplacing } = create;
  const named = dataType.type === "enum" ? { ...dataType, name: spelling(name).written } : dataType;
  const type = resolveType(named, catalogue.types);
  const old = catalogue.types.get(name.name);
  if (old !== undefined) {
    if (isReplacing && printPostgresqlType(old) === printPostgresqlType(type))
      return { catalogue: withDomain(create, catalogue, context), message: "Type changed" };
    const message = `Type ${name.name} already exists${isReplacing ? ", and can only get other constraints" : ""}.`;
    if (isIfNotExists) return { catalogue, message };
    throw new StatementError(name, message, "duplicate_object");
  }
  return {
    catalogue: withDomain(create, { ...catalogue, types: withMapEntry(catalogue.types, name.name, type) }, context),
    message: name.token
      ? "Type created"
      : `Registered custom type with name '${name.name}' and SQL type ${formatSqlType(type)}`,
  };
}

function dropType({ name, isIfExists }: DropType, catalogue: Catalogue): StatementOutcome {
  if (!catalogue.types.has(name.name)) {
    const message = `Type ${name.name} does not exist.`;
    if (isIfExists) return { catalogue, message };
    throw new StatementError(name, message, "undefined_object");
  }
  const [user] = sourcesDeclaredWith(name, catalogue);
  if (user !== undefined)
    throw new StatementError(
      name,
      `Type ${name.name} is used by ${user.name}. DROP that first.`,
      "dependent_objects_still_exist",
    );
  const domains = catalogue.domains?.has(name.name) && { domains: withoutMapEntry(catalogue.domains, name.name) };
  return {
    catalogue: { ...catalogue, types: withoutMapEntry(catalogue.types, name.name), ...domains },
    message: `Dropped type '${name.name}'`,
  };
}

const pastTenses = { TERMINATE: "terminated", PAUSE: "paused", RESUME: "resumed" } as const;

function applyQueryControl({ action, query }: QueryControlStatement, catalogue: Catalogue): StatementOutcome {
  const controlled = query === "ALL" ? [...catalogue.queries.values()] : [findQuery(query, catalogue)];
  const message = `${query === "ALL" ? "All queries" : "Query"} ${pastTenses[action]}.`;
  if (action === "TERMINATE") {
    if (query !== "ALL" && controlled[0]?.replacement?.stage === "switching")
      throw new StatementError(
        query,
        "It is too late to cancel, because the new version is being published. Replace the view again instead.",
      );
    return { catalogue: withoutQueries(controlled, catalogue), message };
  }
  const queries = new Map(catalogue.queries);
  for (const each of controlled) queries.set(each.id, { ...each, isPaused: action === "PAUSE" });
  return { catalogue: { ...catalogue, queries }, message };
}
