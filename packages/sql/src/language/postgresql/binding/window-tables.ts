/**
 * Binds TUMBLE, HOP and SESSION in FROM, which add the columns `window_start` and `window_end` to a table's rows.
 * Tumbling windows have a fixed size and do not overlap. Hopping windows start every `slide`, so a row is repeated for
 * each window that contains it. A session lasts until no row has come for `gap`.
 */

import { messageOf } from "@samsa/env";
import type { Expression } from "../../../common/parser/expression-tree.ts";
import type { WindowTable } from "../../../common/parser/query-tree.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { requireFinite } from "../../../common/values/infinite-times.ts";
import { floorMs, isFarTime } from "../../../common/values/microseconds.ts";
import { booleanType, type SqlType, timestampType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { ascending } from "../../../storage/stores/sort-keys.ts";
import { withoutModifiers } from "../expressions/conversions.ts";
import { dayMs, hourMs } from "../expressions/times.ts";
import { timeWindows } from "../functions/time-windows.ts";
import { sessionBound } from "../functions/window-function.ts";
import { withFacts } from "../relations/facts.ts";
import type { Relation, WindowCall } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  computedScalar,
  distinctColumns,
  type Scalar,
  tupleType,
} from "../relations/scalar.ts";
import { outerColumnsOf } from "../relations/traverse.ts";
import { asInstant } from "./event-time.ts";
import { ExpressionBinder, intervalMsOf } from "./expression-binder.ts";
import { type BindContext, type BoundTable, type Field, fieldOfColumn } from "./scope.ts";

/** The most windows that one row may be in. */
const windowsPerRowMax = 10_000;

const signatures = {
  TUMBLE: "TUMBLE(source, time, size [, zone])",
  HOP: "HOP(source, time, slide, size [, zone])",
  SESSION: "SESSION(source [PARTITION BY key], time, gap)",
} as const;

export function bindWindowTable(node: WindowTable, source: BoundTable, context: BindContext): BoundTable {
  const binder = new ExpressionBinder(source, context);
  const intervals = node.kind === "HOP" ? 2 : 1;
  const { length } = node.arguments;
  if (length !== intervals && (length !== intervals + 1 || node.kind === "SESSION"))
    throw new StatementError(node, `The arguments are ${signatures[node.kind]}.`, "undefined_function");
  const relation = node.kind === "SESSION" ? withSessions(node, binder) : withWindows(node, intervals, binder);
  const { table, unqualifiedTable } = source.fields[0] ?? {};
  const added = relation.columns
    .slice(-2)
    .map((column): Field => ({ ...fieldOfColumn(column), table, unqualifiedTable }));
  const kept = source.fields.filter((field) => !added.some(({ name }) => name === field.name));
  return { relation, fields: [...kept, ...added] };
}

/** A BIGINT has milliseconds, as ROWTIME does. */
function timeOf({ time }: WindowTable, binder: ExpressionBinder): Scalar {
  const given = binder.bind(time);
  return ["TIMESTAMP", "BIGINT"].includes(given.type.kind) ? given : binder.bind(asInstant(time));
}

function requireTime(time: SqlValue | undefined): number {
  if (typeof time === "number") return requireFinite(time);
  if (isFarTime(time)) return floorMs(time);
  throw conditionError("data_exception", `The row is in no window, because its time is ${time ?? "NULL"}.`);
}

function lengthMsOf(expression: Expression): number {
  const ms = intervalMsOf(expression);
  if (ms !== undefined && ms >= 1) return ms;
  throw new StatementError(
    expression,
    "This must be a positive interval of days or less, such as INTERVAL '1' MINUTE. For months, group by date_trunc.",
    "invalid_parameter_value",
  );
}

function withWindows(node: WindowTable, intervals: number, binder: ExpressionBinder): Relation {
  const [slideMs = 0, sizeMs = slideMs] = node.arguments.slice(0, intervals).map(lengthMsOf);
  if (slideMs > sizeMs)
    throw new StatementError(
      node,
      `The slide is longer than the size. The arguments are ${signatures.HOP}.`,
      "invalid_parameter_value",
    );
  if (sizeMs / slideMs > windowsPerRowMax)
    throw new StatementError(
      node,
      `A row can be in at most ${windowsPerRowMax} windows. Choose a longer slide.`,
      "program_limit_exceeded",
    );
  const zone = node.arguments[intervals];
  if (zone !== undefined && (zone.type !== "text" || slideMs % dayMs > 0 || sizeMs % dayMs > 0))
    throw new StatementError(
      zone,
      "A time zone is a text such as 'Europe/Oslo', and needs windows of whole days.",
      "invalid_parameter_value",
    );
  let windowsOf: ReturnType<typeof timeWindows>;
  try {
    windowsOf = timeWindows(slideMs, sizeMs, zone?.value);
  } catch (error) {
    throw new StatementError(zone ?? node, messageOf(error), "invalid_parameter_value");
  }
  const time = timeOf(node, binder);
  const end: Column = { name: "window_end", type: boundTypeOf(time.type) };
  const start: Column = { name: "window_start", type: boundTypeOf(time.type), windowEnd: end };
  return withFacts({
    type: "expand",
    input: binder.relation,
    tuples: computedScalar(binder.context.textOf(node), tupleType, [time], (values) =>
      windowsOf(requireTime(values[0])),
    ),
    added: [start, end],
    addedKey: slideMs === sizeMs ? [] : [start],
    // Daylight saving time makes a day up to two hours longer.
    window: {
      time,
      sizeMsMax: sizeMs + (zone === undefined ? 0 : 2 * hourMs),
      slideMs: zone === undefined && slideMs < sizeMs ? slideMs : undefined,
    },
  });
}

function withSessions(node: WindowTable, binder: ExpressionBinder): Relation {
  const gapMs = lengthMsOf(node.arguments[0] as Expression);
  const time = binder.add(timeOf(node, binder));
  const partitionBy = distinctColumns(node.partitionBy.map((each) => binder.column(each)));
  if (outerColumnsOf(binder.relation).length > 0)
    throw new StatementError(
      node,
      "A reference to the outer query is not supported inside SESSION(…).",
      "feature_not_supported",
    );
  const hasTime = computedScalar(`${time.name} IS NOT NULL`, booleanType, [columnScalar(time)], (values) =>
    Number.isFinite(requireTime(values[0])),
  );
  const callOf = (bound: "start" | "end"): WindowCall => ({
    column: { name: `window_${bound}`, type: boundTypeOf(time.type) },
    inputs: [],
    create: (indexOf) => sessionBound(bound, indexOf(time), gapMs),
  });
  const [start, end] = [callOf("start"), callOf("end")];
  return withFacts({
    type: "ordered",
    input: withFacts({ type: "filter", input: binder.relation, conditions: [hasTime] }),
    partitionBy,
    order: [{ column: time, ...ascending }],
    calls: [start, end],
    session: { time, gapMs, start: start.column, end: end.column },
  });
}

/** The windows of a timestamp without a zone have none either. */
const boundTypeOf = (time: SqlType): SqlType => (time.isExact ? withoutModifiers(time) : timestampType);
