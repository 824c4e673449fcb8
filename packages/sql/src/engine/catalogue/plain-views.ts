/**
 * Applies CREATE VIEW and DROP, and refuses other statements that would break a *plain* view. A plain view is not
 * materialized: it is a stored query, which is planned again inside each query that reads it.
 *
 * Planning a view fills its `reads`, which has the columns that it knows of each source or view. So the view keeps its
 * meaning when a column is added or renamed later. A materialized view keeps the plain views that it was planned with.
 */

import assert from "node:assert";
import { defaultSpelling } from "../../common/parser/names.ts";
import type { Query } from "../../common/parser/query-tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { CreatePlainView, KnownColumn, PlainView } from "../../language/planning/plain-view.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { matchingName } from "../../language/postgresql/binding/scope.ts";
import { withLiteralOffsets } from "../../language/postgresql/literal-offsets.ts";
import { planStandardQuery } from "../../language/postgresql/plan-query.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import { timeZoneOf } from "../../language/settings/time-zone.ts";
import type { DropSource } from "../../language/statements/change-source.ts";
import type { TableChange } from "../../language/statements/postgresql/alter-table.ts";
import {
  type Catalogue,
  findSource,
  hasSourceOrPlainView,
  tryFindSource,
  withMapEntry,
  withoutMapEntry,
} from "./catalogue.ts";
import type { CatalogueStatement, StatementOutcome, StatementScope } from "./catalogue-statement.ts";
import { dropSource } from "./change-source.ts";
import type { PersistentQuery } from "./persistent-query.ts";

type ContextOf = (catalogue: Catalogue) => PlanContext;

function plainViewsOf(query: PersistentQuery | undefined): readonly PlainView[] {
  return query !== undefined && "relation" in query.plan ? query.plan.plainViews : [];
}

/** Returns a text that is equal for queries that were planned with the same definitions of plain views. */
export function plainViewsTextOf(query: PersistentQuery | undefined): string {
  return JSON.stringify(
    plainViewsOf(query).map(({ create, columns }) => [create.queryText, columns.map(({ name }) => name)]),
  );
}

function materializedReadersOf(name: string, { queries }: Catalogue): string[] {
  const readers = [...queries.values()].filter((query) =>
    plainViewsOf(query).some(({ create }) => create.name.name === name),
  );
  return [...new Set(readers.map(({ into }) => into))];
}

export function createPlainView(create: CreatePlainView, scope: StatementScope): StatementOutcome {
  const { catalogue, context, properties } = scope;
  const { name } = create;
  const { plainViews = new Map<string, PlainView>() } = catalogue;
  const old = plainViews.get(name.name);
  if (tryFindSource(name, catalogue) !== undefined || (old !== undefined && !create.isReplacing))
    throw new StatementError(name, `${name.written} already exists.`, "duplicate_table");
  const draft: PlainView = { create, reads: new Map(), columns: [], principal: old?.principal };
  const columns = columnsOf(draft, context);
  const ofAuthor = { ...context, timeZone: timeZoneOf(properties), hasOwnZone: properties.has("timezone") };
  const query = versionOf(scope).addsLiteralOffsets ? withLiteralOffsets(create, ofAuthor) : create.query;
  const view = { ...draft, create: query === create.query ? create : { ...create, query }, columns };
  const textOf = ({ create: { queryText }, columns, reads }: PlainView): string =>
    JSON.stringify([queryText, columns, [...reads.values()].flat().filter((each) => each.name !== each.inView.name)]);
  if (old !== undefined && textOf(old) === textOf(view))
    return { catalogue, message: `${name.written} has this definition already.` };
  return {
    catalogue: { ...catalogue, plainViews: withMapEntry(plainViews, name.name, view) },
    message: old ? "View replaced" : "View created",
    warnings: materializedReadersOf(name.name, catalogue).map(
      (reader) =>
        `${defaultSpelling(reader)} keeps the earlier query of ${name.written} until REFRESH MATERIALIZED VIEW.`,
    ),
  };
}

