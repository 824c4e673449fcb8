/** The deadlines of a consumer group's members. */
import { type MemberDeadlines, memberDeadlines } from "../../groups/members/member-deadlines.ts";
import { ConsumerGroup } from "../consumer-group.ts";
import type { ConsumerMember } from "./consumer-member.ts";
import { removeMembers } from "./remove-members.ts";

export const { setDeadline, setFirstDeadline, setRevocationDeadline, cancelDeadline }: MemberDeadlines<ConsumerMember> =
  memberDeadlines(ConsumerGroup, (state, group, member: ConsumerMember, change) =>
    removeMembers(state, group, new Set([member]), change),
  );
