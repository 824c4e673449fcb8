/**
 * ALTER TABLE ADD PRIMARY KEY for a table with rows, as in a dump. Until then the records have a generated key. One
 * transaction replaces each row's record by a record with its new key. Then the statement is *logged*: appended to the
 * service's log of statements, by which it takes effect.
 *
 * Invariant: the new records are also valid under the old definition, because their values have all columns, and any
 * key can be read as text. So a crash in between loses nothing, and running views stay correct.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { hasRecords, type StoredRecord } from "../../../engine/topics/topic-records.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { fieldsOfRow, valuesOfRow } from "../../../language/postgresql/binding/row-expressions.ts";
import { type DataSource, generatedKeyName } from "../../../language/sources/source.ts";
import { findRepeatedKey } from "../../copy/find-duplicate.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import { decodeRecordsToRows } from "../../reads/pull/record-rows.ts";
import { readTableInPasses } from "../../reads/pull/table-passes.ts";
import { readScatteredKeys } from "../../writes/current-keys.ts";
import { columnValuesToRecord, encodeKey } from "../../writes/insert-values.ts";
import type { PendingWrites } from "../../writes/pending-writes.ts";
import { rowNameOf } from "../../writes/row-locks.ts";
import { highestNumber, keyIdentifier, serialColumnsOf } from "../../writes/table-records.ts";
import { type ColumnValues, formatKey } from "../../writes/write-target.ts";
import { type SessionTransaction, stateOfSession } from "../sessions/session-state.ts";
import {
  fetchKeptPartitions,
  type TableAccess,
  withCurrentRows,
  withLockedTable,
  withWholeTable,
} from "./whole-table.ts";

interface KeyChange extends TableAccess {
  readonly statement: SyntaxNode;
  readonly keyed: DataSource;
}

/** `access` has the table without its key. `log` logs the statement, while the table is still locked. */
export async function addPrimaryKey<Result>(
  statement: SyntaxNode,
  keyed: DataSource,
  access: TableAccess,
  log: () => Promise<Result>,
): Promise<Result> {
  const { source, kafka, user, world, state, memory, signal } = access;
  const { transaction } = stateOfSession(access.session);
  const hasCommittedRows = await hasRecords(kafka, source.topic);
  const isWritten = transaction?.pending.sources.has(source.topic) === true;
  if (!hasCommittedRows && !isWritten) return log();
  if (user !== undefined) await requirePermissions(user, { reads: [source.topic], writes: [source.topic] });
  const change = { ...access, statement, keyed };
  if (isWritten) return rekeyPendingRows(transaction, change, log);
  return withWholeTable(access, async ({ commit }) => {
    const keptPartitions = await fetchKeptPartitions(access);
    await using tombstones = new RecordSpool(world, state.stateDirectory);
    await using records = new RecordSpool(world, state.stateDirectory);
    using account = memory.openAccount();
    const options = { kafka, signal, log: refuse, memory: account };
    for await (const rows of readTableInPasses({ type: "read", source }, options, memory.passBytesMax)) {
      const all = await addKeyedRecords(rows, records, change);
      const keys = all.map((values) => encodeKey([values.get(generatedKeyName) ?? null], source));
      await tombstones.add(keys.map((key) => ({ line: 1, key, value: null, timestamp: undefined })));
    }
    // See `mayHaveFormerKey`.
    if (source.formerKey !== undefined)
      await withCurrentRows(access, async (current) => {
        for await (const keys of readScatteredKeys(source, current))
          await tombstones.add(keys.map(({ key }) => ({ line: 1, key, value: null, timestamp: undefined })));
      });
    await requireUniqueKeys(records, change);
    await commit([tombstones, records], keptPartitions);
    return await log();
  });
}

/** For a table whose rows are all uncommitted, as in a dump in one transaction. The old records are never written. */
function rekeyPendingRows<Result>(
  { pending, savepoints }: SessionTransaction,
  change: KeyChange,
  log: () => Promise<Result>,
): Promise<Result> {
  const { source, keyed, kafka, world, state, memory, signal } = change;
  return withLockedTable(change, pending, async (_, ends) => {
    // The definition would outlast a rollback to a savepoint, which needs the old records.
    if (savepoints.length > 1 || (await hasRecords(kafka, source.topic)))
      throw conditionError(
        "feature_not_supported",
        `This change is not supported in a transaction that has written to ${defaultSpelling(source.name)}, if it has a savepoint or the table had rows.`,
      );
    await using stack = new AsyncDisposableStack();
    const spool = stack.use(new RecordSpool(world, state.stateDirectory));
    const highest = serialColumnsOf(keyed);
    const node = { type: "read", source: { ...source, kind: "STREAM" } } as const;
    using account = memory.openAccount();
    for await (const rows of decodeRecordsToRows(node, latestRecords(source, pending), {
      log: refuse,
      memory: account,
    })) {
      signal.throwIfAborted();
      const all = await addKeyedRecords(rows, spool, change);
      for (const [name, number] of highest)
        highest.set(name, highestNumber([number, ...all.map((values) => values.get(name))]));
    }
    await requireUniqueKeys(spool, change);
    const result = await log();
    stack.move();
    pending.replaceTable({ source: keyed, spool, ends, highest, timestamp: Math.floor(world.clock.nowMs()) });
    return result;
  });
}

/**
 * Yields the last record of each row. The keys are generated, so a large COPY never repeats an earlier record's key.
 */
async function* latestRecords(source: DataSource, pending: PendingWrites): AsyncGenerator<StoredRecord[]> {
  const idOf = keyIdentifier(source);
  for await (const batch of pending.recordsOf(source.topic))
    yield batch.filter(
      (record) =>
        record.key && record.value && (pending.latest.get(rowNameOf(source, idOf(record.key))) ?? record) === record,
    );
}

/** A row that is not read whole would lose values. */
function refuse({ reason }: { readonly reason: string }): never {
  throw conditionError("data_exception", `The key cannot be added: ${reason}`);
}

/** Returns the values of the rows. */
async function addKeyedRecords(
  rows: readonly Row[],
  records: RecordSpool,
  { source, keyed, statement }: KeyChange,
): Promise<ColumnValues[]> {
  const fields = fieldsOfRow(source);
  const all = rows.map((row) => valuesOfRow(row, fields));
  const encoded = all.map((values) => columnValuesToRecord(values, keyed, statement));
  await records.add(encoded.map((record) => ({ ...record, line: 1, timestamp: undefined })));
  return all;
}

async function requireUniqueKeys(records: RecordSpool, { keyed, signal }: KeyChange): Promise<void> {
  const duplicate = await findRepeatedKey(records, keyed, signal);
  if (duplicate !== undefined)
    throw conditionError("unique_violation", `Duplicate key ${formatKey(keyed, duplicate.key)}: two rows have it.`);
}
