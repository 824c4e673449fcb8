/**
 * Fills new columns whose default differs from row to row, such as `gen_random_uuid()` or a serial number. One
 * transaction adds their fields to each row's record, so `{"a":1}` becomes `{"a":1,"id":7}`. Then the ALTER TABLE is
 * appended to the log of statements, and takes effect. The old definition ignores the fields, so a crash in between
 * loses nothing.
 */

import type { FilledColumn } from "../../../engine/catalogue/catalogue-statement.ts";
import { hasRecords, type StoredRecord } from "../../../engine/topics/topic-records.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { compileAssignment } from "../../../language/postgresql/binding/row-expressions.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { columnsAsWritten } from "../../../language/sources/field-names.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { jsonOfValue } from "../../../storage/formats/json.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import { sessionPlanContext } from "../../reads/select/plan-select.ts";
import { readLatestInPasses } from "../../writes/current-keys.ts";
import type { ExecutedStatement } from "../service-state.ts";
import { fetchKeptPartitions, type TableAccess, withCurrentRows, withWholeTable } from "./whole-table.ts";

/** `access` has the table without the columns, and `next` with them. `log` logs the statement. */
export async function fillColumns(
  columns: readonly FilledColumn[],
  next: DataSource,
  access: TableAccess,
  log: () => Promise<ExecutedStatement>,
): Promise<ExecutedStatement> {
  const { source, kafka, user, world, state } = access;
  const logFilled = async (): Promise<ExecutedStatement> => {
    const done = await log();
    return { ...done, warnings: done.warnings?.filter((each) => !columns.some(({ notice }) => notice === each)) ?? [] };
  };
  if (!(await hasRecords(user?.kafka ?? kafka, source.topic))) return logFilled();
  if (user !== undefined) await requirePermissions(user, { reads: [source.topic], writes: [source.topic] });
  return withWholeTable(access, async ({ commit }) => {
    const keptPartitions = await fetchKeptPartitions(access);
    const writers = columns.map((column) => fieldWriterOf(column, next, access));
    await using records = new RecordSpool(world, state.stateDirectory);
    await withCurrentRows(access, async (options) => {
      for await (const batch of readLatestInPasses(source, options, objectTextOf, (json) => 2 * json.length))
        await records.add(
          batch.map(([id, json]) => {
            const start = json.slice(0, json.lastIndexOf("}")).trimEnd();
            const value = `${start}${start.endsWith("{") ? "" : ","}${writers.map((write) => write()).join()}}`;
            return { key: Buffer.from(id, "latin1"), value: Buffer.from(value), line: 1, timestamp: undefined };
          }),
        );
    });
    await commit([records], keptPartitions);
    return await logFilled();
  });
}

/** Returns a function that gives the field's JSON, such as `"id":7`, for one more row at each call. */
function fieldWriterOf(
  { column, default: initial }: FilledColumn,
  next: DataSource,
  { state, functions, session }: TableAccess,
): () => string {
  const [field = column] = columnsAsWritten(next, "value", [column]);
  const name = JSON.stringify(field.name);
  let number = BigInt(column.firstNumber ?? 1);
  if (initial === "identity") return () => `${name}:${number++}`;
  const context = sessionPlanContext(state.catalogue, functions, session.properties, postgresqlVersion);
  const { evaluate } = compileAssignment(initial.expression, column.type, [], context);
  return () => `${name}:${jsonOfValue(evaluate([]), field)}`;
}

/** The JSON object of a row. It is not decoded, so undeclared fields stay. */
function objectTextOf({ value }: StoredRecord): string | null {
  const json = value?.toString().trimEnd();
  return json?.endsWith("}") ? json : null;
}
