/**
 * DescribeGroups: describes a classic group with its members, either for clients that request any type of group or for
 * those that only know classic groups.
 */
import { type Encodable, errorCode } from "@samsa/protocol";
import type { DescribeGroupsResponseDescribedGroup } from "@samsa/protocol/messages/describe-groups-response";
import { ClassicGroup } from "../classic-groups/classic-group.ts";
import { emptyBuffer, memberProtocolMetadata } from "../classic-groups/classic-member.ts";
import { groupNotFoundError } from "../groups/group-lookup.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import type { GroupCoordinatorState } from "./group-state.ts";

export type DescribedGroup = Encodable<DescribeGroupsResponseDescribedGroup> & { readonly errorCode: number };

/** From this version on, a missing group is an error; before, it is described as Dead. */
const missingGroupVersion = 6;

export const describeGroup: CoordinatorOperation<GroupCoordinatorState, GroupRecord, string, DescribedGroup> = {
  handle({ groups }, groupId, { apiVersion }) {
    const group = groups.get(groupId);
    if (group instanceof ClassicGroup) return { records: [], response: described(group) };
    const dead = { groupId, groupState: "Dead", errorCode: errorCode.NONE };
    if (apiVersion < missingGroupVersion) return { records: [], response: dead };
    const { code, message } = groupNotFoundError(groupId, group, "classic");
    return { records: [], response: { ...dead, errorCode: code, errorMessage: message } };
  },
  refuse: (groupId, error) => ({ groupId, errorCode: error }),
};

function described(group: ClassicGroup): DescribedGroup {
  // The protocol and the members' topics are only known between rebalances.
  const isStable = group.stateName === "Stable";
  return {
    errorCode: errorCode.NONE,
    groupId: group.id,
    groupState: group.stateName,
    protocolType: group.protocolType,
    protocolData: isStable ? (group.protocol ?? "") : "",
    members: Array.from(group.members.values(), (member) => ({
      memberId: member.id,
      groupInstanceId: member.instanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberMetadata: isStable ? memberProtocolMetadata(member, group.protocol) : emptyBuffer,
      memberAssignment: isStable ? member.assignment : emptyBuffer,
    })),
  };
}
