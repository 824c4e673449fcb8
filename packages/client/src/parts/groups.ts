/** What only members of consumer groups need, under the name `#groups`. */

export { groupMembership } from "../consumer/group/group-membership.ts";
export { fetchStartOffsets } from "../consumer/group/start-offsets.ts";
export { commitOffsets } from "../offsets/group-offsets.ts";
