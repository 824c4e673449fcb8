/**
 * Analyzes an expression with `now()` in a view, to find the parts that decide when its value changes. Each use of the
 * clock must be inside one of them:
 *
 *     at > now() - interval '7 days'     a comparison with a monotonic side, which changes at a time of its row
 *     extract(dow FROM now())            a value of the calendar, which changes for all rows at once
 */
import type { Expression } from "../../../common/parser/expression-tree.ts";
import { visitExpression } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { isComparison } from "../expressions/comparisons.ts";
import { dayMs } from "../expressions/times.ts";
import { isRow } from "../parser/nodes.ts";
import type { Column, Scalar } from "../relations/scalar.ts";
import { type ClockUse, clockColumns } from "./clock-columns.ts";
import { type ClockScope, motionOf, periodOf } from "./motion.ts";
import { nextCrossing, nextPeriod } from "./next-change.ts";

interface PartBinder extends Pick<ClockScope, "bind" | "isUtc"> {
  /** The column that has the value of this whole node. */
  readonly columnOf: (node: Expression) => Column | undefined;
}

type Search = ClockUse["compile"];
type Compared = readonly [left: Expression, operator: string, right: Expression];

const isClock = (column: Column | undefined): boolean => column !== undefined && clockColumns.includes(column);

/** Replaces the clock among the inputs by `clock`. Throws StatementError if the value changes all the time. */
export function withClockUse(scalar: Scalar, expression: Expression, binder: PartBinder): Scalar {
  if (!scalar.inputs.some(isClock)) return scalar;
  const searches = searchesOf(expression, binder);
  const compileNext: Search = (indexOf) => {
    const all = searches.map((search) => search(indexOf));
    return (row, nowMs) => all.reduce((ms, next) => Math.min(ms, next(row, nowMs)), Number.POSITIVE_INFINITY);
  };
  const { text, label, type, inputs, strictIn, compile } = scalar;
  return {
    text,
    label,
    type,
    inputs: inputs.filter((column) => !isClock(column)),
    strictIn: strictIn?.filter((column) => !isClock(column)),
    compile,
    clock: { at: expression.at, compile: compileNext },
  };
}

function searchesOf(expression: Expression, binder: PartBinder): Search[] {
  const { bind, columnOf, isUtc } = binder;
  const scope: ClockScope = { bind, isUtc, readsClock: (node) => leavesOf(node, binder).some(isClock) };
  const searches: Search[] = [];
  visitExpression(expression, (node) => {
    const leaves = leavesOf(node, binder);
    if (!leaves.some(isClock)) return false;
    const found = crossingsOf(node, scope) ?? (leaves.every(isClock) ? periodsOf(node, scope) : undefined);
    if (found === undefined && isClock(columnOf(node))) throw continuousClockError(node, bind(node).text);
    searches.push(...(found ?? []));
    return found === undefined;
  });
  return searches;
}

export function continuousClockError(node: Expression, text: string): StatementError {
  return new StatementError(
    node,
    `${text} is not supported here, because the view would change all the time. Compare the clock with a column, as in at > now() - interval '7 days', or take CURRENT_DATE or date_trunc('hour', now()). The SELECT that reads the view can use it freely.`,
    "feature_not_supported",
  );
}

/** The variable of a lambda is undefined. */
function leavesOf(expression: Expression, { columnOf }: PartBinder): (Column | undefined)[] {
  const leaves: (Column | undefined)[] = [];
  visitExpression(expression, (node) => {
    const column = columnOf(node);
    if (column !== undefined || node.type === "column") leaves.push(column);
    return column === undefined;
  });
  return leaves;
}

function comparisonsOf(node: Expression): Compared[] | undefined {
  if (node.type === "infix" && isComparison(node.operator)) return [[node.left, node.operator, node.right]];
  if (node.type === "in") return node.list.map((item) => [node.value, "=", item]);
  if (node.type === "is distinct") return [[node.value, "=", node.from]];
  if (node.type !== "between") return undefined;
  return [
    [node.value, ">=", node.low],
    [node.value, "<=", node.high],
  ];
}

function crossingsOf(node: Expression, scope: ClockScope): Search[] | undefined {
  const searches: Search[] = [];
  for (const [left, operator, right] of comparisonsOf(node) ?? []) {
    const [moving, fixed] = scope.readsClock(left) ? [left, right] : [right, left];
    if (!scope.readsClock(moving)) continue;
    const motion = isRow(moving) || scope.readsClock(fixed) ? undefined : motionOf(moving, scope);
    if (motion === undefined) return undefined;
    const [one, other] = [scope.bind(moving), scope.bind(fixed)];
    // A test changes when its negation does.
    const isLess = ["<", ">="].includes(operator) === (moving === left);
    const tests: ("<" | ">")[] = ["=", "<>"].includes(operator) ? ["<", ">"] : [isLess ? "<" : ">"];
    for (const test of tests)
      searches.push((indexOf) => nextCrossing(test, [one.compile(indexOf), other.compile(indexOf)], motion));
  }
  return searches.length > 0 ? searches : undefined;
}

/** For an expression without columns. Undefined unless it drops the minutes of each use of the clock. */
function periodsOf(expression: Expression, scope: ClockScope): Search[] | undefined {
  if (isRow(expression)) return undefined;
  let periodMs = dayMs;
  visitExpression(expression, (node) => {
    if (isRow(node)) return true;
    if (!scope.readsClock(node)) return false;
    const ownMs = periodOf(node, scope) ?? (isClock(scope.bind(node).column) ? 0 : undefined);
    periodMs = Math.min(periodMs, ownMs ?? dayMs);
    return ownMs === undefined;
  });
  const value = scope.bind(expression);
  return periodMs === 0 ? undefined : [(indexOf) => nextPeriod(value.compile(indexOf), periodMs)];
}
