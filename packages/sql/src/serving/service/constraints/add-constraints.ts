/**
 * Runs a statement that adds constraints, unless existing rows break them. The statement takes effect when it is
 * *logged*: appended to the service's log of statements.
 *
 * The tables are locked and checked, and stay locked while the statement is logged. Another server can only write a
 * table after it has taken the table's *fence*, and it then reads the log to its end. So only a server that has taken
 * the fence between the check and the logging can have written without the constraints. The fences are therefore
 * confirmed afterwards, and a table with new records is checked again. If that check fails, the constraints are
 * dropped.
 */

import { printDataType } from "../../../common/parser/data-types.ts";
import { printIdentifier } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { applyStatement, createPlanContext } from "../../../engine/catalogue/apply-statement.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { CatalogueStatement, StatementOutcome } from "../../../engine/catalogue/catalogue-statement.ts";
import { constraintsOf } from "../../../engine/catalogue/constraints/define-constraint.ts";
import { isValidated, newRulesOf, type TableRules } from "../../../engine/catalogue/constraints/new-rules.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { compileLink, compileUnique } from "../../../language/postgresql/constraints/row-keys.ts";
import { compileRowRules } from "../../../language/postgresql/constraints/row-rules.ts";
import { quoteName } from "../../../language/postgresql/parser/words.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { isUniqueIndex } from "../../../language/sources/constraints.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { parseStatements } from "../../../language/statements/read-statements.ts";
import { requireParents, requireUniqueRows, scanRows } from "../../writes/constraints/scan-rows.ts";
import { PendingWrites } from "../../writes/pending-writes.ts";
import { fetchTableEnds } from "../copy/whole-table.ts";
import type { ExecutedStatement } from "../service-state.ts";
import { waitingSourcesOf } from "../sessions/planned-catalogue.ts";
import { stateOfSession } from "../sessions/session-state.ts";
import { type CancellableContext, type LeasedContext, type WriteContext, withLease } from "../sessions/with-lease.ts";
import { lockTables, withScans } from "./whole-tables.ts";

export interface Addition extends Omit<LeasedContext, "lease"> {
  readonly before: Catalogue;
  readonly after: Catalogue;
  /** The new constraints of the tables that can have rows. */
  readonly rules: readonly TableRules[];
  /** The tables to lock, as other sessions see them. */
  readonly locked: readonly DataSource[];
}

export async function logWithConstraints(
  statement: CatalogueStatement,
  context: CancellableContext,
  log: () => Promise<ExecutedStatement>,
): Promise<ExecutedStatement> {
  const before = context.state.catalogue;
  const addition =
    mayAddRules(statement) && planAddition(statement, before, await outcomeOf(statement, context), context);
  if (!addition) return log();
  try {
    const ends = await lockAndCheck(addition);
    const done = await log();
    await checkOrUndo(addition, ends);
    return done;
  } finally {
    // The session can also have ended meanwhile.
    const kept = stateOfSession(context.session).transaction?.pending ?? context.heldLocks;
    if (kept !== addition.pending) addition.pending.truncate();
  }
}

/** Returns undefined if the statement adds no constraint. `before` can have definitions that wait for COMMIT. */
export function planAddition(
  statement: CatalogueStatement,
  before: Catalogue,
  outcome: StatementOutcome,
  context: CancellableContext,
): Addition | undefined {
  const all = newRulesOf(statement, outcome, before);
  if (all.length === 0) return undefined;
  if (outcome.rekeyedTable !== undefined)
    throw new StatementError(
      statement,
      "The first PRIMARY KEY of a table needs a statement without other constraints.",
      "feature_not_supported",
    );
  const { transaction } = stateOfSession(context.session);
  const { sources } = context.state.catalogue;
  // The rows of a table that is unusable until COMMIT are only checked when the statement runs.
  const { unusable, newTables } = waitingSourcesOf(transaction?.deferred);
  const isUsable = (name: string): boolean => before.sources.has(name) && !unusable.has(name);
  const existing = (name: string): DataSource[] =>
    [sources.get(name) ?? []].flat().filter(({ ownsTopic }) => ownsTopic && isUsable(name) && !newTables.has(name));
  const asPlanned = (table: DataSource): DataSource => {
    const topic = newTables.get(table.name)?.topic;
    return topic === undefined ? table : { ...table, topic };
  };
  const hasRows = ({ name }: DataSource): boolean =>
    existing(name).length > 0 || (newTables.has(name) && isUsable(name)) || outcome.newTopic?.isAdopted === true;
  const tables = Array.from(outcome.catalogue.sources, ([name, table]) => [name, asPlanned(table)] as const);
  const involved = all.flatMap(({ table, foreignKeys }) => [table.name, ...foreignKeys.map(({ parent }) => parent)]);
  // Outside a transaction, the table is already locked separately to fill its new columns.
  const filled = !transaction && outcome.addedColumns?.filledColumns.length ? all[0]?.table.name : undefined;
  return {
    ...context,
    before,
    after: { ...outcome.catalogue, sources: new Map(tables) },
    rules: all
      .filter(({ table }) => hasRows(table))
      .map((rules) => ({
        ...rules,
        table: asPlanned(rules.table),
        foreignKeys: rules.foreignKeys.filter(({ parent }) => !unusable.has(parent)),
      })),
    locked: involved.filter((name) => name !== filled).flatMap(existing),
    pending: transaction?.pending ?? context.heldLocks ?? new PendingWrites(context.memory.openAccount()),
  };
}

