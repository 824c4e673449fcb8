/** GROUP BY: one row for each group, or for each window of a group. */
import { bytes, hopping, session, type Table, type ValueType, type Windowed } from "@samsa/streams";
import { rowBytes } from "../formats/row-bytes.ts";
import type { Aggregate, GroupWindow } from "../plan/steps.ts";
import type { KeyWindow } from "../sources/source.ts";
import type { Row } from "../values/sql-value.ts";
import type { Key, KeyLayout, RowFlow, StreamFlow, TableFlow } from "./flow.ts";
import { evaluateOrLog, type GraphContext, type ProcessingLog } from "./graph-context.ts";
import { type GroupAggregator, groupAggregatorOf, nullInGroupKey } from "./group-totals.ts";
import { keyReader, keyWriter } from "./key-writer.ts";
import { keyWithoutWindow } from "./row-reader.ts";

export function aggregateRows(step: Aggregate, flow: RowFlow, context: GraphContext): RowFlow {
  const { groupBy, window } = step;
  const columns = groupBy.map(({ type }, index) => ({ name: `KEY_${index}`, type }));
  const key = step.isKey ? flow.key : { format: context.keyFormat, columns };
  const totals = groupAggregatorOf(step.calls, context.log);
  const stored =
    flow.kind === "stream" ? ofStream(step, flow, key, totals, context) : ofTable(step, flow, key, totals, context);
  const rowOf = rowMaker(totals, key);
  return {
    kind: "table",
    table: stored.mapValues((states, recordKey) => rowOf(recordKey, states), { value: rowBytes }),
    key,
    window: keyWindowOf(window),
    // The store also has results that are not final yet, which must not be visible.
    rows: step.isFinal
      ? undefined
      : { view: stored.view, rowOf, hasOwnKeys: !step.isKey, hasWindows: window !== undefined },
  };
}

/** The group key of a row, and the arguments of the aggregate functions. A null key excludes the row. */
function grouping(
  { groupBy, calls }: Aggregate,
  key: KeyLayout,
  log: ProcessingLog,
): { readonly keyOf: (row: Row) => Uint8Array | null; readonly valuesOf: (row: Row) => Row } {
  const doing = `grouping by ${groupBy.map(({ text }) => text).join(", ")}`;
  const write = keyWriter(key, (reason) => log({ doing, reason }));
  const parameters = calls.flatMap((call) => call.arguments);
  return {
    keyOf(row) {
      const values = groupBy.map((each) => evaluateOrLog(each, row, log));
      if (!values.includes(null)) return write(values);
      log({ doing, reason: nullInGroupKey });
      return null;
    },
    valuesOf: (row) => parameters.map((each) => evaluateOrLog(each, row, log)),
  };
}

type StoredTotals = Table<Key, Row>;

function ofStream(
  step: Aggregate,
  { stream }: StreamFlow,
  key: KeyLayout,
  { initial, add, merge }: GroupAggregator,
  { log, nameOf }: GraphContext,
): StoredTotals {
  const { keyOf, valuesOf } = grouping(step, key, log);
  const doing = `grouping by ${step.groupBy.map(({ text }) => text).join(", ")}`;
  const rows = stream.filter((row, ownKey) => {
    // Records of a stream may have no key, although the type does not say so.
    if (row === null || ownKey !== null || !step.isKey) return row !== null;
    log({ doing, reason: nullInGroupKey });
    return false;
  });
  const keyType = bytes as ValueType<Uint8Array>;
  const keyed = step.isKey
    ? (rows.mapValues(valuesOf, { value: rowBytes }) as unknown as ReturnType<typeof withNewKey>)
    : withNewKey();
  function withNewKey() {
    return rows
      .map((row) => [keyOf(row), valuesOf(row)] as const, {
        key: keyType as ValueType<Uint8Array | null>,
        value: rowBytes,
      })
      .filter((_values, newKey) => newKey !== null);
  }
  const store = nameOf("aggregate");
  const grouped = keyed.groupByKey({ name: store });
  const options = { store, value: rowBytes };
  const { window, isFinal } = step;
  if (window === undefined) return grouped.aggregate(initial, add, options) as unknown as StoredTotals;
  const kept = { ...(window.retentionMs === undefined ? {} : { retentionMs: window.retentionMs }) };
  const how = { ...kept, emit: isFinal ? "close" : "update" } as const;
  const { graceMs } = window;
  if (window.type === "SESSION")
    return grouped
      .window(session({ gapMs: window.gapMs, graceMs }), how)
      .aggregate(initial, add, merge, options) as unknown as StoredTotals;
  const { sizeMs, advanceMs } = window;
  return grouped
    .window(hopping({ sizeMs, advanceMs, graceMs }), how)
    .aggregate(initial, add, options) as unknown as StoredTotals;
}

function ofTable(
  step: Aggregate,
  { table }: TableFlow,
  key: KeyLayout,
  { initial, add, subtract }: GroupAggregator,
  { log, nameOf }: GraphContext,
): StoredTotals {
  const { keyOf, valuesOf } = grouping(step, key, log);
  const store = nameOf("aggregate");
  const keyType = bytes as ValueType<Uint8Array>;
  const grouped = table.groupBy((row) => [keyOf(row), valuesOf(row)], { name: store, key: keyType, value: rowBytes });
  return grouped.aggregate(initial, add, subtract, { store, value: rowBytes }) as unknown as StoredTotals;
}

/** A row has the GROUP BY values, the results of the aggregate functions, and the window. */
function rowMaker({ results }: GroupAggregator, key: KeyLayout): (key: Key, states: Row) => Row {
  const read = keyReader(key);
  return (recordKey, states) => {
    const row = [...read(keyWithoutWindow(recordKey)), ...results(states)];
    return isWindowed(recordKey) ? [...row, recordKey.startMs, recordKey.endMs] : row;
  };
}

function isWindowed(key: Key): key is Windowed<Uint8Array> {
  return "startMs" in key;
}

function keyWindowOf(window: GroupWindow | undefined): KeyWindow | undefined {
  if (window === undefined) return undefined;
  return window.type === "SESSION" ? { type: "SESSION" } : { type: window.type, sizeMs: window.sizeMs };
}
