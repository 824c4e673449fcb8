/**
 * Reads the subscriptions and assignments of a classic group's members, if they have the format of Kafka's consumers.
 */
import { decodeMessage, ProtocolError } from "@samsa/protocol";
import { consumerProtocolAssignment } from "@samsa/protocol/messages/consumer-protocol-assignment";
import { consumerProtocolSubscription } from "@samsa/protocol/messages/consumer-protocol-subscription";
import type { AssignedPartitions } from "../groups/group.ts";

const versionBytes = 2;
/** All later versions start with the fields of this one. */
const commonVersion = 0;

/** Returns undefined if any subscription cannot be read. */
export function parseSubscribedTopics(subscriptions: readonly Buffer[]): ReadonlySet<string> | undefined {
  const topics = new Set<string>();
  try {
    for (const subscription of subscriptions) {
      const message = decodeMessage(consumerProtocolSubscription, commonVersion, subscription.subarray(versionBytes));
      for (const topic of message.topics) topics.add(topic);
    }
    return topics;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/** Returns none if the assignment cannot be read. */
export function parseAssignedPartitions(assignment: Buffer): readonly AssignedPartitions[] {
  try {
    return decodeMessage(consumerProtocolAssignment, commonVersion, assignment.subarray(versionBytes))
      .assignedPartitions;
  } catch (error) {
    if (error instanceof ProtocolError) return [];
    throw error;
  }
}
