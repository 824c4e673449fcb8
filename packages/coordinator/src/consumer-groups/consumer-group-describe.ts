/** ConsumerGroupDescribe for one group: its epochs, and the current and target assignment of each member. */
import type {
  ConsumerGroupDescribeResponseAssignment,
  ConsumerGroupDescribeResponseDescribedGroup,
  ConsumerGroupDescribeResponseMember,
} from "@samsa/protocol/messages/consumer-group-describe-response";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { emptyAssignment } from "../groups/assignment.ts";
import { describeGroupsOperation } from "../groups/group-description.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { ConsumerGroup } from "./consumer-group.ts";
import type { ConsumerMember } from "./members/consumer-member.ts";
import { preferredAssignor } from "./target-assignment.ts";

const memberType = { classic: 0, consumer: 1 } as const;

export const consumerGroupDescribe: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  string,
  ConsumerGroupDescribeResponseDescribedGroup
> = describeGroupsOperation(ConsumerGroup, "consumer", { assignorName: "", members: [] }, (group, state) => ({
  assignorName: preferredAssignor(group.members.values(), state.settings().consumerAssignors),
  members: Array.from(group.members.values(), (member) => describedMember(state, group, member)),
}));

function describedMember(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  member: ConsumerMember,
): ConsumerGroupDescribeResponseMember {
  const held = new Map<string, number[]>();
  for (const [topicId, partitions] of [...member.assigned, ...member.revoking]) {
    held.set(topicId, [...(held.get(topicId) ?? []), ...partitions.keys()]);
  }
  return {
    memberId: member.id,
    instanceId: member.instanceId,
    rackId: member.rackId,
    memberEpoch: member.epoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.topicNames],
    subscribedTopicRegex: member.topicRegex,
    assignment: withNames(state, held),
    targetAssignment: withNames(state, group.targets.get(member.id) ?? emptyAssignment),
    memberType: member.classic === null ? memberType.consumer : memberType.classic,
  };
}

/** Omits deleted topics, which have no name. */
function withNames(
  state: GroupCoordinatorState,
  partitionsByTopic: ReadonlyMap<string, Iterable<number>>,
): ConsumerGroupDescribeResponseAssignment {
  const { topics } = state.services.image();
  const topicPartitions = [...partitionsByTopic].flatMap(([topicId, partitions]) => {
    const topic = topics.topicById(topicId);
    return topic === undefined ? [] : [{ topicId, topicName: topic.name, partitions: [...partitions] }];
  });
  return { topicPartitions };
}
