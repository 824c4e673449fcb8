/** How a step depends on event time. The runtime needs that for the steps of other tasks too. */
import type { OperatorFactory } from "./operator.ts";

export interface TimeRule {
  /** Steps of the same group have one watermark, such as the two sides of a join. */
  readonly group: string;
  /** Whether a record is late when its input partition has reached `timeMs`. */
  readonly isLate?: (timestamp: number, timeMs: number) => boolean;
  /** The earliest timestamp of future results, if the step delays them. It is the watermark of its children. */
  readonly resultsFromMs?: ((watermarkMs: number) => number) | undefined;
  /**
   * Set if the step can correct its results, so that it need not trust that a partition is idle. It then gets the expiry
   * time instead of the watermark; see `TaskWatermarks`.
   */
  readonly emitsUpdates?: boolean;
  readonly windows?: WindowClosing;
}

export interface WindowClosing {
  /** How long after its end a window stays open. */
  readonly graceMs: number;
  readonly includesEnd: boolean;
  /** The earliest timestamp of a window that is still open, if those that end before `closeMs` are closed. */
  readonly openFromMs: (closeMs: number) => number;
}

const rules = new WeakMap<object, TimeRule>();

export function withTimeRule<Key, Value>(
  rule: TimeRule | undefined,
  create: OperatorFactory<Key, Value>,
): OperatorFactory<Key, Value> {
  if (rule !== undefined) rules.set(create, rule);
  return create;
}

export function timeRuleOf(create: OperatorFactory | undefined): TimeRule | undefined {
  return create && rules.get(create);
}

/** An older record could belong to a session, a sliding window or a join whose result is already final. */
export function lateAfter(graceMs: number): (timestamp: number, timeMs: number) => boolean {
  return (timestamp, timeMs) => timestamp < timeMs - graceMs;
}
