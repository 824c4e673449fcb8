/**
 * Which partitions of a share group have state at the share coordinator. Only those are assigned to members. Changes in
 * progress are in the log, so that the group's next coordinator continues them.
 */
import type { MetadataImage } from "@samsa/metadata/image";
import type { ShareGroupStatePartitionMetadataValue } from "@samsa/protocol/messages/share-group-state-partition-metadata-value";
import type { SharePartitionKey } from "../../share-state/share-state-store.ts";
import type { ShareGroupRecord } from "../share-group-records.ts";

export interface TopicWithShareState {
  readonly name: string;
  readonly partitions: ReadonlySet<number>;
}

/** By topic id. Invariant: no topic has an empty set of partitions. */
export type PartitionsWithShareState = ReadonlyMap<string, TopicWithShareState>;

export interface StatePartitionMetadata {
  /** Partitions whose state is being initialized. */
  readonly initializing: PartitionsWithShareState;
  readonly initialized: PartitionsWithShareState;
  /** Ids of topics whose state is being deleted. */
  readonly deleting: ReadonlySet<string>;
  /** Monotonic clock: when this was recorded, or loaded from the log. */
  readonly sinceMs: number;
}

export const emptyStatePartitionMetadata: StatePartitionMetadata = {
  initializing: new Map(),
  initialized: new Map(),
  deleting: new Set(),
  sinceMs: 0,
};

export function statePartitionMetadataFromRecord(
  value: ShareGroupStatePartitionMetadataValue,
  sinceMs: number,
): StatePartitionMetadata {
  const { initializingTopics, initializedTopics, deletingTopics } = value;
  return {
    initializing: fromList(initializingTopics),
    initialized: fromList(initializedTopics),
    deleting: new Set(deletingTopics.map(({ topicId }) => topicId)),
    sinceMs,
  };
}

type RecordedTopics = ShareGroupStatePartitionMetadataValue["initializedTopics"];

function fromList(topics: RecordedTopics): PartitionsWithShareState {
  const some = topics.filter(({ partitions }) => partitions.length > 0);
  return new Map(
    some.map(({ topicId, topicName: name, partitions }) => [topicId, { name, partitions: new Set(partitions) }]),
  );
}

export function statePartitionMetadataRecord(
  groupId: string,
  states: StatePartitionMetadata,
  image: MetadataImage,
): ShareGroupRecord {
  return {
    type: "ShareGroupStatePartitionMetadata",
    key: { groupId },
    value: {
      initializingTopics: toList(states.initializing),
      initializedTopics: toList(states.initialized),
      deletingTopics: Array.from(states.deleting, (topicId) => ({
        topicId,
        topicName: image.topics.topicById(topicId)?.name ?? "<UNKNOWN>",
      })),
    },
  };
}

function toList(topics: PartitionsWithShareState): RecordedTopics {
  return Array.from(topics, ([topicId, { name, partitions }]) => ({
    topicId,
    topicName: name,
    partitions: [...partitions].sort((a, b) => a - b),
  }));
}

export function mergePartitionSets(a: PartitionsWithShareState, b: PartitionsWithShareState): PartitionsWithShareState {
  const both = new Map(a);
  for (const [topicId, { name, partitions }] of b) {
    both.set(topicId, { name, partitions: new Set([...(a.get(topicId)?.partitions ?? []), ...partitions]) });
  }
  return both;
}

export function subtractPartitionSets(
  from: PartitionsWithShareState,
  others: PartitionsWithShareState,
): PartitionsWithShareState {
  const left = new Map<string, TopicWithShareState>();
  for (const [topicId, { name, partitions }] of from) {
    const taken = others.get(topicId)?.partitions;
    const rest = taken === undefined ? partitions : new Set([...partitions].filter((each) => !taken.has(each)));
    if (rest.size > 0) left.set(topicId, { name, partitions: rest });
  }
  return left;
}

export function listSharePartitionKeys(groupId: string, topics: PartitionsWithShareState): SharePartitionKey[] {
  return [...topics].flatMap(([topicId, { partitions }]) =>
    Array.from(partitions, (partition) => ({ groupId, topicId, partition })),
  );
}

/** Returns the partitions that the keys name. */
export function selectPartitionsByKeys(
  from: PartitionsWithShareState,
  keys: readonly SharePartitionKey[],
): PartitionsWithShareState {
  const chosen = new Map<string, { readonly name: string; readonly partitions: Set<number> }>();
  for (const { topicId, partition } of keys) {
    const topic = from.get(topicId);
    if (topic?.partitions.has(partition) !== true) continue;
    const { name } = topic;
    const { partitions } = chosen.get(topicId) ?? { partitions: new Set<number>() };
    chosen.set(topicId, { name, partitions: partitions.add(partition) });
  }
  return chosen;
}
