/** Finds groups and members by the ids in a request, with Kafka's messages if they do not exist. */
import { errorCode } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { ApiError } from "./api-error.ts";
import type { CoordinatedGroup } from "./group.ts";

export type GroupConstructor<Kind extends CoordinatedGroup> = abstract new (id: string) => Kind;

/** Returns the group, or an error if it does not exist or has another type. */
export function findGroupOrError<Kind extends CoordinatedGroup>(
  { groups }: GroupCoordinatorState,
  groupId: string,
  kind: GroupConstructor<Kind>,
  type: Kind["type"],
): Kind | ApiError {
  const group = groups.get(groupId);
  return group instanceof kind ? group : groupNotFoundError(groupId, group, type);
}

/** `present`: an existing group of another type with that id. */
export function groupNotFoundError(
  groupId: string,
  present: CoordinatedGroup | undefined,
  type: CoordinatedGroup["type"],
  subject = "Group",
): ApiError {
  const message =
    present === undefined ? `${subject} ${groupId} not found.` : `Group ${groupId} is not a ${type} group.`;
  return { code: errorCode.GROUP_ID_NOT_FOUND, message };
}

/**
 * Returns an error if the group is full. `memberId`: an existing member, which may stay even if the group exceeds a
 * lowered limit.
 */
export function groupFullError(
  { type, members }: CoordinatedGroup & { readonly members: ReadonlyMap<string, object> },
  membersMax: number,
  memberId?: string,
): ApiError | undefined {
  if (members.size < membersMax || (memberId !== undefined && members.has(memberId))) return undefined;
  const message = `The ${type} group has reached its maximum capacity of ${membersMax} members.`;
  return { code: errorCode.GROUP_MAX_SIZE_REACHED, message };
}

export function findMemberOrError<Member extends object>(
  group: { readonly id: string; readonly members: ReadonlyMap<string, Member> },
  memberId: string,
): Member | ApiError {
  const message = `Member ${memberId} is not a member of group ${group.id}.`;
  return group.members.get(memberId) ?? { code: errorCode.UNKNOWN_MEMBER_ID, message };
}
