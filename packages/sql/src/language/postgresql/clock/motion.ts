/**
 * Tells how an expression of a view moves with the clock, so that the time of its next change can be searched.
 *
 * - Its *motion* says that it is monotonic in `now()`, as `now() - interval '7 days'` is. A comparison with such a
 *   value changes once, and bisection finds that time.
 * - Its *period* says that it changes only at whole hours or days, as `extract(dow FROM now())` does.
 *
 * Both follow the one operand that reads the clock, from `now()` outwards. `bind` gives the type of a part.
 */

import type { Expression, FunctionCall, InfixExpression } from "../../../common/parser/expression-tree.ts";
import { partsOf } from "../../../common/values/intervals.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { isNumericType } from "../../../common/values/widening.ts";
import { cast } from "../expressions/conversions.ts";
import { constantOf } from "../expressions/evaluation.ts";
import { unitName } from "../expressions/functions/time-fields.ts";
import { dayMs, hourMs, quarterHourMs } from "../expressions/times.ts";
import { hasDate, isInterval, types } from "../expressions/types.ts";
import { directOperandsOf } from "../parser/nodes.ts";
import { type Scalar, withoutRow } from "../relations/scalar.ts";

export interface ClockScope {
  readonly bind: (node: Expression) => Scalar;
  readonly readsClock: (node: Expression) => boolean;
  readonly isUtc: boolean;
}

/**
 * A monotonic function of the clock, apart from short setbacks: local time repeats an hour, and a month before 28 to
 * 31 March is four times 28 February.
 */
export interface Motion {
  /** All times at which it passes one value are within this span. */
  readonly setbackMs: number;
  /** It goes back only at multiples of this. */
  readonly setbackGridMs: number;
  /** Its days begin at multiples of this; 0 if that is unknown. */
  readonly alignmentMs: number;
  readonly isMidnight: boolean;
}

const shortUnits = ["minute", "second", "millisecond", "microsecond", "epoch"];

const unaligned = (motion: Motion): Motion => ({ ...motion, alignmentMs: 0, isMidnight: false });

/** Returns undefined unless the expression is monotonic for each row. It must read the clock. */
export function motionOf(node: Expression, scope: ClockScope): Motion | undefined {
  const { type, column } = scope.bind(node);
  if (column !== undefined) {
    const own = { setbackMs: 0, setbackGridMs: dayMs, alignmentMs: dayMs, isMidnight: type.kind === "DATE" };
    return scope.isUtc ? own : inZone(own);
  }
  if (!hasDate(type) && !isNumericType(type) && !isInterval(type)) return undefined;
  const operand = movingOperandOf(node, scope);
  const inner = operand && motionOf(operand, scope);
  if (operand === undefined || inner === undefined) return undefined;
  if (node.type === "infix") return throughOperator(node, operand, inner, scope);
  if (node.type === "call") return throughCall(node, operand, inner, scope);
  if (type.kind === "DATE") return { ...inner, isMidnight: true };
  const rounds = node.type === "cast" && node.to.type === "postgresql" && node.to.modifiers.length > 0;
  return rounds && !inner.isMidnight ? unaligned(inner) : inner;
}

/** Returns a time at whose multiples alone the value changes, if this node drops the minutes of a time. */
export function periodOf(node: Expression, scope: ClockScope): number | undefined {
  if (scope.bind(node).type.kind === "DATE") return motionOf(node, scope)?.alignmentMs || undefined;
  const operand = movingOperandOf(node, scope);
  if (node.type !== "call" || operand === undefined) return undefined;
  const { name } = node.name;
  const timed = name === "DATE_TRUNC" ? node : operand;
  const unitMs = unitMsOf(node, scope);
  return (unitMs && Math.min(unitMs, motionOf(timed, scope)?.alignmentMs ?? 0)) || undefined;
}

/** Two of them could move against each other. */
function movingOperandOf(node: Expression, { readsClock }: ClockScope): Expression | undefined {
  const [operand, second] = directOperandsOf(node).filter(readsClock);
  return second === undefined ? operand : undefined;
}

function constantAs(type: SqlType, node: Expression | undefined, { bind }: ClockScope): SqlValue | undefined {
  return node && constantOf(cast(withoutRow(bind(node)), type));
}

