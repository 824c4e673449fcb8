/**
 * Collects the *losses* of an expression: warnings about values that an operator or a function has changed or replaced
 * by NULL without failing, as after an overflow. Evaluation is synchronous, so the warnings wait in a variable of this
 * module, and no function needs an extra argument.
 */

/** Distinct losses of one evaluation; a lambda may have one for each item. */
const lossesMax = 10;
const noLosses: readonly string[] = [];

let losses = noLosses;

export function reportValueLoss(reason: string): void {
  if (losses.length < lossesMax && !losses.includes(reason)) losses = [...losses, reason];
}

/** Returns the losses since the last call. Call it before an evaluation too, to discard those of others. */
export function takeValueLosses(): readonly string[] {
  const taken = losses;
  if (taken !== noLosses) losses = noLosses;
  return taken;
}

/** Reports that the exact value does not fit its type, and returns the result that ksqlDB has instead. */
export function reportOverflow<Result extends number | bigint>(
  exact: number | bigint,
  type: string,
  result: Result,
): Result {
  reportValueLoss(`${exact} does not fit ${type}, so it is ${result}.`);
  return result;
}

/** Returns the milliseconds, and reports them if they are too many for an exact number. */
export function reportInexactTimestamp(ms: number): number {
  if (!Number.isSafeInteger(ms)) reportValueLoss(`${ms} milliseconds do not fit TIMESTAMP, so they are rounded.`);
  return ms;
}
