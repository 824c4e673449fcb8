/**
 * Applies CREATE OR REPLACE and REFRESH of a materialized view. The current query keeps running, and the catalogue gets
 * a second query, the view's *next version*. That query builds its rows, and then *switches*: it takes over the view's
 * topic (`view-versions.ts`). Its `lineage` names the queries that must have stopped writing by then.
 *
 * The switch updates and deletes rows. So the views whose plans assume that this view only appends are refreshed too.
 */

import { defaultSpelling, printLiteral, printTextLiteral, spelledLike } from "../../common/parser/names.ts";
import type { Identifier, WithClauseProperty } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { viewTasksOf, viewTasksProperty } from "../../language/settings/settings.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { isNamed } from "../../language/sources/source-properties.ts";
import type { CreateView, RefreshView } from "../../language/statements/views.ts";
import { type Catalogue, findSource, withMapEntry, withoutMapEntry, withQuery } from "./catalogue.ts";
import type { ApplyStatementOptions, StatementOutcome } from "./catalogue-statement.ts";
import { createView } from "./create-view.ts";
import { canHaveIndex } from "./indexes.ts";
import { hasCorrections, type PersistentQuery, type ViewLineage, type ViewReplacement } from "./persistent-query.ts";
import { findReusedName, requireNoCycle, requireSameKey } from "./replacement-checks.ts";
import { allowsHistoryLoss, hasSameQuery, storedDefinitionOf, withoutReplacing } from "./view-definition.ts";
import { declaredTasksOf, withDefaultTasks } from "./view-tasks.ts";
import { appendOnlyReadersOf, versionsOfView } from "./view-versions.ts";

interface Replacing {
  readonly options: ApplyStatementOptions;
  readonly contextOf: (catalogue: Catalogue, options: ApplyStatementOptions) => PlanContext;
  readonly allowsHistoryLoss: boolean;
  readonly node: Identifier;
}

export function replaceView(
  statement: CreateView | RefreshView,
  before: Catalogue,
  options: ApplyStatementOptions,
  contextOf: Replacing["contextOf"],
): StatementOutcome {
  const node = statement.name;
  const { name, kind, view } = findSource(node, before);
  const displayName = spelledLike(node, name);
  if (view === undefined)
    throw new StatementError(
      node,
      `${displayName} is a ${kind.toLowerCase()}, not a materialized view.`,
      "wrong_object_type",
    );
  const { current, next } = versionsOfView(name, before);
  if (current === undefined)
    throw new StatementError(node, `The query of ${displayName} was terminated. DROP the view and create it again.`);
  if (statement.type === "create view" && next === undefined && hasSameStages(statement, current))
    return { catalogue: before, message: `${displayName} has this definition already.` };
  const replacing = {
    options,
    contextOf,
    node,
    allowsHistoryLoss: allowsHistoryLoss(statement.properties, { isRefresh: statement.type === "refresh view" }),
  };
  const affected = new Set([name]);
  for (const each of affected) for (const { into } of appendOnlyReadersOf(each, before)) affected.add(into);
  const sources = new Map(before.sources);
  for (const each of affected) sources.set(each, withChangingRows(sources.get(each) as DataSource));
  const outcome =
    statement.type === "create view"
      ? addVersion(statement, { ...before, sources }, replacing)
      : addSameVersion(name, { ...before, sources }, replacing);
  let { catalogue } = outcome;
  const warnings = [...(outcome.warnings ?? [])];
  for (const reader of [...affected].slice(1)) {
    const refreshed = addSameVersion(reader, catalogue, replacing);
    catalogue = refreshed.catalogue;
    warnings.push(
      `${spelledLike(node, reader)} is refreshed too, because its plan assumed that rows of ${displayName} never change.`,
      ...(refreshed.warnings ?? []),
    );
  }
  return { ...outcome, catalogue, warnings };
}

/** A view in stages cannot be a next version, but the statement that has created such a view may be repeated. */
function hasSameStages(create: CreateView, current: PersistentQuery): boolean {
  const tasks = declaredTasksOf(create) ?? 1;
  return tasks > 1 && tasks === viewTasksOf(current.properties) && hasSameQuery(create, current);
}

/** The difference between two versions has updates and deletions, whatever the queries are. */
function withChangingRows(source: DataSource): DataSource {
  return source.view?.isAppendOnly ? { ...source, view: { ...source.view, isAppendOnly: false } } : source;
}

