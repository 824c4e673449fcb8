/**
 * For `samsa sql apply`: compares a view that a file declares with the existing view. If views block each other's
 * replacement, it also writes interim queries, with only the columns that stay, or with both the old and the new ones.
 */

import { printPostgresqlType } from "../../../common/values/postgresql-types.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { storedDefinitionOf, withoutReplacing } from "../../../engine/catalogue/view-definition.ts";
import { versionsOfView } from "../../../engine/catalogue/view-versions.ts";
import { spellingOfColumn } from "../../../language/postgresql/binding/sources.ts";
import { defaultColumnName } from "../../../language/postgresql/expressions/column-names.ts";
import { quoteName } from "../../../language/postgresql/parser/words.ts";
import { hasDialectOfSession } from "../../../language/settings/statement-version.ts";
import { type DataSource, isGeneratedKey } from "../../../language/sources/source.ts";
import type { CreateView } from "../../../language/statements/views.ts";
import { viewSettingsOf } from "../views/view-replacements.ts";
import type { InSession } from "./declarations.ts";
import { isSameSyntax } from "./same-syntax.ts";

const namesOf = (view: DataSource): string[] =>
  view.columns.filter(({ name }) => !isGeneratedKey(view, name)).map(({ name }) => spellingOfColumn(view, name));

export function haveSameColumns(one: DataSource, other: DataSource): boolean {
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

export interface ViewVersions {
  readonly create: CreateView;
  readonly current: PersistentQuery;
  readonly old: DataSource;
  readonly target: DataSource;
}

/** Names the columns that `SELECT *` will keep, so that its source can lose the others. */
export function narrowedQuery({ create, old, target }: ViewVersions): string | undefined {
  const kept = namesOf(old).filter((name) => namesOf(target).includes(name));
  if (kept.length === namesOf(old).length) return undefined;
  return `SELECT ${kept.map(quoteName).join(", ")} FROM (${create.queryText}) AS kept`;
}

/** Has the removed columns besides the new ones, so that a reader can move to a renamed column. */
export function widenedQuery({ create, current, target }: ViewVersions): string | undefined {
  const [before, after] = [storedDefinitionOf(current).query.body, create.query.body];
  if (before.type !== "select" || after.type !== "select" || after.distinct === "rows") return undefined;
  const removed = before.items.filter(
    (item) => item.type === "value" && !namesOf(target).includes(item.alias?.written ?? defaultColumnName(item.value)),
  );
  if (removed.length === 0) return undefined;
  const end = (after.items.at(-1)?.at.end ?? 0) - create.query.at.start;
  const added = removed.map(({ at }) => `, ${current.statement.slice(at.start, at.end)} `);
  return [create.queryText.slice(0, end), ...added, create.queryText.slice(end)].join("");
}
