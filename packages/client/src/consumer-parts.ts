/** The parts of a consumer, for `@samsa/kafkajs`, which processes and commits records by other rules. */

export { groupMembership } from "./consumer/group/group-membership.ts";
export type { Membership } from "./consumer/group/membership.ts";
export { SubscribedTopics } from "./consumer/group/subscribed-topics.ts";
export { Fetcher } from "./consumer/reading/fetcher.ts";
export { NewPartitionDetector } from "./consumer/reading/new-partitions.ts";
export { ConsumedPartitionState } from "./consumer/reading/partition-state.ts";
export { StartPositionResolver } from "./consumer/reading/positions.ts";
