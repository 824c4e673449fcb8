/**
 * One broker's side of a random walk through a consumer group: runs each step for named members, and returns results
 * that are comparable between brokers: with names instead of member ids and topic ids, and sorted where the order is up
 * to the broker.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { decodeMessage, type Encodable, encodeMessage, errorByCode, type MessageCodec } from "@samsa/protocol";
import { consumerGroupDescribeRequest } from "@samsa/protocol/messages/consumer-group-describe-request";
import { consumerGroupDescribeResponse } from "@samsa/protocol/messages/consumer-group-describe-response";
import {
  type ConsumerGroupHeartbeatRequest,
  consumerGroupHeartbeatRequest,
} from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { consumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import { consumerProtocolAssignment } from "@samsa/protocol/messages/consumer-protocol-assignment";
import { consumerProtocolSubscription } from "@samsa/protocol/messages/consumer-protocol-subscription";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { heartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { leaveGroupResponse } from "@samsa/protocol/messages/leave-group-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { syncGroupResponse } from "@samsa/protocol/messages/sync-group-response";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";

/** Partitions by topic name. */
export type OwnedPartitions = Readonly<Record<string, readonly number[]>>;

export interface RandomWalkMember {
  readonly name: string;
  readonly instanceId: string | null;
  readonly topics: readonly string[];
  readonly epoch: number;
  readonly owned: OwnedPartitions;
}

/** A member's response. Fields that the API does not have are omitted. */
export interface MemberResponse {
  readonly error: string;
  readonly epoch?: number;
  readonly owned?: OwnedPartitions | undefined;
}

const protocolVersion = 1;
const timeoutMs = 300_000;
const pauseMs = 20;
const classic = { sessionTimeoutMs: timeoutMs, rebalanceTimeoutMs: timeoutMs, protocolType: "consumer" };

function versioned<T>(codec: MessageCodec<T>, message: Encodable<T>): Buffer {
  return Buffer.concat([Buffer.from([0, protocolVersion]), encodeMessage(codec, protocolVersion, message)]);
}

const topicPartitions = (owned: OwnedPartitions) =>
  Object.entries(owned).map(([topic, partitions]) => ({ topic, partitions }));

function sorted(entries: Iterable<readonly [topic: string, partitions: readonly number[]]>): OwnedPartitions {
  const inOrder = [...entries].filter(([, partitions]) => partitions.length > 0).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(inOrder.map(([topic, partitions]) => [topic, [...partitions].sort((a, b) => a - b)]));
}

/** Whether the coordinator is still loading, so that nothing was changed. */
function isLoading(body: unknown): boolean {
  return /"errorCode":(14|15|16),/.test(JSON.stringify(body, (_, value) => (typeof value === "bigint" ? 0 : value)));
}

export class RandomWalkGroup {
  readonly #bootstrap: string;
  readonly #connections = new Map<string, RawConnection>();
  readonly #memberIds = new Map<string, string>();
  readonly #topicIds = new Map<string, string>();
  groupId = "";

  constructor(bootstrap: string) {
    this.#bootstrap = bootstrap;
  }

  begin(groupId: string): void {
    this.groupId = groupId;
    this.#memberIds.clear();
  }

  /** In the new protocol a member chooses its own id, and a new one each time it joins. */
  chooseId(name: string, memberId: string): void {
    this.#memberIds.set(name, memberId);
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  /** Returns the topic's id. */
  async createTopic(name: string, numPartitions: number): Promise<string> {
    const topic = { name, numPartitions, replicationFactor: 1 };
    const created = await this.#send("", createTopicsRequest, createTopicsResponse, 7, { topics: [topic], timeoutMs });
    const topicId = created.topics[0]?.topicId ?? "";
    this.#topicIds.set(name, topicId);
    // Kafka responds to CreateTopics before its broker knows the topic.
    for (;;) {
      const { topics } = await this.#send("", metadataRequest, metadataResponse, 12, { topics: [{ name }] });
      if (topics[0]?.topicId === topicId) return topicId;
      await sleep(pauseMs);
    }
  }

  async beat(
    member: RandomWalkMember,
    message: Encodable<ConsumerGroupHeartbeatRequest>,
    owned?: OwnedPartitions,
  ): Promise<MemberResponse> {
    const topicPartitions = Object.entries(owned ?? {}).map(([name, partitions]) => ({
      topicId: this.#topicIds.get(name),
      partitions,
    }));
    const response = await this.#send(member.name, consumerGroupHeartbeatRequest, consumerGroupHeartbeatResponse, 1, {
      groupId: this.groupId,
      memberId: this.#idOf(member.name),
      instanceId: member.instanceId,
      memberEpoch: member.epoch,
      topicPartitions: owned === undefined ? null : topicPartitions,
      ...message,
    });
    const given = response.assignment?.topicPartitions.map(
      (each) => [this.#nameOf(each.topicId), each.partitions] as const,
    );
    const error = errorByCode(response.errorCode).name;
    return { error, epoch: response.memberEpoch, owned: given === undefined ? undefined : sorted(given) };
  }

  /** Sends heartbeats until the member has partitions. */
  async beatUntilGiven(member: RandomWalkMember): Promise<MemberResponse> {
    for (;;) {
      const reply = await this.beat(member, {});
      if (reply.error !== "NONE" || reply.owned !== undefined) return reply;
      await sleep(pauseMs);
    }
  }

