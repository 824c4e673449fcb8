/**
 * New columns whose default differs from row to row, such as `gen_random_uuid()` or a serial one. One transaction adds
 * their fields to the record of each row, and then the statement is logged. The old definition ignores these fields, so
 * a crash in between loses nothing.
 */
import { createPlanContext } from "../../../engine/catalogue/apply-statement.ts";
import type { FilledColumn } from "../../../engine/catalogue/catalogue-statement.ts";
import { hasRecords, readTopicRecords } from "../../../engine/topics/topic-records.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { compileAssignment } from "../../../language/postgresql/binding/row-expressions.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { timeZoneOf } from "../../../language/settings/time-zone.ts";
import { columnsAsWritten } from "../../../language/sources/field-names.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { jsonOfValue } from "../../../storage/formats/json.ts";
import { RecordSpool } from "../../copy/record-spool.ts";
import { flatMapInBatches } from "../../reads/pull/execute-node.ts";
import { KeyShare } from "../../reads/pull/key-share.ts";
import { LatestByKey } from "../../reads/pull/latest-records.ts";
import { keyIdentifier } from "../../writes/table-records.ts";
import type { ExecutedStatement } from "../service-state.ts";
import { stateOfSession } from "../sessions/session-state.ts";
import { fetchKeptPartitions, type TableAccess, withWholeTable } from "./whole-table.ts";

/** `access` has the table without the columns, and `next` with them. `log` logs the statement. */
export async function fillColumns(
  columns: readonly FilledColumn[],
  next: DataSource,
  access: TableAccess,
  log: () => Promise<ExecutedStatement>,
): Promise<ExecutedStatement> {
  const { source, session, kafka, user, world, state } = access;
  // It would wait for the locks of its own transaction.
  if (stateOfSession(session).transaction?.pending.sources.has(source.topic)) return log();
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
    for await (const batch of latestValuesOf(access))
      await records.add(
        batch.map(([id, json]) => {
          const start = json.slice(0, json.lastIndexOf("}")).trimEnd();
          const value = `${start}${start.endsWith("{") ? "" : ","}${writers.map((write) => write()).join()}}`;
          return { key: Buffer.from(id, "latin1"), value: Buffer.from(value), line: 1, timestamp: undefined };
        }),
      );
    await commit([records], keptPartitions);
    return await logFilled();
  });
}

/** Each call of the function returns the name and the value of the field for one more row. */
function fieldWriterOf(
  { column, default: initial }: FilledColumn,
  next: DataSource,
  { state, functions, session }: TableAccess,
): () => string {
  const [field = column] = columnsAsWritten(next, "value", [column]);
  const name = JSON.stringify(field.name);
  let number = BigInt(column.firstNumber ?? 1);
  if (initial === "identity") return () => `${name}:${number++}`;
  const context = createPlanContext(state.catalogue, functions, postgresqlVersion);
  const timeZone = timeZoneOf(session.properties);
  const { evaluate } = compileAssignment(initial.expression, column.type, [], { ...context, timeZone });
  return () => `${name}:${jsonOfValue(evaluate([]), field)}`;
}

/** Yields the id of each row's key and its JSON object. They are not decoded, so undeclared fields stay. */
async function* latestValuesOf({
  source,
  kafka,
  memory,
  signal,
}: TableAccess): AsyncGenerator<readonly [string, string][]> {
  const [idOf, share] = [keyIdentifier(source), new KeyShare(memory.passBytesMax)];
  const whole = new Map([[source.topic, "earliest" as const]]);
  do {
    const account = memory.openAccount();
    try {
      const values = new LatestByKey<string>(source.name, account, (json) => 2 * json.length, share);
      for await (const batch of readTopicRecords(kafka, whole, { endsWithLast: true, signal }))
        for (const { key, value, headers } of batch) {
          const json = value?.toString().trimEnd();
          if (key !== null) values.set(idOf(key, headers?.headers), json?.endsWith("}") ? json : null);
        }
      signal.throwIfAborted();
      yield* flatMapInBatches(values.items, (entry) => [entry]);
    } finally {
      account.close();
    }
  } while (share.advance());
}
