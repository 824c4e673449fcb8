/**
 * Executes INSERT, UPDATE and DELETE of the dialect `postgresql`, in the session's transaction or in one of their own.
 *
 * A statement first computes its rows: its plan yields requests for rows and serial numbers, which `rowsFor` answers.
 * It then locks the rows through the transaction's *lease* at the *lock server*, the one server that keeps all locks.
 * If a row has changed in between, ReadOutdated makes the statement run again. Otherwise its records join `pending`,
 * the transaction's uncommitted writes, which reach Kafka at the commit.
 *
 * A *guarded* table has constraints that depend on other rows. A *kept partition* is that of a row whose records are
 * not where the hash of its key points, and which must stay there.
 */

import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { toBufferView } from "@samsa/values";
import { mapIncrementally, runInSlices } from "../../../common/parser/incremental-work.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { fieldsOfRow } from "../../../language/postgresql/binding/row-expressions.ts";
import { isFreshRead, skipsBadRecords } from "../../../language/settings/settings.ts";
import { hasSameConstraints, isGuarded } from "../../../language/sources/constraints.ts";
import { sameColumnIn } from "../../../language/sources/record-fields.ts";
import { columnsWithRole, type DataSource, mayHaveFormerKey } from "../../../language/sources/source.ts";
import { fetchWriterSchemas } from "../../../language/sources/writer-schemas.ts";
import type { WriteRows } from "../../../language/statements/postgresql/write-rows.ts";
import { sortIncrementally } from "../../../storage/stores/incremental-sort.ts";
import { runStandardPull } from "../../reads/select/pull.ts";
import { withScanReader } from "../../reads/select/scan-rows.ts";
import { waitDeadlineOf } from "../../reads/views/common-epoch.ts";
import { awaitFresh } from "../../reads/views/fresh-reads.ts";
import { hasCaselessKey, lockNamerOf } from "../../writes/caseless-keys.ts";
import { findMatches, withAllSpellings } from "../../writes/constraints/find-matches.ts";
import { hasCurrentCopy } from "../../writes/current-copy.ts";
import { readCurrentRows } from "../../writes/current-rows.ts";
import type { RecordToInsert } from "../../writes/insert-values.ts";
import { findLiveRecords, type LiveRecord } from "../../writes/live-records.ts";
import { withOtherFields } from "../../writes/other-fields.ts";
import { keyIdOfRow, PendingWrites, type WriteBasis } from "../../writes/pending-writes.ts";
import type { PlannedWrite } from "../../writes/plan-write.ts";
import { ReadOutdated } from "../../writes/retry-write.ts";
import { joinedLockOf, rowNameOf } from "../../writes/row-locks.ts";
import { reserveNumbers, retireNumbers } from "../../writes/serial-numbers.ts";
import { tableChangedError } from "../../writes/served-leases.ts";
import type { CachedTable, TableReader } from "../../writes/table-cache.ts";
import { needsLease } from "../../writes/table-fences.ts";
import { highestNumber, keyIdentifier } from "../../writes/table-records.ts";
import type { WriteRequest, WrittenRow } from "../../writes/write-target.ts";
import { addEnforcing, type ValueLocker } from "../constraints/enforce-constraints.ts";
import { epochReadOptionsOf, withCurrentRows } from "../copy/whole-table.ts";
import type { StatementRunOptions } from "../engine.ts";
import { createResultCheck } from "../problems/wrong-results.ts";
import type { SelectOptions } from "../selects/start-select.ts";
import { commitUnderLease } from "./commit-writes.ts";
import { awaitOwnWrites, ownRowsOptions } from "./own-writes.ts";
import { committedSourceOf, refilledTableError, uncommittedTableOf } from "./planned-catalogue.ts";
import { createRowErrorLog } from "./row-error-log.ts";
import { noteReadSources, requireWritableSession, stateOfSession } from "./session-state.ts";
import {
  type CancellableContext,
  type LeasedContext,
  leaseWaitOf,
  lockWaitOf,
  uncancellable,
  type WriteContext,
  withLease,
} from "./with-lease.ts";

export interface WriteStatementContext extends CancellableContext {
  readonly onNotice?: StatementRunOptions["onNotice"];
  /** Plans the statement with the newest catalogue. Without this function, a new constraint fails the statement. */
  readonly planAgain?: (() => Promise<PlannedWrite>) | undefined;
}

