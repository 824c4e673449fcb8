/** The deadlines of a streams group's members. */
import type { GroupState } from "../../group-coordinator/group-state.ts";
import { type MemberDeadlines, memberDeadlines } from "../../groups/members/member-deadlines.ts";
import { StreamsGroup } from "../streams-group.ts";
import { removeMember } from "./remove-member.ts";
import type { StreamsMember } from "./streams-member.ts";

const deadlines: MemberDeadlines<StreamsMember> = memberDeadlines(StreamsGroup, removeMember);
export const { setRevocationDeadline, cancelDeadline } = deadlines;

export function setSessionTimeout(state: GroupState, groupId: string, memberId: string): void {
  const { sessionTimeoutMs } = state.settings().streamsGroup(groupId);
  deadlines.setDeadline(state, "session", { groupId, memberId }, sessionTimeoutMs);
}
