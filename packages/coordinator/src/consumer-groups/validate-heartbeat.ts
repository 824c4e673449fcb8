/** Validates the parts of a ConsumerGroupHeartbeat that do not depend on the group. */
import { errorCode } from "@samsa/protocol";
import type { ConsumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import type { ApiError } from "../groups/api-error.ts";
import { specialMemberEpoch } from "../groups/members/member-epoch.ts";

/** From this version on, members choose their own id. */
const ownIdVersion = 1;

export function validateHeartbeat(request: ConsumerGroupHeartbeatRequest, apiVersion: number): ApiError | undefined {
  const { memberEpoch: epoch } = request;
  const needsId = apiVersion >= ownIdVersion || epoch > 0 || epoch === specialMemberEpoch.leaving;
  if (needsId && isBlank(request.memberId)) return invalid("MemberId can't be empty.");
  if (isBlank(request.groupId)) return invalid("GroupId can't be empty.");
  if (isBlank(request.instanceId)) return invalid("InstanceId can't be empty.");
  if (isBlank(request.rackId)) return invalid("RackId can't be empty.");
  if (epoch === specialMemberEpoch.joining) return joinError(request);
  if (epoch < specialMemberEpoch.leavingTemporarily) return invalid("MemberEpoch is invalid.");
  const isNameless = epoch === specialMemberEpoch.leavingTemporarily && request.instanceId === null;
  return isNameless ? invalid("InstanceId can't be null.") : undefined;
}

function joinError(request: ConsumerGroupHeartbeatRequest): ApiError | undefined {
  if (request.rebalanceTimeoutMs === -1) return invalid("RebalanceTimeoutMs must be provided in first request.");
  if (request.topicPartitions?.length !== 0) return invalid("TopicPartitions must be empty when (re-)joining.");
  if (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) return undefined;
  return invalid("Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.");
}

export function unsupportedAssignorError(
  { serverAssignor }: ConsumerGroupHeartbeatRequest,
  available: readonly string[],
): ApiError | undefined {
  if (serverAssignor === null || available.includes(serverAssignor)) return undefined;
  const message = `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${available.join(", ")}.`;
  return { code: errorCode.UNSUPPORTED_ASSIGNOR, message };
}

function isBlank(text: string | null): boolean {
  return text !== null && text.trim() === "";
}

function invalid(message: string): ApiError {
  return { code: errorCode.INVALID_REQUEST, message };
}
