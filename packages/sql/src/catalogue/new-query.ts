/** Creates a persistent query from its plan. */

import type { PlanStep } from "../plan/steps.ts";
import type { DataSource } from "../sources/source.ts";
import type { PersistentQuery, StartOffsets } from "./persistent-query.ts";

export function createPersistentQuery({
  starts,
  ...query
}: Omit<PersistentQuery, "reads" | "isPaused" | "starts"> & {
  readonly starts?: StartOffsets | undefined;
}): PersistentQuery {
  return {
    ...query,
    ...(starts === undefined ? {} : { starts }),
    reads: sourcesReadByStep(query.plan.step).map(({ name }) => name),
    isPaused: false,
  };
}

/** All sources that the steps read, in the order of the statement. */
export function sourcesReadByStep(step: PlanStep): DataSource[] {
  if (step.type === "read") return [step.source];
  if (step.type === "join") return [...sourcesReadByStep(step.left.step), ...sourcesReadByStep(step.right.step)];
  return sourcesReadByStep(step.from);
}