/** One run of a statement, under the transaction's current lease. */
type WriteRun = WriteStatementContext & LeasedContext;

/** As in PostgreSQL, a statement that runs again changes only the rows that its first run has found. */
interface Candidates {
  rows?: ReadonlySet<string | undefined>;
}

/** What one run of a statement has read of its table. */
interface TargetReads {
  readonly tables: TableReader;
  /** The end offsets at the first read. */
  ends: readonly number[] | undefined;
  cached?: CachedTable;
  keptPartitions?: ReadonlyMap<string, number> | undefined;
  /** Replaces `keptPartitions` for a stored table. It has only the rows that were read, by their names. */
  readonly storedPartitions: Map<string, number>;
  readonly reserved: { readonly column: string; readonly first: bigint; readonly count: number }[];
}

/** The rows of RETURNING, and PostgreSQL's command tag. */
export interface WriteResult {
  readonly rows: readonly Row[];
  readonly tag: string;
}

export async function executeWrite(
  statement: WriteRows,
  given: PlannedWrite,
  context: WriteStatementContext,
): Promise<WriteResult> {
  const { session, user, memory, signal, onNotice, planAgain } = context;
  const { command } = statement.action;
  let plan = given;
  requireWritableSession(session);
  if (plan.columns !== undefined && command !== "INSERT") noteReadSources(session, [plan.source]);
  const state = stateOfSession(session);
  const pending = state.transaction?.pending ?? new PendingWrites(memory.openAccount());
  const isImplicit = state.transaction === undefined;
  const rechecksRows = command !== "INSERT" && session.properties.get("samsa.recheck_rows") === "on";
  const candidates: Candidates | undefined = rechecksRows ? {} : undefined;
  try {
    if (user !== undefined) await requirePermissions(user, { writes: [plan.source.topic] });
    await fetchWriterSchemas(plan.source);
    const needsLocks = needsLease(plan.source) || isGuarded(plan.source);
    const written = await withLease(pending, needsLocks, context, async (run) => {
      // A statement that is its own transaction simply runs again at a new lock server.
      if (isImplicit) pending.dropRecords(0);
      const add = (each: PlannedWrite, lockValues?: ValueLocker) =>
        addRecords(each, run, each === plan ? candidates : undefined, lockValues);
      const rows = await (isGuarded(plan.source) && !plan.isLock ? addEnforcing(statement, plan, add, run) : add(plan));
      if (rows === undefined) {
        if (planAgain === undefined) throw tableChangedError(plan.source.name);
        plan = await planAgain();
        throw new ReadOutdated();
      }
      signal.throwIfAborted();
      if (isImplicit) await commitUnderLease(uncancellable(run));
      return rows;
    });
    for (const loss of new Set(written.flatMap(({ record }) => record.losses))) onNotice?.(loss);
    const tag =
      command === "TRUNCATE" ? "TRUNCATE TABLE" : `${command === "INSERT" ? "INSERT 0" : command} ${written.length}`;
    return { rows: written.map(({ row }) => row), tag };
  } finally {
    // The session can also have ended meanwhile.
    if (state.transaction?.pending !== pending) pending.truncate();
  }
}

