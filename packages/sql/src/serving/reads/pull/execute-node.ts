/**
 * Runs the nodes of a pull query, which is a one-off SELECT in ksqlDB's dialect. The nodes are the same as in a
 * persistent query, but they run without `streams`: groups, joins and tables are kept in memory.
 */

import { withSortedMaps } from "../../../common/values/maps.ts";
import { newRow } from "../../../common/values/new-row.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { evaluateOrLog, type ProcessingLog } from "../../../engine/records/graph-context.ts";
import { createGroupAggregator, nullGroupKeyReason } from "../../../engine/topology/group-aggregator.ts";
import { expandTableFunctionRows } from "../../../engine/topology/row-nodes.ts";
import { dialectHint, standardResults, standardRows } from "../../../language/ksqldb/differences.ts";
import type { AggregateNode, JoinNode, JoinSide, PlanNode, ReadNode } from "../../../language/planning/plan-nodes.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import { scaledColumnsOf } from "../../../language/sources/source.ts";
import { rowValueType } from "../../../storage/formats/row-bytes.ts";
import type { MemoryAccount } from "../query-memory.ts";

/** Rows come in batches, since each await costs far more than a row. */
export type RowBatches = AsyncGenerator<readonly Row[], void, undefined>;

export interface PullQueryContext {
  /** Reads the current rows of a stream or table, laid out as in `ReadNode`. */
  readonly read: (node: ReadNode) => AsyncIterable<readonly Row[]>;
  readonly log: ProcessingLog;
  readonly memory: MemoryAccount;
}

/** Groups and joined rows that a query may keep in memory. */
export const bufferedRowsMax = 1_000_000;
/** Rows that are returned in one batch. */
const batchMax = 500;

export async function* executePullNode(node: PlanNode, context: PullQueryContext): RowBatches {
  const { log } = context;
  switch (node.type) {
    case "read": {
      // The scales would follow each row, and so move the columns of a join's other side.
      const { source } = node;
      const width = relationOfSource(source, source.name).columns.length;
      if (scaledColumnsOf(source).length === 0) yield* context.read(node);
      else for await (const rows of context.read(node)) yield rows.map((row) => row.slice(0, width));
      return;
    }
    case "filter":
      for await (const rows of executePullNode(node.from, context))
        yield rows.filter((row) => evaluateOrLog(node.condition, row, log) === true);
      return;
    case "project":
      for await (const rows of executePullNode(node.from, context))
        yield rows.map((row) => node.columns.map((column) => evaluateOrLog(column, row, log)));
      return;
    case "rekey":
      // The key is not used here.
      yield* executePullNode(node.from, context);
      return;
    case "explode":
      for await (const rows of executePullNode(node.from, context))
        yield* flatMapInBatches(rows, (row) => expandTableFunctionRows(node, row, log));
      return;
    case "aggregate":
      yield* aggregated(node, context);
      return;
    case "join":
      yield* joined(node, context);
  }
}

interface Group {
  readonly by: Row;
  states: Row;
  rowCount: number;
  /** For each call, the number of rows whose first argument was NULL. */
  nullCounts?: number[];
  /** The last estimate of its memory. */
  bytes: number;
}

async function* aggregated(node: AggregateNode, context: PullQueryContext): RowBatches {
  const { log, memory } = context;
  const { groupBy, calls } = node;
  const { initial, add, results } = createGroupAggregator(calls, log);
  const doing = `grouping by ${groupBy.map(({ text }) => text).join(", ")}`;
  const groups = new Map<string, Group>();
  // Without GROUP BY there is always one group, even without rows.
  if (groupBy.length === 0) groups.set(textOf([]), { by: [], states: initial(), rowCount: 0, bytes: 0 });
  for await (const rows of executePullNode(node.from, context))
    for (const row of rows) {
      const by = groupBy.map((each) => evaluateOrLog(each, row, log));
      // As in persistent queries, a row with NULL in GROUP BY is skipped.
      if (by.includes(null)) {
        log({ doing, reason: `${nullGroupKeyReason}. Standard SQL has a group for it. ${dialectHint}` });
        continue;
      }
      const key = textOf(by);
      const group = groups.get(key) ?? { by, states: initial(), rowCount: 0, bytes: 0 };
      const values = calls.map((call) => call.arguments.map((each) => evaluateOrLog(each, row, log)));
      group.states = add(group.states, values.flat());
      if (values.some(([first]) => first === null))
        group.nullCounts = values.map(([first], index) => (group.nullCounts?.[index] ?? 0) + Number(first === null));
      groups.set(key, group);
      checkSize(groups.size);
      // A state may be a long list, so it is measured only when the number of rows has doubled.
      if (!Number.isInteger(Math.log2(++group.rowCount))) continue;
      const before = group.bytes;
      group.bytes = 2 * entryBytes + key.length + estimateBytes(by) + estimateBytes(group.states);
      memory.add(group.bytes - before);
    }
  yield* flatMapInBatches(groups.values(), (group) => [rowOfGroup(group, results(group.states), node)]);
}

