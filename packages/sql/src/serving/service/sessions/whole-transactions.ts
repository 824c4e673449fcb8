/** Runs BEGIN … COMMIT within one HTTP request or embedded call, and retries it after a conflict. */

import { SqlError } from "../../../common/parser/sql-error.ts";
import { waitTimeoutOf } from "../../../language/settings/settings.ts";
import { isTransactionEnd } from "../../../language/statements/postgresql/session-control.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import type { PendingWrites } from "../../writes/pending-writes.ts";
import { OwnerChanged, retryWrite } from "../../writes/retry-write.ts";
import { WriteConflict } from "../../writes/write-conflicts.ts";
import { StatementFailed } from "../statement-failed.ts";
import { beginTransaction } from "./control-session.ts";
import { commitWrites } from "./execute-write.ts";
import { endSession, stateOfSession } from "./session-state.ts";
import type { WriteContext } from "./write-owner.ts";

const isBegin = (statement: Statement | undefined): boolean =>
  statement?.type === "session control" && (statement.command === "BEGIN" || statement.command === "START TRANSACTION");
const isEnd = (statement: Statement): boolean => isTransactionEnd(statement) && !("savepoint" in statement);

/** A BEGIN or COMMIT whose other half is not in the same text has no effect. */
export function withWholeTransactions({
  text,
  statements,
}: {
  readonly text: string;
  readonly statements: readonly Statement[];
}): Statement[] {
  const lastEnd = statements.findLastIndex(isEnd);
  const reason = "a transaction must be in one request, or use PostgreSQL's protocol";
  let isOpen = false;
  return statements.map((statement, index) => {
    if (statement.type !== "session control") return statement;
    const { command, at } = statement;
    const begins = isBegin(statement);
    if (!begins && !isEnd(statement)) return statement;
    if (begins ? index < lastEnd : isOpen) {
      isOpen = begins;
      return statement;
    }
    if (command === "ROLLBACK" || command === "ABORT")
      throw new SqlError(text, at.start, `ROLLBACK is not supported here: ${reason}`);
    return { type: "without effect", text: statement.text, notices: [`${command} has no effect: ${reason}.`], at };
  });
}

/** A transaction that has only writes is one group, and each other statement is its own. */
export function* groupTransactions(statements: readonly Statement[]): Generator<readonly Statement[], void, undefined> {
  for (let first = 0, end = 1; first < statements.length; first = end++) {
    if (isBegin(statements[first])) {
      let last = end;
      while (statements[last]?.type === "write rows") last++;
      if (statements.slice(last, last + 1).some(isEnd)) end = last + 1;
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
  return retryAfterConflict(context, execute);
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
      endSession(context.session);
    }
  });
}

function retryAfterConflict<Result>({ session, world }: WriteContext, work: () => Promise<Result>): Promise<Result> {
  return retryWrite(world, waitTimeoutOf(session.properties), () =>
    work().catch((error: unknown) => {
      const isConflict = (error instanceof StatementFailed ? error.cause : error) instanceof WriteConflict;
      throw isConflict ? new OwnerChanged(undefined, { cause: error }) : error;
    }),
  );
}
