/** Cuts a view's steps at their repartitions. Each stage is a sub-topology that reads one topic. */
import { allSteps, type DataflowStep, type RepartitionStep, type ScanStep } from "../../dataflow/steps.ts";

export interface Stage {
  readonly name: string;
  /** That of a source, or the stage's own repartition topic. */
  readonly topic: string;
  /** Its trees of steps, each with the repartition that gets its rows. Only a source's stage has several. */
  readonly outlets: { readonly step: DataflowStep; readonly to: RepartitionStep }[];
  readonly steps: DataflowStep[];
}

/** The stages of sources come first, and each other one after those that write to it. */
export function stagesOf(root: RepartitionStep): Stage[] {
  const ofSources = new Map<string, Stage>();
  const others: Stage[] = [];
  for (const to of allSteps(root).filter((step) => step.type === "repartition"))
    for (const step of to.inputs) {
      const steps = localSteps(step);
      const source = scansOf({ steps })[0]?.source.topic;
      const name = source === undefined ? `stage-${others.length + 1}` : `source-${ofSources.size + 1}`;
      const stage = ofSources.get(source ?? "") ?? {
        name,
        topic: source ?? `${name}-repartition`,
        outlets: [],
        steps: [],
      };
      stage.outlets.push({ step, to });
      stage.steps.push(...steps);
      if (source === undefined) others.push(stage);
      else ofSources.set(source, stage);
    }
  return [...ofSources.values(), ...others];
}

export function scansOf({ steps }: Pick<Stage, "steps">): ScanStep[] {
  return steps.filter((step) => step.type === "scan");
}

export function inletsOf({ steps }: Stage): RepartitionStep[] {
  return steps.filter((step) => step.type === "repartition");
}

function localSteps(step: DataflowStep): DataflowStep[] {
  return step.type === "operator" ? [...step.inputs.flatMap(localSteps), step] : [step];
}
