/**
 * Builds the stateless nodes of a query in ksqlDB's language: WHERE, the select list, table functions and PARTITION BY.
 * Each takes a *flow*, which is a `streams` stream or table of rows, and returns a new flow. For a table, the node is
 * also applied to lookups in the table's store (`rows`), so its result needs no store of its own.
 */

import { bytes, type ValueType } from "@samsa/streams";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { takeValueLosses } from "../../common/values/value-losses.ts";
import type {
  ExplodeNode,
  FilterNode,
  KeyExpression,
  PlannedExpression,
  ProjectNode,
  RekeyNode,
} from "../../language/planning/plan-nodes.ts";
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
import {
  evaluateOrLog,
  logOrStop,
  logValueLosses,
  type ProcessingLog,
  type TopologyContext,
} from "../records/graph-context.ts";
import { createKeyWriter } from "../records/key-writer.ts";

export function filterRows(node: FilterNode, flow: RowStreamOrTable, { log }: TopologyContext): RowStreamOrTable {
  const isKept = (row: Row): boolean => evaluateOrLog(node.condition, row, log) === true;
  if (flow.kind === "stream") return { ...flow, stream: flow.stream.filter((row) => row !== null && isKept(row)) };
  return withTable(flow, flow.table.filter(isKept), (row) => (isKept(row) ? row : null));
}

export function projectRows(node: ProjectNode, flow: RowStreamOrTable, { log }: TopologyContext): RowStreamOrTable {
  const project = (row: Row): Row => node.columns.map((column) => evaluateOrLog(column, row, log));
  const options = { value: rowValueType };
  if (flow.kind === "table") return withTable(flow, flow.table.mapValues(project, options), project);
  return { ...flow, stream: flow.stream.mapValues((row) => (row === null ? tombstoneRow : project(row)), options) };
}

/** Returns the flow of a node over a table. `next` does the node's work for a row that is looked up. */
function withTable(flow: RowTable, table: RowTable["table"], next: (row: Row) => Row | null): RowTable {
  const { rows } = flow;
  const rowOf: MaterializedStore["rowOf"] = (key, stored) => {
    const row = rows?.rowOf(key, stored);
    return row ? next(row) : null;
  };
  return { ...flow, table, rows: rows && { ...rows, rowOf } };
}

export function explodeRows(node: ExplodeNode, flow: RowStream, { log }: TopologyContext): RowStream {
  const explode = (row: Row): Row[] => (row === null ? [] : expandTableFunctionRows(node, row, log));
  return { ...flow, stream: flow.stream.flatMapValues(explode, { value: rowValueType }) };
}

/** Returns as many rows as the longest array has items; shorter arrays are padded with null. */
export function expandTableFunctionRows({ calls }: ExplodeNode, row: Row, log: ProcessingLog): Row[] {
  const lists = calls.map((call): readonly SqlValue[] => {
    takeValueLosses();
    try {
      return call.call(...(call.arguments.map(({ evaluate }) => evaluate(row)) as never[])) ?? [];
    } catch (error) {
      logOrStop(call, error, log);
      return [];
    } finally {
      logValueLosses(call.text, log);
    }
  });
  const length = Math.max(...lists.map((items) => items.length));
  return Array.from({ length }, (_, index) => [...row, ...lists.map((items) => items[index] ?? null)]);
}

export function rekeyRows({ by }: RekeyNode, flow: RowStream, context: TopologyContext): RowStream {
  const columns = by.map(({ type }, index) => ({ name: `KEY_${index}`, type }));
  return rekeyStream(by, { format: context.keyFormat, columns }, flow, context.log);
}

export function rekeyStream(
  by: readonly PlannedExpression[],
  key: KeyFormatAndColumns,
  flow: RowStream,
  log: ProcessingLog,
): RowStream {
  const doing = `partitioning by ${by.map(({ text }) => text).join(", ")}`;
  const write = by.length === 0 ? () => null : createKeyWriter(key, (reason) => log({ doing, reason }));
  const partOf = (part: PlannedExpression & Partial<KeyExpression>, row: Row, old: SerializedKey): SqlValue => {
    if (row !== null) return evaluateOrLog(part, row, log);
    return part.isOfKey ? evaluateOrLog(part, flow.rowOfKey(old), log) : null;
  };
  // The key is null for records without one, although the type does not show it.
  const newKey = (row: Row, old: SerializedKey): SerializedKey =>
    write(by.map((part) => partOf(part, row, old))) as SerializedKey;
  const stream = flow.stream.rekey(newKey, { key: bytes as ValueType<SerializedKey> });
  return { ...flow, stream, key, window: undefined, partitionedLike: undefined };
}
