/**
 * Applies DROP of a stream, table or materialized view, and ksqlDB's ALTER, which only adds columns. All three are
 * *sources* in the catalogue. A query whose plan has a `relation` is that of a materialized view. Nothing is deleted
 * here: the outcome has the next catalogue, and names the topics that the caller must delete.
 */

import { spelledLike } from "../../common/parser/names.ts";
import type { Identifier } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { pseudoColumnNames } from "../../language/planning/read-source.ts";
import { dialectOf } from "../../language/settings/statement-version.ts";
import { type DataSource, readOnlyReason, type SourceColumn } from "../../language/sources/source.ts";
import type { AlterSource, DropSource } from "../../language/statements/change-source.ts";
import { type Catalogue, findSource, queriesUsingSource, tryFindSource, withSource } from "./catalogue.ts";
import type { StatementOutcome, StatementScope } from "./catalogue-statement.ts";
import { checkSourceFormats } from "./define-source.ts";
import type { PersistentQuery } from "./persistent-query.ts";
import { withoutQueries } from "./view-versions.ts";

export function alterSource({ kind, name, addedColumns }: AlterSource, scope: StatementScope): StatementOutcome {
  const { catalogue, context } = scope;
  const source = findSource(name, catalogue);
  checkKind(source, kind, name);
  requireWritable(source, name);
  if (queriesUsingSource(source, catalogue).writers.length > 0)
    throw new StatementError(
      name,
      `${source.name} is the result of a query. Use CREATE OR REPLACE ${kind} … AS SELECT to add columns.`,
    );
  const columns = addedColumns.map((definition): SourceColumn => {
    const { name: column, role, dataType } = definition;
    if (role !== undefined) throw new StatementError(definition, "ADD COLUMN can only add value columns.");
    if (pseudoColumnNames.has(column.name) || source.columns.some((each) => each.name === column.name))
      throw new StatementError(column, `${source.name} already has a column ${column.name}.`, "duplicate_column");
    return { name: column.name, type: context.resolveType(dataType), role: "value" };
  });
  const declaration = source.declaration && {
    ...source.declaration,
    columns: [...source.declaration.columns, ...addedColumns],
  };
  const changed: DataSource = {
    ...source,
    columns: [...source.columns, ...columns],
    ...(declaration && { declaration }),
  };
  checkSourceFormats(changed, name);
  return {
    catalogue: withSource(catalogue, changed),
    message: `${kind === "STREAM" ? "Stream" : "Table"} altered successfully.`,
  };
}

/** Also ends the query that writes the source. Throws StatementError if other queries still use the source. */
export function dropSource(
  { kind, name, isIfExists, isTopicDeleted, isView, isCascading }: DropSource,
  catalogue: Catalogue,
  context: PlanContext,
): StatementOutcome {
  if (!tryFindSource(name, catalogue) && isIfExists)
    return {
      catalogue,
      message: `${kind === "STREAM" ? "Stream" : isView ? "View" : "Table"} ${spelledLike(name)} does not exist.`,
    };
  const source = findSource(name, catalogue);
  const displayName = spelledLike(name, source.name);
  if ((isView ?? false) !== (source.view !== undefined))
    throw new StatementError(
      name,
      `${displayName} is ${isView ? `no view. Use DROP ${source.kind}` : "a view. Use DROP MATERIALIZED VIEW"}.`,
    );
  checkKind(source, kind, name);
  if (isTopicDeleted && source.isReadOnly && !isView)
    throw new StatementError(
      name,
      `${displayName} is read-only, so its topic cannot be deleted. Use DROP without DELETE TOPIC.`,
    );
  const cascaded = isCascading ? viewsOn(source, catalogue) : [];
  const dropped = [source, ...cascaded];
  const ended = dropped.flatMap((each) => queriesEndingWith(each, catalogue, isCascading === true, name));
  const sources = new Map([...catalogue.sources].filter(([, each]) => !dropped.includes(each)));
  const isShared = [...catalogue.sources.values()].some((each) => each !== source && each.topic === source.topic);
  const losesRows = source.ownsTopic && dialectOf(context).hasStandardDdl && !isShared;
  const subjects = [source.keyFormat, source.valueFormat].flatMap(({ schemas }) => schemas?.name ?? []);
  return {
    catalogue: { ...withoutQueries(ended, catalogue), sources },
    warnings: cascaded.map((view) => `The view ${spelledLike(name, view.name)} was dropped too.`),
    cascadedTopics: cascaded.map(({ topic }) => topic),
    message: `Source \`${displayName}\` (topic: ${source.topic}) was dropped.`,
    // A new view or table with that name must not find the old rows.
    ...(isTopicDeleted || isView || losesRows ? { deletedTopic: source.topic, deletedSubjects: subjects } : {}),
  };
}

/** Returns the views that read the source, directly or not. If only a view's next version does, the view stays. */
function viewsOn(source: DataSource, catalogue: Catalogue): DataSource[] {
  const reached = new Set([source]);
  for (const each of reached)
    for (const { into, plan, replacement } of queriesUsingSource(each, catalogue).readers)
      if ("relation" in plan && replacement?.stage !== "building")
        reached.add(catalogue.sources.get(into) as DataSource);
  return [...reached].slice(1);
}

function queriesEndingWith(
  source: DataSource,
  catalogue: Catalogue,
  isCascading: boolean,
  node: Identifier,
): PersistentQuery[] {
  const { readers, writers } = queriesUsingSource(source, catalogue);
  const ending = [
    ...writers.filter(({ id }) => !id.startsWith("INSERTQUERY_")),
    ...readers.filter(({ plan }) => isCascading && "relation" in plan),
  ];
  const others = [...readers, ...writers].filter((query) => !ending.includes(query));
  if (others.length === 0) return ending;
  const areViews = others.every(({ plan }) => "relation" in plan);
  const ids = [...new Set(others.map(({ id, into }) => (areViews ? spelledLike(node, into) : id)))].join(", ");
  const advice = areViews ? "DROP these views first, or add CASCADE" : "TERMINATE these queries first";
  throw new StatementError(
    node,
    `${spelledLike(node, source.name)} is used by ${ids}. ${advice}.`,
    "dependent_objects_still_exist",
  );
}

function checkKind(source: DataSource, kind: DataSource["kind"], name: Identifier): void {
  if (source.kind !== kind)
    throw new StatementError(
      name,
      `${source.name} is a ${source.kind.toLowerCase()}, not a ${kind.toLowerCase()}.`,
      "wrong_object_type",
    );
}

export function requireWritable(source: DataSource, node: Identifier): void {
  if (source.isReadOnly)
    throw new StatementError(
      node,
      `${source.name} is read-only, because ${readOnlyReason(source)}.`,
      "wrong_object_type",
    );
}
