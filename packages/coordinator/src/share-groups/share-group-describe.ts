/** ShareGroupDescribe for one group: its epochs, and the partitions of each member. */
import type {
  ShareGroupDescribeResponseDescribedGroup as DescribedGroup,
  ShareGroupDescribeResponseMember,
} from "@samsa/protocol/messages/share-group-describe-response";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { describeGroupsOperation } from "../groups/group-description.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { toTopicPartitionList } from "../groups/partition-epochs.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { ShareGroup } from "./share-group.ts";
import type { ShareMember } from "./share-member.ts";

export const shareGroupDescribe: CoordinatorOperation<GroupCoordinatorState, GroupRecord, string, DescribedGroup> =
  describeGroupsOperation(ShareGroup, "share", { assignorName: "", members: [] }, (group, state) => ({
    assignorName: "simple",
    members: Array.from(group.members.values(), (member) => describedMember(state, member)),
  }));

function describedMember({ services }: GroupCoordinatorState, member: ShareMember): ShareGroupDescribeResponseMember {
  const { topics } = services.image();
  return {
    memberId: member.id,
    rackId: member.rackId,
    memberEpoch: member.epoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.topicNames],
    assignment: {
      // Omits deleted topics, which have no name.
      topicPartitions: toTopicPartitionList(member.assigned).flatMap(({ topicId, partitions }) => {
        const topic = topics.topicById(topicId);
        return topic === undefined ? [] : [{ topicId, topicName: topic.name, partitions }];
      }),
    },
  };
}
