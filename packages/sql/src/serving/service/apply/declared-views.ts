/**
 * For `samsa sql apply`: compares a view that a file declares with the existing view, and decides whether the view can
 * be replaced yet, or must wait for its sources or readers. If views block each other's replacement, it also writes
 * interim queries.
 *
 * `catalogue` is the state that the plan has reached, and `target` the state at its end. A view *stops at a migration*
 * when its database table loses a column that the view reads, or gets another key.
 */

import { printAsWritten } from "../../../common/parser/names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { printPostgresqlType } from "../../../common/values/postgresql-types.ts";
import { type Catalogue, findSource } from "../../../engine/catalogue/catalogue.ts";
import { sourcesReadByPlan } from "../../../engine/catalogue/new-query.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { plainViewsTextOf } from "../../../engine/catalogue/plain-views.ts";
import { hasOtherKeyColumns } from "../../../engine/catalogue/replace.ts";
import { changedColumnsOf, columnsReadBy, readsEarlierType } from "../../../engine/catalogue/replacement-checks.ts";
import { storedDefinitionOf, withoutReplacing } from "../../../engine/catalogue/view-definition.ts";
import { formerCopiesOf, sharedTablesOf } from "../../../engine/catalogue/view-sharing.ts";
import { versionsOfView } from "../../../engine/catalogue/view-versions.ts";
import { spellingOfColumn } from "../../../language/postgresql/binding/sources.ts";
import { defaultColumnName } from "../../../language/postgresql/expressions/column-names.ts";
import { quoteName } from "../../../language/postgresql/parser/words.ts";
import { dialectNameOf } from "../../../language/settings/settings.ts";
import { hasDialectOfSession } from "../../../language/settings/statement-version.ts";
import { type DataSource, isGeneratedKey } from "../../../language/sources/source.ts";
import type { CreateView } from "../../../language/statements/views.ts";
import { viewSettingsOf } from "../views/view-replacements.ts";
import type { InSession } from "./declarations.ts";
import { isSameSyntax } from "./same-syntax.ts";

export interface DeclaredViews {
  /** In the order of their dependencies. */
  readonly views: readonly InSession<CreateView>[];
  /** The catalogue at the end. */
  readonly target: Catalogue;
  readonly isStopped: (queryId: string) => boolean;
}

const currentQueryOf = (view: string, catalogue: Catalogue): PersistentQuery | undefined =>
  versionsOfView(view, catalogue).current;

const readsOf = (view: string, catalogue: Catalogue): readonly string[] => currentQueryOf(view, catalogue)?.reads ?? [];

const namesOf = (view: DataSource): string[] =>
  view.columns.filter(({ name }) => !isGeneratedKey(view, name)).map(({ name }) => spellingOfColumn(view, name));

function haveSameColumns(one: DataSource, other: DataSource): boolean {
  const shapeOf = (view: DataSource) => [namesOf(view), view.columns.map(({ type }) => printPostgresqlType(type))];
  return isSameSyntax(shapeOf(one), shapeOf(other));
}

/** A replacement keeps the properties that it does not name. */
export function hasDefinition({ statement, properties }: InSession<CreateView>, catalogue: Catalogue): boolean {
  const { current, next } = versionsOfView(statement.name.name, catalogue);
  if (current === undefined || next !== undefined || current.outdatedBecause !== undefined) return false;
  const stored = storedDefinitionOf(current);
  const partsOf = ({ query, columns, emit }: CreateView) => [query, columns, emit === "FINAL"];
  const merged = [...stored.properties, ...withoutReplacing(statement).properties];
  return (
    hasDialectOfSession(current, properties) &&
    isSameSyntax(partsOf(stored), partsOf(statement)) &&
    isSameSyntax({ properties: stored.properties }, { properties: merged }) &&
    isSameSyntax(viewSettingsOf(current.properties), viewSettingsOf(properties))
  );
}

