/**
 * The catalogue as a transaction sees it: the committed catalogue with the transaction's *deferred* definitions, which
 * wait for its COMMIT. Other sessions do not see these yet.
 *
 * An altered table keeps the fields of its records, so the transaction can use it with its new columns. It reads the
 * topic then, because the new copy does not exist yet. A new table has only the transaction's rows. A source that needs
 * more, such as a new view, is *unusable* until COMMIT.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import type { Session } from "../engine.ts";
import { type CatalogueAndQueries, stateVisibleToUser } from "../visible-state.ts";
import { type DeferredDefinition, stateOfSession, type UncommittedTable } from "./session-state.ts";
import type { WriteContext } from "./with-lease.ts";

const planned = new WeakMap<readonly DeferredDefinition[], Readonly<Record<"committed" | "catalogue", Catalogue>>>();
/** For each source that a deferred definition has changed, the source that other sessions see. */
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
  const { unusable, newTables } = waitingSourcesOf(deferred);
  const sources = new Map<string, DataSource>();
  for (const [name, source] of applied.sources) {
    const old = committed.sources.get(name);
    const topic = unusable.has(name) ? undefined : newTables.get(name)?.topic;
    if (topic !== undefined) sources.set(name, { ...source, topic, stored: undefined });
    else sources.set(name, source === old ? old : plannedSource(source, unusable.has(name) ? undefined : old));
  }
  const catalogue = { ...applied, sources };
  planned.set(deferred, { committed, catalogue });
  return catalogue;
}

/** The planned catalogue without what the session's user may not see. */
export async function catalogueOfSession({ state, user, session }: WriteContext): Promise<Catalogue> {
  return plannedCatalogueOf((await stateVisibleToUser(state, user)).catalogue, session);
}

/** Returns the unusable sources and the new tables by name, after all definitions. A new table can be unusable too. */
export function waitingSourcesOf(deferred: readonly DeferredDefinition[] = []): {
  readonly unusable: ReadonlySet<string>;
  readonly newTables: ReadonlyMap<string, UncommittedTable>;
} {
  const [unusable, newTables] = [new Set<string>(), new Map<string, UncommittedTable>()];
  for (const each of deferred) {
    for (const name of each.unusable) unusable.add(name);
    if (each.newTable === undefined) continue;
    unusable.delete(each.newTable.name);
    newTables.set(each.newTable.name, each.newTable);
  }
  return { unusable, newTables };
}

/** Undefined unless the table's CREATE waits for the session's COMMIT. */
export function uncommittedTableOf({ topic }: DataSource, session: Session): UncommittedTable | undefined {
  const { deferred } = stateOfSession(session).transaction ?? {};
  return deferred?.find(({ newTable }) => newTable?.topic === topic)?.newTable;
}

/**
 * COMMIT would drop the old table before it fills the new one. A failure in between would lose the rows carried over.
 */
export function refilledTableError({ name }: UncommittedTable): Error {
  return conditionError(
    "feature_not_supported",
    `${defaultSpelling(name)} cannot be read, dropped, created again and filled in one transaction, because a failed COMMIT could lose its rows. Use TRUNCATE and ALTER TABLE to replace its rows atomically, or put a COMMIT before this statement.`,
  );
}

/** COMMIT deletes rows before it creates and fills a table, so a failure in between would lose the moved rows. */
export function requireNoMoveToUncommitted(emptied: readonly DataSource[], session: Session): void {
  const { transaction } = stateOfSession(session);
  const origin = emptied.find((source) => !isUncommitted(source) && transaction?.readTopics.has(source.topic));
  const target = origin && [...(transaction?.pending.sources.values() ?? [])].find(isUncommitted);
  if (origin === undefined || target === undefined) return;
  throw conditionError(
    "feature_not_supported",
    `Rows cannot move from ${defaultSpelling(origin.name)} to ${defaultSpelling(target.name)} in this transaction, because the new table is created at COMMIT, and a failure could lose them. Put a COMMIT before this statement.`,
  );
}

export function changedNames(before: Catalogue, after: Catalogue): string[] {
  return (["sources", "plainViews", "types"] as const).flatMap((part) =>
    [...new Set([...(before[part]?.keys() ?? []), ...(after[part]?.keys() ?? [])])].filter(
      (name) => before[part]?.get(name) !== after[part]?.get(name),
    ),
  );
}

function plannedSource(source: DataSource, old: DataSource | undefined): DataSource {
  // A changed view differs only in its indexes.
  if (old?.view !== undefined) return old;
  const hasSameCopy = old?.stored?.id === source.stored?.id && old?.columns.length === source.columns.length;
  const own = { ...source, stored: hasSameCopy ? old?.stored : undefined };
  origins.set(own, old ?? "unusable");
  return own;
}

/** Returns the service's state with a catalogue that follows the session's transaction. */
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
  if (source !== undefined) throw needsCommitError(source, "read or written");
}

export function needsCommitError({ name }: DataSource, use: "read or written" | "truncated"): Error {
  return conditionError(
    "feature_not_supported",
    `${defaultSpelling(name)} cannot be ${use} in this transaction, because its new definition takes effect at COMMIT. Put a COMMIT before this statement.`,
  );
}
