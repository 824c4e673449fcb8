/**
 * Inserts the objects of a program or an HTTP stream, such as `{ id: 7, city: "Oslo" }`, into one stream or table. A
 * table that checks its keys or constraints takes them as batches of INSERT. Other rows are simply produced.
 */
import { isMap, isOpaqueObject } from "@samsa/values";
import { findClosestName } from "../../../common/parser/nearest-name.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { withTrailingZeros } from "../../../common/values/trailing-zeros.ts";
import { createPlanContext } from "../../../engine/catalogue/apply-statement.ts";
import { findSource } from "../../../engine/catalogue/catalogue.ts";
import type { ProcessingLog } from "../../../engine/records/graph-context.ts";
import { scaleOf } from "../../../engine/records/record-scales.ts";
import type { RecordProducer } from "../../../engine/users/user-producer.ts";
import type { FunctionRegistry } from "../../../language/expressions/calls/registry.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { checksWrites, type DataSource } from "../../../language/sources/source.ts";
import { fetchWriterSchemas } from "../../../language/sources/writer-schemas.ts";
import { withHiddenProperties } from "../../../storage/formats/hidden-properties.ts";
import { runWithExactNumbers } from "../../../storage/formats/json-digits.ts";
import { jsonValueReader } from "../../../storage/formats/json-readers.ts";
import { type AcknowledgedCommits, endsOfRecord } from "../../reads/commits/acknowledged-commits.ts";
import {
  checkSourceWritable,
  columnValuesToRecord,
  type RecordToInsert,
  rowTimeColumn,
  withDefaults,
} from "../../writes/insert-values.ts";
import type { RowInserter } from "../engine.ts";
import type { CatalogueAndQueries } from "../visible-state.ts";
import type { BatchedInserts } from "./batched-inserts.ts";

const nowhere: SyntaxNode = { at: { start: 0, end: 0 } };

/** Wraps a producer so that it notes each written offset. A later read of a stored table waits for that offset. */
export function withAcknowledgement(producer: RecordProducer, commits: AcknowledgedCommits): RecordProducer<void> {
  return {
    async send(topic, row) {
      const stored = await producer.send(topic, row);
      if (commits.follows(topic)) await commits.record(endsOfRecord(topic, stored));
    },
  };
}

export interface ListInserter extends RowInserter {
  /** Writes no row if one is refused. */
  insertAll(rows: readonly Readonly<Record<string, unknown>>[]): Promise<void>;
}

/** Rows that are in flight at a time. */
export const sentRowsMax = 10_000;

/** Throws StatementError if there is no such source, or if it is read-only. */
export function createRowInserter(
  target: string,
  {
    state,
    producer,
    log,
    functions,
    openBatches,
  }: {
    readonly state: CatalogueAndQueries;
    readonly producer: RecordProducer<unknown>;
    readonly log: ProcessingLog;
    readonly functions?: FunctionRegistry;
    readonly openBatches?: (table: DataSource, report: (loss: string) => void) => BatchedInserts;
  },
): ListInserter {
  const { sources } = state.catalogue;
  const name = sources.has(target) ? target : target.toUpperCase();
  const source = findSource({ name, ...nowhere }, state.catalogue);
  checkSourceWritable(source, nowhere);
  const report = (reason: string): void => log({ doing: `writing a row to ${source.topic}`, reason });
  const valuesOf = rowReader(source, report);
  if (openBatches !== undefined && checksWrites(source)) {
    const batches = openBatches(source, report);
    return {
      insert: async (row) => batches.insert(valuesOf(row)),
      insertAll: async (rows) => (rows.length > 0 ? batches.insertAll(rows.map(valuesOf)) : undefined),
    };
  }
  let readying: Promise<void> | undefined;
  const recordOf = async (row: Readonly<Record<string, unknown>>): Promise<RecordToInsert> => {
    // The caller may change the row as soon as this function yields.
    const values = valuesOf(row);
    if (functions && source.declaration)
      withDefaults(values, source, createPlanContext(state.catalogue, functions, postgresqlVersion));
    readying ??= fetchWriterSchemas(source);
    await readying;
    return columnValuesToRecord(values, source, nowhere);
  };
  const send = async ({ key, value, timestamp, losses }: RecordToInsert): Promise<void> => {
    for (const reason of losses) report(reason);
    await producer.send(source.topic, { key, value, ...(timestamp === undefined ? {} : { timestamp }) });
  };
  return {
    insert: (row) => recordOf(row).then(send),
    async insertAll(rows) {
      const records = await Promise.all(rows.map(recordOf));
      for (let first = 0; first < records.length; first += sentRowsMax)
        await Promise.all(records.slice(first, first + sentRowsMax).map(send));
    },
  };
}

/** Names are case-insensitive unless several columns differ only in case. */
function rowReader(
  { name, columns }: DataSource,
  report: (loss: string) => void,
): (row: Readonly<Record<string, unknown>>) => Map<string, SqlValue> {
  const own = [rowTimeColumn, ...columns.filter(({ role }) => role === "key" || role === "value")];
  const readers = new Map(
    own.map(({ name: column, type }) => {
      const read = jsonValueReader(type, column, { isInserted: true, report });
      const withZeros = (value: unknown): SqlValue => withTrailingZeros(read(value), type, scaleOf(value));
      return [column, type.variant === "numeric" ? withZeros : read] as const;
    }),
  );
  return (row) => {
    if (typeof row !== "object" || isMap(row) || isOpaqueObject(row))
      throw new Error(`A row of ${name} must be an object with its columns as properties.`);
    const values = new Map<string, SqlValue>();
    for (const [written, value] of Object.entries(withHiddenProperties(row, own))) {
      const column = readers.has(written) ? written : written.toUpperCase();
      const read = readers.get(column);
      if (read === undefined) {
        const nearest = findClosestName(column, readers.keys());
        throw new Error(`${name} has no column ${written}.${nearest === undefined ? "" : ` Did you mean ${nearest}?`}`);
      }
      if (values.has(column)) report(`The row has the column ${column} twice, so only its last value is written.`);
      values.set(
        column,
        runWithExactNumbers(() => read(value)),
      );
    }
    return values;
  };
}
