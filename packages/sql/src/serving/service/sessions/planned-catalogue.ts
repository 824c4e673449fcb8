/**
 * The catalogue as a transaction sees it: with the definitions that wait for its COMMIT.
 *
 * An altered table keeps the fields of its records, so the transaction can use it with its new columns. It reads the
 * topic then, because the new copy does not exist yet. A source that needs more, such as a new topic, is refused.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { Session } from "../engine.ts";
import type { CatalogueAndQueries } from "../visible-state.ts";
import { type DeferredDefinition, stateOfSession } from "./session-state.ts";

const planned = new WeakMap<readonly DeferredDefinition[], Readonly<Record<"committed" | "catalogue", Catalogue>>>();
/** For each planned source, the one that other sessions see. */
const origins = new WeakMap<DataSource, DataSource | "unusable">();

/** Throws StatementError if another session has made one of the definitions invalid. */
export function applyDeferred(committed: Catalogue, deferred: readonly DeferredDefinition[]): Catalogue {
  return deferred.reduce((before, { apply }) => apply(before), committed);
}

export function plannedCatalogueOf(committed: Catalogue, session: Session): Catalogue {
  const deferred = stateOfSession(session).transaction?.deferred;
  if (deferred === undefined) return committed;
  const known = planned.get(deferred);
  if (known?.committed === committed) return known.catalogue;
  const applied = applyDeferred(committed, deferred);
  const unusable = new Set(deferred.flatMap((each) => each.unusable));
  const sources = new Map<string, DataSource>();
  for (const [name, source] of applied.sources) {
    const old = committed.sources.get(name);
    sources.set(name, source === old ? old : plannedSource(source, unusable.has(name) ? undefined : old));
  }
  const catalogue = { ...applied, sources };
  planned.set(deferred, { committed, catalogue });
  return catalogue;
}

function plannedSource(source: DataSource, old: DataSource | undefined): DataSource {
  // Only its indexes differ.
  if (old?.view !== undefined) return old;
  const own = { ...source, stored: old?.stored?.id === source.stored?.id ? old?.stored : undefined };
  origins.set(own, old ?? "unusable");
  return own;
}

/** Its catalogue follows the session's transaction. */
export function withPlannedCatalogue(committed: CatalogueAndQueries, session: Session): CatalogueAndQueries {
  return {
    get catalogue() {
      return plannedCatalogueOf(committed.catalogue, session);
    },
    get queries() {
      return committed.queries;
    },
    applyOptions: (properties) => committed.applyOptions(properties),
    change: (statement, properties) => committed.change(statement, properties),
    ...(committed.replacements && { replacements: committed.replacements }),
    ...(committed.tables && { tables: committed.tables }),
    ...(committed.mayReadInputOf && { mayReadInputOf: committed.mayReadInputOf }),
    committed,
  };
}

/** The source as other sessions see it. */
export function committedSourceOf(source: DataSource): DataSource {
  const origin = origins.get(source);
  return typeof origin === "object" ? origin : source;
}

export const needsCommit = (source: DataSource): boolean => origins.get(source) === "unusable";

export function requireUsableSources(sources: readonly DataSource[]): void {
  const source = sources.find(needsCommit);
  if (source !== undefined)
    throw conditionError(
      "feature_not_supported",
      `${defaultSpelling(source.name)} cannot be read or written in this transaction, because its new definition takes effect at COMMIT. Put a COMMIT before this statement.`,
    );
}
