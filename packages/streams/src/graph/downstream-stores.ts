/** Finds the steps and stores that are filled from the records of a step. */
import { parentStepNames, type Topology, type TopologyStep } from "./topology.ts";

/** Returns the step and all that follow it, also through repartition topics. */
export function findDownstreamSteps(
  { steps, repartitionTopics }: Pick<Topology, "steps" | "repartitionTopics">,
  first: string,
): TopologyStep[] {
  const follows = (step: TopologyStep, before: TopologyStep): boolean =>
    step.kind === "source" && before.kind === "sink"
      ? step.topics.some((topic) => topic === before.topic && repartitionTopics.has(topic))
      : parentStepNames(step).includes(before.name);
  const downstream = new Set(steps.filter(({ name }) => name === first));
  // The set grows during the iteration.
  for (const before of downstream) for (const step of steps) if (follows(step, before)) downstream.add(step);
  return [...downstream];
}

export function storesOf(step: TopologyStep): readonly string[] {
  return step.kind === "processor" ? step.stores : [];
}

/** A store belongs to its first step, so that of a joined table is left out. */
export function findDownstreamStores(topology: Topology, first: string): string[] {
  const creatorOf = (store: string): TopologyStep | undefined =>
    topology.steps.find((step) => storesOf(step).includes(store));
  return findDownstreamSteps(topology, first).flatMap((step) =>
    storesOf(step).filter((store) => creatorOf(store) === step),
  );
}

/** Whether the old values of the step's table reach a `groupBy`. */
export function isRegrouped(topology: Topology, step: string): boolean {
  const steps = topology.steps.filter(({ name }) => topology.tableUses.get(name) !== "updates");
  const downstream = findDownstreamSteps({ steps, repartitionTopics: new Set() }, step);
  return downstream.some(({ name }) => topology.regroupSteps.has(name));
}
