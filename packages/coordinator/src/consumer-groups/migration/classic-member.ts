/** Members of a consumer group with the classic protocol, as their requests identify them. */
import { errorCode } from "@samsa/protocol";
import { isApiError } from "../../groups/api-error.ts";
import { findMemberOrError } from "../../groups/group-lookup.ts";
import type { ConsumerGroup } from "../consumer-group.ts";
import { type ConsumerMember, consumerMemberState } from "../members/consumer-member.ts";
import { fencedInstanceIdError, unknownInstanceIdError } from "../members/static-members.ts";

export interface ClassicMemberIdentity {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}

/**
 * A member with the classic protocol, and its data from JoinGroup. Only its first protocol is used, since the
 * coordinator assigns.
 */
export type ClassicProtocolMember = ConsumerMember & { readonly classic: NonNullable<ConsumerMember["classic"]> };

/** Returns the member or an error code. */
export function findMemberByIdentity(group: ConsumerGroup, claim: ClassicMemberIdentity): ConsumerMember | number {
  const { memberId, groupInstanceId: instanceId } = claim;
  const member =
    instanceId === null
      ? findMemberOrError(group, memberId)
      : (group.memberOfInstance(instanceId) ?? unknownInstanceIdError(instanceId));
  if (isApiError(member)) return member.code;
  const fenced = instanceId === null ? undefined : fencedInstanceIdError(member, memberId);
  return fenced?.code ?? member;
}

/** Also checks the generation, which is the member epoch. */
export function findClassicProtocolMember(
  group: ConsumerGroup,
  claim: ClassicMemberIdentity & { readonly generationId: number },
): ClassicProtocolMember | number {
  const member = findMemberByIdentity(group, claim);
  if (typeof member === "number") return member;
  if (member.classic === null) return errorCode.UNKNOWN_MEMBER_ID;
  return member.epoch === claim.generationId ? (member as ClassicProtocolMember) : errorCode.ILLEGAL_GENERATION;
}

/** Whether the member must rejoin to get closer to its target assignment. */
export function mustMemberRejoin(group: ConsumerGroup, member: ConsumerMember): boolean {
  if (member.epoch < group.target.epoch || member.state === consumerMemberState.unrevoked) return true;
  return member.state === consumerMemberState.unreleased && !isWaiting(group, member);
}

/** Whether the member only waits for others to release partitions. Rejoining would change nothing yet. */
function isWaiting(group: ConsumerGroup, { id, assigned }: ConsumerMember): boolean {
  return [...(group.targets.get(id) ?? [])].some(([topicId, partitions]) =>
    [...partitions].some(
      (partition) => assigned.get(topicId)?.has(partition) !== true && group.owners.has(topicId, partition),
    ),
  );
}
