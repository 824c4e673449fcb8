/** The deadlines of a streams group's members. */
import { shortSessionTag } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { createMemberDeadlines, type MemberDeadlines } from "../../groups/members/member-deadlines.ts";
import { StreamsGroup } from "../streams-group.ts";
import { removeStreamsMember } from "./remove-member.ts";
import type { StreamsMember } from "./streams-member.ts";

const deadlines: MemberDeadlines<StreamsMember> = createMemberDeadlines(StreamsGroup, removeStreamsMember);
export const { setRevocationDeadline, cancelDeadline } = deadlines;

export function setSessionTimeout(state: GroupCoordinatorState, groupId: string, member: StreamsMember): void {
  const { sessionTimeoutMs, shortSessionTimeoutMs = sessionTimeoutMs } = state.settings().streamsGroup(groupId);
  const isShort = member.clientTags.get(shortSessionTag.key) === shortSessionTag.value;
  deadlines.setDeadline(
    state,
    "session",
    { groupId, memberId: member.id },
    isShort ? shortSessionTimeoutMs : sessionTimeoutMs,
  );
}
