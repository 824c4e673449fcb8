/**
 * The current rows of a stream or table: from the store of the query that writes the table, or else from the topic.
 *
 * - `CREATE SOURCE TABLE` has a query `CST_NAME_n`, which writes to no topic: it stores the rows for these reads.
 * - Except in a consistent view, rows in a store may be some milliseconds ahead of the topic, because their transaction
 *   is not committed yet.
 * - `ROWPARTITION` and `ROWOFFSET` are not in the store, so a query that uses one of them reads the whole topic.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { sleep } from "@samsa/env";
import { hasSubexpression } from "../../../common/parser/visit.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { evaluateOrLog, type ProcessingLog } from "../../../engine/records/graph-context.ts";
import { createRowReader } from "../../../engine/records/row-reader.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";
import { createCompactionCheck } from "../../../engine/topics/compacted-topics.ts";
import { expressionsOfSelect, type SelectStatement } from "../../../language/ksqldb/parser/select.ts";
import type { ReadNode } from "../../../language/planning/plan-nodes.ts";
import type { MemoryAccount } from "../query-memory.ts";
import type { RowBatches } from "./execute-node.ts";
import { createRemoteKeyLookup, type QueryForwarder, recordPositionColumns } from "./forward-query.ts";
import type { NeededKeys } from "./key-lookup.ts";
import { readNeededRecords } from "./key-records.ts";
import { decodeRecordsToRows } from "./record-rows.ts";
import {
  hasSmallTopic,
  restoreErrorOf,
  restorePollIntervalMs,
  restoreWaitMsMax,
  TableRestoring,
} from "./restoring-table.ts";
import { findTableStore, readAllKeys, readKeys } from "./store-rows.ts";
import { readTableInPasses } from "./table-passes.ts";

/** Rows that are returned in one batch. */
const storedBatchMax = 500;

export interface TopicRowsOptions {
  readonly kafka: Kafka;
  readonly signal: AbortSignal;
  readonly log: ProcessingLog;
  readonly memory: MemoryAccount;
  /** If set, a table whose rows need more memory is read in several passes. */
  readonly passBytesMax?: number | undefined;
}

export interface SourceRowsOptions extends TopicRowsOptions {
  readonly queries: ReadonlyMap<string, RunningQuery>;
  /** Undefined if other servers are not queried. */
  readonly forwardQuery: QueryForwarder | undefined;
  /** The request is from another server, which does the waiting for a restore. */
  readonly isForwarded: boolean;
}

export interface SourceNeeds {
  readonly keys: NeededKeys;
  /** Only the topic has the partition and offset of a row. */
  readonly needsPosition: boolean;
}

/** Only the topic has the partition and offset of a row. */
export function selectsRecordPosition(select: SelectStatement): boolean {
  return expressionsOfSelect(select).some((expression) =>
    hasSubexpression(expression, (part) => part.type === "column" && recordPositionColumns.has(part.name.name)),
  );
}

export async function* readSourceRows(node: ReadNode, needs: SourceNeeds, options: SourceRowsOptions): RowBatches {
  const { keys, needsPosition } = needs;
  if (needsPosition) return yield* topicRows(node, options, keys);
  const { kafka, queries, signal, isForwarded } = options;
  const { clock } = kafka.cluster.world;
  const endMs = clock.monotonicMs() + (isForwarded ? 0 : restoreWaitMsMax);
  for (let tries = 0, hasBegun = false; !signal.aborted; tries++) {
    try {
      for await (const rows of storedRows(node, options, keys)) {
        hasBegun = true;
        yield rows;
      }
      return;
    } catch (error) {
      if (hasBegun || !KafkaError.is(error) || !error.retriable) throw error;
      const restoring = error instanceof TableRestoring ? error : restoreErrorOf(node.source, queries);
      // Without a restore the query has failed, or the server that has the task cannot be reached.
      if (restoring === undefined || (tries === 0 && !isForwarded && (await hasSmallTopic(kafka, node.source))))
        return yield* topicRows(node, options, keys);
      if (clock.monotonicMs() >= endMs) throw restoring;
    }
    await sleep(clock, restorePollIntervalMs, { signal });
  }
}

/** Throws a retriable KafkaError if the stores are not available. */
async function* storedRows({ source, time }: ReadNode, options: SourceRowsOptions, keys: NeededKeys): RowBatches {
  const { queries, forwardQuery, signal, log } = options;
  const store = findTableStore(source, queries);
  const lookUp = forwardQuery && createRemoteKeyLookup(forwardQuery, signal);
  const rows = (keys && (await readKeys(store, keys, lookUp))) ?? readAllKeys(store);
  const { timeAt } = createRowReader(source);
  let batch: Row[] = [];
  for await (const row of rows) {
    const timeMs = time === undefined ? 0 : Number(evaluateOrLog(time, row, log) ?? -1);
    // Such a row is also skipped in the topic.
    if (timeMs < 0) continue;
    batch.push(time === undefined ? row : row.with(timeAt, timeMs));
    if (batch.length < storedBatchMax) continue;
    yield batch;
    batch = [];
  }
  yield batch;
}

function topicRows(node: ReadNode, options: TopicRowsOptions, keys: NeededKeys): RowBatches {
  const { kafka, log, memory, passBytesMax } = options;
  if (passBytesMax !== undefined && keys === undefined && node.source.kind === "TABLE")
    return readTableInPasses(node, options, passBytesMax);
  const records = readNeededRecords(node.source, keys, options);
  return decodeRecordsToRows(node, records, { log, memory, keys, checkCompaction: createCompactionCheck(kafka, log) });
}