  async join(member: RandomWalkMember): Promise<MemberResponse & { leader?: boolean }> {
    const metadata = versioned(consumerProtocolSubscription, {
      topics: member.topics,
      ownedPartitions: topicPartitions(member.owned),
    });
    const response = await this.#send(member.name, joinGroupRequest, joinGroupResponse, 9, {
      ...{ groupId: this.groupId, groupInstanceId: member.instanceId, memberId: this.#idOf(member.name), ...classic },
      protocols: [{ name: "range", metadata }],
    });
    const error = errorByCode(response.errorCode).name;
    return { error, epoch: response.generationId, leader: response.leader === response.memberId };
  }

  async sync(
    member: RandomWalkMember,
    assignments: Readonly<Record<string, OwnedPartitions>> = {},
  ): Promise<MemberResponse> {
    const response = await this.#send(member.name, syncGroupRequest, syncGroupResponse, 5, {
      ...{ groupId: this.groupId, groupInstanceId: member.instanceId, memberId: this.#idOf(member.name) },
      ...{ generationId: member.epoch, protocolType: "consumer", protocolName: "range" },
      assignments: Object.entries(assignments).map(([name, owned]) => ({
        memberId: this.#idOf(name),
        assignment: versioned(consumerProtocolAssignment, { assignedPartitions: topicPartitions(owned) }),
      })),
    });
    const error = errorByCode(response.errorCode).name;
    if (response.assignment.length === 0) return { error };
    const given = decodeMessage(consumerProtocolAssignment, protocolVersion, response.assignment.subarray(2));
    return { error, owned: sorted(given.assignedPartitions.map(({ topic, partitions }) => [topic, partitions])) };
  }

  /** Commits offsets of these partitions with the member's epoch. */
  async commit({ name, instanceId, epoch }: RandomWalkMember, owned: OwnedPartitions): Promise<MemberResponse> {
    const response = await this.#send(name, offsetCommitRequest, offsetCommitResponse, 9, {
      ...{ groupId: this.groupId, memberId: this.#idOf(name), groupInstanceId: instanceId },
      generationIdOrMemberEpoch: epoch,
      topics: Object.entries(owned).map(([topic, partitions]) => ({
        name: topic,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, committedOffset: 1 })),
      })),
    });
    const codes = response.topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
    return { error: [...new Set(codes)].map((code) => errorByCode(code).name).join() };
  }

  async fetchOffsets({ name, epoch }: RandomWalkMember): Promise<MemberResponse> {
    const group = { groupId: this.groupId, memberId: this.#idOf(name), memberEpoch: epoch, topics: null };
    const response = await this.#send(name, offsetFetchRequest, offsetFetchResponse, 9, { groups: [group] });
    return { error: errorByCode(response.groups[0]?.errorCode ?? -1).name };
  }

  async classicBeat({ name, instanceId, epoch }: RandomWalkMember): Promise<MemberResponse> {
    const response = await this.#send(name, heartbeatRequest, heartbeatResponse, 4, {
      ...{ groupId: this.groupId, memberId: this.#idOf(name), groupInstanceId: instanceId, generationId: epoch },
    });
    return { error: errorByCode(response.errorCode).name };
  }

  async classicLeave({ name, instanceId }: RandomWalkMember): Promise<MemberResponse> {
    const response = await this.#send(name, leaveGroupRequest, leaveGroupResponse, 5, {
      ...{ groupId: this.groupId, members: [{ memberId: this.#idOf(name), groupInstanceId: instanceId }] },
    });
    return { error: errorByCode(response.members[0]?.errorCode ?? response.errorCode).name };
  }

  /** Returns undefined if it is not a consumer group. */
  async describe(): Promise<object | undefined> {
    const message = { groupIds: [this.groupId] };
    const response = await this.#send("", consumerGroupDescribeRequest, consumerGroupDescribeResponse, 1, message);
    const [group] = response.groups;
    if (group === undefined || group.errorCode !== 0) return undefined;
    type Assignment = (typeof group)["members"][number]["assignment"];
    const owned = ({ topicPartitions: all }: Assignment) =>
      sorted(all.map((each) => [each.topicName, each.partitions]));
    const members = group.members.map(
      ({ memberId, assignment, targetAssignment, subscribedTopicNames, ...member }) => ({
        ...{ name: this.#memberOf(memberId), ...member, subscribedTopicNames: [...subscribedTopicNames].sort() },
        ...{ assignment: owned(assignment), targetAssignment: owned(targetAssignment) },
      }),
    );
    return { ...group, members: members.sort((a, b) => (a.name < b.name ? -1 : 1)) };
  }

  #idOf(name: string): string {
    return this.#memberIds.get(name) ?? name;
  }

  #memberOf(memberId: string): string {
    return [...this.#memberIds].find(([, id]) => id === memberId)?.[0] ?? memberId;
  }

  #nameOf(topicId: string): string {
    return [...this.#topicIds].find(([, id]) => id === topicId)?.[0] ?? topicId;
  }

  /** Each member has its own connection, because its JoinGroup may wait for the others. */
  async #send<Q, R>(
    name: string,
    request: MessageCodec<Q>,
    response: MessageCodec<R>,
    version: number,
    message: Encodable<Q>,
  ): Promise<R> {
    const connection = this.#connections.get(name) ?? (await openRawConnection(this.#bootstrap));
    this.#connections.set(name, connection);
    for (;;) {
      const reply = decodeMessage(response, version, await connection.request(request, version, message));
      if (!isLoading(reply)) return reply;
      await sleep(pauseMs);
    }
  }
}
