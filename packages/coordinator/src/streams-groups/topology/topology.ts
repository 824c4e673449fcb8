/**
 * The topology of an application as stored in its group: sub-topologies and their topics. The first member provides it.
 */
import { encodeMessage, type WithDescription } from "@samsa/protocol";
import {
  type StreamsGroupTopologyValue,
  type StreamsGroupTopologyValueSubtopology,
  streamsGroupTopologyValue,
} from "@samsa/protocol/messages/streams-group-topology-value";

export type StreamsGroupTopology = WithDescription<StreamsGroupTopologyValue>;
export type Subtopology = StreamsGroupTopologyValueSubtopology;

/** Returns the source topics of a sub-topology: external topics and the application's own repartition topics. */
export function listSourceTopics({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)];
}

/** Returns all topics that must exist before tasks can run. */
export function listRequiredTopics({ subtopologies }: StreamsGroupTopology): Set<string> {
  return new Set(
    subtopologies.flatMap((subtopology) => [
      ...listSourceTopics(subtopology),
      ...subtopology.stateChangelogTopics.map(({ name }) => name),
    ]),
  );
}

/** Source topic → sub-topology id. */
export function subtopologyIdsBySourceTopic({ subtopologies }: StreamsGroupTopology): ReadonlyMap<string, string> {
  return new Map(
    subtopologies.flatMap((subtopology) =>
      listSourceTopics(subtopology).map((topic) => [topic, subtopology.subtopologyId] as const),
    ),
  );
}

/** Compares topologies; the order of the sub-topologies does not matter. */
export function isSameTopology(a: StreamsGroupTopology, b: StreamsGroupTopology): boolean {
  return bytesOf(a).equals(bytesOf(b));
}

function bytesOf(topology: StreamsGroupTopology): Buffer {
  const { lowestVersion } = streamsGroupTopologyValue;
  return encodeMessage(streamsGroupTopologyValue, lowestVersion, {
    ...topology,
    subtopologies: sortedSubtopologies(topology),
  });
}

export function sortedSubtopologies({ subtopologies }: StreamsGroupTopology): Subtopology[] {
  return [...subtopologies].sort((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1));
}
