/**
 * Reads the subscribed topics from the subscriptions of a classic group's members, if they have the format of Kafka's
 * consumers.
 */
import { decodeMessage, ProtocolError } from "@samsa/protocol";
import { consumerProtocolSubscription } from "@samsa/protocol/messages/consumer-protocol-subscription";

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
