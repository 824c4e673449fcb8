/** Executes INSERT, UPDATE and DELETE of the dialect `postgresql`: in the session's transaction, or in one of their own. */

import { Deadline } from "@samsa/client/internals";
import { toBufferView } from "@samsa/values";
import { defaultSpelling } from "../../parser/names.ts";
import { conditionError } from "../../parser/sql-state.ts";
import { awaitFresh } from "../../queries/epochs/fresh-reads.ts";
import type { RecordToInsert } from "../../queries/insert-values.ts";
import { runStandardPull } from "../../queries/postgresql/pull.ts";
import { withScanReader } from "../../queries/postgresql/scan-rows.ts";
import { readCurrentRows } from "../../queries/writes/current-rows.ts";
import { PendingWrites, rowNameOf } from "../../queries/writes/pending-writes.ts";
import type { PlannedWrite } from "../../queries/writes/plan-write.ts";
import { keyIdentifier } from "../../queries/writes/table-cache.ts";
import type { WriteRequest, WrittenRow } from "../../queries/writes/write-target.ts";
import { durationSettingMs } from "../../settings/postgresql-settings.ts";
import { isFreshRead, waitTimeoutOf } from "../../settings/settings.ts";
import type { DataSource, SourceColumn } from "../../sources/source.ts";
import { fetchWriterSchemas } from "../../sources/writer-schemas.ts";
import type { WriteRows } from "../../statements/postgresql/write-rows.ts";
import { requirePermissions } from "../../users/require-permissions.ts";
import { isSameType } from "../../values/sql-type.ts";
import type { Row } from "../../values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../values/value-bytes.ts";
import type { Session, StatementRunOptions } from "../engine.ts";
import type { SqlServiceDependencies } from "../sql-service.ts";
import type { SelectOptions } from "../start-select.ts";
import { awaitOwnWrites, ownRowsReader, waitDeadlineOf } from "./own-writes.ts";
import { requireWritableSession, stateOfSession } from "./session-state.ts";
import { createStatementLog } from "./statement-log.ts";

export interface WriteContext extends SqlServiceDependencies {
  readonly session: Session;
}

interface WriteOptions {
  readonly signal: AbortSignal;
  readonly onNotice?: StatementRunOptions["onNotice"];
}

/** Returns the rows of RETURNING, and PostgreSQL's command tag. */
export async function executeWrite(
  { action: { command } }: WriteRows,
  plan: PlannedWrite,
  context: WriteContext,
  options: WriteOptions,
): Promise<{ readonly rows: readonly Row[]; readonly tag: string }> {
  const { session, writer, memory } = context;
  requireWritableSession(session);
  const state = stateOfSession(session);
  const pending = state.transaction?.pending ?? new PendingWrites(writer.locks, memory.openAccount());
  const isImplicit = state.transaction === undefined;
  try {
    const written = await addRecords(plan, pending, context, options);
    options.signal.throwIfAborted();
    if (isImplicit) await commitWrites(pending, context);
    for (const loss of new Set(written.flatMap(({ record }) => record.losses))) options.onNotice?.(loss);
    const tag =
      command === "TRUNCATE" ? "TRUNCATE TABLE" : `${command === "INSERT" ? "INSERT 0" : command} ${written.length}`;
    return { rows: written.map(({ row }) => row), tag };
  } finally {
    // The session can also have ended meanwhile.
    if (state.transaction?.pending !== pending) pending.truncate();
  }
}

export async function commitWrites(
  { records, sources }: PendingWrites,
  { session, writer, producer, user, state }: WriteContext,
): Promise<void> {
  if (records.length === 0) return;
  for (const { name, topic, columns } of sources.values()) {
    const now = state.catalogue.sources.get(name);
    const isKept = (old: SourceColumn): boolean =>
      now?.columns.some(
        (each) => each.name === old.name && each.role === old.role && isSameType(each.type, old.type),
      ) === true;
    if (now?.topic !== topic || !columns.every(isKept))
      throw conditionError(
        "serialization_failure",
        `${defaultSpelling(name)} was dropped or changed during the transaction, so no row was written.`,
      );
  }
  // Several records are sent with the server's credentials.
  if (user !== undefined && records.length > 1) await requirePermissions(user, { writes: [...sources.keys()] });
  const { written, freshSources } = stateOfSession(session);
  for (const topic of sources.keys()) written.add(topic);
  freshSources.clear();
  await writer.commit(records, producer);
}

