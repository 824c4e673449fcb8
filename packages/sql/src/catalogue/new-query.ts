/** Creates a persistent query from its plan. */

import type { Step } from "../plan/steps.ts";
import type { Source } from "../sources/source.ts";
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
    reads: sourcesOf(query.plan.step).map(({ name }) => name),
    isPaused: false,
  };
}

/** All sources that the steps read, in the order of the statement. */
export function sourcesOf(step: Step): Source[] {
  if (step.type === "read") return [step.source];
  if (step.type === "join") return [...sourcesOf(step.left.step), ...sourcesOf(step.right.step)];
  return sourcesOf(step.from);
}
