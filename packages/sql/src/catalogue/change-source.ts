/** ALTER and DROP of streams and tables. */

import type { PlanContext } from "../planning/plan-context.ts";
import { pseudoColumnNames } from "../planning/read-source.ts";
import { isPostgresql } from "../settings/statement-version.ts";
import type { DataSource, SourceColumn } from "../sources/source.ts";
import { readOnlyReason } from "../sources/source.ts";
import { StatementError } from "../statement-error.ts";
import type { AlterSource, DropSource } from "../statements/change-source.ts";
import type { StatementOutcome } from "./apply-statement.ts";
import {
  type Catalogue,
  findSource,
  queriesUsingSource,
  tryFindSource,
  withMapEntry,
  withoutMapEntry,
} from "./catalogue.ts";
import { checkSourceFormats } from "./define-source.ts";

export function alterSource(
  { kind, name, addedColumns }: AlterSource,
  catalogue: Catalogue,
  context: PlanContext,
): StatementOutcome {
  const source = findSource(name, catalogue);
  checkKind(source, kind, { name });
  if (source.isReadOnly)
    throw new StatementError(
      name,
      `${source.name} is read-only, because ${readOnlyReason(source)}.`,
      "wrong_object_type",
    );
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
    catalogue: { ...catalogue, sources: withMapEntry(catalogue.sources, source.name, changed) },
    message: `${kind === "STREAM" ? "Stream" : "Table"} altered successfully.`,
  };
}

/**
 * Also terminates the query that created the source. Throws StatementError that names the other queries which still use it.
 */
export function dropSource(
  { kind, name, isIfExists, isTopicDeleted, isView }: DropSource,
  catalogue: Catalogue,
  context: PlanContext,
): StatementOutcome {
  if (!tryFindSource(name, catalogue) && isIfExists)
    return {
      catalogue,
      message: `${kind === "STREAM" ? "Stream" : isView ? "View" : "Table"} ${name.name} does not exist.`,
    };
  const source = findSource(name, catalogue);
  if ((isView ?? false) !== (source.view !== undefined))
    throw new StatementError(
      name,
      `${source.name} is ${isView ? `no view. Use DROP ${source.kind}` : "a view. Use DROP MATERIALIZED VIEW"}.`,
    );
  checkKind(source, kind, { name });
  if (isTopicDeleted && source.isReadOnly && !isView)
    throw new StatementError(
      name,
      `${source.name} is read-only, so its topic cannot be deleted. Use DROP without DELETE TOPIC.`,
    );
  const { readers, writers } = queriesUsingSource(source, catalogue);
  const makers = writers.filter(({ id }) => !id.startsWith("INSERTQUERY_"));
  const others = [...new Set([...readers, ...writers])].filter((query) => !makers.includes(query));
  if (others.length > 0) {
    const areViews = others.every(({ plan }) => "relation" in plan);
    const ids = others.map(({ id, into }) => (areViews ? into : id)).join(", ");
    const advice = areViews ? "DROP these views" : "TERMINATE these queries";
    throw new StatementError(
      name,
      `${source.name} is used by ${ids}. ${advice} first.`,
      "dependent_objects_still_exist",
    );
  }
  const queries = makers.reduce((all, { id }) => withoutMapEntry(all, id), new Map(catalogue.queries));
  const isShared = [...catalogue.sources.values()].some((each) => each !== source && each.topic === source.topic);
  const losesRows = source.ownsTopic && isPostgresql(context) && !isShared;
  const subjects = [source.keyFormat, source.valueFormat].flatMap(({ schemas }) => schemas?.name ?? []);
  return {
    catalogue: { ...catalogue, queries, sources: withoutMapEntry(catalogue.sources, source.name) },
    message: `Source \`${source.name}\` (topic: ${source.topic}) was dropped.`,
    // A new view or table with that name must not find the old rows.
    ...(isTopicDeleted || isView || losesRows ? { deletedTopic: source.topic, deletedSubjects: subjects } : {}),
  };
}

function checkKind(source: DataSource, kind: DataSource["kind"], { name }: Pick<DropSource, "name">): void {
  if (source.kind !== kind)
    throw new StatementError(
      name,
      `${source.name} is a ${source.kind.toLowerCase()}, not a ${kind.toLowerCase()}.`,
      "wrong_object_type",
    );
}
