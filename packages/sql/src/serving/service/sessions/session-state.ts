/**
 * The state that a session keeps between statements: its open transaction, its advisory locks, and the topics that it
 * has written.
 *
 * A transaction's rows stay in `pending` until COMMIT. Its definitions (CREATE, ALTER, DROP) cannot be rolled back once
 * they are logged. So a definition either waits for COMMIT as a `DeferredDefinition`, or runs at once and leaves an
 * `Undo`.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { postgresqlSettingOf } from "../../../language/settings/postgresql-settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { RepeatedNotices } from "../../../language/statements/postgresql/repeated-notices.ts";
import type { MemoryAccount } from "../../reads/query-memory.ts";
import type { TransactionSnapshot } from "../../reads/views/transaction-snapshot.ts";
import type { PendingWrites, WriteMark } from "../../writes/pending-writes.ts";
import type { Session } from "../engine.ts";
import { AdvisoryLocks } from "./advisory-locks.ts";

export type Isolation = "read committed" | "repeatable read";

/** A statement that takes effect at COMMIT. */
export interface DeferredDefinition {
  /** Returns the catalogue as it would be after the statement. Has no side effects. */
  readonly apply: (catalogue: Catalogue) => Catalogue;
  /** Executes the statement outside the transaction, and returns its warnings. */
  readonly run: (heldLocks: PendingWrites | undefined) => Promise<readonly string[]>;
  /** If set, the transaction has already locked and checked the constraints' tables. */
  readonly addsConstraints: boolean;
  /** The names of the sources that cannot be read or written until COMMIT. */
  readonly unusable: readonly string[];
  /** Set if the statement creates a table that the transaction can already use. See `uncommitted-tables.ts`. */
  readonly newTable?: UncommittedTable | undefined;
}

export interface UncommittedTable {
  readonly name: string;
  readonly topic: string;
  /** The highest number that each serial column has given out, by the column's name. */
  readonly highest: Map<string, bigint>;
  /** The transaction has read rows of a table with that name, and has then dropped the table. */
  readonly replacesReadRows: boolean;
}

/** Takes back something that a definition has added at once. */
export interface Undo {
  /** The name of the table, view or type. */
  readonly name: string;
  /** Never rejects, but returns a notice if the addition stays. It adds its own locks to `heldLocks`, if given. */
  readonly run: (heldLocks: PendingWrites | undefined) => Promise<string | undefined>;
}

export interface Savepoint {
  /** Undefined for the beginning of the transaction. */
  readonly name: string | undefined;
  /** Its share of `savepointMemory`. The beginning of the transaction has none. */
  readonly bytes: number;
  readonly mark: WriteMark;
  readonly properties: ReadonlyMap<string, string>;
  readonly locals: SessionTransaction["locals"];
  readonly undos: number;
  readonly deferred: SessionTransaction["deferred"];
  readonly droppedKeys: SessionTransaction["droppedKeys"];
}

export interface SessionTransaction {
  status: "open" | "failed";
  isolation: Isolation;
  /** Whether it has run a SELECT or a write. Its isolation level is then fixed. */
  hasStarted: boolean;
  /** Taken by the first read at REPEATABLE READ. */
  snapshot?: TransactionSnapshot;
  readonly startMs: number;
  readonly pending: PendingWrites;
  /** The oldest comes first. */
  readonly savepoints: Savepoint[];
  readonly savepointMemory: MemoryAccount;
  /** The settings that SET LOCAL has changed, with the values that they get back at the commit. */
  locals: Map<string, string | undefined>;
  /** The oldest comes first. */
  readonly undos: Undo[];
  /** The definitions that wait for COMMIT, in their order; undefined if there is none. */
  deferred: readonly DeferredDefinition[] | undefined;
  /** The tables whose PRIMARY KEY the transaction has dropped, and not replaced yet. */
  droppedKeys: readonly DataSource[];
  /** The names of the objects that the transaction has created since its last savepoint. */
  readonly created: Set<string>;
  /** The topics whose rows the transaction has returned or copied, even before a rollback to a savepoint. */
  readonly readTopics: Set<string>;
}

interface SessionState {
  transaction: SessionTransaction | undefined;
  /** The topics of all commits of the session. */
  readonly written: Set<string>;
  /** The lists of sources that are known to include the session's last commit, so that a read need not wait again. */
  readonly freshSources: Set<string>;
  readonly notices: RepeatedNotices;
  readonly advisoryLocks: AdvisoryLocks;
}

const states = new WeakMap<Session, SessionState>();

export function stateOfSession(session: Session): SessionState {
  let state = states.get(session);
  if (state === undefined) {
    state = {
      transaction: undefined,
      written: new Set(),
      freshSources: new Set(),
      notices: new RepeatedNotices(),
      advisoryLocks: new AdvisoryLocks(),
    };
    states.set(session, state);
  }
  return state;
}

export function noteReadSources(session: Session, sources: readonly { readonly topic: string }[]): void {
  const transaction = states.get(session)?.transaction;
  if (transaction !== undefined) for (const { topic } of sources) transaction.readTopics.add(topic);
}

/** As in PostgreSQL's ReadyForQuery: idle, in a transaction, or in a failed one. */
export function transactionStatusOf(session: Session): "I" | "T" | "E" {
  const status = states.get(session)?.transaction?.status;
  return status === undefined ? "I" : status === "open" ? "T" : "E";
}

/** The caller of `prepare` calls this after any error. An open transaction then accepts only its rollback. */
export function failTransaction(session: Session): void {
  const { transaction } = stateOfSession(session);
  if (transaction === undefined) return;
  transaction.status = "failed";
  transaction.pending.truncate(transaction.savepoints.at(-1)?.mark);
}

/** Rolls an open transaction back, and releases all locks. It never rejects, and waits only to undo definitions. */
export async function endSession(session: Session): Promise<void> {
  const { transaction, advisoryLocks } = stateOfSession(session);
  discardTransaction(session);
  // The advisory locks go last. The next migration waits for them, and must not find the tables of this migration.
  if (transaction?.undos.length) await undoAdditions(transaction, 0);
  advisoryLocks.unlockAll();
}

/** Runs all undos but the first `kept`, newest first, and returns their notices. */
export async function undoAdditions(
  { undos }: SessionTransaction,
  kept: number,
  heldLocks?: PendingWrites,
): Promise<string[]> {
  const notices = new Set<string>();
  for (const { run } of undos.splice(kept).reverse()) {
    const notice = await run(heldLocks);
    if (notice !== undefined) notices.add(notice);
  }
  return [...notices];
}

export function discardTransaction(session: Session): void {
  const state = stateOfSession(session);
  state.transaction?.pending.truncate();
  state.transaction?.snapshot?.close();
  state.transaction?.savepointMemory.close();
  state.transaction = undefined;
}

export function requireUsableSession(session: Session): void {
  if (transactionStatusOf(session) === "E")
    throw conditionError(
      "in_failed_sql_transaction",
      "The transaction has failed, so statements are refused until ROLLBACK.",
    );
  states.get(session)?.advisoryLocks.requireHeld();
}

export function requireWritableSession(session: Session): void {
  const { properties } = session;
  const { transaction } = stateOfSession(session);
  if (postgresqlSettingOf(properties, "transaction_read_only") === "on")
    throw conditionError("read_only_sql_transaction", "The transaction is read-only.");
  if (transaction?.isolation === "repeatable read")
    throw conditionError("feature_not_supported", "A REPEATABLE READ transaction can only read. Use READ COMMITTED.");
  if (transaction !== undefined) transaction.hasStarted = true;
}