/** Returns undefined if the statement must be planned again. */
async function addRecords(
  plan: PlannedWrite,
  run: WriteRun,
  candidates: Candidates | undefined,
  lockValues: ValueLocker | undefined,
): Promise<readonly WrittenRow[] | undefined> {
  const { source } = plan;
  const { session, world, pending, lease, signal } = run;
  const idOf = keyIdentifier(source);
  const nameOf = ({ key }: RecordToInsert): string | undefined =>
    source.kind === "TABLE" && key !== null ? rowNameOf(source, idOf(key)) : undefined;
  if (needsLease(source)) await lease.begin(source, leaseWaitOf(session, signal), plan.isLock);
  const reads = trackReads(source, run);
  const computed = await withOtherFields(await computeRows(plan, reads, run), source, run);
  const written = candidates?.rows ? computed.filter(({ record }) => candidates.rows?.has(nameOf(record))) : computed;
  const names = await runInSlices(
    mapIncrementally(written, ({ record }) => nameOf(record)),
    world.clock,
  );
  if (candidates !== undefined) candidates.rows ??= new Set(names);
  const lockOf = lockNamerOf(source);
  const locks = hasCaselessKey(source) ? written.map(({ record: { key } }) => lockOf(key as Uint8Array)) : names;
  const wanted = locks.flatMap((key, at) => (key === undefined ? [] : { key, values: written[at]?.valueLocks }));
  for (const key of (await lockValues?.(written)) ?? []) wanted.push({ key, values: undefined });
  const sorted = await runInSlices(
    sortIncrementally(wanted, (each) => each),
    world.clock,
  );
  const rows = sorted.flatMap(({ key, values }) => (values ? [...values.map(joinedLockOf), key] : key));
  const uncommitted = uncommittedTableOf(source, session);
  if (uncommitted?.replacesReadRows && written.length > 0) throw refilledTableError(uncommitted);
  if (!uncommitted && !(await lease.lock(rows, lockWaitOf(session, signal)))) throw new ReadOutdated();
  // A row that the statement has waited for can have a new field, which this plan would not write back.
  const committed = committedSourceOf(source);
  const now = run.state.catalogue.sources.get(source.name) ?? committed;
  if (now !== committed && now.topic === source.topic) {
    if (!hasSameConstraints(now, committed)) return undefined;
    if (run.planAgain && now.columns.some((each) => !sameColumnIn(committed, each))) return undefined;
  }
  if (plan.isLock) {
    if (written.length > 0 && !uncommitted) pending.locked.set(source.topic, source);
    return written;
  }
  const basis = basisOf(source, reads);
  const live = await liveRecordsOfDeleted(written, source, reads, run);
  const adding = mapIncrementally(written, ({ record }, index) => {
    const { value, headers, timestamp = Math.floor(world.clock.nowMs()) } = record;
    const row = names[index];
    const own = row === undefined ? undefined : pending.latest.get(row);
    // The commit also writes the transaction's earlier records of the row.
    const hasOwnRecord = own !== undefined || pending.loads.length > 0;
    const key = own?.key ?? (record.key && toBufferView(record.key));
    const kept = row === undefined ? undefined : keptPartitionOf(row, reads, pending);
    const others = live[index] ?? [];
    const places =
      hasOwnRecord || others.length === 0
        ? [...others.filter((each) => each.partition !== kept || !key?.equals(each.key)), { key, partition: kept }]
        : others;
    for (const place of places)
      pending.add({
        source,
        basis,
        row,
        keptPartition: place.partition,
        key: place.key,
        value: value && toBufferView(value),
        headers,
        partition: -1,
        offset: pending.records.length,
        // Timestamps order the records of different partitions, and the key can get a new row in this millisecond.
        timestamp: place === places.at(-1) ? timestamp : timestamp - 1,
      });
  });
  await runInSlices(adding, world.clock);
  return written;
}

/**
 * Finds the older records that deleted rows have in other partitions or with other key bytes, which need tombstones
 * too. Returns none if one tombstone for each row is enough. A statement deletes either all its rows or none.
 */
async function liveRecordsOfDeleted(
  written: readonly WrittenRow[],
  source: DataSource,
  { cached, ends }: TargetReads,
  run: WriteRun,
): Promise<readonly LiveRecord[][]> {
  if (source.kind !== "TABLE" || written[0]?.record.value !== null) return [];
  const keys = written.map(({ record }) => record.key as Uint8Array);
  const hasOneSpelling = source.ownsTopic && !keys.some((key) => mayHaveFormerKey(source, key));
  if (hasOneSpelling && hasCurrentCopy(source) && ends?.length === 1) return [];
  return withCurrentRows(run, (options) => findLiveRecords(source, keys, options, cached));
}

function trackReads(target: DataSource, { writer }: WriteContext): TargetReads {
  const current: TableReader["current"] = async (source, options) => {
    const table = await writer.tables.current(source, options);
    if (source !== target) return table;
    reads.ends ??= options.ownEnds?.get(source.topic) ?? table.ends;
    reads.cached = table;
    reads.keptPartitions = table.keptPartitions?.items;
    return table;
  };
  const tail: TableReader["tail"] = (source, step, options, take) =>
    writer.tables.tail(source, step, options, (state) => {
      if (source === target) reads.ends ??= state.ends;
      return take(state);
    });
  const spellings: TableReader["spellings"] = (source, folded, options) =>
    writer.tables.spellings(source, folded, options);
  const tables = { current, tail, spellings };
  const reads: TargetReads = { tables, ends: undefined, storedPartitions: new Map(), reserved: [] };
  return reads;
}

