/** How long the windows of a table accept late records after their end. Their totals are final only after that. */
import { parentStepNames, type TopologyStep } from "./topology.ts";
import type { TopologyBuilder } from "./topology-builder.ts";

/**
 * Returns the longest grace period of all windows that the rows of a step come from; undefined if some rows come from
 * no window.
 */
export function windowGraceMs(topology: TopologyBuilder, name: string): number | undefined {
  const graceMs = topology.windowGraceMs.get(name);
  if (graceMs !== undefined) return graceMs;
  const step = topology.steps.find((each) => each.name === name);
  const before = step === undefined ? [] : stepsBefore(topology, step).map((each) => windowGraceMs(topology, each));
  const known = before.filter((each) => each !== undefined);
  return known.length === 0 || known.length < before.length ? undefined : Math.max(...known);
}

/** Also finds steps before repartition topics. */
function stepsBefore({ steps, repartitionTopics }: TopologyBuilder, step: TopologyStep): readonly string[] {
  if (step.kind !== "source") return parentStepNames(step);
  const topics = step.topics.filter((topic) => repartitionTopics.has(topic));
  const writes = (each: TopologyStep): boolean => each.kind === "sink" && topics.some((topic) => topic === each.topic);
  return steps.filter(writes).map(({ name }) => name);
}
