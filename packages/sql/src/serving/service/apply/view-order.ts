/**
 * For `samsa sql apply`: decides whether a view can be replaced yet, or must wait for its sources or readers.
 * `catalogue` is the state that the plan has reached, and `target` the state at its end. A view *stops at a migration*
 * when its database table loses a column that the view reads, or gets another key.
 */

import { printAsWritten } from "../../../common/parser/names.ts";
import { type Catalogue, findSource } from "../../../engine/catalogue/catalogue.ts";
import { sourcesReadByPlan } from "../../../engine/catalogue/new-query.ts";
import { hasOtherKeyColumns } from "../../../engine/catalogue/replace.ts";
import { changedColumnsOf, columnsReadBy, readsEarlierType } from "../../../engine/catalogue/replacement-checks.ts";
import { formerCopiesOf, sharedTablesOf } from "../../../engine/catalogue/view-sharing.ts";
import { versionsOfView } from "../../../engine/catalogue/view-versions.ts";
import { dialectNameOf } from "../../../language/settings/settings.ts";
import type { CreateView } from "../../../language/statements/views.ts";
import { viewSettingsOf } from "../views/view-replacements.ts";
import type { InSession } from "./declarations.ts";
import { haveSameColumns } from "./declared-views.ts";
import { isSameSyntax } from "./same-syntax.ts";

export interface DeclaredViews {
  /** In the order of their dependencies. */
  readonly views: readonly InSession<CreateView>[];
  /** The catalogue at the end. */
  readonly target: Catalogue;
  readonly isStopped: (queryId: string) => boolean;
}

const readsOf = (name: string, catalogue: Catalogue): readonly string[] =>
  versionsOfView(name, catalogue).current?.reads ?? [];

function changedInputsOf(name: string, catalogue: Catalogue, target: Catalogue, kind: "view" | "other") {
  const { current } = versionsOfView(name, catalogue);
  return (current?.reads ?? []).flatMap((read) => {
    const source = target.sources.get(read);
    return current && source && kind === (source.view ? "view" : "other") ? changedColumnsOf(current, source) : [];
  });
}

/** Whether it has stopped at a migration, or will at its table's next record. */
export function stopsAtMigration(name: string, catalogue: Catalogue, { target, isStopped }: DeclaredViews): boolean {
  return (
    isStopped(versionsOfView(name, catalogue).current?.id ?? "") ||
    changedInputsOf(name, catalogue, target, "other").some(({ kept }) => kept === undefined) ||
    readsFormerKey(name, catalogue, target)
  );
}

function readsFormerKey(name: string, catalogue: Catalogue, target: Catalogue): boolean {
  const { current } = versionsOfView(name, catalogue);
  return (current ? sourcesReadByPlan(current.plan) : []).some(
    (source) => source.envelope !== undefined && hasOtherKeyColumns(source, target.sources.get(source.name) ?? source),
  );
}

export function readsFinalTypes(name: string, catalogue: Catalogue, { target }: DeclaredViews): boolean {
  const [current, final] = [catalogue, target].map((each) => versionsOfView(name, each).current);
  return current === undefined || final === undefined || !readsEarlierType(current, final);
}

/** A former copy costs as much as its table, so none may remain after a deploy. A paused view stays. */
export function keepsFormerCopy(name: string, catalogue: Catalogue): boolean {
  const { current } = versionsOfView(name, catalogue);
  return current?.isPaused === false && formerCopiesOf(current, catalogue).length > 0;
}

/** The same text can read a new column without another result column, as `to_json(t)` or a NATURAL JOIN does. */
export function missesAddedColumn(name: string, catalogue: Catalogue, { target }: DeclaredViews): boolean {
  const [current, final] = [catalogue, target].map((each) => versionsOfView(name, each).current);
  if (current?.isPaused !== false || final === undefined) return false;
  return sharedTablesOf(current).some((planned) => {
    const table = target.sources.get(planned.name);
    const added = table?.stored?.id === planned.stored.id ? table.columns.slice(planned.columns.length) : [];
    return added.some((column) => columnsReadBy(final, planned.name).some((read) => read.name === column.name));
  });
}

/** Such a version could not finish its first step. */
export function readsStoppedView(name: string, catalogue: Catalogue, declared: DeclaredViews): boolean {
  const upstream = new Set(readsOf(name, catalogue));
  for (const each of upstream) for (const read of readsOf(each, catalogue)) upstream.add(read);
  return declared.views.some(
    ({ statement }) => upstream.has(statement.name.name) && stopsAtMigration(statement.name.name, catalogue, declared),
  );
}

/** Whether it reads a column that another view must lose or change. */
export function blocksSource(name: string, catalogue: Catalogue, { target }: DeclaredViews): boolean {
  return changedInputsOf(name, catalogue, target, "view").length > 0;
}

/** Has the new queries of the waiting views in a WITH. So it has its final rows, and lets those views change. */
export function inlinedQuery(
  { statement, properties }: InSession<CreateView>,
  catalogue: Catalogue,
  declared: DeclaredViews,
): string | undefined {
  const { views, target } = declared;
  if (!blocksSource(statement.name.name, catalogue, declared)) return undefined;
  const isWaiting = ({ name }: CreateView): boolean =>
    !catalogue.sources.has(name.name) ||
    !haveSameColumns(findSource(name, catalogue), findSource(name, target)) ||
    stopsAtMigration(name.name, catalogue, declared) ||
    readsStoppedView(name.name, catalogue, declared);
  const settingsOf = (each: ReadonlyMap<string, string>): unknown[] => [dialectNameOf(each), viewSettingsOf(each)];
  const needed = new Set(readsOf(statement.name.name, target));
  const inlined: string[] = [];
  for (const view of views.toReversed()) {
    const { name, columns, queryText, emit } = view.statement;
    if (!needed.has(name.name) || !isWaiting(view.statement)) continue;
    if (emit === "FINAL" || !isSameSyntax(settingsOf(view.properties), settingsOf(properties))) return undefined;
    for (const read of readsOf(name.name, target)) needed.add(read);
    const names = columns.length === 0 ? "" : ` (${columns.map(printAsWritten).join(", ")})`;
    inlined.unshift(`${printAsWritten(name)}${names} AS (${queryText})`);
  }
  return inlined.length === 0 ? undefined : `WITH ${inlined.join(", ")} SELECT * FROM (${statement.queryText}) AS own`;
}
