/**
 * Binds the frame of a window function, such as `ROWS BETWEEN 2 PRECEDING AND CURRENT ROW`, to tests of whether another
 * row lies in the current row's frame. `ROWS` counts rows, and `RANGE` compares their sort values. In the tests,
 * `distance` is the other row's position minus the current row's. *Peers* are rows with equal sort values.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import type { FrameBound, OverClause } from "../../../common/parser/query-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { isSameValue } from "../../../common/values/comparing.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { compareStandard } from "../expressions/comparisons.ts";
import type { Frame, RowRelation } from "../functions/window-function.ts";
import type { SortColumn } from "../relations/relation.ts";
import { type Column, type IndexOf, unifyScalars } from "../relations/scalar.ts";
import { constantNumber } from "./aggregate-calls.ts";
import type { ExpressionBinder } from "./expression-binder.ts";

/** One end of a frame. Its function is negative if the other row is before that end, and positive if it is after it. */
interface BoundEdge {
  readonly inputs: readonly Column[];
  readonly create: (indexOf: IndexOf) => (row: Row, other: Row, distance: number) => number;
}

export interface BoundFrame {
  readonly inputs: readonly Column[];
  readonly create: (indexOf: IndexOf) => Frame;
}

const defaultFrame = { unit: "RANGE", start: { kind: "unbounded" }, end: { kind: "current" } } as const;

export function peersOf(order: readonly SortColumn[], indexOf: IndexOf): RowRelation {
  const indexes = order.map(({ column }) => indexOf(column));
  return (row, other) => indexes.every((index) => isSameValue(row[index] ?? null, other[index] ?? null));
}

export function bindFrame(over: OverClause, order: readonly SortColumn[], binder: ExpressionBinder): BoundFrame {
  const { unit, start, end } = over.frame ?? defaultFrame;
  const edgeOf = (bound: FrameBound): BoundEdge | undefined => {
    if (bound.kind === "unbounded") return undefined;
    if (unit === "ROWS") return rowsEdge(bound, binder);
    return "distance" in bound
      ? rangeEdge(bound, over, binder)
      : { inputs: [], create: (indexOf) => peersEdge(peersOf(order, indexOf)) };
  };
  const edges = [edgeOf(start), edgeOf(end)];
  return {
    inputs: edges.flatMap((edge) => edge?.inputs ?? []),
    create(indexOf) {
      const [first, last] = edges.map((edge) => edge?.create(indexOf));
      return {
        isFromStart: first && ((row, other, distance) => first(row, other, distance) >= 0),
        isUpToEnd: (row, other, distance) => last === undefined || last(row, other, distance) <= 0,
      };
    },
  };
}

function rowsEdge(bound: FrameBound, binder: ExpressionBinder): BoundEdge {
  const rows = "distance" in bound ? constantNumber(bound.distance, binder) : 0;
  const offset = bound.kind === "preceding" ? -rows : rows;
  return { inputs: [], create: () => (_row, _other, distance) => distance - offset };
}

function peersEdge(arePeers: RowRelation): ReturnType<BoundEdge["create"]> {
  return (row, other, distance) => (arePeers(row, other, distance) ? 0 : distance);
}

function rangeEdge(
  { kind, distance: right }: FrameBound & { readonly distance: Expression },
  over: OverClause,
  binder: ExpressionBinder,
): BoundEdge {
  const [item, second] = over.orderBy;
  if (item === undefined || second !== undefined || binder.bind(right).inputs.length > 0)
    throw new StatementError(
      right,
      "RANGE with a distance needs a constant, and exactly one value in ORDER BY.",
      "windowing_error",
    );
  const operator = (kind === "preceding") === item.isDescending ? "+" : "-";
  const moved = binder.bind({ type: "infix", operator, left: item.value, right, at: right.at });
  const inputs = unifyScalars(right, [binder.bind(item.value), moved]).map((scalar) => binder.add(scalar));
  const sign = item.isDescending ? -1 : 1;
  return {
    inputs,
    create(indexOf) {
      const [valueAt, edgeAt] = inputs.map(indexOf) as [number, number];
      return (row, other, distance) => {
        const [value, edge] = [other[valueAt] ?? null, row[edgeAt] ?? null];
        if (value !== null && edge !== null) return sign * compareStandard(value, edge);
        return value === edge ? 0 : distance;
      };
    },
  };
}
