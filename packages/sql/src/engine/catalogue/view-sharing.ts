/**
 * Decides whether a materialized view *shares* the task of the stored tables that it reads. Such a view looks rows up
 * in the tables' copies, instead of storing them again. That is the default where it is possible, and the property
 * SHARED overrides it. The view keeps the copies that it was planned with, also after a table has got a new copy.
 */

import { defaultSpelling } from "../../common/parser/names.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import { type DataSource, isStoredTable, type StoredTable } from "../../language/sources/source.ts";
import { booleanOf, isNamed } from "../../language/sources/source-properties.ts";
import type { CreateView } from "../../language/statements/views.ts";
import type { Catalogue } from "./catalogue.ts";
import type { PersistentQuery } from "./persistent-query.ts";
import { declaredTasksOf } from "./view-tasks.ts";

export function sharesTask(create: CreateView, sources: readonly DataSource[], context: PlanContext): boolean {
  const property = create.properties.findLast((each) => isNamed(each, "SHARED"));
  const obstacle = obstacleOf(create, sources, context);
  // A statement gets its default TASKS only when it is logged.
  const isOneTask = declaredTasksOf(create) === 1;
  if (property === undefined) return isOneTask && obstacle === undefined;
  const isRequested = booleanOf(property);
  if (isRequested && obstacle !== undefined)
    throw new StatementError(property, `The view cannot share the task of its tables, because ${obstacle}.`);
  return isOneTask && isRequested;
}

/** Returns none unless the query is a view that shares their task. */
export function sharedTablesOf({ plan }: PersistentQuery): StoredTable[] {
  return "relation" in plan && plan.isShared ? plan.sources.filter(isStoredTable) : [];
}

/** Returns the view's shared tables that have got another copy since, or are no longer stored. */
export function formerCopiesOf(query: PersistentQuery, { sources }: Catalogue): StoredTable[] {
  return sharedTablesOf(query).filter(({ name, stored }) => sources.get(name)?.stored?.id !== stored.id);
}

/** The warnings for the views whose copy of a table a statement has replaced or removed. */
export function formerCopyWarnings(before: Catalogue, after: Catalogue): string[] {
  const left = [...after.queries.values()].flatMap((query) =>
    formerCopiesOf(query, after)
      .filter((table) => !formerCopiesOf(query, before).includes(table))
      .map(({ name }) => ({ name, view: defaultSpelling(query.into) })),
  );
  return Array.from(
    Map.groupBy(left, ({ name }) => name),
    ([name, views]) =>
      `The former copy of ${defaultSpelling(name)} stays for ${[...new Set(views.map(({ view }) => view))].join(", ")}. REFRESH MATERIALIZED VIEW releases it.`,
  );
}

function obstacleOf(create: CreateView, sources: readonly DataSource[], context: PlanContext): string | undefined {
  if (!versionOf(context).sharesTasks) return "that needs the dialect postgresql";
  if ((declaredTasksOf(create) ?? 1) > 1) return "it runs in stages";
  for (const { name, stored, watermark } of sources) {
    if (stored === undefined) return `${defaultSpelling(name)} is no stored table`;
    if (watermark !== undefined) return `${defaultSpelling(name)} has a WATERMARK`;
  }
  const setCount = new Set(sources.map(({ stored }) => stored?.set.id)).size;
  return setCount === 1 ? undefined : setCount === 0 ? "it reads none" : "they are in different sets";
}
