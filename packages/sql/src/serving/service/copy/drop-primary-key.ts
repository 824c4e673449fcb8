/**
 * DROP CONSTRAINT of a PRIMARY KEY outside a transaction, as in a dump of `pg_dump --clean`. This is the reverse of
 * `add-primary-key.ts`. While the table is locked, the statement is logged first. Then one transaction replaces each
 * row's record by a record with a generated key.
 *
 * Invariant: the old records give the same rows under the new definition, so a crash in between loses nothing. That is
 * checked before the statement is logged, because a producer can write records for which it does not hold. After such
 * a crash the records keep their former keys for good, and each deletion must find them: see `mayHaveFormerKey`.
 */

import { messageOf } from "@samsa/env";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { applyStatement } from "../../../engine/catalogue/apply-statement.ts";
import { findSource } from "../../../engine/catalogue/catalogue.ts";
import type { ApplyStatementOptions } from "../../../engine/catalogue/catalogue-statement.ts";
import { hasRecords } from "../../../engine/topics/topic-records.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { randomUuid } from "../../../language/functions/nondeterministic.ts";
import { fieldsOfRow, valuesOfRow } from "../../../language/postgresql/binding/row-expressions.ts";
import { columnsWithRole, type DataSource, generatedKeyName } from "../../../language/sources/source.ts";
import type { AlterTable } from "../../../language/statements/postgresql/alter-table.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import { readTableInPasses } from "../../reads/pull/table-passes.ts";
import { columnValuesToRecord, encodeKey } from "../../writes/insert-values.ts";
import { keyIdentifier } from "../../writes/table-records.ts";
import type { ColumnValues } from "../../writes/write-target.ts";
import { withTableLock } from "../constraints/whole-tables.ts";
import { uncancellable } from "../sessions/with-lease.ts";
import { fetchKeptPartitions, requireUnchanged, type TableAccess, withWholeTable } from "./whole-table.ts";

/** `access` has the table with its key. `log` logs the statement that it is given. */
export async function dropPrimaryKey<Result>(
  given: AlterTable,
  access: TableAccess,
  options: ApplyStatementOptions,
  log: (statement: AlterTable) => Promise<Result>,
): Promise<Result> {
  const { source: keyed, kafka, user, state } = access;
  const statement = { ...given, keyRemoval: "with records" } as const;
  if (user !== undefined) await requirePermissions(user, { reads: [keyed.topic], writes: [keyed.topic] });
  return withTableLock(access, async (heldLocks) => {
    requireUnchanged(access);
    if (!(await hasRecords(kafka, keyed.topic))) return log({ ...given, keyRemoval: "without records" });
    const source = applyStatement(statement, state.catalogue, options).catalogue.sources.get(keyed.name) as DataSource;
    await requireSameRows(statement, access, { ...access, source });
    const result = await log(statement);
    // The statement has taken effect, so it is too late to cancel it.
    const keyless = { ...uncancellable(access), heldLocks, source: findSource(given.name, state.catalogue) };
    await writeGeneratedKeys(statement, keyed, keyless).catch((cause: unknown) => {
      const outcome = `${defaultSpelling(keyed.name)} has lost its PRIMARY KEY, but its records may still have their former keys`;
      throw conditionError("transaction_resolution_unknown", `${outcome}. Its rows are intact. ${messageOf(cause)}`);
    });
    return result;
  });
}

async function requireSameRows(statement: AlterTable, keyed: TableAccess, keyless: TableAccess): Promise<void> {
  const oldKeyOf = oldKeyFinder(statement, keyed.source, keyless.source);
  let surplus = 0;
  for await (const rows of readRows(keyed)) surplus += rows.length;
  for await (const rows of readRows(keyless)) {
    if (rows.some((values) => oldKeyOf(values) === undefined)) throw foreignRecordsError(keyed.source);
    surplus -= rows.length;
  }
  if (surplus !== 0) throw foreignRecordsError(keyed.source);
}

function writeGeneratedKeys(statement: AlterTable, keyed: DataSource, access: TableAccess): Promise<void> {
  const { source, world, state } = access;
  const oldKeyOf = oldKeyFinder(statement, keyed, source);
  return withWholeTable(access, async ({ commit }) => {
    const keptPartitions = await fetchKeptPartitions(access);
    await using tombstones = new RecordSpool(world, state.stateDirectory);
    await using records = new RecordSpool(world, state.stateDirectory);
    for await (const rows of readRows(access)) {
      // After a lost lock, other servers may have added rows that already have a generated key.
      const old = rows.flatMap((values) => [oldKeyOf(values) ?? []].flat().map((key) => ({ key, values })));
      await tombstones.add(old.map(({ key }) => ({ line: 1, key, value: null, timestamp: undefined })));
      const renewed = old.map(({ values }) =>
        new Map(values).set(generatedKeyName, randomUuid(world.random.bytes(16))),
      );
      await records.add(
        renewed.map((values) => ({
          ...columnValuesToRecord(values, source, statement),
          line: 1,
          timestamp: undefined,
        })),
      );
    }
    if (records.count > 0) await commit([tombstones, records], keptPartitions);
  });
}

/** For a row that was read without the key: returns its record's key, if the row's values give exactly that key. */
function oldKeyFinder(
  statement: AlterTable,
  keyed: DataSource,
  keyless: DataSource,
): (values: ColumnValues) => Uint8Array | undefined {
  const [columns, idOf] = [columnsWithRole(keyed, "key"), keyIdentifier(keyless)];
  return (values) => {
    if (columns.some(({ name }) => (values.get(name) ?? null) === null)) return undefined;
    const { key } = columnValuesToRecord(values, keyed, statement);
    const read = encodeKey([values.get(generatedKeyName) ?? null], keyless);
    return key !== null && read !== null && idOf(key) === idOf(read) ? key : undefined;
  };
}

async function* readRows({ source, kafka, signal, memory }: TableAccess): AsyncGenerator<ColumnValues[]> {
  using account = memory.openAccount();
  const fields = fieldsOfRow(source);
  const options = { kafka, signal, log: refuse, memory: account };
  for await (const rows of readTableInPasses({ type: "read", source }, options, memory.passBytesMax))
    yield rows.map((row) => valuesOfRow(row, fields));
}

/** A row that is not read whole would lose values. */
function refuse({ reason }: { readonly reason: string }): never {
  throw conditionError("data_exception", `The key cannot be dropped: ${reason}`);
}

const foreignRecordsError = ({ name }: DataSource): Error =>
  conditionError(
    "feature_not_supported",
    `${defaultSpelling(name)} cannot lose its PRIMARY KEY, because a producer has written records that need it. Create another table, and fill it with INSERT … SELECT.`,
  );