/** Plans `SELECT * FROM view`. Throws StatementError. */
function columnsOf(view: PlainView, context: PlanContext): PlainView["columns"] {
  const { name, at } = view.create;
  const findPlainView: PlanContext["findPlainView"] = (wanted) => {
    if (wanted === name) return view;
    if (wanted.name !== name.name) return context.findPlainView?.(wanted);
    throw new StatementError(wanted, `${name.written} cannot read itself, also not through other views.`);
  };
  const from = { type: "named", name, at } as const;
  const body = { type: "select", items: [{ type: "all", at }], from, groupBy: [], at } as const;
  const query: Query = { type: "query", with: [], body, orderBy: [], at };
  const { fields } = planStandardQuery({ query, queryText: "" }, { ...context, findPlainView }, "pull");
  const twice = fields.find((field, index) => fields.findIndex((each) => each.name === field.name) < index);
  if (twice !== undefined)
    throw new StatementError(
      name,
      `The view has the column ${twice.written} twice. Rename one with AS.`,
      "duplicate_column",
    );
  return fields.map(({ written, type }) => ({ name: written, type }));
}

/** DROP of a stream, a table or any view. With CASCADE, the views of both kinds that read it are dropped too. */
export function dropWithViews(drop: DropSource, before: Catalogue, context: PlanContext): StatementOutcome {
  const { name, isCascading } = drop;
  assert(drop.others === undefined, "a DROP of several names is split first");
  const isPlain = before.plainViews?.has(name.name) === true;
  // This call throws an error that names the right statement.
  if (isPlain && !drop.isView) findSource(name, before);
  let outcome: StatementOutcome = isPlain
    ? { catalogue: withoutPlainView(name.name, before), message: "View dropped" }
    : dropSource(drop, before, context);
  for (;;) {
    const { catalogue, warnings = [], cascadedTopics = [] } = outcome;
    const reader = findOrphan(catalogue, before);
    if (reader === undefined) return outcome;
    if (!isCascading)
      throw new StatementError(
        name,
        `${name.written ?? name.name} is used by ${defaultSpelling(reader)}. DROP that view first, or add CASCADE.`,
        "dependent_objects_still_exist",
      );
    const next: Omit<StatementOutcome, "message"> = catalogue.plainViews?.has(reader)
      ? { catalogue: withoutPlainView(reader, catalogue) }
      : dropSource({ ...drop, kind: "TABLE", isView: true, name: { name: reader, at: name.at } }, catalogue, context);
    outcome = {
      ...outcome,
      catalogue: next.catalogue,
      warnings: [...warnings, `The view ${defaultSpelling(reader)} was dropped too.`, ...(next.warnings ?? [])],
      cascadedTopics: [cascadedTopics, next.deletedTopic ?? [], next.cascadedTopics ?? []].flat(),
    };
  }
}

function withoutPlainView(name: string, catalogue: Catalogue): Catalogue {
  return { ...catalogue, plainViews: withoutMapEntry(catalogue.plainViews ?? new Map(), name) };
}

/** Returns a view that reads something which only `before` has. */
function findOrphan(catalogue: Catalogue, before: Catalogue): string | undefined {
  const isGone = (name: string): boolean =>
    hasSourceOrPlainView(before, name) && !hasSourceOrPlainView(catalogue, name);
  for (const [name, { reads }] of catalogue.plainViews ?? []) if ([...reads.keys()].some(isGone)) return name;
  return [...(before.plainViews?.keys() ?? [])]
    .filter(isGone)
    .flatMap((name) => materializedReadersOf(name, catalogue))[0];
}

/**
 * Refuses a statement that removes a column which a plain view uses, and updates the types of the views' columns. An
 * imported table must follow its database, so the change is allowed, and its views fail at their next use instead.
 */
