/**
 * Decides which definitions (CREATE, ALTER, DROP) of a transaction wait for its COMMIT. A definition takes effect when
 * it is appended to the service's log of statements, and that log has no rollback. So a definition waits if it:
 *
 * - destroys something that the transaction has not created itself;
 * - needs the transaction's rows in the topic, as a constraint does that holds only with these rows;
 * - depends on a definition that waits.
 *
 * The other definitions run at once, and a rollback drops what they have added (`undo-additions.ts`).
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { applyStatement } from "../../../engine/catalogue/apply-statement.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type {
  ApplyStatementOptions,
  CatalogueStatement,
  StatementOutcome,
} from "../../../engine/catalogue/catalogue-statement.ts";
import { requireQualifiedTables } from "../../../engine/catalogue/search-path.ts";
import { splitDrop } from "../../../engine/catalogue/split-drop.ts";
import { withCompletedReplacements } from "../../../engine/catalogue/view-versions.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import { hasJsonFields } from "../../../language/sources/source.ts";
import { uncommittedTopicOf } from "../../../language/sources/uncommitted-tables.ts";
import { isDestructive } from "../../../language/statements/postgresql/session-control.ts";
import { lockAndCheck, planAddition, restsOnOwnRows } from "../constraints/add-constraints.ts";
import type { CatalogueAndQueries } from "../visible-state.ts";
import { upstreamTopics } from "./own-writes.ts";
import { applyDeferred, changedNames, waitingSourcesOf } from "./planned-catalogue.ts";
import {
  type DeferredDefinition,
  type SessionTransaction,
  stateOfSession,
  type UncommittedTable,
} from "./session-state.ts";
import { uncancellable, type WriteContext } from "./with-lease.ts";

/** The statements that keep the topic of each table that they change. */
const alterations: readonly CatalogueStatement["type"][] = [
  "alter table",
  "alter type",
  "create index",
  "drop index",
  "alter index",
  "drop source",
];
/** The statements that can read any source. */
const queries: readonly CatalogueStatement["type"][] = [
  "create view",
  "create plain view",
  "refresh view",
  "insert select",
  "control query",
];

/** Returns the statement's message if it waits, and undefined if the caller must run it now. */
export async function deferDefinition(
  statement: CatalogueStatement,
  state: CatalogueAndQueries,
  context: WriteContext,
  run: DeferredDefinition["run"],
): Promise<string | undefined> {
  const { session, kafka } = context;
  const { transaction } = stateOfSession(session);
  if (transaction === undefined) return undefined;
  const { deferred = [], pending, created, readTopics } = transaction;
  const properties = new Map(session.properties);
  const outcomeOf = (catalogue: Catalogue, hasRecords: boolean): StatementOutcome => {
    const options = state.applyOptions(properties);
    return applyWhole(statement, catalogue, { ...options, number: options.number + deferred.length, hasRecords });
  };
  const { catalogue: committed } = state;
  const before = applyDeferred(committed, deferred);
  requireQualifiedTables(statement, properties, before);
  // The transaction can still write to an empty table, so a change must keep records valid if it can.
  const keeping = tryApply(() => outcomeOf(before, true));
  const outcome = keeping ?? outcomeOf(before, false);
  const apply = (catalogue: Catalogue): Catalogue =>
    withCompletedReplacements(outcomeOf(catalogue, keeping !== undefined), catalogue);
  const changed = changedNames(before, outcome.catalogue);
  const { migratedTopic, emptyTopic, rekeyedTable, addedColumns } = outcome;
  // A foreign key also changes the table that it refers to, but not that table's definition.
  const redefined = changed.filter((name) => {
    const [old, next] = [before.sources.get(name), outcome.catalogue.sources.get(name)];
    return old?.declaration === undefined || old.columns !== next?.columns;
  });
  const filled = addedColumns?.filledColumns.length ? before.sources.get(redefined[0] ?? "")?.topic : undefined;
  const isWritten = (topic: string | undefined): boolean => topic !== undefined && pending.sources.has(topic);
  const dropped = changed.flatMap((name) =>
    outcome.catalogue.sources.has(name) ? [] : (before.sources.get(name)?.topic ?? []),
  );
  const { unusable, newTables } = waitingSourcesOf(deferred);
  const uncommitted = changed.flatMap((name) => newTables.get(name)?.topic ?? []);
  if (emptyTopic !== undefined && [emptyTopic, ...uncommitted].some(isWritten)) throw usedTableError();
  const dependsOnDeferred =
    deferred.length > 0 && !isIndependent(statement, changed, { committed, before, deferred }, apply);
  // A change that needs an empty table destroys no rows.
  const replacesView = statement.type === "create plain view" && before.plainViews?.has(statement.name.name);
  const destroys =
    (isDestructive(statement) || replacesView) &&
    emptyTopic === undefined &&
    changed.some((name) => !created.has(name));
  const addition = planAddition(statement, before, outcome, uncancellable(context));
  const waits = dependsOnDeferred || destroys || [...dropped, migratedTopic, filled].some(isWritten);
  if (!waits && !(addition && (await restsOnOwnRows(addition)))) return undefined;
  const isNew = changed.some((name) => unusable.has(name) || newTables.has(name));
  if (emptyTopic !== undefined && !isNew && (await hasRecords(kafka, emptyTopic))) throw usedTableError();
  const isUsable = alterations.includes(statement.type) && (emptyTopic ?? rekeyedTable ?? filled) === undefined;
  // At COMMIT, a violation would come after the rows and the earlier definitions.
  if (addition !== undefined) await lockAndCheck(addition);
  const addsConstraints = addition !== undefined;
  const newTable = await newTableOf(statement, outcome, deferred.length, { committed, kafka, readTopics });
  transaction.deferred = [...deferred, { apply, run, addsConstraints, newTable, unusable: isUsable ? [] : redefined }];
  return outcome.message;
}

