/**
 * Rolls back the definitions that a transaction has run at once, such as CREATE TABLE or ADD COLUMN. The service's log
 * of statements has no rollback, so other sessions have seen these additions. For each addition, the transaction notes
 * a `Removal`: the statement that drops it again.
 *
 * Invariant: a table or a column stays if it has a value that another session has committed.
 */

import { messageOf } from "@samsa/env";
import { defaultSpelling, printIdentifier } from "../../../common/parser/names.ts";
import { isSameValue } from "../../../common/values/comparing.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { CatalogueStatement } from "../../../engine/catalogue/catalogue-statement.ts";
import { constraintsOf } from "../../../engine/catalogue/constraints/define-constraint.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import { rowLayoutOf } from "../../../language/planning/read-source.ts";
import { quoteName } from "../../../language/postgresql/parser/words.ts";
import { dialectSetting } from "../../../language/settings/settings.ts";
import { isUniqueIndex } from "../../../language/sources/constraints.ts";
import { sameColumnIn } from "../../../language/sources/record-fields.ts";
import { type DataSource, indexesOf, type SourceColumn } from "../../../language/sources/source.ts";
import { onlyAdds } from "../../../language/statements/postgresql/session-control.ts";
import { parseStatements } from "../../../language/statements/read-statements.ts";
import { valueOfJson } from "../../../storage/formats/json.ts";
import { fieldNameOf } from "../../../storage/formats/row-format.ts";
import { decodeEach } from "../../writes/constraints/scan-rows.ts";
import { PendingWrites } from "../../writes/pending-writes.ts";
import { fetchStableEnds, readBetween } from "../../writes/table-records.ts";
import { lockTables } from "../constraints/whole-tables.ts";
import { fetchTableEnds, type TableAccess, withCurrentRows } from "../copy/whole-table.ts";
import type { ExecutedStatement } from "../service-state.ts";
import { changedNames } from "./planned-catalogue.ts";
import { type SessionTransaction, stateOfSession, type Undo } from "./session-state.ts";
import { uncancellable, type WriteContext, withLease } from "./with-lease.ts";

interface UndoContext extends WriteContext {
  /** Logs a statement of the session's user. */
  readonly change: (statement: CatalogueStatement, properties: ReadonlyMap<string, string>) => Promise<unknown>;
}

interface Removal {
  readonly name: string;
  /** The addition as a notice names it. */
  readonly label: string;
  /** The statement that drops the addition; undefined if it cannot be removed. */
  readonly text: string | undefined;
  /** The stream or table as the statement has left it. */
  readonly source?: DataSource | undefined;
  /** Whether another session has committed values there. It runs under the lock of the table. */
  readonly hasValues?: ((access: TableAccess) => Promise<boolean>) | undefined;
}

const lastingChange: Removal = { name: "", label: "A change of an existing object", text: undefined };

/** A rollback waits only briefly for the open transaction of another session. */
const properties: ReadonlyMap<string, string> = new Map([
  [dialectSetting, "postgresql"],
  ["lock_timeout", "2s"],
]);

/** Calls `log`, and notes in the open transaction how its statement is undone. */
export async function logWithUndo(
  statement: CatalogueStatement,
  context: UndoContext,
  log: () => Promise<ExecutedStatement>,
): Promise<ExecutedStatement> {
  const { transaction } = stateOfSession(context.session);
  if (transaction === undefined) return log();
  const addsColumns = statement.type === "alter table" && statement.changes.some(({ type }) => type === "add");
  const altered = addsColumns ? context.state.catalogue.sources.get(statement.name.name) : undefined;
  const starts = altered?.ownsTopic ? await fetchTableEnds({ ...uncancellable(context), source: altered }) : [];
  const done = await log();
  if (done.number === -1) return done;
  const { before, catalogue: after } = done;
  const { created, undos } = transaction;
  const removals: Removal[] = [];
  for (const name of changedNames(before, after))
    if (!exists(name, before)) {
      created.add(name);
      removals.push(removalOfNew(name, after));
    } else if (!exists(name, after)) forget(name, transaction);
    else if (onlyAdds(statement)) removals.push(...removalsOfParts(name, before, after, starts));
    else if (!created.has(name)) removals.push(lastingChange);
  if (before.queries !== after.queries && !onlyAdds(statement) && removals.length === 0) removals.push(lastingChange);
  undos.push(...removals.map((removal) => undoOf(removal, context)));
  return done;
}

const exists = (name: string, { sources, plainViews, types }: Catalogue): boolean =>
  sources.has(name) || plainViews?.has(name) === true || types.has(name);

/** The transaction has dropped the object again, so its name can now belong to another session's object. */
function forget(name: string, { undos, created }: SessionTransaction): void {
  undos.splice(0, undos.length, ...undos.filter((each) => each.name !== name));
  created.delete(name);
}

function removalOfNew(name: string, { sources, plainViews }: Catalogue): Removal {
  const source = sources.get(name);
  const kind = source ? (source.view ? "MATERIALIZED VIEW" : source.kind) : plainViews?.has(name) ? "VIEW" : "TYPE";
  const label = `The ${kind.toLowerCase()} ${defaultSpelling(name)}`;
  // No lock keeps rows out of a stream. Without a declaration, it can be the result of a query that has run.
  const isKept = source && !source.view && (!source.declaration || (source.ownsTopic && kind === "STREAM"));
  return {
    name,
    label,
    text: isKept ? undefined : `DROP ${kind} IF EXISTS ${printIdentifier({ name })}`,
    source,
    hasValues: source?.ownsTopic && hasRows,
  };
}

