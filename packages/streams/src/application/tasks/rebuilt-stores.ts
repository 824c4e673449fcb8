/** Empties the stores without a changelog after a rebuild. The others notice that their changelog is a new topic. */
import type { Kafka } from "@samsa/client";
import { Deadline, fetchCommittedOffsets } from "@samsa/client/internals";
import { decodeRebuildMarker } from "../../formats/rebuild-marker.ts";
import type { Topology, TopologyStep } from "../../graph/topology.ts";
import type { TaskState } from "../../stores/task-state.ts";
import { taskOpenTimeoutMs } from "./partition-tailers.ts";

interface RebuiltApplication {
  readonly kafka: Kafka;
  readonly topology: Topology;
  readonly applicationId: string;
}

export async function clearRebuiltStores(
  { kafka: { cluster }, topology, applicationId: groupId }: RebuiltApplication,
  steps: readonly TopologyStep[],
  state: TaskState,
  signal: AbortSignal,
): Promise<void> {
  const used = steps.flatMap((step) => (step.kind === "processor" ? step.stores : []));
  const stores = [...topology.stores].filter(
    ([name, { changelog, kind }]) => used.includes(name) && changelog === false && kind !== "memory",
  );
  // The states of a decider have its events as their changelog, and it is never rebuilt.
  if (stores.length === 0 || state.changelogIdOf === undefined || topology.deciders.length > 0) return;
  // Only the offsets of the application's inputs have the marker, and this task may read none of them.
  const inputs = topology.steps
    .flatMap((step) => (step.kind === "source" ? step.topics : []))
    .flatMap((topic) => (topology.repartitionTopics.has(topic) ? [] : { topic, partition: 0 }));
  const deadline = new Deadline(cluster.world.clock, taskOpenTimeoutMs, signal);
  const offsets = await fetchCommittedOffsets(
    cluster,
    { groupId, memberId: null, generation: -1 },
    inputs,
    deadline,
    false,
  );
  const times = offsets.flatMap(({ metadata }) => decodeRebuildMarker(metadata) ?? []);
  if (times.length === 0) return;
  const origin = `rebuild ${Math.max(...times)}`;
  for (const [name, definition] of stores) {
    if (state.changelogIdOf(name) === origin) continue;
    state.openRows(name, definition);
    state.clear(name);
    state.bindToChangelog?.(name, origin);
  }
}