function unitOf(call: FunctionCall, scope: ClockScope): string {
  return unitName(String(constantAs(types.text, directOperandsOf(call)[0], scope) ?? "microsecond"));
}

/** Whether a call keeps only the hour or only the day of its time. */
function unitMsOf(call: FunctionCall, scope: ClockScope): number | undefined {
  if (call.name.name === "TO_CHAR") {
    const format = constantAs(types.text, directOperandsOf(call)[1], scope);
    if (typeof format !== "string" || /MI|[SMU]S|FF/i.test(format)) return undefined;
    return /HH|[AP]\.?M/i.test(format) ? hourMs : dayMs;
  }
  if (!["DATE_TRUNC", "DATE_PART", "EXTRACT"].includes(call.name.name)) return undefined;
  const unit = unitOf(call, scope);
  if (shortUnits.includes(unit)) return undefined;
  return unit === "hour" ? hourMs : dayMs;
}

function throughOperator(
  node: InfixExpression,
  operand: Expression,
  inner: Motion,
  scope: ClockScope,
): Motion | undefined {
  const { operator, left, right } = node;
  const { type } = scope.bind(node);
  if (operator === "*" || (operator === "/" && operand === left)) return isNumericType(type) ? inner : undefined;
  if (operator !== "+" && operator !== "-") return undefined;
  if (!hasDate(type) || !hasDate(scope.bind(operand).type)) return unaligned(inner);
  if (type.kind === "DATE") return inner;
  const other = operand === left ? right : left;
  if (scope.bind(other).type.kind === "TIME") return unaligned(inner);
  const interval = constantAs(types.interval, other, scope);
  // The interval of a row can have any parts.
  const { months, ms } = interval ? partsOf(interval) : { months: 1, ms: 1 };
  const moved = months === 0 ? inner : withSetback(inner, 4 * dayMs, inner.alignmentMs);
  if (moved === undefined || ms % dayMs === 0) return moved;
  return ms % quarterHourMs === 0 ? offMidnight(moved) : unaligned(moved);
}

function throughCall(call: FunctionCall, operand: Expression, inner: Motion, scope: ClockScope): Motion | undefined {
  const operands = directOperandsOf(call);
  const { type } = scope.bind(operand);
  switch (call.name.name) {
    case "DATE":
      return { ...inner, isMidnight: true };
    case "TIMEZONE":
      return /^utc$/i.test(String(constantAs(types.text, operands[0], scope))) ? inner : inZone(inner);
    case "DATE_TRUNC":
      if (operands.length > 2) return inZone(inner);
      return hasDate(type) && unitMsOf(call, scope) === dayMs ? { ...inner, isMidnight: true } : inner;
    case "EXTRACT":
    case "DATE_PART":
      return ["epoch", hasDate(type) ? "year" : "day"].includes(unitOf(call, scope)) ? unaligned(inner) : undefined;
    case "DATE_BIN":
      return operand === operands[1] ? unaligned(inner) : undefined;
    case "COALESCE":
    case "GREATEST":
    case "LEAST":
      return unaligned(inner);
    default:
      return /^(?:::|FLOOR|CEIL|CEILING|ROUND|TRUNC|TO_TIMESTAMP)$/.test(call.name.name) && operand === operands[0]
        ? unaligned(inner)
        : undefined;
  }
}

function offMidnight(motion: Motion): Motion {
  return { ...motion, alignmentMs: Math.min(motion.alignmentMs, quarterHourMs), isMidnight: false };
}

function inZone(inner: Motion): Motion | undefined {
  const moved = withSetback(inner, 2 * hourMs, Math.min(inner.alignmentMs, quarterHourMs));
  return moved && offMidnight(moved);
}

/** Midnights keep their order in any month and zone. */
function withSetback(motion: Motion, spanMs: number, gridMs: number): Motion | undefined {
  if (motion.isMidnight) return motion;
  if (gridMs === 0) return undefined;
  return { ...motion, setbackMs: motion.setbackMs + spanMs, setbackGridMs: Math.min(motion.setbackGridMs, gridMs) };
}