/** Whether a rollback could bring back rows that break the constraints. */
export async function restsOnOwnRows({ rules, locked, pending, session, kafka }: Addition): Promise<boolean> {
  if (rules.length === 0 || !locked.some(({ topic }) => pending.sources.has(topic))) return false;
  if (stateOfSession(session).transaction?.savepoints.length !== 1) return true;
  return (await Promise.all(rules.map(({ table }) => hasRecords(kafka, table.topic)))).includes(true);
}

function mayAddRules(statement: CatalogueStatement): boolean {
  if (statement.type === "create source")
    return statement.isReplacing || statement.constraints !== undefined || statement.adoptsTopic === true;
  return (
    statement.type === "alter table" ||
    (statement.type === "create index" && statement.isUnique) ||
    (statement.type === "create type" && statement.isReplacing === true)
  );
}

async function outcomeOf(
  statement: CatalogueStatement,
  { state, session, kafka }: WriteContext,
): Promise<StatementOutcome> {
  const { catalogue } = state;
  const options = state.applyOptions(session.properties);
  const first = applyStatement(statement, catalogue, options);
  const isMigrated = first.emptyTopic !== undefined && (await hasRecords(kafka, first.emptyTopic));
  return isMigrated ? applyStatement(statement, catalogue, { ...options, hasRecords: true }) : first;
}

/** Locks and checks the tables, and returns their end offsets. If these still equal `checked`, no row is read. */
export async function lockAndCheck(addition: Addition, checked?: string): Promise<string> {
  const { pending, locked, rules, user } = addition;
  const topics = locked.map(({ topic }) => topic);
  if (user !== undefined) await requirePermissions(user, { reads: topics, writes: topics });
  return withLease(pending, locked.length > 0, addition, async (leased) => {
    await lockTables(locked, leased);
    const endsOf = (source: DataSource) => fetchTableEnds({ ...addition, source });
    const ends = JSON.stringify(rules.length > 0 ? await Promise.all(locked.map(endsOf)) : []);
    if (ends !== checked) for (const each of rules) await checkRows(each, addition);
    return ends;
  });
}

function checkRows({ table, rowRules, uniques, foreignKeys }: TableRules, addition: Addition): Promise<void> {
  const { after, functions } = addition;
  const context = createPlanContext(after, functions, postgresqlVersion);
  return withScans(addition, async (options) => {
    const check = compileRowRules(rowRules.filter(isValidated), table, context, "existing");
    const scanning = rowRules.some(({ kind }) => kind === "enum") ? { ...options, log: refuseUnreadable } : options;
    for await (const rows of rowRules.some(isValidated) ? scanRows(table, scanning) : []) rows.forEach(check);
    for (const unique of uniques) await requireUniqueRows(unique.name, compileUnique(unique, table, context), options);
    for (const key of foreignKeys.filter(isValidated))
      await requireParents(
        compileLink(key, table, after.sources.get(key.parent) as DataSource),
        () => scanRows(table, options),
        options,
      );
  });
}

/** A text that is no array cannot be converted to an array of an enum. */
function refuseUnreadable({ reason }: { readonly reason: string }): never {
  throw conditionError("invalid_text_representation", `A row does not fit the new type: ${reason}`);
}

/** The statement is logged. Its constraints are dropped again unless the rows are known to fulfil them. */
async function checkOrUndo(addition: Addition, checked: string): Promise<void> {
  try {
    await lockAndCheck(addition, checked);
  } catch (error) {
    const { state, session, user, rules, before } = addition;
    const text = rules.flatMap((each) => undoTextsOf(each, before)).join(";");
    for (const undo of parseStatements(text, { dialect: "postgresql" }))
      await state.change(undo as CatalogueStatement, session.properties, user);
    throw error;
  }
}

function undoTextsOf({ table, rowRules, uniques, foreignKeys }: TableRules, before: Catalogue): string[] {
  const alter = `ALTER TABLE ${printIdentifier(table)}`;
  const known = constraintsOf(before.sources.get(table.name)).filter(({ state }) => state !== "not enforced");
  return [...new Set([...foreignKeys, ...uniques, ...rowRules])].flatMap((rule) => {
    if (rule.kind === "not null")
      return `${alter} ALTER COLUMN ${printIdentifier({ name: rule.column })} DROP NOT NULL`;
    if (rule.kind === "enum") {
      const old = before.sources.get(table.name)?.declaration?.columns.find(({ name }) => name.name === rule.column);
      return old ? `${alter} ALTER COLUMN ${printIdentifier(old.name)} TYPE ${printDataType(old.dataType)}` : [];
    }
    if (rule.kind === "domain" || known.some(({ name }) => name === rule.name)) return [];
    return `${isUniqueIndex(rule) ? "DROP INDEX" : `${alter} DROP CONSTRAINT`} IF EXISTS ${quoteName(rule.name)}`;
  });
}