async function addRecords(
  plan: PlannedWrite,
  pending: PendingWrites,
  context: WriteContext,
  options: WriteOptions,
): Promise<readonly WrittenRow[]> {
  const { source } = plan;
  const {
    session,
    user,
    writer,
    world: { clock },
  } = context;
  if (user !== undefined) await requirePermissions(user, { writes: [source.topic] });
  await fetchWriterSchemas(source);
  const idOf = keyIdentifier(source);
  const nameOf = ({ key }: RecordToInsert): string | undefined =>
    source.kind === "TABLE" && key !== null ? rowNameOf(source, idOf(key)) : undefined;
  const timeoutMs = durationSettingMs(session.properties, "lock_timeout") || waitTimeoutOf(session.properties);
  const written = await writer.locks.withLocks(
    pending.owner,
    () => computeRows(plan, context, options),
    (rows) => rows.flatMap(({ record }) => nameOf(record) ?? []),
    () => new Deadline(clock, timeoutMs, options.signal),
  );
  for (const { record } of written) {
    const { key, value, timestamp = Math.floor(clock.nowMs()) } = record;
    const position = { partition: -1, offset: pending.records.length, timestamp };
    pending.add({
      source,
      row: nameOf(record),
      key: key && toBufferView(key),
      value: value && toBufferView(value),
      headers: undefined,
      ...position,
    });
  }
  return written;
}

async function computeRows(
  { source, run }: PlannedWrite,
  context: WriteContext,
  { signal, onNotice }: WriteOptions,
): Promise<WrittenRow[]> {
  const {
    kafka,
    forwardQuery,
    world: { clock },
    state: { queries, epochs },
    session: { properties },
  } = context;
  const memory = context.memory.openAccount();
  const options: SelectOptions = {
    kafka,
    forwardQuery,
    clock,
    queries,
    epochs,
    properties,
    memory,
    signal,
    isForwarded: false,
    log: createStatementLog(onNotice),
    readOwnRows: ownRowsReader(context, source),
  };
  try {
    const steps = run();
    for (let step = steps.next(); ; ) {
      if (step.done) return step.value;
      const rows: Row[] = [];
      for await (const row of rowsFor(step.value, source, context, options)) {
        memory.add(3 * (entryBytes + estimateBytes(row)));
        rows.push(row);
      }
      // An aborted read ends early, without an error.
      signal.throwIfAborted();
      step = steps.next(rows);
    }
  } finally {
    memory.close();
  }
}

async function* rowsFor(
  request: WriteRequest,
  target: DataSource,
  context: WriteContext,
  options: SelectOptions,
): AsyncGenerator<Row> {
  const {
    user,
    session,
    writer: { tables },
  } = context;
  const sources = request.type === "select" ? request.select.sources : [target];
  if (user !== undefined) await requirePermissions(user, { reads: sources.map(({ topic }) => topic) });
  const reading = {
    ...options,
    tables,
    pending: stateOfSession(session).transaction?.pending,
    deadline: waitDeadlineOf(options),
  };
  if (request.type === "numbers")
    yield [(await tables.current(target, reading)).reserve(request.column, request.count, request.above)];
  else if (request.type === "keys")
    for await (const rows of readCurrentRows(target, request.keys, reading)) yield* rows;
  else {
    const { select } = request;
    const others = sources.filter((source) => source !== target);
    await awaitOwnWrites(others, context, options);
    if (isFreshRead(session.properties)) await awaitFresh(others, reading);
    yield* withScanReader(select, options, runStandardPull);
  }
}