async function hasRows(access: TableAccess): Promise<boolean> {
  // This waits until an acknowledged commit can be read.
  await fetchTableEnds(access);
  return hasRecords(access.kafka, access.source.topic);
}

const columnRules = [
  { property: "isNotNull", rule: "NOT NULL", removal: "DROP NOT NULL" },
  { property: "isAlways", rule: "GENERATED ALWAYS", removal: "SET GENERATED BY DEFAULT" },
] as const;

/** Returns the removals of new columns, indexes and constraints. `starts` are the topic's ends before the columns. */
function removalsOfParts(name: string, before: Catalogue, after: Catalogue, starts: readonly number[]): Removal[] {
  const [old, source] = [before.sources.get(name), after.sources.get(name)];
  const table = defaultSpelling(name);
  if (old === undefined || source === undefined) return [];
  const alter = `ALTER ${source.kind} ${printIdentifier(source)}`;
  const columns = source.columns.flatMap((column): Omit<Removal, "name">[] => {
    const [earlier, own] = [sameColumnIn(old, column), printIdentifier(column)];
    const label = `${table}.${defaultSpelling(column.name)}`;
    if (earlier !== undefined)
      return columnRules
        .filter(({ property }) => column[property] && !earlier[property])
        .map(({ rule, removal }) => ({
          label: `${rule} of ${label}`,
          text: `${alter} ALTER COLUMN ${own} ${removal}`,
        }));
    const hasValues = (access: TableAccess): Promise<boolean> => hasValuesOf(column, starts, access);
    const isKept = source.ownsTopic && source.kind === "STREAM";
    return [
      {
        label: `The column ${label}`,
        text: isKept ? undefined : `${alter} DROP COLUMN IF EXISTS ${own}`,
        hasValues: source.ownsTopic && column.role === "value" ? hasValues : undefined,
      },
    ];
  });
  const constraints = constraintsOf(source).filter((each) => !constraintsOf(old).some((one) => one.name === each.name));
  const indexes = indexesOf(source).filter(
    ({ id, isOfConstraint }) => !isOfConstraint && !indexesOf(old).some((each) => each.id === id),
  );
  return [
    ...columns,
    ...indexes.map((index) => ({
      label: `The index ${defaultSpelling(index.name)}`,
      text: `DROP INDEX IF EXISTS ${printIdentifier(index)}`,
    })),
    ...constraints.map((each) => ({
      label: `The constraint ${each.name}`,
      text: `${isUniqueIndex(each) ? "DROP INDEX" : `${alter} DROP CONSTRAINT`} IF EXISTS ${quoteName(each.name)}`,
    })),
  ].map((removal) => ({ ...removal, name, source }));
}

/** Whether a record from `starts` on has another value than the rows without the column. */
function hasValuesOf(added: SourceColumn, starts: readonly number[], access: TableAccess): Promise<boolean> {
  const { source } = access;
  const column = source.columns.find(({ name }) => name === added.name);
  if (column === undefined) return Promise.resolve(false);
  const missing = valueOfJson(source.missingFields?.get(fieldNameOf(column)) ?? "null", column);
  const at = rowLayoutOf(source).indexOf(column.name);
  return withCurrentRows(access, async (given) => {
    let isFound = fieldNameOf(column) !== fieldNameOf(added);
    const log = (): void => {
      isFound = true;
    };
    const { kafka, signal } = given;
    const { ends } = await fetchStableEnds(source.topic, given);
    for await (const records of readBetween(source.topic, starts, ends, { kafka, signal }))
      for await (const rows of decodeEach(source, records, { ...given, log }))
        if (isFound || rows.some((row) => !isSameValue(row[at] ?? null, missing))) return true;
    return isFound;
  });
}

function undoOf(removal: Removal, context: UndoContext): Undo {
  const run: Undo["run"] = async (heldLocks) => {
    const pending = heldLocks ?? new PendingWrites(context.memory.openAccount());
    const { mark } = pending;
    const session = { properties: new Map(properties), variables: new Map() };
    const reason = await remove(removal, pending, { ...context, session }).catch(messageOf);
    pending.truncate(heldLocks && mark);
    return reason && `${removal.label} stays in effect. ${reason}`;
  };
  return { name: removal.name, run };
}

/** Returns the reason if the addition stays. */
async function remove(
  { name, text, source: added, hasValues }: Removal,
  pending: PendingWrites,
  context: UndoContext,
): Promise<string | undefined> {
  if (text === undefined) return "A rollback cannot undo it.";
  const source = context.state.catalogue.sources.get(name);
  // ALTER keeps the identity of the declaration's name, so another object means a DROP or a new declaration.
  if (source?.declaration?.name !== added?.declaration?.name) return source && "It was declared again.";
  if (source !== undefined && hasValues !== undefined) {
    const access = { ...uncancellable(context), source };
    await withLease(pending, true, access, (leased) => lockTables([source], leased));
    if (await hasValues(access)) return "It has values that another session has committed.";
  }
  await context.change(parseStatements(text, { dialect: "postgresql" })[0] as CatalogueStatement, properties);
  return undefined;
}