/**
 * Returns the table that a waiting CREATE lets the transaction fill, if there is one. Its records must be valid in the
 * topic that it gets later, so they must need no schema and no earlier rows.
 */
async function newTableOf(
  statement: CatalogueStatement,
  { catalogue, newTopic }: StatementOutcome,
  number: number,
  {
    committed,
    kafka,
    readTopics,
  }: Pick<WriteContext, "kafka"> & Pick<SessionTransaction, "readTopics"> & { readonly committed: Catalogue },
): Promise<UncommittedTable | undefined> {
  const table = statement.type === "create source" ? catalogue.sources.get(statement.name.name) : undefined;
  if (table?.kind !== "TABLE" || newTopic?.isAdopted !== false || !hasJsonFields(table)) return undefined;
  const former = committed.sources.get(table.name);
  const read = [...readTopics, ...upstreamTopics(readTopics, committed)];
  const replacesReadRows =
    former !== undefined && read.includes(former.topic) && (await hasRecords(kafka, former.topic));
  return { name: table.name, topic: uncommittedTopicOf(table.topic, number), highest: new Map(), replacesReadRows };
}

/** For a DROP of several names, the outcome is that of the last. */
function applyWhole(
  statement: CatalogueStatement,
  catalogue: Catalogue,
  options: ApplyStatementOptions,
): StatementOutcome {
  const parts = statement.type === "drop source" ? splitDrop(statement, catalogue, options) : [statement];
  const start: StatementOutcome = { catalogue, message: "Skipped." };
  return parts.reduce<StatementOutcome>((before, each) => applyStatement(each, before.catalogue, options), start);
}

const usedTableError = (): Error =>
  conditionError(
    "feature_not_supported",
    "This change is not supported for a table that has rows, or that the transaction has written to.",
  );

function tryApply<Result>(apply: () => Result): Result | undefined {
  try {
    return apply();
  } catch (error) {
    if (error instanceof StatementError) return undefined;
    throw error;
  }
}

/** Whether the statement has the same effect if it runs before the definitions that wait. */
function isIndependent(
  { type }: CatalogueStatement,
  changed: readonly string[],
  {
    committed,
    before,
    deferred,
  }: Record<"committed" | "before", Catalogue> & { readonly deferred: readonly DeferredDefinition[] },
  apply: DeferredDefinition["apply"],
): boolean {
  const earlier = changedNames(committed, before);
  if (queries.includes(type) || changed.some((name) => earlier.includes(name))) return false;
  const now = tryApply(() => apply(committed));
  if (now === undefined || String(changedNames(committed, now)) !== String(changed)) return false;
  return tryApply(() => applyDeferred(now, deferred)) !== undefined;
}
