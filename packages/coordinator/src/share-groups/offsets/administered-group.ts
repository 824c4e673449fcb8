/**
 * Finds the share group whose offsets an administrator changes. It must be empty, because members would continue from
 * the old offsets.
 */
import { errorCode } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import type { ApiError } from "../../groups/api-error.ts";
import { ShareGroup } from "../share-group.ts";

/** Returns undefined if the group does not exist. */
export function findShareGroupOrError(
  { groups }: GroupCoordinatorState,
  groupId: string,
): ShareGroup | ApiError | undefined {
  const group = groups.get(groupId);
  if (group === undefined) return undefined;
  if (!(group instanceof ShareGroup)) {
    return { code: errorCode.GROUP_ID_NOT_FOUND, message: `Group ${groupId} is not a share group.` };
  }
  return group.memberCount === 0 ? group : { code: errorCode.NON_EMPTY_GROUP, message: "The group is not empty." };
}

export const unknownPartitionError = {
  errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: "This server does not host this topic-partition.",
};
