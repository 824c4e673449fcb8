/** What only members of consumer groups need, under the name `#groups`. */

export { groupMembership } from "../consumer/group/group-membership.ts";
export { commitOffsets, sendOffsetFetch } from "../offsets/group-offsets.ts";
