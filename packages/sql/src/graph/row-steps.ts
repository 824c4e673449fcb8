/** Stateless steps, which work on one row at a time. */

import { messageOf } from "@samsa/env";
import { bytes, type ValueType } from "@samsa/streams";
import { rowBytes } from "../formats/row-bytes.ts";
import type { Explode, Filter, KeyPart, PlannedExpression, Project, Rekey } from "../plan/steps.ts";
import { takeMisfits } from "../values/misfits.ts";
import type { Row, SqlValue } from "../values/sql-value.ts";
import {
  type Key,
  type KeyLayout,
  type MaterializedStore,
  type RowFlow,
  type StreamFlow,
  tombstoneRow,
} from "./flow.ts";
import { evaluateOrLog, type GraphContext, logMisfits, type ProcessingLog } from "./graph-context.ts";
import { keyWriter } from "./key-writer.ts";

export function filterRows({ condition }: Filter, flow: RowFlow, { log }: GraphContext): RowFlow {
  const isKept = (row: Row): boolean => evaluateOrLog(condition, row, log) === true;
  if (flow.kind === "stream") return { ...flow, stream: flow.stream.filter((row) => row !== null && isKept(row)) };
  const { rows } = flow;
  return {
    ...flow,
    table: flow.table.filter(isKept),
    rows: rows && throughRows(rows, (row) => (isKept(row) ? row : null)),
  };
}

export function projectRows({ columns }: Project, flow: RowFlow, { log }: GraphContext): RowFlow {
  const project = (row: Row): Row => columns.map((column) => evaluateOrLog(column, row, log));
  if (flow.kind === "stream")
    return {
      ...flow,
      stream: flow.stream.mapValues((row) => (row === null ? tombstoneRow : project(row)), { value: rowBytes }),
    };
  const { rows } = flow;
  return {
    ...flow,
    table: flow.table.mapValues(project, { value: rowBytes }),
    rows: rows && throughRows(rows, project),
  };
}

function throughRows({ rowOf, ...stores }: MaterializedStore, next: (row: Row) => Row | null): MaterializedStore {
  return {
    ...stores,
    rowOf(key, stored) {
      const row = rowOf(key, stored);
      return row === null ? null : next(row);
    },
  };
}

export function explodeRows(step: Explode, flow: StreamFlow, { log }: GraphContext): StreamFlow {
  const explode = (row: Row): Row[] => (row === null ? [] : explodedRows(step, row, log));
  return { ...flow, stream: flow.stream.flatMapValues(explode, { value: rowBytes }) };
}

/** Returns as many rows as the longest array has items; shorter arrays are padded with null. */
export function explodedRows({ calls }: Explode, row: Row, log: ProcessingLog): Row[] {
  const lists = calls.map((call): readonly SqlValue[] => {
    takeMisfits();
    try {
      return call.call(...(call.arguments.map(({ evaluate }) => evaluate(row)) as never[]));
    } catch (error) {
      log({ doing: `evaluating ${call.text}`, reason: messageOf(error) });
      return [];
    } finally {
      logMisfits(call.text, log);
    }
  });
  const length = Math.max(...lists.map((items) => items.length));
  return Array.from({ length }, (_, index) => [...row, ...lists.map((items) => items[index] ?? null)]);
}

export function rekeyRows({ by }: Rekey, flow: StreamFlow, context: GraphContext): StreamFlow {
  const columns = by.map(({ type }, index) => ({ name: `KEY_${index}`, type }));
  return rekeyFunction(by, { format: context.keyFormat, columns }, flow, context.log);
}

export function rekeyFunction(
  by: readonly PlannedExpression[],
  key: KeyLayout,
  flow: StreamFlow,
  log: ProcessingLog,
): StreamFlow {
  const doing = `partitioning by ${by.map(({ text }) => text).join(", ")}`;
  const write = by.length === 0 ? () => null : keyWriter(key, (reason) => log({ doing, reason }));
  const partOf = (part: PlannedExpression & Partial<KeyPart>, row: Row, old: Key): SqlValue => {
    if (row !== null) return evaluateOrLog(part, row, log);
    return part.isOfKey ? evaluateOrLog(part, flow.rowOfKey(old), log) : null;
  };
  // The key is null for records without one, although the type does not say so.
  const newKey = (row: Row, old: Key): Key => write(by.map((part) => partOf(part, row, old))) as Key;
  const stream = flow.stream.rekey(newKey, { key: bytes as ValueType<Key>, value: rowBytes });
  return { ...flow, stream, key, window: undefined };
}
