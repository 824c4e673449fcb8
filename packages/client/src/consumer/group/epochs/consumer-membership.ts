/** A member of a consumer group (KIP-848). */
import { errorCode } from "@samsa/protocol";
import { consumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { consumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import { KafkaError } from "../../../kafka-error.ts";
import type { ConsumerSettings } from "../../consumer-options.ts";
import { IdleMemberLog, type IdleMemberLogOptions } from "../idle-member-log.ts";
import { type SubscribedTopics, toRe2Pattern } from "../subscribed-topics.ts";
import { type HeartbeatMemberState, HeartbeatMembership } from "./heartbeat-membership.ts";
import { type PartitionWithTopicId, resolveAssignedPartitions, topicIdPartitionKey } from "./partitions-by-id.ts";

const api = { request: consumerGroupHeartbeatRequest, response: consumerGroupHeartbeatResponse };
const patternVersion = 1;

export interface ConsumerMembershipOptions extends IdleMemberLogOptions {
  readonly groupId: string;
  readonly settings: ConsumerSettings;
  readonly topics: SubscribedTopics;
}

export function createConsumerMembership(
  options: ConsumerMembershipOptions,
): HeartbeatMembership<PartitionWithTopicId> {
  const { cluster, logger, groupId, settings, topics } = options;
  /** The subscription in the last heartbeat that had one. */
  let subscribed = "";
  return new HeartbeatMembership<PartitionWithTopicId>({
    cluster,
    logger,
    groupId,
    instanceId: settings.instanceId,
    capability: "the consumer group protocol",
    idleLog: new IdleMemberLog(options),
    nameOf: topicIdPartitionKey,
    // The group has not removed the last member with this instance id yet.
    waitsFor: ({ code }) => code === "UNRELEASED_INSTANCE_ID",
    async send(member, deadline) {
      const { pattern } = topics;
      const names = topics.known(cluster) ?? [];
      const requested = pattern === undefined ? names.join() : String(pattern);
      // The broker itself finds the matching topics. The client does it too, to log a warning if the pattern was
      // probably meant in another way.
      if (pattern !== undefined && member.isJoining) topics.renew(cluster);
      const isNew = member.isJoining || (member.epoch > 0 && (requested !== subscribed || member.owned !== null));
      const subscription: Subscription = isNew
        ? subscriptionOf(pattern ?? names, member.isJoining)
        : () => ({ subscribedTopicNames: null });
      const limited = pattern === undefined ? api : { ...api, lowestVersion: patternVersion };
      const how = { deadline, purpose: `group of consumer ${settings.number}` } as const;
      const messageOf = member.tracked(message(options, member, subscription));
      const response = await cluster.send({ group: groupId }, limited, messageOf, how);
      if (response.errorCode !== errorCode.NONE)
        throw KafkaError.ofCode(response.errorCode, `heartbeat to group ${groupId}`, response.errorMessage, {
          group: "READ on the group",
          topic: "READ on each subscribed topic",
        });
      subscribed = requested;
      const { assignment } = response;
      return {
        ...response,
        assignment: assignment && (() => resolveAssignedPartitions(cluster, assignment.topicPartitions)),
      };
    },
  });
}

type Subscription = (version: number) => {
  readonly subscribedTopicNames: string[] | null;
  readonly subscribedTopicRegex?: string;
};

/** The broker combines names and pattern, so the previous subscription of the other kind must be cleared. */
function subscriptionOf(requested: RegExp | readonly string[], isJoining: boolean): Subscription {
  if ("source" in requested) return () => ({ subscribedTopicNames: [], subscribedTopicRegex: toRe2Pattern(requested) });
  const subscribedTopicNames = [...requested];
  return (version) =>
    version < patternVersion || isJoining
      ? { subscribedTopicNames }
      : { subscribedTopicNames, subscribedTopicRegex: "" };
}

function message(
  { groupId, settings }: ConsumerMembershipOptions,
  { memberId, epoch, isJoining, owned }: HeartbeatMemberState<PartitionWithTopicId>,
  subscription: Subscription,
) {
  return (version: number) => ({
    groupId,
    memberId,
    memberEpoch: epoch,
    ...(isJoining || epoch < 0 ? { instanceId: settings.instanceId ?? null } : {}),
    ...(isJoining || (epoch > 0 && owned !== null) ? { rebalanceTimeoutMs: settings.rebalanceTimeoutMs } : {}),
    ...(isJoining ? { rackId: settings.rack || null } : {}),
    ...subscription(version),
    topicPartitions: owned && byTopicId(owned),
  });
}

function byTopicId(owned: readonly PartitionWithTopicId[]) {
  const grouped = Map.groupBy(owned, ({ topicId }) => topicId);
  return Array.from(grouped, ([topicId, ofTopic]) => ({
    topicId,
    partitions: ofTopic.map(({ partition }) => partition),
  }));
}
