/**
 * Executes BEGIN, COMMIT, ROLLBACK, savepoints, RESET ALL and DISCARD.
 *
 * A transaction keeps its writes in `pending` until COMMIT. Its definitions either wait in `deferred`, or have run at
 * once and left an entry in `undos`. A savepoint records how far these lists reached, and the settings. The first
 * savepoint has no name and stands for BEGIN, so ROLLBACK is a rollback to it.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import { isDialectSetting } from "../../../language/settings/settings.ts";
import { isTransactionEnd, type SessionControl } from "../../../language/statements/postgresql/session-control.ts";
import { requireRoom } from "../../reads/query-memory.ts";
import { PendingWrites } from "../../writes/pending-writes.ts";
import type { Session, StatementRunOptions } from "../engine.ts";
import { commitTransaction } from "./commit-transaction.ts";
import { changeSetting, putProperty } from "./session-settings.ts";
import {
  type Isolation,
  type Savepoint,
  type SessionTransaction,
  stateOfSession,
  undoAdditions,
} from "./session-state.ts";
import type { WriteContext } from "./with-lease.ts";

type Notify = StatementRunOptions["onNotice"];

/** The memory of a savepoint, apart from its name and the entries of its settings. */
const savepointBytes = 10 * entryBytes;

/** Returns PostgreSQL's command tag. */
export async function controlSession(
  statement: SessionControl,
  context: WriteContext,
  notify: Notify,
): Promise<string> {
  const { command, savepoint, isReadOnly, isolation } = statement;
  const { session } = context;
  const state = stateOfSession(session);
  if (savepoint !== undefined) return applySavepointCommand(statement, session, notify);
  if (isTransactionEnd(statement))
    return endTransaction(command === "COMMIT" || command === "END" ? "COMMIT" : "ROLLBACK", context, notify);
  if (command === "BEGIN" || command === "START TRANSACTION") {
    if (state.transaction !== undefined) notify?.("A transaction is already open.");
    else {
      const chosen = session.properties.get("default_transaction_isolation");
      beginTransaction(context, chosen === "repeatable read" ? chosen : "read committed");
    }
  }
  const prefix = command === "SET SESSION CHARACTERISTICS" ? "default_" : "";
  if (isReadOnly !== undefined)
    changeSetting(`${prefix}transaction_read_only`, isReadOnly ? "on" : "off", { session, notify });
  // Outside a transaction, READ COMMITTED is accepted without a notice.
  if (isolation !== undefined && (prefix !== "" || state.transaction !== undefined || isolation === "repeatable read"))
    changeSetting(`${prefix}transaction_isolation`, isolation, { session, notify });
  if (command === "DISCARD ALL" && state.transaction !== undefined)
    throw conditionError("active_sql_transaction", "DISCARD ALL cannot run in a transaction.");
  if (command === "DISCARD ALL") state.advisoryLocks.unlockAll();
  if (command === "DISCARD ALL" || command === "RESET ALL")
    for (const name of session.properties.keys())
      if (!isDialectSetting(name) && !name.startsWith("transaction_"))
        changeSetting(name, undefined, { session, notify });
  return /^(?:RE)?SET/.exec(command)?.[0] ?? command.replace("CLOSE", "CLOSE CURSOR");
}

export function beginTransaction({ session, memory, state }: WriteContext, isolation: Isolation): SessionTransaction {
  const transaction: SessionTransaction = {
    status: "open",
    isolation,
    hasStarted: false,
    startMs: state.epochs.nowMs(),
    pending: new PendingWrites(memory.openAccount()),
    savepoints: [],
    savepointMemory: memory.openAccount(),
    locals: new Map(),
    undos: [],
    deferred: undefined,
    droppedKeys: [],
    created: new Set(),
    readTopics: new Set(),
  };
  stateOfSession(session).transaction = transaction;
  addSavepoint(undefined, transaction, session);
  return transaction;
}

async function endTransaction(command: "COMMIT" | "ROLLBACK", context: WriteContext, notify: Notify): Promise<string> {
  const { session } = context;
  const state = stateOfSession(session);
  const { transaction } = state;
  if (transaction === undefined) {
    notify?.("No transaction is open.");
    return command;
  }
  state.transaction = undefined;
  let tag = "ROLLBACK";
  try {
    if (command === "COMMIT" && transaction.status === "open") {
      await commitTransaction(transaction, context, notify);
      tag = command;
      for (const [name, value] of transaction.locals) putProperty(session, name, value);
    }
    return tag;
  } finally {
    transaction.pending.truncate();
    transaction.snapshot?.close();
    keepSavepoints(1, transaction);
    if (tag === "ROLLBACK") await rollBack(0, transaction, session, notify);
  }
}

async function applySavepointCommand(
  { command, savepoint: name = "" }: SessionControl,
  session: Session,
  notify: Notify,
): Promise<string> {
  const { transaction } = stateOfSession(session);
  if (transaction === undefined)
    throw conditionError("no_active_sql_transaction", "A savepoint needs an open transaction.");
  if (command === "SAVEPOINT") {
    addSavepoint(name, transaction, session);
    return command;
  }
  const index = transaction.savepoints.findLastIndex((each) => each.name === name);
  if (index === -1)
    throw conditionError("invalid_savepoint_specification", `The savepoint ${defaultSpelling(name)} does not exist.`);
  if (command === "RELEASE") keepSavepoints(index, transaction);
  else await rollBack(index, transaction, session, notify);
  return command;
}

/** Only memory limits the savepoints, because many drivers leave one behind for each row of an import. */
function addSavepoint(
  name: string | undefined,
  { savepoints, savepointMemory, pending, locals, undos, deferred, droppedKeys, created }: SessionTransaction,
  { properties }: Session,
): void {
  const bytes = name === undefined ? 0 : savepointBytes + name.length + (properties.size + locals.size) * entryBytes;
  requireRoom(savepointMemory, bytes);
  savepointMemory.add(bytes);
  savepoints.push({
    name,
    bytes,
    mark: pending.mark,
    properties: new Map(properties),
    locals: new Map(locals),
    undos: undos.length,
    deferred,
    droppedKeys,
  });
  created.clear();
}

function keepSavepoints(count: number, { savepoints, savepointMemory }: SessionTransaction): void {
  for (const { bytes } of savepoints.splice(count)) savepointMemory.add(-bytes);
}

async function rollBack(
  index: number,
  transaction: SessionTransaction,
  session: Session,
  notify: Notify,
): Promise<void> {
  const { mark, properties, locals, undos, deferred, droppedKeys } = transaction.savepoints[index] as Savepoint;
  keepSavepoints(index + 1, transaction);
  transaction.pending.truncate(mark);
  transaction.deferred = deferred;
  transaction.droppedKeys = droppedKeys;
  transaction.status = "open";
  transaction.locals = new Map(locals);
  session.properties.clear();
  for (const [name, value] of properties) session.properties.set(name, value);
  transaction.created.clear();
  const heldLocks = index > 0 ? transaction.pending : undefined;
  for (const notice of await undoAdditions(transaction, undos, heldLocks)) notify?.(notice);
}