function rowOfGroup({ by, rowCount, nullCounts }: Group, results: Row, { calls }: AggregateNode): Row {
  const row = [...by, ...results];
  const standard = results.map((result, index) => {
    const convert = standardResults.get(calls[index]?.name ?? "");
    return convert === undefined ? result : convert(result, rowCount - (nullCounts?.[index] ?? 0));
  });
  if (standard.some((value, index) => value !== results[index])) standardRows.set(row, [...by, ...standard]);
  return row;
}

/** One item may have very many results, so they are taken one by one. */
export function* flatMapInBatches<Item, Result>(
  items: Iterable<Item>,
  resultsOf: (item: Item) => Iterable<Result>,
): Generator<Result[], void, undefined> {
  let batch: Result[] = [];
  for (const item of items)
    for (const result of resultsOf(item)) {
      batch.push(result);
      if (batch.length < batchMax) continue;
      yield batch;
      batch = [];
    }
  yield batch;
}

/** Equal values have equal texts. */
function textOf(values: Row): string {
  const written = rowValueType.encode(values.map(withSortedMaps));
  return typeof written === "string" ? written : Buffer.from(written).toString("latin1");
}

function checkSize(size: number): void {
  if (size > bufferedRowsMax)
    throw new Error(`The query would keep more than ${bufferedRowsMax} rows in memory. Reduce them with WHERE.`);
}

/** Indexes the rows of the right side by key, and then reads the left side. */
async function* joined(node: JoinNode, context: PullQueryContext): RowBatches {
  const { left, right, kind, hasKeyColumn } = node;
  const others = await byKey(right, context);
  const met = new Set<Row>();
  const together = (leftRow: Row | undefined, rightRow: Row | undefined, key: SqlValue): Row => {
    const row = [...(leftRow ?? newRow(left.width)), ...(rightRow ?? newRow(right.width))];
    return hasKeyColumn ? [...row, key] : row;
  };
  function* joinedTo(row: Row): Generator<Row, void, undefined> {
    const key = evaluateOrLog(left.on, row, context.log);
    const matches = key === null ? [] : (others.get(textOf([key])) ?? []);
    for (const match of matches) met.add(match);
    if (matches.length === 0 && (kind === "left" || kind === "outer")) yield together(row, undefined, key);
    for (const match of matches) yield together(row, match, key);
  }
  for await (const rows of executePullNode(left.node, context)) yield* flatMapInBatches(rows, joinedTo);
  if (kind !== "right" && kind !== "outer") return;
  const alone = [...others.values()].flat().filter((row) => !met.has(row));
  yield* flatMapInBatches(alone, (row) => [together(undefined, row, evaluateOrLog(right.on, row, context.log))]);
}

async function byKey({ node, on }: JoinSide, context: PullQueryContext): Promise<Map<string, Row[]>> {
  const rowsByKey = new Map<string, Row[]>();
  let count = 0;
  for await (const rows of executePullNode(node, context))
    for (const row of rows) {
      const key = textOf([evaluateOrLog(on, row, context.log)]);
      const same = rowsByKey.get(key);
      if (same === undefined) rowsByKey.set(key, [row]);
      else same.push(row);
      checkSize(++count);
      context.memory.add(entryBytes + key.length + estimateBytes(row));
    }
  return rowsByKey;
}
