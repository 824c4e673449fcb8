/**
 * Members of consumer groups by raw frames, for suites that need a group in a known state: they send heartbeats only on
 * request.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { type Encodable, encodeMessage } from "@samsa/protocol";
import {
  type ConsumerGroupHeartbeatRequest,
  consumerGroupHeartbeatRequest,
} from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { consumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import { consumerProtocolAssignment } from "@samsa/protocol/messages/consumer-protocol-assignment";
import { consumerProtocolSubscription } from "@samsa/protocol/messages/consumer-protocol-subscription";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { heartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { syncGroupResponse } from "@samsa/protocol/messages/sync-group-response";
import type { RawConnection } from "./raw-connection.ts";
import { findCoordinator, sendRequest } from "./raw-coordinators.ts";

const joinGroup = { request: joinGroupRequest, response: joinGroupResponse, version: 9 };
const syncGroup = { request: syncGroupRequest, response: syncGroupResponse, version: 5 };
const offsetCommit = { request: offsetCommitRequest, response: offsetCommitResponse, version: 9 };
const offsetFetch = { request: offsetFetchRequest, response: offsetFetchResponse, version: 9 };
const classicHeartbeat = { request: heartbeatRequest, response: heartbeatResponse, version: 4 };
const heartbeat = { request: consumerGroupHeartbeatRequest, response: consumerGroupHeartbeatResponse, version: 1 };
/** The version of the subscriptions and assignments that members of a classic group exchange. */
const consumerProtocolVersion = 3;
/** Members in the suites send no heartbeats for minutes. */
const timeoutMs = 600_000;
const pauseMs = 20;

export interface RawMember {
  readonly groupId: string;
  readonly memberId: string;
  /** The generation of a classic group, or the member's epoch. */
  readonly generation: number;
}

/** For commits without a member. */
export const emptyMember = { memberId: "", generation: -1 };

function versioned(message: Buffer): Buffer {
  return Buffer.concat([Buffer.from([0, consumerProtocolVersion]), message]);
}

/** Joins a classic group without other members, and assigns it the topic's partitions. */
export async function joinClassicGroup(
  connection: RawConnection,
  groupId: string,
  { topic, partitions }: { readonly topic: string; readonly partitions: readonly number[] },
): Promise<RawMember> {
  await findCoordinator(connection, "group", groupId);
  const subscription = encodeMessage(consumerProtocolSubscription, consumerProtocolVersion, { topics: [topic] });
  const join = {
    groupId,
    sessionTimeoutMs: timeoutMs,
    rebalanceTimeoutMs: timeoutMs,
    protocolType: "consumer",
    protocols: [{ name: "range", metadata: versioned(subscription) }],
  };
  const { memberId } = await sendRequest(connection, joinGroup, join, ["MEMBER_ID_REQUIRED"]);
  const { generationId } = await sendRequest(connection, joinGroup, { ...join, memberId });
  const assignment = encodeMessage(consumerProtocolAssignment, consumerProtocolVersion, {
    assignedPartitions: [{ topic, partitions }],
  });
  const assignments = [{ memberId, assignment: versioned(assignment) }];
  const protocol = { protocolType: "consumer", protocolName: "range" };
  await sendRequest(connection, syncGroup, { groupId, generationId, memberId, ...protocol, assignments });
  return { groupId, memberId, generation: generationId };
}

/** Throws if the group does not know the member, or is rebalancing. */
export async function sendClassicHeartbeat(
  connection: RawConnection,
  { groupId, memberId, generation }: RawMember,
): Promise<void> {
  await sendRequest(connection, classicHeartbeat, { groupId, memberId, generationId: generation });
}

/** A member of a consumer group (KIP-848). */
export class ConsumerMember {
  /** The connection to the current broker. */
  connection: RawConnection;
  readonly #subscription: Encodable<ConsumerGroupHeartbeatRequest>;
  readonly groupId: string;
  readonly memberId: string;
  generation = 0;
  owned: ConsumerGroupHeartbeatRequest["topicPartitions"] & object = [];

  /** `subscription`: further fields of the first heartbeat, such as topics, a regular expression or an instance id. */
  constructor(
    connection: RawConnection,
    ids: { readonly groupId: string; readonly memberId: string },
    subscription: Encodable<ConsumerGroupHeartbeatRequest>,
  ) {
    this.connection = connection;
    this.#subscription = subscription;
    this.groupId = ids.groupId;
    this.memberId = ids.memberId;
  }

  get partitionCount(): number {
    return this.owned.reduce((sum, { partitions }) => sum + partitions.length, 0);
  }

  /** Sends a heartbeat with its partitions, and accepts the new assignment. */
  async beat(): Promise<void> {
    const { memberEpoch, assignment } = await sendRequest(this.connection, heartbeat, {
      groupId: this.groupId,
      memberId: this.memberId,
      memberEpoch: this.generation,
      rebalanceTimeoutMs: timeoutMs,
      topicPartitions: this.owned,
      ...this.#subscription,
    });
    this.generation = memberEpoch;
    if (assignment !== null) this.owned = assignment.topicPartitions;
  }

  /** Epoch -1 leaves the group; -2 is for a static member that will return. */
  async leave(memberEpoch: -1 | -2 = -1): Promise<void> {
    await sendRequest(this.connection, heartbeat, { groupId: this.groupId, memberId: this.memberId, memberEpoch });
  }
}

/** Sends heartbeats of all members in turn until they have the same epoch and all partitions are assigned. */
export async function waitForStableGroup(members: readonly ConsumerMember[], partitionCount: number): Promise<void> {
  const untilMs = Date.now() + timeoutMs;
  const isSettled = () =>
    new Set(members.map(({ generation }) => generation)).size === 1 &&
    members.reduce((sum, member) => sum + member.partitionCount, 0) === partitionCount &&
    members.every((member) => member.partitionCount > 0);
  for (const member of members) await member.beat();
  while (!isSettled()) {
    assert(Date.now() < untilMs, `${members.map(({ generation, owned }) => `${generation} ${JSON.stringify(owned)}`)}`);
    await sleep(pauseMs);
    for (const member of members) await member.beat();
  }
}

export interface OffsetToCommit {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata?: string;
}

export async function commitOffsets(
  connection: RawConnection,
  member: RawMember,
  offsets: readonly OffsetToCommit[],
): Promise<void> {
  await findCoordinator(connection, "group", member.groupId);
  await sendRequest(connection, offsetCommit, {
    groupId: member.groupId,
    generationIdOrMemberEpoch: member.generation,
    memberId: member.memberId,
    topics: offsets.map(({ topic, partition, offset, metadata = "" }) => ({
      name: topic,
      partitions: [{ partitionIndex: partition, committedOffset: offset, committedMetadata: metadata }],
    })),
  });
}

/** `topic partition` → committed offset, for all partitions. */
export async function committedOffsets(connection: RawConnection, groupId: string): Promise<Record<string, number>> {
  const { groups } = await sendRequest(connection, offsetFetch, { groups: [{ groupId, topics: null }] });
  const topics = groups[0]?.topics ?? [];
  return Object.fromEntries(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, committedOffset }) => [`${name} ${partitionIndex}`, Number(committedOffset)]),
    ),
  );
}
