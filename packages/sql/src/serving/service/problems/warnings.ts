/**
 * Finds the warnings that a successful CREATE, ALTER, DESCRIBE or SHOW QUERIES returns: columns that do not fit the
 * topic's schema or newest records, results that would expire, and rows that queries could not process.
 */

import { messageOf } from "@samsa/env";
import { isSameType } from "../../../common/values/sql-type.ts";
import { createPlanContext } from "../../../engine/catalogue/apply-statement.ts";
import { type Catalogue, queriesUsingSource } from "../../../engine/catalogue/catalogue.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { expiredStartNotices } from "../../../engine/status/deleted-history.ts";
import { fetchNewestRecords } from "../../../engine/topics/newest-records.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import type { CreateView } from "../../../language/statements/views.ts";
import { type IntrospectionContext, queryStatusOf } from "../introspection/introspection-context.ts";
import { findColumnWarnings, findFieldNumberWarnings, findTextComparisonWarnings } from "../schemas/column-warnings.ts";
import { findRecordWarnings } from "../schemas/record-warnings.ts";
import { findExpiringResultWarnings } from "../topics/expiring-results.ts";
import { findLocaleWarnings } from "./locale-warnings.ts";
import { findViewDoubts } from "./query-problems.ts";
import { findTimeUnitWarnings } from "./time-unit-warnings.ts";

/** `before` is the catalogue before the statement, and `queryId` the query that it has created or replaced. */
export async function findNewQueryWarnings(
  queryId: string | undefined,
  context: IntrospectionContext,
  before: Catalogue,
): Promise<string[]> {
  const {
    kafka,
    functions,
    state: { catalogue },
  } = context;
  const query = catalogue.queries.get(queryId ?? "");
  const target = query && catalogue.sources.get(query.into);
  if (query === undefined || target === undefined || before.queries.has(query.id)) return [];
  const planning = createPlanContext(catalogue, functions, query.version);
  return [
    ...expiredStartNotices(query),
    ...(await findExpiringResultWarnings(kafka, query, planning, target)),
    ...(await findLocaleWarnings(query, before, context).catch(failedLocaleWarnings)),
  ];
}

/** `before` is the catalogue before the statement. */
export async function findStatementWarnings(
  statement: Statement,
  context: IntrospectionContext,
  before: Catalogue,
): Promise<string[]> {
  const { catalogue } = context.state;
  if (statement.type === "show" && statement.what === "QUERIES")
    return [
      ...findViewDoubts([...catalogue.sources.values()], context.state),
      ...rowErrorsOf([...catalogue.queries.values()], context),
    ];
  if (statement.type === "create view") return warningsOfView(statement, context);
  const isDescribed = statement.type === "describe" && typeof statement.what !== "string";
  const isChanged = statement.type === "create source" || statement.type === "alter source";
  const name = isDescribed ? statement.what : isChanged ? statement.name : undefined;
  const source = typeof name === "object" ? catalogue.sources.get(name.name) : undefined;
  if (source === undefined) return [];
  // The newest record can be older than the definition, so their columns are not compared.
  if (statement.type === "create source" && statement.isFromDefinition) {
    const old = before.sources.get(source.name);
    // A connector that creates its topics also replaces outdated records, and a stored table reports its bad values.
    const isNewCopy = old === undefined && source.stored !== undefined && statement.createsTopic === false;
    return old === source || isNewCopy ? [] : warningsOfRecords(source, context);
  }
  const { readers, writers } = queriesUsingSource(source, catalogue);
  const isNew = statement.type === "create source" && !before.sources.has(source.name);
  const ofColumns = writers.every(({ isKeeper }) => isKeeper)
    ? await warningsOfColumns(source, context, isNew)
    : isChanged && !hasSameColumns(source, before.sources.get(source.name))
      ? await findFieldNumberWarnings(source).catch(failedComparisonWarnings)
      : [];
  if (statement.type === "create source") ofColumns.push(...(await warningsOfRecords(source, context)));
  if (isDescribed) ofColumns.unshift(...findViewDoubts([source], context.state));
  // EXTENDED has the problems in its result.
  if (statement.type !== "describe" || statement.isExtended) return ofColumns;
  return [...ofColumns, ...rowErrorsOf([...new Set([...writers, ...readers])], context)];
}

const hasSameColumns = ({ columns }: DataSource, old: DataSource | undefined): boolean =>
  old !== undefined && isSameType({ kind: "STRUCT", fields: columns }, { kind: "STRUCT", fields: old.columns });

async function warningsOfColumns(
  source: DataSource,
  { kafka, state, session }: IntrospectionContext,
  isNew: boolean,
): Promise<string[]> {
  const { registry } = state.applyOptions(session.properties).formats;
  if (registry === undefined) return [];
  const { queries, sources } = state.catalogue;
  const isResult = [...queries.values()].some(
    ({ into, isKeeper }) => !isKeeper && sources.get(into)?.topic === source.topic,
  );
  const recordsOf = (topic: string) => fetchNewestRecords(kafka, topic);
  return findColumnWarnings(source, registry, recordsOf, { isNew, isResult }).catch(failedComparisonWarnings);
}

async function warningsOfRecords(source: DataSource, { kafka }: IntrospectionContext): Promise<string[]> {
  if (source.declaration === undefined || source.ownsTopic) return [];
  try {
    const records = await fetchNewestRecords(kafka, source.topic);
    const misfits = source.window === undefined ? await findRecordWarnings(source, records) : [];
    return [...misfits, ...(await findTimeUnitWarnings(source, records))];
  } catch (error) {
    return failedComparisonWarnings(error);
  }
}

async function warningsOfView(
  { name, queryText }: CreateView,
  { kafka, state, session }: IntrospectionContext,
): Promise<string[]> {
  const { registry } = state.applyOptions(session.properties).formats;
  const { queries, sources } = state.catalogue;
  const reads = [...queries.values()].find(({ into }) => into === name.name)?.reads ?? [];
  if (registry === undefined) return [];
  const recordsOf = (topic: string) => fetchNewestRecords(kafka, topic);
  const found = reads
    .flatMap((each) => sources.get(each) ?? [])
    .map((source) =>
      findTextComparisonWarnings(source, queryText, registry, recordsOf).catch(failedComparisonWarnings),
    );
  return (await Promise.all(found)).flat();
}

/** The statement has succeeded already, so a failed check is only a warning. */
const failedLocaleWarnings = (error: unknown): string[] => [
  `The view could not be compared with the time zone and collation of its database: ${messageOf(error)}`,
];

const failedComparisonWarnings = (error: unknown): string[] => [
  `The columns could not be compared with the topic: ${messageOf(error)}`,
];

function rowErrorsOf(queries: readonly PersistentQuery[], { state }: IntrospectionContext): string[] {
  return queries.flatMap(({ id }) => {
    const summary = queryStatusOf({ state }, id)?.problems.summary;
    return summary === undefined ? [] : [`In ${id}, ${summary}`];
  });
}
