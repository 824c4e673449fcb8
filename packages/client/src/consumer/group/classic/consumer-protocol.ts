/**
 * The data that members of classic consumer groups write for each other: their subscriptions, and the assignment of
 * their leader.
 *
 * Later versions only add fields at the end. kafkajs writes version 0 and others up to 3, and some write a later
 * version's number before the fields of version 0. A field that is missing at the end therefore has its default.
 */
import { decodeMessage, encodeMessage, ProtocolError } from "@samsa/protocol";
import { consumerProtocolAssignment } from "@samsa/protocol/messages/consumer-protocol-assignment";
import {
  type ConsumerProtocolSubscription,
  consumerProtocolSubscription,
} from "@samsa/protocol/messages/consumer-protocol-subscription";
import { groupPartitionsByTopic, type TopicPartition } from "../../../offsets/topic-partition.ts";
import type { AssignorMember } from "./assignors/assignor.ts";

/** This version has the owned partitions, the generation and the rack. */
const protocolVersion = 3;
const versionBytes = 2;
const noGeneration = -1;

export interface Subscription {
  readonly topics: readonly string[];
  readonly owned: readonly TopicPartition[];
  readonly generation: number;
  readonly rack: string;
  readonly isCooperative: boolean;
}

export function encodeSubscription({ topics, owned, generation, rack, isCooperative }: Subscription): Buffer {
  const userData = Buffer.alloc(4);
  userData.writeInt32BE(generation);
  const message = {
    topics: [...topics],
    userData: isCooperative ? userData : null,
    ownedPartitions: topicsOf(owned),
    generationId: generation,
    rackId: rack === "" ? null : rack,
  };
  return versioned(encodeMessage(consumerProtocolSubscription, protocolVersion, message));
}

function topicsOf(partitions: readonly TopicPartition[]) {
  return groupPartitionsByTopic(partitions, ({ partition }) => partition).map(({ name, partitions: ofTopic }) => ({
    topic: name,
    partitions: ofTopic,
  }));
}

function versioned(message: Buffer): Buffer {
  const version = Buffer.alloc(versionBytes);
  version.writeInt16BE(protocolVersion);
  return Buffer.concat([version, message]);
}

/** Later versions only add fields at the end, so they are read as the newest known version. */
function versionOf(bytes: Buffer): number {
  return Math.min(protocolVersion, bytes.readInt16BE(0));
}

/** Throws ProtocolError when the bytes are not a subscription. */
function decodeSubscription(metadata: Buffer): ConsumerProtocolSubscription {
  const fields = metadata.subarray(versionBytes);
  for (let version = versionOf(metadata); ; version--) {
    try {
      return decodeMessage(consumerProtocolSubscription, version, fields);
    } catch (error) {
      if (version <= 0 || !(error instanceof ProtocolError)) throw error;
    }
  }
}

/** Returns no topics if the bytes are in another format, as those of a custom assignor may be. */
export function decodeSubscribedTopics(metadata: Buffer): readonly string[] {
  try {
    return decodeSubscription(metadata).topics;
  } catch {
    return [];
  }
}

export function decodeMemberSubscription(id: string, instanceId: string | null, metadata: Buffer): AssignorMember {
  const { topics, ownedPartitions, generationId, userData } = decodeSubscription(metadata);
  const fromUserData = userData !== null && userData.length >= 4 ? userData.readInt32BE(0) : noGeneration;
  return {
    id,
    instanceId,
    topics,
    owned: ownedPartitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition }))),
    generation: generationId === noGeneration ? fromUserData : generationId,
  };
}

export function encodeAssignment(partitions: readonly TopicPartition[]): Buffer {
  const assignedPartitions = groupPartitionsByTopic(partitions, ({ partition }) => partition).map(
    ({ name, partitions: ofTopic }) => ({
      topic: name,
      partitions: ofTopic,
    }),
  );
  return versioned(encodeMessage(consumerProtocolAssignment, protocolVersion, { assignedPartitions, userData: null }));
}

/** Returns no partitions when the leader had none for this member. */
export function decodeAssignment(bytes: Buffer): TopicPartition[] {
  if (bytes.length === 0) return [];
  const body = bytes.subarray(versionBytes);
  const { assignedPartitions } = decodeMessage(consumerProtocolAssignment, versionOf(bytes), body);
  return assignedPartitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}
