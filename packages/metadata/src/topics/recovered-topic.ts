/**
 * A topic that is recovered from remote storage keeps its id, and its leader epochs continue behind those of its records.
 *
 * Both are sent as settings of CreateTopics, which only the cluster's own nodes may use. Apache Kafka's controllers refuse
 * unknown settings; an additional field they would ignore, and give the topic another id.
 */
import { errorCode, ProtocolError, uuidToBytes, zeroUuid } from "@samsa/protocol";
import type { ApiError, ControllerState, RequestContext } from "../operation/control-operation.ts";

const idKey = "samsa.topic.id";
const leaderEpochKey = "samsa.leader.epoch";

export interface TopicIdentity {
  readonly topicId: string;
  /** The epoch of the first leaders. */
  readonly leaderEpoch: number;
}

export function recoveredTopicSettings({ topicId, leaderEpoch }: TopicIdentity): Readonly<Record<string, string>> {
  return { [idKey]: topicId, [leaderEpochKey]: String(leaderEpoch) };
}

/** Takes the identity out of a new topic's settings. Returns undefined if it has none. */
export function extractTopicIdentity(
  configs: Map<string, string>,
  { image }: ControllerState,
  { isForwarded }: RequestContext,
): TopicIdentity | ApiError | undefined {
  const topicId = configs.get(idKey);
  const leaderEpoch = Number(configs.get(leaderEpochKey) ?? Number.NaN);
  // Without the identity, a client's request fails like one with any other unknown setting.
  if (isForwarded === true || topicId === undefined) return undefined;
  if (!isTopicId(topicId) || !Number.isSafeInteger(leaderEpoch) || leaderEpoch < 0 || leaderEpoch >= 2 ** 31)
    return {
      code: errorCode.INVALID_CONFIG,
      message: `${idKey} must be a topic id, and ${leaderEpochKey} a non-negative 32-bit integer.`,
    };
  if (image.topics.byId.has(topicId))
    return { code: errorCode.TOPIC_ALREADY_EXISTS, message: `A topic with the id ${topicId} already exists.` };
  configs.delete(idKey);
  configs.delete(leaderEpochKey);
  return { topicId, leaderEpoch };
}

function isTopicId(text: string): boolean {
  try {
    uuidToBytes(text);
    return text !== zeroUuid;
  } catch (error) {
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}