/** Adds a next version with the text, the dialect and the settings of the newest version, as REFRESH does. */
function addSameVersion(name: string, catalogue: Catalogue, replacing: Replacing): StatementOutcome {
  const { current, next = current as PersistentQuery } = versionsOfView(name, catalogue);
  const { version, properties } = next;
  const create = storedDefinitionOf(next);
  const displayName = spelledLike(replacing.node, name);
  const reused = findReusedName(next, [...catalogue.sources.values()]);
  if (reused !== undefined)
    throw new StatementError(
      replacing.node,
      `${displayName} cannot be refreshed, because ${reused} is another column by now. Use CREATE OR REPLACE.`,
    );
  try {
    const outcome = addVersion(
      { ...create, properties: create.properties.filter((property) => !isNamed(property, "TASKS")) },
      catalogue,
      { ...replacing, options: { ...replacing.options, version, properties, keepsFunctions: false } },
    );
    return { ...outcome, message: `Refreshed ${displayName}. Its query has the ID ${outcome.queryId}` };
  } catch (error) {
    // The error's position is in the stored text.
    if (!(error instanceof StatementError)) throw error;
    throw new StatementError(replacing.node, `${displayName} cannot be refreshed. ${error.message}`);
  }
}

function addVersion(
  given: CreateView,
  catalogue: Catalogue,
  { options, contextOf, allowsHistoryLoss, node }: Replacing,
): StatementOutcome {
  const { name } = given.name;
  const old = catalogue.sources.get(name) as DataSource;
  const { current, next: superseded } = versionsOfView(name, catalogue) as {
    current: PersistentQuery;
    next?: PersistentQuery;
  };
  const newest = superseded ?? current;
  const created = createView(withKeptProperties(given, current, old), {
    ...options,
    catalogue: { ...catalogue, sources: withoutMapEntry(catalogue.sources, name) },
    context: contextOf(catalogue, options),
    // A program can repeat its statement at each start, which must not change the view.
    keepsFunctions: options.keepsFunctions || (hasSameQuery(given, newest) && !hasCorrections(newest)),
    formerSources: catalogue.sources,
    properties: withMapEntry(options.properties, viewTasksProperty, "1"),
  });
  const query = created.catalogue.queries.get(created.queryId ?? "") as PersistentQuery;
  const target = withChangingRows({ ...old, ...created.catalogue.sources.get(name), topic: old.topic });
  requireSameKey(old, target, node);
  requireNoCycle(query, catalogue, node);
  // A version that was switching may have written a part of its step, so the current one cannot continue.
  const writer = superseded?.replacement?.stage === "switching" ? superseded : undefined;
  const lineage: ViewLineage = {
    predecessorIds: writer ? [...(writer.lineage?.predecessorIds ?? []), writer.id] : [current.id],
    progressQueryId: (writer ?? current).lineage?.progressQueryId ?? (old.view?.hasEpochs ? current.id : query.id),
  };
  const replacement: ViewReplacement = { stage: writer ? "switching" : "building", target, allowsHistoryLoss };
  const queries = withoutMapEntry(catalogue.queries, superseded?.id ?? "");
  const warnings = [...(created.warnings ?? [])];
  for (const index of old.view?.indexes ?? [])
    if (!canHaveIndex(target, index))
      warnings.push(
        `The index ${defaultSpelling(index.name)} is dropped, because the new version ${target.view?.isStored ? "lacks its columns" : "needs STORED = true for it"}.`,
      );
  return {
    catalogue: withQuery({ ...catalogue, queries }, { ...query, lineage, replacement }),
    message: `Replaced ${spelledLike(node, name)}. Its query has the ID ${query.id}`,
    queryId: query.id,
    warnings,
  };
}

/** The topic stays as it is, and so do the properties that have created it. */
function withKeptProperties(create: CreateView, current: PersistentQuery, { topic }: DataSource): CreateView {
  if ((declaredTasksOf(create) ?? 1) > 1)
    throw new StatementError(
      create.name,
      "A replacement runs as one task. Remove TASKS, or DROP the view and create it again.",
    );
  const ofTopic = (view: CreateView): WithClauseProperty[] =>
    withoutReplacing(view).properties.filter((each) => !isNamed(each, "TASKS", "STORED", "SHARED", "COMPRESSION"));
  const named = (view: CreateView, name: string) => view.properties.filter((each) => isNamed(each, name));
  const givenOrKept = (name: string) =>
    named(named(create, name).length > 0 ? create : storedDefinitionOf(current), name);
  const kept = ofTopic(storedDefinitionOf(current)).map((property) => ({ ...property, at: create.name.at }));
  const values = new Map(kept.map(({ name, value }) => [name.name.toUpperCase(), printLiteral(value)]));
  values.set("KAFKA_TOPIC", printTextLiteral(topic));
  const changed = ofTopic(create).find(
    ({ name, value }) => values.get(name.name.toUpperCase()) !== printLiteral(value),
  );
  if (changed !== undefined)
    throw new StatementError(
      changed,
      `A replacement keeps the topic ${topic} as it is, so it cannot add or change ${changed.name.name}.`,
    );
  return {
    ...create,
    ifNotExists: false,
    properties: [
      ...kept,
      ...givenOrKept("COMPRESSION"),
      ...givenOrKept("SHARED"),
      ...named(create, "STORED"),
      ...withDefaultTasks({ ...create, properties: [] }).properties,
    ],
  };
}