export function withValidPlainViews(
  outcome: StatementOutcome,
  before: Catalogue,
  statement: CatalogueStatement,
  contextOf: ContextOf,
): StatementOutcome {
  if (!outcome.catalogue.plainViews?.size) return outcome;
  const plainViews = withChangedColumns(outcome.catalogue, statement);
  const [old, next] = [withNextVersions(before), withNextVersions({ ...outcome.catalogue, plainViews })];
  const changed = new Set<string>();
  for (const [name, source] of old.sources) if (next.sources.get(name) !== source) changed.add(name);
  for (const [name, view] of old.plainViews ?? []) if (plainViews.get(name)?.create !== view.create) changed.add(name);
  const follows = [...changed].some((name) => old.sources.get(name)?.envelope !== undefined);
  const readers = new Set(old.types === next.types ? [] : plainViews.keys());
  for (const each of changed)
    for (const [name, { reads }] of plainViews) if (reads.has(each) && changed.add(name)) readers.add(name);
  for (const name of readers) {
    const view = plainViews.get(name) as PlainView;
    const columns = tryFindColumns(view, contextOf(next));
    if (columns !== undefined) plainViews.set(name, { ...view, columns });
    else if (!follows && tryFindColumns(old.plainViews?.get(name) ?? view, contextOf(old)) !== undefined)
      throw new StatementError(
        statement,
        `The view ${defaultSpelling(name)} uses what this statement changes. Replace or DROP it first.`,
        "dependent_objects_still_exist",
      );
  }
  return readers.size === 0 ? outcome : { ...outcome, catalogue: { ...outcome.catalogue, plainViews } };
}

/** The views follow a renamed column, and never take a new column for a dropped one. */
function withChangedColumns(catalogue: Catalogue, statement: CatalogueStatement): Map<string, PlainView> {
  const plainViews = new Map(catalogue.plainViews);
  if (statement.type !== "alter table") return plainViews;
  const table = tryFindSource(statement.name, catalogue)?.name ?? "";
  for (const [name, view] of plainViews) {
    const known = view.reads.get(table);
    if (known !== undefined)
      plainViews.set(name, {
        ...view,
        reads: withMapEntry(view.reads, table, statement.changes.reduce(afterChange, known)),
      });
  }
  return plainViews;
}

function afterChange(known: readonly KnownColumn[], change: TableChange): readonly KnownColumn[] {
  if (change.type !== "drop" && change.type !== "change") return known;
  const [column] = matchingName(known, change.name);
  if (change.type === "drop") return known.filter((each) => each !== column);
  return known.map((each) => (each === column ? { ...each, name: change.to.name?.name ?? each.name } : each));
}

/** Returns the topics that are read, directly or not, by the plain views that a statement has created or replaced. */
export function topicsOfNewPlainViews(before: Catalogue, { plainViews, sources }: Catalogue): string[] {
  const added = [...(plainViews ?? [])].filter(([name, { create }]) => before.plainViews?.get(name)?.create !== create);
  const names = new Set(added.map(([name]) => name));
  for (const name of names) for (const read of plainViews?.get(name)?.reads.keys() ?? []) names.add(read);
  return [...names].flatMap((name) => sources.get(name)?.topic ?? []);
}

/** Undefined if the view is invalid, or has lost a column. */
function tryFindColumns(view: PlainView, context: PlanContext): PlainView["columns"] | undefined {
  try {
    const columns = columnsOf(view, context);
    return view.columns.every(({ name }, at) => columns[at]?.name === name) ? columns : undefined;
  } catch (error) {
    if (error instanceof StatementError) return undefined;
    throw error;
  }
}

/** Returns the catalogue as if each materialized view that is being replaced had its new columns already. */
function withNextVersions(catalogue: Catalogue): Catalogue {
  const sources = new Map(catalogue.sources);
  for (const { into, replacement } of catalogue.queries.values())
    if (replacement) sources.set(into, replacement.target);
  return { ...catalogue, sources };
}
