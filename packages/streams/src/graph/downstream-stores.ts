/** Finds the stores that are filled from the records of a step. */
import { parentStepNames, type Topology, type TopologyStep } from "./topology.ts";

/** Follows repartition topics. A store belongs to its first step, so that of a joined table is left out. */
export function findDownstreamStores({ steps, repartitionTopics }: Topology, first: string): string[] {
  const follows = (step: TopologyStep, before: TopologyStep): boolean =>
    step.kind === "source" && before.kind === "sink"
      ? step.topics.some((topic) => topic === before.topic && repartitionTopics.has(topic))
      : parentStepNames(step).includes(before.name);
  const downstream = new Set(steps.filter(({ name }) => name === first));
  // The set grows during the iteration.
  for (const before of downstream) for (const step of steps) if (follows(step, before)) downstream.add(step);
  const storesOf = (step: TopologyStep): readonly string[] => (step.kind === "processor" ? step.stores : []);
  const creatorOf = (store: string): TopologyStep | undefined => steps.find((step) => storesOf(step).includes(store));
  return [...downstream].flatMap((step) => storesOf(step).filter((store) => creatorOf(store) === step));
}