/** Whether the view has its final columns and inputs, and keeps no other object from changing. */
export function isFinalView(name: Identifier, catalogue: Catalogue, declared: DeclaredViews): boolean {
  const { target } = declared;
  const [current, final] = [catalogue, target].map((each) => currentQueryOf(name.name, each));
  return (
    haveSameColumns(findSource(name, catalogue), findSource(name, target)) &&
    current !== undefined &&
    final !== undefined &&
    plainViewsTextOf(current) === plainViewsTextOf(final) &&
    // The same query reads other tables once its table has other descendants.
    String(current.reads.toSorted()) === String(final.reads.toSorted()) &&
    !readsEarlierType(current, final) &&
    !keepsFormerCopy(name.name, catalogue) &&
    !missesAddedColumn(current, final, target) &&
    !blocksSource(current, target) &&
    !stopsAtMigration(name.name, catalogue, declared)
  );
}

/** Whether the query reads a column that another view must lose or change. */
function blocksSource(query: PersistentQuery, { sources }: Catalogue): boolean {
  const inputs = query.reads.flatMap((read) => sources.get(read) ?? []);
  return inputs.some((input) => input.view && changedColumnsOf(query, input).length > 0);
}

/** Whether it has stopped at a migration, or will at its table's next record. */
function stopsAtMigration(name: string, catalogue: Catalogue, { target, isStopped }: DeclaredViews): boolean {
  const current = currentQueryOf(name, catalogue);
  if (current === undefined) return false;
  const isAffectedBy = (planned: DataSource): boolean => {
    const final = target.sources.get(planned.name);
    if (final === undefined) return false;
    const losesColumn = !final.view && changedColumnsOf(current, final).some(({ kept }) => kept === undefined);
    return losesColumn || (planned.envelope !== undefined && hasOtherKeyColumns(planned, final));
  };
  return isStopped(current.id) || sourcesReadByPlan(current.plan).some(isAffectedBy);
}

/** A former copy costs as much as its table, so none may remain after a deploy. A paused view stays. */
export function keepsFormerCopy(name: string, catalogue: Catalogue): boolean {
  const current = currentQueryOf(name, catalogue);
  return current?.isPaused === false && formerCopiesOf(current, catalogue).length > 0;
}

/** The same text can read a new column without another result column, as `to_json(t)` or a NATURAL JOIN does. */
function missesAddedColumn(current: PersistentQuery, final: PersistentQuery, target: Catalogue): boolean {
  if (current.isPaused) return false;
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

/** A declared view with its current query, and the catalogue that has that query. */
interface ViewVersions extends InSession<CreateView> {
  readonly current: PersistentQuery;
  readonly catalogue: Catalogue;
}

/** Names the columns that `SELECT *` will keep, so that its source can lose the others. */
export function narrowedQuery({ statement, catalogue }: ViewVersions, { target }: DeclaredViews): string | undefined {
  const [old, final] = [namesOf(findSource(statement.name, catalogue)), namesOf(findSource(statement.name, target))];
  const kept = old.filter((name) => final.includes(name));
  if (kept.length === old.length) return undefined;
  return `SELECT ${kept.map(quoteName).join(", ")} FROM (${statement.queryText}) AS kept`;
}

/** Has the removed columns besides the new ones, so that a reader can move to a renamed column. */
export function widenedQuery({ statement, current }: ViewVersions, { target }: DeclaredViews): string | undefined {
  const { name, query, queryText } = statement;
  const [before, after] = [storedDefinitionOf(current).query.body, query.body];
  if (before.type !== "select" || after.type !== "select" || after.distinct === "rows") return undefined;
  const final = namesOf(findSource(name, target));
  const removed = before.items.filter(
    (item) => item.type === "value" && !final.includes(item.alias?.written ?? defaultColumnName(item.value)),
  );
  if (removed.length === 0) return undefined;
  const end = (after.items.at(-1)?.at.end ?? 0) - query.at.start;
  const added = removed.map(({ at }) => `, ${current.statement.slice(at.start, at.end)} `);
  return [queryText.slice(0, end), ...added, queryText.slice(end)].join("");
}

/** Has the new queries of the waiting views in a WITH. So it has its final rows, and lets those views change. */
export function inlinedQuery(own: ViewVersions, declared: DeclaredViews): string | undefined {
  const { statement, properties, current, catalogue } = own;
  const { views, target } = declared;
  if (!blocksSource(current, target)) return undefined;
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
