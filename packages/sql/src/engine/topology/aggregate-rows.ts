/**
 * Builds GROUP BY for a query in ksqlDB's language, as an aggregation of `streams`. The result is a table with one row
 * for each group, or for each window of a group. Its store has the states of the aggregate functions, and a row is
 * computed from them when it is passed on or looked up. A *flow* is the stream or table of rows from the node before.
 */
import { messageOf } from "@samsa/env";
import { bytes, hopping, type Stream, session, type Table, type ValueType } from "@samsa/streams";
import type { Row } from "../../common/values/sql-value.ts";
import { type AggregateNode, toKeyWindow } from "../../language/planning/plan-nodes.ts";
import { rowValueType } from "../../storage/formats/row-bytes.ts";
import {
  type KeyFormatAndColumns,
  type MaterializedStore,
  type RowStream,
  type RowStreamOrTable,
  type RowTable,
  type SerializedKey,
  tombstoneRow,
} from "../records/flow.ts";
import { evaluateOrLog, type ProcessingLog, type TopologyContext } from "../records/graph-context.ts";
import { createKeyReader, createKeyWriter } from "../records/key-writer.ts";
import { keyWithoutWindow } from "../records/row-reader.ts";
import { createGroupAggregator, type GroupAggregator, nullGroupKeyReason } from "./group-aggregator.ts";

export function aggregateRows(node: AggregateNode, flow: RowStreamOrTable, context: TopologyContext): RowStreamOrTable {
  const { groupBy, window } = node;
  const columns = groupBy.map(({ type }, index) => ({ name: `KEY_${index}`, type }));
  const key = node.isKey ? flow.key : { format: context.keyFormat, columns };
  const totals = createGroupAggregator(node.calls, context.log);
  const grouping = groupingOf(node, key, context.log);
  const stored =
    flow.kind === "stream" ? ofStream(node, flow, grouping, totals, context) : ofTable(flow, grouping, totals, context);
  const rowOf = rowMaker(totals, key, context.log);
  return {
    kind: "table",
    table: stored.mapValues((states, recordKey) => rowOf(recordKey, states) ?? tombstoneRow, { value: rowValueType }),
    key,
    window: toKeyWindow(window),
    // The store also has results that are not final yet, which must not be visible.
    rows: node.isFinal
      ? undefined
      : { view: stored.view, rowOf, hasOwnKeys: !node.isKey, hasWindows: window !== undefined },
  };
}

interface Grouping {
  /** Returns the key of the row's group. Null excludes the row. */
  readonly keyOf: (row: Row) => Uint8Array | null;
  /** Returns the arguments of the aggregate functions. */
  readonly valuesOf: (row: Row) => Row;
  readonly logNullKey: () => void;
}

function groupingOf({ groupBy, calls }: AggregateNode, key: KeyFormatAndColumns, log: ProcessingLog): Grouping {
  const doing = `grouping by ${groupBy.map(({ text }) => text).join(", ")}`;
  const logNullKey = (): void => log({ doing, reason: nullGroupKeyReason });
  const write = createKeyWriter(key, (reason) => log({ doing, reason }));
  const parameters = calls.flatMap((call) => call.arguments);
  return {
    keyOf(row) {
      const values = groupBy.map((each) => evaluateOrLog(each, row, log));
      if (!values.includes(null)) return write(values);
      logNullKey();
      return null;
    },
    valuesOf: (row) => parameters.map((each) => evaluateOrLog(each, row, log)),
    logNullKey,
  };
}

type StoredTotals = Table<SerializedKey, Row>;

function ofStream(
  node: AggregateNode,
  { stream }: RowStream,
  { keyOf, valuesOf, logNullKey }: Grouping,
  { initial, add, merge }: GroupAggregator,
  { nameOf, builder, cacheBytes = 0 }: TopologyContext,
): StoredTotals {
  const rows = stream.filter((row, ownKey) => {
    // Records of a stream may have no key, although the type does not show it.
    if (row === null || ownKey !== null || !node.isKey) return row !== null;
    logNullKey();
    return false;
  });
  const types = { key: bytes as ValueType<Uint8Array | null>, value: rowValueType };
  const keyed = node.isKey
    ? (rows.mapValues(valuesOf, { value: rowValueType }) as unknown as Stream<Uint8Array | null, Row>)
    : rows.map((row) => [keyOf(row), valuesOf(row)] as const, types).filter((_values, newKey) => newKey !== null);
  const store = nameOf("aggregate");
  const grouped = keyed.groupByKey({ name: store });
  const options = { store, value: rowValueType };
  const { window, isFinal } = node;
  if (window === undefined) return grouped.aggregate(initial, add, options) as unknown as StoredTotals;
  const { graceMs, retentionMs } = window;
  const how = { ...(retentionMs !== undefined && { retentionMs }), emit: isFinal ? "close" : "update" } as const;
  if (window.type === "SESSION")
    return grouped
      .window(session({ gapMs: window.gapMs, graceMs }), how)
      .aggregate(initial, add, merge, options) as unknown as StoredTotals;
  // Nobody sees these updates. The other tables of such a query are joined with a stream, so they stay uncached.
  if (isFinal) builder.topologyBuilder.cacheBytes = cacheBytes;
  const { sizeMs, advanceMs } = window;
  return grouped
    .window(hopping({ sizeMs, advanceMs, graceMs }), how)
    .aggregate(initial, add, options) as unknown as StoredTotals;
}

function ofTable(
  { table }: RowTable,
  { keyOf, valuesOf }: Grouping,
  { initial, add, subtract }: GroupAggregator,
  { nameOf }: TopologyContext,
): StoredTotals {
  const store = nameOf("aggregate");
  const options = { name: store, key: bytes as ValueType<Uint8Array>, value: rowValueType };
  const grouped = table.groupBy((row) => [keyOf(row), valuesOf(row)], options);
  return grouped.aggregate(initial, add, subtract, { store, value: rowValueType }) as unknown as StoredTotals;
}

/**
 * A row has the GROUP BY values, the results of the aggregate functions, and the window. A group whose key does not fit
 * its type has no row.
 */
function rowMaker(
  { results }: GroupAggregator,
  key: KeyFormatAndColumns,
  log: ProcessingLog,
): MaterializedStore["rowOf"] {
  const read = createKeyReader(key);
  return (recordKey, states) => {
    try {
      const row = [...read(keyWithoutWindow(recordKey)), ...results(states)];
      return "startMs" in recordKey ? [...row, recordKey.startMs, recordKey.endMs] : row;
    } catch (error) {
      log({ doing: "reading the key of a group", reason: messageOf(error) });
      return null;
    }
  };
}
