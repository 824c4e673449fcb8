/** Creates a persistent query from its plan. */

import type { PlanStep } from "../../language/planning/steps.ts";
import { autoOffsetResetSetting } from "../../language/settings/settings.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { PersistentQuery, StartOffsets } from "./persistent-query.ts";

export function createPersistentQuery({
  starts,
  offsetReset,
  ...query
}: Omit<PersistentQuery, "reads" | "isPaused" | "starts" | "offsetReset"> & {
  readonly starts?: StartOffsets | undefined;
  readonly offsetReset?: PersistentQuery["offsetReset"] | undefined;
}): PersistentQuery {
  return {
    ...query,
    ...(starts === undefined ? {} : { starts }),
    offsetReset: offsetReset ?? autoOffsetResetSetting(query.properties),
    reads: sourcesReadByPlan(query.plan).map(({ name }) => name),
    isPaused: false,
  };
}

/** All sources that the steps read, in the order of the statement. */
export function sourcesReadByStep(step: PlanStep): DataSource[] {
  if (step.type === "read") return [step.source];
  if (step.type === "join") return [...sourcesReadByStep(step.left.step), ...sourcesReadByStep(step.right.step)];
  return sourcesReadByStep(step.from);
}

export function sourcesReadByPlan(plan: PersistentQuery["plan"]): readonly DataSource[] {
  return "relation" in plan ? plan.sources : sourcesReadByStep(plan.step);
}
