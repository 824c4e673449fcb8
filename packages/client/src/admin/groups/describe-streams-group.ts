/** Describes a streams group (KIP-1071): the threads of a Kafka Streams application, with their tasks. */
import { streamsGroupDescribeRequest } from "@samsa/protocol/messages/streams-group-describe-request";
import {
  type StreamsGroupDescribeResponseAssignment,
  type StreamsGroupDescribeResponseDescribedGroup,
  streamsGroupDescribeResponse,
} from "@samsa/protocol/messages/streams-group-describe-response";
import type { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";
import { type AdminRequestSender, throwOnErrorCode } from "../requests/requests.ts";
import { fetchTopicsByName } from "../requests/topics-by-name.ts";
import type { GroupMember, GroupTask, GroupWithoutCoordinator } from "./describe-group.ts";

const api = { request: streamsGroupDescribeRequest, response: streamsGroupDescribeResponse };

/** The client tag of a stalled member. It has no reason, because each change of a tag rebalances the group. */
export const stalledMemberTag = { key: "samsa.stalled", value: "true" };
/** The client tag of a member whose watermark waits for a stopped application. Its value is that application's id. */
export const stoppedWriterTagKey = "samsa.stopped-writer";

export async function describeStreamsGroup(
  requests: AdminRequestSender,
  groupId: string,
  deadline: Deadline,
): Promise<GroupWithoutCoordinator> {
  const what = `describing group ${groupId}`;
  const response = await requests.send({
    what,
    target: { group: groupId },
    api,
    deadline,
    message: () => ({ groupIds: [groupId] }),
    check: ({ groups }) =>
      throwOnErrorCode(groups[0]?.errorCode ?? 0, what, groups[0]?.errorMessage, {
        group: "DESCRIBE on the group",
        topic: "DESCRIBE on each of its topics",
      }),
  });
  const [group] = response.groups;
  if (group === undefined) throw new KafkaError("GROUP_ID_NOT_FOUND", `group ${groupId} does not exist`);
  const partitionsOf = await readPartitions(requests, group, deadline);
  return {
    type: "streams",
    state: group.groupState,
    assignor: "",
    epoch: group.groupEpoch,
    targetEpoch: group.assignmentEpoch,
    topics: (group.topology?.subtopologies ?? []).flatMap(({ sourceTopics, repartitionSourceTopics }) => [
      ...sourceTopics,
      ...repartitionSourceTopics.map(({ name }) => name),
    ]),
    members: group.members.map((member): GroupMember => {
      const { memberId, instanceId, clientId, clientHost: host, memberEpoch: epoch, isClassic } = member;
      const stoppedWriter = member.clientTags.find(({ key }) => key === stoppedWriterTagKey)?.value;
      return {
        memberId,
        instanceId,
        clientId,
        host,
        epoch,
        isClassic,
        topics: (group.topology?.subtopologies ?? []).flatMap(({ sourceTopics }) => sourceTopics),
        partitions: partitionsOf(member.assignment),
        targetPartitions: partitionsOf(member.targetAssignment),
        tasks: tasksOf(member.assignment),
        ...(member.clientTags.some(({ key }) => key === stalledMemberTag.key) && { isStalled: true }),
        ...(stoppedWriter !== undefined && { stoppedWriter }),
      };
    }),
  };
}

/** An active task reads the partition with its number from each topic of its sub-topology that has that partition. */
async function readPartitions(
  requests: AdminRequestSender,
  { topology }: StreamsGroupDescribeResponseDescribedGroup,
  deadline: Deadline,
): Promise<(assignment: StreamsGroupDescribeResponseAssignment) => TopicPartition[]> {
  const sources = new Map(
    (topology?.subtopologies ?? []).map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
      subtopologyId,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  );
  const topics = await fetchTopicsByName(requests, [...sources.values()].flat(), deadline);
  const has = (topic: string, partition: number): boolean => {
    const found = topics.get(topic);
    return found !== undefined && !KafkaError.is(found) && partition < found.partitions.length;
  };
  return ({ activeTasks }) =>
    activeTasks.flatMap(({ subtopologyId, partitions }) =>
      (sources.get(subtopologyId) ?? []).flatMap((topic) =>
        partitions.filter((partition) => has(topic, partition)).map((partition) => ({ topic, partition })),
      ),
    );
}

function tasksOf({ activeTasks, standbyTasks, warmupTasks }: StreamsGroupDescribeResponseAssignment): GroupTask[] {
  const of = (role: GroupTask["role"], tasks: typeof activeTasks): GroupTask[] =>
    tasks.flatMap(({ subtopologyId, partitions }) =>
      partitions.map((partition) => ({ role, subtopologyId, partition })),
    );
  return [...of("active", activeTasks), ...of("standby", standbyTasks), ...of("warmup", warmupTasks)];
}
