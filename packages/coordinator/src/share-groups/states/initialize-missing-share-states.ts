/**
 * Finds subscribed partitions of a share group without state, and records that they are being initialized. The share
 * coordinator gets the request when that record is committed.
 */
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { initialGroupEpoch } from "../../groups/modern-group.ts";
import type { SharePartitionKey } from "../../share-state/share-state-store.ts";
import type { ShareGroup } from "../share-group.ts";
import {
  emptyStatePartitionMetadata,
  listSharePartitionKeys,
  mergePartitionSets,
  type PartitionsWithShareState,
  statePartitionMetadataRecord,
  type TopicWithShareState,
} from "./state-topics.ts";

export interface SharePartitionToInitialize extends SharePartitionKey {
  readonly stateEpoch: number;
  /** -1: determined by the first fetch. */
  readonly startOffset: number;
}

interface Subscribed {
  /** The group epoch. */
  readonly epoch: number;
  readonly topicNames: ReadonlySet<string>;
}

export function initializeMissingShareStates(
  state: GroupCoordinatorState,
  group: ShareGroup,
  { epoch, topicNames }: Subscribed,
  change: PendingGroupChange,
): SharePartitionToInitialize[] {
  const missing = missingStates(state, group, topicNames);
  if (missing.size === 0) return [];
  change.records.push(initializingPartitionsRecord(state, group, missing));
  return listSharePartitionKeys(group.id, missing).map((key) => ({
    ...key,
    stateEpoch: epoch,
    startOffset: hasReadTopic(group, key.topicId) ? 0 : -1,
  }));
}

/**
 * The missing partitions of such a topic were added later. As in Kafka 4.4 they start at offset 0, because
 * `share.auto.offset.reset` could skip their first records. A group that never had a member has only altered offsets.
 */
function hasReadTopic({ epoch, states }: ShareGroup, topicId: string): boolean {
  return epoch > initialGroupEpoch && states?.initialized.has(topicId) === true;
}

/** Partitions that are being initialized are skipped until the retry interval has passed without a response. */
function missingStates(
  { services, settings }: GroupCoordinatorState,
  { states = emptyStatePartitionMetadata }: ShareGroup,
  topicNames: ReadonlySet<string>,
): PartitionsWithShareState {
  const isFresh = services.monotonicMs() - states.sinceMs < settings().shareInitializeRetryMs;
  const missing = new Map<string, TopicWithShareState>();
  for (const name of topicNames) {
    const topic = services.image().topics.topic(name);
    if (topic === undefined) continue;
    const initialized = states.initialized.get(topic.id)?.partitions;
    if (initialized?.size === topic.partitions.size) continue;
    const initializing = isFresh ? states.initializing.get(topic.id)?.partitions : undefined;
    const partitions = [...topic.partitions.keys()].filter(
      (each) => !initialized?.has(each) && !initializing?.has(each),
    );
    if (partitions.length > 0) missing.set(topic.id, { name, partitions: new Set(partitions) });
  }
  return missing;
}

/** A topic whose state was being deleted is initialized again. */
export function initializingPartitionsRecord(
  { services }: GroupCoordinatorState,
  { id, states = emptyStatePartitionMetadata }: ShareGroup,
  added: PartitionsWithShareState,
) {
  const initializing = mergePartitionSets(states.initializing, added);
  const deleting = new Set([...states.deleting].filter((topicId) => !initializing.has(topicId)));
  return statePartitionMetadataRecord(id, { ...states, initializing, deleting }, services.image());
}