function keptPartitionOf(row: string, reads: TargetReads, { latest }: PendingWrites): number | undefined {
  return (
    reads.keptPartitions?.get(keyIdOfRow(row)) ?? latest.get(row)?.keptPartition ?? reads.storedPartitions.get(row)
  );
}

function basisOf(source: DataSource, { ends, reserved }: TargetReads): WriteBasis {
  const [key, secondKey] = columnsWithRole(source, "key");
  const isChecked = (column: string): boolean => ends !== undefined && column === key?.name && secondKey === undefined;
  return reserved.every(({ column }) => isChecked(column)) ? (ends ?? "none") : "serial";
}

/** Whether another writer has used one of the statement's serial numbers since the statement reserved them. */
function hasReservedNumber(existing: readonly Row[], source: DataSource, { reserved }: TargetReads): boolean {
  return reserved.some(({ column, first, count }) => {
    const index = fieldsOfRow(source).findIndex(({ name }) => name === column);
    const numbers = existing.map((row) => BigInt((row[index] ?? 0) as number | bigint));
    return numbers.some((number) => number >= first && number < first + BigInt(count));
  });
}

async function computeRows(plan: PlannedWrite, reads: TargetReads, run: WriteRun): Promise<WrittenRow[]> {
  const { source } = plan;
  const { world, session, signal, onNotice } = run;
  using memory = run.memory.openAccount();
  const options: SelectOptions = {
    ...epochReadOptionsOf(run, memory),
    ...ownRowsOptions({ ...run, writer: reads }, source),
    clock: world.clock,
    commits: run.state.commits,
    log: createRowErrorLog(onNotice, (topic) => topic === source.topic || skipsBadRecords(session.properties)),
  };
  const work = plan.run();
  const slice = new TimeSlice(world.clock, foregroundSliceMs);
  for (let next = work.next(); ;) {
    if (next.done) return next.value;
    const rows: Row[] = [];
    if (next.value !== undefined)
      for await (const row of rowsFor(next.value, source, reads, run, options)) {
        memory.add(3 * (entryBytes + estimateBytes(row)));
        rows.push(row);
        if (slice.isOverAfterStep()) await slice.pause();
      }
    else if (slice.isOver) await slice.pause();
    // An aborted read ends early, without an error.
    signal.throwIfAborted();
    if (next.value?.type === "keys" && hasReservedNumber(rows, source, reads)) throw new ReadOutdated();
    next = work.next(rows);
  }
}

async function* rowsFor(
  request: WriteRequest,
  target: DataSource,
  { tables, storedPartitions, reserved }: TargetReads,
  run: WriteRun,
  options: SelectOptions,
): AsyncGenerator<Row> {
  const { user, session, lease, pending, signal } = run;
  const sources = request.type === "select" ? request.select.sources : [target];
  if (user !== undefined) await requirePermissions(user, { reads: sources.map(({ topic }) => topic) });
  const reading = {
    ...options,
    tables,
    keptPartitions: storedPartitions,
    pending: stateOfSession(session).transaction?.pending,
    deadline: waitDeadlineOf(options),
  };
  const { highest } = uncommittedTableOf(target, session) ?? {};
  if (request.type === "retire" && highest !== undefined) return;
  const atLockServer = { lease, wait: leaseWaitOf(session, signal) };
  if (request.type === "numbers") {
    const first = highest
      ? highestNumber([request.above, highest.get(request.column)]) + 1n
      : await reserveNumbers(target, request, atLockServer, reading);
    highest?.set(request.column, first + BigInt(request.count - 1));
    reserved.push({ ...request, first });
    yield [first];
  } else if (request.type === "retire") await retireNumbers(target, request, atLockServer);
  else if (request.type === "matches") yield* findMatches(request, { ...reading, pending });
  else if (request.type === "keys")
    for await (const rows of readCurrentRows(target, await withAllSpellings(target, request.keys, reading), reading))
      yield* rows;
  else {
    const { select } = request;
    noteReadSources(
      session,
      sources.filter((source) => source !== target),
    );
    const current = options.ownTables?.among(sources);
    const others = sources.filter((source) => source !== target && !current?.includes(source));
    await awaitOwnWrites(others, run, options);
    if (isFreshRead(session.properties)) await awaitFresh(others, reading);
    // A write must be able to repair its own table.
    const checkResult = createResultCheck(
      sources.filter(({ name }) => name !== target.name),
      run,
    );
    yield* withScanReader(select, { ...options, checkResult }, runStandardPull);
  }
}
