/** Finds topics that an application reads and that do not exist. */
import type { Topology } from "./topology.ts";

/** Returns the missing topics, without internal ones. */
export function findMissingTopics(topology: Topology, isThere: (topic: string) => boolean): string[] {
  const read = topology.steps.flatMap((step) => {
    if (step.kind === "global") return [step.topic];
    return step.kind === "source" ? step.topics : [];
  });
  return read.filter((topic) => !topology.repartitionTopics.has(topic) && !isThere(topic));
}
