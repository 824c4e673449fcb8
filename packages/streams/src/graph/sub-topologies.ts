/**
 * Divides the steps into sub-topologies: steps that are connected by an edge or a shared store run in the same task,
 * and only topics connect sub-topologies. They are numbered by their first steps, as in Kafka Streams, because the
 * number is part of the name of each task.
 */
import { parentStepNames, type TopologyStep } from "./topology.ts";

/** The index in the result is the number of the sub-topology. */
export function splitIntoSubTopologies(steps: readonly TopologyStep[]): TopologyStep[][] {
  /** The sub-topology of each step and store so far, by name. Names of stores begin with `store `. */
  const sets = new Map<string, symbol>();
  for (const step of steps) {
    const neighbours = neighboursOf(step);
    const joined = Symbol(step.name);
    const old = new Set(neighbours.map((neighbour) => sets.get(neighbour)));
    for (const [member, set] of sets) if (old.has(set)) sets.set(member, joined);
    for (const member of [step.name, ...neighbours]) sets.set(member, joined);
  }
  return [...Map.groupBy(steps, (step) => sets.get(step.name)).values()];
}

/** Returns false for a global table, which has no tasks. */
export function subTopologyHasTasks(steps: readonly TopologyStep[]): boolean {
  return steps.some((step) => step.kind !== "global");
}

function neighboursOf(step: TopologyStep): string[] {
  const stores = step.kind === "processor" ? step.stores.map((store) => `store ${store}`) : [];
  return [...parentStepNames(step), ...stores];
}
