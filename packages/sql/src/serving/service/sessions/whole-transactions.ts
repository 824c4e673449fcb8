/**
 * Runs the transactions of one HTTP request or embedded call. Such a session ends with its request, so the text must
 * contain whole transactions. A transaction that only writes has returned nothing before its COMMIT, so it is retried
 * after a conflict with another server.
 */

import type { Token } from "../../../common/parser/lexer.ts";
import { SqlError } from "../../../common/parser/sql-error.ts";
import { sessionDialectOf, waitTimeoutOf } from "../../../language/settings/settings.ts";
import {
  endsWholeTransaction,
  isTransactionBegin,
  needsTransaction,
  type SessionControl,
} from "../../../language/statements/postgresql/session-control.ts";
import { applySetting } from "../../../language/statements/settings.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import type { PendingWrites } from "../../writes/pending-writes.ts";
import { LeaseLost, retryWrite } from "../../writes/retry-write.ts";
import { WriteConflict } from "../../writes/write-conflicts.ts";
import { StatementFailed } from "../statement-failed.ts";
import { commitWrites } from "./commit-writes.ts";
import { beginTransaction } from "./control-session.ts";
import { discardTransaction, stateOfSession } from "./session-state.ts";
import type { WriteContext } from "./with-lease.ts";

/** Statements, and the text that they were parsed from. */
export interface Written {
  readonly text: string;
  readonly tokens?: readonly Token[];
  readonly statements: readonly Statement[];
}

const implied = (command: "BEGIN" | "COMMIT"): SessionControl => ({
  type: "session control",
  command,
  // The session's default level can be one that only reads.
  ...(command === "BEGIN" && { isolation: "read committed" }),
  text: command,
  at: { start: 0, end: 0 },
});
const [impliedBegin, impliedCommit] = [implied("BEGIN"), implied("COMMIT")];

/** Whether the statement is a BEGIN or COMMIT that was added to the text, and so has no result. */
export const isImplied = (statement: Statement): boolean => statement === impliedBegin || statement === impliedCommit;

/**
 * Adds BEGIN and COMMIT around the statements outside a transaction, which form one as in PostgreSQL. Throws if the
 * text has only one half of a transaction, because the session ends with the text.
 */
export function withWholeTransactions(
  { text, statements }: Written,
  ofSession: ReadonlyMap<string, string>,
  defaultDialect: string | undefined,
): Statement[] {
  const properties = new Map(ofSession);
  const refuse = ({ at }: Statement, what: string): never => {
    const remedy = "Send the whole transaction as one text, or use samsa psql or PostgreSQL's protocol";
    throw new SqlError(text, at.start, `${what} in the same request is not supported here. ${remedy}`);
  };
  const all: Statement[] = [];
  let begin: Statement | undefined;
  for (const statement of statements) {
    const hasTransactions = sessionDialectOf(properties).hasUtilityStatements;
    applySetting(statement, properties, defaultDialect);
    if (isTransactionBegin(statement)) begin = statement;
    else if (endsWholeTransaction(statement)) {
      if (begin === undefined && isRollback(statement)) refuse(statement, "ROLLBACK without BEGIN");
      begin = undefined;
    } else if (
      begin === undefined &&
      hasTransactions &&
      needsTransaction(statement) &&
      statement !== statements.at(-1)
    ) {
      begin = impliedBegin;
      all.push(begin);
    }
    all.push(statement);
  }
  if (begin === undefined) return all;
  return begin === impliedBegin ? [...all, impliedCommit] : refuse(begin, "BEGIN without COMMIT");
}

const isRollback = (statement: Statement): boolean =>
  statement.type === "session control" && (statement.command === "ROLLBACK" || statement.command === "ABORT");

/** A transaction that has only writes is one group, and each other statement is its own. */
export function* groupTransactions(statements: readonly Statement[]): Generator<readonly Statement[], void, undefined> {
  for (let first = 0, end = 1; first < statements.length; first = end++) {
    if (isTransactionBegin(statements[first])) {
      let last = end;
      while (statements[last]?.type === "write rows") last++;
      if (statements.slice(last, last + 1).some(endsWholeTransaction)) end = last + 1;
    }
    yield statements.slice(first, end);
  }
}

/** The caller has seen no result of such a group, so it can run again after a conflict with another server. */
export function retryTransaction(
  group: readonly Statement[],
  context: WriteContext,
  execute: () => Promise<void>,
): Promise<void> {
  if (group.length === 1 || stateOfSession(context.session).transaction !== undefined) return execute();
  return retryAfterConflict(context, () => {
    // A conflict before COMMIT has left the transaction open.
    discardTransaction(context.session);
    return execute();
  });
}

/** Calls `work` in the session's transaction, or else in one of its own. */
export function withTransaction<Result>(
  context: WriteContext,
  work: (pending: PendingWrites) => Promise<Result>,
): Promise<Result> {
  const state = stateOfSession(context.session);
  if (state.transaction !== undefined) return work(state.transaction.pending);
  return retryAfterConflict(context, async () => {
    const { pending } = beginTransaction(context, "read committed");
    try {
      const result = await work(pending);
      await commitWrites(pending, context);
      return result;
    } finally {
      discardTransaction(context.session);
    }
  });
}

function retryAfterConflict<Result>({ session, world }: WriteContext, work: () => Promise<Result>): Promise<Result> {
  return retryWrite(world, waitTimeoutOf(session.properties), () =>
    work().catch((error: unknown) => {
      const isConflict = (error instanceof StatementFailed ? error.cause : error) instanceof WriteConflict;
      throw isConflict ? new LeaseLost(undefined, { cause: error }) : error;
    }),
  );
}
