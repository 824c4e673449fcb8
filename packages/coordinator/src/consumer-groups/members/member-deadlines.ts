/** The deadlines of a consumer group's members. */
import { createMemberDeadlines, type MemberDeadlines } from "../../groups/members/member-deadlines.ts";
import { ConsumerGroup } from "../consumer-group.ts";
import type { ConsumerMember } from "./consumer-member.ts";
import { removeConsumerMembers } from "./remove-members.ts";

export const { setDeadline, setFirstDeadline, setRevocationDeadline, cancelDeadline }: MemberDeadlines<ConsumerMember> =
  createMemberDeadlines(ConsumerGroup, (state, group, member: ConsumerMember, change) =>
    removeConsumerMembers(state, group, new Set([member]), change),
  );
