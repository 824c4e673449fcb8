/**
 * COPY FROM. The input is kept in a spool on disk until it has ended, so a slow client holds no lock and no open Kafka
 * transaction. A small load then runs as an INSERT. A large load locks its whole table, and its records stay on disk
 * until their commit. A *guarded* table has constraints that depend on other rows, which are checked for the whole
 * load.
 */

import assert from "node:assert";
import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { withSqlErrors } from "../../../common/statement-error.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { requireQualifiedTables } from "../../../engine/catalogue/search-path.ts";
import { hasIrreproducibleKeyBytes } from "../../../engine/records/source-keys.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { isGuarded } from "../../../language/sources/constraints.ts";
import { enforcesKey } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import { fetchWriterSchemas } from "../../../language/sources/writer-schemas.ts";
import type { CopyLoad, CopyStatement } from "../../../language/statements/postgresql/copy.ts";
import { type DuplicateKey, findExistingKey, findRepeatedKey } from "../../copy/find-duplicate.ts";
import type { LoadedRow, LoadPlan } from "../../copy/loaded-columns.ts";
import {
  duplicateKeyError,
  encodeLoadedRows,
  insertLoadedRows,
  numberedColumnsOf,
  planLoad,
} from "../../copy/plan-load.ts";
import { readLoadedRows } from "../../copy/read-rows.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import { Spool } from "../../copy/spool.ts";
import { sessionPlanContext } from "../../reads/select/plan-select.ts";
import type { KeptPartitions, PendingWrites } from "../../writes/pending-writes.ts";
import { reserveNumbers } from "../../writes/serial-numbers.ts";
import { highestNumber, serialColumnsOf } from "../../writes/table-records.ts";
import type { SerialRequest, WriteLease } from "../../writes/write-lease.ts";
import { lockAndCheckLoads } from "../constraints/whole-tables.ts";
import type { PreparedStatement, StatementRun } from "../engine.ts";
import { executeWrite } from "../sessions/execute-write.ts";
import { catalogueOfSession, requireUsableSources } from "../sessions/planned-catalogue.ts";
import { requireUsableSession, requireWritableSession, stateOfSession } from "../sessions/session-state.ts";
import { withTransaction } from "../sessions/whole-transactions.ts";
import { leaseWaitOf, type WriteContext } from "../sessions/with-lease.ts";
import { requireUnchanged, type TableAccess, withCurrentRows, withLockedTable, withWholeTable } from "./whole-table.ts";

interface Load extends TableAccess {
  readonly plan: LoadPlan;
  readonly onNotice: (message: string) => void;
}

/** Up to this size of its input, a load locks only its rows. */
const smallLoadBytesMax = 128 * 1024;
/**
 * The limit for a guarded table is higher, because a large load reads that whole table, and those that it refers to.
 */
const smallGuardedLoadBytesMax = 4 * 1024 * 1024;
const noticesMax = 10;

export async function prepareLoad(
  statement: CopyStatement,
  rows: CopyLoad,
  context: WriteContext & { readonly text: string },
): Promise<PreparedStatement> {
  const { user, functions, session, text } = context;
  const { properties } = session;
  const createPlan = async (): Promise<LoadPlan> => {
    const catalogue = await catalogueOfSession(context);
    const plan = sessionPlanContext(catalogue, functions, properties, postgresqlVersion);
    return withSqlErrors(text, () => {
      requireQualifiedTables(statement, properties, catalogue);
      return planLoad(statement, rows, { text, properties, catalogue, plan });
    });
  };
  const { format, columns } = await createPlan();
  return {
    parameterTypes: [],
    columns: undefined,
    needsTransaction: true,
    copy: { direction: "in", isBinary: format.name === "binary", columnCount: columns.length },
    async *run(_, { input, signal, onNotice }): StatementRun {
      if (input === undefined) throw conditionError("feature_not_supported", "COPY FROM is not supported here.");
      requireUsableSession(session);
      requireWritableSession(session);
      const plan = await createPlan();
      const { source } = plan.target;
      requireUsableSources([source]);
      const reads = enforcesKey(source) || numberedColumnsOf(plan).length > 0 ? [source.topic] : [];
      if (user !== undefined) await requirePermissions(user, { reads, writes: [source.topic] });
      await fetchWriterSchemas(source);
      const noticed = new Set<string>();
      const noticeOnce = (message: string): void => {
        if (noticed.size < noticesMax && !noticed.has(message) && noticed.add(message)) onNotice?.(message);
      };
      const count = await loadRows(input, { ...context, source, plan, signal, onNotice: noticeOnce });
      return `COPY ${count}`;
    },
  };
}

/** Returns the number of rows. */
async function loadRows(input: AsyncIterable<Uint8Array>, load: Load): Promise<number> {
  const { source, session, world, state } = load;
  const { transaction } = stateOfSession(session);
  await using data = new Spool(world, state.stateDirectory);
  for await (const bytes of input) await data.append(bytes);
  const bytesMax = isGuarded(source) ? smallGuardedLoadBytesMax : smallLoadBytesMax;
  // Keys with a schema can only be compared as values.
  if (data.sizeBytes <= bytesMax || isUncommitted(source) || (enforcesKey(source) && hasIrreproducibleKeyBytes(source)))
    return await insert(data, load);
  if (isGuarded(source)) return await withTransaction(load, (pending) => addGuardedLoad(data, pending, load));
  return await (transaction === undefined ? loadWholeTable(data, load) : addLoad(data, transaction.pending, load));
}

