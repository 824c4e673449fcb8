/**
 * The messages that Kafka's consumers exchange through a classic group, as far as the coordinator reads and writes
 * them: an int16 version and a message.
 */
import type { MetadataImage } from "@samsa/metadata/image";
import { decodeMessage, encodeMessage, type MessageCodec, ProtocolError } from "@samsa/protocol";
import { consumerProtocolAssignment } from "@samsa/protocol/messages/consumer-protocol-assignment";
import {
  type ConsumerProtocolSubscription,
  consumerProtocolSubscription,
} from "@samsa/protocol/messages/consumer-protocol-subscription";
import type { Assignment } from "../../groups/assignment.ts";
import type { PartitionsByTopicId } from "../../groups/partition-epochs.ts";

const versionBytes = 2;

/** Returns undefined if the subscription cannot be read. */
export function decodeConsumerSubscription(bytes: Buffer): ConsumerProtocolSubscription | undefined {
  return read(consumerProtocolSubscription, bytes);
}

/**
 * Returns the assignment by topic id, "malformed" if it cannot be read, or "custom" if it has user data, which only the
 * assignor that wrote it understands.
 */
export function decodeConsumerAssignment(
  bytes: Buffer,
  { topics }: MetadataImage,
): Assignment | "malformed" | "custom" {
  if (bytes.length === 0) return new Map();
  const message = read(consumerProtocolAssignment, bytes);
  if (message === undefined) return "malformed";
  if (message.userData !== null && message.userData.length > 0) return "custom";
  return new Map(
    message.assignedPartitions.flatMap(({ topic, partitions }) => {
      const id = topics.topic(topic)?.id;
      return id === undefined || partitions.length === 0 ? [] : [[id, new Set(partitions)] as const];
    }),
  );
}

/** Uses the version of the member's subscription. */
export function encodeConsumerAssignment(
  assignment: PartitionsByTopicId,
  subscription: Buffer,
  { topics }: MetadataImage,
): Buffer {
  const assignedPartitions = [...assignment].flatMap(([topicId, partitions]) => {
    const topic = topics.topicById(topicId)?.name;
    return topic === undefined ? [] : [{ topic, partitions: [...partitions.keys()] }];
  });
  const version = versionOf(consumerProtocolAssignment, subscription) ?? 0;
  const prefix = Buffer.alloc(versionBytes);
  prefix.writeInt16BE(version);
  return Buffer.concat([prefix, encodeMessage(consumerProtocolAssignment, version, { assignedPartitions })]);
}

function read<Message>(codec: MessageCodec<Message>, bytes: Buffer): Message | undefined {
  const version = versionOf(codec, bytes);
  if (version === undefined) return undefined;
  try {
    return decodeMessage(codec, version, bytes.subarray(versionBytes));
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/** Returns the message's version, or the newest known one if it is later: later versions start with the same fields. */
function versionOf(codec: MessageCodec<unknown>, bytes: Buffer): number | undefined {
  if (bytes.length < versionBytes || bytes.readInt16BE(0) < 0) return undefined;
  return Math.min(bytes.readInt16BE(0), codec.highestVersion);
}
