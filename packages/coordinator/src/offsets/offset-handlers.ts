/**
 * Offsets in the state of a partition. A group that only stores offsets has no record of its own; it is created with
 * its first offset.
 */
import { zeroUuid } from "@samsa/protocol";
import type { OffsetCommitKey } from "@samsa/protocol/messages/offset-commit-key";
import type { OffsetCommitValue } from "@samsa/protocol/messages/offset-commit-value";
import { ClassicGroup } from "../classic-groups/classic-group.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupStateHandlers } from "../groups/group-state-handlers.ts";
import type { ReplayContext } from "../runtime/coordinator-state.ts";
import { deleteOffsetsOfDeletedTopics, deleteOrphanedOffsetsAfterLoad } from "./deleted-topics.ts";
import { scheduleOffsetExpiry } from "./expire-offsets.ts";

export const offsetStateHandlers: GroupStateHandlers = {
  replay: {
    OffsetCommit: (state, { key, value }, context) => replay(state, key, value, context),
    LegacyOffsetCommit: (state, { key, value }, context) =>
      replay(
        state,
        key,
        value === null ? null : { ...value, leaderEpoch: -1, expireTimestamp: -1, topicId: zeroUuid },
        context,
      ),
  },
  loaded(state) {
    deleteOrphanedOffsetsAfterLoad(state);
    scheduleOffsetExpiry(state);
  },
  metadataChanged: (state, previous) => deleteOffsetsOfDeletedTopics(state, previous.topics),
};

function replay(
  state: GroupCoordinatorState,
  key: OffsetCommitKey,
  value: OffsetCommitValue | null,
  context: ReplayContext,
): void {
  const { group } = key;
  if (value !== null && !state.groups.has(group)) state.groups.set(group, new ClassicGroup(group));
  state.offsets.replay(key, value, context);
}
