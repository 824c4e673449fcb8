/**
 * Misfits of expressions: values that an operator or a function changes or replaces by NULL while the evaluation
 * continues. Evaluation is synchronous, so they are collected here, and the normal path passes no extra argument.
 */

/** Distinct misfits of one evaluation; a lambda may have one for each item. */
const misfitsMax = 10;
const noMisfits: readonly string[] = [];

let misfits = noMisfits;

export function reportValueLoss(reason: string): void {
  if (misfits.length < misfitsMax && !misfits.includes(reason)) misfits = [...misfits, reason];
}

/** Returns the misfits since the last call. Call it before an evaluation too, to discard those of others. */
export function takeValueLosses(): readonly string[] {
  const taken = misfits;
  if (taken !== noMisfits) misfits = noMisfits;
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
