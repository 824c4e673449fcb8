/**
 * Deletes the offsets of deleted topics, so that a new topic with the same name starts without any.
 *
 * Invariant: a topic that the image lacks is deleted. The image is at least as new as that of any earlier coordinator,
 * because it contains the change of leadership.
 */

import type { TopicsImage } from "@samsa/metadata/image";
import { zeroUuid } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CommittedOffset } from "./offset-table.ts";
import { offsetTombstone } from "./offset-tombstones.ts";

/** Whether a topic may have been deleted, by its name. */
type Candidate = (topic: string) => boolean;

/** Topics may have been deleted while no coordinator was running. */
export function deleteOrphanedOffsetsAfterLoad(state: GroupCoordinatorState): void {
  deleteOffsets(state, state.services.image().topics, () => true);
}

export function deleteOffsetsOfDeletedTopics(state: GroupCoordinatorState, previous: TopicsImage): void {
  const { topics } = state.services.image();
  if (topics !== previous)
    deleteOffsets(state, previous, (name) => previous.topic(name)?.id !== topics.topic(name)?.id);
}

/** `previous` has the topics that offsets without a topic id belong to. */
function deleteOffsets(state: GroupCoordinatorState, previous: TopicsImage, isSuspect: Candidate): void {
  // The records are rebuilt for each attempt, because groups may commit for the new topic meanwhile.
  state.services.perform(() => {
    const { topics } = state.services.image();
    const isCurrent = (name: string, { topicId }: CommittedOffset): boolean => {
      const currentId = topics.topic(name)?.id;
      return currentId !== undefined && currentId === (topicId === zeroUuid ? previous.topic(name)?.id : topicId);
    };
    const records = [...state.groups.keys()].flatMap((groupId) =>
      staleOffsetTombstones(state, groupId, isSuspect, isCurrent),
    );
    return { records, response: undefined, isDivisible: true };
  });
}

function staleOffsetTombstones(
  { offsets }: GroupCoordinatorState,
  groupId: string,
  isSuspect: Candidate,
  isCurrent: (topic: string, committed: CommittedOffset) => boolean,
): GroupRecord[] {
  const tables = [offsets.stable, ...offsets.pendingOf(groupId)];
  const records: GroupRecord[] = [];
  for (const [topic, partitions] of tables.flatMap((table) => [...table.ofGroup(groupId)])) {
    if (!isSuspect(topic)) continue;
    for (const index of partitions.keys()) {
      // A tombstone also deletes the offsets of open transactions, which may be for the new topic.
      const all = tables.flatMap((table) => table.get(groupId, topic, index) ?? []);
      if (!all.some((committed) => isCurrent(topic, committed))) records.push(offsetTombstone(groupId, topic, index));
    }
  }
  return records;
}
