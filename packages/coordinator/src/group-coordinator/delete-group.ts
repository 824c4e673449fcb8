/** Deletes an empty group with its offsets. */
import { errorCode } from "@samsa/protocol";
import type { GroupRecord } from "../groups/group-record.ts";
import { groupOffsetTombstones } from "../offsets/offset-tombstones.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import type { GroupCoordinatorState } from "./group-state.ts";

/** The response is an error code. */
export const deleteGroup: CoordinatorOperation<GroupCoordinatorState, GroupRecord, string, number> = {
  handle({ groups, offsets }, groupId) {
    const group = groups.get(groupId);
    const error = group?.checkDelete() ?? errorCode.GROUP_ID_NOT_FOUND;
    if (group === undefined || error !== errorCode.NONE) return { records: [], response: error };
    const records = [...groupOffsetTombstones(offsets, groupId), ...group.deletionRecords()];
    return { records, response: errorCode.NONE, isDivisible: true };
  },
  refuse: (_groupId, error) => error,
};
