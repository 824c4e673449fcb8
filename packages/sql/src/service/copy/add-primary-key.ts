/**
 * ALTER TABLE ADD PRIMARY KEY for a table with rows, as in a dump. One transaction replaces the record of each row by
 * one with its new key, and then the statement is logged.
 *
 * Invariant: the new records are also valid under the old definition, because their values have all columns, and any
 * key can be read as text. So a crash between both steps loses nothing, and running views stay correct.
 */
import { findDuplicateKey } from "../../copy/find-duplicate.ts";
import { formatKey } from "../../copy/plan-load.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import { conditionError } from "../../parser/sql-state.ts";
import type { SyntaxNode } from "../../parser/tree.ts";
import { fieldsOfRow } from "../../postgresql/binding/row-expressions.ts";
import { readTableInPasses } from "../../reads/pull/table-passes.ts";
import { type DataSource, generatedKeyName } from "../../sources/source.ts";
import { hasRecords } from "../../topics/topic-records.ts";
import { requirePermissions } from "../../users/require-permissions.ts";
import { columnValuesToRecord, encodeKey } from "../../writes/insert-values.ts";
import { type TableAccess, withWholeTable } from "./whole-table.ts";

/** `access` has the table without its key. `log` logs the statement, while the table is still locked. */
export async function addPrimaryKey<Result>(
  statement: SyntaxNode,
  keyed: DataSource,
  access: TableAccess,
  log: () => Promise<Result>,
): Promise<Result> {
  const { source, kafka, user, world, state, memory, signal } = access;
  if (!(await hasRecords(kafka, source.topic))) return log();
  if (user !== undefined) await requirePermissions(user, { reads: [source.topic], writes: [source.topic] });
  return withWholeTable(access, { readsTable: true }, async ({ commit }) => {
    await using tombstones = new RecordSpool(world, state.stateDirectory);
    await using records = new RecordSpool(world, state.stateDirectory);
    const names = fieldsOfRow(source).map(({ name }) => name);
    const account = memory.openAccount();
    // A row that is not read whole would lose values.
    const refuse = ({ reason }: { readonly reason: string }): never => {
      throw conditionError("data_exception", `The key cannot be added: ${reason}`);
    };
    const options = { kafka, signal, log: refuse, memory: account };
    try {
      for await (const rows of readTableInPasses({ type: "read", source }, options, memory.passBytesMax)) {
        const all = rows.map((row) => new Map(names.map((name, index) => [name, row[index] ?? null])));
        const keys = all.map((values) => encodeKey([values.get(generatedKeyName) ?? null], source));
        await tombstones.add(keys.map((key) => ({ line: 1, key, value: null, timestamp: undefined })));
        const encoded = all.map((values) => columnValuesToRecord(values, keyed, statement));
        await records.add(encoded.map((record) => ({ ...record, line: 1, timestamp: undefined })));
      }
    } finally {
      account.close();
    }
    const duplicate = await findDuplicateKey(records, keyed, { memory, signal });
    if (duplicate !== undefined)
      throw conditionError("unique_violation", `Duplicate key ${formatKey(keyed, duplicate.key)}: two rows have it.`);
    await commit([tombstones, records]);
    return await log();
  });
}