async function* rowsOf(input: AsyncIterable<Uint8Array>, load: Load): AsyncGenerator<LoadedRow[]> {
  const slice = new TimeSlice(load.world.clock, foregroundSliceMs);
  for await (const rows of readLoadedRows(input, load.plan, load.onNotice)) {
    yield rows;
    if (slice.isOver) await slice.pause();
    load.signal.throwIfAborted();
  }
}

async function insert(data: Spool, load: Load): Promise<number> {
  const { source, plan, memory } = load;
  using account = memory.openAccount();
  const rows: LoadedRow[] = [];
  for await (const batch of rowsOf(data.blocks(), load))
    for (const row of batch) {
      account.add(entryBytes + estimateBytes(row.values));
      rows.push(row);
    }
  const planned = { source, columns: undefined, run: () => insertLoadedRows(rows, plan) };
  if (rows.length > 0) await executeWrite(plan.target.statement, planned, load);
  return rows.length;
}

async function addGuardedLoad(data: Spool, pending: PendingWrites, load: Load): Promise<number> {
  const count = await addLoad(data, pending, load);
  await lockAndCheckLoads(load, pending, ({ timing }) => timing !== "deferred");
  return count;
}

function addLoad(data: Spool, pending: PendingWrites, load: Load): Promise<number> {
  const { source, plan, world } = load;
  return withLockedTable(load, pending, async (lease, ends) => {
    requireUnchanged(load);
    await using stack = new AsyncDisposableStack();
    const highest = new Map(pending.loadsOf(source.topic).at(-1)?.highest ?? serialColumnsOf(source));
    const spool = stack.use(await encodeAll(data, load, lease, highest));
    const keptPartitions = await requireUniqueKeys(spool, load);
    const hasRead = enforcesKey(source) || isGuarded(source) || numberedColumnsOf(plan).length > 0;
    stack.move();
    const timestamp = Math.floor(world.clock.nowMs());
    pending.addLoad({ source, spool, ends: hasRead ? ends : undefined, highest, keptPartitions, timestamp });
    return spool.count;
  });
}

async function requireUniqueKeys(records: RecordSpool, load: Load): Promise<KeptPartitions> {
  const { source, signal } = load;
  if (!enforcesKey(source)) return new Map();
  const refuse = (duplicate: DuplicateKey | undefined): void => {
    if (duplicate !== undefined) throw duplicateKeyError(source, duplicate.key, duplicate.line, duplicate.earlierLine);
  };
  refuse(await findRepeatedKey(records, source, signal));
  const { duplicate, keptPartitions } = await findExistingKey(records, source, (work) => withCurrentRows(load, work));
  refuse(duplicate);
  return keptPartitions;
}

async function loadWholeTable(data: Spool, load: Load): Promise<number> {
  const { plan } = load;
  // Serial numbers are only valid once other writers are kept out. Rows without them are encoded before the lock.
  await using early = numberedColumnsOf(plan).length === 0 ? await encodeAll(data, load, undefined) : undefined;
  return await withWholeTable(load, async ({ lease, commit }) => {
    await using numbered = early === undefined ? await encodeAll(data, load, lease) : undefined;
    const records = (early ?? numbered) as RecordSpool;
    await commit([records], await requireUniqueKeys(records, load));
    return records.count;
  });
}

/** Encodes the input as records. Raises each serial column's entry in `highest` to the greatest number in the rows. */
async function encodeAll(
  data: Spool,
  load: Load,
  lease: WriteLease | undefined,
  highest = new Map<string, bigint>(),
): Promise<RecordSpool> {
  const { source, plan, world, state, session, signal, onNotice } = load;
  await using stack = new AsyncDisposableStack();
  const records = stack.use(new RecordSpool(world, state.stateDirectory));
  const reserve = (request: SerialRequest): Promise<bigint> => {
    assert(lease !== undefined, "serial numbers are taken under the lock of the table");
    const numbers = { ...request, above: highestNumber([request.above, highest.get(request.column)]) };
    const wait = leaseWaitOf(session, signal);
    return withCurrentRows(load, (options) => reserveNumbers(source, numbers, { lease, wait }, options));
  };
  for await (const rows of rowsOf(data.blocks(), load)) {
    const work = encodeLoadedRows(rows, plan);
    let next = work.next();
    while (!next.done) next = work.next(next.value?.type === "numbers" ? [[await reserve(next.value)]] : []);
    for (const [name, number] of highest) {
      const index = plan.target.fields.findIndex((field) => field.name === name);
      highest.set(name, highestNumber([number, ...next.value.map(({ row }) => row[index])]));
    }
    for (const { record } of next.value) for (const loss of record.losses) onNotice(loss);
    await records.add(next.value.map(({ record }, index) => ({ ...record, line: rows[index]?.line ?? 0 })));
  }
  stack.move();
  return records;
}
