/**
 * Describes one group according to its coordinator. The type of the group is unknown, so the client tries a consumer
 * group first, then a streams group, then a classic group.
 */
import { consumerGroupDescribeRequest } from "@samsa/protocol/messages/consumer-group-describe-request";
import {
  type ConsumerGroupDescribeResponseAssignment,
  type ConsumerGroupDescribeResponseMember,
  consumerGroupDescribeResponse,
} from "@samsa/protocol/messages/consumer-group-describe-response";
import { describeGroupsRequest } from "@samsa/protocol/messages/describe-groups-request";
import {
  type DescribeGroupsResponseDescribedGroupMember,
  describeGroupsResponse,
} from "@samsa/protocol/messages/describe-groups-response";
import type { Deadline } from "../../cluster/deadline.ts";
import type { BrokerAddress } from "../../connections/broker-address.ts";
import { decodeAssignment, decodeSubscribedTopics } from "../../consumer/group/classic/consumer-protocol.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";
import { type AdminRequestSender, throwOnErrorCode } from "../requests/requests.ts";
import { describeStreamsGroup } from "./describe-streams-group.ts";

/** A member of a group, with its partitions. */
export interface GroupMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  /** The epoch of the member; -1 in classic groups, where all members have the same generation. */
  readonly epoch: number;
  /** The topics that the member subscribes to by name. A classic group reports none while it rebalances. */
  readonly topics: readonly string[];
  /** The pattern of a member with the protocol `consumer`; absent otherwise. */
  readonly topicPattern?: string;
  readonly partitions: readonly TopicPartition[];
  /**
   * The partitions that the member will have when other members have given them up. In classic groups these are its
   * current partitions.
   */
  readonly targetPartitions: readonly TopicPartition[];
  /** True if a member of a consumer group still uses the classic protocol. */
  readonly isClassic: boolean;
  /**
   * The tasks of a member in a streams group; empty in other groups. The member's partitions are those of its active
   * tasks.
   */
  readonly tasks: readonly GroupTask[];
  /** True for a member of a Samsa streams application whose commits keep failing; absent otherwise. */
  readonly isStalled?: true;
  /**
   * For a member of a Samsa streams application: the id of an earlier application that has stopped with unread records,
   * and so holds the member's final results back. Absent otherwise.
   */
  readonly stoppedWriter?: string;
}

/** A task of a member of a streams group. */
export interface GroupTask {
  /**
   * A standby task keeps a copy of an active task's state. A warm-up task creates such a copy before the active task
   * moves.
   */
  readonly role: "active" | "standby" | "warmup";
  readonly subtopologyId: string;
  readonly partition: number;
}

/** The state of a group, with its members. */
export interface GroupDescription {
  readonly type: "classic" | "consumer" | "streams";
  /** The state in Kafka's words, such as `Stable`. */
  readonly state: string;
  readonly assignor: string;
  /** The epoch of the group; -1 in classic groups. */
  readonly epoch: number;
  readonly targetEpoch: number;
  readonly coordinator: BrokerAddress & { readonly id: number };
  readonly members: readonly GroupMember[];
}

export interface GroupWithoutCoordinator extends Omit<GroupDescription, "coordinator"> {
  /** The topics that the group subscribes to. A name may occur several times. */
  readonly topics: readonly string[];
}

const consumerApi = { request: consumerGroupDescribeRequest, response: consumerGroupDescribeResponse };
const classicApi = { request: describeGroupsRequest, response: describeGroupsResponse };
const consumerProtocol = "consumer";
/** Brokers before Kafka 4.0 return this state for a classic group that does not exist. */
const deadState = "Dead";

/** Rejects with GROUP_ID_NOT_FOUND if the group does not exist. */
export async function describeGroup(
  requests: AdminRequestSender,
  groupId: string,
  deadline: Deadline,
): Promise<GroupDescription> {
  const { topics: _, ...described } = await describeGroupWithTopics(requests, groupId, deadline);
  return { ...described, coordinator: await findGroupCoordinator(requests, groupId, deadline) };
}

export async function describeGroupWithTopics(
  requests: AdminRequestSender,
  groupId: string,
  deadline: Deadline,
): Promise<GroupWithoutCoordinator> {
  const group =
    (await unlessNone(consumerGroup(requests, groupId, deadline))) ??
    (await unlessNone(describeStreamsGroup(requests, groupId, deadline))) ??
    (await classicGroup(requests, groupId, deadline));
  // The topics of a pattern appear only in the assignments.
  const assigned = group.members.flatMap(({ targetPartitions }) => targetPartitions.map(({ topic }) => topic));
  return { ...group, topics: [...group.topics, ...assigned] };
}

