/**
 * Makes a SELECT fail only for a value that its result needs. The usual plan cannot tell whether a failed value is
 * needed. So after an error, the SELECT runs again with a plan that carries the errors of that expression as values
 * (`carry-failures.ts`). A SELECT without errors pays nothing for this.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { ProcessingError } from "../../../engine/records/graph-context.ts";
import { joinSingleValues } from "../../../language/postgresql/rules/join-single-value.ts";
import { ascending } from "../../../storage/stores/sort-keys.ts";
import { FailureCarrier, neededFailureText } from "./carry-failures.ts";
import { errorOfFailure, firstFailureIn } from "./failures.ts";
import type { LocalQueryContext } from "./local-circuit.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";

export type RowBatches = AsyncGenerator<Row[], void, undefined>;
export type RunPlan = (plan: PlannedStandardSelect, context: LocalQueryContext) => RowBatches;

/** A run can find errors in further expressions, as for the rows that a failed condition now keeps. */
export const rerunsMax = 4;

export const doingOf = (text: string): string => `evaluating ${text}`;

/** Whether the error is final, because it has occurred although the plan carries the errors in `carried`. */
export function isNeededError({ doing }: ProcessingError, carried: ReadonlySet<string>): boolean {
  return carried.has(doing) || doing === doingOf(neededFailureText);
}

/** `context.log` throws the error. */
export async function* withNeededErrors(
  plan: PlannedStandardSelect,
  run: RunPlan,
  context: LocalQueryContext,
  failed: ReadonlySet<string> = new Set(),
  reruns = 0,
): RowBatches {
  const errors: ProcessingError[] = [];
  let bytes = 0;
  const own: LocalQueryContext = {
    ...context,
    log: (problem) => (problem.cause === undefined ? context.log(problem) : void errors.push(problem)),
    memory: {
      add(more) {
        bytes += more;
        context.memory.add(more);
      },
      close: () => context.memory.add(-bytes),
    },
  };
  let [known, hasBegun] = [failed, false];
  /** Returns whether the run has new errors. Throws an error that no other plan avoids. */
  const takeErrors = (): boolean => {
    const fresh = errors.splice(0).filter(({ rows = 1 }) => rows > 0);
    for (const error of fresh) if (reruns === rerunsMax || isNeededError(error, failed)) context.log(error);
    const before = known;
    known = new Set([...known, ...fresh.map(({ doing }) => doing)]);
    return known.size > before.size;
  };
  const rerun = (each: PlannedStandardSelect): RowBatches => withNeededErrors(each, run, context, known, reruns + 1);
  // Returned rows cannot be taken back. So this run continues if a second run shows that no failed value is needed.
  const verify = async (): Promise<void> => {
    const isOrdered = plan.order.length > 0;
    for await (const _ of rerun(isOrdered ? plan : { ...plan, limit: undefined, offset: 0 }));
  };
  let isAbandoned = false;
  for await (const rows of reruns === 0 ? run(plan, own) : runCarrying(plan, failed, run, own, context)) {
    if (errors.length > 0 && takeErrors()) {
      isAbandoned = !hasBegun;
      if (isAbandoned) break;
      await verify();
    }
    hasBegun = true;
    yield rows;
  }
  if (context.signal.aborted || !(isAbandoned || (errors.length > 0 && takeErrors()))) return;
  own.memory.close();
  if (hasBegun) await verify();
  else yield* rerun(plan);
}

/** A row that OFFSET skips must exist, but its values are not needed. */
async function* runCarrying(
  plan: PlannedStandardSelect,
  failed: ReadonlySet<string>,
  run: RunPlan,
  own: LocalQueryContext,
  { log }: LocalQueryContext,
): RowBatches {
  const { fields, offset, limit } = plan;
  const carrier = new FailureCarrier((text) => failed.has(doingOf(text)));
  // This rule computes parts of a condition in nodes of their own, whose texts the errors have.
  const { relation, taints, order } = carrier.sort(carrier.carry(joinSingleValues(plan.relation)), plan.order);
  const hidden = taints.map((column) => ({ ...column, written: column.name, column, isKey: false }));
  // Pages break their ties by the key, even though this run starts at the first row.
  const ties = offset === 0 ? [] : relation.keys[0].map((column) => ({ column, ...ascending }));
  const carrying = {
    ...plan,
    relation,
    fields: [...fields, ...hidden],
    order: order.length > 0 ? [...order, ...ties] : order,
    offset: 0,
    limit: limit === undefined ? undefined : limit + offset,
  };
  let position = 0;
  for await (const batch of run(carrying, own)) {
    const rows: Row[] = [];
    for (const row of batch) {
      const isSkipped = ++position <= offset;
      const failure = firstFailureIn(isSkipped ? row.slice(fields.length) : row);
      if (failure !== null) log({ doing: doingOf(neededFailureText), reason: "", cause: errorOfFailure(failure) });
      if (!isSkipped) rows.push(row.slice(0, fields.length));
    }
    if (rows.length > 0) yield rows;
  }
}