export async function findGroupCoordinator(
  { cluster }: AdminRequestSender,
  groupId: string,
  deadline: Deadline,
): Promise<GroupDescription["coordinator"]> {
  const { address } = await cluster.connection({ group: groupId }, deadline);
  const brokers = [...cluster.metadata.brokers.values()];
  const id = brokers.find(({ host, port }) => host === address.host && port === address.port)?.id ?? -1;
  return { id, host: address.host, port: address.port };
}

/** Returns undefined if there is no such group of that type, or if the broker does not support the type. */
export async function unlessNone<Group>(described: Promise<Group>): Promise<Group | undefined> {
  try {
    return await described;
  } catch (error) {
    const isNone = KafkaError.is(error) && ["GROUP_ID_NOT_FOUND", "UNSUPPORTED_VERSION"].includes(error.code);
    if (!isNone) throw error;
    return undefined;
  }
}

async function consumerGroup(
  requests: AdminRequestSender,
  groupId: string,
  deadline: Deadline,
): Promise<GroupWithoutCoordinator> {
  const what = `describing group ${groupId}`;
  const response = await requests.send({
    what,
    target: { group: groupId },
    api: consumerApi,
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
  return {
    type: "consumer",
    state: group.groupState,
    assignor: group.assignorName,
    epoch: group.groupEpoch,
    targetEpoch: group.assignmentEpoch,
    topics: group.members.flatMap(({ subscribedTopicNames }) => subscribedTopicNames),
    members: group.members.map(consumerMember),
  };
}

function consumerMember(member: ConsumerGroupDescribeResponseMember): GroupMember {
  const { memberId, instanceId, clientId, clientHost, memberEpoch, memberType } = member;
  return {
    memberId,
    instanceId,
    clientId,
    host: clientHost,
    epoch: memberEpoch,
    topics: member.subscribedTopicNames,
    ...(member.subscribedTopicRegex ? { topicPattern: member.subscribedTopicRegex } : {}),
    partitions: partitionsOf(member.assignment),
    targetPartitions: partitionsOf(member.targetAssignment),
    isClassic: memberType === 0,
    tasks: [],
  };
}

function partitionsOf({ topicPartitions }: ConsumerGroupDescribeResponseAssignment): TopicPartition[] {
  return topicPartitions.flatMap(({ topicName: topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}

async function classicGroup(
  requests: AdminRequestSender,
  groupId: string,
  deadline: Deadline,
): Promise<GroupWithoutCoordinator> {
  const what = `describing group ${groupId}`;
  const response = await requests.send({
    what,
    target: { group: groupId },
    api: classicApi,
    deadline,
    message: () => ({ groups: [groupId] }),
    check: ({ groups }) =>
      throwOnErrorCode(groups[0]?.errorCode ?? 0, what, groups[0]?.errorMessage, {
        group: "DESCRIBE on the group",
        topic: "DESCRIBE on each of its topics",
      }),
  });
  const [group] = response.groups;
  if (group === undefined || group.groupState === deadState)
    throw new KafkaError("GROUP_ID_NOT_FOUND", `group ${groupId} does not exist`);
  const members = group.members.map((member) => classicMember(member, group.protocolType === consumerProtocol));
  return {
    type: "classic",
    state: group.groupState,
    assignor: group.protocolData,
    epoch: -1,
    targetEpoch: -1,
    topics: members.flatMap(({ topics }) => topics),
    members,
  };
}

/**
 * Only members of consumer groups have partitions. The assignments of other groups, such as those of Kafka Connect,
 * have other formats.
 */
function classicMember(member: DescribeGroupsResponseDescribedGroupMember, isOfConsumers: boolean): GroupMember {
  const partitions = isOfConsumers ? decodeAssignment(member.memberAssignment) : [];
  return {
    memberId: member.memberId,
    instanceId: member.groupInstanceId,
    clientId: member.clientId,
    host: member.clientHost,
    epoch: -1,
    topics: isOfConsumers ? decodeSubscribedTopics(member.memberMetadata) : [],
    partitions,
    targetPartitions: partitions,
    isClassic: true,
    tasks: [],
  };
}
